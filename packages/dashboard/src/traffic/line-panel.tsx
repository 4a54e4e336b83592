/**
 * The panel beside the traffic map. It shows the figures of the chosen line, its failed and slowest calls, and the
 * pairs of nodes that make these calls.
 */

import { targetOf } from "@meshwork/console/client";
import { useEffect } from "react";
import { durationText, partText, rateText, shortName, UNKNOWN } from "../format/texts.js";
import { useApi } from "../hooks/use-api.js";
import { Button } from "../parts/fields.js";
import { FailureNote } from "../parts/section.js";
import { NodeText } from "../parts/site-labels.js";
import { Age } from "../parts/texts.js";
import type { LiveData } from "../state/live-state.js";
import { routeHash } from "../state/route.js";
import { useArrivals } from "../traces/use-arrivals.js";
import type { TrafficLine } from "./traffic.js";

export interface LinePanelProps {
  /** The line that the user has selected on the traffic map, or null if none is selected. */
  readonly line: TrafficLine | null;
  /**
   * A line on the traffic map can combine the calls of many nodes. This array splits the selected line into one entry
   * for each pair of nodes.
   */
  readonly within: readonly TrafficLine[];
  readonly live: LiveData;
}

const PAIRS_SHOWN = 12;

export function LinePanel({ line, within, live }: LinePanelProps) {
  return (
    <section
      className={line === null ? "box panel" : "box panel is-chosen"}
      aria-label="Calls"
      data-testid="line-panel"
      data-panel
      tabIndex={-1}
    >
      {line === null ? (
        <>
          <h2>All calls</h2>
          <p className="muted">Click a line to see only its calls, or a call to see why it failed or was slow.</p>
        </>
      ) : (
        <>
          <header className="apart">
            <h2>
              {line.from} → {line.to}
            </h2>
            <a className="quiet" href={routeHash("traffic")} aria-label="Close the details" data-close-panel>
              ✕
            </a>
          </header>
          <p className="muted">{figuresOf(line)}</p>
        </>
      )}
      <SlowCalls from={line?.from ?? null} to={line?.to ?? null} live={live} />
      {within.length > 0 && (
        <>
          <h3>Between nodes, slowest first</h3>
          <ol className="slow-calls">
            {within
              .toSorted((a, b) => (b.p95Ms ?? 0) - (a.p95Ms ?? 0))
              .slice(0, PAIRS_SHOWN)
              .map((pair) => (
                <li key={pair.key}>
                  <a href={routeHash("traffic", pair.key)}>
                    <b>{durationText(pair.p95Ms)}</b>
                    <span className="small cut">
                      <NodeText name={pair.from} brief /> → <NodeText name={pair.to} brief />
                    </span>
                    <span className={pair.failedPerMinute ? "bad" : "muted"}>{rateText(pair.perMinute)}/min</span>
                  </a>
                </li>
              ))}
          </ol>
        </>
      )}
    </section>
  );
}

function figuresOf({ perMinute, failedPerMinute, p95Ms, slowest }: TrafficLine): string {
  const failed = failedPerMinute ? `, ${partText(failedPerMinute, perMinute)} failed` : "";
  const speed = p95Ms === null ? "" : `, p95 ${durationText(p95Ms)}${slowest === null ? "" : ` for ${slowest}`}`;
  return `${rateText(perMinute)} calls per minute${failed}${speed}`;
}

const SHOWN = 12;
const AGAIN_MS = 2_000;

interface SlowCallsProps {
  /** The calling and the called service or node. Null matches any. */
  readonly from: string | null;
  readonly to: string | null;
  readonly live: LiveData;
}

/**
 * Lists the newest failed calls and then the slowest calls, either between one caller and callee or overall. The list
 * changes only when the user refreshes it, so that no row moves just before a click.
 */
function SlowCalls({ from, to, live }: SlowCallsProps) {
  const query = { limit: SHOWN, ...(from !== null && { from }), ...(to !== null && { to }) };
  const { data, receivedAtMs, failure, refresh } = useApi(targetOf("GET /api/calls", { query }));
  const arrived = useArrivals(live, AGAIN_MS);
  const isEmpty = data?.messages.length === 0;
  // biome-ignore lint/correctness/useExhaustiveDependencies: an empty list fills itself when messages arrive
  useEffect(() => {
    if (isEmpty) refresh();
  }, [arrived]);
  return (
    <>
      <div className="apart">
        <h3>Failed and slowest calls</h3>
        <Button onClick={refresh}>Refresh</Button>
      </div>
      <FailureNote failure={failure} what="Could not load the calls" />
      {isEmpty && <p className="muted small">None stored yet</p>}
      <ol className="slow-calls">
        {data?.messages.map((call) => (
          <li key={call.key}>
            <a href={routeHash("traces", call.key.replace("-", "/"))} data-testid="slow-call">
              <b className={call.outcome === "ok" ? "" : "bad"}>{durationText(call.durationMs)}</b>
              <span>
                {call.operation ?? "message"}
                {call.outcome !== "ok" && <bdi className="bad"> {call.error || (call.outcome ?? UNKNOWN)}</bdi>}
              </span>
              <Age ageMs={call.ageMs} receivedAtMs={receivedAtMs} brief />
              <span className="muted small cut slow-ends">
                {[call.from, call.to].map((name) => (name === null ? UNKNOWN : shortName(name))).join(" → ")}
              </span>
            </a>
          </li>
        ))}
      </ol>
    </>
  );
}
