/**
 * Asks writers which of their own events they still have.
 *
 * A writer of an earlier version cannot say what it has deleted. Its deletions are inferred: if the keeper's log has a
 * gap that does not shrink, although the writer has nothing left to push, the writer has deleted the gap's events.
 *
 * Each `Inquiry` owns one instance, which remembers the last query to at most `MAX_REMEMBERED` writers.
 */

import { setNewest } from "@meshwork/base";
import { type Log, Position, writerOf } from "@meshwork/log";
import { encodeTopicStatusRequest, TOPIC_OPERATIONS } from "@meshwork/protocol";
import type { EventsHost } from "../../host.js";
import { jsonIn, LOG_END, reportIn, type WriterReport } from "./messages.js";

const ANSWER_MS = 2_000;
/** A program that waits for completeness asks every 2 s. A writer, which may be a leaf, is not asked that often. */
const MIN_GAP_MS = 10_000;
const MAX_REMEMBERED = 1_000;

interface Query {
  readonly atMs: number;
  /** The number of events in the keeper's gaps, if an earlier version has said that it has nothing to push. */
  idleGaps?: number;
}

/** Returns the events that precede an event which the position contains, and that the position lacks. */
export function gapsOf(seen: Position, writer: string): Position {
  const all = new Position(seen.incarnations);
  for (const { incarnation, n } of seen.endsOf(writer)) all.add(writer, incarnation, 1, n);
  return all.without(seen);
}

export class WriterQueries {
  readonly #host: EventsHost;
  readonly #topic: string;
  readonly #log: Log;
  readonly #last = new Map<string, Query>();

  constructor(host: EventsHost, topic: string, log: Log) {
    this.#host = host;
    this.#topic = topic;
    this.#log = log;
  }

  isDue(id: string): boolean {
    return this.#host.clock.nowMs() - (this.#last.get(id)?.atMs ?? Number.NEGATIVE_INFINITY) >= MIN_GAP_MS;
  }

  /** Resolves with undefined if the writer gives no valid answer. */
  async ask(id: string): Promise<WriterReport | undefined> {
    const gapsBefore = this.isDue(id) ? this.#last.get(id)?.idleGaps : undefined;
    const query: Query = { atMs: this.#host.clock.nowMs() };
    setNewest(this.#last, id, query, MAX_REMEMBERED);
    const writer = writerOf(id);
    try {
      const answer = await this.#status(id, LOG_END.withReport);
      if (answer.held !== undefined) return reportIn(answer, writer, this.#log);
      const { position, waiting, troubles = [] } = await this.#status(id);
      const gaps = gapsOf(this.#log.seen, writer);
      if (waiting === 0 && Array.isArray(troubles) && troubles.length === 0) query.idleGaps = gaps.count;
      const seen = this.#log.admit(String(position)).onlyWriter(writer);
      const deleted = gapsBefore !== undefined && gapsBefore === query.idleGaps ? gaps : new Position();
      return { held: seen.without(deleted), deleted, losses: [] };
    } catch {
      return undefined;
    }
  }

  /** Makes the writer look at its own missing events again. A writer that does not answer does so later by itself. */
  tellOfAcceptance(id: string): void {
    this.#status(id, LOG_END.afterAcceptance).catch(() => {});
  }

  async #status(id: string, logEnd?: number) {
    const body = encodeTopicStatusRequest({ topic: this.#topic, logEnd });
    return jsonIn(await this.#host.network.request(id, TOPIC_OPERATIONS.status, body, ANSWER_MS));
  }
}
