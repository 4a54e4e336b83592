/**
 * Runs the handler of a request or one-way message inside a span that continues the caller's trace. The handler's
 * return value or error is converted into the outcome of the reply.
 */

import { isThenable, MeshError, NotOffered, type Problems } from "@meshwork/base";
import { codeOf, describe, readersOf, textOf } from "@meshwork/events/values";
import { type Hello, MAX_BODY_BYTES, nodeName, type OneWayFrame, parseName, type ReplyFrame } from "@meshwork/protocol";
import { ATTR, SPAN, type Telemetry } from "@meshwork/telemetry";
import type { LinkedPeer, Transport } from "@meshwork/transport";
import { type Attributes, context, SpanKind, SpanStatusCode, trace } from "@opentelemetry/api";
import type { Handler, IncomingRequest } from "../api/types.js";
import type { Directories } from "../directory/directories.js";
import { NODE_PROBLEMS } from "../problem-table.js";
import { BusyTime } from "../telemetry/busy-time.js";
import { notOffered } from "../values/not-offered.js";
import { inOwnScope } from "../values/own-scope.js";
import { replyBytes } from "../values/reply-bytes.js";
import { NOT_TOLD, tellsGuests } from "../values/told-to-guests.js";
import type { Handlers } from "./handlers.js";
import { HELD_FROM_MS } from "./request-client.js";
import type { HandlerRun } from "./running-handlers.js";

/** Callers see at most this much of an error's message, and never its stack. */
const MAX_ERROR_CHARS = 512;

export type ReplyOutcome = Partial<ReplyFrame> & { readonly outcome: ReplyFrame["outcome"] };

export interface HandlerCall {
  readonly peerId: string;
  readonly message: OneWayFrame;
  readonly run: HandlerRun;
  /** Monotonic time of the caller's deadline. */
  readonly deadlineAtMs: number;
  readonly expectsReply: boolean;
  /** How long the call waited in a queue because too many handlers were running. Absent if it did not wait. */
  readonly queuedMs?: number;
}

export interface HandlerRunnerOptions {
  /** Name of this node, for warnings. */
  readonly node: string;
  readonly problems: Problems;
  readonly transport: Transport;
  readonly telemetry: Telemetry;
  readonly directories: Directories;
  readonly handlers: Handlers<Handler>;
  /** Returns why the peer may not call this operation, or undefined if the call is allowed. */
  readonly refusalOf: (peerId: string, operation: string) => string | undefined;
  /** Called when a handler throws an error other than a refusal. */
  readonly onFailed: (operation: string, from: IncomingRequest["from"], error: unknown) => void;
}

export class HandlerRunner {
  readonly #options: HandlerRunnerOptions;

  constructor(options: HandlerRunnerOptions) {
    this.#options = options;
  }

