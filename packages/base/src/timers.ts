/** Helpers for sleeping, repeating and timing out, based on the caller's clock. */
import type { Clock } from "./clock.js";

interface BackgroundClock {
  /** Like `Clock.after`, but the timer does not keep the process alive. */
  readonly inBackground: Clock["after"];
}

/** Resolves after `ms`, or as soon as the signal aborts. */
export function sleep(clock: Clock, ms: number, signal?: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    if (signal?.aborted) return resolve();
    const end = () => {
      cancel();
      signal?.removeEventListener("abort", end);
      resolve();
    };
    const cancel = clock.after(ms, end);
    signal?.addEventListener("abort", end);
  });
}

/** Calls `run` at an interval, without keeping the process alive. Returns a function that ends the calls. */
export function every(clock: BackgroundClock, intervalMs: number, run: () => void): () => void {
  const tick = () => {
    cancel = clock.inBackground(intervalMs, tick);
    run();
  };
  let cancel = clock.inBackground(intervalMs, tick);
  return () => cancel();
}

/** Resolves when `work` has succeeded or failed, after `ms`, or when the signal aborts. It does not cancel `work`. */
export async function within(clock: Clock, ms: number, work: Promise<unknown>, signal?: AbortSignal): Promise<void> {
  const ended = new AbortController();
  const end = () => ended.abort();
  void work.then(end, end);
  signal?.addEventListener("abort", end);
  if (!signal?.aborted) await sleep(clock, ms, ended.signal);
  signal?.removeEventListener("abort", end);
}

const POLL_MS = 10;

/** Resolves when the condition holds, or after `ms`. It polls, so use it only for rare waits, such as in a shutdown. */
export async function pollUntil(clock: Clock, ms: number, condition: () => boolean): Promise<void> {
  for (const endMs = clock.nowMs() + ms; !condition() && clock.nowMs() < endMs; )
    await sleep(clock, Math.min(POLL_MS, endMs - clock.nowMs()));
}

/** Runs `work` with a signal that aborts after `ms`, like that of `AbortSignal.timeout`. */
export async function withTimeout<T>(
  clock: BackgroundClock,
  ms: number,
  work: (signal: AbortSignal) => T | Promise<T>,
): Promise<T> {
  const timeout = new AbortController();
  const abort = () => timeout.abort(new DOMException("The operation was aborted due to timeout", "TimeoutError"));
  const cancel = clock.inBackground(ms, abort);
  try {
    return await work(timeout.signal);
  } finally {
    cancel();
  }
}

/** Rejects when the signal aborts, although the work may go on. */
export async function unlessAborted<T>(work: PromiseLike<T>, signal: AbortSignal): Promise<T> {
  let onAbort = () => {};
  const aborted = new Promise<never>((_, reject) => {
    onAbort = () => reject(signal.reason);
    signal.addEventListener("abort", onAbort);
    if (signal.aborted) onAbort();
  });
  try {
    // If `work` rejects after the abort, `Promise.race` still handles that rejection, so it does not end the process.
    return await Promise.race([aborted, work]);
  } finally {
    signal.removeEventListener("abort", onAbort);
  }
}
