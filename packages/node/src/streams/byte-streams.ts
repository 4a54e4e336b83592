/**
 * Opens byte streams to other nodes, and serves the streams that they open. A stream begins with a request frame, which
 * the other node answers with a reply frame (docs/internals/protocol/messages.proto). `ByteStream` handles all later
 * frames.
 *
 * The node owns this object, and ends all streams with `drain`.
 */
import { AsyncLocalStorage } from "node:async_hooks";
import { isThenable, MeshError, type Share } from "@meshwork/base";
import { asError, readersOf } from "@meshwork/events/values";
import {
  decodeReply,
  decodeRequestOrCancel,
  encodeReply,
  encodeRequest,
  isReservedOperation,
  type RequestFrame,
} from "@meshwork/protocol";
import { ATTR, SPAN } from "@meshwork/telemetry";
import { type FramedWriter, type InboundStream, StreamTag } from "@meshwork/transport";
import { context, type Span, SpanKind, SpanStatusCode, trace } from "@opentelemetry/api";
import type { StreamHandler } from "../api/stream-types.js";
import type { Callee } from "../messages/calls.js";
import type { HandlerRunner, HandlerRunnerOptions, ReplyOutcome } from "../messages/handler-runner.js";
import { Handlers } from "../messages/handlers.js";
import { asMeshError } from "../messages/request-client.js";
import { NODE_PROBLEMS } from "../problem-table.js";
import { deadlineOf, within } from "../timers/shared-timer.js";
import type { CallLimits } from "../values/arguments.js";
import { codeOfReply, notOffered } from "../values/not-offered.js";
import { BUFFER_BYTES, ByteStream, isRefusal } from "./byte-stream.js";
import { OpenStreams } from "./open-streams.js";

const OPENING_ID = 1;
/**
 * The reduced buffer size that a stream gets if its peer has used up its share of buffer memory. Such a stream is
 * slower.
 */
const SMALL_BUFFER_BYTES = 32 * 1024;
/**
 * If the request that opens a stream has a body of up to this size, the body does not count towards the peer's memory
 * share.
 */
const SHORT_BODY_BYTES = 1024;
/** A stream is ended if its opening request has not arrived after this time. */
const OPENING_MS = 10_000;
/**
 * When a new connection to a peer replaces an old one, an endless stream may keep using the old connection for this
 * long. An endless stream (`isEndless`) is one that its caller reopens whenever it is lost. After this time, this node
 * aborts the stream, so that the caller reopens it on the new connection.
 */
const MOVE_MS = 10_000;
/** All streams that are skipped share this error, because creating errors is slow. */
const GIVEN_UP = new MeshError("MESH_E_TIMEOUT", "the caller has given up");

export class ByteStreams {
  readonly #options: HandlerRunnerOptions;
  readonly #runner: HandlerRunner;
  readonly #onOpened: (peerId: string) => void;
  readonly handlers = new Handlers<StreamHandler>("stream handlers");
  readonly #open = new OpenStreams();
  /**
   * The streams' signals are aborted in this async context, so that their listeners do not inherit the context of the
   * code that closes the node.
   */
  readonly #inOwnContext = AsyncLocalStorage.snapshot();
  #closing = false;

  /**
   * `runner` is the object that runs the handlers of ordinary requests. This class uses it to identify the caller of a
   * stream. `onOpened` is called when this node has opened a stream to a peer.
   */
  constructor(options: HandlerRunnerOptions, runner: HandlerRunner, onOpened: (peerId: string) => void = () => {}) {
    this.#options = options;
    this.#runner = runner;
    this.#onOpened = onOpened;
  }

