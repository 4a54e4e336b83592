/**
 * Calls other nodes by their ids. This class checks the arguments, opens the caller's tracing span, sends the trace
 * context, and turns failures into typed errors. The spans of the caller and of the called node belong to one trace,
 * even across processes and meshes.
 */

import { MeshError } from "@meshwork/base";
import { readersOf } from "@meshwork/events/values";
import { encodeOneWay, type ReplyFrame } from "@meshwork/protocol";
import { ATTR, SPAN, type Telemetry } from "@meshwork/telemetry";
import type { Transport } from "@meshwork/transport";
import { type Attributes, type Span, SpanKind, SpanStatusCode } from "@opentelemetry/api";
import type { NetworkPath, Reply, RequestOptions } from "../api/types.js";
import { BusyTime } from "../telemetry/busy-time.js";
import { deadlineOf, within } from "../timers/shared-timer.js";
import { type CallLimits, checkedBody, checkedLimits, checkOperation } from "../values/arguments.js";
import { codeOfReply } from "../values/not-offered.js";
import { MessageClient } from "./message-client.js";
import { asMeshError, RequestClient } from "./request-client.js";

/** A node that can be called. */
export interface Callee {
  readonly id: string;
  readonly name: string;
}

/** A call whose arguments have already been validated. */
export interface Call extends CallLimits {
  readonly operation: string;
  readonly body: Uint8Array;
  readonly span: Span;
  readonly startMs: number;
}

export class Calls {
  readonly #transport: Transport;
  readonly #telemetry: Telemetry;
  readonly #onRequest: (operation: string, outcome: string, durationMs: number) => void;
  readonly #requests: RequestClient;
  readonly #messages: MessageClient;
  /** Called with the id of a node that did not answer a call, or refused it. */
  onFailed: (id: string) => void = () => {};

  /** `onRequest` is called once for each request, so that its duration can be recorded. */
  constructor(
    transport: Transport,
    telemetry: Telemetry,
    onRequest: (operation: string, outcome: string, durationMs: number) => void,
  ) {
    this.#transport = transport;
    this.#telemetry = telemetry;
    this.#onRequest = onRequest;
    this.#requests = new RequestClient(transport);
    this.#messages = new MessageClient(transport);
  }

