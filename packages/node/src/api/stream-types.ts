/** Byte streams between two nodes, as programs see them. */
import type { Duplex } from "node:stream";
import type { IncomingRequest } from "./handler-types.js";

export interface IncomingStream {
  /** The name under which the peer opened the stream. */
  readonly operation: string;
  /** What the peer sent along: text, bytes or JSON, such as the name of a file. */
  readonly body: Uint8Array;
  text(): string;
  json<T = unknown>(): T;
  /** The peer. The connection proves its `id`. See `IncomingRequest.from`. */
  readonly from: IncomingRequest["from"];
  /** Aborts when the stream breaks, and as soon as this node begins to close. The handler then has `drainMs` to end the stream. */
  readonly signal: AbortSignal;
}

export interface OpenStreamOptions {
  /** Limits only the opening. Default 5,000. */
  readonly timeoutMs?: number;
  /** Cancels only the opening. */
  readonly signal?: AbortSignal;
  /** For the other node's handler: text, bytes or any JSON value, such as the name of a file. */
  readonly body?: unknown;
}

/**
 * Serves a byte stream. If it returns a promise, the stream ends with that, or later with what is still piped into it. Otherwise the program ends the
 * stream. If the handler or a piped source fails, the peer's end fails with MESH_E_HANDLER_FAILED.
 */
export type StreamHandler = (stream: Duplex, incoming: IncomingStream) => unknown;

/** A byte stream that is open now. */
export interface StreamStats {
  readonly operation: string;
  /** Id of the other node. */
  readonly peer: string;
  /** Which of the two opened it. */
  readonly direction: "inbound" | "outbound";
  readonly sentBytes: number;
  readonly receivedBytes: number;
  /** In both directions, over the last seconds. */
  readonly bytesPerSecond: number;
  readonly ageMs: number;
}
