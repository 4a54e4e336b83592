/**
 * Counts, for each writer, the bytes of a topic that survive compaction: events without a key, and the newest event of
 * each key.
 *
 * `CompanionIntake` owns this class, which has one entry for each key of the topic. Each surviving event counts against
 * its writer's quota with its own size plus `ENTRY_BYTES`.
 */
import { type Batch, eventsOf } from "@meshwork/log";
import { decodeEvent, MAX_TIME_MS } from "@meshwork/protocol";

const ENTRY_BYTES = 300;

interface Newest {
  readonly writer: string;
  readonly bytes: number;
  readonly changedAtMs: number;
}

export class WriterBytes {
  readonly #newest = new Map<string, Newest>();
  readonly #bytes = new Map<string, number>();

  of(writer: string): number {
    return this.#bytes.get(writer) ?? 0;
  }

  add(batch: Batch): void {
    for (const { name, newest } of entriesOf(batch)) {
      const known = name === undefined ? undefined : this.#newest.get(name);
      if (known !== undefined && known.changedAtMs > newest.changedAtMs) continue;
      if (known !== undefined) this.#bytes.set(known.writer, this.of(known.writer) - known.bytes);
      this.#bytes.set(newest.writer, this.of(newest.writer) + newest.bytes);
      if (name !== undefined) this.#newest.set(name, newest);
    }
  }

  /** Estimates by how much the batch would increase its writer's byte count. */
  growthBy(batch: Batch): number {
    const growths = new Map<string | symbol, number>();
    for (const { name, newest } of entriesOf(batch)) {
      const known = name === undefined ? undefined : this.#newest.get(name);
      growths.set(name ?? Symbol(), newest.bytes - (known?.writer === newest.writer ? known.bytes : 0));
    }
    return [...growths.values()].reduce((sum, bytes) => sum + bytes, 0);
  }
}

/**
 * Yields the size and compaction key (`name`) of each event. `name` is undefined if no later event can replace the
 * event.
 */
function* entriesOf(batch: Batch): Generator<{ readonly name: string | undefined; readonly newest: Newest }> {
  for (const event of eventsOf(batch)) {
    const { key, changedAtMs = batch.timeMs, isOfProgram } = decodeEvent(event);
    const name = key === undefined || changedAtMs > MAX_TIME_MS ? undefined : `${isOfProgram === true} ${key}`;
    yield { name, newest: { writer: batch.id, bytes: ENTRY_BYTES + event.length, changedAtMs } };
  }
}
