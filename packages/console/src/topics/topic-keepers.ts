/**
 * Queries the live nodes for their topic figures when a client requests the list of topics. The answers are cached for
 * two seconds and shared by all clients.
 *
 * `ConsoleModel` owns this object. It runs one round of queries at a time, and asks at most `MAX_ASKED` nodes per
 * round.
 */
import type { MeshNode } from "@meshwork/node";
import {
  type CountAt,
  type DirectoryEntry,
  encodeTopicActivityRequest,
  forEachLimited,
  keepsTopic,
  MeshError,
  TOPIC_OPERATIONS,
  type TopicActivity,
} from "@meshwork/protocol";
import type { LiveState } from "../live/live-state.js";
import type { NodeRow } from "../live/node-row.js";
import type { TopicChecks } from "../live/node-poller.js";
import type { ConsoleClock } from "../ports/clock.js";
import type * as api from "../schemas/api-types.js";
import { topicActivityOf, topicFiguresOf } from "../schemas/member-answers.js";
import { isLive } from "../schemas/node-states.js";
import type { Rosters } from "../sites/rosters.js";
import { topicTotals } from "./topic-totals.js";
import type { TopicsOfNode } from "./topic-views.js";

const SHARED_MS = 2_000;
/**
 * Each time that the console asks the nodes about their topics, it asks at most this many nodes. Keepers are asked
 * first.
 */
const MAX_ASKED = 200;
const CONCURRENCY = 16;
const TIMEOUT_MS = 1_500;

export interface TopicAnswers {
  readonly answers: readonly TopicsOfNode[];
  readonly silent: readonly string[];
  /**
   * The number of live nodes that were not queried, because the console queries at most `MAX_ASKED` nodes per round.
   */
  readonly unasked: number;
}

interface ModelParts {
  readonly node: MeshNode;
  readonly clock: ConsoleClock;
  readonly live: LiveState;
  readonly topicChecks: TopicChecks;
  readonly rosters: Pick<Rosters, "leafNameOf">;
}

export class TopicQuestions {
  readonly #model: ModelParts;
  #round: { readonly atMs: number; readonly answers: Promise<TopicAnswers> } | undefined;
  #totals: { readonly atMs: number; readonly value: api.ClusterSummary["topics"] } | undefined;

  constructor(model: ModelParts) {
    this.#model = model;
  }

