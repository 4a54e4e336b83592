/**
 * The Traffic tab. It shows a map that draws the calls between services or nodes as lines. A panel beside the map lists
 * the calls of the selected line, and a table below has all statistics.
 */

import type { ServiceEdge, ServiceRef } from "@meshwork/console/api-types";
import { useMemo, useState } from "react";
import { ageText, countText, durationText, partText, rateText } from "../format/texts.js";
import { useSearchParam } from "../hooks/use-query.js";
import { Button } from "../parts/fields.js";
import { Empty } from "../parts/section.js";
import { AgeCell, TypeMark } from "../parts/texts.js";
import type { TabProps } from "../state/live-state.js";
import { num, Table } from "../tables/table.js";
import { LinePanel } from "./line-panel.js";
import { nodeTraffic, quietLines, serviceTraffic, withoutLines } from "./traffic.js";
import { TrafficMap } from "./traffic-map.js";

/**
 * Matches the key of a line on the traffic map if the line connects two nodes rather than two services. An example is
 * `mesh1.gateway.5dfc4b>…`.
 */
const BETWEEN_NODES = /^[^.>]+\.[^.>]+\.[^.>]+>/;

export function TrafficTab({ data, item }: TabProps) {
  const [asked, setLevel] = useSearchParam("level");
  const level = asked === "nodes" || BETWEEN_NODES.test(item ?? "") ? "nodes" : "services";
  const { value: graph, receivedAtMs } = data.services;
  const [withQuiet, setWithQuiet] = useState(false);
  const known = useMemo(() => [...data.nodes.values()].map(({ value }) => value), [data.nodes]);
  const services = useMemo(() => serviceTraffic(graph), [graph]);
  const quiet = useMemo(() => quietLines(services, item), [services, item]);
  const busy = useMemo(() => withoutLines(services, quiet, known), [services, quiet, known]);
  const nodes = useMemo(() => nodeTraffic(graph, known), [graph, known]);
  const traffic = level === "nodes" ? nodes : withQuiet ? services : busy;
  const line = [...services.lines, ...nodes.lines].find(({ key }) => key === item) ?? null;
  const isWithin = (node: string, end: string) => node.startsWith(`${end}.`);
  const within = nodes.lines.filter(
    ({ from, to }) => line !== null && isWithin(from, line.from) && isWithin(to, line.to),
  );
  const show = (next: "services" | "nodes") => {
    setLevel(next === "nodes" ? next : "");
    if (next === "services" && BETWEEN_NODES.test(item ?? "")) window.location.hash = "#/traffic";
  };
  return (
    <div className="topology traffic">
      <div className="map-column">
        <div className="row traffic-tools">
          {(["services", "nodes"] as const).map((each) => (
            <Button key={each} aria-pressed={each === level} onClick={() => show(each)} data-testid={`traffic-${each}`}>
              {each}
            </Button>
          ))}
          {level === "services" && quiet.size > 0 && (
            <Button
              aria-pressed={withQuiet}
              title="Nobody has called there within the last minute"
              onClick={() => setWithQuiet(!withQuiet)}
              data-testid="traffic-quiet"
            >
              {quiet.size} quiet {quiet.size === 1 ? "line" : "lines"}
            </Button>
          )}
          <Legend />
        </div>
        {graph.edges.length === 0 ? (
          <Empty title="No calls yet">
            A call appears once the spans of both nodes have arrived. A cluster started with <code>--no-traffic</code>{" "}
            makes no calls by itself.
          </Empty>
        ) : (
          <TrafficMap traffic={traffic} level={level} chosen={item} />
        )}
      </div>
      <aside className="side-column">
        <LinePanel line={line} within={within} live={data} />
      </aside>
      {graph.edges.length > 0 && (
        <div className="traffic-table">
          <p className="muted small">
            Calls of the last {ageText(graph.windowMs)}.
            {graph.unpaired > 0 && ` ${countText(graph.unpaired)} with a missing span are not counted.`}
            {graph.uncounted > 0 && ` ${countText(graph.uncounted)} are not counted because the table was full.`}
          </p>
          <ServiceEdgeTable edges={graph.edges} receivedAtMs={receivedAtMs} />
        </div>
      )}
    </div>
  );
}

const LOOKS = [
  ["", "no call failed"],
  ["tone-warn", "some failed"],
  ["tone-bad", "10 % or more failed"],
  ["crossing", "to another mesh"],
] as const;

function Legend() {
  return (
    <span className="row legend">
      {LOOKS.map(([look, text]) => (
        <span key={look} className="line-sample">
          <svg width="28" height="8" aria-hidden="true">
            <path className={`call ${look}`} d="M0 4H28" style={{ strokeWidth: 2.5 }} />
          </svg>
          {text}
        </span>
      ))}
      <span className="muted">wider: more calls · label: p95 of the slowest operation</span>
    </span>
  );
}

const HEADS = [
  "From",
  "To",
  "Operation",
  num("Calls"),
  num("Per min", "Calls per minute, over the last minute"),
  num("Errors"),
  num("p50", "Half of the newest 256 calls took at most this long"),
  num("p95", "95 of 100 of the newest 256 calls took at most this long"),
  num("p99", "99 of 100 of the newest 256 calls took at most this long"),
  num("Max", "The longest call since the console started"),
  num("Last call", "Time since the last call"),
];

/** The calls between services, with their counts, errors and durations. */
function ServiceEdgeTable({ edges, receivedAtMs }: { edges: readonly ServiceEdge[]; receivedAtMs: number }) {
  const sorted = [...edges].sort((a, b) => b.calls - a.calls || a.key.localeCompare(b.key));
  return (
    <Table heads={HEADS} scrolls="Calls by operation">
      {sorted.map((edge) => (
        <tr key={edge.key} data-testid="service-edge">
          <td>
            <TypeMark type={edge.from.service}>{serviceName(edge.from)}</TypeMark>
          </td>
          <td>
            <TypeMark type={edge.to.service}>{serviceName(edge.to)}</TypeMark>
          </td>
          <td className={edge.from.mesh === edge.to.mesh ? "" : "crossing-text"}>{edge.operation}</td>
          <td className="num">{countText(edge.calls)}</td>
          <td className="num">{rateText(edge.callsPerMinute)}</td>
          <td className={edge.errors > 0 ? "num bad" : "num"}>
            {countText(edge.errors)}
            {edge.errors > 0 && ` (${partText(edge.errors, edge.calls)})`}
          </td>
          <td className="num">{durationText(edge.p50Ms)}</td>
          <td className="num">{durationText(edge.p95Ms)}</td>
          <td className="num">{durationText(edge.p99Ms)}</td>
          <td className="num">{durationText(edge.maxMs)}</td>
          <AgeCell ageMs={edge.ageMs} receivedAtMs={receivedAtMs} />
        </tr>
      ))}
    </Table>
  );
}

const serviceName = ({ mesh, service }: ServiceRef) => `${mesh}.${service}`;
