/**
 * Backs up `mesh.groups.sales` to the bucket of the archived topic `sales`. So groups and named readers can resume
 * after all keepers have lost their disks, and repeat only what they have done since the last backup.
 *
 * 1. A keeper synchronises with the bucket (a "round") when it starts or first uses the records. If the records have
 *    changed since, it runs another round each hour, and when it closes.
 * 2. A round downloads and stores the records of all backups that the keeper does not know. Records are merged, so
 *    their order does not matter.
 * 3. The round then uploads the newest record of each key under the next number, unless the last backup has exactly
 *    these records.
 * 4. The round deletes the earlier backups only after it has read the new backup back. Keepers that upload concurrently
 *    therefore lose nothing.
 * 5. Reads of the records wait for the first round. If that round fails and the keeper has no records at all, the reads
 *    fail too, because each group would otherwise begin anew.
 * 6. A keeper neither reads nor changes the backups of an archive that has another owner.
 *
 * `Topics` owns this class and ends it with `close`. It tracks at most `MAX_TOPICS` topics, and runs one round at a
 * time for each topic.
 */
import { setMaxListeners } from "node:events";
import { every, MeshError, type Share, setNewest, unlessAborted, within } from "@meshwork/base";
import { classifyName, groupsTopicOf, keptWith } from "@meshwork/protocol";
import { adoptIncarnationsOf, digestOf } from "@meshwork/replicator";
import type { Bucket } from "../../archive/bucket.js";
import { deleteObject } from "../../archive/delete-object.js";
import { ForeignArchive, Ownership } from "../../archive/ownership.js";
import {
  copyNameAfter,
  decodeCopy,
  encodeCopy,
  hashOfBatches,
  isCopyName,
  newestBatches,
  type RecordsCopy,
} from "../../archive/records-copy.js";
import type { EventsHost } from "../../host.js";
import type { WriterPasses } from "../access/writer-passes.js";
import type { KeptSet } from "../kept-set.js";
import type { ArchiveSearches } from "../storage/archive-searches.js";
import { TopicDeleted } from "../storage/removals.js";
import type { Replicas } from "../storage/replicas.js";

const COPY_EVERY_MS = 3_600_000;
/**
 * Before a keeper serves the stored progress of groups, it downloads the backup of that progress from the archive. If
 * the keeper already has progress on its own disk, it waits at most this long for the download.
 */
const WAIT_MS = 2_000;
/** A closing keeper waits at most this long for its last backups to be uploaded. */
const CLOSING_MS = 2_000;
/**
 * The maximum number of topics whose backup state is cached. If a topic is evicted, its backups are simply downloaded
 * again.
 */
const MAX_TOPICS = 10_000;

export interface GroupCopiesOptions {
  readonly host: EventsHost;
  readonly kept: KeptSet;
  readonly passes: WriterPasses;
  readonly replicas: Replicas;
  readonly searches: ArchiveSearches;
  /** The interval at which the progress of a topic's groups is backed up. Default: an hour. */
  readonly everyMs: number | undefined;
}

interface State {
  /** Whether this process has restored the progress of the topic's groups from the backups in the bucket. */
  isRestored: boolean;
  /** Whether a read has already waited for the backup in the bucket without receiving it. */
  hasWaited: boolean;
  /** Whether the latest round has failed. */
  hasFailed?: boolean;
  readonly ownership: Ownership;
  fetching?: Promise<Found> | undefined;
  round?: Promise<void> | undefined;
  /**
   * Describes the last synchronisation with the bucket: the name of the newest backup, and the digest of the log's
   * position at that time.
   */
  last?: { readonly name: string; readonly digest: Buffer };
}

/**
 * Maps the name of each backup in the bucket to the outcome of restoring that backup. The entries are sorted by name.
 * "stored" means that all records of the backup are now stored locally.
 */
type Found = ReadonlyMap<string, "stored" | "refused" | "unreadable">;

/**
 * In each method, `key` identifies a topic that stores the progress of groups, such as `shop/mesh.groups.sales`. `key`
 * is also the name of the bucket's folder for that topic's backups.
 */
