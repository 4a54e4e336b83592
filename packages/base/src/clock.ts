/** Code gets its time from a clock, so that the simulator can give it a virtual one. */
export interface Clock {
  /** Returns monotonic milliseconds. */
  readonly nowMs: () => number;
  /** Calls `run` once, after `ms`. Returns a function that cancels the call. */
  readonly after: (ms: number, run: () => void) => () => void;
}

// biome-ignore-start lint/style/noRestrictedGlobals: Hosts pass this clock to the code that may not use these globals.
export const REAL_CLOCK: Clock = {
  nowMs: () => performance.now(),
  after: (ms, run) => {
    const timer = setTimeout(run, ms);
    return () => clearTimeout(timer);
  },
};
// biome-ignore-end lint/style/noRestrictedGlobals: The real clock ends here.
