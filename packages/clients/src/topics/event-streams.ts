/**
 * The open event streams of HTTP clients. One timer sends heartbeats on all streams. The same timer ends a stream if
 * its client has stopped reading or has lost its right to read.
 *
 * `HttpService` owns this collection, and the pool `httpStreams` limits its size. Each stream holds at most its
 * connection's buffer plus the events of one write.
 */

import { once } from "node:events";
import type { ServerResponse } from "node:http";
import { every, MeshError, pollUntil } from "@meshwork/base";
import type { HostClock } from "@meshwork/events";
import type { Position } from "@meshwork/log";
import { CLIENT_LEFT } from "../errors.js";
import { COMMON_HEADERS } from "../http/answer.js";
import { cancelAtHalfClose } from "../http/half-close.js";
import type { Exchange } from "../http/route.js";
import { type Format, framed, HEARTBEAT, MEDIA_TYPES } from "./event-lines.js";

const HEARTBEAT_MS = 15_000;
/** A client that reads nothing for this long is disconnected, because it has gone or hangs. */
export const STUCK_MS = 120_000;
/**
 * When a client has accepted no data for this long, the node frees the events that it has loaded in advance for that
 * client. It loads them again when the client continues.
 */
const PATIENCE_MS = 2_000;

export interface StreamInfo {
  /**
   * A "live" stream keeps waiting for new events. An "export" stream ends at the newest stored event. A "group" stream
   * delivers jobs to a worker, and ends when that worker has left its group.
   */
  readonly kind: "live" | "export" | "group";
  readonly topic: string;
  /** The stream's named reader, as `<client>/<name>`. */
  readonly reader: string | undefined;
  readonly mayGoOn: () => boolean;
  /** Returns whether the stream's named reader has confirmed this event. */
  readonly hasConfirmed?: ((event: Position) => boolean) | undefined;
}

type StreamExchange = Pick<Exchange, "response" | "share" | "onWritten">;

export class EventStream {
  readonly info: StreamInfo;
  readonly #clock: HostClock;
  readonly #response: ServerResponse;
  readonly #onWritten: () => void;
  readonly format: Format;
  readonly #stop = new AbortController();
  /** The time since which the response has been waiting to drain. */
  #stuckSinceMs: number | undefined;
  #isQuiet = true;
  events = 0;
  /** If the stream has a named reader, this position holds only the last event that the stream has sent. */
  lastEvent: Position | undefined;
  #taken: Promise<void> = Promise.resolve();