  /**
   * Runs the handler of a call inside a trace span. Calls `onOutcome` when the handler has returned or thrown, or when
   * the node stops waiting for it. The span ends only after `onOutcome`, so that ending the span does not delay the
   * reply.
   */
  run(call: HandlerCall, onOutcome: (outcome: ReplyOutcome) => void = () => {}): void {
    const { telemetry } = this.#options;
    const { peerId, message, run, deadlineAtMs } = call;
    const from = this.callerOf(peerId);
    const parent = telemetry.extract(message);
    const name = message.operation.startsWith("mesh.") ? SPAN.systemReceived : SPAN.messageReceived;
    const kind = call.expectsReply ? SpanKind.SERVER : SpanKind.CONSUMER;
    const attributes: Attributes = {
      [ATTR.operation]: message.operation,
      [ATTR.bytes]: message.body.byteLength,
      [ATTR.peerId]: peerId,
    };
    if (from.name !== undefined) attributes[ATTR.peerName] = from.name;
    if (call.queuedMs !== undefined) attributes[ATTR.queuedMs] = call.queuedMs;
    const span = telemetry.startSpan(name, { kind, attributes }, parent);
    const busy = BusyTime.during(span);
    const isLong = deadlineAtMs - performance.now() >= HELD_FROM_MS;
    const release = isLong ? this.#options.transport.hold(peerId, "request") : undefined;
    // If the trace is not sampled, `startSpan` has returned the caller's span instead of a new one. The context
    // `parent` already holds that span, so no new context is needed.
    const active = trace.getSpan(parent) === span ? parent : trace.setSpan(parent, span);
    const handled = inOwnScope(() => context.with(active, () => this.#handle(call, from)));
    run.whenOver(handled, (settled) => {
      const outcome = settled ?? abortedOutcome(run.abortReason);
      onOutcome(from.guest === undefined ? outcome : toldToGuest(message.operation, outcome));
      run.end();
      release?.();
      if (outcome.outcome !== "ok")
        span.setStatus({ code: SpanStatusCode.ERROR, message: outcome.message ?? outcome.outcome });
      span.setAttribute(ATTR.outcome, outcome.outcome);
      busy?.noteIn(span);
      span.end();
    });
  }

  callerOf(peerId: string): IncomingRequest["from"] {
    const { directories, transport } = this.#options;
    const peer = transport.peer(peerId);
    if (peer?.linked !== undefined) return guestCaller(peerId, peer.linked, peer.hello);
    const entry = directories.byId(peerId);
    const { name, mesh = "" } = entry ?? peer?.hello ?? {};
    const type = peer?.provenType;
    const caller = { id: peerId, name, mesh };
    return type === undefined ? caller : { ...caller, type };
  }

  /**
   * Calls the handler. The outcome of a synchronous handler is returned without a promise, because promises would
   * noticeably slow down a short request.
   */
  #handle(call: HandlerCall, from: IncomingRequest["from"]): ReplyOutcome | Promise<ReplyOutcome> {
    const { peerId, message, run, deadlineAtMs } = call;
    const { handlers, refusalOf } = this.#options;
    const refusal = refusalOf(peerId, message.operation);
    if (refusal !== undefined) return notOffered(refusal);
    const handler = handlers.get(message.operation);
    if (handler === undefined) return { outcome: "no_such_operation", message: message.operation };
    try {
      const returned: unknown = handler(new IncomingCall(message, from, run, deadlineAtMs));
      return isThenable(returned) ? this.#settled(call, from, returned) : outcomeOf(this.#options, call, returned);
    } catch (error) {
      return this.#failed(call, from, error);
    }
  }

  async #settled(
    call: HandlerCall,
    from: IncomingRequest["from"],
    returned: PromiseLike<unknown>,
  ): Promise<ReplyOutcome> {
    try {
      return outcomeOf(this.#options, call, await returned);
    } catch (error) {
      return this.#failed(call, from, error);
    }
  }

  #failed({ run, message, expectsReply }: HandlerCall, from: IncomingRequest["from"], error: unknown): ReplyOutcome {
    const { operation } = message;
    if (run.abortReason !== undefined) return abortedOutcome(run.abortReason);
    const failure = failureOf(error);
    if (failure.outcome === "handler_failed") this.#options.onFailed(operation, from, error);
    // Warn this node's operator, because the sender of a one-way message is not told of the failure.
    if (!expectsReply)
      this.#options.problems.raise(
        NODE_PROBLEMS["handler-failed"],
        operation,
        new MeshError("MESH_E_HANDLER_FAILED", `${this.#options.node}: ${operation}: ${failure.message}`),
        { thrown: error },
      );
    return failure;
  }
}

/**
 * The request object that a handler receives. Its `signal` is created only when the handler reads it, because creating
 * a signal takes longer than creating all other fields together.
 *
 * All requests share one getter function for `signal`, because creating a new getter each time would make a request
 * about 10 % slower. The getter is defined on each object instead of on the prototype, so that a copy such as `{
 * ...request }` has a signal too.
 */
class IncomingCall implements IncomingRequest {
  readonly operation: string;
  readonly body: Uint8Array;
  readonly from: IncomingRequest["from"];
  readonly text: () => string;
  readonly json: <T = unknown>() => T;
  readonly remainingMs: () => number;
  declare readonly signal: AbortSignal;
  readonly #run: HandlerRun;

  static readonly #signal: PropertyDescriptor & ThisType<IncomingCall> = {
    enumerable: true,
    configurable: true,
    get() {
      return this.#run.signal;
    },
  };

  constructor(
    { operation, body }: { readonly operation: string; readonly body: Uint8Array },
    from: IncomingRequest["from"],
    run: HandlerRun,
    deadlineAtMs: number,
  ) {
    this.operation = operation;
    this.body = body;
    this.from = from;
    ({ text: this.text, json: this.json } = readersOf(body));
    this.remainingMs = () => Math.max(0, deadlineAtMs - performance.now());
    this.#run = run;
    Object.defineProperty(this, "signal", IncomingCall.#signal);
  }
}

