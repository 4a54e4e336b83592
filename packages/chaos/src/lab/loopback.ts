/**
 * The environment of a chaos run that uses the machine's own network instead of a lab's isolated network. Like a lab,
 * the run records its resources in a file (`Ledger`). `mesh chaos stop` uses that file to find the run. If the run was
 * killed, `mesh chaos stop` also removes the run's directory, and kills the processes that the run had frozen.
 */
import { randomBytes } from "node:crypto";
import { mkdirSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Ledger, labPrefix } from "./ledger.js";
import { removeLab, removeLeftOvers } from "./remove-lab.js";

export class Loopback {
  readonly ledger: Ledger;
  /** Directory for the run's files; removed with the run. */
  readonly directory: string;

  static async up(): Promise<Loopback> {
    await removeLeftOvers();
    return new Loopback();
  }

  private constructor() {
    const id = randomBytes(2).toString("hex");
    this.ledger = new Ledger(id, true);
    this.directory = join(tmpdir(), labPrefix(id));
    this.ledger.add("directories", this.directory);
    mkdirSync(this.directory, { recursive: true, mode: 0o700 });
  }

  /**
   * Removes the run's processes and files. Resolves with a description of each resource that could not be removed.
   * Calling it again is harmless.
   */
  down(): Promise<string[]> {
    return removeLab(this.ledger.state);
  }
}
