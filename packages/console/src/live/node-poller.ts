/**
 * Asks the nodes for the figures of their topics, for their problems and for their free disk space. The answers go
 * into the nodes' statuses, so that the alerts and the metrics of topics need no telemetry.
 *
 * 1. Once a minute, the poller asks the keepers, the console's own node, and writers whose events have not reached a
 *    keeper about their topics. While a dashboard is open, it asks every 15 s.
 * 2. Other members are asked in turn, each at most every ten minutes.
 * 3. Keepers are asked for their stats once a minute, and other members every ten minutes. A node whose problems need
 *    attention is asked for its stats every 15 s, and about its topics as often as a keeper.
 * 4. A client can make the poller hurry. The cluster summary needs the keepers, and the list of topics needs all nodes.
 * 5. A keeper without a current answer counts as unchecked. So does a keeper whose answer was truncated and may hide a
 *    problem.
 *
 * `ConsoleModel` owns the poller, which holds one schedule for each node that is well.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { forEachLimited, needsAttention } from "@meshwork/base";
import type { MeshNode, NodeStats } from "@meshwork/node";
import { mayHideTrouble, TOPIC_OPERATIONS, type TopicFigures } from "@meshwork/protocol";
import type { ConsoleClock } from "../ports/clock.js";
import { areStats, topicFiguresOf } from "../schemas/member-answers.js";
import { isLive } from "../schemas/node-states.js";
import { currentOf, type NodeStatus } from "../status/node-status.js";
import { isWell } from "./deaths.js";
import type { LiveState } from "./live-state.js";

const OFTEN_MS = 60_000;
const WATCHED_MS = 15_000;
/**
 * When the console is asked for its summary of the cluster, it queries each keeper about its topics, unless it has
 * queried that keeper within this time. The console also waits at most this long for the keepers' answers.
 */
const FRESH_MS = 1_000;
const RARELY_MS = 600_000;
/** When a node's next answer about its topics is overdue, the previous answer stays current for this long. */
const OVERDUE_MS = 90_000;
/**
 * If a keeper has not answered any query this long after the console first saw it, the console reports that it could
 * not check the keeper's topics.
 */
const FIRST_ANSWER_MS = FRESH_MS;
/** A node that has not answered is asked again after this time. */
const AGAIN_MS = 15_000;
/** The limit of concurrent queries. It applies separately to topics, to stats, and to a hurried round. */
const MAX_ASKING = 16;
/** How long the poller waits for an answer. A keeper on a slow uplink may need this long. */
const TIMEOUT_MS = 10_000;
/** A hurried round waits only this long for each answer, because a client is waiting. */
const HURRIED_TIMEOUT_MS = 1_500;
/** All clients that make the poller hurry within this time share one round. */
const ROUND_SHARED_MS = 2_000;
/** A hurried round asks at most this many nodes. */
const MAX_HURRIED = 200;

export interface PolledNode {
  readonly id: string;
  readonly name: string;
  readonly keeps: boolean;
  readonly isOwn: boolean;
  /** False if the node's process has failed. Only a hurried round asks such a node, and reports it as silent. */
  readonly isWell: boolean;
  readonly status: NodeStatus;
}

export interface NodePollerOptions {
  readonly nowMs: () => number;
  /** Returns the live nodes. */
  readonly nodes: () => readonly PolledNode[];
  /** Resolves with `silent` if the node gives no valid answer, and with `unable` if it does not know the query. */
  readonly askTopics: (id: string, timeoutMs: number) => Promise<readonly TopicFigures[] | "silent" | "unable">;
  /** Resolves with undefined if the node sends no valid stats. */
  readonly askStats: (id: string, timeoutMs: number) => Promise<NodeStats | undefined>;
}

export interface HurriedRound {
  /** The ids of the nodes that have answered. */
  readonly answered: readonly string[];
  /** The names of the nodes that have not answered in time. */
  readonly silent: readonly string[];
  /** The number of live nodes that were not asked, because there are more than `MAX_HURRIED`. */
  readonly unasked: number;
}

interface Schedule {
  node: PolledNode;
  readonly firstSeenAtMs: number;
  askedAtMs: number;
  statsAskedAtMs: number;
  asking: Promise<void> | undefined;
  /** True if the node does not know the query, because it has no topics. */
  isUnable?: boolean;
}

const NEVER = Number.NEGATIVE_INFINITY;

const isTroubled = ({ problems }: NodeStatus): boolean => problems?.value.open.some(needsAttention) === true;

const isOften = ({ keeps, isOwn, status }: PolledNode, topics = status.answer?.value): boolean =>
  keeps || isOwn || isTroubled(status) || topics?.some(({ waiting }) => waiting > 0) === true;

/** Returns how long a node's answer counts as current. */
const currentMsOf = (node: PolledNode, topics?: readonly TopicFigures[]): number =>
  (isOften(node, topics) ? OFTEN_MS : RARELY_MS) + OVERDUE_MS;