export class GroupCopies {
  readonly #options: GroupCopiesOptions;
  readonly #bucket: Bucket;
  readonly #states = new Map<string, State>();
  readonly #end = new AbortController();
  readonly #stopTimer: () => void;

  constructor(bucket: Bucket, options: GroupCopiesOptions) {
    this.#bucket = bucket;
    this.#options = options;
    setMaxListeners(0, this.#end.signal);
    this.#stopTimer = every(options.host.clock, options.everyMs ?? COPY_EVERY_MS, () => void this.#copyChanged());
  }

  get size(): number {
    return this.#states.size;
  }

  start(): void {
    for (const key of this.#options.kept.named.map(groupsTopicOf)) if (this.#isCopied(key)) void this.#run(key);
  }

  #isCopied(key: string): boolean {
    const { kind, owner = key } = classifyName(key);
    return kind === "progress" && this.#options.kept.limitsOf(owner)?.archive === true;
  }

  #stateOf(key: string): State {
    const { host } = this.#options;
    const state = this.#states.get(key) ?? {
      isRestored: false,
      hasWaited: false,
      ownership: new Ownership({ host, bucket: this.#bucket, key: keptWith(key)!, signal: this.#end.signal }),
    };
    setNewest(this.#states, key, state, MAX_TOPICS);
    return state;
  }

  /**
   * Restores the progress of a topic's groups from the backup in the bucket, unless this process has already done so.
   * Call this before every read. Returns undefined if there is nothing to wait for.
   */
  beforeRead(key: string, signal: AbortSignal, share?: Share): Promise<void> | undefined {
    if (!this.#isCopied(key) || this.#stateOf(key).isRestored) return undefined;
    return unlessAborted(this.#restore(key, this.#stateOf(key), signal, share), signal);
  }

  async #restore(key: string, state: State, signal: AbortSignal, share?: Share): Promise<void> {
    const { host, replicas, searches } = this.#options;
    const hasRecords = ((await replicas.existing(key))?.log.seen.count ?? 0) > 0;
    if (share !== undefined && !hasRecords && state.fetching === undefined) await searches.admit(key, share, signal);
    if (state.isRestored || (hasRecords && state.hasWaited)) return;
    void this.#run(key);
    if (!hasRecords) return void (await state.fetching);
    await within(host.clock, WAIT_MS, state.fetching!, this.#end.signal);
    state.hasWaited = true;
  }

  /**
   * Backs up the stored progress of groups, one topic at a time. Skips a topic if nothing has changed since its last
   * backup. Never rejects.
   */
  async #copyChanged(): Promise<void> {
    for (const { key, log } of this.#options.replicas.opened) {
      if (!this.#isCopied(key) || log.seen.count === 0) continue;
      const state = this.#stateOf(key);
      await Promise.all([state.round, log.flush().catch(() => {})]);
      if (this.#end.signal.aborted) return;
      if (!state.last?.digest.equals(digestOf(log.seen))) await this.#run(key);
    }
  }

  #run(key: string): Promise<void> {
    const state = this.#stateOf(key);
    state.fetching ??= this.#fetch(key, state);
    state.round ??= state.fetching
      .then((found) => this.#upload(key, state, found))
      .then(
        () => {
          state.hasFailed = false;
        },
        (error: Error) => this.#report(key, state, error),
      )
      .finally(() => {
        state.fetching = state.round = undefined;
      });
    return state.round;
  }

  async #fetch(key: string, state: State): Promise<Found> {
    const { signal } = this.#end;
    const found = new Map<string, "stored" | "refused" | "unreadable">();
    // The topic's `Archive` warns of another owner.
    await state.ownership
      .check()
      .catch((error) => (error instanceof ForeignArchive ? undefined : Promise.reject(error)));
    for (let hasVanished = state.ownership.refusal === undefined; hasVanished; ) {
      hasVanished = false;
      for (const { name } of (await this.#bucket.list(key, "", signal)).objects) {
        if (name === state.last?.name) found.set(name, "stored");
        if (found.has(name) || !isCopyName(name)) continue;
        const { bytes, copy } = await this.#download(key, name);
        // If the backup is gone, another keeper has replaced it. The next listing will show the new backup.
        hasVanished ||= bytes === undefined;
        if (bytes !== undefined && copy === undefined)
          this.#options.host.report({ kind: "damaged-progress", topic: key, url: this.#bucket.url, name });
        found.set(name, copy === undefined ? "unreadable" : await this.#store(key, copy));
      }
    }
    state.isRestored = true;
    return new Map([...found].sort(([one], [other]) => (one < other ? -1 : 1)));
  }

  /** Tries twice, because the first download may have been damaged on its way. */
  async #download(
    key: string,
    name: string,
  ): Promise<{ bytes: Uint8Array | undefined; copy: RecordsCopy | undefined }> {
    for (let attempt = 1; ; attempt++) {
      const bytes = await this.#bucket.get(key, name, this.#end.signal);
      const copy = bytes && decodeCopy(bytes);
      if (bytes === undefined || copy !== undefined || attempt === 2) return { bytes, copy };
    }
  }

  async #store(key: string, copy: RecordsCopy): Promise<"stored" | "refused"> {
    const { replicas, passes, host } = this.#options;
    const { log, replicator } = await replicas.open(key);
    for (const line of copy.passes.split("\n")) if (line !== "") passes.learnLine(key, line);
    const proven = await passes.storable(key, { id: host.self.id, name: this.#bucket.url }, copy.batches);
    adoptIncarnationsOf(log, copy.lineages, proven);
    const refusal = await replicator.store(proven);
    return refusal === undefined && proven.length === copy.batches.length ? "stored" : "refused";
  }

  async #upload(key: string, state: State, found: Found): Promise<void> {
    const { replicas, passes } = this.#options;
    const { signal } = this.#end;
    const log = (await replicas.existing(key))?.log;
    if (log === undefined) return;
    const digest = digestOf(log.seen);
    const batches = await newestBatches(log, signal);
    if (batches.length === 0) return;
    await state.ownership.claim();
    const hash = hashOfBatches(batches);
    let name = [...found.keys()].at(-1) ?? "0";
    if (!name.endsWith(hash) || found.get(name) !== "stored") {
      name = copyNameAfter(name, hash);
      const writers = new Set(batches.map(({ id }) => id));
      const proofs = passes.linesOf(key, writers);
      await this.#bucket.put(key, name, encodeCopy({ lineages: log.seen, passes: proofs, batches }), signal);
      const stored = await this.#bucket.get(key, name, signal);
      // A missing backup is not an error, because another keeper may already have replaced it with a newer backup.
      if (stored === undefined) return;
      if (decodeCopy(stored) === undefined) throw new Error(`${name} was damaged by its upload`);
    }
    state.last = { name, digest };
    // The new backup was read back above, or by the fetch before this upload.
    const replaced = { reason: "replaced", replacements: [name], found: [name] } as const;
    for (const [other, outcome] of found)
      if (other < name && outcome !== "refused")
        await deleteObject({ bucket: this.#bucket, key, signal }, other, { ...replaced, name: other });
  }

  /** Repeats the rounds that have failed. */
  retry(): void {
    for (const [key, { hasFailed }] of [...this.#states]) if (hasFailed) void this.#run(key);
  }

  #report(key: string, state: State, cause: Error): void {
    state.hasFailed = !(this.#end.signal.aborted || cause instanceof TopicDeleted || cause instanceof ForeignArchive);
    if (!state.hasFailed) return;
    const why = `the copy of ${key} in ${this.#bucket.url}: ${cause instanceof MeshError ? cause.detail : cause.message}`;
    const error = new MeshError("MESH_E_ARCHIVE", why, { cause });
    this.#options.host.report(
      { kind: "progress-unarchived", topic: key, error },
      () => this.#states.get(key)?.hasFailed === true,
    );
  }

  async close(): Promise<void> {
    this.#stopTimer();
    await within(this.#options.host.clock, CLOSING_MS, this.#copyChanged());
    this.#end.abort(new MeshError("MESH_E_CLOSED", "the node is closing"));
    await Promise.all([...this.#states.values()].map(({ round }) => round));
  }
}
