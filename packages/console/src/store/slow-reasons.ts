/**
 * Pure functions that explain why a span was slow. They examine the span's children, its attribute `mesh.loop.busy_ms`,
 * and the other handlers on the same node. If the cause lies in another span, the explanation's field `next` refers to
 * that span. Following these references leads to the root cause.
 */
import type { IntakeSpan } from "@meshwork/telemetry";
import type { SlowReason } from "../schemas/api-types.js";
import type { StoredTrace } from "./trace-buffer.js";
import {
  durationOf,
  isError,
  isStream,
  loopBusyMsOf,
  nodeOf,
  operationOf,
  outcomeOf,
  peerNameOf,
  queuedMsOf,
  SPAN_MESSAGE_RECEIVED,
  SPAN_MESSAGE_SENT,
} from "./vocabulary.js";

/** Spans count as slow from this duration on. Nodes record no timing details for shorter calls. */
const SLOW_MS = 10;

/**
 * Finds the handler that kept the event loop of `node` busy for most of an interval. The times are by that node's
 * clock.
 */
export type FindBusy = (node: string, fromMs: number, toMs: number) => IntakeSpan | undefined;

/** Returns the reason why each slow span of the trace was slow. The keys are span ids. */
export function slowReasons(trace: StoredTrace, findBusy: FindBusy): ReadonlyMap<string, SlowReason> {
  const children = childrenOf(trace.spans.values());
  const below = ({ spanId }: IntakeSpan) => children.get(spanId) ?? [];
  const reasons = new Map<string, SlowReason>();
  for (const span of trace.spans.values()) {
    if (isStream(span)) continue;
    const reason =
      span.name === SPAN_MESSAGE_SENT ? reasonOfCall(span, below, findBusy) : reasonOfWork(span, below(span));
    if (reason !== undefined) reasons.set(span.spanId, reason);
  }
  return reasons;
}

/** Groups spans by the id of their parent, and preserves their order. */
export function childrenOf(spans: Iterable<IntakeSpan>): ReadonlyMap<string, readonly IntakeSpan[]> {
  const children = new Map<string, IntakeSpan[]>();
  for (const span of spans) {
    if (span.parentSpanId === undefined) continue;
    const siblings = children.get(span.parentSpanId);
    if (siblings === undefined) children.set(span.parentSpanId, [span]);
    else siblings.push(span);
  }
  return children;
}

/**
 * Explains why a call was slow, given the caller's span. If most of the time was spent in the handler, the explanation
 * of the handler's span is used.
 */
function reasonOfCall(
  sent: IntakeSpan,
  below: (span: IntakeSpan) => readonly IntakeSpan[],
  findBusy: FindBusy,
): SlowReason | undefined {
  const [operation, durationMs] = [operationOf(sent) ?? "the call", durationOf(sent)];
  const received = longest(below(sent).filter(({ name }) => name === SPAN_MESSAGE_RECEIVED));
  const outsideMs = durationMs - (received === undefined ? 0 : durationOf(received));
  if (received !== undefined && (outsideMs < durationMs / 2 || outcomeOf(received) === "overloaded"))
    return reasonOfWork(received, below(received));
  if (outcomeOf(sent) === "overloaded")
    return said("queue", peerNameOf(sent), `no node had a free slot for ${operation}: ${sent.statusMessage}`);
  if (durationMs < SLOW_MS) return undefined;
  const caller = nodeOf(sent) ?? "the caller";
  const busyMs = loopBusyMsOf(sent) ?? 0;
  if (busyMs >= durationMs / 2)
    return said("event_loop", caller, `the event loop of ${caller}, the caller, was blocked for ${text(busyMs)}`);
  const node = received === undefined ? null : nodeOf(received);
  if (received === undefined || node === null)
    return said("unknown", null, isError(sent) ? `no answer: ${sent.statusMessage}` : "the handler's span is missing");
  const busy = findBusy(node, received.startMs - outsideMs, received.startMs);
  if (busy === undefined)
    return said("on_the_way", null, `${text(outsideMs)} passed between ${caller} and ${node}, outside the handler`);
  const blocked = `${operationOf(busy) ?? "another handler"} blocked the event loop of ${node} for ${text(loopBusyMsOf(busy) ?? 0)}`;
  return said("event_loop", node, `${operation} had to wait, because ${blocked}`, busy);
}