function dueAtMsOf({ node, askedAtMs, firstSeenAtMs }: Schedule, isWatched: boolean): number {
  // Most nodes that are not keepers are queried rarely. Their first query is delayed, unless a client is watching the
  // console. Without that delay, a console that runs for one short command would query every member of a large mesh.
  if (!isOften(node)) return Math.max(askedAtMs + RARELY_MS, firstSeenAtMs + (isWatched ? 0 : OFTEN_MS));
  const hasAnswered = (node.status.answer?.atMs ?? NEVER) >= askedAtMs;
  return askedAtMs + (hasAnswered ? (isWatched ? WATCHED_MS : OFTEN_MS) : AGAIN_MS);
}

function statsDueAtMsOf({ node: { keeps, isOwn, status }, statsAskedAtMs, firstSeenAtMs }: Schedule): number {
  // While a client watches the console, the problems arrive with the stream of stats.
  const lastMs = Math.max(statsAskedAtMs, status.stats?.atMs ?? NEVER);
  if (isTroubled(status)) return lastMs + WATCHED_MS;
  if (keeps) return statsAskedAtMs + OFTEN_MS;
  return isOwn ? Number.POSITIVE_INFINITY : Math.max(lastMs + RARELY_MS, firstSeenAtMs + OFTEN_MS);
}

export class NodePoller {
  /** Called when a node answers with the figures of at least one topic. */
  onAnswer: () => void = () => {};
  /**
   * Resolves once the alert rules have been evaluated with the current list of keepers, and with all topic figures that
   * nodes have returned so far.
   */
  judged: () => Promise<void> = async () => {};
  readonly #options: NodePollerOptions;
  #schedules = new Map<string, Schedule>();
  #asking = 0;
  #askingStats = 0;
  #round: { readonly atMs: number; readonly result: Promise<HurriedRound> } | undefined;

  constructor(options: NodePollerOptions) {
    this.#options = options;
  }

  get size(): number {
    return this.#schedules.size;
  }

