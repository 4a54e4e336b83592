/**
 * A pool counts how much of one resource each user holds, and decides who may have more.
 *
 * 1. A user may hold no more than it leaves free, so a single user cannot exhaust the pool.
 * 2. Each linked mesh is limited to a fixed part of the total, because a linked mesh can create as many nodes as it
 * likes.
 *
 * Owner: Shares. Bound: one entry for each user that holds something.
 */
import { MeshError } from "../errors.js";
import type { PoolLimits } from "./pools.js";

/** The fractions of a pool that one linked mesh may use, and that all linked meshes may use together. */
export const LINKED_MESH_SHARES = { one: 1 / 4, all: 1 / 2 };

/** Each user keeps its full guaranteed minimum (`least`) until the pool's `scale` falls below this value. */
const RESERVE_SCALE = 1 / 8;

/** A user is a peer, an HTTP client, an MQTT user, or the address of a client that has not logged in yet. */
export interface User {
  /** A name that is unique among the node's users, such as `the client till`. It also appears in refusals. */
  readonly name: string;
  /** Set if the user is a node of a linked mesh. */
  readonly linkedMesh?: string | undefined;
}

export class Pool {
  limits: PoolLimits;
  taken = 0;
  /** While the node is short of memory, only this part of the total is handed out. */
  scale = 1;
  /** The enclosing memory pool. Each unit of this pool also takes some bytes from it. */
  readonly outer: Pool | undefined;
  /** Called after a user has released some amount. */
  onRelease: (() => void) | undefined;
  readonly #name: string;
  readonly #byUser = new Map<string, number>();
  readonly #byLinkedMesh = new Map<string, number>();
  #takenByGuests = 0;

  constructor(name: string, limits: PoolLimits, outer?: Pool) {
    this.#name = name;
    this.limits = limits;
    this.outer = outer;
  }

  /** Counts the users that hold something. */
  get users(): number {
    return this.#byUser.size;
  }

  takenBy({ name }: User): number {
    return this.#byUser.get(name) ?? 0;
  }

  /** Returns this pool or its outer pool if it has no room for the amount, and undefined if both have room. */
  lacking(user: User, amount: number): Pool | undefined {
    if (!this.fits(user, amount)) return this;
    return this.outer?.lacking(user, amount * this.limits.within!.bytes);
  }

  /** Like `lacking`, but it does not ask the outer pool. */
  fits(user: User, amount: number): boolean {
    const { total, perUser = total, leaves = 1, least = 0 } = this.limits;
    const own = this.takenBy(user) + amount;
    const free = this.scale * total - this.taken - amount;
    const isFair = free >= 0 && (own - 1) * leaves <= free;
    if (
      own > perUser ||
      !(isFair || (own <= least * Math.min(1, this.scale / RESERVE_SCALE) && this.taken + amount <= 1.5 * total))
    )
      return false;
    if (user.linkedMesh === undefined) return true;
    const { one, all } = LINKED_MESH_SHARES;
    const ofMesh = this.#byLinkedMesh.get(user.linkedMesh) ?? 0;
    return ofMesh + amount <= one * total && this.#takenByGuests + amount <= all * total;
  }

  /** Counts the amount without checking for room. A negative amount is a release. */
  add(user: User, amount: number): void {
    this.taken += amount;
    change(this.#byUser, user.name, amount);
    if (user.linkedMesh !== undefined) {
      this.#takenByGuests += amount;
      change(this.#byLinkedMesh, user.linkedMesh, amount);
    }
    this.outer?.add(user, amount * this.limits.within!.bytes);
    if (amount < 0) this.onRelease?.();
  }

  /**
   * Returns the error for a user that has no room. It reveals only the user's own amount, because nodes of other meshes
   * get this error too.
   */
  refusal(user: User): MeshError {
    const taken = this.takenBy(user);
    const amount = this.limits.isBytes ? `${(taken / 2 ** 20).toFixed(1)} MiB` : taken;
    const why = `${user.name} has its share of the pool ${this.#name}, ${amount} (${this.limits.what})`;
    return new MeshError("MESH_E_OVERLOADED", why);
  }
}

function change(counts: Map<string, number>, name: string, amount: number): void {
  const count = (counts.get(name) ?? 0) + amount;
  if (count > 0) counts.set(name, count);
  else counts.delete(name);
}
