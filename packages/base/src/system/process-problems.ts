/** Shows problems as warnings of the process. No other file may call `process.emitWarning`. */
import { type ProblemClock, type ProblemLine, Problems } from "../problems.js";

export const PROCESS_CLOCK: ProblemClock = {
  nowMs: () => performance.now(),
  wallMs: () => Date.now(),
  inBackground: (ms, run) => {
    const timer = setTimeout(run, ms).unref();
    return () => clearTimeout(timer);
  },
};

export function warnProcess({ kind, text, code, hasEnded, thrown }: ProblemLine): void {
  if (!hasEnded) process.emitWarning(text, { type: kind.warningName, code, ...stackOf(thrown) });
}

/**
 * The problems that arise where no node is at hand, such as an unknown variable or a damaged file of settings. A node
 * that has its process to itself lists them together with its own problems.
 */
export const processProblems = new Problems(PROCESS_CLOCK, warnProcess);

/** A program can throw any value, even one whose `stack` throws. */
function stackOf(thrown: unknown): { detail?: string } {
  try {
    const { stack } = thrown as { stack?: unknown };
    return typeof stack === "string" ? { detail: stack } : {};
  } catch {
    return {};
  }
}