  sizes(): Record<string, number> {
    return { byteStreams: this.#open.size, streamHandlers: this.handlers.size };
  }

  stats(): ReturnType<OpenStreams["stats"]> {
    return this.#open.stats();
  }

  /**
   * Resolves when the other node has accepted the stream. Set `isEndless` if the caller reopens the stream whenever it
   * is lost. Such a stream is ended after its connection is replaced, so that the old connection can close.
   */
  async open(
    entry: Callee,
    operation: string,
    { body, isEndless = false, ...limits }: CallLimits & { readonly body: Uint8Array; readonly isEndless?: boolean },
  ): Promise<ByteStream> {
    const { transport, telemetry } = this.#options;
    const deadline = deadlineOf({ operation, ...limits });
    const peer = { [ATTR.peerId]: entry.id, [ATTR.peerName]: entry.name };
    const attributes = { [ATTR.operation]: operation, [ATTR.stream]: true, ...peer };
    const name = isReservedOperation(operation) ? SPAN.systemSent : SPAN.messageSent;
    const span = telemetry.startSpan(name, { kind: SpanKind.CLIENT, attributes });
    const opening = transport.openBi(entry.id, StreamTag.stream);
    try {
      const channel = await within(deadline, opening, "no connection");
      const deadlineMs = Math.max(1, Math.ceil(deadline.atMs - performance.now()));
      const request = { requestId: OPENING_ID, operation, deadlineMs, body, ...telemetry.inject(span) };
      channel.send.tryWrite(encodeRequest(request));
      const answer = await within(deadline, channel.recv.next(), "no answer");
      if (answer === null) throw new MeshError("MESH_E_UNREACHABLE", `${entry.name} ended the stream`);
      const { outcome, message, errorCode } = decodeReply(answer);
      if (outcome !== "ok")
        throw new MeshError(
          codeOfReply(outcome, errorCode),
          `${operation} at ${entry.name}${message ? `: ${message}` : ""}`,
        );
      const isLinked = transport.peer(entry.id)?.linked !== undefined;
      const stream = new ByteStream({ ...channel, peer: entry.name, operation, isCaller: true, isLinked });
      this.#track(stream, entry.id, operation, "outbound", span);
      this.#onOpened(entry.id);
      if (isEndless) channel.onRetired(() => loseLater(stream));
      return stream;
    } catch (error) {
      // Close the stream even if it opens after the caller has given up.
      opening.then(({ send, recv }) => [send.reset(0), recv.stop(0)]).catch(() => {});
      const failure = asMeshError(error);
      span.setStatus({ code: SpanStatusCode.ERROR, message: failure.message });
      span.end();
      throw failure;
    }
  }

  #track(
    stream: ByteStream,
    peer: string,
    operation: string,
    direction: "inbound" | "outbound",
    span: Span,
    leave?: () => void,
  ): void {
    const release = this.#options.transport.hold(peer, "stream");
    // An `error` event without a listener would end the process. Add an empty listener, so that a handler need not
    // handle the loss of its peer.
    if (direction === "inbound") stream.on("error", () => {});
    this.#open.add(stream, { operation, peer, direction }, () => {
      release();
      leave?.();
      const { code = "ok" } = (stream.errored ?? {}) as { readonly code?: string };
      span.setAttribute(ATTR.bytes, stream.sentBytes + stream.receivedBytes);
      span.setAttribute(ATTR.outcome, code.replace("MESH_E_", "").toLowerCase());
      if (stream.errored !== null) span.setStatus({ code: SpanStatusCode.ERROR, message: stream.errored.message });
      span.end();
    });
  }

  accept(stream: InboundStream): void {
    // Open a new `Share` to count the byte stream's resources against the peer's limits. `stream.share` would not do:
    // it ends with the QUIC stream, but the byte stream's data can stay buffered for longer.
    const share = this.#options.transport.shares.open(stream.share.user);
    this.#accept(stream, share).catch(() => {
      share.close();
      // Close both directions, because the stream was lost or given up, or its opening request was malformed.
      stream.recv.stop(0);
      stream.send?.reset(0);
    });
  }

  async #accept(stream: InboundStream, share: Share): Promise<void> {
    const arrivedAtMs = performance.now();
    const opened = await this.#opened(stream);
    // If this node has refused the stream, stop its receiving side. A refused stream counts towards none of the peer's
    // limits, so the peer must not be able to keep it open.
    if (opened === undefined) return stream.recv.stop(0);
    const { handler, request, send } = opened;
    const { operation, body } = request;
    // A keeper that is behind with its streams catches up sooner if it skips those whose callers have given up.
    const checkDeadline = () => {
      if (isReservedOperation(operation) && performance.now() - arrivedAtMs > request.deadlineMs) throw GIVEN_UP;
    };
    checkDeadline();
    try {
      // The streams of meshwork's built-in operations have their own pool, so that they do not count towards the limit
      // on programs' streams.
      share.hold(isReservedOperation(operation) ? "topicStreams" : "byteStreams");
      // The body of the request that opened the stream stays in memory for as long as the stream is open.
      if (body.byteLength > SHORT_BODY_BYTES) share.hold("memory", body.byteLength);
    } catch (error) {
      share.close();
      await this.#refuse(send, { outcome: "overloaded", message: (error as MeshError).detail! });
      return stream.recv.stop(0);
    }
    await share.turn();
    checkDeadline();
    // Check that the caller is still connected. Without the connection, a handler could not learn the caller's type, or
    // whether the caller is a guest.
    const { transport } = this.#options;
    if (stream.peerId !== transport.id && !transport.isConnected(stream.peerId))
      throw new MeshError("MESH_E_PEER_LOST", operation);
    if (this.#closing) {
      share.close();
      await this.#refuse(send, { outcome: "refused", message: "the node is closing" });
      return stream.recv.stop(0);
    }
    // Do not await anything between sending this reply, which accepts the stream, and calling `#serve`, which registers
    // the stream. A closing node waits only for registered streams. If it began to close in between, it would cut off a
    // stream that it has already accepted.
    send.tryWrite(encodeReply({ requestId: OPENING_ID, outcome: "ok" }));
    await this.#serve(handler, stream, request, send, share);
  }

  /**
   * Reads the stream's opening request and finds its handler. If the stream must not be served, refuses it and returns
   * undefined.
   */
  async #opened({ peerId, recv, send, share }: InboundStream) {
    if (send === undefined) return void recv.stop(0);
    // A request that waits for this node's CPU time has arrived. Ending its stream would only make the caller repeat it.
    const giveUp: NodeJS.Timeout = setTimeout(
      () => (share.isWaiting ? giveUp.refresh() : recv.stop(0)),
      OPENING_MS,
    ).unref();
    const first = await recv.next().finally(() => clearTimeout(giveUp));
    const incoming = first === null ? undefined : decodeRequestOrCancel(first);
    if (incoming?.kind !== "request") return this.#refuse(send);
    const { request } = incoming;
    const { operation } = request;
    const refusal = this.#options.refusalOf(peerId, operation);
    if (refusal !== undefined) return this.#refuse(send, notOffered(refusal));
    const handler = this.handlers.get(operation);
    if (this.#closing) return this.#refuse(send, { outcome: "refused", message: "the node is closing" });
    if (handler === undefined) return this.#refuse(send, { outcome: "no_such_operation", message: operation });
    return { handler, request, send };
  }

  async #refuse(send: FramedWriter, why?: ReplyOutcome): Promise<undefined> {
    if (why !== undefined) await send.write(encodeReply({ requestId: OPENING_ID, notStarted: true, ...why }));
    await send.finish();
  }

  async #serve(
    handler: StreamHandler,
    inbound: InboundStream,
    request: RequestFrame,
    send: FramedWriter,
    share: Share,
  ): Promise<void> {
    const { peerId, recv } = inbound;
    const { telemetry, onFailed } = this.#options;
    const { operation } = request;
    const from = this.#runner.callerOf(peerId);
    const parent = telemetry.extract(request);
    const attributes = { [ATTR.operation]: operation, [ATTR.stream]: true, [ATTR.peerId]: peerId };
    const name = isReservedOperation(operation) ? SPAN.systemReceived : SPAN.messageReceived;
    const span = telemetry.startSpan(name, { kind: SpanKind.SERVER, attributes }, parent);
    const traced = trace.setSpan(parent, span);
    const buffers = share.tryHold("streamBuffers", 2 * BUFFER_BYTES);
    // Create the stream inside the tracing context of `span`. A stream's listeners run in the context in which the
    // stream was created.
    const stream = context.with(
      traced,
      () =>
        new ByteStream({
          send,
          recv,
          peer: from.name ?? peerId,
          operation,
          isCaller: false,
          isLinked: from.guest !== undefined,
          bufferBytes: buffers === undefined ? SMALL_BUFFER_BYTES : BUFFER_BYTES,
          onSourceFailed: (error) => fail(error),
        }),
    );
    const fail = (error: unknown) => {
      // If the handler threw only because its signal aborted, for example while the node closes, do not report a
      // failure of the handler.
      const { signal } = stream.interruption;
      if (signal.aborted && isAbort(error, signal)) stream.destroy(signal.reason);
      // Report the handler's error only if the stream is still intact. Otherwise the error is probably just a
      // consequence of the broken stream.
      if (!stream.destroyed && !isRefusal(error)) onFailed(operation, from, error);
      stream.destroy(asError(error));
    };
    this.#track(stream, peerId, operation, "inbound", span, () => share.close());
    try {
      const { body } = request;
      const incoming = {
        operation,
        from,
        body,
        signal: stream.interruption.signal,
        ...readersOf(body),
      };
      const handled = context.with(traced, () => handler(stream, incoming));
      // A handler that returns no promise must end the stream itself.
      if (!isThenable(handled)) return;
      await handled;
      await stream.endAfterSources();
      reportLateWrites(stream, operation, this.#options);
    } catch (error) {
      fail(error);
    }
  }

  /** `reason` says why the connection was closed. */
  peerLost(peerId: string, reason?: string): void {
    this.#open.peerLost(peerId, reason);
  }

  /**
   * Refuses new streams, and aborts the signals of open streams. Many handlers end their stream only when the signal
   * aborts.
   */
  refuse(): void {
    this.#closing = true;
    this.#inOwnContext(() => this.#open.interrupt());
  }

  /** Accepts no further streams, and waits up to `timeoutMs` for the open streams to end. */
  async drain(timeoutMs: number): Promise<void> {
    this.#closing = true;
    await this.#open.end(timeoutMs);
  }
}

