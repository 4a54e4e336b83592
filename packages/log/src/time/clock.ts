/** Logs and replicators get their time from a clock, so that the simulator can give them a virtual one. */
export interface Clock {
  /** Returns monotonic milliseconds. */
  readonly nowMs: () => number;
  /** Calls `run` once, after `ms`. Returns a function that cancels the call. */
  readonly after: (ms: number, run: () => void) => () => void;
}

export const REAL_CLOCK: Clock = {
  nowMs: () => performance.now(),
  after: (ms, run) => {
    const timer = setTimeout(run, ms);
    return () => clearTimeout(timer);
  },
};
