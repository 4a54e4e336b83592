/**
 * Divides the time of a node's event loop among its users, which are its peers and clients. Work for a user begins with
 * a call of `step`. That user is charged for the time until the next `step`, or until the current callback and its
 * microtasks have ended.
 *
 * 1. Each user has a token bucket of time. A user with time in its bucket runs at once.
 * 2. Users with an empty bucket share one time slice in each turn of the event loop. If only one user waits, it gets
 *    every slice.
 * 3. The waiting user that has used the least time lately gets the next slice.
 * 4. If a slice runs too long, the next slice is shorter, because both slices can fall into the same turn.
 * 5. Node.js accepts only one new connection per turn. While connections keep arriving, each slice is therefore
 *    followed by up to `HURRIED_TURNS` short turns that run no queued work.
 * 6. The work of a closed connection goes first in each slice. Such work ends as soon as it runs, which frees
 *    memory that no pool counts any more.
 *
 * `Shares` owns the instance. Once `SWEEP_FROM` users are tracked, it forgets every user that has a full bucket and no
 * waiting work.
 */

export interface ShareClock {
  readonly nowMs: () => number;
  /** Calls `run` in the next iteration of the event loop, after pending socket events and timers have been handled. */
  readonly nextTurn: (run: () => void) => void;
  /** Calls `run` when the current callback and all its microtasks have finished. */
  readonly afterWork: (run: () => void) => void;
  /** Called after work for a peer or client. The time spent in this callback is charged to nobody. */
  readonly onWorkDone?: (nowMs: number) => void;
}

/** With this clock, work takes no time, so nobody waits. The simulator uses it. */
export const NO_TIME: ShareClock = { nowMs: () => 0, nextTurn: () => {}, afterWork: () => {} };

export const SLICE_MS = 10;
/** The size of the token bucket of CPU time that each peer or client has. An ordinary request takes less than this. */
const BURST_MS = 2;
/**
 * The refill rate of each peer's or client's token bucket: 1 ms of CPU time per 100 ms. While a bucket is not empty,
 * its owner's work runs at once. Otherwise the work is queued. At this rate, the buckets of fifty busy peers or clients
 * take half of the CPU time, which leaves the other half for queued work.
 */
const REFILL = 1 / 100;
/**
 * Each peer or client has a token bucket of CPU time, which can be overdrawn by at most this much. Once the peer or
 * client is idle, refilling pays off that debt within five seconds.
 */
const MAX_DEBT_MS = 50;
/**
 * When work waits for CPU time, the peer or client with the lowest recent CPU usage goes first. That usage is halved
 * after this much idle time. It is tracked separately from the token buckets of CPU time. The buckets cannot decide the
 * order, because those of all busy peers and clients are equally overdrawn.
 */
const HALF_LIFE_MS = 5_000;
/**
 * Node.js accepts only one connection per turn of the event loop. While connections keep arriving, up to this many
 * turns in a row therefore skip the work that is queued for CPU time. A higher number would accept waiting connections
 * sooner, but would delay all queued work.
 */
export const HURRIED_TURNS = 16;
/**
 * Work that waits for CPU time is normally postponed while new connections arrive. Postponing stops once this many
 * waiting tasks belong to connections that have already closed. Such tasks count towards no limit, so they could
 * otherwise pile up.
 */
const MANY_URGENT = 1_000;
const SWEEP_FROM = 4_096;

interface Account {
  /** The CPU time left in the token bucket at `atMs`. It is negative if the bucket is overdrawn. */
  leftMs: number;
  /**
   * The CPU time that the peer or client has used recently. The number decays over time, and this is its value at
   * `atMs`.
   */
  recentMs: number;
  atMs: number;
  readonly waiting: Set<() => void>;
}

type OnWait = (waiter: () => void, waiting: Promise<void>) => void;

const leftAt = ({ leftMs, atMs }: Account, nowMs: number) => Math.min(BURST_MS, leftMs + (nowMs - atMs) * REFILL);
const recentAt = ({ recentMs, atMs }: Account, nowMs: number) => recentMs / (1 + (nowMs - atMs) / HALF_LIFE_MS);

export class TimeSlices {
  readonly #clock: ShareClock;
  readonly #accounts = new Map<string, Account>();
  /** The peers and clients whose work waits for CPU time. */
  readonly #queued = new Set<Account>();
  /**
   * The waiting tasks that have been moved to the front of the queue. Each key is the function that resumes a task. Its
   * value is the CPU account of the peer or client that pays for the task.
   */
  readonly #urgent = new Map<() => void, Account>();
  #lastTurn = Promise.resolve();
  #running: Account | undefined;
  #sinceMs = 0;
  /** The peer or client that may use the time slice of the current turn of the event loop. */
  #holder: Account | undefined;
  #usedMs = 0;
  #isTurnAwaited = false;
  #isEndAwaited = false;
  #hasNewConnection = false;
  /**
   * The number of consecutive turns of the event loop that ran no queued work, because connections were being accepted.
   */
  #hurriedTurns = 0;

  constructor(clock: ShareClock) {
    this.#clock = clock;
  }

  get size(): number {
    return this.#accounts.size;
  }

