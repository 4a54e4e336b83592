/**
 * Keeps the output of `npm test` to about one screen. It shows the progress and the beginning of the first failures,
 * and writes everything that vitest and the tests print to a log.
 */
import { closeSync, mkdirSync, openSync, writeSync } from "node:fs";
import { dirname, join } from "node:path";

const LOG = join("out", "test", "test.log");
const PROGRESS_INTERVAL_MS = 20_000;
const MOST_EXPLAINED_FAILURES = 3;
const MOST_LINES_OF_FAILURE = 12;
const LONGEST_LINE = 160;

export class Screen {
  #report;
  #log;
  #timer = setInterval(() => this.#showProgress(), PROGRESS_INTERVAL_MS);
  #startedMs = performance.now();
  #files = 0;
  #finishedFiles = 0;
  #failures = 0;

  /** @param {import("../lib/report.mjs").Report} report */
  constructor(report) {
    this.#report = report;
    mkdirSync(dirname(LOG), { recursive: true });
    this.#log = openSync(LOG, "w");
    report.log(`running the tests; their output goes to ${LOG}`);
  }

  /** Writes a line to the log. @param {string} line */
  keep = (line) => void writeSync(this.#log, `${line}\n`);

  /** @param {number} count */
  expectFiles(count) {
    this.#files += count;
  }

  countFile() {
    this.#finishedFiles++;
  }

  /** @param {readonly string[]} lines */
  explainFailure(lines) {
    if (++this.#failures > MOST_EXPLAINED_FAILURES) return;
    for (const line of lines.slice(0, MOST_LINES_OF_FAILURE)) this.#report.log(`    ${line.slice(0, LONGEST_LINE)}`);
  }

  close() {
    clearInterval(this.#timer);
    closeSync(this.#log);
    this.#showProgress();
    if (this.#report.count("failed") > 0) this.#report.log(`the details of each failure are in ${LOG}`);
  }

  #showProgress() {
    const seconds = String(Math.round((performance.now() - this.#startedMs) / 1_000)).padStart(4);
    const tests = `${this.#report.count("passed")} tests passed`;
    this.#report.log(`${seconds} s: ${this.#finishedFiles} of ${this.#files} files, ${tests}`);
  }
}
