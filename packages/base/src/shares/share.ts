/**
 * A share tracks the resources that one connection, stream or request holds at a node. Each share belongs to a user,
 * which is a peer or a client. A user's limits apply to the sum of all its shares.
 *
 * 1. Everything that the node holds for a user is reserved through a share. Reserve before the first `await`. Otherwise
 *    several concurrent tasks could each see the same free room, and together exceed the limit.
 * 2. `close` releases all reservations of the share, even if a handler is still running. Resources that outlive the
 *    connection are reserved through `account`, a second share that never closes.
 * 3. If a user has used up its memory allowance, its largest share is closed. One slow connection thus cannot block the
 *    user's other connections. Only shares that have called `mayGiveWay` can be chosen. If a share's remote end has
 *    stopped reading, the share counts as `STALLED_WEIGHT` times as large.
 *
 * The connection, stream or request owns its share, and must call `close`.
 */
import { MeshError } from "../errors.js";
import { Hold, type HoldOwner } from "./hold.js";
import type { Pool, User } from "./pool.js";
import type { PoolQueue } from "./pool-queue.js";
import type { PoolName } from "./pools.js";
import type { TimeSlices } from "./time-slices.js";

/** The node-wide state that every `Share` uses: the pools, their queues and the scheduler of CPU time. */
export interface SharedParts {
  readonly pools: Readonly<Record<PoolName, Pool>>;
  readonly queueOf: (pool: PoolName) => PoolQueue;
  readonly time: TimeSlices;
  /** The shares that may be closed in order to free memory, indexed by the name of their peer or client. */
  readonly yielding: Map<string, Set<Share>>;
  /**
   * Tracks the objects whose memory is charged only once, even if several shares refer to them (see `countOnce`). Each
   * object has one entry per peer or client. The entry holds the memory reservation, and the number of shares that
   * refer to the object.
   */
  readonly common: WeakMap<object, Map<string, { shares: number; readonly hold: Hold }>>;
  readonly onRefused: (pool: Pool) => void;
}

/** The part of `AbortSignal` that a wait uses. */
interface WaitSignal {
  readonly aborted: boolean;
  addEventListener(event: "abort", listener: () => void): void;
  removeEventListener(event: "abort", listener: () => void): void;
}

/**
 * All closed shares throw this one error, because creating errors is slow, and hundreds of connections can end at once.
 */
const CLOSED = new MeshError("MESH_E_CANCELLED", "the connection has ended");

const STALLED_WEIGHT = 16;

interface Holding extends HoldOwner {
  amount: number;
}

export class Share {
  readonly user: User;
  readonly #parts: SharedParts;
  readonly #holdings = new Map<PoolName, Holding>();
  /**
   * This set has one function for each task of this share that is waiting, for example for memory or CPU time. `close`
   * calls the functions to end or shorten the waits.
   */
  #waits: Set<() => void> | undefined;
  #giveWay: ((why: Error) => void) | undefined;
  #isStalled: (() => boolean) | undefined;
  /**
   * The size in bytes of each object that this share refers to. Other shares may refer to the same objects (see
   * `countOnce`).
   */
  #objects: Map<object, number> | undefined;
  #objectBytes = 0;
  #account: Share | undefined;
  #isClosed = false;

  constructor(parts: SharedParts, user: User) {
    this.#parts = parts;
    this.user = user;
  }

