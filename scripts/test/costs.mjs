/**
 * The run times of tests. `costs.json` has the figures of the slow files from one run on two cores. The runner starts
 * the slowest files first, and `npm test -- changed` uses the figures to choose about a minute of tests. Outdated
 * figures only make a run slower.
 *
 * @typedef {{ seconds: number, processorSeconds: number }} Cost
 */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

const TABLE = join(import.meta.dirname, "costs.json");
/** costs.json lists only test files that take at least this long. */
const SLOW_SECONDS = 2;
/** The cost assumed for a test file that costs.json does not list. It is the mean cost of the unlisted files. */
const QUICK_FILE = { seconds: 0.4, processorSeconds: 0.2 };
const SLOWEST_SHOWN = 20;

/** @type {Record<string, [seconds: number, processorSeconds: number]>} */
const recorded = JSON.parse(readFileSync(TABLE, "utf8"));

/**
 * @param {string} file The path from the root of the checkout.
 * @returns {Cost}
 */
export function costOf(file) {
  const row = recorded[file];
  return row === undefined ? QUICK_FILE : { seconds: row[0], processorSeconds: row[1] };
}

/**
 * Updates costs.json with the times of the test files that have run, and removes the entries of deleted test files.
 * @param {Record<string, Cost>} costs
 */
export function recordCosts(costs) {
  const table = { ...recorded };
  for (const [file, { seconds, processorSeconds }] of Object.entries(costs))
    table[file] = [Math.round(seconds), Math.round(processorSeconds)];
  const rows = Object.entries(table)
    .filter(([file, [seconds]]) => seconds >= SLOW_SECONDS && existsSync(file))
    .map(([file, row]) => `  ${JSON.stringify(file)}: [${row.join(", ")}]`);
  writeFileSync(TABLE, `{\n${rows.sort().join(",\n")}\n}\n`);
}

/**
 * Returns the lines of a table with the twenty slowest files of a run.
 * @param {Record<string, Cost>} costs
 */
export function slowestFiles(costs) {
  const slowest = Object.entries(costs).sort(([, one], [, other]) => other.seconds - one.seconds);
  /** @param {string} seconds @param {string} processorSeconds @param {string} file */
  const row = (seconds, processorSeconds, file) => `${seconds.padStart(8)}${processorSeconds.padStart(8)}  ${file}`;
  return [
    row("seconds", "CPU s", "slowest files"),
    ...slowest
      .slice(0, SLOWEST_SHOWN)
      .map(([file, { seconds, processorSeconds }]) => row(seconds.toFixed(1), processorSeconds.toFixed(1), file)),
  ];
}
