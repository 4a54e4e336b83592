/** Defines the public types for byte streams between two nodes. */
import type { Duplex } from "node:stream";
import type { IncomingRequest } from "./handler-types.js";

export interface IncomingStream {
  /** The operation that the peer passed to `openStream`. It selects the stream's handler. */
  readonly operation: string;
  /** The bytes of the `body` that the peer passed to `openStream`, such as the name of a file. */
  readonly body: Uint8Array;
  /** Returns the body as a string, decoded from UTF-8. */
  text(): string;
  /** Parses the body as JSON. */
  json<T = unknown>(): T;
  /** The node that opened the stream. The connection authenticates its `id`. See `IncomingRequest.from`. */
  readonly from: IncomingRequest["from"];
  /**
   * This signal aborts when the stream breaks, or as soon as this node begins to close. The node's option `drainMs`
   * says how long a closing node waits for the handler to end the stream.
   */
  readonly signal: AbortSignal;
}

export interface OpenStreamOptions {
  /** The time limit for opening the stream. It does not apply to the open stream. Default: 5,000. */
  readonly timeoutMs?: number;
  /**
   * Aborting this signal cancels the attempt to open the stream. It has no effect once the stream is open. Default:
   * none.
   */
  readonly signal?: AbortSignal;
  /** A string, bytes or any JSON value for the other node's handler, such as the name of a file. Default: none. */
  readonly body?: unknown;
}

/**
 * Serves a byte stream. If the handler returns a promise, the stream ends once the promise has resolved and all sources
 * that you piped into the stream have ended. If the handler returns no promise, your code has to end the stream itself.
 * If the handler or a piped source fails, the other node's stream fails with MESH_E_HANDLER_FAILED.
 */
export type StreamHandler = (stream: Duplex, incoming: IncomingStream) => unknown;

/** The statistics of an open byte stream. */
export interface StreamStats {
  readonly operation: string;
  /** Id of the other node. */
  readonly peer: string;
  /** The direction is `outbound` if this node opened the stream, and `inbound` if the peer opened it. */
  readonly direction: "inbound" | "outbound";
  readonly sentBytes: number;
  readonly receivedBytes: number;
  /**
   * The throughput of both directions together. If you poll the statistics continuously, this is the average of the
   * last 5 to 10 s.
   */
  readonly bytesPerSecond: number;
  readonly ageMs: number;
}
