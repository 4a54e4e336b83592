/** Reads the lines of `mesh append --lines` as they arrive. */
import { MAX_EVENT_BYTES } from "@meshwork/log";
import { decoderFor } from "@meshwork/node";
import { MeshError } from "@meshwork/protocol";

/** The first two bytes of a text show its encoding. */
const MARK_BYTES = 2;

/** Owner: one command. Bound: one part of the input, and one line. */
export class InputLines implements AsyncIterable<string> {
  /** Whether the command was interrupted before the input had ended. */
  wasInterrupted = false;
  /** Whether the input was interrupted in the middle of a line. The beginning of that line is left out. */
  hasCutLine = false;
  readonly #parts: AsyncIterable<Uint8Array>;
  readonly #interrupted: AbortSignal;

  /** The parts have to end, and to close their source, when the signal aborts. */
  constructor(parts: AsyncIterable<Uint8Array>, interrupted: AbortSignal) {
    this.#parts = parts;
    this.#interrupted = interrupted;
  }

  /** An async generator would need several promises for each line, which doubles the time that a large file takes. */
  [Symbol.asyncIterator](): AsyncIterator<string> {
    const batches = this.#batches();
    let lines: Iterator<string> = [].values();
    const next = (): Promise<IteratorResult<string>> => {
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

  /** Yields the complete lines of each part. Leaves out empty lines, such as the one at the end of a file. */
  async *#batches(): AsyncGenerator<readonly string[]> {
    let begun = "";
    for await (const text of textsOf(this.#parts)) {
      const lines = (begun + text).split(/\r?\n/);
      begun = lines.pop()!;
      yield lines.filter((line) => line !== "");
      // The last character may be the first half of a line break.
      if (begun.length - 1 > MAX_EVENT_BYTES)
        throw new MeshError("MESH_E_BODY_TOO_LARGE", `a line has more than ${MAX_EVENT_BYTES} bytes`);
    }
    this.wasInterrupted = this.#interrupted.aborted;
    this.hasCutLine = this.wasInterrupted && begun !== "";
    if (begun !== "" && !this.hasCutLine) yield [begun];
  }
}

/** Decodes the parts. A character may begin in one part and end in the next part. */
async function* textsOf(parts: AsyncIterable<Uint8Array>): AsyncGenerator<string> {
  let decoder: ReturnType<typeof decoderFor> | undefined;
  let head: Uint8Array = new Uint8Array(0);
  for await (const part of parts) {
    const bytes = decoder === undefined ? Buffer.concat([head, part]) : part;
    if (decoder === undefined && bytes.length < MARK_BYTES) head = bytes;
    else {
      decoder ??= decoderFor(bytes);
      yield decoder.decode(bytes, { stream: true });
    }
  }
  yield decoder?.decode() ?? decoderFor(head).decode(head);
}
