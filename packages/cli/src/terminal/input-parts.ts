/** Reads a pipe, a terminal or a file in chunks, for commands whose input may never end. */
import type { Readable } from "node:stream";

/**
 * Yields the bytes of a stream as they arrive. When `stop` aborts, the generator closes the stream and yields the bytes
 * that are still in the stream's buffer. The stream's own iterator would drop these bytes.
 */
export async function* partsOf(input: Readable, stop: AbortSignal): AsyncGenerator<Uint8Array, undefined> {
  let rest: Uint8Array | null = null;
  let wake = () => {};
  const close = () => {
    rest = input.read();
    input.destroy();
    wake();
  };
  for (const event of ["readable", "end", "error"]) input.on(event, () => wake());
  stop.addEventListener("abort", close);
  try {
    while (!stop.aborted && !input.readableEnded) {
      if (input.errored !== null) throw input.errored;
      const part: Uint8Array | null = input.read();
      if (part !== null) yield part;
      else
        await new Promise<void>((resolve) => {
          wake = resolve;
        });
    }
    if (rest !== null) yield rest;
  } finally {
    stop.removeEventListener("abort", close);
    input.destroy();
  }
}
