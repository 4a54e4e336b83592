/**
 * Runs the steps of the lab test in this directory, and prints the test's progress. A step that fails is recorded, and
 * does not end the test.
 */
import { appendFileSync } from "node:fs";
import { join } from "node:path";
import { timeOf } from "./judges.js";

export class Journal {
  steps = 0;
  readonly failures: string[] = [];
  readonly #directory: string;

  constructor(directory: string) {
    this.#directory = directory;
  }

  say(what: string): void {
    const line = `${timeOf(Date.now())} ${what}\n`;
    process.stderr.write(line);
    appendFileSync(join(this.#directory, "progress.log"), line);
  }

  /** Appends an entry to the file `<ledger>.ndjson`. These files help to diagnose a failed run. */
  record(ledger: string, entry: object): void {
    appendFileSync(join(this.#directory, `${ledger}.ndjson`), `${JSON.stringify(entry)}\n`);
  }

  async step(what: string, work: () => Promise<unknown>): Promise<void> {
    this.steps++;
    this.say(what);
    try {
      await work();
    } catch (error) {
      this.failures.push(`${what}: ${error}`);
      this.say(`FAILED ${what}: ${error}`);
    }
  }
}
