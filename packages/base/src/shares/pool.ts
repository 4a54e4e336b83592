/**
 * A pool tracks how much of one resource each user (a peer or client) has reserved, and decides who may reserve more.
 *
 * 1. A user's reservations may not exceed the amount that remains free. For example, a single user gets at most half of
 * an otherwise empty pool.
 * 2. Each linked mesh is limited to a fixed part of the total. Otherwise it could evade rule 1 by creating many nodes.
 *
 * `Shares` owns the pools. A pool stores one entry for each user that has a reservation.
 */
import { MeshError } from "../errors.js";
import type { PoolLimits } from "./pools.js";

/** The fractions of a pool that one linked mesh may use, and that all linked meshes may use together. */
export const LINKED_MESH_SHARES = { one: 1 / 4, all: 1 / 2 };

/**
 * A node that is short of memory shrinks its pools to a fraction of their normal size. If that fraction falls below
 * this value, the minimum that each peer or client is guaranteed shrinks too.
 */
const RESERVE_SCALE = 1 / 8;

/** A user is a peer, an HTTP client, an MQTT user, or the address of a client that has not logged in yet. */
export interface User {
  /** A name that is unique among the node's users, such as `the client till`. It also appears in refusals. */
  readonly name: string;
  /** The name of the linked mesh to which this peer belongs. Undefined for all other peers, and for clients. */
  readonly linkedMesh?: string | undefined;
}

export class Pool {
  limits: PoolLimits;
  taken = 0;
  /** The fraction of the pool's capacity that may be reserved. It is below 1 while the node is short of memory. */
  scale = 1;
  /**
   * The memory pool that this pool is part of, if any. Each unit that is reserved in this pool also reserves a fixed
   * number of bytes in that memory pool.
   */
  readonly outer: Pool | undefined;
  /** Called after a reservation has been released or reduced. */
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

  /** The number of peers and clients that have a reservation in this pool. */
  get users(): number {
    return this.#byUser.size;
  }

  takenBy({ name }: User): number {
    return this.#byUser.get(name) ?? 0;
  }

  /**
   * Returns the pool that lacks room for the amount: this pool or its `outer` pool. Returns undefined if both have
   * room.
   */
  lacking(user: User, amount: number): Pool | undefined {
    if (!this.fits(user, amount)) return this;
    return this.outer?.lacking(user, amount * this.limits.within!.bytes);
  }

  /**
   * Whether this pool has room for `user` to reserve `amount`. Unlike the method `lacking`, it does not check the
   * enclosing memory pool (`outer`).
   */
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

  /** Adds the amount to the usage of `user`, without checking for room. A negative amount is a release. */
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
   * Returns the error for a peer or client whose reservation does not fit. The error reveals only that caller's own
   * usage, because the caller may belong to another mesh.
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
