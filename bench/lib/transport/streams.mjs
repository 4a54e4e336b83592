/**
 * Implements requests and bulk transfers over plain streams, for libraries that have no request API. The server echoes
 * each request, so replies arrive in order. In a bulk transfer, the server confirms each chunk with one byte.
 */
import { CHUNK_BYTES, REQUEST_BYTES } from "./sizes.mjs";

/**
 * Returns a function to call with the number of bytes that have just arrived. That function confirms each complete
 * chunk by passing one byte to `send`.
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
 * Creates the client. `writeEcho` and `writeBulk` send bytes, and return a promise if their stream is full. The caller
 * must call `onEcho` and `onConfirmed` with the number of bytes that have arrived on each stream.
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
