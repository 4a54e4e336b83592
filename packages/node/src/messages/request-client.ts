/**
 * Sends requests and matches the replies to their callers by request id.
 * - Small requests to a peer share one long-lived stream. A round trip then takes 0.2 ms, compared with 0.3 to 0.4 ms
 *   on a new stream.
 * - A request with a large body gets its own stream, so that it does not delay the small requests.
 * - If a caller gives up, a cancel frame is sent to the peer, and the request no longer counts as pending.
 *
 * The node owns this client. A request stays pending until its reply arrives, its deadline passes, it is cancelled, or
 * its stream is lost. A stream ends when the connection to its peer closes.
 */
import { AsyncLocalStorage } from "node:async_hooks";
import { MeshError, POOLS, shareOf } from "@meshwork/base";
import { textOf } from "@meshwork/events/values";
import { decodeReply, encodeCancel, encodeRequest, type ReplyFrame, type RequestFrame } from "@meshwork/protocol";
import { type BiChannel, StreamTag, type Transport } from "@meshwork/transport";
import { cancelled, type Deadline, deadlineOf, NO_REPLY, promiseWithin, within } from "../timers/shared-timer.js";
import { SHARED_STREAM_MAX_BODY_BYTES } from "./long-bodies.js";
import { ShortLived } from "./short-lived.js";

const MAX_PENDING_PER_PEER = 4_096;
/**
 * The most bytes of large requests that may be in flight to one peer. Further requests wait. The limit is half of the
 * memory that a peer allows this node to use, which leaves the peer room for the replies.
 */
const MAX_UPLOAD_BYTES = shareOf(POOLS.memory) / 2;
/**
 * A request with at least this timeout holds its connection open. The transport would otherwise close the connection
 * after 5 idle minutes, although a reply is pending.
 */
export const HELD_FROM_MS = 60_000;

interface Pending {
  readonly resolve: (reply: ReplyFrame) => void;
  readonly reject: (error: MeshError) => void;
}

type Writable<T> = { -readonly [K in keyof T]: T[K] };

export interface Exchange {
  readonly peerId: string;
  readonly operation: string;
  readonly body: Uint8Array;
  readonly traceparent?: string | undefined;
  readonly tracestate?: string | undefined;
  readonly timeoutMs: number;
  readonly signal: AbortSignal | undefined;
}

class RequestStream {
  readonly channel: BiChannel;
  readonly pending = new ShortLived<Pending>();
  #nextId = 1;
  #isRetired = false;
  closed = false;
  readonly #onEnd: () => void;

  constructor(channel: BiChannel, onEnd: () => void) {
    this.channel = channel;
    this.#onEnd = onEnd;
    void this.#read();
  }

  nextId(): number {
    const id = this.#nextId;
    this.#nextId = id >= 0xffff_ffff ? 1 : id + 1;
    return id;
  }

  async #read(): Promise<void> {
    let why = "the stream ended before a reply came";
    try {
      await this.channel.recv.each((frame) => {
        const reply = decodeReply(frame);
        // If the caller has already given up, there is no pending entry, and the reply is dropped.
        this.pending.take(reply.requestId)?.resolve(reply);
        return undefined;
      });
    } catch (error) {
      why = textOf(error);
      this.channel.recv.stop(0);
    }
    this.end(why);
  }

  /** Closes the stream once its pending requests have ended. Called when the stream's connection is being replaced. */
  retire(): void {
    this.#isRetired = true;
    this.settled();
  }

  /** Called when a request has ended. */
  settled(): void {
    if (this.#isRetired && this.pending.size === 0) this.channel.send.finish().catch(() => {});
  }

  end(why: string): void {
    if (this.closed) return;
    this.closed = true;
    this.#onEnd();
    // The pending requests were sent, so their handlers may have run.
    for (const pending of this.pending.all())
      pending.reject(new MeshError("MESH_E_UNREACHABLE", why, { mayHaveRun: true }));
  }
}

