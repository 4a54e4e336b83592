/** Reads the lines of `mesh append --lines` as they arrive. */

import { MeshError } from "@meshwork/base";
import { MAX_EVENT_BYTES } from "@meshwork/log";
import { TextLines } from "@meshwork/node";

type Line = string | Uint8Array;

/** Splits a command's input into lines. It buffers at most one chunk of the input and one unfinished line. */
export class InputLines implements AsyncIterable<Line> {
  /** Whether the command was interrupted before the input had ended. */
  wasInterrupted = false;
  /** Whether the input was interrupted in the middle of a line. The beginning of that line is left out. */
  hasCutLine = false;
  readonly #parts: AsyncIterable<Uint8Array>;
  readonly #interrupted: AbortSignal;
  readonly #lines: TextLines;

  /** When `interrupted` aborts, `parts` must end and close its source. */
  constructor(parts: AsyncIterable<Uint8Array>, interrupted: AbortSignal, charset?: string) {
    this.#lines = new TextLines(
      "name its encoding, such as --charset windows-1252; --charset binary keeps the bytes",
      charset,
    );
    this.#parts = parts;
    this.#interrupted = interrupted;
  }

  /**
   * This iterator is written by hand for speed. An async generator would need several promises per line, and would take
   * twice as long for a large file.
   */
  [Symbol.asyncIterator](): AsyncIterator<Line> {
    const batches = this.#batches();
    let lines: Iterator<Line> = [].values();
    const next = (): Promise<IteratorResult<Line>> => {
      const line = lines.next();
      if (!line.done) return Promise.resolve(line);
      return batches.next().then((batch) => {
        if (batch.done) return batch;
        lines = batch.value.values();
        return next();
      });
    };
    return { next };
  }

  /** Yields an array of complete lines for each chunk of the input. */
  async *#batches(): AsyncGenerator<readonly Line[]> {
    const lines = this.#lines;
    for await (const part of this.#parts) {
      yield lines.push(part);
      // Allow one extra character, because the unfinished line may end with the CR of a CRLF line break.
      if (lines.begun.length - 1 > MAX_EVENT_BYTES)
        throw new MeshError("MESH_E_BODY_TOO_LARGE", `a line has more than ${MAX_EVENT_BYTES} bytes`);
    }
    this.wasInterrupted = this.#interrupted.aborted;
    this.hasCutLine = this.wasInterrupted && lines.begun !== "";
    if (!this.wasInterrupted) yield lines.end();
  }
}
