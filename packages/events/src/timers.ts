/** Helpers for sleeping, repeating and timing out, based on the host's clock. */
import type { Clock } from "@meshwork/log";
import type { HostClock } from "./host.js";

/** Resolves after the time, or as soon as the signal aborts. */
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
export function every(clock: HostClock, intervalMs: number, run: () => void): () => void {
  const tick = () => {
    cancel = clock.inBackground(intervalMs, tick);
    run();
  };
  let cancel = clock.inBackground(intervalMs, tick);
  return () => cancel();
}

/** Resolves when the work has ended in any way, after the time, or when the signal aborts. The work may go on. */
export async function within(clock: Clock, ms: number, work: Promise<unknown>, signal?: AbortSignal): Promise<void> {
  const ended = new AbortController();
  const end = () => ended.abort();
  void work.then(end, end);
  signal?.addEventListener("abort", end);
  if (!signal?.aborted) await sleep(clock, ms, ended.signal);
  signal?.removeEventListener("abort", end);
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
    // The race also handles a later failure of the work, which would otherwise end the process.
    return await Promise.race([aborted, work]);
  } finally {
    signal.removeEventListener("abort", onAbort);
  }
}
