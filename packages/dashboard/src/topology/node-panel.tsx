/** The panel with the details of the hovered or chosen node: metrics, connections, latest events and actions. */
import type { EventView, MeshRules, NodeView } from "@meshwork/console/api-types";
import { targetOf } from "@meshwork/console/client";
import { Suspense } from "react";
import { NodeActions } from "../actions/node-actions.js";
import {
  ageNow,
  ageText,
  bytesText,
  coresText,
  countText,
  durationText,
  idPrefix,
  rateText,
  UNKNOWN,
} from "../format/texts.js";
import { useApi } from "../hooks/use-api.js";
import { useNow } from "../hooks/use-live.js";
import { passText } from "../model/admission.js";
import { pathText, relayName, reportText } from "../model/link-kind.js";
import { isGone, watches } from "../model/member-state.js";
import { lazyView } from "../parts/lazy-view.js";
import { PassMark } from "../parts/pass-mark.js";
import { NodeText } from "../parts/site-labels.js";
import { Age, EventAge, LinkedText, NodeName, NodeState, Opinions, TypeMark } from "../parts/texts.js";
import type { LiveData, Received } from "../state/live-state.js";
import { routeHash, type Tab } from "../state/route.js";
import { typeStyle } from "../state/type-colours.js";
import type { MapNode, MeshMap } from "./map-model.js";
import type { MapView } from "./map-view.js";

const WhySection = lazyView(async () => (await import("../why/why-section.js")).WhySection);

export interface NodePanelProps {
  readonly looked: MapNode | null;
  readonly map: MeshMap;
  readonly view: MapView;
  readonly data: LiveData;
  /** True if the map shows the present instead of the past. Only then can the user query the node and act on it. */
  readonly isPresent: boolean;
}

export function NodePanel({ looked, map, view, data, isPresent }: NodePanelProps) {
  if (looked === null)
    return (
      <section className="box panel is-hint" aria-label="Node">
        <p className="muted">Point at a node to see its links. Click it to see its details and actions.</p>
      </section>
    );
  const { tab, oldAfterMs } = view;
  const pinned = view.chosen !== null;
  const row = looked.node === null ? null : (data.nodes.get(looked.node.key) ?? null);
  const node = row?.value ?? null;
  return (
    <section
      className={pinned ? "box panel is-chosen" : "box panel"}
      aria-label="Node"
      data-testid="node-panel"
      data-panel
      tabIndex={-1}
    >
      <header className="apart">
        <h2 className="mono">
          <NodeText name={looked.name} whole />
        </h2>
        {pinned && (
          <a className="quiet" href={routeHash(tab)} aria-label="Close the details" data-close-panel>
            ✕
          </a>
        )}
      </header>
      <p className="row panel-line">
        <TypeMark type={looked.type} />
        {row !== null && <NodeState row={row} />}
        {isPresent && node?.process?.state === "stopped" && (
          <span className="badge" title="Somebody has stopped it. Its identity and events stay on disk.">
            stopped
          </span>
        )}
        {looked.role !== "usual" && <span className="badge">{looked.role === "alone" ? "no links" : looked.role}</span>}
        {isPresent && row !== null && <PassMark node={row.value} admission={data.cluster.value.admission} />}
      </p>
      {node !== null && !watches(data.cluster.value.console, node.mesh) && (
        <p className="muted">This console does not watch {node.mesh}, so it knows only the process of this node.</p>
      )}
      {row !== null && <Opinions row={row} />}
      {pinned && isPresent && node !== null && <NodeActions node={node} cluster={data.cluster.value} />}
      {isPresent && row !== null && !isGone(row.value) && (
        <PanelFigures row={row} admission={data.cluster.value.admission} oldAfterMs={oldAfterMs} />
      )}
      {pinned && isPresent && node?.name != null && <PanelFiguresDay name={node.name} />}
      <Suspense fallback={null}>
        {pinned && isPresent && node !== null && <WhySection key={node.key} a={node} data={data} />}
      </Suspense>
      <PanelLinks looked={looked} map={map} tab={tab} />
      {isPresent && node?.name != null && <PanelRecent name={node.name} data={data} isAsked={pinned} />}
      {isPresent && node?.name != null && (
        <p className="row below">
          <a href={routeHash("nodes", node.name)}>all metrics</a> <a href={routeHash("boot", node.name)}>boot trace</a>{" "}
          {node.live && <a href={routeHash("directory", node.name)}>directory</a>}
        </p>
      )}
    </section>
  );
}

interface PanelFiguresProps {
  readonly row: Received<NodeView>;
  readonly admission: readonly MeshRules[];
  readonly oldAfterMs: number;
}

