/**
 * Asks writers where their logs end, and stores each answer in the roster as a watermark.
 *
 * 1. An answer becomes a watermark only when a keeper has all events that the answer covers. So a writer that returns
 *    with a backlog and is cut off again keeps its earlier watermark.
 * 2. While a writer's events are still arriving, its oldest and its newest answer are remembered. The oldest answer
 *    eventually becomes a watermark, however fast the writer appends.
 * 3. A member that is not an expected writer gets a watermark only if it has events. Until those events are stored, its
 *    watermark has the time 0, so that the topic stays incomplete even if this keeper restarts.
 * 4. A watermark that cannot be stored, as on a full disk, stays valid in memory for as long as this keeper runs.
 * 5. Most members have no events in most topics. Only the time of such an empty answer is needed, so it is cached
 *    separately and for longer.
 *
 * `RosterKeeper` owns this class. It remembers the answers for at most `MAX_WRITERS` pairs of a topic and a site, and
 * at most `MAX_EMPTY` empty answers. At most `PARALLEL` queries run at a time, and each completeness request can queue
 * `PARALLEL` more.
 */

import { setMaxListeners } from "node:events";
import { type Hold, type MeshError, type Share, setNewest, sleep, within } from "@meshwork/base";
import { type Position, writerOf } from "@meshwork/log";
import type { Topics } from "../topics/topics.js";
import { storedEventsOf } from "./holdings.js";
import { askLogEnd, type LogEnd } from "./log-end.js";
import { isNews, markAfter } from "./next-mark.js";
import { MAX_AHEAD_MS, type RosterRecord, type Watermark } from "./records.js";
import type { RosterStore } from "./roster-store.js";

const MAX_WRITERS = 50_000;
/**
 * The keeper remembers at most this many answers in which a member reported having no events in a topic. That is enough
 * for 3,000 members and 100 topics.
 */
const MAX_EMPTY = 300_000;
const PARALLEL = 128;
/** The minimum time between two watermark queries to one writer about one topic, however many programs are waiting. */
const MIN_GAP_MS = 1_000;
/**
 * The delay before a failed watermark query is retried. It also applies if the writer's version does not support such
 * queries.
 */
const RETRY_MS = 10_000;
/**
 * If a writer's clock is behind, its watermark can be earlier than the time that the keeper needs. The keeper then asks
 * again when the writer's clock should have reached that time, but waits at most this long.
 */
const SLOW_CLOCK_MS = 60_000;
/** `ask` gives up if it would have to wait longer than this before the writer may be asked again. */
const PATIENCE_MS = 2_000;

export interface Question {
  readonly topic: string;
  readonly id: string;
  /**
   * Whether the topic cannot be complete without this site, because the site is declared as a writer or has written
   * before.
   */
  readonly isExpected: boolean;
}

export interface Answer extends LogEnd {
  readonly question: Question;
  /** The writer has shut down after this answer. */
  readonly isLast?: boolean;
  /**
   * A writer that stops reports where its log ends without being asked. This reservation charges the memory of such a
   * report to the writer, until all events up to that end have reached a keeper.
   */
  readonly hold?: Hold;
}

/** The state of this keeper's watermark queries to one writer about one topic. It is kept only in memory. */
export interface Heard {
  /** The writer's newest answer to a watermark query, whether or not this keeper has made a watermark from it. */
  latest?: Answer;
  /**
   * The writer's answers that cannot become watermarks yet. Each answer says where the writer's log ends, and waits
   * here until all events up to that end have reached a keeper.
   */
  waiting: readonly Answer[];
  /** The newest watermark that this keeper has stored, or has tried to. */
  mark?: Watermark;
  /** The time and error code of the last query, if that query has failed. */
  failure?: { readonly askedMs: number; readonly code: string } | undefined;
  asking?: Promise<void> | undefined;
  nextAtMs: number;
}

const needsRecord = ({ question, end }: Answer): boolean => question.isExpected || end.writerCount > 0;

export class Watermarks {
  readonly #topics: Topics;
  readonly #store: RosterStore;
  readonly #signal: AbortSignal;
  readonly #heard = new Map<string, Heard>();
  /**
   * Each key holds answers in which a writer reported where its log ends, and which this keeper has not yet turned into
   * watermarks. The value is the topic that the answers are about.
   */
  readonly #unsettled = new Map<Heard, string>();
  /**
   * For each topic and member id, holds the time up to which the member had no events in that topic. When the map is
   * full, the oldest topic is dropped first.
   */
  readonly #empty = new Map<string, Map<string, number>>();
  #emptyCount = 0;
  readonly #queue = new Set<() => void>();
  #running = 0;

