import type { HostClock } from "@meshwork/events";
import { setNewest } from "@meshwork/protocol";

const AGAIN_MS = 60_000;
const MAX_REMEMBERED = 100;

/**
 * Returns a function that reports the same error at most once a minute. A full disk would otherwise cause a warning for
 * each write.
 */
export function warningOnce(clock: HostClock, warn: (error: Error) => void): (error: unknown) => void {
  const warnedAtMs = new Map<string, number>();
  return (error) => {
    const { message } = error as Error;
    const nowMs = clock.nowMs();
    if (nowMs - (warnedAtMs.get(message) ?? Number.NEGATIVE_INFINITY) < AGAIN_MS) return;
    setNewest(warnedAtMs, message, nowMs, MAX_REMEMBERED);
    warn(error as Error);
  };
}