/** Explains why a handler's span, or a span of the user's own program, was slow. */
function reasonOfWork(span: IntakeSpan, below: readonly IntakeSpan[]): SlowReason | undefined {
  const [node, durationMs] = [nodeOf(span) ?? "the node", durationOf(span)];
  const operation = operationOf(span) ?? "the handler";
  const queuedMs = queuedMsOf(span) ?? 0;
  const because = (kind: SlowReason["kind"], text: string, next?: IntakeSpan) => said(kind, nodeOf(span), text, next);
  if (queuedMs >= SLOW_MS)
    return because(
      "queue",
      `${operation} waited ${text(queuedMs)}, because ${node} ran too many messages of its sender`,
    );
  if (outcomeOf(span) === "overloaded")
    return because("queue", `${operation} at ${node} refused: ${span.statusMessage}`);
  if (durationMs < SLOW_MS) return undefined;
  const slowest = longest(below);
  const waitedMs = coveredMs(span, below);
  if (slowest !== undefined && waitedMs >= durationMs / 2) {
    const what = operationOf(slowest) ?? slowest.name;
    const calls = below.length === 1 ? what : `${below.length} calls, the longest of which was ${what}`;
    return because("other_node", `${node} waited ${text(waitedMs)} for ${calls}`, slowest);
  }
  if (span.name !== SPAN_MESSAGE_RECEIVED) return undefined;
  const busyMs = loopBusyMsOf(span);
  if (busyMs === null)
    return because("unknown", `${operation} took ${text(durationMs)}, and the version of ${node} does not say why`);
  return busyMs >= durationMs / 2
    ? because("event_loop", `the event loop of ${node} was blocked for ${text(busyMs)} while it ran ${operation}`)
    : because("handler", `${operation} at ${node} waited ${text(durationMs - busyMs)} for something outside the mesh`);
}

/**
 * Returns a function that finds the handler that blocked a node's event loop during an interval. The function searches
 * all stored traces, which hold up to 20,000 spans. It considers the handlers that ran for most of the interval, and
 * picks the handler that had a busy event loop for the largest fraction of its run. The other handlers were presumably
 * blocked by that handler.
 */
export function busyIn(store: { newestFirst(): readonly StoredTrace[] }): FindBusy {
  return (node, fromMs, toMs) => {
    let [found, most]: [IntakeSpan | undefined, number] = [undefined, 0.5];
    for (const { spans } of store.newestFirst()) {
      for (const span of spans.values()) {
        const sharedMs = Math.min(span.endMs, toMs) - Math.max(span.startMs, fromMs);
        if (sharedMs < (toMs - fromMs) / 2 || span.name !== SPAN_MESSAGE_RECEIVED || nodeOf(span) !== node) continue;
        const busy = (loopBusyMsOf(span) ?? 0) / Math.max(1, durationOf(span));
        if (busy > most) [found, most] = [span, busy];
      }
    }
    return found;
  };
}

function said(kind: SlowReason["kind"], node: string | null, text: string, next?: IntakeSpan): SlowReason {
  return { kind, node, text, next: next === undefined ? null : { traceId: next.traceId, spanId: next.spanId } };
}

function longest(spans: readonly IntakeSpan[]): IntakeSpan | undefined {
  return spans.toSorted((a, b) => durationOf(b) - durationOf(a))[0];
}

/** Returns for how long at least one child of the span was running. Time in which children overlap counts once. */
function coveredMs(span: IntakeSpan, below: readonly IntakeSpan[]): number {
  let coveredMs = 0;
  let reachedMs = span.startMs;
  for (const { startMs, endMs } of below.toSorted((a, b) => a.startMs - b.startMs)) {
    const untilMs = Math.min(endMs, span.endMs);
    coveredMs += Math.max(0, untilMs - Math.max(startMs, reachedMs));
    reachedMs = Math.max(reachedMs, untilMs);
  }
  return coveredMs;
}

function text(valueMs: number): string {
  return valueMs < 1_000 ? `${Math.round(valueMs)} ms` : `${(valueMs / 1_000).toPrecision(3)} s`;
}
