/** The real clock, in the form that the events package needs. */
import timers from "node:timers";
import type { HostClock } from "@meshwork/events";
import { REAL_CLOCK } from "@meshwork/log";

/** Keeps the real `setImmediate`, so that `appendAll` goes on if a program's test installs fake timers. */
const { setImmediate } = timers;

export const HOST_CLOCK: HostClock = {
  ...REAL_CLOCK,
  wallMs: () => Date.now(),
  inBackground: (ms, run) => {
    const timer = setTimeout(run, ms).unref();
    return () => clearTimeout(timer);
  },
  soon: (run) => void setImmediate(run),
};