  /** The number of pieces of work that wait for CPU time. */
  get waiting(): number {
    return [...this.#queued].reduce((sum, { waiting }) => sum + waiting.size, 0);
  }

  /**
   * Returns undefined if the peer or client may use the CPU now, and a promise if it has to wait for a time slice. If
   * it has to wait, `onWait` receives a handle for the waiting work. Passing that handle to `hasten` moves the work to
   * the front of the queue.
   */
  step(user: string, onWait?: OnWait): Promise<void> | undefined {
    const nowMs = this.#clock.nowMs();
    this.#charge(nowMs);
    const account = this.#accounts.get(user) ?? this.#open(user, nowMs);
    if (leftAt(account, nowMs) > 0) return void this.#begin(account, nowMs);
    this.#awaitTurn();
    if (this.#queued.size === 0) this.#holder = account;
    if (this.#holder === account && this.#usedMs < SLICE_MS) return void this.#begin(account, nowMs);
    this.#queued.add(account);
    let waiter = () => {};
    const waiting = new Promise<void>((resolve) => {
      waiter = resolve;
    });
    account.waiting.add(waiter);
    onWait?.(waiter, waiting);
    return waiting;
  }

  /**
   * Resolves when the peer or client may use the CPU. The method `step` does the same check at once, so many
   * simultaneous callers that await it would all pass before any of them had used CPU time. This method therefore
   * checks its callers one at a time, and lets a caller that passes run before it checks the next. Unlike `step`, it
   * always returns a promise.
   */
  turn(user: string, onWait?: OnWait): Promise<void> {
    return new Promise((resolve) => {
      this.#lastTurn = this.#lastTurn.then(() => {
        const waiting = this.step(user, onWait);
        if (waiting === undefined) resolve();
        else void waiting.then(resolve);
      });
    });
  }

  /**
   * Charges a peer or client for CPU time that Node.js has spent between callbacks. This class cannot measure such time
   * itself.
   */
  spend(user: string, spentMs: number): void {
    const nowMs = this.#clock.nowMs();
    this.#debit(this.#accounts.get(user) ?? this.#open(user, nowMs), spentMs, nowMs);
  }

  /** Moves this work to the front of the queue, if it is still waiting. */
  hasten(user: string, waiter: () => void): void {
    const account = this.#accounts.get(user);
    if (account?.waiting.has(waiter)) this.#urgent.set(waiter, account);
  }

  /**
   * Call this for each accepted connection. Node.js accepts only one connection per turn of the event loop, and more
   * may be waiting. This call therefore keeps the next turn short, by postponing queued work.
   */
  hurry(): void {
    this.#hasNewConnection = true;
  }

  #open(user: string, nowMs: number): Account {
    if (this.#accounts.size >= SWEEP_FROM)
      for (const [name, each] of this.#accounts)
        if (each.waiting.size === 0 && leftAt(each, nowMs) >= BURST_MS) this.#accounts.delete(name);
    const account = { leftMs: BURST_MS, recentMs: 0, atMs: nowMs, waiting: new Set<() => void>() };
    this.#accounts.set(user, account);
    return account;
  }

  #begin(account: Account, nowMs: number): void {
    this.#running = account;
    this.#sinceMs = nowMs;
    if (this.#isEndAwaited) return;
    this.#isEndAwaited = true;
    this.#clock.afterWork(this.#onEnd);
  }

  #charge(nowMs: number): void {
    const account = this.#running;
    if (account === undefined) return;
    this.#running = undefined;
    this.#debit(account, nowMs - this.#sinceMs, nowMs);
  }

  #debit(account: Account, spentMs: number, nowMs: number): void {
    const leftMs = leftAt(account, nowMs);
    account.leftMs = Math.max(-MAX_DEBT_MS, leftMs - spentMs);
    account.recentMs = recentAt(account, nowMs) + spentMs;
    account.atMs = nowMs;
    if (spentMs <= leftMs) return;
    this.#usedMs += spentMs - Math.max(0, leftMs);
    this.#awaitTurn();
  }

  readonly #onEnd = (): void => {
    this.#isEndAwaited = false;
    const nowMs = this.#clock.nowMs();
    this.#charge(nowMs);
    this.#clock.onWorkDone?.(nowMs);
    this.#resumeNext();
  };

  #awaitTurn(): void {
    if (this.#isTurnAwaited) return;
    this.#isTurnAwaited = true;
    this.#clock.nextTurn(this.#onTurn);
  }

  readonly #onTurn = (): void => {
    this.#isTurnAwaited = false;
    this.#holder = undefined;
    const isHurried = this.#hasNewConnection && this.#urgent.size < MANY_URGENT && this.#hurriedTurns < HURRIED_TURNS;
    this.#hasNewConnection = false;
    this.#hurriedTurns = isHurried ? this.#hurriedTurns + 1 : 0;
    this.#usedMs = isHurried ? SLICE_MS : Math.min(SLICE_MS, Math.max(0, this.#usedMs - SLICE_MS));
    if (this.#queued.size > 0 || this.#usedMs > 0) this.#awaitTurn();
    this.#resumeNext();
  };

  /**
   * Resumes the next piece of work that is waiting for CPU time. It resumes only one, so that each piece's duration can
   * be measured separately.
   */
  #resumeNext(): void {
    if (this.#queued.size === 0 || this.#usedMs >= SLICE_MS) return;
    const nowMs = this.#clock.nowMs();
    const [waiter, account] = this.#urgent.entries().next().value ?? this.#nextOfHolder(nowMs);
    this.#urgent.delete(waiter);
    account.waiting.delete(waiter);
    waiter();
    if (account.waiting.size === 0) this.#queued.delete(account);
    this.#begin(account, nowMs);
  }

  #nextOfHolder(nowMs: number): [waiter: () => void, account: Account] {
    if (!this.#holder?.waiting.size) this.#holder = this.#leastBusy(nowMs);
    return [this.#holder.waiting.values().next().value!, this.#holder];
  }

  #leastBusy(nowMs: number): Account {
    let least: Account | undefined;
    for (const account of this.#queued)
      if (least === undefined || recentAt(account, nowMs) < recentAt(least, nowMs)) least = account;
    return least!;
  }
}
