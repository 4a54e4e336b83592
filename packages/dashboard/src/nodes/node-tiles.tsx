/** Nodes as cards, for narrow windows and wall screens. Only visible cards are rendered. */
import type { CpuLines, NodeView } from "@meshwork/console/api-types";
import { targetOf } from "@meshwork/console/client";
import { type ReactNode, useMemo } from "react";
import { ageNow, ageText, clockText, countText, displayName, rateText, UNKNOWN } from "../format/texts.js";
import { useApi } from "../hooks/use-api.js";
import { useNow } from "../hooks/use-live.js";
import { useSize } from "../hooks/use-size.js";
import { useWindowRows } from "../hooks/use-window-rows.js";
import { type Consumers, consumerRank } from "../model/consumers.js";
import { isGone } from "../model/member-state.js";
import { BudgetBar } from "../parts/budget-bar.js";
import { PassMark } from "../parts/pass-mark.js";
import { NodeName, NodeState, Opinions, TypeMark } from "../parts/texts.js";
import type { Received } from "../state/live-state.js";
import type { ShownNodes } from "./shown-nodes.js";

const TILE_PX = 268;
const GAP_PX = 10;
/** The height of a row of cards, including the gap below it. */
const LINE_PX = 206;

export function NodeTiles({ shown, oldAfterMs }: { readonly shown: ShownNodes; readonly oldAfterMs: number }) {
  const { rows } = shown;
  const [ref, { width }] = useSize<HTMLDivElement>();
  const lines = useCpuLines({ withTimes: true });
  const columns = Math.max(1, Math.floor((width + GAP_PX) / (TILE_PX + GAP_PX)));
  const { from, to, abovePx, belowPx } = useWindowRows(ref, Math.ceil(rows.length / columns), LINE_PX);
  return (
    <div ref={ref}>
      {width > 0 && (
        <ul
          className="tiles"
          style={{
            gridTemplateColumns: `repeat(${columns}, minmax(0, 1fr))`,
            paddingTop: abovePx,
            paddingBottom: belowPx,
          }}
        >
          {rows.slice(from * columns, to * columns).map((row) => (
            <Tile key={row.value.key} row={row} shown={shown} oldAfterMs={oldAfterMs}>
              {lines.get(row.value.name)}
            </Tile>
          ))}
        </ul>
      )}
    </div>
  );
}

interface TileProps {
  readonly row: Received<NodeView>;
  readonly shown: ShownNodes;
  readonly oldAfterMs: number;
  readonly children: ReactNode;
}

function Tile({ row, shown, oldAfterMs, children }: TileProps) {
  const { links, consumers, admission } = shown;
  const { value: node, receivedAtMs } = row;
  const name = displayName(node);
  const ageMs = ageNow(node.statsAgeMs, receivedAtMs, useNow());
  const old = ageMs !== null && ageMs > oldAfterMs;
  const rank = consumerRank(consumers, node.key);
  const classes = ["box tile", `state-${node.state}`, old && "old", rank !== null && `stands-${rank}`];
  const linked = node.statsAgeMs === null || node.id === null ? null : (links.get(node.id)?.length ?? 0);
  const upMs = node.live && node.uptimeMs !== null && ageMs !== null ? node.uptimeMs + ageMs : null;
  return (
    <li className={classes.filter(Boolean).join(" ")} data-testid={`node-tile-${name}`}>
      <p className="row">
        <NodeName name={name} /> <ConsumerMark consumers={consumers} rowKey={node.key} />{" "}
        <PassMark node={node} admission={admission} />
      </p>
      <p className="row tile-line small">
        <TypeMark type={node.type} /> <span className="muted">{node.mesh}</span>
        <NodeState row={row} />
      </p>
      <Opinions row={row} brief />
      {!isGone(node) && (
        <>
          <div className="tile-bars">
            <BudgetBar node={node} of="CPU" />
            <BudgetBar node={node} of="memory" />
          </div>
          {children}
          <dl className="apart below">
            <Figure label="links" value={linked === null ? UNKNOWN : countText(linked)} />
            <Figure label="TX/min" value={rateText(node.framesSentPerMinute)} />
            <Figure label="RX/min" value={rateText(node.framesReceivedPerMinute)} />
            <Figure label="uptime" value={ageText(upMs)} />
          </dl>
          <p className={old ? "warn tiny" : "muted tiny"}>
            metrics {ageMs === null ? "not received yet" : `${ageText(ageMs)} old`}
          </p>
        </>
      )}
    </li>
  );
}

