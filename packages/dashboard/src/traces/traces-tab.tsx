/** The Traces tab. It lists the traces, and shows the selected trace as a waterfall chart. */

import type { SlowReason, SpanView, TraceView } from "@meshwork/console/api-types";
import { slowestOf, slowReasonsOf, targetOf } from "@meshwork/console/client";
import { useEffect, useRef, useState } from "react";
import { capitalized, clockText, durationText, stepName } from "../format/texts.js";
import { useApi } from "../hooks/use-api.js";
import { Empty, FailureNote, Section } from "../parts/section.js";
import { AsOf, LinkedText, NodeName } from "../parts/texts.js";
import type { LiveData, TabProps } from "../state/live-state.js";
import { routeHash } from "../state/route.js";
import { TraceList } from "./trace-list.js";
import { TraceWaterfall } from "./trace-waterfall.js";
import { useArrivals } from "./use-arrivals.js";

/** The URL can also select a span: `#/traces/<trace id>/<span id>`. */
export function TracesTab({ data, item }: TabProps) {
  const [trace = null, span = null] = item?.split("/", 2) ?? [];
  return (
    <div className={trace === null ? "traces" : "traces two"}>
      <TraceList data={data} chosen={trace} />
      {trace !== null && <TraceSection id={trace} span={span} data={data} />}
    </div>
  );
}

const AGAIN_MS = 3_000;
/**
 * A trace is treated as complete after this time without a new span, because exporters send their spans within seconds.
 */
const SETTLED_MS = 30_000;

interface TraceSectionProps {
  readonly id: string;
  /** The id of the span that is selected in the URL. */
  readonly span: string | null;
  readonly data: LiveData;
}

/** Shows one trace, and keeps reloading it for as long as more spans may arrive. */
function TraceSection({ id, span, data: live }: TraceSectionProps) {
  const known = /^[0-9a-f]{32}$/.test(id);
  const target = known ? targetOf("GET /api/traces/{id}", { path: { id } }) : null;
  const { jaegerUrl } = live.cluster.value;
  const arrived = useArrivals(live, AGAIN_MS);
  const [settled, setSettled] = useState<string | null>(null);
  const { data, failure, receivedAtMs, loading } = useApi(target, settled === id ? null : arrived);
  if (data !== null && data.ageMs > SETTLED_MS && settled !== id) setSettled(id);
  return (
    <Section
      title={`Trace ${id.slice(0, 8)}`}
      aside={
        <>
          <AsOf receivedAtMs={data === null ? null : receivedAtMs} />
          {jaegerUrl !== null && known && (
            <a href={`${jaegerUrl}/trace/${id}`} target="_blank" rel="noreferrer" data-testid="jaeger-link">
              Open in Jaeger
            </a>
          )}
          <a className="quiet" href={routeHash("traces")} aria-label="Close the trace">
            ✕
          </a>
        </>
      }
    >
      {!known && <Empty title="Invalid trace id">A trace id has 32 hex digits.</Empty>}
      <FailureNote failure={failure} what="Could not load the trace" />
      {data === null && known && loading && <Empty title="Loading the trace…" />}
      {data !== null && (
        <>
          <p className="trace-line">
            <b>{data.operation ?? data.rootName ?? "root span missing"}</b> at {clockText(data.startedAtMs)},{" "}
            {durationText(data.durationMs)}, {data.spanCount} spans from {data.nodes.length} nodes in{" "}
            {data.meshes.join(" and ")} <code className="small">{data.traceId}</code>
          </p>
          <WhatFailed trace={data} span={span} />
          <WhySlow trace={data} span={span} />
          <TraceWaterfall key={data.traceId} trace={data} chosen={span} />
        </>
      )}
    </Section>
  );
}

/** Shows the error of a failed call, as reported by the node where the error arose. */
function WhatFailed({ trace, span }: { readonly trace: TraceView; readonly span: string | null }) {
  const failed = failureIn(trace, span);
  if (failed === undefined) return null;
  return (
    <section className="inset why-slow" aria-label="Why it failed" data-testid="what-failed">
      <h3>
        {String(failed.attributes["mesh.operation"] ?? stepName(failed.name))} failed
        {failed.node !== null && (
          <>
            {" "}
            at <NodeName name={failed.node} />
          </>
        )}
      </h3>
      <p className="bad">
        <LinkedText text={failed.statusMessage || "The span has no text."} />
      </p>
    </section>
  );
}

/**
 * Returns the deepest failed span, which is the cause of the failures above it. If a span is chosen, only that span and
 * its descendants are searched. Otherwise the whole trace is searched.
 */
export function failureIn({ spans }: TraceView, chosen: string | null): SpanView | undefined {
  const from = Math.max(
    0,
    spans.findIndex(({ spanId }) => spanId === chosen),
  );
  const { depth, spanId } = spans[from]!;
  const next = spans.findIndex((span, at) => at > from && span.depth <= depth);
  const below = spanId === chosen && next >= 0 ? spans.slice(from, next) : spans.slice(from);
  return below
    .filter(({ status }) => status === "error")
    .reduce<SpanView | undefined>(
      (deepest, span) => (deepest === undefined || span.depth > deepest.depth ? span : deepest),
      undefined,
    );
}

/** Explains why a span was slow. It shows the chain of reasons down to the root cause, and advice for that cause. */
function WhySlow({ trace, span: chosen }: { readonly trace: TraceView; readonly span: string | null }) {
  const span = trace.spans.find(({ spanId }) => spanId === chosen) ?? slowestOf(trace);
  const ref = useRef<HTMLElement>(null);
  // When the user chooses a span, scroll to the explanation of why it was slow. On small screens, the list of traces
  // pushes the explanation out of view.
  useEffect(() => {
    if (chosen !== null) ref.current?.scrollIntoView({ block: "nearest" });
  }, [chosen]);
  if (span?.slow == null) return null;
  const reasons = slowReasonsOf(span, trace);
  const last = reasons.at(-1)!;
  return (
    <section
      ref={ref}
      className="inset why-slow"
      aria-label="Why it was slow"
      data-testid="why-slow"
      data-kind={last.kind}
    >
      <h3>
        Why {String(span.attributes["mesh.operation"] ?? span.name)} took {durationText(span.durationMs)}
      </h3>
      <ol>
        {reasons.map((reason) => (
          <li key={reason.text} className={reason === last ? "tone-bad" : ""}>
            <LinkedText text={capitalized(reason.text)} />
            {reason.next !== null && (
              <>
                {" "}
                <a href={routeHash("traces", `${reason.next.traceId}/${reason.next.spanId}`)}>show it</a>
              </>
            )}
          </li>
        ))}
      </ol>
      <Advice reason={last} />
    </section>
  );
}

const ADVICE: Readonly<Record<SlowReason["kind"], string>> = {
  event_loop: "Move long calculations into a worker thread, or split them.",
  queue: "Start more nodes of this type, or send less at a time.",
  handler: "Look at the files, databases and timers that the handler waits for.",
  on_the_way: "Look at the path between the nodes. The node may also have been busy with work outside its handlers.",
  other_node: "",
  unknown: "",
};

function Advice({ reason: { kind, node } }: { readonly reason: SlowReason }) {
  if (ADVICE[kind] === "") return null;
  return (
    <p>
      {ADVICE[kind]}
      {kind === "event_loop" && node !== null && (
        <>
          {" "}
          <a href={routeHash("profile", node)}>Record a CPU profile</a> to find the code.
        </>
      )}
    </p>
  );
}
