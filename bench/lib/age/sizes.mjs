/**
 * Defines the sizes of the histories that the benchmark compares. The "usual" history is the baseline. In each other
 * history, one factor, such as the number of events, is ten times as large.
 */
export const FACTORS = ["events", "writers", "restarts", "keys"];
export const GROWTH = 10;

const scaled = (count, scale) => Math.max(1, Math.round(count * scale));

/**
 * Returns the sizes of the event histories with which the benchmark measures a keeper. The number of events is
 * multiplied by `scale`. `restarts` counts the incarnations of each writer. A history needs at least writers × restarts
 * events, because each incarnation has an event. Writers and restarts are each multiplied by the square root of
 * `scale`, so that their product scales like the number of events.
 */
export function keeperSizes(scale, factors) {
  const root = Math.sqrt(scale);
  const [writers, restarts, keys] = [300, 100, 300].map((count) => scaled(count, root));
  const events = Math.max(scaled(2_000_000, scale), GROWTH * writers * restarts);
  return withGrown({ events, writers, restarts, keys }, factors);
}

/**
 * Returns the history sizes for a box (an edge device). A box is the only writer of its log, and its readings have no
 * keys, so only the numbers of events and restarts vary.
 */
export function boxSizes(scale, factors) {
  const restarts = scaled(100, scale);
  return withGrown({ events: Math.max(scaled(10_000, scale), GROWTH * restarts), restarts }, factors);
}

function withGrown(usual, factors) {
  const grown = FACTORS.filter((factor) => factor in usual && factors.includes(factor)).map((factor) => [
    factor,
    { ...usual, [factor]: GROWTH * usual[factor] },
  ]);
  return { usual, ...Object.fromEntries(grown) };
}