  constructor(clock: HostClock, info: StreamInfo, { response, onWritten }: StreamExchange, format: Format) {
    this.#clock = clock;
    this.#onWritten = onWritten;
    this.info = info;
    this.#response = response;
    this.format = format;
    response.once("close", () => this.#stop.abort(CLIENT_LEFT));
    // Ignore errors: they mean that the client has disconnected, which the `close` listener handles.
    response.on("error", () => {});
  }

  /** Aborts when the client has disconnected, or when `end` stops the stream. */
  get signal(): AbortSignal {
    return this.#stop.signal;
  }

  /** Whether `frame` uses the position of an event. */
  get hasIds(): boolean {
    return this.format === "sse";
  }

  frame(json: string, position: string | undefined): string {
    return framed(json, this.format, position);
  }

  /** Resolves when the response's write buffer has drained, or the client has disconnected. */
  taken(): Promise<void> {
    return this.#taken;
  }

  begin(): void {
    if (this.#response.headersSent) return;
    // Turn off buffering in proxies, which would delay live events.
    const headers = { ...COMMON_HEADERS, "content-type": MEDIA_TYPES[this.format], "x-accel-buffering": "no" };
    this.#response.writeHead(200, headers);
    this.#response.flushHeaders();
  }

  /**
   * Writes to the stream. Resolves with false if the client is slow. The caller must then await `taken()`,
   * which resolves when the write buffer has drained.
   */
  async write(text: string): Promise<boolean> {
    if (this.#response.writableEnded) return true;
    this.begin();
    this.#isQuiet = false;
    // Write a Buffer, because Node.js would scan a string twice: to count its bytes, and to encode it.
    const hasRoom = this.#response.write(Buffer.from(text));
    this.#onWritten();
    if (hasRoom) return true;
    // Several writers can wait for one drain, and a further write must not put off the time limit.
    if (this.#stuckSinceMs === undefined)
      this.#taken = once(this.#response, "drain", { signal: this.signal }).then(
        () => {
          this.#stuckSinceMs = undefined;
        },
        () => {},
      );
    this.#stuckSinceMs ??= this.#clock.nowMs();
    let cancelTimer = () => {};
    const late = new Promise<boolean>((resolve) => {
      cancelTimer = this.#clock.inBackground(PATIENCE_MS, () => resolve(false));
    });
    return Promise.race([this.#taken.then(() => true), late]).finally(cancelTimer);
  }

  /** Stops the stream, because another program has taken over its named reader or the node is closing. */
  end(): void {
    this.#stop.abort(new MeshError("MESH_E_CLOSED", "the node is closing, or another program reads with this name"));
  }

  /**
   * Ends the response. Throws instead if the stream is an export (a read that is not live) and was aborted, because a
   * clean end would make the export look complete.
   */
  finish(): void {
    if (this.info.kind === "export") this.signal.throwIfAborted();
    this.begin();
    this.#response.end();
  }

  /**
   * Sends a heartbeat, or disconnects a client that has stopped reading or is no longer allowed to read. Call this
   * every `HEARTBEAT_MS`.
   */
  beat(nowMs: number): void {
    // A client can also stop reading after the node has ended the response, while the last bytes are still unsent.
    if (this.#response.writableEnded) this.#stuckSinceMs ??= nowMs;
    const isStuck = this.#stuckSinceMs !== undefined && nowMs - this.#stuckSinceMs > STUCK_MS;
    if (isStuck || !this.info.mayGoOn()) this.#response.destroy();
    else if (this.#isQuiet && this.#response.headersSent && !this.#response.writableEnded)
      this.#response.write(HEARTBEAT[this.format]);
    this.#isQuiet = true;
  }
}

export class EventStreams {
  readonly #clock: HostClock;
  readonly #streams = new Set<EventStream>();
  #isDraining = false;
  #stopBeating: (() => void) | undefined;

  constructor(clock: HostClock) {
    this.#clock = clock;
  }

  get size(): number {
    return this.#streams.size;
  }

  /** Opens and registers a stream. Throws MESH_E_OVERLOADED or MESH_E_CLOSED. */
  open(info: StreamInfo, exchange: StreamExchange, format: Format): EventStream {
    const { response, share } = exchange;
    // Refuse new streams while the node closes. A browser's live stream is accepted and ended at once instead, because
    // `EventSource` reconnects after a clean end but gives up after an error.
    if (this.#isDraining && !(format === "sse" && info.kind === "live"))
      throw new MeshError("MESH_E_CLOSED", "the node is closing");
    if (info.kind !== "export") cancelAtHalfClose(response);
    share.hold("httpStreams");
    // End the named reader's earlier stream, whose connection may have died unnoticed. Otherwise two streams would
    // deliver events for the same reader.
    if (info.reader !== undefined)
      for (const stream of this.#streams)
        if (stream.info.reader === info.reader && stream.info.topic === info.topic) stream.end();
    const stream = new EventStream(this.#clock, info, exchange, format);
    this.#streams.add(stream);
    if (this.#isDraining) stream.end();
    response.once("close", () => {
      this.#streams.delete(stream);
      if (this.#streams.size > 0) return;
      this.#stopBeating?.();
      this.#stopBeating = undefined;
    });
    this.#stopBeating ??= every(this.#clock, HEARTBEAT_MS, () => {
      const nowMs = this.#clock.nowMs();
      for (const each of this.#streams) each.beat(nowMs);
    });
    return stream;
  }

  get #hasExports(): boolean {
    return [...this.#streams].some(({ info }) => info.kind === "export");
  }

  /**
   * Ends the live streams. Waits up to `drainMs` until the exports (reads that are not live) have finished, and until
   * the named readers of all these streams have confirmed their events.
   */
  async drain(drainMs: number): Promise<void> {
    this.#isDraining = true;
    const open = [...this.#streams];
    for (const stream of open) if (stream.info.kind === "live") stream.end();
    const isConfirmed = ({ info, lastEvent }: EventStream) => lastEvent === undefined || info.hasConfirmed!(lastEvent);
    await pollUntil(this.#clock, drainMs, () => !this.#hasExports && open.every(isConfirmed));
  }

  close(): void {
    this.#stopBeating?.();
    for (const stream of this.#streams) {
      stream.end();
      // End a live response without waiting for its read. On a slow disk, the read can outlast the time after which the
      // server destroys all connections, and the client would see a broken stream.
      if (stream.info.kind === "live") stream.finish();
    }
  }
}
