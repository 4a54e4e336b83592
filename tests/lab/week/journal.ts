/** Prints the trial's progress, and records its steps, so that a step that fails does not end the trial. */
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

  /** Adds a line to a ledger's file, for diagnosis. */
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