export class RequestClient {
  readonly #transport: Transport;
  /**
   * The shared stream to each peer, or a promise while the stream is being opened. The promise is then replaced by the
   * stream, so that later requests avoid an `await`.
   */
  readonly #shared = new Map<string, RequestStream | Promise<RequestStream>>();
  /**
   * Runs a function in the async context in which this object was created. A stream that many requests share is opened
   * this way, so that it does not retain the AsyncLocalStorage of its first request.
   */
  readonly #inOwnContext = AsyncLocalStorage.snapshot();
  /**
   * `#opening` counts the requests that wait for their stream to open, and `#pending` counts those that wait for a
   * reply.
   */
  #opening = 0;
  #pending = 0;
  readonly #uploads = new Uploads();
  /** Requests that were not sent because too many were pending. */
  refused = 0;

  constructor(transport: Transport) {
    this.#transport = transport;
  }

  sizes(): Record<string, number> {
    return { requestStreams: this.#shared.size, requestsPending: this.#opening + this.#pending };
  }

  /**
   * Sends a request, and resolves with the peer's reply, even if the reply reports an error. Throws or rejects with
   * MESH_E_TIMEOUT, MESH_E_CANCELLED, MESH_E_UNREACHABLE or MESH_E_OVERLOADED.
   */
  exchange(exchange: Exchange): Promise<ReplyFrame> {
    const deadline = deadlineOf(exchange);
    const { peerId, body } = exchange;
    if (body.byteLength > SHARED_STREAM_MAX_BODY_BYTES) {
      const { turn, end } = this.#uploads.begin(peerId, body.byteLength);
      const opening = turn.then(() => this.#open(peerId));
      return this.#sendOnceOpen(opening, true, exchange, deadline).finally(end);
    }
    const stream = this.#sharedStream(peerId);
    return stream instanceof RequestStream
      ? this.#send(stream, exchange, deadline)
      : this.#sendOnceOpen(stream, false, exchange, deadline);
  }

  async #sendOnceOpen(
    opening: Promise<RequestStream>,
    own: boolean,
    exchange: Exchange,
    deadline: Deadline,
  ): Promise<ReplyFrame> {
    this.#opening++;
    try {
      const stream = await within(deadline, opening, "no connection").finally(() => this.#opening--);
      return await this.#send(stream, exchange, deadline);
    } finally {
      // The stream may open only after the request has timed out or was cancelled. It must be closed even then.
      if (own) opening.then((stream) => stream.channel.send.finish()).catch(() => {});
    }
  }

  #sharedStream(peerId: string): RequestStream | Promise<RequestStream> {
    const existing = this.#shared.get(peerId);
    if (existing !== undefined) return existing;
    const opening = this.#inOwnContext(() => this.#open(peerId, () => forget()));
    let shared: RequestStream | Promise<RequestStream> = opening;
    this.#shared.set(peerId, shared);
    const forget = () => {
      if (this.#shared.get(peerId) === shared) this.#shared.delete(peerId);
    };
    opening.then((stream) => {
      if (this.#shared.get(peerId) === shared) this.#shared.set(peerId, stream);
      shared = stream;
      // When the connection to the peer is being replaced, running requests finish on the old stream. The next request
      // opens a new stream.
      stream.channel.onRetired(() => {
        forget();
        // `retire` closes the stream as soon as no request is pending. Call it only in the next turn of the event loop,
        // because the request for which the stream was opened may not have been sent yet.
        setImmediate(() => stream.retire());
      });
    }, forget);
    return opening;
  }

  async #open(peerId: string, onEnd: () => void = () => {}): Promise<RequestStream> {
    return new RequestStream(await this.#transport.openBi(peerId, StreamTag.request), onEnd);
  }

  #send(stream: RequestStream, exchange: Exchange, deadline: Deadline): Promise<ReplyFrame> {
    if (deadline.signal?.aborted) throw cancelled(exchange.operation, deadline.signal);
    if (stream.closed) throw new MeshError("MESH_E_UNREACHABLE", "the stream closed");
    if (stream.pending.size >= MAX_PENDING_PER_PEER) {
      this.refused += 1;
      throw new MeshError("MESH_E_OVERLOADED", `${MAX_PENDING_PER_PEER} requests to this peer are pending`);
    }
    const requestId = stream.nextId();
    const deadlineMs = Math.max(1, Math.ceil(deadline.atMs - performance.now()));
    const { operation, body, traceparent, tracestate } = exchange;
    // The fields are set one by one, because spread syntax is slow. It would account for a tenth of a request's time.
    const request: Writable<RequestFrame> = { requestId, operation, deadlineMs, body };
    if (traceparent !== undefined) request.traceparent = traceparent;
    if (tracestate !== undefined) request.tracestate = tracestate;
    const frame = encodeRequest(request);
    this.#pending++;
    const release = deadlineMs >= HELD_FROM_MS ? this.#transport.hold(exchange.peerId, "request") : undefined;
    return promiseWithin(
      deadline,
      NO_REPLY,
      (resolve, reject) => {
        stream.pending.add(requestId, { resolve, reject });
        stream.channel.send.tryWrite(frame, (error) => stream.pending.take(requestId)?.reject(asMeshError(error)));
      },
      () => {
        this.#pending--;
        release?.();
        // If the request is still pending, the caller has timed out or aborted, so tell the peer to cancel it.
        if (stream.pending.take(requestId) !== undefined) stream.channel.send.tryWrite(encodeCancel(requestId));
        stream.settled();
      },
    );
  }
}

export function asMeshError(error: unknown): MeshError {
  if (error instanceof MeshError) return error;
  return new MeshError("MESH_E_UNREACHABLE", textOf(error), { cause: error });
}

interface Upload {
  readonly bytes: number;
  readonly start: () => void;
}

interface Peer {
  bytes: number;
  readonly waiting: Set<Upload>;
  readonly started: Set<Upload>;
}

/**
 * Queues large requests, so that at most `MAX_UPLOAD_BYTES` are in flight to one peer. The peer would otherwise refuse
 * requests that exceed its memory limit (running-handlers.ts).
 *
 * `RequestClient` owns this queue. An entry is removed when its request ends, whether or not the request was sent.
 */
class Uploads {
  readonly #peers = new Map<string, Peer>();

  /**
   * Queues a large request. `turn` resolves when the request may be sent. Call `end` when the request is over, even if
   * it was never sent.
   */
  begin(peerId: string, bytes: number): { readonly turn: Promise<void>; readonly end: () => void } {
    const peer = this.#peers.get(peerId) ?? { bytes: 0, waiting: new Set(), started: new Set() };
    this.#peers.set(peerId, peer);
    let start = () => {};
    const turn = new Promise<void>((resolve) => {
      start = resolve;
    });
    const upload: Upload = { bytes, start };
    peer.waiting.add(upload);
    startNext(peer);
    const end = () => {
      peer.waiting.delete(upload);
      if (peer.started.delete(upload)) peer.bytes -= bytes;
      startNext(peer);
      if (peer.waiting.size + peer.started.size === 0 && this.#peers.get(peerId) === peer) this.#peers.delete(peerId);
    };
    return { turn, end };
  }
}

/**
 * Starts the peer's queued large requests in order of arrival, as long as the bytes in flight stay within
 * `MAX_UPLOAD_BYTES`.
 */
function startNext(peer: Peer): void {
  for (const upload of peer.waiting) {
    if (peer.bytes + upload.bytes > MAX_UPLOAD_BYTES) return;
    peer.waiting.delete(upload);
    peer.started.add(upload);
    peer.bytes += upload.bytes;
    upload.start();
  }
}
