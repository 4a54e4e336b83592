import type { SlowReason, SpanView, TraceView } from "../schemas/api-types.js";

/**
 * Returns the first span of the trace that the console has marked as slow. Spans are listed depth first, so this is the
 * span of the outermost slow call.
 */
export function slowestOf({ spans }: TraceView): SpanView | undefined {
  // Consoles of older versions do not send the field `slow`.
  return spans.find(({ slow }) => slow != null);
}

/**
 * Returns the reasons why a span was slow, starting with the span's own reason. A reason may blame another span, whose
 * reason then comes next. The last reason can blame a span of another trace.
 */
export function slowReasonsOf(span: SpanView, { spans }: TraceView): readonly SlowReason[] {
  const reasons: SlowReason[] = [];
  for (let at: SpanView | undefined = span; at?.slow != null && reasons.length < spans.length; ) {
    const { slow }: SpanView = at;
    reasons.push(slow);
    at = spans.find(({ spanId }) => spanId === slow.next?.spanId);
  }
  return reasons;
}
