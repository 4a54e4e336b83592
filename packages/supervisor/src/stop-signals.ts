/**
 * Handles the launcher's stop signals. The first signal starts a graceful stop, and a later signal forces an immediate
 * exit. A single Ctrl+C can arrive up to three times, from the terminal, npm and the bootstrap script. Signals within a
 * second of the first are therefore ignored.
 */
import { stopSignals } from "@meshwork/telemetry/process";

const IGNORE_REPEATS_MS = 1_000;

/**
 * Installs signal handlers that call `first` at the first stop signal, and `again` at a later one. Returns a function
 * that removes the handlers.
 */
export function onStopSignals(first: (signal: NodeJS.Signals) => void, again: () => void): () => void {
  let firstAt: number | undefined;
  const listener = (signal: NodeJS.Signals): void => {
    const now = performance.now();
    if (firstAt === undefined) {
      firstAt = now;
      first(signal);
    } else if (now - firstAt > IGNORE_REPEATS_MS) {
      again();
    }
  };
  const signals = stopSignals();
  for (const signal of signals) process.on(signal, listener);
  return () => {
    for (const signal of signals) process.off(signal, listener);
  };
}