/**
 * Describes a caller from a linked mesh. Handlers use a caller's `type` for access checks, but a guest's type cannot be
 * trusted: the linked mesh's authority can give its nodes any type. The result therefore has no `type`.
 */
function guestCaller(id: string, guest: LinkedPeer, hello: Hello | undefined): IncomingRequest["from"] {
  const { mesh } = guest;
  const type = parseName(hello?.name ?? "")?.type;
  return { id, name: type === undefined ? undefined : nodeName(mesh, type, id), mesh, guest };
}

/**
 * Hides the text of this node's errors from a guest. There are two exceptions. The guest sees the text if the handler
 * never started. It also sees the text if a handler of the application, as opposed to a built-in handler, refused the
 * call or reported an overload.
 */
function toldToGuest(operation: string, outcome: ReplyOutcome): ReplyOutcome {
  const { outcome: kind, notStarted = false } = outcome;
  const isTold =
    notStarted ||
    (kind === "refused" && tellsGuests(operation, "MESH_E_REFUSED")) ||
    (kind === "overloaded" && tellsGuests(operation, "MESH_E_OVERLOADED"));
  const isError = kind === "refused" || kind === "overloaded" || kind === "handler_failed";
  return isError && !isTold ? { ...outcome, message: NOT_TOLD } : outcome;
}

function outcomeOf(
  options: HandlerRunnerOptions,
  { message, run, expectsReply }: HandlerCall,
  returned: unknown,
): ReplyOutcome {
  if (run.abortReason !== undefined) return abortedOutcome(run.abortReason);
  if (!expectsReply) return { outcome: "ok" };
  warnOfDropped(options, message.operation, returned);
  return replyOf(returned);
}

/** Warns if a handler returns `{ body }` with further fields, which are silently dropped from the reply. */
function warnOfDropped({ node, problems }: HandlerRunnerOptions, operation: string, returned: unknown): void {
  if (typeof returned !== "object" || returned === null || !("body" in returned)) return;
  // This check also recognises plain objects that were created in another JavaScript context (`node:vm`).
  const prototype: unknown = Object.getPrototypeOf(returned);
  const isPlain = prototype === null || Object.getPrototypeOf(prototype) === null;
  const others = isPlain ? Object.keys(returned) : [];
  if (others.length < 2) return;
  const why = `${node}: ${operation}: of an object with the field body, only the body is the reply; return { body: … } around ${describe(returned)}`;
  problems.raise(NODE_PROBLEMS["reply-drops-fields"], operation, new MeshError("MESH_E_BAD_ARGUMENT", why));
}

function replyOf(returned: unknown): ReplyOutcome {
  const body = replyBytes(returned);
  if (typeof body === "string") return { outcome: "handler_failed", message: `the handler returned ${body}` };
  if (body.byteLength > MAX_BODY_BYTES) {
    const message = `the reply has ${body.byteLength} bytes, at most ${MAX_BODY_BYTES}`;
    return { outcome: "handler_failed", message };
  }
  return { outcome: "ok", body };
}

function abortedOutcome(reason: MeshError | undefined): ReplyOutcome {
  return { outcome: reason?.code === "MESH_E_TIMEOUT" ? "timeout" : "cancelled", message: textOf(reason) };
}

/**
 * Converts a handler's error into the reply's outcome. A handler can throw MESH_E_REFUSED or MESH_E_OVERLOADED to tell
 * the caller why it did not answer. Any other error is reported as a failure of the handler. The check uses the error's
 * code instead of `instanceof`, because a program can contain two copies of the library.
 */
function failureOf(thrown: unknown): ReplyOutcome {
  if (thrown instanceof NotOffered) return notOffered(thrown.detail ?? "");
  const { code, detail } = codeOf(thrown);
  const outcome =
    code === "MESH_E_REFUSED" ? "refused" : code === "MESH_E_OVERLOADED" ? "overloaded" : "handler_failed";
  const text = outcome !== "handler_failed" && typeof detail === "string" ? detail : textOf(thrown);
  const errorCode = outcome === "handler_failed" && typeof code === "string" ? { errorCode: code } : {};
  return { outcome, message: text.slice(0, MAX_ERROR_CHARS), ...errorCode };
}
