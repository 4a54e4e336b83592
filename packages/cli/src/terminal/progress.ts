/**
 * Shows progress on standard error, in a single line that each update overwrites. If standard error is not a terminal,
 * only the permanent lines from `line` are printed. The command must call `clear` when it ends.
 */
import type { Io } from "./io.js";
import { ERASE_LINE } from "./plain-text.js";

export class Progress {
  readonly #io: Io;
  #shown = false;

  constructor(io: Io) {
    this.#io = io;
  }

  /** Shows a temporary progress line in the terminal, in place of the previous one. */
  update(text: string): void {
    if (!this.#io.interactive) return;
    this.#io.err(`${ERASE_LINE}${text}`);
    this.#shown = true;
  }

  /** Prints a line that later progress updates do not overwrite. */
  line(text: string): void {
    this.clear();
    this.#io.err(`${text}\n`);
  }

  clear(): void {
    if (!this.#shown) return;
    this.#io.err(ERASE_LINE);
    this.#shown = false;
  }
}