function loseLater(stream: ByteStream): void {
  const timer = setTimeout(() => stream.lose("another connection has replaced this one"), MOVE_MS).unref();
  stream.once("close", () => clearTimeout(timer));
}

/**
 * Whether `error` was caused by the aborted signal. Some functions throw the signal's reason, and others throw their
 * own `AbortError`.
 */
function isAbort(error: unknown, signal: AbortSignal): boolean {
  return error === signal.reason || (error as { readonly name?: unknown } | undefined)?.name === "AbortError";
}

/**
 * Warns this node's operator if a handler writes after its stream has ended. The caller cannot be told, because it
 * already considers the stream complete.
 */
function reportLateWrites(stream: ByteStream, operation: string, { node, problems }: HandlerRunnerOptions): void {
  const { write, end } = stream;
  const reporting = (method: typeof write | typeof end) =>
    function (this: ByteStream, ...given: unknown[]): unknown {
      const why = `${node}: ${operation}: the handler wrote to its stream after its promise had resolved, so the caller missed it; await the work`;
      if (given.length > 0)
        problems.raise(NODE_PROBLEMS["late-stream-write"], operation, new MeshError("MESH_E_HANDLER_FAILED", why));
      return Reflect.apply(method, this, given);
    };
  Object.assign(stream, { write: reporting(write), end: reporting(end) });
}