/** All metrics of a node, with their age. */
function PanelFigures({ row, admission, oldAfterMs }: PanelFiguresProps) {
  const node = row.value;
  const pass = passText(node, admission);
  const ageMs = ageNow(node.statsAgeMs, row.receivedAtMs, useNow());
  const shared = node.process?.shared === true;
  const pairs: readonly (readonly [string, string])[] = [
    ["address", node.location ?? UNKNOWN],
    ["path from the console", pathText(node.path) ?? UNKNOWN],
    ...(node.homeRelay == null ? [] : [["home relay", relayName(node.homeRelay)] as const]),
    ["uptime", ageText(node.uptimeMs === null || ageMs === null ? null : node.uptimeMs + ageMs)],
    ["boot time", node.bootMs === null ? UNKNOWN : durationText(node.bootMs)],
    ["PID", node.process?.pid == null ? UNKNOWN : `${node.process.pid}${shared ? ", shared" : ""}`],
    ["CPU", `${coresText(node.cpuUsedCores)} of ${coresText(node.cpuBudgetCores)} cores`],
    ["memory", `${bytesText(node.ramUsedBytes)} of ${bytesText(node.ramBudgetBytes)}`],
    ["load class", node.loadClass ?? UNKNOWN],
    ["frames/min", `↑ ${rateText(node.framesSentPerMinute)}  ↓ ${rateText(node.framesReceivedPerMinute)}`],
    ["connections", `${countText(node.connections)} (${countText(node.connectionsOpened)} opened since start)`],
    ["directory", `${countText(node.directorySize)} entries`],
    ["event-loop delay p99", durationText(node.eventLoopDelayP99Ms)],
    ...(pass === undefined
      ? []
      : [["pass", pass.from === null ? pass.text : `${pass.text}, from ${pass.from}`] as const]),
    ["version", node.version ?? UNKNOWN],
    ["record", `generation ${countText(node.generation)}, sequence ${countText(node.sequence)}`],
    ...(node.agreeing > 0
      ? [["state confirmed by", `${countText(node.agreeing)} other ${node.agreeing === 1 ? "node" : "nodes"}`] as const]
      : []),
  ];
  return (
    <>
      <dl className="panel-figures" data-stale={(ageMs !== null && ageMs > oldAfterMs) || undefined}>
        {pairs.map(([label, value]) => (
          <div key={label} className="apart">
            <dt className="muted">{label}</dt>
            <dd>{value}</dd>
          </div>
        ))}
      </dl>
      <p className="below muted small">
        metrics <Age ageMs={node.statsAgeMs} receivedAtMs={row.receivedAtMs} /> old, record{" "}
        <Age ageMs={node.recordAgeMs} receivedAtMs={row.receivedAtMs} /> old
      </p>
    </>
  );
}

const FigureCharts = lazyView(async () => (await import("../figures/figure-charts.js")).FigureCharts);

/**
 * Charts a node's CPU, memory, traffic and latency over the last day on a common time axis, and marks its deaths and
 * faults.
 */
function PanelFiguresDay({ name }: { readonly name: string }) {
  const minute = Math.floor(useNow() / 60_000);
  const { data } = useApi(targetOf("GET /api/nodes/{name}/figures", { path: { name } }), minute);
  return (
    <>
      <h3>Last day</h3>
      {data === null || data.points.length < 2 ? (
        <p className="muted small">Nodes report once a minute. A chart needs two reports.</p>
      ) : (
        <Suspense fallback={null}>
          <FigureCharts figures={data} />
        </Suspense>
      )}
    </>
  );
}

/**
 * Lists a node's gossip connections. For each connection, it shows whether both nodes report the connection or only one
 * does.
 */
