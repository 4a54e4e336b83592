import type { HostClock } from "@meshwork/events";

const SLOW_MS = 3_000;

/** Calls `tell` once if the work takes longer than `SLOW_MS`. */
export async function tellIfSlow<T>(clock: HostClock, work: Promise<T>, tell: () => void): Promise<T> {
  const cancel = clock.after(SLOW_MS, tell);
  try {
    return await work;
  } finally {
    cancel();
  }
}
