/** Records the faults and problems of a soak run. The same lines are written to `faults.txt` in the run's directory. */
import { appendFileSync } from "node:fs";
import { join } from "node:path";
import type { Events } from "./events.js";

const MAX_PROBLEMS = 20;

export interface Entry {
  readonly atMs: number;
  readonly text: string;
  /** If this entry records a fault on a node's disk, these are the events that the disk held before the fault. */
  readonly had?: Events;
}

export class Journal {
  readonly #directory: string;
  readonly #startedAtMs = Date.now();
  readonly #problems: string[] = [];
  readonly #counts = new Map<string, number>();
  readonly entries: Entry[] = [];

  constructor(directory: string) {
    this.#directory = directory;
  }

  note(text: string, had?: Events): void {
    const entry = { atMs: Date.now(), text, ...(had && { had }) };
    this.entries.push(entry);
    appendFileSync(join(this.#directory, "faults.txt"), `${this.lineOf(entry)}\n`);
  }

  count(what: string): void {
    this.#counts.set(what, (this.#counts.get(what) ?? 0) + 1);
  }

  get counts(): string {
    return [...this.#counts].map(([what, count]) => `${what}: ${count}`).join(", ");
  }

  /** Records a problem. The next call of `throwProblems` then ends the run. */
  problem(text: string): void {
    this.#problems.push(text);
    this.note(`wrong: ${text}`);
  }

  throwProblems(): void {
    if (this.#problems.length === 0) return;
    const first = this.#problems.slice(0, MAX_PROBLEMS).join("\n");
    throw new Error(`${this.#problems.length} problems; the files are in ${this.#directory}\n${first}`);
  }

  /** Formats a time as seconds since the beginning of the run. */
  readonly timeOf = (atMs: number): string => `${((atMs - this.#startedAtMs) / 1_000).toFixed(1)} s`;

  readonly lineOf = ({ atMs, text }: Entry): string => `${this.timeOf(atMs).padStart(9)}  ${text}`;
}
