/**
 * The Runtime tab's table of nodes. Each row shows a node's memory, its open handles such as sockets and timers, its
 * event-loop delay, and the number of items in its internal collections and queues.
 */
import { ageNow, ageText, bytesText, countText, durationText } from "../format/texts.js";
import { useNow } from "../hooks/use-live.js";
import { NodeText } from "../parts/site-labels.js";
import { TypeMark } from "../parts/texts.js";
import { routeHash } from "../state/route.js";
import { HANDLES, MEMORY, type RuntimeRow } from "../state/runtime-state.js";
import type { Trend, TrendKind } from "../state/trend.js";
import { num, Table, useSorted } from "../tables/table.js";
import { changeText, itemsOf, trendKindOf } from "./growth.js";

const HEADS = [
  { by: "name", text: "Node" },
  { by: "type", text: "Type" },
  { by: "up", ...num("Uptime") },
  { by: "memory", ...num("Memory", "Resident memory of the node's process") },
  { by: "memoryChange", ...num("Change", "Memory growth since you opened this tab") },
  "Trend",
  { by: "handles", ...num("Handles", "Open handles of the process, such as sockets and timers") },
  { by: "delay", ...num("Loop delay", "Event-loop delay: 99th percentile since the previous metrics") },
  { by: "items", ...num("Items", "Total number of items in the node's collections and queues") },
  { by: "leaks", ...num("Leaks?", "Collections that only grow") },
  { by: "age", ...num("Metrics age", "Age of the node's metrics") },
];
/** An event-loop delay above this value is highlighted. */
const LATE_MS = 50;
/**
 * A node's metrics count as outdated after three times the interval at which nodes report them, but never before they
 * reach this age.
 */
const OLD_MS = 6_000;

export interface NodeRuntimeTableProps {
  readonly rows: readonly RuntimeRow[];
  readonly chosen: string | null;
  readonly intervalMs: number;
}

export function NodeRuntimeTable({ rows, chosen, intervalMs }: NodeRuntimeTableProps) {
  const nowMs = useNow();
  const oldMs = Math.max(OLD_MS, 3 * intervalMs);
  const valuesOf = (row: RuntimeRow) => ({
    name: nameOf(row),
    type: row.view.type,
    up: row.view.uptimeMs,
    memory: row.view.rssBytes,
    memoryChange: row.trends.get(MEMORY)?.change ?? null,
    handles: row.view.handles,
    delay: row.view.eventLoopDelayP99Ms,
    items: itemsOf(row),
    leaks: leaksOf(row),
    age: ageNow(row.view.statsAgeMs, row.receivedAtMs, nowMs),
  });
  const [shown, order] = useSorted(rows, valuesOf, { by: "memory", descending: true });
  return (
    <Table heads={HEADS} order={order} className="named">
      {shown.map((row) => {
        const { view, trends } = row;
        const name = nameOf(row);
        const ageMs = ageNow(view.statsAgeMs, row.receivedAtMs, nowMs);
        const leaks = leaksOf(row);
        const memory = trends.get(MEMORY);
        return (
          <tr
            key={view.key}
            className={chosen === name ? "chosen" : undefined}
            data-old={ageMs === null || ageMs > oldMs || undefined}
            data-testid={`runtime-row-${name}`}
          >
            <th scope="row">
              <a className="mono name" href={routeHash("runtime", chosen === name ? null : name)}>
                <NodeText name={name} />
              </a>
            </th>
            <td>
              <TypeMark type={view.type} />
            </td>
            <td className="num">{ageText(ageNow(view.uptimeMs, row.receivedAtMs, nowMs))}</td>
            <td
              className="num"
              title={view.shared === true ? "Memory of a process that several nodes share" : undefined}
            >
              {bytesText(view.rssBytes)}
            </td>
            <td className="num">{changeText(MEMORY, memory?.change ?? 0)}</td>
            <td>{memory !== undefined && <Sparkline trend={memory} trendKind={memory.trendKind()} />}</td>
            <td className="num">
              {countText(view.handles)}{" "}
              <span className="muted">{changeText(HANDLES, trends.get(HANDLES)?.change ?? 0)}</span>
            </td>
            <td className={(view.eventLoopDelayP99Ms ?? 0) > LATE_MS ? "num warn" : "num"}>
              {durationText(view.eventLoopDelayP99Ms)}
            </td>
            <td className="num">{countText(itemsOf(row))}</td>
            <td className={leaks > 0 ? "num bad" : "num"}>{countText(leaks)}</td>
            <td className="num">{ageText(ageMs)}</td>
          </tr>
        );
      })}
    </Table>
  );
}

function nameOf({ view }: RuntimeRow): string {
  return view.name ?? view.key;
}

function leaksOf({ trends }: RuntimeRow): number {
  return [...trends].filter(([collection, trend]) => trendKindOf(collection, trend) === "leak").length;
}

const WIDTH = 90;
const HEIGHT = 18;

/**
 * Draws a sparkline of a metric, such as a collection's size, since the tab was opened. The y-axis runs from the
 * smallest to the largest value.
 */
export function Sparkline({ trend, trendKind }: { readonly trend: Trend; readonly trendKind: TrendKind }) {
  const { samples } = trend;
  const values = samples.map(({ value }) => value);
  const [least, most] = [Math.min(...values), Math.max(...values)];
  const first = samples[0]!.atMs;
  const spanMs = Math.max(1, samples.at(-1)!.atMs - first);
  const points = samples.map(({ atMs, value }) => {
    const y = most === least ? HEIGHT / 2 : HEIGHT - 2 - ((value - least) / (most - least)) * (HEIGHT - 4);
    return `${(((atMs - first) / spanMs) * WIDTH).toFixed(1)},${y.toFixed(1)}`;
  });
  return (
    <svg className={`sparkline is-${trendKind}`} width={WIDTH} height={HEIGHT} aria-hidden="true">
      <polyline points={points.length === 1 ? `0,${HEIGHT / 2} ${WIDTH},${HEIGHT / 2}` : points.join(" ")} />
    </svg>
  );
}
