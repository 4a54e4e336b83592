/**
 * The live members of one mesh, as this node knows them. Records and obituaries must be verified before they are
 * applied.
 *
 * 1. Of a member's records, the one with the highest version (generation, then sequence) wins, in whatever order they
 * arrive.
 * 2. A record with the status `leaving` (a leave) invalidates all of the member's records of that generation. An
 * obituary invalidates the records up to the version stated in the obituary.
 * 3. Receiving the same version of a record again does not postpone the member's expiry.
 * 4. A member expires if no newer record arrives in time. That time counts from when its current record arrived at this
 * node, and ignores the sender's clock.
 * 5. Only this node sets its own record. A conflicting record with this node's id is reported to the caller.
 * 6. A node that the mesh does not admit is never listed.
 *
 * The class does no I/O, and `Membership` owns it. It holds at most `maxMembers` members, max(4,096, 4 × live members)
 * tombstones, 256 departed members, and 8,192 changes that wait for `takeChanges`. It also holds up to 256 token
 * buckets, which limit how fast each neighbour may introduce new members.
 */
import { invariant, TokenBuckets } from "@meshwork/base";
import type { SignedRecord } from "../wire/envelope.js";
import type { Obituary } from "../wire/obituary.js";
import type { NodeRecord } from "../wire/record.js";
import { sameLabels } from "../wire/record-labels.js";
import type { DigestBits } from "../wire/sync.js";
import { compareVersions, type RecordVersion } from "../wire/version-order.js";
import {
  ACCEPTED_NEW,
  type ApplyOutcome,
  carriedAge,
  DUPLICATE,
  FULL,
  OLDER,
  type RecordSource,
  STALE,
  WRONG_MESH,
} from "./apply-outcome.js";
import { type Departure, Departures } from "./departures.js";
import { bucketOf, type Hash } from "./directory-digest.js";
import { entryOf, type Member, Members } from "./members.js";
import { compareOwn } from "./own-record.js";
import { refreshIntervalMs, stalenessLimitMs } from "./staleness.js";
import { buries, type Tombstone, Tombstones, tombstoneTtlMs } from "./tombstones.js";
import type { DirectoryChange, DirectoryEntry } from "./types.js";

/** The default of MESH_MAX_MEMBERS. */
export const DEFAULT_MAX_MEMBERS = 20_000;
/**
 * Records expire sooner in a smaller mesh, so the directory makes an extra scan for expired members when the mesh
 * shrinks. This is the minimum time between those scans.
 */
const MIN_SHRUNK_SCAN_GAP_MS = 10_000;
const EXPECTATION_MS = 600_000;
/**
 * Limits the rate at which one neighbour may introduce new members by gossip. New node identities cost nothing to make,
 * so a hostile neighbour could otherwise fill every directory. Members beyond the limit are added later, when this node
 * syncs its directory with a peer. A sync has its own limits.
 */
export const NEWCOMER_BURST = 2_000;
export const NEWCOMERS_PER_SECOND = 50;

export interface DirectoryOptions {
  readonly mesh: string;
  /** This node's id. The node is listed as a member after the first call of `setOwn`. */
  readonly self: string;
  /** Computes a BLAKE3 hash. Two nodes compare hashes of their directories to find the records that differ. */
  readonly hash: Hash;
  /** The maximum lifetime of a record (MESH_STALENESS_MS). */
  readonly stalenessMs?: number | undefined;
  /** The maximum number of members. Default 20,000. */
  readonly maxMembers?: number | undefined;
  /** Whether the node with this record belongs to the mesh (see `Admission`). By default, every node belongs. */
  readonly admits?: ((record: NodeRecord) => boolean) | undefined;
}

export class Directory {
  readonly mesh: string;
  readonly self: string;
  readonly #stalenessBoundMs: number | undefined;
  readonly #maxMembers: number;
  readonly #admits: (record: NodeRecord) => boolean;
  readonly #members: Members;
  readonly #tombstones = new Tombstones();
  readonly #departures = new Departures();
  readonly #newcomers = new TokenBuckets(NEWCOMER_BURST, NEWCOMERS_PER_SECOND);
  readonly #changes = new ChangeQueue();
  #own: SignedRecord | undefined;
  /** No member expires before this time. */
  #nextScanAtMs = 0;
  /** The time of the last scan for expired members, and the refresh interval at that time. */
  #scannedAtMs = Number.NEGATIVE_INFINITY;
  #scannedIntervalMs = 0;
  #longestStalenessMs = 0;
  #expectedMembers = 0;
  #expectedUntilMs = 0;

