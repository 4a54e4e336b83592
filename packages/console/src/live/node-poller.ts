/**
 * Asks the nodes for the figures of their topics, so that the alerts on topics need no telemetry.
 *
 * 1. Once a minute, the console asks the keepers, its own node, and writers whose events have not reached a keeper.
 *    While a dashboard is open, it asks every 15 s. A request for the cluster summary queries the keepers again, at
 *    most once a second.
 * 2. Other members are asked in turn, each at most every ten minutes.
 * 3. A keeper without a recent answer counts as unchecked. So does a keeper whose answer was truncated and may hide a
 *    problem.
 *
 * `ConsoleModel` owns this object. It holds the last answer of each live node, and runs at most `MAX_ASKING` queries at
 * a time.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { MeshNode } from "@meshwork/node";
import { mayHideTrouble, TOPIC_OPERATIONS, type TopicFigures } from "@meshwork/protocol";
import type { ConsoleClock } from "../ports/clock.js";
import { topicFiguresOf } from "../schemas/member-answers.js";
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
/** When a node's next answer about its topics is overdue, the console still uses the previous answer for this long. */
const OVERDUE_MS = 90_000;
/**
 * If a keeper has not answered any query this long after the console first saw it, the console reports that it could
 * not check the keeper's topics.
 */
const FIRST_ANSWER_MS = FRESH_MS;
/** A node that has not answered is asked again after this time. */
const AGAIN_MS = 15_000;
const MAX_ASKING = 16;
/**
 * How long the console waits for a node to answer a query about its topics. A keeper on a slow uplink may need this
 * long.
 */
const TIMEOUT_MS = 10_000;

export interface CheckedNode {
  readonly id: string;
  readonly name: string;
  readonly keeps: boolean;
  readonly isOwn: boolean;
}

export interface TopicAnswer {
  readonly topics: readonly TopicFigures[];
  readonly atMs: number;
}

export interface TopicChecksOptions {
  readonly nowMs: () => number;
  /** Returns the live nodes. */
  readonly nodes: () => readonly CheckedNode[];
  /** Resolves with undefined if the node gives no valid answer. */
  readonly ask: (id: string) => Promise<readonly TopicFigures[] | undefined>;
}

interface Check {
  node: CheckedNode;
  readonly firstSeenAtMs: number;
  askedAtMs: number;
  answer: TopicAnswer | undefined;
  asking: Promise<void> | undefined;
}

const isOften = ({ node, answer }: Check): boolean =>
  node.keeps || node.isOwn || answer?.topics.some(({ waiting }) => waiting > 0) === true;
const intervalMsOf = (check: Check): number => (isOften(check) ? OFTEN_MS : RARELY_MS);

function dueAtMsOf(check: Check, isWatched: boolean): number {
  const { askedAtMs, answer, firstSeenAtMs } = check;
  // Most nodes that are not keepers are queried rarely. Their first query is delayed, unless a client is watching the
  // console. Without that delay, a console that runs for one short command would query every member of a large mesh.
  if (!isOften(check)) return Math.max(askedAtMs + RARELY_MS, firstSeenAtMs + (isWatched ? 0 : OFTEN_MS));
  const oftenMs = isWatched ? WATCHED_MS : OFTEN_MS;
  return askedAtMs + (answer !== undefined && answer.atMs >= askedAtMs ? oftenMs : AGAIN_MS);
}

export class TopicChecks {
  /** Called when a node answers the console's query with the figures of at least one topic. */
  onAnswer: () => void = () => {};
  /**
   * Resolves once the alert rules have been evaluated with the current list of keepers, and with all topic figures that
   * nodes have returned so far.
   */
  judged: () => Promise<void> = async () => {};
  readonly #options: TopicChecksOptions;
  #checks = new Map<string, Check>();
  #asking = 0;

  constructor(options: TopicChecksOptions) {
    this.#options = options;
  }

  get size(): number {
    return this.#checks.size;
  }

