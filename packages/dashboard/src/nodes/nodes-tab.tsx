/**
 * The Nodes tab. It shows the state and load of all nodes. Below that, it shows how many network frames of each kind
 * every node has sent and received.
 */
import { useMemo, useState } from "react";
import { FilterBar } from "../filter/filter-bar.js";
import { useLive, useNow } from "../hooks/use-live.js";
import { useParams, useSearchParam } from "../hooks/use-query.js";
import { consumersOf } from "../model/consumers.js";
import { linkKind, linksByEnd } from "../model/link-kind.js";
import { inOrder, isGone, shownByDefault } from "../model/member-state.js";
import { matchesFilter } from "../model/node-filter.js";
import { Empty, Section } from "../parts/section.js";
import { useLabels } from "../parts/site-labels.js";
import { Age, AsOf } from "../parts/texts.js";
import type { Received, TabProps } from "../state/live-state.js";
import { isFiltering, NODE_FILTER } from "../state/query.js";
import { routeHash } from "../state/route.js";
import { SaveButtons } from "../tables/save-buttons.js";
import { FramesTable, framesOf } from "./frames-table.js";
import { orderRows, orderText, parseOrder } from "./node-order.js";
import { NodeTable } from "./node-table.js";
import { NodeTiles } from "./node-tiles.js";
import "../styles/tiles.css";
import type { NodeView } from "@meshwork/console/api-types";
import { groupsOf } from "../format/groups.js";
import { bytesText, coresText } from "../format/texts.js";
import { Button, Select } from "../parts/fields.js";
import type { Sorting } from "../tables/sorting.js";

/** Metrics never count as outdated before this age, so that a single late report does not matter. */
const MIN_OLD_MS = 6_000;

export function NodesTab({ data, item }: TabProps) {
  const { lastEventAtMs } = useLive();
  const { nodes, links } = data;
  const [all, setAll] = useState(false);
  const [sort, setSort] = useSearchParam("sort");
  const [view, setView] = useSearchParam("view");
  const filter = useParams(NODE_FILTER);
  const nowMs = useNow();
  const order = useMemo(() => parseOrder(sort), [sort]);
  const known = useMemo(() => inOrder(nodes.values()), [nodes]);
  const byEnd = useMemo(() => {
    // Show only connections between members of the same mesh, as the Topology view does. Connections to observers are
    // left out.
    const meshOf = (id: string) => nodes.get(id)?.value.mesh;
    const members = [...links.values()].filter(({ value }) => linkKind(value, meshOf) === "member");
    return linksByEnd(members.map(({ value }) => value));
  }, [links, nodes]);
  const consumers = useMemo(() => consumersOf(known.map(({ value }) => value)), [known]);
  const labels = useLabels();
  if (known.length === 0)
    return <Empty title="No nodes yet">Nodes appear here as soon as the console discovers them.</Empty>;
  const inPicture = known.filter(shownByDefault(data, nowMs));
  const older = known.length - inPicture.length;
  const offered = all ? known : inPicture;
  const matching = isFiltering(filter) ? offered.filter(({ value }) => matchesFilter(filter, value, labels)) : offered;
  const rows = orderRows(matching, order, byEnd, nowMs);
  const present = rows.filter(({ value }) => !isGone(value));
  const tiles = view === "cards";
  const shown = { rows, links: byEnd, consumers, admission: data.cluster.value.admission };
  const goTo = (name: string) => {
    window.location.hash = routeHash("nodes", name);
  };
  return (
    <>
      <Section title={`Nodes (${rows.length})`} aside={<AsOf receivedAtMs={lastEventAtMs} />}>
        <div className="row controls">
          <FilterBar nodes={offered.map(({ value }) => value)} onEnter={goTo} />
          <OrderSelect order={order} onOrder={(next) => setSort(next === null ? "" : orderText(next))} />
          <Button className="plain" onClick={() => setView(tiles ? "" : "cards")} data-testid="nodes-view">
            {tiles ? "Show as table" : "Show as cards"}
          </Button>
        </div>
        {sharedProcesses(rows).map((process) => (
          <p className="note" key={process.pid} data-testid={`process-${process.pid}`}>
            Process <b>{process.pid}</b> runs {process.nodes.length} nodes, which together use{" "}
            <b>{coresText(process.cpuUsedCores)}</b> cores and <b>{bytesText(process.rssBytes)}</b> (
            <Age ageMs={process.statsAgeMs} receivedAtMs={process.receivedAtMs} /> old). The use of each single node is
            unknown.
          </p>
        ))}
        {rows.length === 0 ? (
          <Empty title="No matching nodes" />
        ) : tiles ? (
          <NodeTiles shown={shown} oldAfterMs={Math.max(MIN_OLD_MS, 3 * data.cluster.value.stats.intervalMs)} />
        ) : (
          <NodeTable shown={shown} chosen={item} order={order} onOrder={(next) => setSort(orderText(next))} />
        )}
        {older > 0 && (
          <p className="below">
            <Button aria-pressed={all} onClick={() => setAll(!all)} data-testid="departed-longer-ago">
              {all ? "Hide" : "Show"} {older} {older === 1 ? "node" : "nodes"} that departed over 15 minutes ago
            </Button>
          </p>
        )}
      </Section>
      <Section title="Frames since each node's start, by kind">
        <FramesTable rows={present} />
        <SaveButtons rows={() => present.map(framesOf)} />
      </Section>
    </>
  );
}

/**
 * Lists the processes that run several nodes. CPU and memory are known only for the whole process. They are taken from
 * whichever of its nodes reported last.
 */
export function sharedProcesses(rows: readonly Received<NodeView>[]) {
  const sharing = rows.filter(
    ({ value: { live, process } }) => live && process?.shared === true && process.pid !== null,
  );
  return [...groupsOf(sharing, ({ value }) => String(value.process!.pid))]
    .map(([pid, own]) => {
      const isNewer = (one: Received<NodeView>, other: Received<NodeView>) =>
        one.receivedAtMs < other.receivedAtMs && other.value.statsAgeMs !== null;
      const { value, receivedAtMs } = own.reduce((one, other) => (isNewer(one, other) ? other : one));
      const { cpuUsedCores, rssBytes } = value.process!;
      const nodes = own.map(({ value: { name, key } }) => name ?? key);
      return { pid: Number(pid), nodes, cpuUsedCores, rssBytes, statsAgeMs: value.statsAgeMs, receivedAtMs };
    })
    .sort((a, b) => a.pid - b.pid);
}

const ORDERS = [
  ["", "by mesh and type"],
  ["-cpu", "most CPU first"],
  ["-ram", "most memory first"],
  ["links", "fewest links first"],
  ["-links", "most links first"],
  ["up", "shortest uptime first"],
  ["-up", "longest uptime first"],
] as const;

/**
 * A drop-down list that selects the sort order of the nodes. Phones need it, because most column headings are off
 * screen there.
 */
function OrderSelect({ order, onOrder }: { order: Sorting | null; onOrder: (order: Sorting | null) => void }) {
  const value = order === null ? "" : orderText(order);
  const isListed = ORDERS.some(([text]) => text === value);
  return (
    <Select
      value={value}
      options={isListed ? ORDERS : [[value, `by column: ${order?.by}`], ...ORDERS]}
      onChoose={(text) => onOrder(parseOrder(text))}
      aria-label="Sort the nodes"
      data-testid="nodes-order"
    />
  );
}
