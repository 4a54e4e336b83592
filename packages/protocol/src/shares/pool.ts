/**
 * A pool counts one resource of a node by user, and says who may have more of it.
 *
 * 1. Nobody holds more than it leaves free, so no user takes the last unit.
 * 2. Linked meshes have fixed parts of the total, because a linked mesh gives passes to as many nodes as it likes.
 *
 * Owner: Shares. Bound: one entry for each user that holds something.
 */
import { MeshError } from "../errors.js";
import type { PoolLimits } from "./pools.js";

/** Linked meshes may take these parts of a total: `one` mesh, and `all` of them together. */
export const LINKED_MESH_SHARES = { one: 1 / 4, all: 1 / 2 };

/** Down to this scale, each user keeps its whole part of the reserve. */
const RESERVE_SCALE = 1 / 8;

/** A peer, an HTTP client, an MQTT user, or an address before its login. */
export interface User {
  /** Tells all users of a node apart, and names the user in refusals: `the client till`. */
  readonly name: string;
  /** Set if the user is a node of a linked mesh. */
  readonly linkedMesh?: string | undefined;
}

export class Pool {
  limits: PoolLimits;
  taken = 0;
  /** While the node is short of memory, only this part of the total is handed out. */
  scale = 1;
  /** The pool of which each unit also takes some bytes. */
  readonly outer: Pool | undefined;
  /** Called after something was given back. */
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

  /** Counts the amount without asking for room. A negative amount gives something back. */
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

  /** The refusal names only the user's own amount, because guests get it too. */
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
