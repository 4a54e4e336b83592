/**
 * Shows the spans of a trace on a common time scale, depth first. The spans' start times come from the clocks of
 * different nodes.
 */

import type { SpanView, TraceView } from "@meshwork/console/api-types";
import { Fragment, useState } from "react";
import { capitalized, durationText, meshClass, stepName, UNKNOWN } from "../format/texts.js";
import { Button } from "../parts/fields.js";
import { LinkedText, NodeName, Pair } from "../parts/texts.js";
import { barPosition, TimeScale } from "../parts/time-scale.js";
import { typeStyle } from "../state/type-colours.js";

const INDENT_PX = 14;
const MAX_INDENT = 8;

export interface TraceWaterfallProps {
  readonly trace: TraceView;
  /** The id of the span that is selected in the URL. */
  readonly chosen: string | null;
}

export function TraceWaterfall({ trace, chosen }: TraceWaterfallProps) {
  const [open, setOpen] = useState<string | null>(null);
  const totalMs = Math.max(trace.durationMs, 0.001);
  const meshes = [...trace.meshes].sort();
  return (
    <div className="box waterfall trace" data-testid="trace-waterfall">
      <div className="waterfall-row waterfall-head">
        <span>Span</span>
        <span>Node</span>
        <span className="num">Duration</span>
        <TimeScale totalMs={totalMs} ticks={4} />
      </div>
      {trace.spans.map((span) => (
        <Fragment key={span.spanId}>
          <SpanRow
            span={span}
            totalMs={totalMs}
            meshes={meshes}
            open={open === span.spanId}
            isChosen={span.spanId === chosen}
            onToggle={() => setOpen(open === span.spanId ? null : span.spanId)}
          />
          {open === span.spanId && <SpanDetail span={span} />}
        </Fragment>
      ))}
      {trace.meshes.length > 0 && trace.nodes.length > 1 && (
        <p className="muted small">Start times come from each node's own clock, and these clocks may differ.</p>
      )}
    </div>
  );
}

interface SpanRowProps {
  readonly span: SpanView;
  readonly totalMs: number;
  readonly meshes: readonly string[];
  readonly open: boolean;
  readonly isChosen: boolean;
  readonly onToggle: () => void;
}

function SpanRow({ span, totalMs, meshes, open, isChosen, onToggle }: SpanRowProps) {
  const { left, width } = barPosition(span.offsetMs, span.durationMs, totalMs);
  const operation = span.attributes["mesh.operation"];
  const failed = span.status === "error";
  return (
    <div
      className={`waterfall-row${isChosen ? " chosen" : ""}`}
      data-testid="span-row"
      data-node={span.node ?? ""}
      data-kind={span.kind}
    >
      <Button
        className="bare span-name cut"
        aria-expanded={open}
        onClick={onToggle}
        style={{ paddingLeft: Math.min(span.depth, MAX_INDENT) * INDENT_PX }}
        title={`${span.name} (${span.kind})`}
      >
        <span aria-hidden="true">{open ? "▾" : "▸"}</span> {stepName(span.name)}
        {typeof operation === "string" && <b> {operation}</b>}
        {span.kind !== "internal" && span.kind !== "unspecified" && <span className="muted"> {span.kind}</span>}
        {span.orphan && <span className="warn"> parent span missing</span>}
        {failed && <span className="bad"> failed</span>}
      </Button>
      <span className="span-node">
        <span className={`badge ${meshClass(span.mesh ?? "", meshes)}`}>{span.mesh ?? UNKNOWN}</span>
        <span className="cut-front">{span.node === null ? UNKNOWN : <NodeName name={span.node} />}</span>
      </span>
      <span className="num">{durationText(span.durationMs)}</span>
      <span className="track">
        <span
          className={failed ? "span-bar step-broken" : "span-bar"}
          style={{ ...typeStyle(span.service ?? ""), left: `${left}%`, width: `${width}%` }}
          title={`${span.name}: ${durationText(span.durationMs)}, starts at ${durationText(span.offsetMs)}`}
        />
      </span>
    </div>
  );
}

function SpanDetail({ span }: { readonly span: SpanView }) {
  const attributes = Object.entries(span.attributes).sort(([a], [b]) => a.localeCompare(b));
  return (
    <div className="inset span-detail">
      {span.slow !== null && (
        <p>
          <LinkedText text={capitalized(span.slow.text)} />.
        </p>
      )}
      <dl className="pairs">
        <Pair label="span" value={`${span.name} (${span.kind})`} />
        <Pair label="service" value={span.service ?? "–"} />
        <Pair label="starts" value={`${durationText(span.offsetMs)} after the first span`} />
        {span.status !== "unset" && <Pair label="status" value={`${span.status} ${span.statusMessage}`} />}
        {attributes.map(([key, value]) => (
          <Pair key={key} label={key} value={Array.isArray(value) ? value.join(", ") : String(value)} />
        ))}
      </dl>
      {span.events.map((event) => (
        <p key={`${event.name}@${event.offsetMs}`}>
          <b>{event.name}</b> at {durationText(event.offsetMs)} <code>{JSON.stringify(event.attributes)}</code>
        </p>
      ))}
    </div>
  );
}
