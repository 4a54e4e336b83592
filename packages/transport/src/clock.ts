/**
 * The clock of the transport: monotonic time and one-shot timers. Tests and the simulator pass in their own. Apart from the
 * system clock below, nothing in this package reads the time or sets a timer.
 */
import { MeshError } from "@meshwork/base";

export type TimerHandle = unknown;

export interface Clock {
  /** Monotonic milliseconds. */
  now(): number;
  setTimer(callback: () => void, afterMs: number): TimerHandle;
  clearTimer(handle: TimerHandle): void;
}

export const systemClock: Clock = {
  now: () => performance.now(),
  setTimer: (callback, afterMs) => setTimeout(callback, afterMs),
  clearTimer: (handle) => clearTimeout(handle as ReturnType<typeof setTimeout>),
};

/**
 * Settles like `work`, but rejects with `onTimeout()` after `afterMs`. The work itself continues: `onLate`
 * gets a late result, and a late failure is ignored.
 */
export function withTimeout<T>(
  clock: Clock,
  work: Promise<T>,
  afterMs: number,
  onTimeout: () => Error,
  onLate?: (value: T) => void,
): Promise<T> {
  let isLate = false;
  const expired = new Deferred<never>();
  const expire = () => {
    isLate = true;
    expired.reject(onTimeout());
  };
  const timer = afterMs > 0 ? clock.setTimer(expire, afterMs) : expire();
  work.then(
    (value) => isLate && onLate?.(value),
    () => {},
  );
  return Promise.race([expired.promise, work]).finally(() => clock.clearTimer(timer));
}

/** Settles like `work`, or rejects with MESH_E_CANCELLED when the signal aborts. */
export function abortable<T>(work: Promise<T>, signal: AbortSignal | undefined): Promise<T> {
  if (signal === undefined) return work;
  return new Promise((resolve, reject) => {
    const onAbort = () => reject(new MeshError("MESH_E_CANCELLED", "", { cause: signal.reason }));
    signal.addEventListener("abort", onAbort, { once: true });
    work.then(resolve, reject).finally(() => signal.removeEventListener("abort", onAbort));
  });
}

/** A promise that its owner settles. */
export class Deferred<T = void> {
  resolve!: (value: T) => void;
  reject!: (error: unknown) => void;
  readonly promise = new Promise<T>((resolve, reject) => {
    this.resolve = resolve;
    this.reject = reject;
  });
}
