/**
 * Implements requests and bulk transfers over plain streams, for libraries that have no request API. The server echoes
 * each request, so replies arrive in order. In a bulk transfer, the server confirms each chunk with one byte.
 */
import { CHUNK_BYTES, REQUEST_BYTES } from "./sizes.mjs";

/**
 * Returns a function to call with the number of bytes that have just arrived. For every `CHUNK_BYTES` bytes received,
 * that function passes one byte to `send` as a confirmation.
 */
export function confirmChunks(send) {
  let open = 0;
  return (count) => {
    open += count;
    const chunks = Math.floor(open / CHUNK_BYTES);
    open -= chunks * CHUNK_BYTES;
    if (chunks > 0) send(new Uint8Array(chunks));
  };
}

/**
 * Creates the benchmark's client, which uses one stream for requests and one for bulk data. `writeEcho` writes to the
 * request stream, and `writeBulk` to the bulk stream. Each returns a promise if its stream is full. When bytes arrive,
 * pass their number to the client's `onEcho` for the request stream, or to `onConfirmed` for the bulk stream.
 */
export function streamClient({ writeEcho, writeBulk }) {
  const waiting = [];
  let replyBytes = 0;
  let unconfirmed = 0;
  let onAllConfirmed = () => {};
  return {
    onEcho(count) {
      replyBytes += count;
      for (; replyBytes >= REQUEST_BYTES; replyBytes -= REQUEST_BYTES) waiting.shift()();
    },
    onConfirmed(count) {
      unconfirmed -= count;
      if (unconfirmed === 0) onAllConfirmed();
    },
    request: (body) =>
      new Promise((resolve) => {
        waiting.push(resolve);
        writeEcho(body);
      }),
    send(chunk) {
      unconfirmed += 1;
      return writeBulk(chunk);
    },
    async untilReceived() {
      if (unconfirmed > 0) await new Promise((resolve) => (onAllConfirmed = resolve));
    },
  };
}
