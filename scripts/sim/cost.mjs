/**
 * Compares the time and memory of a simulation run with the limits below, which assume a machine with two idle cores.
 * The result is only informative, because other processes may slow the run down.
 */
export const LIMITS = {
  gates: { seconds: 600 },
  membership: { seconds: 720 },
  scale: { seconds: 600, peakBytes: 12e9 },
  backbone: { seconds: 600, peakBytes: 8e9 },
};

/**
 * Compares a simulation's time and memory with `LIMITS`. The limits apply only if the command ran with no arguments
 * other than `--workers` (`isWhole`).
 */
export function costOf(command, isWhole, used) {
  const limits = (isWhole ? LIMITS[command] : undefined) ?? {};
  const beside = (value, limit) => ({ value, ...(limit === undefined ? {} : { limit, holds: value <= limit }) });
  return { seconds: beside(used.seconds, limits.seconds), peakBytes: beside(used.peakBytes, limits.peakBytes) };
}

export function describeCost({ seconds, peakBytes }) {
  const part = ({ value, limit, holds }, show) =>
    `${show(value)}${limit === undefined ? "" : ` (${holds ? "within" : "ABOVE"} ${show(limit)})`}`;
  const time = part(seconds, (value) => `${Math.round(value)} s`);
  return `took ${time}, memory at most ${part(peakBytes, (value) => `${(value / 1e9).toFixed(1)} GB`)}`;
}
