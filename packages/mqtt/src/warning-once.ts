import { RepeatLimit } from "@meshwork/base";
import type { HostClock } from "@meshwork/events";

const AGAIN_MS = 60_000;

/**
 * Returns a function that reports the same error at most once a minute. A full disk would otherwise cause a warning for
 * each write.
 */
export function warningOnce(clock: HostClock, warn: (error: Error) => void): (error: unknown) => void {
  const warnings = new RepeatLimit(AGAIN_MS);
  return (error) => {
    if (warnings.allows((error as Error).message, clock.nowMs())) warn(error as Error);
  };
}