function Figure({ label, value }: { readonly label: string; readonly value: string }) {
  return (
    <div>
      <dt className="muted tiny">{label}</dt>
      <dd>{value}</dd>
    </div>
  );
}

/** Shows badges beside a node's name if the node uses the most CPU or memory, or if it has no gossip neighbours. */
export function ConsumerMark({ consumers, rowKey }: { readonly consumers: Consumers; readonly rowKey: string }) {
  const { topCpu, topRam, alone } = consumers;
  const most = [rowKey === topCpu && "CPU", rowKey === topRam && "memory"].filter(Boolean).join(" and ");
  const lonely = alone.has(rowKey);
  return (
    <>
      {most !== "" && (
        <span className={lonely ? "badge tone-bad" : "badge"} title={`Uses the most ${most} of all live nodes`}>
          top {most}
        </span>
      )}
      {lonely && (
        <span className="badge tone-bad" title="Its active view is empty, so it is cut off from its mesh">
          no peers
        </span>
      )}
    </>
  );
}

/**
 * Returns the CPU sparklines of all nodes by name, and reloads them once a minute. If `wanted` is false, the map is
 * empty.
 */
export function useCpuLines({ wanted = true, withTimes = false }): ReadonlyMap<string | null, ReactNode> {
  const minute = Math.floor(useNow() / 60_000);
  const { data } = useApi(wanted ? targetOf("GET /api/figures") : null, minute);
  return useMemo(
    () =>
      new Map(
        data?.nodes.map((line) => [
          line.name,
          <CpuLine key={line.name} line={line} untilMs={data.atMs} withTimes={withTimes} />,
        ]),
      ),
    [data, withTimes],
  );
}

const SPAN_MS = 3_600_000;
const [WIDTH, HEIGHT] = [240, 24];

interface CpuLineProps {
  readonly line: CpuLines["nodes"][number];
  /** The time at the right end of the sparkline. */
  readonly untilMs: number;
  /** Whether to label both ends of the sparkline with their times. */
  readonly withTimes: boolean;
}

/** A node's CPU use over the last hour as a small line. Red strokes mark deaths, restarts and faults. */
function CpuLine({ line: { name, points, marksAtMs }, untilMs, withTimes }: CpuLineProps) {
  const x = (atMs: number) => WIDTH * (1 - (untilMs - atMs) / SPAN_MS);
  const isKnown = points.some(({ cpuUsedCores }) => cpuUsedCores !== null);
  const most = Math.max(0.01, ...points.map(({ cpuUsedCores }) => cpuUsedCores ?? 0));
  // Leave a gap in the line wherever a value is unknown.
  const path = points.map(({ atMs, cpuUsedCores: cores }, at) => {
    if (cores === null) return "";
    const begins = (points[at - 1]?.cpuUsedCores ?? null) === null;
    return `${begins ? "M" : "L"}${x(atMs).toFixed(1)},${(HEIGHT - (HEIGHT - 2) * (cores / most)).toFixed(1)}`;
  });
  const title = `CPU in the last hour${isKnown ? `, at most ${most.toFixed(2)} cores` : ": unknown"}`;
  const line = (
    <svg
      className="cpu-line"
      viewBox={`0 0 ${WIDTH} ${HEIGHT}`}
      preserveAspectRatio="none"
      role="img"
      aria-label={title}
    >
      <title>{title}</title>
      {marksAtMs
        .filter((atMs) => untilMs - atMs < SPAN_MS)
        .map((atMs) => (
          <line key={atMs} className="cpu-line-mark" x1={x(atMs)} x2={x(atMs)} y1={0} y2={HEIGHT} />
        ))}
      <path d={path.join("")} data-testid={`cpu-line-${name}`} />
    </svg>
  );
  if (!withTimes) return line;
  return (
    <div>
      {line}
      <p className="apart muted tiny" aria-hidden="true">
        <span>{clockText(untilMs - SPAN_MS).slice(0, 5)}</span>
        <span>{clockText(untilMs).slice(0, 5)}</span>
      </p>
    </div>
  );
}
