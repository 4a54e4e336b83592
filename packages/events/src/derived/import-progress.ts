/**
 * Finds out how far an import has copied its source. The topic itself holds the answer, so an import can resume after a
 * crash, without its disk, or on another machine.
 *
 * An import counts the items of its source. Each event has its item's count and cursor in a header, and the highest
 * count wins. Retention may delete these events, so the import also writes checkpoints to `mesh.groups.<topic>`. As in
 * `progress.ts`, a checkpoint is valid only if a keeper has received the last event that it names.
 */
import { attempt } from "@meshwork/base";
import { encodePosition, Incarnations, Position, writerOf } from "@meshwork/log";
import { encodeEvent, groupsTopicOf, MAX_TIME_MS, nextChangeTime, settlingKeyOf } from "@meshwork/protocol";
import { appendTo, type Topic } from "../topics/topic.js";
import type { Topics } from "../topics/topics.js";
import type { Outbox } from "./outbox.js";

/** Holds the import's name, the count and the cursor, separated by spaces. */
export const IMPORT_HEADER = "mesh-source";

/** An `Import` owns this object while its node holds the lease. */
export class ImportProgress {
  count = 0;
  /** Tells the source where to go on. It is undefined before the first item. */
  cursor: string | undefined;
  readonly #topics: Topics;
  readonly #to: Topic;
  readonly #name: string;
  /** The events of the topic that need not be read again to find the cursor. */
  readonly #covered = new Position();
  /** The event that a keeper must have, for a checkpoint to be valid. */
  #last = new Position();
  #savedCount = 0;
  #savedAtMs = 0;

  constructor(topics: Topics, to: Topic, name: string) {
    this.#topics = topics;
    this.#to = to;
    this.#name = name;
  }

  /** Moves on to the next item, and returns the header for its event. */
  advance(cursor: string): string {
    this.count++;
    this.cursor = cursor;
    return this.#text;
  }

  get #text(): string {
    return `${this.#name} ${this.count} ${this.cursor}`;
  }

  /** Returns whether the text is this import's, and further than its progress so far. */
  #adopt(text: string | undefined): boolean {
    if (text?.startsWith(`${this.#name} `) !== true) return false;
    const [, count, cursor] = text.split(" ");
    if (!Number.isSafeInteger(Number(count)) || Number(count) <= this.count) return false;
    this.count = Number(count);
    this.cursor = cursor;
    return true;
  }

  get #checkpoints(): Topic {
    return this.#topics.at(groupsTopicOf(this.#to.key));
  }

  /** Asks the keepers, because another node may have run the import in the meantime. */
  async load(signal: AbortSignal): Promise<void> {
    const query = { includeExpired: true, signal };
    const gate = await this.#to.gateOfRecords();
    const decoded = (bytes: Uint8Array | undefined) => bytes && attempt(() => gate.admit(bytes));
    let seen = new Position();
    for await (const events of this.#to.read({ ...query, last: 1 })) seen = events.at(-1)!.reached;
    let covered: Uint8Array | undefined;
    for await (const events of this.#checkpoints.read({ ...query, key: settlingKeyOf(this.#name) })) {
      for (const { labels, text } of events) {
        const { source, changedAtMs = 0, isOfProgram } = labels ?? {};
        if (source === undefined || isOfProgram) continue;
        this.#savedAtMs = Math.max(this.#savedAtMs, changedAtMs);
        const last = decoded(source.settles);
        if (last === undefined || !seen.contains(last) || !this.#adopt(text())) continue;
        [this.#last, covered] = [last, source.covers];
      }
    }
    this.#savedCount = this.count;
    this.#covered.merge(decoded(covered) ?? new Position());
    for await (const events of this.#to.read({ ...query, after: this.#covered.copy() })) {
      const last = events.filter(({ headers }) => this.#adopt(headers[IMPORT_HEADER])).at(-1);
      if (last !== undefined) this.#last = new Position();
      last?.addTo(this.#last);
      this.#covered.merge(events.at(-1)!.reached);
    }
  }

  /** Writes a checkpoint when the outbox has stored the events so far, unless the lease is lost by then. */
  async save(outbox: Outbox, lease: AbortSignal): Promise<void> {
    if (this.count === this.#savedCount) return;
    // The position is taken before the cursor, so that it covers no event with a later cursor.
    this.#covered.merge(await this.#to.position());
    const [count, body] = [this.count, Buffer.from(this.#text)];
    await outbox.drained();
    const last = outbox.stored?.last;
    if (last !== undefined) {
      this.#last = new Position(new Incarnations((await this.#to.position()).incarnations));
      this.#last.add(writerOf(this.#topics.host.self.id), last.incarnation, last.n);
    }
    if (lease.aborted) return;
    const source = { topic: this.#name, settles: encodePosition(this.#last), covers: encodePosition(this.#covered) };
    const changedAtMs = nextChangeTime(this.#topics.host.clock.wallMs(), this.#savedAtMs) ?? MAX_TIME_MS;
    await appendTo(this.#checkpoints, encodeEvent({ body, key: settlingKeyOf(this.#name), changedAtMs, source }));
    [this.#savedCount, this.#savedAtMs] = [count, changedAtMs];
  }
}
