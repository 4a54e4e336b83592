/**
 * The table of live members, which `Directory` owns. The table also chooses the member to evict when the directory is
 * full.
 *
 * A simulation holds millions of `Member` objects in total. To save memory, `Member` has few fields, and the larger
 * `DirectoryEntry` objects are created on demand.
 */
import { invariant } from "@meshwork/base";
import { longerName, NAME_ID_DIGITS } from "../names.js";
import type { SignedRecord } from "../wire/envelope.js";
import type { DigestBits } from "../wire/sync.js";
import { DirectoryDigest, type Hash } from "./directory-digest.js";
import type { DirectoryEntry } from "./types.js";

export interface Member {
  /**
   * The member's id. Every new record of the member brings its own copy of the id. The table keeps using this one
   * string, so that those copies can be garbage-collected.
   */
  readonly id: string;
  signed: SignedRecord;
  receivedAtMs: number;
  firstSeenAtMs: number;
  /** True if the member has connected to this node and proven its key. */
  proven: boolean;
  /** The member's index in the array of all live members, `Members.#list`. */
  at: number;
  /** The time at which the suspicion began. Undefined if the member is not suspected. */
  suspectedSinceMs: number | undefined;
}

/**
 * A peer proves that it owns its key by connecting to this node. That can happen before the peer's record has arrived.
 * This node remembers at most this many proven peers that have no record yet.
 */
const MAX_PROVEN_AHEAD = 1_024;
const DRAWS_PER_SAMPLE = 8;

export class Members {
  readonly #byId = new Map<string, Member>();
  /** The members of `#byId` as an array, for choosing members at random. */
  readonly #list: Member[] = [];
  readonly #digest: DirectoryDigest;
  readonly #provenAhead = new Set<string>();
  /**
   * The members that may be evicted from a full directory, the newest last. These members have not proven their key by
   * connecting to this node. The list is built only when a member must be evicted.
   */
  #evictable: string[] = [];
  #suspected = 0;

  constructor(hash: Hash) {
    this.#digest = new DirectoryDigest(hash);
  }

  get size(): number {
    return this.#byId.size;
  }

  get provenAhead(): number {
    return this.#provenAhead.size;
  }

  get suspected(): number {
    return this.#suspected;
  }

  get(id: string): Member | undefined {
    return this.#byId.get(id);
  }

  values(): IterableIterator<Member> {
    return this.#byId.values();
  }

  digest(bits: DigestBits): Uint8Array {
    return this.#digest.at(bits);
  }

  add(signed: SignedRecord, receivedAtMs: number, nowMs: number): Member {
    const { id } = signed.record;
    const member: Member = {
      id,
      signed,
      receivedAtMs,
      firstSeenAtMs: nowMs,
      proven: this.#provenAhead.delete(id),
      at: this.#list.length,
      suspectedSinceMs: undefined,
    };
    this.#byId.set(id, member);
    this.#list.push(member);
    this.#digest.toggle(signed.record);
    return member;
  }

  replace(member: Member, signed: SignedRecord, receivedAtMs: number, nowMs: number): void {
    const { record } = member.signed;
    this.#digest.toggle(record);
    this.#digest.toggle(signed.record);
    if (signed.record.generation !== record.generation) {
      member.firstSeenAtMs = nowMs;
      // The member has restarted, so any suspicion was about its previous process.
      this.clearSuspicion(member);
    }
    member.signed = signed;
    member.receivedAtMs = receivedAtMs;
  }

  /** Removes a member. Does nothing if the table now holds a different object for the same id. */
  remove(member: Member): void {
    const { record } = member.signed;
    if (this.#byId.get(record.id) !== member) return;
    this.#byId.delete(record.id);
    invariant(this.#list[member.at] === member, "a member is not at its place in the directory");
    const last = this.#list.pop();
    if (last !== undefined && last !== member) {
      last.at = member.at;
      this.#list[member.at] = last;
    }
    this.#digest.toggle(record);
    if (member.suspectedSinceMs !== undefined) this.#suspected--;
  }

  /** Returns false if the member is already suspected. */
  suspect(member: Member, nowMs: number): boolean {
    if (member.suspectedSinceMs !== undefined) return false;
    member.suspectedSinceMs = nowMs;
    this.#suspected++;
    return true;
  }

  /** Returns false if the member was not suspected. */
  clearSuspicion(member: Member): boolean {
    if (member.suspectedSinceMs === undefined) return false;
    member.suspectedSinceMs = undefined;
    this.#suspected--;
    return true;
  }

  /**
   * Chooses up to `count` random members for which `accept` returns true. If too many random draws fail, it scans all
   * members instead.
   */
  sample(count: number, random: () => number, accept: (member: Member) => boolean): Member[] {
    const drawn = new Set<Member>();
    for (let left = DRAWS_PER_SAMPLE * count; left > 0 && drawn.size < count; left--) {
      const member = this.#list[Math.floor(random() * this.#list.length)];
      if (member !== undefined && !drawn.has(member) && accept(member)) drawn.add(member);
    }
    return drawn.size === count ? [...drawn] : this.#walkForSample(count, random, accept);
  }

  #walkForSample(count: number, random: () => number, accept: (member: Member) => boolean): Member[] {
    const chosen: Member[] = [];
    let seen = 0;
    for (const member of this.#byId.values()) {
      if (!accept(member)) continue;
      seen++;
      if (chosen.length < count) chosen.push(member);
      else {
        const at = Math.floor(random() * seen);
        if (at < count) chosen[at] = member;
      }
    }
    return chosen;
  }

  markProven(id: string): void {
    const member = this.#byId.get(id);
    if (member !== undefined) member.proven = true;
    else if (this.#provenAhead.size < MAX_PROVEN_AHEAD) this.#provenAhead.add(id);
  }

  isProven(id: string): boolean {
    return this.#byId.get(id)?.proven ?? this.#provenAhead.has(id);
  }

  /**
   * Returns the member to evict from a full directory, which is the newest member that has never connected. In a flood
   * of invented ids, each id therefore evicts the previous invented id instead of a real member. Returns undefined if
   * all members have connected.
   */
  victim(self: string): Member | undefined {
    if (this.#evictable.length === 0) {
      for (const [id, member] of this.#byId) if (!member.proven && id !== self) this.#evictable.push(id);
    }
    for (;;) {
      const id = this.#evictable.pop();
      if (id === undefined) return undefined;
      const member = this.#byId.get(id);
      if (member !== undefined && !member.proven && id !== self) return member;
    }
  }

  /** Makes a newcomer that has replaced an evicted member the next candidate for eviction. */
  markEvictable(id: string): void {
    this.#evictable.push(id);
  }
}

/** Converts a member to the directory entry that users see. */
export function entryOf(member: Member): DirectoryEntry {
  const { id, signed } = member;
  const { record } = signed;
  const { mesh, type } = record;
  return {
    id,
    name: longerName(mesh, type, id, NAME_ID_DIGITS),
    mesh,
    type,
    record,
    state: "alive",
    ...(member.suspectedSinceMs === undefined ? {} : { suspectedSinceMs: member.suspectedSinceMs }),
    receivedAtMs: member.receivedAtMs,
    firstSeenAtMs: member.firstSeenAtMs,
  };
}
