/** Pure functions that convert stored traces to the form in which the console's API returns them. */
import type { IntakeSpan } from "@meshwork/telemetry";
import type { BootTrace, SlowReason, SpanView, TraceSummary, TraceView } from "../schemas/api-types.js";
import { childrenOf, type FindBusy, slowReasons } from "./slow-reasons.js";
import type { StoredTrace } from "./trace-buffer.js";
import {
  brokenStepOf,
  durationOf,
  isError,
  isLate,
  isStalled,
  meshOf,
  nodeOf,
  operationOf,
  SPAN_BOOT_PREFIX,
  SPAN_READY,
  serviceOf,
} from "./vocabulary.js";

const KINDS = ["unspecified", "internal", "server", "client", "producer", "consumer"] as const;
const STATUSES = ["unset", "ok", "error"] as const;

function byStart(trace: StoredTrace): IntakeSpan[] {
  return [...trace.spans.values()].sort((a, b) => a.startMs - b.startMs || a.endMs - b.endMs);
}

function distinct(spans: readonly IntakeSpan[], pick: (span: IntakeSpan) => string | null): string[] {
  const seen = new Set<string>();
  for (const span of spans) {
    const value = pick(span);
    if (value !== null) seen.add(value);
  }
  return [...seen];
}

/**
 * Returns a trace's summary. The summary is cached, because a filtered query needs the summaries of all stored traces.
 */
export function summaryOf(trace: StoredTrace, nowMs: number): TraceSummary {
  trace.summary ??= summaryOfSorted(byStart(trace), trace, nowMs);
  return { ...trace.summary, ageMs: Math.max(0, nowMs - trace.lastSeenMs) };
}

function summaryOfSorted(spans: readonly IntakeSpan[], trace: StoredTrace, nowMs: number): TraceSummary {
  const root = spans.find((span) => span.parentSpanId === undefined);
  const startedAtMs = spans[0]?.startMs ?? 0;
  let endMs = startedAtMs;
  let errorCount = 0;
  for (const span of spans) {
    endMs = Math.max(endMs, span.endMs);
    if (isError(span)) errorCount += 1;
  }
  return {
    traceId: trace.traceId,
    rootName: root?.name ?? null,
    rootNode: root === undefined ? null : nodeOf(root),
    operation: root === undefined ? null : operationOf(root),
    operations: distinct(spans, operationOf),
    startedAtMs,
    durationMs: endMs - startedAtMs,
    spanCount: spans.length,
    errorCount,
    nodes: distinct(spans, nodeOf),
    meshes: distinct(spans, meshOf),
    services: distinct(spans, serviceOf),
    ageMs: Math.max(0, nowMs - trace.lastSeenMs),
  };
}

function viewOf(
  span: IntakeSpan,
  depth: number,
  originMs: number,
  orphan: boolean,
  slow: SlowReason | undefined,
): SpanView {
  return {
    spanId: span.spanId,
    parentSpanId: span.parentSpanId ?? null,
    orphan,
    depth,
    name: span.name,
    kind: KINDS[span.kind] ?? "unspecified",
    service: serviceOf(span),
    node: nodeOf(span),
    mesh: meshOf(span),
    offsetMs: Math.max(0, span.startMs - originMs),
    durationMs: durationOf(span),
    status: STATUSES[span.statusCode] ?? "unset",
    statusMessage: span.statusMessage,
    attributes: span.attributes as SpanView["attributes"],
    events: span.events.map((event) => ({
      name: event.name,
      offsetMs: event.timeMs - originMs,
      attributes: event.attributes as SpanView["attributes"],
    })),
    slow: slow ?? null,
  };
}

/**
 * Returns a trace with its spans in depth-first order, and siblings sorted by start time. A span whose parent is
 * missing becomes the root of its own tree. If a broken sender has produced a cycle of spans, one of them becomes a
 * root too.
 */
export function traceOf(trace: StoredTrace, nowMs: number, findBusy: FindBusy = () => undefined): TraceView {
  const spans = byStart(trace);
  const originMs = spans[0]?.startMs ?? 0;
  const children = childrenOf(spans);
  const roots = spans.filter(({ parentSpanId: parent }) => parent === undefined || !trace.spans.has(parent));
  const reasons = slowReasons(trace, findBusy);
  const views: SpanView[] = [];
  const visited = new Set<string>();
  const walk = (root: IntakeSpan) => {
    const stack = [{ span: root, depth: 0 }];
    for (let top = stack.pop(); top !== undefined; top = stack.pop()) {
      if (visited.has(top.span.spanId)) continue;
      visited.add(top.span.spanId);
      const isOrphan = top.depth === 0 && top.span.parentSpanId !== undefined;
      views.push(viewOf(top.span, top.depth, originMs, isOrphan, reasons.get(top.span.spanId)));
      const next = children.get(top.span.spanId) ?? [];
      for (let i = next.length - 1; i >= 0; i -= 1) stack.push({ span: next[i]!, depth: top.depth + 1 });
    }
  };
  for (const root of roots) walk(root);
  for (const span of spans) if (!visited.has(span.spanId)) walk(span);
  return { ...summaryOfSorted(spans, trace, nowMs), spans: views };
}

/**
 * Makes the boot trace from the root span `mesh.node.ready` and its steps.
 * - A step that is open after 5 s ends as stalled, and so does the root. A second root, marked late, then covers the
 *   rest. If the second root ends without an error, the node counts as ready.
 * - Without any root the boot is still running. `step` is then the last finished step.
 */
export function bootTraceOf(trace: StoredTrace, name: string, nowMs: number): BootTrace {
  const spans = byStart(trace);
  const roots = spans.filter((span) => span.name === SPAN_READY);
  const first = roots.find((span) => !isLate(span));
  const last = roots.find(isLate) ?? first;
  const steps = spans.filter((span) => span.name.startsWith(SPAN_BOOT_PREFIX));
  const startedAtMs = first?.startMs ?? steps[0]?.startMs ?? last?.startMs ?? 0;
  const endMs = Math.max(startedAtMs, last?.endMs ?? 0, ...steps.map((span) => span.endMs));
  const broken = (last !== undefined && isError(last) ? last : undefined) ?? (last ? undefined : steps.find(isError));
  const state = broken ? (isStalled(broken) ? "stalled" : "failed") : last ? "ready" : "running";
  const brokenStep = broken && (brokenStepOf(broken) ?? steps.findLast(isError)?.name ?? broken.name);
  return {
    name,
    traceId: trace.traceId,
    state,
    startedAtMs,
    durationMs: endMs - startedAtMs,
    step: brokenStep ?? (state === "running" ? (steps.at(-1)?.name ?? null) : null),
    message: broken === undefined || broken.statusMessage === "" ? null : broken.statusMessage,
    steps: steps.map((span) => ({
      name: span.name,
      offsetMs: Math.max(0, span.startMs - startedAtMs),
      durationMs: durationOf(span),
      status: STATUSES[span.statusCode] ?? "unset",
      statusMessage: span.statusMessage,
      attributes: span.attributes as BootTrace["steps"][number]["attributes"],
    })),
    ageMs: Math.max(0, nowMs - trace.lastSeenMs),
  };
}