function PanelLinks({ looked, map, tab }: { readonly looked: MapNode; readonly map: MeshMap; readonly tab: Tab }) {
  const links = map.links.filter(({ link }) => link.a === looked.id || link.b === looked.id);
  // The heading counts connections between members separately from connections to observers. Its first number then
  // matches the number in the table of nodes.
  const members = links.filter(({ kind }) => kind === "member");
  const observers = links.length - members.length;
  return (
    <>
      <h3 data-testid="panel-link-count">
        {members.length} {members.length === 1 ? "link" : "links"}
        {members.length > 0 && (
          <span className="muted">
            {" "}
            · {members.filter(({ report }) => report === "both").length} reported by both ends
          </span>
        )}
        {observers > 0 && <span className="muted"> · {observers} to observers</span>}
      </h3>
      <ul className="panel-links" data-testid="panel-links">
        {links.map(({ link, kind, report, relayed, old }) => {
          const otherId = link.a === looked.id ? link.b : link.a;
          const other = map.nodes.find(({ id }) => id === otherId);
          const name = other?.name ?? idPrefix(otherId);
          return (
            <li key={link.key} className="row">
              <span className="dot" style={typeStyle(other?.type ?? "")} aria-hidden="true" />
              <a className="mono" href={routeHash(tab, name)}>
                <NodeText name={name} />
              </a>
              {kind === "observer" && <span className="badge crossing">in {link.mesh}</span>}
              {link.path != null && (
                <span className={relayed ? "badge" : "muted small"} title={pathText(link.path)}>
                  {relayed ? "relayed" : "direct"}
                </span>
              )}
              {old && <span className="muted small">outdated</span>}
              {report !== "both" && <span className="warn">{reportText(link, looked.id)}</span>}
            </li>
          );
        })}
      </ul>
    </>
  );
}

const SHOWN = 6;

interface PanelRecentProps {
  readonly name: string;
  readonly data: LiveData;
  /**
   * Whether to load the node's older events from the console. This is done for a chosen node, but not for a hovered
   * one.
   */
  readonly isAsked: boolean;
}

/** The latest events and messages of a node. */
function PanelRecent({ name, data, isAsked }: PanelRecentProps) {
  const target = isAsked ? targetOf("GET /api/events", { query: { node: name, limit: SHOWN } }) : null;
  const asked = useApi(target, askedVersion(data));
  const stored = asked.data?.events.map((value) => ({ value, receivedAtMs: asked.receivedAtMs }));
  const events = lastEvents(name, data.events, stored ?? []).slice(0, SHOWN);
  const messages = data.messages.filter(({ value }) => value.from === name || value.to === name).slice(0, SHOWN);
  return (
    <>
      <h3>Latest events</h3>
      {events.length === 0 && (
        <p className="muted small">
          {stored === undefined ? `None among the last ${data.events.length}` : "None stored by the console"}
        </p>
      )}
      <ol className="panel-recent" data-testid="panel-events">
        {events.map(({ value, receivedAtMs }) => (
          <li key={value.id} className={`severity-${value.severity}`}>
            <EventAge event={value} receivedAtMs={receivedAtMs} />
            <span>
              <LinkedText text={value.message.replace(`: ${name}:`, ":").replaceAll(name, "it")} />
            </span>
          </li>
        ))}
      </ol>
      <h3>Latest messages</h3>
      {messages.length === 0 && <p className="muted small">None among the last {data.messages.length}</p>}
      <ol className="panel-recent">
        {messages.map(({ value, receivedAtMs }) => {
          const out = value.from === name;
          const other = out ? value.to : value.from;
          return (
            <li key={value.key}>
              <Age ageMs={value.ageMs} receivedAtMs={receivedAtMs} brief />
              <span>
                {out ? "→" : "←"} <a href={routeHash("traces", value.traceId)}>{value.operation ?? "message"}</a>{" "}
                {other === null ? UNKNOWN : <NodeName name={other} brief />}{" "}
                <span className={value.outcome === "ok" ? "muted" : "bad"}>
                  {value.outcome === "ok" ? durationText(value.durationMs) : (value.outcome ?? UNKNOWN)}
                </span>
              </span>
            </li>
          );
        })}
      </ol>
    </>
  );
}

/**
 * One update of the live stream contains at most this many events. If more events have happened since the previous
 * update, the page misses some.
 */
const STREAM_EVENTS = 100;

/**
 * The console's live stream may skip events, so the panel reloads a node's events whenever this function's result
 * changes. The result changes when the stream restarts, and after every `STREAM_EVENTS` events.
 */
export function askedVersion({ snapshotAtMs, events }: LiveData): string {
  return `${snapshotAtMs} ${Math.floor((events[0]?.value.id ?? 0) / STREAM_EVENTS)}`;
}

/**
 * Returns the latest events about the node `name`, newest first. It merges two lists. `streamed` comes from the
 * console's live stream and covers all nodes. `stored` was requested from the console for this one node.
 */
export function lastEvents(
  name: string,
  streamed: readonly Received<EventView>[],
  stored: readonly Received<EventView>[],
): readonly Received<EventView>[] {
  const ofNode = streamed.filter(({ value }) => value.node === name || value.by.includes(name));
  const byId = new Map([...stored, ...ofNode].map((event) => [event.value.id, event]));
  return [...byId.values()].sort((one, other) => other.value.id - one.value.id);
}
