/**
 * Caches the state records of a topic's groups and named readers, for status reports. Each record's memory and CPU time
 * are charged to the record's writer, which is the node that wrote its latest version.
 *
 * If a new version does not fit into the writer's share of memory, the record is evicted until another version arrives.
 * Keeping the previous version instead would make the group seem idle in the reports. Eviction does not affect leaders
 * and readers, because they load their records from the disk.
 *
 * `GroupProgress` owns the cache and ends it with `close`. A writer's records may use half of that writer's share of
 * the memory pool `stored`. The cache remembers the keys of at most `MAX_DELETED` deleted records.
 */

import { type Hold, peerUser, type Share, type Shares } from "@meshwork/base";
import { memoryOf, type PositionGate } from "@meshwork/log";
import type { RecordContent } from "../state/record-format.js";
import { type GroupRecord, GroupRecords, recordKeyOf } from "../state/records.js";
import type { ReadEvent } from "../topics/reading/read-event.js";

/**
 * The cache remembers at most this many deleted keys. It remembers them so that an old record that arrives late does
 * not bring a deleted key back.
 */
export const MAX_DELETED = 5_000;
/**
 * The total size of a writer's cached records is rounded down to a multiple of this size, and then charged to the
 * writer's share of memory. A few ordinary records round down to 0, so they fit even if the share is full.
 */
const STEP_BYTES = 256 * 1024;
/**
 * An incremental update above this size is merged into its record immediately. Merging many large updates later would
 * block the event loop for too long.
 */
const SMALL_INCREMENT_BYTES = 1024;
/**
 * The estimated memory, in bytes, of the parts of a cached record: its key, an empty position, and a row. A row is one
 * entry in the record's list of workers or in its list of attempts. The strings in a row are counted separately.
 */
const BYTES = { key: 600, position: 700, row: 150 } as const;

/**
 * Tracks how much memory the cached state records of groups and named readers take. The bytes are counted for each node
 * that wrote such records, across all topics. A node's entry is removed when its last record leaves the cache.
 */
export class RecordAccounts {
  readonly #shares: Shares;
  readonly #writers = new Map<string, { readonly hold: Hold; bytes: number }>();

  constructor(shares: Shares) {
    this.#shares = shares;
  }

  /**
   * Returns the CPU share for processing the group state records that `writer` has written. This share is separate from
   * the writer's ordinary share, so that a query for a group's status does not wait behind other work for that writer.
   */
  timeOf(writer: string): Share {
    return this.#shares.open({ name: `the records of ${writer}` });
  }

  #shareOf(writer: string): Share {
    return this.#shares.open(peerUser(writer));
  }

  /**
   * Charges `bytes` to the writer's share of memory. A negative number releases bytes. Returns false if the charge has
   * grown and the writer's records now use too much of that share.
   */
  add(writer: string, bytes: number): boolean {
    const account = this.#writers.get(writer) ?? { hold: this.#shareOf(writer).count("stored"), bytes: 0 };
    const before = account.hold.amount;
    account.bytes += bytes;
    account.hold.set(account.bytes - (account.bytes % STEP_BYTES));
    if (account.bytes > 0) this.#writers.set(writer, account);
    else this.#writers.delete(writer);
    return account.hold.amount <= before || !this.#shareOf(writer).isTight("stored");
  }
}

export class RecordCache {
  readonly #records: GroupRecords;
  readonly #accounts: RecordAccounts;
  readonly #charges = new Map<string, { readonly writer: string; readonly bytes: number }>();
  /** The keys of the records that are deleted or unreadable, oldest first. */
  readonly #deleted = new Set<string>();
  #isClosed = false;

  constructor(gate: PositionGate, accounts: RecordAccounts) {
    this.#records = new GroupRecords(gate);
    this.#accounts = accounts;
  }

  get size(): number {
    return this.#records.size;
  }

  get latestMs(): number {
    return this.#records.latestMs;
  }

