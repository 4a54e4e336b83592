/**
 * Runs many timeouts (`Limit`s) on a single timer. Nearly all requests finish long before their timeout. Setting and
 * clearing a separate timer would add a few percent to the time of each request.
 *
 * A timeout is removed by `stop` or when it expires. Removing a timeout leaves the timer armed, so that later timeouts
 * can reuse it.
 */
import { AsyncLocalStorage } from "node:async_hooks";
import { MeshError } from "@meshwork/base";
import { type Linked, LinkedList } from "../limits/linked-list.js";

/** A timeout counts as expired this long before it is due, because Node.js timers may fire early. */
const EARLY_MS = 1;
/**
 * The longest time that one turn of the event loop spends on expired timeouts. Timeouts that are not handled by then
 * wait for the next turn. The limit is needed because a peer can make thousands of timeouts expire together.
 */
const TURN_MS = 10;
/** The longest delay that Node.js timers support. A timer with a longer delay fires at once. */
export const LONGEST_TIMER_MS = 2 ** 31 - 1;

/** A pending timeout of a `SharedTimer`. */
export interface Limit extends Linked<Limit> {
  readonly atMs: number;
  readonly onTime: () => void;
  isOver: boolean;
}

export class SharedTimer {
  readonly #limits = new LinkedList<Limit>();
  /**
   * The timer runs in the async context in which this object was created. Otherwise all timeouts would expire in the
   * AsyncLocalStorage context of the call that happened to arm the timer.
   */
  readonly #inOwnContext = AsyncLocalStorage.snapshot();
  readonly #keepsProcess: boolean;
  #timer: NodeJS.Timeout | undefined;
  /** When the timer fires next. The timeout for which it was armed may have been cancelled since. */
  #firesAtMs = Number.POSITIVE_INFINITY;
  #isClosed = false;

  /** If `keepsProcess` is true, a pending timeout keeps the process alive. */
  constructor(keepsProcess = false) {
    this.#keepsProcess = keepsProcess;
  }

  get size(): number {
    return this.#limits.size;
  }

  start(delayMs: number, onTime: () => void): Limit {
    return this.startAt(performance.now() + delayMs, onTime);
  }

  startAt(atMs: number, onTime: () => void): Limit {
    const limit: Limit = { atMs, onTime, older: undefined, newer: undefined, isOver: false };
    this.#limits.add(limit);
    if (atMs < this.#firesAtMs) this.#fireAt(atMs);
    return limit;
  }

  stop(limit: Limit): void {
    if (limit.isOver) return;
    limit.isOver = true;
    this.#limits.remove(limit);
  }

  /** Clears the timer, so that the remaining timeouts never expire. */
  close(): void {
    this.#isClosed = true;
    this.#disarm();
  }

  #disarm(): void {
    clearTimeout(this.#timer);
    this.#firesAtMs = Number.POSITIVE_INFINITY;
  }

  #fireAt(atMs: number): void {
    this.#disarm();
    this.#firesAtMs = atMs;
    const delayMs = Math.min(LONGEST_TIMER_MS, Math.max(0, atMs - performance.now()));
    this.#timer = this.#inOwnContext(() => setTimeout(() => this.#fire(), delayMs));
    if (!this.#keepsProcess) this.#timer.unref();
  }

  #fire(): void {
    // Assume that the timer's due time has been reached, because a test may have advanced fake timers without advancing
    // `performance.now()`.
    const nowMs = Math.max(performance.now(), this.#firesAtMs) + EARLY_MS;
    this.#disarm();
    const due: Limit[] = [];
    let nextMs = Number.POSITIVE_INFINITY;
    for (let limit = this.#limits.oldest; limit !== undefined; limit = limit.newer) {
      if (limit.atMs <= nowMs) due.push(limit);
      else nextMs = Math.min(nextMs, limit.atMs);
    }
    if (nextMs < Number.POSITIVE_INFINITY) this.#fireAt(nextMs);
    due.sort((a, b) => a.atMs - b.atMs);
    const endMs = performance.now() + TURN_MS;
    for (const limit of due) {
      if (limit.isOver) continue;
      if (performance.now() > endMs && !this.#isClosed) return void this.#fireAt(limit.atMs);
      this.stop(limit);
      limit.onTime();
    }
  }
}

/** The timeout message for a request that was already sent, and whose handler may therefore have run. */
export const NO_REPLY = "no reply";

/** All nodes in this thread share this timer for their timeouts. */
const limits = new SharedTimer();

export interface TimeLimit {
  readonly operation: string;
  readonly timeoutMs: number;
  readonly signal: AbortSignal | undefined;
}

export interface Deadline extends TimeLimit {
  /** Monotonic time at which `timeoutMs` is over. */
  readonly atMs: number;
}

/** Turns a call's timeout into a deadline that counts from now. */
export function deadlineOf(call: TimeLimit): Deadline {
  const { operation, timeoutMs, signal } = call;
  return { operation, timeoutMs, signal, atMs: performance.now() + timeoutMs };
}

/**
 * Settles like `work`, or rejects with MESH_E_TIMEOUT or MESH_E_CANCELLED. After a timeout or cancellation, the work
 * continues, and its result or error is ignored. `late` is the text for the timeout error, such as "no connection".
 */
export function within<T>(deadline: Deadline, work: Promise<T>, late: string): Promise<T> {
  return promiseWithin(deadline, late, (resolve, reject) => void work.then(resolve, reject));
}

/**
 * Like `new Promise(start)`, but also rejects when the deadline passes or its signal aborts. `onEnd` is called when the
 * promise resolves or rejects.
 */
export function promiseWithin<T>(
  { operation, timeoutMs, atMs, signal }: Deadline,
  late: string,
  start: (resolve: (value: T) => void, reject: (error: unknown) => void) => void,
  onEnd?: () => void,
): Promise<T> {
  return new Promise((resolve, reject) => {
    const end = () => {
      limits.stop(limit);
      signal?.removeEventListener("abort", onAbort);
      onEnd?.();
    };
    const fail = (error: unknown) => {
      end();
      reject(error);
    };
    const mayHaveRun = late === NO_REPLY;
    const onAbort = () => fail(cancelled(operation, signal, mayHaveRun));
    const onTimeout = () =>
      fail(new MeshError("MESH_E_TIMEOUT", `${operation}: ${late} within ${Math.round(timeoutMs)} ms`, { mayHaveRun }));
    const limit = limits.startAt(atMs, onTimeout);
    // Add the abort listener before calling `start`. If `start` fails at once, the cleanup runs immediately, and a
    // listener that was added later would never be removed.
    signal?.addEventListener("abort", onAbort, { once: true });
    start((value) => {
      end();
      resolve(value);
    }, fail);
    if (signal?.aborted) onAbort();
  });
}

/** Builds the error for a cancelled call, with the signal's reason as its cause. */
export function cancelled(operation: string, signal: AbortSignal | undefined, mayHaveRun = false): MeshError {
  return new MeshError("MESH_E_CANCELLED", operation, { cause: signal?.reason, mayHaveRun });
}
