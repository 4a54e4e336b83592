/**
 * Tracks the open byte streams, for the node's stats and for its shutdown. `ByteStreams` owns this object. An entry is
 * removed when its stream closes.
 */
import { MeshError } from "@meshwork/base";
import type { StreamStats } from "../api/stream-types.js";
import { RateWindow } from "../stats/rate-window.js";
import type { ByteStream } from "./byte-stream.js";

const MAX_SHOWN = 32;
const RATE_MS = 5_000;

interface About {
  readonly operation: string;
  readonly peer: string;
  readonly direction: StreamStats["direction"];
}

interface Open extends About {
  readonly number: number;
  readonly stream: ByteStream;
  readonly sinceMs: number;
  readonly rate: RateWindow;
}

export class OpenStreams {
  readonly #open = new Map<ByteStream, Open>();
  #count = 0;
  #onClosed = () => {};

  get size(): number {
    return this.#open.size;
  }

  /**
   * Tracks a stream until it closes, and then calls `onClosed`. The callback saves the caller from adding a second
   * `close` listener. Listeners are scarce: Node.js warns if a stream has more than ten, and programs add their own.
   */
  add(stream: ByteStream, about: About, onClosed: () => void): void {
    const sinceMs = performance.now();
    this.#open.set(stream, {
      ...about,
      number: ++this.#count,
      stream,
      sinceMs,
      rate: new RateWindow(sinceMs, RATE_MS),
    });
    stream.once("close", () => {
      this.#open.delete(stream);
      onClosed();
      this.#onClosed();
    });
  }

  /** Returns the stats of the newest streams, keyed by stream number. */
  stats(): Record<string, StreamStats> {
    const nowMs = performance.now();
    const shown = [...this.#open.values()].slice(-MAX_SHOWN).map(({ number, stream, sinceMs, rate, ...about }) => {
      const { sentBytes, receivedBytes } = stream;
      const bytesPerSecond = rate.sample(nowMs, sentBytes + receivedBytes) / 60;
      return [
        String(number),
        { ...about, sentBytes, receivedBytes, bytesPerSecond, ageMs: Math.round(nowMs - sinceMs) },
      ];
    });
    return Object.fromEntries(shown);
  }

  /** Destroys a lost peer's streams, because a stream that is not being read would not notice the loss. */
  peerLost(peerId: string, reason?: string): void {
    const why = `${peerId} no longer admits this node`;
    const cause = reason === "notAdmitted" ? new MeshError("MESH_E_NOT_ADMITTED", why) : undefined;
    for (const { peer, stream } of this.#open.values()) if (peer === peerId) stream.lose("the connection ended", cause);
  }

  /** Tells the handlers of all open streams that the node is closing. */
  interrupt(): void {
    for (const { stream } of this.#open.values())
      stream.interruption.abort(new MeshError("MESH_E_CLOSED", "the node is closing"));
  }

  /**
   * Waits up to `timeoutMs` for streams to end, and then destroys the streams that are still open. It does not wait for
   * outbound streams that the program has not ended.
   */
  async end(timeoutMs: number): Promise<void> {
    const isBusy = ({ direction, stream }: Open) => direction === "inbound" || stream.writableEnded;
    await new Promise<void>((resolve) => {
      const timer = setTimeout(resolve, timeoutMs);
      this.#onClosed = () => {
        if ([...this.#open.values()].some(isBusy)) return;
        clearTimeout(timer);
        resolve();
      };
      this.#onClosed();
    });
    for (const { stream } of this.#open.values()) {
      // The program is closing its node on purpose. Add a listener, so that the error from `destroy` below does not end
      // the process as an unhandled error.
      stream.on("error", () => {});
      stream.destroy(new MeshError("MESH_E_CLOSED", "the node is closing"));
    }
  }
}