  /**
   * A second share of the same peer or client. That share never closes, so each of its reservations must be released
   * explicitly.
   */
  get account(): Share {
    this.#account ??= new Share(this.#parts, this.user);
    return this.#account;
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** Whether work of this share waits for this node, for example for CPU time. */
  get isWaiting(): boolean {
    return (this.#waits?.size ?? 0) > 0;
  }

  /**
   * Throws if the share has closed. Call this before further work, because a closed share no longer counts resources.
   */
  checkOpen(): void {
    if (this.#isClosed) throw CLOSED;
  }

  /**
   * Returns how much of a pool this share's peer or client has reserved in total, over all its connections, streams and
   * requests.
   */
  takenOf(pool: PoolName): number {
    return this.#parts.pools[pool].takenBy(this.user);
  }

  hasRoom(pool: PoolName, amount = 1): boolean {
    return this.#parts.pools[pool].lacking(this.user, amount) === undefined;
  }

  /**
   * Whether the peer or client uses more than half of its allowance in the pool. If so, the caller should release any
   * reservations that it can do without.
   */
  isTight(pool: PoolName): boolean {
    const { pools } = this.#parts;
    const { perUser = Number.POSITIVE_INFINITY } = pools[pool].limits;
    const taken = this.takenOf(pool);
    return 2 * taken > perUser || !pools[pool].fits(this.user, taken);
  }

  /**
   * Reserves an amount. If there is no room, throws MESH_E_OVERLOADED with the names of the pool and of the peer or
   * client.
   */
  hold(pool: PoolName, amount = 1): Hold {
    const hold = new Hold(this.#holdingOf(pool));
    hold.resize(amount);
    return hold;
  }

  /** Reserves an amount, or returns undefined if there is no room. */
  tryHold(pool: PoolName, amount = 1): Hold | undefined {
    const hold = new Hold(this.#holdingOf(pool));
    return hold.tryResize(amount) ? hold : undefined;
  }

  /**
   * Charges the peer or client for an amount of `pool` that is already in use, even if the amount exceeds its
   * allowance.
   */
  count(pool: PoolName, amount = 0): Hold {
    const hold = new Hold(this.#holdingOf(pool));
    hold.set(amount);
    return hold;
  }

  /**
   * Charges the memory of an object to the peer or client only once, however many of its shares refer to the object.
   */
  countOnce(object: object, bytes: number): void {
    if (this.#isClosed || this.#objects?.has(object)) return;
    const users = this.#parts.common.get(object) ?? new Map();
    const own = users.get(this.user.name) ?? { shares: 0, hold: this.account.count("memory", bytes) };
    own.shares++;
    this.#parts.common.set(object, users.set(this.user.name, own));
    this.#objects ??= new Map();
    this.#objects.set(object, bytes);
    this.#objectBytes += bytes;
  }

  /**
   * Drops this share's references to objects that several shares may hold, but whose memory is charged only once (see
   * `countOnce`). A reference stays if `isKept` returns true for its object.
   */
  forgetObjects(isKept: (object: object) => boolean = () => false): void {
    for (const [object, bytes] of this.#objects ?? []) {
      if (isKept(object)) continue;
      const users = this.#parts.common.get(object)!;
      const own = users.get(this.user.name)!;
      this.#objects!.delete(object);
      this.#objectBytes -= bytes;
      if (--own.shares > 0) continue;
      users.delete(this.user.name);
      own.hold.release();
    }
  }

  /** The memory that this share holds, including objects that other shares also refer to. */
  get memoryBytes(): number {
    return (this.#holdings.get("memory")?.amount ?? 0) + this.#objectBytes;
  }

  /**
   * Reserves an amount, and returns a promise if the caller has to wait for room. The wait also ends when the share
   * closes or the signal aborts.
   */
  queue(pool: PoolName, amount: number, signal?: WaitSignal): Hold | Promise<Hold> {
    const queue = this.#parts.queueOf(pool);
    if (this.#isClosed || signal?.aborted || queue.isFree(this.user, amount)) return this.count(pool, amount);
    return new Promise((resolve) => {
      const end = (taken: number) => {
        this.#waits!.delete(giveUp);
        signal?.removeEventListener("abort", giveUp);
        queue.remove(waiter);
        resolve(this.count(pool, taken));
      };
      const giveUp = () => end(0);
      const waiter = { user: this.user, amount, begin: () => end(amount) };
      this.#waits ??= new Set();
      this.#waits.add(giveUp);
      signal?.addEventListener("abort", giveUp);
      queue.add(waiter);
    });
  }

  /** Returns a promise that settles like `work`, except that it rejects as soon as the share closes. */
  unlessClosed<T>(work: Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      const giveUp = () => reject(CLOSED);
      if (this.#isClosed) giveUp();
      const waits = this.#waits ?? new Set();
      this.#waits = waits.add(giveUp);
      void work.then(resolve, reject).then(() => waits.delete(giveUp));
    });
  }

  /** Returns the error that explains why this amount cannot be reserved. */
  refusal(pool: PoolName, amount = 1): MeshError {
    const wanted = this.#parts.pools[pool];
    return (wanted.lacking(this.user, amount) ?? wanted).refusal(this.user);
  }

  /**
   * Call this before each piece of work for the peer or client. Returns a promise if the work has to wait for CPU time.
   * If it returns undefined, the caller must start the work at once, without an `await`.
   */
  step(): Promise<void> | undefined {
    return this.#parts.time.step(this.user.name, this.#onWait);
  }

  /**
   * Resolves when this node may spend CPU time on the next piece of work for the peer or client. Unlike `step`, this
   * method returns a promise even if the work can start at once. Use it in code that would await anyway.
   */
  turn(): Promise<void> {
    return this.#parts.time.turn(this.user.name, this.#onWait);
  }

  /** Charges the peer or client for CPU time that Node.js has spent internally on its behalf. */
  spend(ms: number): void {
    this.#parts.time.spend(this.user.name, ms);
  }

  /**
   * Called when work begins to wait for CPU time. If the share closes during the wait, the work moves to the front of
   * the queue. A closed share no longer counts the work's memory, so the work should finish and free that memory soon.
   */
  readonly #onWait = (waiter: () => void, waiting: Promise<void>): void => {
    const hasten = () => this.#parts.time.hasten(this.user.name, waiter);
    if (this.#isClosed) return void hasten();
    const waits = this.#waits ?? new Set();
    this.#waits = waits.add(hasten);
    void waiting.then(() => waits.delete(hasten));
  };

  /**
   * Allows the node to close this share when its peer or client runs out of memory (see `makeRoom`). The callback `end`
   * must free the share's memory. `isStalled` returns true if the peer or client has stopped reading.
   */
  mayGiveWay(end: (why: Error) => void, isStalled?: () => boolean): void {
    if (this.#isClosed) return;
    const { yielding } = this.#parts;
    this.#giveWay = end;
    this.#isStalled = isStalled;
    yielding.set(this.user.name, (yielding.get(this.user.name) ?? new Set()).add(this));
  }

  /**
   * Closes the largest shares of this peer or client until it has room for `bytes` of memory. Returns false if that is
   * not possible.
   */
  makeRoom(bytes = 0): boolean {
    if (this.#isClosed) return false;
    // The loop may close this share itself. It then goes on to close other shares if memory is still short, because
    // closing a share may not free all of that share's memory.
    while (!this.hasRoom("memory", this.#isClosed ? 0 : bytes)) {
      let largest: Share | undefined;
      let most = (this.#isClosed ? 0 : this.memoryBytes + bytes) || 1;
      for (const each of this.#parts.yielding.get(this.user.name) ?? []) {
        const weight = each.memoryBytes * (each.#isStalled?.() ? STALLED_WEIGHT : 1);
        if (weight >= most) [largest, most] = [each, weight];
      }
      if (largest === undefined) return false;
      const [end, why] = [largest.#giveWay!, this.refusal("memory")];
      this.#parts.onRefused(this.#parts.pools.memory);
      largest.close();
      end(why);
    }
    return !this.#isClosed;
  }

  #holdingOf(name: PoolName): Holding {
    const known = this.#holdings.get(name);
    if (known !== undefined) return known;
    const { pools, onRefused } = this.#parts;
    const pool = pools[name];
    const holding: Holding = {
      amount: 0,
      hasRoom: (amount) => {
        const lacking = pool.lacking(this.user, amount);
        if (lacking === undefined || (name === "memory" && this.makeRoom(amount))) return true;
        if (!pool.limits.isOptional) onRefused(lacking);
        return false;
      },
      add: (amount) => {
        if (this.#isClosed) return;
        holding.amount += amount;
        pool.add(this.user, amount);
      },
      refusal: (amount) => this.refusal(name, amount),
    };
    this.#holdings.set(name, holding);
    return holding;
  }

  /** Releases all reservations of this share. Later reservations are not charged to any pool. */
  close(): void {
    if (this.#isClosed) return;
    const { pools, yielding } = this.#parts;
    this.#isClosed = true;
    const others = this.#giveWay && yielding.get(this.user.name);
    if (others?.delete(this) && others.size === 0) yielding.delete(this.user.name);
    this.forgetObjects();
    for (const giveUp of this.#waits ?? []) giveUp();
    for (const [name, { amount }] of this.#holdings) if (amount > 0) pools[name].add(this.user, -amount);
  }
}
