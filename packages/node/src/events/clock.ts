/** The real clock, in the form that the events package needs. */
import type { HostClock } from "@meshwork/events";
import { REAL_CLOCK } from "@meshwork/log";

export const HOST_CLOCK: HostClock = {
  ...REAL_CLOCK,
  wallMs: () => Date.now(),
  inBackground: (ms, run) => {
    const timer = setTimeout(run, ms).unref();
    return () => clearTimeout(timer);
  },
  soon: (run) => void setImmediate(run),
};
