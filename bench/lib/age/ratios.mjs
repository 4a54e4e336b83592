/**
 * Compares a node's costs, such as memory and start time, between a history of typical size and histories with ten
 * times as many events, writers, restarts or keys. It reports the results as ratios, as pass/fail checks and as a
 * table.
 */
import { round } from "../stats.mjs";
import { GROWTH } from "./sizes.mjs";

const LABELS = {
  memoryMB: "memory after the start, MB",
  memoryAfterReadsMB: "memory after all reads, MB",
  startMs: "start until a read answers, ms",
  last10Ms: "last: 10, ms",
  sinceMs: "since, ms",
  activeKeyFirstMs: "active key, first call, ms",
  activeKeyFirstReadKB: "active key, first call, kB read",
  activeKeyMs: "active key, repeated, ms",
  activeKeyReadKB: "active key, repeated, kB read",
  silentKeyFirstMs: "silent key, first call, ms",
  silentKeyFirstReadKB: "silent key, first call, kB read",
  silentKeyMs: "silent key, repeated, ms",
  silentKeyReadKB: "silent key, repeated, kB read",
  appendMs: "append after a pause, ms",
  appendReadKB: "append after a pause, kB read",
};
/**
 * The numbers of events and restarts grow in every mesh as time passes. When one of these numbers grows tenfold, a
 * node's costs, such as its memory and its start time, may grow at most by the factor `MAX_RATIO`.
 */
const AGE_FACTORS = ["events", "restarts"];
const MAX_RATIO = 2;
/**
 * The costs whose growth is checked against `MAX_RATIO`. The time of the first read by key is reported but not checked,
 * because it is measured only once.
 */
const JUDGED = ["memoryMB", "startMs", "last10Ms", "sinceMs", "activeKeyMs", "silentKeyMs", "appendMs"];
const KEY_READS = ["activeKeyFirstReadKB", "activeKeyReadKB", "silentKeyFirstReadKB", "silentKeyReadKB"];
const MAX_KEY_READ_KB = 20_000;

const mapValues = (object, change) =>
  Object.fromEntries(Object.entries(object).map(([name, value]) => [name, change(value, name)]));

/**
 * Rounds the costs, such as memory and start time, that were measured for each size of history. Also divides the costs
 * for each larger history by the costs for the history of typical size (`usual`).
 */
export function withRatios(measured) {
  const ratiosOf = (costs) => mapValues(costs, (value, cost) => round(value / measured.usual.costs[cost], 2));
  return mapValues(measured, ({ size, costs }, name) => ({
    size,
    costs: mapValues(costs, (value) => round(value, 1)),
    ...(name !== "usual" && { ratios: ratiosOf(costs) }),
  }));
}

export function goalsOf(figures) {
  const goals = [];
  for (const [role, sizes] of Object.entries(figures))
    for (const factor of AGE_FACTORS.filter((each) => each in sizes))
      for (const cost of JUDGED.filter((each) => each in sizes.usual.costs))
        goals.push({
          id: `a ${role} with ${GROWTH} × the ${factor} (${LABELS[cost]}): a cost grows at most by the factor ${MAX_RATIO}`,
          ok: sizes[factor].ratios[cost] <= MAX_RATIO,
        });
  const { size, costs } = figures.keeper.events ?? figures.keeper.usual;
  goals.push({
    id: `the newest event of a key among ${size.events} is found by reading ≤ ${MAX_KEY_READ_KB / 1_000} MB`,
    ok: KEY_READS.every((cost) => costs[cost] <= MAX_KEY_READ_KB),
  });
  return goals;
}

/**
 * Returns the lines of two tables: one for the keeper and one for the writer. Each table has a row for each cost, such
 * as memory, and a column for each size of history that was measured.
 */
export function tableOfAges(figures) {
  const line = (label, cells) => label.padEnd(34) + cells.map((cell) => cell.padStart(22)).join("");
  const headingOf = (name) => (name === "usual" ? name : `${GROWTH} × ${name}`);
  return Object.entries(figures).flatMap(([role, sizes]) => {
    const cellsOf = (cost) =>
      Object.values(sizes).map(
        ({ costs, ratios }) => `${costs[cost]}${ratios ? ` (${ratios[cost].toFixed(2)} ×)` : ""}`,
      );
    const shown = Object.keys(LABELS).filter((cost) => cost in sizes.usual.costs);
    return [
      "",
      line(role, Object.keys(sizes).map(headingOf)),
      ...shown.map((cost) => line(LABELS[cost], cellsOf(cost))),
    ];
  });
}