  constructor(topics: Topics, store: RosterStore, signal: AbortSignal) {
    this.#topics = topics;
    this.#store = store;
    this.#signal = signal;
    signal.addEventListener("abort", () => {
      for (const heard of this.#unsettled.keys()) this.#setWaiting(heard, []);
    });
  }

  sizes(): Record<string, number> {
    return {
      rosterAnswers: this.#heard.size,
      rosterUnsettled: this.#unsettled.size,
      rosterEmptyAnswers: this.#emptyCount,
      rosterQuestions: this.#queue.size,
    };
  }

  heardOf(site: string, topic: string): Readonly<Heard> | undefined {
    return this.#heard.get(`${site}/${topic}`);
  }

  markOf(site: string, topic: string): Watermark | undefined {
    const marks = [this.#store.roster.sites.get(site)?.marks.get(topic), this.heardOf(site, topic)?.mark];
    const [stored, own] = marks.map((mark) => (mark !== undefined && !this.#isAhead(mark) ? mark : undefined));
    return own !== undefined && own.untilMs >= (stored?.untilMs ?? 0) ? own : stored;
  }

  /** Returns the time up to which the member has said that it has no events in the topic, or 0. */
  emptyUntilMs(id: string, topic: string): number {
    const untilMs = this.#empty.get(topic)?.get(id) ?? 0;
    return this.#isAhead({ untilMs }) ? 0 : untilMs;
  }

  #noteEmpty({ question: { id, topic }, untilMs }: Answer): void {
    const times = this.#empty.get(topic) ?? new Map<string, number>();
    if (!times.has(id)) this.#emptyCount++;
    this.#empty.set(topic, times.set(id, untilMs));
    if (this.#emptyCount <= MAX_EMPTY) return;
    const [oldest, { size }] = this.#empty.entries().next().value!;
    this.#empty.delete(oldest);
    this.#emptyCount -= size;
  }

  /** Call this when the time is set back. The writers whose answers now lie in the future are asked again. */
  forgetFuture(): void {
    const nowMs = this.#topics.host.clock.wallMs();
    this.#empty.clear();
    this.#emptyCount = 0;
    for (const [key, heard] of this.#heard) {
      if (Math.max(heard.latest?.askedMs ?? 0, heard.failure?.askedMs ?? 0) <= nowMs) continue;
      this.#setWaiting(heard, []);
      this.#heard.delete(key);
    }
  }

  #isAhead({ untilMs }: { readonly untilMs: number }): boolean {
    return untilMs > this.#topics.host.clock.wallMs() + MAX_AHEAD_MS;
  }

  /**
   * Asks writers where their logs end, by calling `ask` for each question. `share` belongs to the peer that needs the
   * answers. Questions that are still unsent after `timeoutMs`, or when that peer disconnects, are dropped.
   */
  async askAll(questions: readonly Question[], untilMs: number, timeoutMs: number, share: Share): Promise<void> {
    if (questions.length === 0) return;
    const end = new AbortController();
    setMaxListeners(0, end.signal);
    const rest = questions.values();
    const askRest = async () => {
      for (const question of rest) {
        await share.turn();
        if (end.signal.aborted || share.isClosed) return;
        await this.ask(question, untilMs, end.signal);
      }
    };
    const asking = Promise.all(questions.slice(0, PARALLEL).map(askRest));
    await within(this.#topics.host.clock, timeoutMs, share.unlessClosed(asking), this.#signal);
    end.abort();
  }

  /**
   * Whether there is no need to ask the member for a watermark. Returns true if the member already has a watermark
   * after `untilMs`. If the member is not expected to write to the topic, it is also enough that it has reported having
   * no events up to that time.
   */
  isAnswered({ id, topic, isExpected }: Question, untilMs: number): boolean {
    const markMs = this.markOf(writerOf(id), topic)?.untilMs ?? 0;
    return markMs > untilMs || (!isExpected && this.emptyUntilMs(id, topic) > untilMs);
  }

  /**
   * Asks a writer where its log ends, to obtain a watermark after `untilMs`. Does nothing if the writer's last answer
   * already covers that time, or if the required pause between queries would delay this query by more than
   * `PATIENCE_MS`. Never rejects. Call `settle` afterwards to turn the answer into a watermark.
   */
  async ask(question: Question, untilMs: number, signal?: AbortSignal): Promise<void> {
    if (this.isAnswered(question, untilMs)) return;
    const { clock, members } = this.#topics.host;
    const heard = this.#heardFor(question);
    // Try twice. If the writer's clock is a little behind, its first answer does not reach `untilMs` yet.
    for (let attempts = 2; attempts > 0 && !this.#signal.aborted; attempts--) {
      await heard.asking;
      const { latest } = heard;
      const isUsable = latest !== undefined && !this.#isAhead(latest) && (needsRecord(latest) || !question.isExpected);
      if (isUsable && latest.untilMs > untilMs) return;
      // A device can deliver at any moment, but a leaf pays for each query.
      const mayLeap = latest?.devices !== undefined && members.homeOf?.(question.id) === undefined;
      if (mayLeap && attempts === 1) return;
      const clockMs = isUsable && !mayLeap ? Math.min(untilMs + 1 - latest.untilMs, SLOW_CLOCK_MS) : 0;
      const sinceMs = Math.abs(clock.wallMs() - (latest?.askedMs ?? 0));
      const waitMs = Math.max(heard.nextAtMs - clock.nowMs(), clockMs - sinceMs);
      if (waitMs > PATIENCE_MS) return;
      if (waitMs > 0) await sleep(clock, waitMs, signal ?? this.#signal);
      if (signal?.aborted) return;
      heard.asking ??= this.#askInTurn(question, heard, signal).finally(() => {
        heard.asking = undefined;
      });
      await heard.asking;
    }
  }

  #heardFor({ id, topic }: Question): Heard {
    const key = `${writerOf(id)}/${topic}`;
    const heard = this.#heard.get(key) ?? { waiting: [], nextAtMs: Number.NEGATIVE_INFINITY };
    setNewest(this.#heard, key, heard, MAX_WRITERS);
    return heard;
  }

  /**
   * Waits until fewer than `PARALLEL` queries are running. Resolves with true then, and with false if the signal aborts
   * first.
   */
  #waitForSlot(signal: AbortSignal | undefined): Promise<boolean> {
    return new Promise((resolve) => {
      const leave = () => {
        this.#queue.delete(leave);
        signal?.removeEventListener("abort", leave);
        resolve(!signal?.aborted);
      };
      this.#queue.add(leave);
      signal?.addEventListener("abort", leave);
    });
  }

  async #askInTurn(question: Question, heard: Heard, signal?: AbortSignal): Promise<void> {
    const { clock } = this.#topics.host;
    if (this.#running < PARALLEL) this.#running++;
    else if (!(await this.#waitForSlot(signal))) return;
    const askedMs = clock.wallMs();
    try {
      this.#signal.throwIfAborted();
      this.take({ ...(await askLogEnd(this.#topics, question.id, question.topic)), question });
    } catch (error) {
      heard.failure = { askedMs, code: (error as MeshError).code };
      heard.nextAtMs = clock.nowMs() + RETRY_MS;
    } finally {
      const [next] = this.#queue;
      if (next === undefined) this.#running--;
      else next();
    }
  }

  /**
   * Queues a writer's answer, which says where the writer's log ends. `settle` turns the answer into a watermark once a
   * keeper has all events up to that end.
   */
  take(answer: Answer): void {
    const heard = this.#heardFor(answer.question);
    if (needsRecord(answer)) {
      this.#setWaiting(heard, [...heard.waiting.slice(0, 1), answer]);
      this.#unsettled.set(heard, answer.question.topic);
      if (this.#unsettled.size > MAX_WRITERS) this.#setWaiting(this.#unsettled.keys().next().value!, []);
    } else this.#noteEmpty(answer);
    heard.latest = answer;
    heard.failure = undefined;
    heard.nextAtMs = this.#topics.host.clock.nowMs() + MIN_GAP_MS;
  }

  /**
   * Lets this keeper query a site for its watermark at once, without the usual delay after the previous query. This is
   * for a site that has come back online.
   */
  allowAsking(site: string, topic: string): void {
    const heard = this.#heard.get(`${site}/${topic}`);
    if (heard !== undefined) heard.nextAtMs = Number.NEGATIVE_INFINITY;
  }

  /**
   * Goes through all topics, and turns the writers' pending answers into watermarks where the events that an answer
   * covers have arrived.
   */
  async settleAll(): Promise<void> {
    for (const topic of new Set(this.#unsettled.values())) {
      // Skip a topic that is deleted or cannot be opened, so that it does not block the other topics.
      const stored = await storedEventsOf(this.#topics, topic).catch(() => undefined);
      if (stored !== undefined) await this.settle(topic, stored);
    }
  }

  /**
   * Turns writers' answers into watermarks. An answer says where a writer's log ends, and becomes a watermark if
   * `stored` has all events up to that end. Never rejects.
   */
  async settle(topic: string, stored: Position): Promise<void> {
    const records: RosterRecord[] = [];
    const settled = new Map<Heard, readonly Answer[]>();
    for (const [heard, ofTopic] of this.#unsettled) {
      if (ofTopic !== topic) continue;
      const reached = heard.waiting.findLastIndex(({ end }) => stored.contains(end));
      const answer = heard.waiting[Math.max(0, reached)]!;
      const site = writerOf(answer.question.id);
      settled.set(heard, heard.waiting.slice(0, reached + 1));
      const value = markAfter(this.markOf(site, topic), answer, reached >= 0);
      if (value === undefined) continue;
      heard.mark = value;
      if (isNews(value, this.#store.roster.sites.get(site)?.marks.get(topic)))
        records.push({ kind: "mark", site, topic, value });
    }
    try {
      await this.#store.write(records);
    } catch {
      // The watermarks could not be stored. The writers' answers stay queued, so the next call of `settle` tries again.
      return;
    }
    for (const [heard, done] of settled)
      this.#setWaiting(
        heard,
        heard.waiting.filter((answer) => !done.includes(answer)),
      );
  }

  #setWaiting(heard: Heard, waiting: readonly Answer[]): void {
    for (const answer of heard.waiting) if (!waiting.includes(answer)) answer.hold?.release();
    heard.waiting = waiting;
    if (waiting.length === 0) this.#unsettled.delete(heard);
  }
}