  ask(): Promise<TopicAnswers> {
    const nowMs = this.#model.clock.nowMs();
    if (this.#round === undefined || nowMs - this.#round.atMs > SHARED_MS)
      this.#round = { atMs: nowMs, answers: this.#askAll() };
    return this.#round.answers;
  }

  /**
   * Drops the nodes' cached answers. Call this after a user has changed something through the console, such as
   * rewinding a group, so that the next request shows the change.
   */
  forget(): void {
    this.#round = undefined;
  }

  /**
   * Adds up the topic statistics that each live node has last reported, without asking the nodes again. The console
   * received these statistics when it listed the topics or checked its alert rules.
   */
  totals(): api.ClusterSummary["topics"] {
    const { clock, live, topicChecks } = this.#model;
    const nowMs = clock.nowMs();
    if (this.#totals !== undefined && nowMs - this.#totals.atMs <= SHARED_MS) return this.#totals.value;
    const answers = [...live.rows()].flatMap(({ id, name, mesh, state }): TopicsOfNode | [] => {
      if (id === null || name === null || !isLive(state)) return [];
      const answer = topicChecks.answerOf(id);
      return answer === undefined ? [] : { id, name, mesh, topics: answer.topics };
    });
    this.#totals = { atMs: nowMs, value: topicTotals(answers) };
    return this.#totals.value;
  }

  async #askAll(): Promise<TopicAnswers> {
    const { live, node } = this.#model;
    live.sync();
    const rows = [...live.rows()].filter(({ id, name, state }) => isLive(state) && id !== null && name !== null);
    const keeps = ({ entry }: NodeRow) => Number(entry?.record.keeps !== undefined);
    // The console's own node is asked as well: `mesh console` runs in a node that may keep topics or write to them.
    const asked = rows.sort((one, other) => keeps(other) - keeps(one));
    const answers: TopicsOfNode[] = [];
    const silent: string[] = [];
    await forEachLimited(CONCURRENCY, asked.slice(0, MAX_ASKED), async ({ id, name, mesh }) => {
      try {
        const reply = await node.request(id!, TOPIC_OPERATIONS.figures, "", { timeoutMs: TIMEOUT_MS });
        const topics = topicFiguresOf(reply.json());
        if (topics === undefined) silent.push(name!);
        else answers.push({ id: id!, name: name!, mesh, topics });
      } catch (error) {
        if ((error as { code?: unknown }).code !== "MESH_E_NO_SUCH_OPERATION") silent.push(name!);
      }
    });
    for (const { id, topics } of answers) this.#model.topicChecks.take(id, topics);
    this.#totals = undefined;
    return { answers, silent: silent.sort(), unasked: Math.max(0, rows.length - MAX_ASKED) };
  }
}

const MAX_KEEPERS = 10;

/** The live nodes that keep a topic. Throws MESH_E_NO_CANDIDATE if there are none. */
export function keepersOf({ directory }: MeshNode, mesh: string, topic: string): readonly DirectoryEntry[] {
  const keepers = directory.entries({ mesh }).filter(({ record }) => keepsTopic(record.keeps, topic));
  if (keepers.length > 0) return keepers;
  throw new MeshError("MESH_E_NO_CANDIDATE", `no live node of ${mesh} keeps the topic ${topic}`);
}

/**
 * Asks the keepers of a topic how its event count, readers and writers have changed over time. The event counts are
 * taken from the keeper whose figures reach back furthest.
 */
export async function activityOf(
  { node, live, rosters }: ModelParts,
  mesh: string,
  topic: string,
): Promise<api.TopicActivity> {
  const body = encodeTopicActivityRequest({ topic });
  const ask = async ({ id }: DirectoryEntry) => {
    const reply = await node.request(id, TOPIC_OPERATIONS.activity, body, { timeoutMs: TIMEOUT_MS });
    return topicActivityOf(reply.json());
  };
  const keepers = keepersOf(node, mesh, topic).slice(0, MAX_KEEPERS);
  const answers = await Promise.all(keepers.map((keeper) => ask(keeper).catch(() => undefined)));
  const known = answers.filter((answer) => answer !== undefined);
  if (known.length === 0)
    throw new MeshError("MESH_E_NO_CANDIDATE", `no keeper of ${topic} in ${mesh} says what happened`);
  const beganAtMs = ({ events }: TopicActivity) => events[0]?.[0] ?? Number.POSITIVE_INFINITY;
  const { events, readers } = known.reduce((best, each) => (beganAtMs(each) < beganAtMs(best) ? each : best));
  // A reader can switch keepers, so take its progress from the keeper that saw it last.
  const allReaders = latestOf([readers, ...known.map((answer) => answer.readers)].flat(), ({ taken }) => {
    return taken.at(-1)?.[0] ?? 0;
  });
  const allWriters = latestOf(
    known.flatMap(({ writers }) => writers),
    (writer) => writer.events,
  );
  const nameOf = (id: string) => live.find(id).row?.name ?? rosters.leafNameOf(id) ?? id;
  return {
    events: events.map(countAt),
    readers: allReaders.map(({ id, name = nameOf(id), taken }) => ({ name, taken: taken.map(countAt) })),
    writers: allWriters
      .sort((one, other) => (other.atMs ?? 0) - (one.atMs ?? 0))
      .map(({ id, events, atMs = null }) => ({ name: nameOf(id), events, atMs })),
  };
}

const countAt = ([atMs, events]: CountAt) => ({ atMs, events });

/** Returns the entry with the highest figure for each id. In a tie, the first entry wins. */
function latestOf<T extends { readonly id: string }>(entries: readonly T[], figureOf: (entry: T) => number): T[] {
  const latest = new Map<string, T>();
  for (const entry of entries) {
    const known = latest.get(entry.id);
    if (known === undefined || figureOf(entry) > figureOf(known)) latest.set(entry.id, entry);
  }
  return [...latest.values()];
}