  constructor(options: DirectoryOptions) {
    this.mesh = options.mesh;
    this.self = options.self;
    this.#stalenessBoundMs = options.stalenessMs;
    this.#maxMembers = options.maxMembers ?? DEFAULT_MAX_MEMBERS;
    this.#admits = options.admits ?? (() => true);
    this.#members = new Members(options.hash);
  }

  /** The number of live members, including this node. */
  get size(): number {
    return this.#members.size;
  }

  sizes(): Readonly<Record<string, number>> {
    return {
      directoryEntries: this.#members.size,
      directoryTombstones: this.#tombstones.size,
      directoryDepartures: this.#departures.size,
      directorySuspected: this.#members.suspected,
      directoryNewcomerBuckets: this.#newcomers.size,
      directoryProvenAhead: this.#members.provenAhead,
      directoryPendingChanges: this.#changes.size,
    };
  }

  get(id: string): DirectoryEntry | undefined {
    const member = this.#members.get(id);
    return member === undefined ? undefined : entryOf(member);
  }

  entries(): DirectoryEntry[] {
    return Array.from(this.#members.values(), entryOf);
  }

  /** The newest record of a live member, and its age. */
  envelopeOf(id: string, nowMs: number): { readonly signed: SignedRecord; readonly ageMs: number } | undefined {
    const member = this.#members.get(id);
    if (member === undefined) return undefined;
    return { signed: member.signed, ageMs: Math.max(0, nowMs - member.receivedAtMs) };
  }

  tombstoneOf(id: string): Tombstone | undefined {
    return this.#tombstones.get(id);
  }

  versionOf(id: string): RecordVersion | undefined {
    return this.#members.get(id)?.signed.record;
  }

  /** The neighbours that a live member has declared in its record. */
  neighborsOf(id: string): readonly string[] {
    return this.#members.get(id)?.signed.record.neighbors ?? NOBODY_IDS;
  }

  /** Counts the live members that are not suspected, excluding the member `id`. */
  unsuspectedBeside(id: string): number {
    const member = this.#members.get(id);
    const counted = member !== undefined && member.suspectedSinceMs === undefined ? 1 : 0;
    return this.#members.size - this.#members.suspected - counted;
  }

  /** Returns the ids of random members, excluding this node and suspected members. */
  sample(count: number, random: () => number, accept: (id: string) => boolean): string[] {
    const chosen = this.#members.sample(count, random, ({ signed, suspectedSinceMs }) => {
      const { id } = signed.record;
      return id !== this.self && suspectedSinceMs === undefined && accept(id);
    });
    return chosen.map((member) => member.signed.record.id);
  }

  /** Returns up to 256 members that left, died or expired within the last 24 hours, the newest first. */
  departed(): Departure[] {
    return this.#departures.list();
  }

  /** Returns the ids of dead members, which are announced when two parts of a split mesh merge. */
  deadIds(): IterableIterator<string> {
    return this.#tombstones.deadIds();
  }

  /**
   * Divides the members into 2^bits buckets by their ids, and returns one digest per bucket. A digest covers each
   * member's id, and the generation and sequence number of its record.
   */
  digest(bits: DigestBits): Uint8Array {
    return this.#members.digest(bits);
  }

  /**
   * Returns the records of the members in the given buckets. Members are divided into 2^bits buckets by their ids. The
   * call takes time in proportion to the size of the directory.
   */
  recordsIn(bits: DigestBits, buckets: ReadonlySet<number>): NodeRecord[] {
    const found: NodeRecord[] = [];
    for (const { signed } of this.#members.values()) {
      if (buckets.has(bucketOf(signed.record.id, bits))) found.push(signed.record);
    }
    return found;
  }

  /** Returns how long this record stays valid in this directory. */
  stalenessMs(record: NodeRecord): number {
    return stalenessLimitMs(record.refreshIntervalMs, this.#expectedIntervalMs(), this.#stalenessBoundMs);
  }

  /**
   * Remembers for ten minutes how many live members a peer reported while it synced its directory with this node.
   * Members of a larger mesh refresh their records less often, so a directory allows records a longer lifetime in a
   * larger mesh. Without the peer's count, a new node with a nearly empty directory would assume a small mesh, and let
   * members expire too early.
   */
  expectMembers(live: number, nowMs: number): void {
    this.#expectedMembers = Math.max(this.#expectedMembers, Math.min(live, this.#maxMembers));
    this.#expectedUntilMs = nowMs + EXPECTATION_MS;
  }

  /**
   * Whether this record could change the directory. If not, the caller can skip the signature check, which takes 40 µs.
   */
  wants(signed: SignedRecord): boolean {
    const { record } = signed;
    if (record.mesh !== this.mesh) return false;
    if (record.id === this.self) return compareOwn(signed, this.#own).kind === "self-conflict";
    if (!this.#admits(record)) return false;
    const tombstone = this.#tombstones.get(record.id);
    const held = this.#members.get(record.id)?.signed.record;
    if (record.status === "leaving") {
      const known = held?.generation ?? tombstone?.generation;
      if (known === undefined || known < record.generation) return true;
      return known === record.generation && tombstone?.state !== "left";
    }
    if (tombstone !== undefined && buries(tombstone, record)) return tombstone.state !== "expired";
    return held === undefined || compareVersions(record, held) > 0;
  }

  /**
   * Returns false if the record introduces a new member, and the delivering neighbour has exceeded its rate of new
   * members. Call this before verifying the signature, so that invented ids cost no verification time.
   */
  admits({ record }: SignedRecord, source: RecordSource, nowMs: number): boolean {
    const { deliveredBy, viaSync } = source;
    if (viaSync === true || deliveredBy === undefined || record.id === this.self) return true;
    if (this.#members.get(record.id) !== undefined) return true;
    // Each neighbour may introduce unknown nodes only at a limited rate. An unknown node counts towards that rate even
    // if its record has the status `leaving`. Such a record adds no member, but it does create a tombstone.
    const tombstone = this.#tombstones.get(record.id);
    if (tombstone !== undefined && (record.status === "leaving" || buries(tombstone, record))) return true;
    return this.#newcomers.take(deliveredBy, nowMs);
  }

  /** The changes since the last call. */
  takeChanges(): readonly DirectoryChange[] {
    return this.#changes.take();
  }

  /**
   * Records that a peer has proven its key by connecting to this node. A full directory never evicts that peer to make
   * room for a newcomer.
   */
  markProven(id: string): void {
    this.#members.markProven(id);
  }

  /** Sets this node's own record. Call this before the record is published. */
  setOwn(signed: SignedRecord, nowMs: number): void {
    const { record } = signed;
    if (record.id !== this.self || record.mesh !== this.mesh) throw new RangeError("setOwn: not the own record");
    if (record.status === "leaving") {
      this.#own = undefined;
      this.#applyLeave(signed, {}, nowMs);
      return;
    }
    this.#own = signed;
    this.#tombstones.delete(record.id);
    const member = this.#members.get(record.id);
    if (member === undefined) this.#join(signed, nowMs, nowMs);
    else this.#update(member, signed, nowMs, nowMs);
  }

  /** Applies a verified record. */
  apply(signed: SignedRecord, source: RecordSource, nowMs: number): ApplyOutcome {
    const { record } = signed;
    if (record.mesh !== this.mesh) return WRONG_MESH;
    if (record.id === this.self) return compareOwn(signed, this.#own);
    if (record.status === "leaving") return this.#applyLeave(signed, source, nowMs);
    const tombstone = this.#tombstones.get(record.id);
    if (tombstone !== undefined && buries(tombstone, record)) {
      return tombstone.state === "expired" ? STALE : { kind: "buried", tombstone };
    }
    const member = this.#members.get(record.id);
    const order = member === undefined ? 1 : compareVersions(record, member.signed.record);
    if (order <= 0) return order === 0 ? DUPLICATE : OLDER;
    const ageMs = carriedAge(source);
    if (ageMs > this.stalenessMs(record)) return STALE;
    // Callers must first call `wants`, which rejects the records of nodes that the mesh does not admit. If such a
    // record entered the directory, this node would pass it on to all other members.
    invariant(this.#admits(record), "a node that the mesh does not admit becomes a member");
    if (member !== undefined) {
      const previous = member.signed.record;
      // The new record's arrival time is backdated by the age that its sender reports, but never to before the arrival
      // of the previous record.
      this.#update(member, signed, Math.max(member.receivedAtMs, nowMs - ageMs), nowMs);
      return { kind: "accepted-newer", previous };
    }
    if (this.#members.size >= this.#maxMembers && !this.#makeRoom(record.id, nowMs)) return FULL;
    this.#join(signed, nowMs - ageMs, nowMs);
    return ACCEPTED_NEW;
  }

  /** Marks a member as suspected. Returns false if nothing changed. */
  suspect(id: string, nowMs: number): boolean {
    const member = this.#members.get(id);
    if (member === undefined || id === this.self || !this.#members.suspect(member, nowMs)) return false;
    this.#changes.push({ kind: "suspected", entry: entryOf(member), atMs: nowMs });
    return true;
  }

  /** Stops suspecting a member. Returns false if the member was not suspected. */
  clearSuspicion(id: string, nowMs: number): boolean {
    const member = this.#members.get(id);
    if (member === undefined || !this.#members.clearSuspicion(member)) return false;
    this.#changes.push({ kind: "refuted", entry: entryOf(member), atMs: nowMs });
    return true;
  }

  isSuspected(id: string): boolean {
    return this.#members.get(id)?.suspectedSinceMs !== undefined;
  }

  /**
   * Removes the member that a verified obituary declares dead. `ageMs` is the time since the obituary took effect at
   * the node that sent it.
   */
  bury({ accused, generation, sequence, issuer, witness, bytes }: Obituary, ageMs: number, nowMs: number): void {
    invariant(accused !== this.self, "this node declares itself dead");
    const member = this.#members.get(accused);
    if (member === undefined) return;
    const by = (witness === undefined ? [issuer] : [issuer, witness]).map(
      (signer) => this.#members.get(signer.id)?.id ?? signer.id,
    );
    const { id } = member;
    this.#members.remove(member);
    const tombstone = { id, generation, sequence, state: "dead", atMs: nowMs - ageMs, obituary: bytes } as const;
    this.#tombstones.bury(tombstone, this.#members.size);
    const entry = entryOf(member);
    this.#departures.add({ entry, state: "dead", sinceMs: nowMs, by });
    this.#changes.push({ kind: "dead", entry, by, atMs: nowMs });
  }

  /**
   * Removes the members that the mesh no longer admits. They need no tombstone, because the directory refuses their
   * records anyway until they are admitted again (see `wants`).
   */
  removeUnadmitted(nowMs: number): void {
    for (const member of [...this.#members.values()]) {
      const { record } = member.signed;
      if (record.id === this.self || this.#admits(record)) continue;
      this.#members.remove(member);
      const entry = entryOf(member);
      this.#departures.add({ entry, state: "left", sinceMs: nowMs, by: NOBODY_IDS });
      this.#changes.push({ kind: "left", entry, atMs: nowMs });
    }
  }

  /** Removes and returns the members whose records have expired. */
  expire(nowMs: number): readonly DirectoryEntry[] {
    this.#newcomers.sweep(nowMs);
    if (nowMs > this.#expectedUntilMs) this.#expectedMembers = 0;
    this.#departures.expire(nowMs);
    this.#tombstones.expire(nowMs, tombstoneTtlMs(this.#longestStalenessMs));
    if (!this.#isScanDue(nowMs)) return NOBODY;
    const expired: Member[] = [];
    let earliestMs = Number.POSITIVE_INFINITY;
    for (const member of [...this.#members.values()]) {
      const { record } = member.signed;
      if (record.id === this.self) continue;
      const staleAtMs = member.receivedAtMs + this.stalenessMs(record);
      if (staleAtMs < nowMs) expired.push(member);
      else if (staleAtMs < earliestMs) earliestMs = staleAtMs;
    }
    this.#nextScanAtMs = earliestMs;
    this.#scannedAtMs = nowMs;
    this.#scannedIntervalMs = this.#expectedIntervalMs();
    return expired.map((member) => this.#expireMember(member, nowMs));
  }

  /**
   * Removes a member that could not be proven alive or dead. The member gets no tombstone, so it is added again as soon
   * as another node sends its record.
   */
  lose(id: string, nowMs: number): void {
    const member = this.#members.get(id);
    if (member === undefined) return;
    this.#expireMember(member, nowMs);
    this.#tombstones.delete(id);
  }

  #expireMember(member: Member, nowMs: number): DirectoryEntry {
    const { generation, sequence } = member.signed.record;
    this.#members.remove(member);
    this.#tombstones.bury({ id: member.id, generation, sequence, state: "expired", atMs: nowMs }, this.#members.size);
    const entry = entryOf(member);
    this.#departures.add({ entry, state: "expired", sinceMs: nowMs, by: NOBODY_IDS });
    this.#changes.push({ kind: "expired", entry, atMs: nowMs });
    return entry;
  }

  #expectedIntervalMs(): number {
    return refreshIntervalMs(Math.max(this.#members.size, this.#expectedMembers));
  }

  #isScanDue(nowMs: number): boolean {
    if (nowMs >= this.#nextScanAtMs) return true;
    return this.#expectedIntervalMs() < this.#scannedIntervalMs && nowMs >= this.#scannedAtMs + MIN_SHRUNK_SCAN_GAP_MS;
  }

  #join(signed: SignedRecord, receivedAtMs: number, nowMs: number): void {
    const formerState = this.#tombstones.get(signed.record.id)?.state ?? "left";
    this.#tombstones.delete(signed.record.id);
    this.#departures.returned(signed.record.id);
    const member = this.#members.add(signed, receivedAtMs, nowMs);
    this.#expectStale(member);
    const returned = formerState === "left" ? {} : { returned: true as const };
    this.#changes.push({ kind: "joined", entry: entryOf(member), ...returned, atMs: nowMs });
  }

  #update(member: Member, signed: SignedRecord, receivedAtMs: number, nowMs: number): void {
    const before = member.signed.record;
    const previous = isWorthTelling(before, signed.record) ? entryOf(member) : undefined;
    this.#members.replace(member, signed, receivedAtMs, nowMs);
    // A record that the member published after the suspicion began refutes the suspicion.
    if (receivedAtMs > (member.suspectedSinceMs ?? nowMs)) this.clearSuspicion(member.id, nowMs);
    this.#expectStale(member);
    if (previous !== undefined) {
      this.#changes.push({ kind: "updated", entry: entryOf(member), previous, atMs: nowMs });
    }
  }

  #expectStale(member: Member): void {
    const stalenessMs = this.stalenessMs(member.signed.record);
    this.#longestStalenessMs = Math.max(this.#longestStalenessMs, stalenessMs);
    this.#nextScanAtMs = Math.min(this.#nextScanAtMs, member.receivedAtMs + stalenessMs);
  }

  #applyLeave(signed: SignedRecord, source: RecordSource, nowMs: number): ApplyOutcome {
    const { id, generation, sequence } = signed.record;
    const tombstone = this.#tombstones.get(id);
    if (tombstone !== undefined && tombstone.generation >= generation) {
      if (tombstone.generation > generation) return OLDER;
      if (tombstone.state === "left") return DUPLICATE;
    }
    const member = this.#members.get(id);
    if (member !== undefined && member.signed.record.generation > generation) return OLDER;
    if (member !== undefined) this.#members.remove(member);
    const atMs = nowMs - carriedAge(source);
    const leave = { id: member?.id ?? id, generation, sequence, state: "left", atMs, leave: signed.bytes } as const;
    this.#tombstones.bury(leave, this.#members.size);
    if (member === undefined) return { kind: "left", entry: undefined };
    const entry = entryOf(member);
    this.#departures.add({ entry, state: "left", sinceMs: atMs, by: NOBODY_IDS });
    this.#changes.push({ kind: "left", entry, atMs: nowMs });
    return { kind: "left", entry };
  }

  #makeRoom(newcomer: string, nowMs: number): boolean {
    const victim = this.#members.victim(this.self);
    if (victim === undefined) return false;
    this.#members.remove(victim);
    this.#changes.push({ kind: "expired", entry: entryOf(victim), atMs: nowMs, evicted: true });
    if (!this.#members.isProven(newcomer)) this.#members.markEvictable(newcomer);
    return true;
  }
}

const NOBODY: readonly DirectoryEntry[] = [];
const NOBODY_IDS: readonly string[] = [];

/**
 * Whether a member's newer record differs enough to be reported to the directory's listeners. A mere refresh is not
 * reported.
 */
function isWorthTelling(before: NodeRecord, after: NodeRecord): boolean {
  return (
    before.generation !== after.generation ||
    before.bootNonce !== after.bootNonce ||
    before.loadClass !== after.loadClass ||
    before.version !== after.version ||
    before.status !== after.status ||
    before.relayUrl !== after.relayUrl ||
    before.addresses.length !== after.addresses.length ||
    before.addresses.some((address, index) => address !== after.addresses[index]) ||
    !sameLabels(before, after)
  );
}

const MAX_PENDING = 8_192;

/**
 * Queues the changes of a `Directory` until `takeChanges` collects them. If `MAX_PENDING` changes pile up, the queue
 * drops them all, and reports their number in a `lagged` change.
 */
class ChangeQueue {
  #pending: DirectoryChange[] = [];
  #missed = 0;

  get size(): number {
    return this.#pending.length;
  }

  push(change: DirectoryChange): void {
    if (this.#pending.length >= MAX_PENDING) {
      this.#missed += this.#pending.length;
      this.#pending = [];
    }
    this.#pending.push(change);
  }

  take(): readonly DirectoryChange[] {
    if (this.#pending.length === 0) return NONE;
    const taken = this.#pending;
    this.#pending = [];
    if (this.#missed > 0) taken.unshift({ kind: "lagged", missed: this.#missed, atMs: taken[0]!.atMs });
    this.#missed = 0;
    return taken;
  }
}

const NONE: readonly DirectoryChange[] = [];
