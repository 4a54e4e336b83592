/**
 * The log of a demo broker, which keeps records in memory by offset. The log limits the number and the total size of
 * its records, and drops the oldest first.
 *
 * Each broker owns one log. Offsets count up from 0, and are never reused while the process runs.
 */
export interface RecordLogLimits {
  readonly maxRecords: number;
  readonly maxBytes: number;
}

/** These limits hold an hour of demo traffic, and use at most a third of the memory of an idle broker. */
export const RECORD_LOG_LIMITS: RecordLogLimits = { maxRecords: 10_000, maxBytes: 16 * 1024 * 1024 };

export class RecordLog {
  readonly #limits: RecordLogLimits;
  /** A record is at index `offset % maxRecords`. */
  readonly #slots: (Uint8Array | undefined)[] = [];
  #first = 0;
  #next = 0;
  #bytes = 0;

  constructor(limits: RecordLogLimits = RECORD_LOG_LIMITS) {
    this.#limits = limits;
  }

  get size(): number {
    return this.#next - this.#first;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** The oldest offset in the log; equals `nextOffset` if the log is empty. */
  get firstOffset(): number {
    return this.#first;
  }

  get nextOffset(): number {
    return this.#next;
  }

  /**
   * Appends `record` without copying its bytes, and returns its offset. Throws a RangeError if the record exceeds the
   * size limit of the log.
   */
  append(record: Uint8Array): number {
    if (record.byteLength > this.#limits.maxBytes) {
      throw new RangeError(
        `a record of ${record.byteLength} bytes exceeds the log's limit of ${this.#limits.maxBytes}`,
      );
    }
    while (this.size >= this.#limits.maxRecords || this.#bytes + record.byteLength > this.#limits.maxBytes)
      this.#evict();
    const offset = this.#next++;
    this.#slots[offset % this.#limits.maxRecords] = record;
    this.#bytes += record.byteLength;
    return offset;
  }

  /** Returns the record at this offset. If there is none, throws a RangeError that lists the available offsets. */
  read(offset: number): Uint8Array {
    const record = this.#held(offset);
    if (record === undefined) {
      const holds = this.size === 0 ? "is empty" : `holds ${this.#first} to ${this.#next - 1}`;
      throw new RangeError(`there is no record at offset ${offset}: the log ${holds}`);
    }
    return record;
  }

  newest(): Uint8Array | undefined {
    return this.#held(this.#next - 1);
  }

  #held(offset: number): Uint8Array | undefined {
    if (!Number.isSafeInteger(offset) || offset < this.#first || offset >= this.#next) return undefined;
    return this.#slots[offset % this.#limits.maxRecords];
  }

  #evict(): void {
    const slot = this.#first % this.#limits.maxRecords;
    this.#bytes -= this.#slots[slot]?.byteLength ?? 0;
    this.#slots[slot] = undefined;
    this.#first += 1;
  }
}
