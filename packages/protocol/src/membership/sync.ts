/**
 * Runs one sync, in which two nodes compare their directories of a mesh and exchange the records that differ. Each sync
 * uses its own stream (tag 0x03).
 *
 *   initiator                         responder
 *   root (live, digest)         →
 *                               ←     equal: the sync ends
 *                               ←     or buckets (16 or 256 digests)
 *   ids of differing buckets    →
 *                               ←     records that are newer here, leaves and obituaries; want: ids that are newer there
 *   records asked for           →     the sync ends
 *
 * The caller verifies and applies the received records. Each record is sent with its age, so a sync never postpones a
 * record's expiry.
 *
 * The class does no I/O. `SyncLanes` owns each session and sets its deadline. A frame has at most 64 KiB. A session
 * receives at most 65,536 ids and 64 MiB, and transfers at most 4,096 records in each direction. Any further records
 * are left to the next sync.
 */

import { DecodeError, sameBytes } from "@meshwork/base";
import { decodeBroadcast, readable } from "../wire/broadcast.js";
import type { SignedRecord } from "../wire/envelope.js";
import type { RulesVersion } from "../wire/hello.js";
import type { Obituary } from "../wire/obituary.js";
import {
  DIGEST_BYTES,
  type DigestBits,
  decodeSyncFrame,
  encodeSyncFrame,
  MAX_IDS_PER_FRAME,
  MAX_SYNC_FRAME_BYTES,
  type SyncFrame,
  type SyncItem,
  type SyncVersion,
} from "../wire/sync.js";
import { compareVersions, type RecordVersion } from "../wire/version-order.js";
import type { Directory } from "./directory.js";
import { standingOf } from "./obituary-rules.js";
import { buries, tombstoneAnswer } from "./tombstones.js";

export const SYNC_LIMITS = { ids: 65_536, records: 4_096, receivedBytes: 64 * 1_048_576 } as const;
/**
 * When two nodes compare their directories, they divide the members into buckets by id, and exchange one digest per
 * bucket. They normally use 256 buckets. With up to this many members they use only 16, and the average bucket then
 * holds at most eight members.
 */
const COARSE_UP_TO_MEMBERS = 128;
const FRAME_BUDGET_BYTES = MAX_SYNC_FRAME_BYTES - 512;

export interface ReceivedRecord {
  readonly signed: SignedRecord;
  /** The age of the record at the time when its frame arrived. */
  readonly ageMs: number;
}

export interface ReceivedObituary {
  readonly obituary: Obituary;
  /** The time since the obituary took effect at the peer. */
  readonly ageMs: number;
}

export type SyncOutput =
  | { readonly kind: "send"; readonly frame: Uint8Array }
  /** The caller has to verify these records and apply them to the directory. */
  | {
      readonly kind: "verify";
      readonly records: readonly ReceivedRecord[];
      /** The peer's obituaries of members that this node still lists. */
      readonly obituaries?: readonly ReceivedObituary[];
    }
  /** The sync is complete. The caller has to close the sending half of the stream. */
  | { readonly kind: "done"; readonly sentRecords: number }
  /** The peer broke the protocol. Reset the stream. */
  | { readonly kind: "failed"; readonly error: DecodeError };

type State = "new" | "root-sent" | "buckets-sent" | "ids-sent" | "offer-sent" | "ended";

/**
 * Reads the mesh's name from the first frame of a sync. Throws `DecodeError` if the frame is not a valid first frame.
 */
export function readSyncOpening(frame: Uint8Array): { readonly mesh: string } {
  const root = decodeSyncFrame(frame);
  if (root.kind !== "root") throw new DecodeError(`a sync opens with root, not with ${root.kind}`);
  return root;
}

