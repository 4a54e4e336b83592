/**
 * Runs a disk write that a running node can postpone. If the write fails, for example on a full disk, it is retried
 * after 5 s, after 15 s, and then every minute. The object has at most one timer. The retries stop when a write
 * succeeds or the owner calls `end`.
 */

import { MeshError, type Problems } from "@meshwork/base";
import { NODE_PROBLEMS } from "../problem-table.js";

const RETRY_MS = [5_000, 15_000, 60_000] as const;

/** Describes a fault of a file in the data directory, and says what follows from it. */
export function diskError(error: unknown, consequence: string): MeshError {
  const detail = error instanceof MeshError ? error.detail : String(error);
  return new MeshError("MESH_E_DATA_DIR", `${detail}; ${consequence}`, { cause: error });
}

export class RetriedWrite {
  readonly #write: () => void;
  readonly #problems: Problems;
  readonly #subject: string;
  readonly #consequence: () => string;
  #failures = 0;
  #timer: NodeJS.Timeout | undefined;

  /** While the write fails, `subject` has a problem, whose message ends with `consequence`. */
  constructor(write: () => void, problems: Problems, subject: string, consequence: () => string) {
    this.#write = write;
    this.#problems = problems;
    this.#subject = subject;
    this.#consequence = consequence;
  }

  /** Whether a failed write waits for its next try. */
  get isPending(): boolean {
    return this.#timer !== undefined;
  }

  /** Returns whether the write succeeded. Does not throw. */
  run(): boolean {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    try {
      this.#write();
      this.#failures = 0;
      this.#problems.clear(NODE_PROBLEMS["file-not-written"], this.#subject);
      return true;
    } catch (error) {
      const pauseMs = RETRY_MS[Math.min(this.#failures, RETRY_MS.length - 1)];
      this.#failures += 1;
      this.#timer = setTimeout(() => this.run(), pauseMs).unref();
      this.#problems.raise(NODE_PROBLEMS["file-not-written"], this.#subject, diskError(error, this.#consequence()));
      return false;
    }
  }

  /** Stops the retries. If a write is still pending, it is attempted one last time. */
  end(): void {
    if (this.#timer !== undefined) this.run();
    clearTimeout(this.#timer);
    this.#timer = undefined;
  }
}