  /** Sends the queries that are due, beginning with those to keepers. Call this every few seconds. */
  askDue({ isWatched = false, needsFresh = false } = {}): void {
    const nowMs = this.#options.nowMs();
    const schedules = this.#followNodes(nowMs);
    const dueAtMs = (schedule: Schedule) =>
      needsFresh && schedule.node.keeps ? schedule.askedAtMs + FRESH_MS : dueAtMsOf(schedule, isWatched);
    const due = schedules.filter((schedule) => schedule.asking === undefined && dueAtMs(schedule) <= nowMs);
    due.sort((one, other) => Number(isOften(other.node)) - Number(isOften(one.node)) || dueAtMs(one) - dueAtMs(other));
    for (const schedule of due.slice(0, MAX_ASKING - this.#asking)) schedule.asking = this.#askTopics(schedule, nowMs);
    const stats = schedules.filter((schedule) => statsDueAtMsOf(schedule) <= nowMs);
    stats.sort(
      (one, other) =>
        Number(other.node.keeps) - Number(one.node.keeps) || one.statsAskedAtMs - other.statsAskedAtMs || 0,
    );
    for (const schedule of stats.slice(0, MAX_ASKING - this.#askingStats)) void this.#askStats(schedule, nowMs);
  }

  /** Adds schedules for new nodes, and removes those of departed nodes. Returns all schedules. */
  #followNodes(nowMs: number): Schedule[] {
    const before = this.#schedules;
    this.#schedules = new Map();
    for (const node of this.#options.nodes()) {
      if (!node.isWell) continue;
      const first = { firstSeenAtMs: nowMs, askedAtMs: NEVER, statsAskedAtMs: NEVER, asking: undefined };
      this.#schedules.set(node.id, Object.assign(before.get(node.id) ?? first, { node }));
      // The node may have become a keeper, whose answers expire sooner.
      node.status.shortenAnswer(currentMsOf(node));
    }
    // If a departed node returns, its answer from before the departure must not count as current.
    for (const [id, { node }] of before) if (!this.#schedules.has(id)) node.status.shortenAnswer(-1);
    return [...this.#schedules.values()];
  }

  async #askTopics(schedule: Schedule, nowMs: number): Promise<void> {
    schedule.askedAtMs = nowMs;
    this.#asking++;
    const topics = await this.#options.askTopics(schedule.node.id, TIMEOUT_MS);
    this.#asking--;
    schedule.asking = undefined;
    schedule.isUnable = topics === "unable";
    if (typeof topics === "object" && this.#schedules.has(schedule.node.id)) this.#take(schedule.node, topics);
  }

  async #askStats(schedule: Schedule, nowMs: number): Promise<void> {
    schedule.statsAskedAtMs = nowMs;
    this.#askingStats++;
    const stats = await this.#options.askStats(schedule.node.id, TIMEOUT_MS);
    this.#askingStats--;
    if (stats === undefined) return;
    const { status, keeps, isOwn } = schedule.node;
    const wasTroubled = isTroubled(status);
    // The console's own list also has the problems of its process, which these stats may lack.
    if (!isOwn) status.takeProblems(stats.problems, nowMs);
    // The disk's figures of a node that is asked rarely would expire between two answers.
    if (keeps || wasTroubled || isTroubled(status)) status.takeDisk(stats.disk, nowMs);
  }

  #take(node: PolledNode, topics: readonly TopicFigures[]): void {
    node.status.takeAnswer(topics, this.#options.nowMs(), currentMsOf(node, topics));
    if (topics.length > 0) this.onAnswer();
  }

  /** Asks the keepers again, waits up to `FRESH_MS` for them, and resolves when the alerts reflect their answers. */
  async hurryKeepers(): Promise<void> {
    this.askDue({ needsFresh: true });
    const nowMs = this.#options.nowMs();
    const awaited = [...this.#schedules.values()].flatMap(({ node, asking, askedAtMs }) =>
      node.keeps && nowMs - askedAtMs < FRESH_MS ? (asking ?? []) : [],
    );
    if (awaited.length > 0) await Promise.race([Promise.all(awaited), sleep(FRESH_MS, 0, { ref: false })]);
    await this.judged();
  }

  /** Asks all live nodes about their topics, beginning with the keepers. Resolves when the statuses have the answers. */
  hurry(): Promise<HurriedRound> {
    const nowMs = this.#options.nowMs();
    if (this.#round === undefined || nowMs - this.#round.atMs > ROUND_SHARED_MS)
      this.#round = { atMs: nowMs, result: this.#askAll() };
    return this.#round.result;
  }

  /**
   * Makes the next `hurry` ask the nodes again. Call this after a user has changed something through the console, such
   * as rewinding a group, so that the next list of topics shows the change.
   */
  forgetRound(): void {
    this.#round = undefined;
  }

  async #askAll(): Promise<HurriedRound> {
    const nodes = this.#options.nodes().toSorted((one, other) => Number(other.keeps) - Number(one.keeps));
    const [answered, silent]: [string[], string[]] = [[], []];
    await forEachLimited(MAX_ASKING, nodes.slice(0, MAX_HURRIED), async (node) => {
      const askedAtMs = this.#options.nowMs();
      const topics = await this.#options.askTopics(node.id, HURRIED_TIMEOUT_MS);
      if (topics === "silent") silent.push(node.name);
      if (typeof topics !== "object") return;
      answered.push(node.id);
      this.#take(node, topics);
      // Only an answer postpones the node's regular query, because a slow node needs that query's longer timeout.
      const schedule = this.#schedules.get(node.id);
      if (schedule !== undefined && schedule.asking === undefined) schedule.askedAtMs = askedAtMs;
    });
    return { answered, silent: silent.sort(), unasked: Math.max(0, nodes.length - MAX_HURRIED) };
  }

  /** The number of nodes that may have topics, and that have no current answer about them. */
  get unanswered(): number {
    const nowMs = this.#options.nowMs();
    const lacksAnswer = ({ node, isUnable }: Schedule) =>
      !isUnable && currentOf(node.status.answer, nowMs) === undefined;
    return [...this.#schedules.values()].filter(lacksAnswer).length;
  }

  /**
   * Lists the keepers that the alert rules cannot check, because their topic figures are missing, outdated or
   * incomplete.
   */
  get unchecked(): { readonly name: string; readonly forMs: number }[] {
    const nowMs = this.#options.nowMs();
    return [...this.#schedules.values()].flatMap(({ node: { name, keeps, status }, firstSeenAtMs }) => {
      const forMs = nowMs - Math.max(status.answer?.atMs ?? NEVER, firstSeenAtMs);
      const topics = currentOf(status.answer, nowMs);
      const isUnchecked = topics === undefined ? forMs >= FIRST_ANSWER_MS : mayHideTrouble(topics);
      return keeps && isUnchecked ? { name, forMs } : [];
    });
  }
}

export function pollerOf(node: MeshNode, live: LiveState, clock: ConsoleClock): NodePoller {
  return new NodePoller({
    nowMs: () => clock.nowMs(),
    nodes: () => {
      live.syncIfDue();
      return [...live.rows()].flatMap((row) => {
        const { id, name, key, state, entry, status } = row;
        if (id === null || !isLive(state)) return [];
        const keeps = (entry?.record.keeps?.length ?? 0) > 0;
        return { id, name: name ?? key, keeps, isOwn: id === node.id, isWell: isWell(row), status };
      });
    },
    askTopics: async (id, timeoutMs) => {
      try {
        return topicFiguresOf((await node.request(id, TOPIC_OPERATIONS.figures, "", { timeoutMs })).json()) ?? "silent";
      } catch (error) {
        return (error as { code?: unknown }).code === "MESH_E_NO_SUCH_OPERATION" ? "unable" : "silent";
      }
    },
    askStats: async (id, timeoutMs) => {
      try {
        for await (const stats of node.watchStats(id, { signal: AbortSignal.timeout(timeoutMs) }))
          return areStats(stats) ? stats : undefined;
      } catch {
        // Ignore the failure, because a keeper that does not answer is already reported as unchecked.
      }
      return undefined;
    },
  });
}