export class SyncSession {
  readonly #directory: Directory;
  /**
   * The versions of this node's links and rules. The node reports them to the peer in its first frame of the directory
   * sync.
   */
  readonly #shown: { readonly linkSerials: readonly number[] | undefined; readonly rules: RulesVersion | undefined };
  /**
   * The version of the peer's rules. Undefined before the peer's first frame, and if the peer does not support rules.
   */
  theirRules: RulesVersion | undefined;
  /**
   * The version numbers (serials) of the peer's list of links, and of its copies of the linked meshes' charters.
   * Undefined before the peer's first frame, and if the peer does not support links.
   */
  theirLinks: readonly number[] | undefined;
  /**
   * The serial number of the charter that the sync's initiator has. Undefined if the initiator knows of no authority
   * for the mesh.
   */
  theirCharter: number | undefined;
  #state: State = "new";
  #bits: DigestBits = 8;
  readonly #buckets = new Set<number>();
  readonly #theirs = new Map<string, RecordVersion>();
  readonly #wanted = new Set<string>();
  /**
   * The leave announcements and obituaries to send to the peer. They concern departed members that the peer still
   * lists.
   */
  readonly #leaves = new Map<string, SyncItem>();
  #outputs: SyncOutput[] = [];
  #sentRecords = 0;
  #receivedRecords = 0;
  #receivedBytes = 0;

  /**
   * `linkSerials` and `rules` are the versions of this node's links and rules. They are set if the mesh has an
   * authority.
   */
  constructor(directory: Directory, linkSerials?: readonly number[], rules?: RulesVersion) {
    this.#directory = directory;
    this.#shown = { linkSerials, rules };
  }