  /**
   * Asks each node for its topic figures if that node's next query is due. Keepers are asked first. Call this every few
   * seconds.
   */
  askDue({ isWatched = false, needsFresh = false } = {}): void {
    const dueAtMs = (check: Check) =>
      needsFresh && check.node.keeps ? check.askedAtMs + FRESH_MS : dueAtMsOf(check, isWatched);
    const nowMs = this.#options.nowMs();
    const checkOf = (node: CheckedNode): Check => {
      const first = { firstSeenAtMs: nowMs, askedAtMs: Number.NEGATIVE_INFINITY, answer: undefined, asking: undefined };
      return Object.assign(this.#checks.get(node.id) ?? first, { node });
    };
    this.#checks = new Map(this.#options.nodes().map((node) => [node.id, checkOf(node)]));
    const due = [...this.#checks.values()].filter((check) => check.asking === undefined && dueAtMs(check) <= nowMs);
    due.sort((one, other) => Number(isOften(other)) - Number(isOften(one)) || dueAtMs(one) - dueAtMs(other));
    for (const check of due.slice(0, MAX_ASKING - this.#asking)) check.asking = this.#ask(check, nowMs);
  }

  async #ask(check: Check, nowMs: number): Promise<void> {
    check.askedAtMs = nowMs;
    this.#asking++;
    const topics = await this.#options.ask(check.node.id);
    this.#asking--;
    check.asking = undefined;
    if (topics !== undefined) this.take(check.node.id, topics);
  }

  /**
   * Stores a node's topic figures for the alert rules. The console also calls this method whenever it has fetched such
   * figures for the dashboard, so that the alerts agree with what the dashboard shows.
   */
  take(id: string, topics: readonly TopicFigures[]): void {
    const check = this.#checks.get(id);
    if (check === undefined) return;
    check.answer = { topics, atMs: this.#options.nowMs() };
    if (topics.length > 0) this.onAnswer();
  }

  /** Asks the keepers again, waits up to `FRESH_MS` for them, and resolves when the alerts reflect their answers. */
  async freshAnswers(): Promise<void> {
    this.askDue({ needsFresh: true });
    const nowMs = this.#options.nowMs();
    const awaited = [...this.#checks.values()].flatMap(({ node, asking, askedAtMs }) =>
      node.keeps && nowMs - askedAtMs < FRESH_MS ? (asking ?? []) : [],
    );
    if (awaited.length > 0) await Promise.race([Promise.all(awaited), sleep(FRESH_MS, 0, { ref: false })]);
    await this.judged();
  }

  /** Returns a node's latest answer about its topics, or undefined if the node has not answered lately. */
  answerOf(id: string): TopicAnswer | undefined {
    const check = this.#checks.get(id);
    if (check?.answer === undefined) return undefined;
    return this.#options.nowMs() - check.answer.atMs <= intervalMsOf(check) + OVERDUE_MS ? check.answer : undefined;
  }

  /**
   * Lists the keepers that the alert rules cannot check, because their topic figures are missing, outdated or
   * incomplete.
   */
  get unchecked(): { readonly name: string; readonly forMs: number }[] {
    const nowMs = this.#options.nowMs();
    return [...this.#checks.values()].flatMap(({ node, answer, firstSeenAtMs }) => {
      const forMs = nowMs - (answer?.atMs ?? firstSeenAtMs);
      const recent = this.answerOf(node.id);
      const isUnchecked = recent === undefined ? forMs >= FIRST_ANSWER_MS : mayHideTrouble(recent.topics);
      return node.keeps && isUnchecked ? { name: node.name, forMs } : [];
    });
  }
}

export function topicChecksOf(node: MeshNode, live: LiveState, clock: ConsoleClock): TopicChecks {
  return new TopicChecks({
    nowMs: () => clock.nowMs(),
    nodes: () => {
      live.syncIfDue();
      return [...live.rows()].filter(isWell).flatMap(({ id, name, key, entry }) => {
        const keeps = (entry?.record.keeps?.length ?? 0) > 0;
        return id === null ? [] : { id, name: name ?? key, keeps, isOwn: id === node.id };
      });
    },
    ask: async (id) => {
      try {
        return topicFiguresOf((await node.request(id, TOPIC_OPERATIONS.figures, "", { timeoutMs: TIMEOUT_MS })).json());
      } catch {
        return undefined;
      }
    },
  });
}