  sizes(): Record<string, number> {
    return { ...this.#requests.sizes(), ...this.#messages.sizes() };
  }

  /** Requests that were not sent because too many were pending. */
  get refused(): number {
    return this.#requests.refused;
  }

  /**
   * Forgets the stream on which this node sent one-way messages to a peer that is now lost. Streams that carry requests
   * notice the loss themselves.
   */
  peerLost(peerId: string): void {
    this.#messages.peerLost(peerId);
  }

  /**
   * Sends a request to the node that `find` returns. The time that `find` needs, e.g. to connect, counts towards the
   * timeout.
   */
  request(
    find: () => Callee | Promise<Callee>,
    operation: string,
    body: unknown,
    options?: RequestOptions,
  ): Promise<Reply> {
    return this.traced(SpanKind.CLIENT, operation, body, options, async (call) =>
      this.ask(await within(deadlineOf(call), Promise.resolve(find()), "no connection"), call),
    );
  }

  /**
   * Checks the arguments, and runs `work` inside a client span. Every failure of `work` becomes a `MeshError`.
   * `checkedTarget` validates the target and returns its span attributes.
   */
  async traced<T>(
    kind: SpanKind,
    operation: string,
    given: unknown,
    options: RequestOptions | undefined,
    work: (call: Call) => Promise<T>,
    checkedTarget: () => Attributes = () => ({}),
  ): Promise<T> {
    const { timeoutMs, signal, retry } = checkedLimits(options);
    const startMs = performance.now();
    checkOperation(operation);
    const attributes = checkedTarget();
    const body = checkedBody(given);
    const name = operation.startsWith("mesh.") ? SPAN.systemSent : SPAN.messageSent;
    attributes[ATTR.operation] = operation;
    attributes[ATTR.bytes] = body.byteLength;
    const span = this.#telemetry.startSpan(name, { kind, attributes });
    const busy = BusyTime.during(span);
    let outcome = "ok";
    try {
      // The fields are listed one by one, because spread syntax is slow. It would account for a third of a request's
      // time.
      return await work({ timeoutMs, signal, retry, operation, body, span, startMs });
    } catch (error) {
      const meshError = asMeshError(error);
      outcome = meshError.code.slice("MESH_E_".length).toLowerCase();
      span.setStatus({ code: SpanStatusCode.ERROR, message: meshError.message });
      throw meshError;
    } finally {
      span.setAttribute(ATTR.outcome, outcome);
      busy?.noteIn(span);
      span.end();
      if (kind === SpanKind.CLIENT) this.#onRequest(operation, outcome, performance.now() - startMs);
    }
  }

  /** Sends a request. Errors may be thrown synchronously, or reject the promise. */
  ask(node: Callee, call: Call): Promise<Reply> {
    const { operation, body, span, signal } = call;
    nameTarget(span, node);
    const { traceparent, tracestate } = this.#telemetry.inject(span);
    const timeoutMs = leftMs(call);
    return this.#requests
      .exchange({ peerId: node.id, operation, body, traceparent, tracestate, timeoutMs, signal })
      .then(
        (frame) => this.#replyOf(frame, node, call),
        (error: unknown) => {
          this.onFailed(node.id);
          throw error;
        },
      );
  }

  #replyOf(frame: ReplyFrame, { id, name }: Callee, { operation, span, startMs }: Call): Reply {
    const { outcome, message, errorCode, notStarted, body } = frame;
    if (outcome === "ok") {
      const roundTripMs = performance.now() - startMs;
      return new ReceivedReply(body, { id, name }, this.#transport, roundTripMs, span.spanContext().traceId);
    }
    if (outcome === "refused") this.onFailed(id);
    throw new MeshError(codeOfReply(outcome, errorCode), `${operation} at ${name}${message ? `: ${message}` : ""}`, {
      mayHaveRun: notStarted !== true && outcome !== "no_such_operation",
      handlerCode: errorCode,
    });
  }

  /** Sends a one-way message. */
  tell(node: Callee, call: Call): Promise<void> {
    const { operation, body, span } = call;
    nameTarget(span, node);
    const frame = encodeOneWay({ operation, body, ...this.#telemetry.inject(span) });
    return this.#messages.send(node.id, frame, deadlineOf({ ...call, timeoutMs: leftMs(call) })).catch((error) => {
      this.onFailed(node.id);
      throw error;
    });
  }
}

/** Returns what remains of the call's timeout, after the search for a target and any earlier attempts. */
function leftMs({ timeoutMs, startMs }: Call): number {
  return Math.max(1, timeoutMs - Math.floor(performance.now() - startMs));
}

function nameTarget(span: Span, { id, name }: Callee): void {
  span.setAttribute(ATTR.peerId, id);
  span.setAttribute(ATTR.peerName, name);
}

/**
 * The reply with which a request resolves. The field `path`, the network path to the peer, is looked up only when the
 * program reads it, because the call into the QUIC library takes 12 µs. All replies share one getter for `path`,
 * because creating a getter for each reply would be slow.
 */
class ReceivedReply implements Reply {
  readonly body: Uint8Array;
  readonly text: () => string;
  readonly json: <T = unknown>() => T;
  readonly from: Reply["from"];
  readonly roundTripMs: number;
  readonly traceId: string;
  declare readonly path: NetworkPath | undefined;
  readonly #transport: Transport;

  static readonly #path: PropertyDescriptor & ThisType<ReceivedReply> = {
    enumerable: true,
    configurable: true,
    get() {
      return this.#transport.peer(this.from.id)?.path;
    },
  };

  constructor(body: Uint8Array, from: Reply["from"], transport: Transport, roundTripMs: number, traceId: string) {
    this.body = body;
    ({ text: this.text, json: this.json } = readersOf(body));
    this.from = from;
    this.roundTripMs = roundTripMs;
    this.traceId = traceId;
    this.#transport = transport;
    Object.defineProperty(this, "path", ReceivedReply.#path);
  }
}