  /**
   * Starts a sync, in which two nodes compare their directories. Only the initiating node calls this method; the
   * responding node calls only `handle`. In a closed mesh, `charterSerial` is the serial number of this node's charter.
   */
  start(charterSerial?: number): readonly SyncOutput[] {
    if (this.#state !== "new") throw new RangeError("a sync session starts once");
    this.#send({
      kind: "root",
      mesh: this.#directory.mesh,
      live: this.#directory.size,
      digest: this.#directory.digest(0),
      charterSerial,
      ...this.#shown,
    });
    this.#state = "root-sent";
    return this.#take();
  }

  /** Handles a frame from the peer. Ignores frames that arrive after the sync has ended. */
  handle(frame: Uint8Array, nowMs: number): readonly SyncOutput[] {
    if (this.#state === "ended") return [];
    this.#receivedBytes += frame.length;
    try {
      if (this.#receivedBytes > SYNC_LIMITS.receivedBytes) throw new DecodeError("a sync of more than 64 MiB");
      this.#dispatch(decodeSyncFrame(frame), nowMs);
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error;
      this.#state = "ended";
      this.#outputs.push({ kind: "failed", error });
    }
    return this.#take();
  }

  #dispatch(frame: SyncFrame, nowMs: number): void {
    const state = this.#state;
    if ("linkSerials" in frame) this.theirLinks = frame.linkSerials;
    if ("rules" in frame) this.theirRules = frame.rules;
    if (frame.kind === "root" && state === "new") this.#onRoot(frame, nowMs);
    else if (frame.kind === "equal" && (state === "root-sent" || state === "buckets-sent")) this.#end();
    else if (frame.kind === "refused") this.#end();
    else if (frame.kind === "buckets" && state === "root-sent") this.#onBuckets(frame, nowMs);
    else if (frame.kind === "ids" && state === "buckets-sent") this.#onIds(frame, nowMs);
    else if (frame.kind === "records" && state === "ids-sent") this.#onRecords(frame.items, nowMs);
    else if (frame.kind === "want" && state === "ids-sent") this.#onWant(frame, nowMs);
    else if (frame.kind === "records" && state === "offer-sent") {
      this.#onRecords(frame.items, nowMs);
      if (frame.last) this.#end();
    } else throw new DecodeError(`sync frame ${frame.kind} is out of turn (${state})`);
  }

  #onRoot(frame: SyncFrame & { kind: "root" }, nowMs: number): void {
    if (frame.mesh !== this.#directory.mesh) {
      this.#send({ kind: "refused", reason: `mesh_mismatch: ${this.#directory.mesh}` });
      this.#end();
      return;
    }
    this.theirCharter = frame.charterSerial;
    const live = this.#directory.size;
    this.#directory.expectMembers(frame.live, nowMs);
    if (frame.live === live && sameBytes(frame.digest, this.#directory.digest(0))) {
      this.#send({ kind: "equal", ...this.#shown });
      this.#end();
      return;
    }
    this.#bits = Math.max(live, frame.live) <= COARSE_UP_TO_MEMBERS ? 4 : 8;
    this.#send({
      kind: "buckets",
      live,
      bits: this.#bits,
      digests: this.#directory.digest(this.#bits),
      ...this.#shown,
    });
    this.#state = "buckets-sent";
  }

  #onBuckets(frame: SyncFrame & { kind: "buckets" }, nowMs: number): void {
    this.#directory.expectMembers(frame.live, nowMs);
    const own = this.#directory.digest(frame.bits);
    for (let bucket = 0; bucket < 1 << frame.bits; bucket++) {
      const start = bucket * DIGEST_BYTES;
      if (!sameBytes(own.subarray(start, start + DIGEST_BYTES), frame.digests.subarray(start, start + DIGEST_BYTES))) {
        this.#buckets.add(bucket);
      }
    }
    if (this.#buckets.size === 0) {
      // The two directories differed when the sync began, but all their digests match now. No records need to be
      // exchanged, so end the sync.
      this.#send({ kind: "equal", ...this.#shown });
      this.#end();
      return;
    }
    const versions = this.#directory.recordsIn(frame.bits, this.#buckets);
    const buckets = [...this.#buckets];
    inChunks(versions, MAX_IDS_PER_FRAME, (chunk, last) => {
      this.#send({ kind: "ids", bits: frame.bits, buckets, versions: chunk, last });
    });
    this.#state = "ids-sent";
  }

  #onIds(frame: SyncFrame & { kind: "ids" }, nowMs: number): void {
    if (frame.bits !== this.#bits) throw new DecodeError(`ids at ${frame.bits} bits instead of ${this.#bits}`);
    for (const bucket of frame.buckets) this.#buckets.add(bucket);
    for (const { id, generation, sequence } of frame.versions) this.#theirs.set(id, { generation, sequence });
    if (this.#theirs.size > SYNC_LIMITS.ids) throw new DecodeError(`a sync of more than ${SYNC_LIMITS.ids} ids`);
    if (frame.last) this.#offer(nowMs);
  }

  /**
   * Runs on the node that has been asked to compare directories. This node sends each record that the peer lacks or has
   * in an older version. It also requests each record for which the reverse is true.
   */
  #offer(nowMs: number): void {
    const newerHere: string[] = [];
    for (const record of this.#directory.recordsIn(this.#bits, this.#buckets)) {
      const theirs = this.#theirs.get(record.id);
      if (theirs === undefined || compareVersions(record, theirs) > 0) newerHere.push(record.id);
    }
    for (const [id, theirs] of this.#theirs) {
      if (this.#contradicts(id, theirs, nowMs)) continue;
      const own = this.#directory.versionOf(id);
      if (own === undefined || compareVersions(theirs, own) > 0) this.#want(id);
    }
    this.#sendRecords(newerHere, nowMs);
    inChunks([...this.#wanted], MAX_IDS_PER_FRAME, (ids, last) => this.#send({ kind: "want", ids, last }));
    this.#theirs.clear();
    this.#state = "offer-sent";
  }

  #onWant(frame: SyncFrame & { kind: "want" }, nowMs: number): void {
    for (const id of frame.ids) this.#want(id);
    if (!frame.last) return;
    this.#sendRecords([...this.#wanted], nowMs);
    this.#end();
  }

  #want(id: string): void {
    if (this.#wanted.size < SYNC_LIMITS.records) this.#wanted.add(id);
  }

  #onRecords(items: readonly SyncItem[], nowMs: number): void {
    const records: ReceivedRecord[] = [];
    const obituaries: ReceivedObituary[] = [];
    for (const { envelope, ageMs } of items) {
      const read = this.#read(envelope);
      if (read !== undefined && "accused" in read) {
        this.#receivedRecords++;
        // Drop only the obituaries that are certainly invalid. `Membership` checks the remaining obituaries again, and
        // also considers which peer sent them.
        if (standingOf(read, this.#directory, this.#directory.self) !== "void")
          obituaries.push({ obituary: read, ageMs });
        continue;
      }
      const signed = read;
      if (signed === undefined) continue;
      const { record } = signed;
      if (record.status === "alive" && this.#contradicts(record.id, record, nowMs)) continue;
      if (!this.#directory.wants(signed)) continue;
      this.#receivedRecords++;
      records.push({ signed, ageMs });
    }
    // Allow twice `SYNC_LIMITS.records`, because the peer sends leave announcements and obituaries in addition to the
    // requested records.
    if (this.#receivedRecords > 2 * SYNC_LIMITS.records) throw new DecodeError("a sync of too many records");
    if (records.length === 0 && obituaries.length === 0) return;
    this.#outputs.push({ kind: "verify", records, ...(obituaries.length === 0 ? {} : { obituaries }) });
  }

  /** Decodes a record or an obituary. Returns undefined for anything else, which a newer or hostile peer may send. */
  #read(envelope: Uint8Array): SignedRecord | Obituary | undefined {
    const broadcast = readable(envelope, decodeBroadcast);
    if (broadcast?.kind === "record") return broadcast.signed;
    return broadcast?.kind === "obituary" ? broadcast.obituary : undefined;
  }

  /**
   * Returns true if the member `id` has departed, and its tombstone invalidates this version of its record. In that
   * case, the peer needs to learn of the departure. If this node has the member's leave announcement or obituary, it
   * queues that message for the peer.
   */
  #contradicts(id: string, version: RecordVersion, nowMs: number): boolean {
    const tombstone = this.#directory.tombstoneOf(id);
    if (tombstone === undefined || !buries(tombstone, version)) return false;
    const answer = tombstoneAnswer(tombstone);
    if (answer !== undefined && this.#leaves.size < SYNC_LIMITS.records) {
      this.#leaves.set(id, { envelope: answer, ageMs: Math.max(0, nowMs - tombstone.atMs) });
    }
    return true;
  }

  /** Sends the records of these members, together with the queued leave announcements and obituaries. */
  #sendRecords(ids: readonly string[], nowMs: number): void {
    const items: SyncItem[] = [];
    for (const id of ids) {
      if (items.length >= SYNC_LIMITS.records) break;
      const held = this.#directory.envelopeOf(id, nowMs);
      const gone = held === undefined ? this.#directory.tombstoneOf(id) : undefined;
      const answer = gone === undefined ? undefined : tombstoneAnswer(gone);
      if (held !== undefined) items.push({ envelope: held.signed.bytes, ageMs: held.ageMs });
      else if (gone !== undefined && answer !== undefined)
        items.push({ envelope: answer, ageMs: Math.max(0, nowMs - gone.atMs) });
    }
    items.push(...this.#leaves.values());
    this.#leaves.clear();
    this.#sentRecords += items.length;
    let batch: SyncItem[] = [];
    let batchBytes = 0;
    for (const item of items) {
      const itemBytes = item.envelope.length + 24;
      if (batchBytes + itemBytes > FRAME_BUDGET_BYTES || batch.length >= MAX_IDS_PER_FRAME) {
        this.#send({ kind: "records", items: batch, last: false });
        batch = [];
        batchBytes = 0;
      }
      batch.push(item);
      batchBytes += itemBytes;
    }
    this.#send({ kind: "records", items: batch, last: true });
  }

  #send(frame: SyncFrame): void {
    this.#outputs.push({ kind: "send", frame: encodeSyncFrame(frame) });
  }

  #end(): void {
    this.#state = "ended";
    this.#outputs.push({ kind: "done", sentRecords: this.#sentRecords });
  }

  #take(): readonly SyncOutput[] {
    const taken = this.#outputs;
    this.#outputs = [];
    return taken;
  }
}

/**
 * Sends a list in chunks. Even an empty list gets one chunk, because the peer waits for a chunk that is marked as last.
 */
function inChunks<T extends SyncVersion | string>(
  list: readonly T[],
  size: number,
  send: (chunk: readonly T[], last: boolean) => void,
): void {
  for (let start = 0; start === 0 || start < list.length; start += size) {
    send(list.slice(start, start + size), start + size >= list.length);
  }
}
