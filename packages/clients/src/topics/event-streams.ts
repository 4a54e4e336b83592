/**
 * The streams of events that clients read now. One timer tells all of them that they live, and ends those whose client reads nothing any more or may no longer
 * read.
 *
 * Owner: the routes of topics. Bound: the pool `httpStreams`, and of each no more than the connection takes plus one portion.
 */

import { once } from "node:events";
import type { ServerResponse } from "node:http";
import { MeshError } from "@meshwork/protocol";
import { CLIENT_LEFT } from "../errors.js";
import { COMMON_HEADERS } from "../http/answer.js";
import { cancelAtHalfClose } from "../http/half-close.js";
import type { Exchange } from "../http/route.js";
import { type Format, HEARTBEAT, MEDIA_TYPES } from "./event-lines.js";

const HEARTBEAT_MS = 15_000;
/** A client that reads nothing for so long has gone, or hangs. */
export const STUCK_MS = 120_000;
/** After this time, the node keeps nothing ready for a slow client. */
const PATIENCE_MS = 2_000;

export interface StreamInfo {
  /** An export ends with the newest event, and the stream of a group's program when the program has left. */
  readonly kind: "live" | "export" | "group";
  readonly topic: string;
  /** `<client>/<name>` of the reader that goes on after a restart. */
  readonly reader: string | undefined;
  readonly mayGoOn: () => boolean;
}

type StreamExchange = Pick<Exchange, "response" | "share" | "onWritten">;

export class EventStream {
  readonly info: StreamInfo;
  readonly #response: ServerResponse;
  readonly #onWritten: () => void;
  readonly format: Format;
  readonly #stop = new AbortController();
  /** Since when the client has not taken what it was sent. */
  #stuckSinceMs: number | undefined;
  #isQuiet = true;
  events = 0;
  /** Resolves when the client has taken what it was sent, or has gone. */
  taken: Promise<void> = Promise.resolve();

  constructor(info: StreamInfo, { response, onWritten }: StreamExchange, format: Format) {
    this.#onWritten = onWritten;
    this.info = info;
    this.#response = response;
    this.format = format;
    response.once("close", () => this.#stop.abort(CLIENT_LEFT));
    // The client has gone; `close` follows.
    response.on("error", () => {});
  }

  /** Aborts when the client has gone. */
  get signal(): AbortSignal {
    return this.#stop.signal;
  }

  begin(): void {
    if (this.#response.headersSent) return;
    // A proxy that gathers the answer would hold back live events.
    const headers = { ...COMMON_HEADERS, "content-type": MEDIA_TYPES[this.format], "x-accel-buffering": "no" };
    this.#response.writeHead(200, headers);
    this.#response.flushHeaders();
  }

  /** Resolves with whether the client takes more soon. Otherwise wait for `taken`. */
  async write(text: string): Promise<boolean> {
    this.begin();
    this.#isQuiet = false;
    // Node would go through a string twice: to count its bytes, and to encode it.
    const hasRoom = this.#response.write(Buffer.from(text));
    this.#onWritten();
    if (hasRoom) return true;
    this.#stuckSinceMs = performance.now();
    this.taken = once(this.#response, "drain", { signal: this.signal }).then(
      () => {
        this.#stuckSinceMs = undefined;
      },
      () => {},
    );
    let timer: NodeJS.Timeout | undefined;
    const late = new Promise<boolean>((resolve) => {
      timer = setTimeout(() => resolve(false), PATIENCE_MS).unref();
    });
    return Promise.race([this.taken.then(() => true), late]).finally(() => clearTimeout(timer));
  }

  /** Another program reads for the client, or the node closes. */
  end(): void {
    this.#stop.abort(new MeshError("MESH_E_CLOSED", "the node is closing, or another program reads with this name"));
  }

  /** An export that was stopped breaks its connection, because a proper end would make it look complete. */
  finish(): void {
    if (this.info.kind === "export") this.signal.throwIfAborted();
    this.begin();
    this.#response.end();
  }

  /** To be called each `HEARTBEAT_MS`. */
  beat(nowMs: number): void {
    // Another program has taken over, or the last event is on its way.
    if (this.#response.writableEnded) this.#stuckSinceMs ??= nowMs;
    const isStuck = this.#stuckSinceMs !== undefined && nowMs - this.#stuckSinceMs > STUCK_MS;
    if (isStuck || !this.info.mayGoOn()) this.#response.destroy();
    else if (this.#isQuiet && this.#response.headersSent && !this.#response.writableEnded)
      this.#response.write(HEARTBEAT[this.format]);
    this.#isQuiet = true;
  }
}

export class EventStreams {
  readonly #streams = new Set<EventStream>();
  #isDraining = false;
  #onEmpty = () => {};
  #timer: NodeJS.Timeout | undefined;

  get size(): number {
    return this.#streams.size;
  }

  /** Throws MESH_E_OVERLOADED or MESH_E_CLOSED. */
  open(info: StreamInfo, exchange: StreamExchange, format: Format): EventStream {
    const { response, share } = exchange;
    // A browser gives up after an error, but connects again after a stream that has ended.
    if (this.#isDraining && !(format === "sse" && info.kind === "live"))
      throw new MeshError("MESH_E_CLOSED", "the node is closing");
    if (info.kind !== "export") cancelAtHalfClose(response);
    share.hold("httpStreams");
    // Otherwise a program that has lost its connection unnoticed would share its events with its successor.
    if (info.reader !== undefined)
      for (const stream of this.#streams)
        if (stream.info.reader === info.reader && stream.info.topic === info.topic) stream.end();
    const stream = new EventStream(info, exchange, format);
    this.#streams.add(stream);
    if (this.#isDraining) stream.end();
    response.once("close", () => {
      this.#streams.delete(stream);
      if (this.#isDraining && !this.#hasExports) this.#onEmpty();
      if (this.#streams.size > 0) return;
      clearInterval(this.#timer);
      this.#timer = undefined;
    });
    this.#timer ??= setInterval(() => {
      const nowMs = performance.now();
      for (const each of this.#streams) each.beat(nowMs);
    }, HEARTBEAT_MS).unref();
    return stream;
  }

  get #hasExports(): boolean {
    return [...this.#streams].some(({ info }) => info.kind === "export");
  }

  /** Ends the live streams, and waits for the exports. */
  async drain(drainMs: number): Promise<void> {
    this.#isDraining = true;
    for (const stream of this.#streams) if (stream.info.kind === "live") stream.end();
    if (!this.#hasExports) return;
    let timer: NodeJS.Timeout | undefined;
    await new Promise<void>((resolve) => {
      this.#onEmpty = resolve;
      timer = setTimeout(resolve, drainMs);
    });
    clearTimeout(timer);
  }

  close(): void {
    clearInterval(this.#timer);
    for (const stream of this.#streams) stream.end();
  }
}