  async add(events: readonly ReadEvent[]): Promise<void> {
    for (const event of events) {
      const key = recordKeyOf(event);
      if (key === undefined) continue;
      await this.#accounts.timeOf(event.from.id).turn();
      if (this.#isClosed) return;
      this.#records.add(event);
      if (event.body.length > SMALL_INCREMENT_BYTES) this.#records.get(key);
      this.#charge(key, event.from.id);
    }
  }

  get(key: string): GroupRecord | undefined {
    const record = this.#records.get(key);
    // Update the memory charge, because `get` has merged pending incremental updates into the record.
    if (record !== undefined) this.#charge(key, this.#charges.get(key)!.writer);
    return this.#charges.has(key) ? record : undefined;
  }

  /**
   * Like `Array.flatMap` over the records, but yields the CPU between records. The callback receives the share that its
   * CPU time is charged to.
   */
  async flatMap<T>(use: (key: string, record: GroupRecord, share: Share) => readonly T[]): Promise<T[]> {
    const results: T[] = [];
    for (const [key, { writer }] of [...this.#charges]) {
      if (this.#deleted.has(key)) continue;
      const share = this.#accounts.timeOf(writer);
      await share.turn();
      const record = this.get(key);
      if (record !== undefined) results.push(...use(key, record, share));
    }
    return results;
  }

  #charge(key: string, writer: string): void {
    const parts = this.#records.partsOf(key);
    const bytes = parts.reduce<number>((sum, part) => sum + bytesOf(part), BYTES.key);
    const earlier = this.#charges.get(key);
    const paid = earlier?.writer === writer ? earlier.bytes : 0;
    if (earlier !== undefined && earlier.writer !== writer) this.#accounts.add(earlier.writer, -earlier.bytes);
    this.#charges.set(key, { writer, bytes });
    if (!this.#accounts.add(writer, bytes - paid)) return void this.#evict(key);
    if (parts.length > 0) this.#deleted.delete(key);
    else if (this.#deleted.add(key).size > MAX_DELETED) this.#evict(this.#deleted.values().next().value!);
  }

  #evict(key: string): void {
    const { writer, bytes } = this.#charges.get(key)!;
    this.#accounts.add(writer, -bytes);
    this.#charges.delete(key);
    this.#deleted.delete(key);
    this.#records.evict(key);
  }

  close(): void {
    this.#isClosed = true;
    for (const key of this.#charges.keys()) this.#evict(key);
  }
}

/**
 * Caches each record's size. The size is needed after every incremental update, and computing it means iterating over
 * all writers in the record's positions.
 */
const sizes = new WeakMap<RecordContent, number>();

function bytesOf(record: RecordContent & Pick<GroupRecord, "disputed">): number {
  const known = sizes.get(record);
  if (known !== undefined) return known;
  const { position, skipped, again, members, attempts, kafka, about } = record;
  let bytes = 0;
  // `memoryOf` estimates the memory of a position together with the copies that a read makes of it. The cache makes no
  // such copies, so halve the estimate.
  for (const each of [position.rest, skipped, again, ...(position.delays?.positions ?? [])])
    bytes += BYTES.position + Math.ceil(memoryOf(each) / 2);
  for (const [key, { done }] of position.parked)
    bytes += BYTES.position + 2 * key.length + Math.ceil(memoryOf(done) / 2);
  for (const [filter, { rest, parked }] of record.lanes?.positions ?? [])
    bytes += 2 * filter.length + (1 + parked.size) * (BYTES.position + Math.ceil(memoryOf(rest) / 2));
  if (record.disputed !== undefined) bytes += BYTES.position + Math.ceil(memoryOf(record.disputed) / 2);
  bytes += (record.pauses?.length ?? 0) + (record.letters ? Math.ceil(memoryOf(record.letters) / 2) : 0);
  for (const { name, node } of members) bytes += BYTES.row + 2 * (name.length + node.length);
  for (const { id } of attempts) bytes += BYTES.row + 2 * id.length;
  if (kafka) bytes += BYTES.row + 2 * (kafka.group + kafka.topic + kafka.node).length + 8 * kafka.partitions.length;
  if (about) bytes += BYTES.row + 2 * JSON.stringify(about).length;
  sizes.set(record, bytes);
  return bytes;
}
