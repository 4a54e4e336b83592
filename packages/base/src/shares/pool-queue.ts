/**
 * Queues work that waits for room in a pool. The work of each user (a peer or client) stays in order, and users are
 * served in turn.
 *
 * If a user has reserved nothing in the pool, its next piece of work starts at once. Every user therefore makes
 * progress, even with work that is larger than its share.
 *
 * `Shares` owns the queue. The queue's length is limited, because each connection or stream has at most one piece of
 * work in it.
 */
import type { Pool, User } from "./pool.js";

export interface Waiter {
  readonly user: User;
  readonly amount: number;
  /**
   * Called when the pool has room for the amount that this waiter has asked for. The callback must reserve that amount
   * before it returns.
   */
  readonly begin: () => void;
}

export class PoolQueue {
  readonly #pool: Pool;
  readonly #byUser = new Map<string, Set<Waiter>>();

  constructor(pool: Pool) {
    this.#pool = pool;
    pool.onRelease = () => this.#admit();
  }

  /** Whether the user may reserve `amount` in the pool now, without waiting in the queue. */
  isFree(user: User, amount: number): boolean {
    return !this.#byUser.has(user.name) && this.#fits(user, amount);
  }

  #fits(user: User, amount: number): boolean {
    return this.#pool.fits(user, amount) || this.#pool.takenBy(user) === 0;
  }

  add(waiter: Waiter): void {
    const { name } = waiter.user;
    this.#byUser.set(name, (this.#byUser.get(name) ?? new Set()).add(waiter));
  }

  remove(waiter: Waiter): void {
    const { name } = waiter.user;
    const own = this.#byUser.get(name);
    if (own?.delete(waiter) && own.size === 0) this.#byUser.delete(name);
  }

  #admit(): void {
    for (const waiters of this.#byUser.values()) {
      for (const waiter of waiters) {
        if (!this.#fits(waiter.user, waiter.amount)) break;
        this.remove(waiter);
        waiter.begin();
      }
    }
  }
}
