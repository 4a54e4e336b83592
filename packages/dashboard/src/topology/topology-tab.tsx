/** The map of all meshes, with the details of one node beside it. */

import type { EventView } from "@meshwork/console/api-types";
import { type KeyboardEvent, Suspense, useMemo, useRef, useState } from "react";
import { actionController } from "../actions/action-controller.js";
import { ClusterActions, canAct } from "../actions/node-actions.js";
import { FilterBar } from "../filter/filter-bar.js";
import { groupsOf } from "../format/groups.js";
import { ageNow, byType, countText } from "../format/texts.js";
import { useLive, useNow, useSession } from "../hooks/use-live.js";
import { useParams, useRoute } from "../hooks/use-query.js";
import { useSize } from "../hooks/use-size.js";
import { DIRECTIONS, nearestInDirection } from "../layout/directions.js";
import { crossFlows, pairFlows } from "../model/flows.js";
import { drawnRows, inOrder } from "../model/member-state.js";
import { matchesFilter } from "../model/node-filter.js";
import { lazyView } from "../parts/lazy-view.js";
import { Empty } from "../parts/section.js";
import { useLabels } from "../parts/site-labels.js";
import { EventAge, LinkedText, STATE_MEANING, TypeMark } from "../parts/texts.js";
import type { LiveData, Received, TabProps } from "../state/live-state.js";
import { isFiltering, NODE_FILTER } from "../state/query.js";
import { routeHash } from "../state/route.js";
import { type CardMap, cardMap } from "./card-layout.js";
import { type MeshMap, meshMap, nearOf } from "./map-model.js";
import type { MapView } from "./map-view.js";
import { MeshMapView } from "./mesh-map-view.js";
import { NodePanel } from "./node-panel.js";

/** Metrics never count as outdated before this age, so that a single late report does not matter. */
const MIN_OLD_MS = 6_000;
/**
 * The version of the map that is drawn on a canvas is loaded on demand, because only clusters with many nodes need it.
 */
const FieldView = lazyView(async () => (await import("./field-view.js")).FieldView);
const NO_NODES: ReadonlySet<string> = new Set();
const kill = ({ name }: { readonly name: string }) => actionController.show({ kind: "kill", name });

export function TopologyTab({ data, item }: TabProps) {
  // The Timeline tab also embeds this map. Build URLs with the name of the current tab, so that a user who selects a
  // node in the Timeline tab stays in that tab.
  const { tab } = useRoute();
  const [hovered, setHovered] = useState<string | null>(null);
  const cluster = data.cluster.value;
  // The map shows the present if `data` is the live data. The Timeline tab passes a past state instead, and actions are
  // then disabled.
  const isPresent = useLive().data === data;
  const oldAfterMs = Math.max(MIN_OLD_MS, 3 * cluster.stats.intervalMs);
  const map = useMeshMap(data, oldAfterMs);
  const ordered = useMemo(() => {
    const rows = map.nodes.flatMap(({ node, receivedAtMs }) => (node === null ? [] : [{ value: node, receivedAtMs }]));
    return inOrder(rows).map(({ value }) => value);
  }, [map]);
  const filter = useParams(NODE_FILTER);
  const labels = useLabels();
  const matching = useMemo(() => {
    if (!isFiltering(filter)) return null;
    return new Set(
      map.nodes.filter(({ node }) => node !== null && matchesFilter(filter, node, labels)).map(({ id }) => id),
    );
  }, [map, filter, labels]);
  const isField = useIsField(map.nodes.length);
  const chosen = map.nodes.find(({ name, id }) => name === item || id === item)?.id ?? null;
  const focus = hovered ?? chosen;
  const near = useMemo(() => (focus === null ? NO_NODES : nearOf(map, focus)), [map, focus]);
  // The details panel keeps showing the node that the user has selected, even while the pointer moves over other nodes.
  const looked = map.nodes.find(({ id }) => id === (chosen ?? hovered)) ?? null;
  const goTo = (name: string) => {
    window.location.hash = routeHash(tab, name);
    // Wait one frame, because the panel with the node's details exists only after the next rendering.
    requestAnimationFrame(() => document.querySelector<HTMLElement>("[data-panel]")?.focus());
  };
  const onKill = isPresent && canAct(cluster) ? kill : null;
  const view = { tab, focus, near, chosen, matching, oldAfterMs, onHover: setHovered, onKill };
  return (
    <div className="topology">
      <div className="map-column">
        <div className="map-head">
          <div className="row map-tools">
            <FilterBar nodes={ordered} onEnter={goTo} />
            {isPresent && <ClusterActions cluster={cluster} />}
          </div>
          <MapLegend map={map} isField={isField} />
        </div>
        {map.nodes.length === 0 ? (
          <Empty title={isPresent ? "No nodes yet" : "No nodes at that time"}>
            {isPresent && "Nodes appear here as soon as the console discovers them."}
          </Empty>
        ) : isField ? (
          <Suspense fallback={<Empty title="Loading…" />}>
            <FieldView map={map} view={view} />
          </Suspense>
        ) : (
          <CardView map={map} view={view} />
        )}
      </div>
      <aside className="side-column">
        <NodePanel looked={looked} map={map} view={view} data={data} isPresent={isPresent} />
        {chosen === null && <EventList events={data.events} />}
      </aside>
    </div>
  );
}

/** The height of the page's header and of the tools above the map. The canvas map uses the same value (field.css). */
const ABOVE_PX = 260;
const MIN_HEIGHT_PX = 420;

/**
 * Draws the map with one card for each node, fitted to the available width. Arrow keys move the focus from card to
 * card.
 */
function CardView({ map, view }: { readonly map: MeshMap; readonly view: MapView }) {
  const { slots } = useSession();
  const [ref, { width }] = useSize<HTMLDivElement>();
  const height = Math.max(MIN_HEIGHT_PX, window.innerHeight - ABOVE_PX);
  const cards = useMemo(() => (width === 0 ? null : cardMap(map, slots, width, height)), [map, slots, width, height]);
  return (
    // biome-ignore lint/a11y/noStaticElementInteractions: the cards take the focus, this only moves it between them
    <div ref={ref} className="map-frame" onKeyDown={(event) => cards !== null && walk(event, cards)}>
      {cards !== null && <MeshMapView map={cards} view={view} />}
    </div>
  );
}

function walk(event: KeyboardEvent<HTMLElement>, { cards }: CardMap): void {
  const direction = DIRECTIONS[event.key];
  const at = cards.find(({ id }) => id === (event.target as HTMLElement).dataset.node);
  if (direction === undefined || at === undefined) return;
  event.preventDefault();
  const places = cards.map(({ id, place: { x, y } }) => ({ id, x, y }));
  const next = nearestInDirection(places, at.place, direction);
  if (next !== null) event.currentTarget.querySelector<HTMLElement>(`[data-node="${CSS.escape(next.id)}"]`)?.focus();
}

const SHOWN = 40;

/**
 * Lists what has happened in the cluster lately: joins, departures and users' actions. Updates of a member's record,
 * which mostly concern the member's load, are listed only if the user ticks a checkbox.
 */
function EventList({ events }: { readonly events: readonly Received<EventView>[] }) {
  const [updatesToo, setUpdatesToo] = useState(false);
  const updates = events.filter(({ value }) => value.kind === "node.updated").length;
  const listed = updatesToo ? events : events.filter(({ value }) => value.kind !== "node.updated");
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: a scrollable region must be reachable by keyboard
    <section className="box panel events" aria-label="Events" tabIndex={0}>
      <header className="apart">
        <h2>Events</h2>
        {updates > 0 && (
          <label className="muted">
            <input type="checkbox" checked={updatesToo} onChange={(event) => setUpdatesToo(event.target.checked)} />{" "}
            show {updates} updates
          </label>
        )}
      </header>
      {listed.length === 0 && <p className="muted">No events since the console started.</p>}
      <ol className="below">
        {listed.slice(0, SHOWN).map(({ value: event, receivedAtMs }) => (
          <li
            key={event.id}
            className={event.kind === "node.updated" ? "severity-info muted" : `severity-${event.severity}`}
          >
            <EventAge event={event} receivedAtMs={receivedAtMs} />
            <span>
              <LinkedText text={event.message} />
            </span>
          </li>
        ))}
      </ol>
    </section>
  );
}

/**
 * With more than `FIELD_ABOVE` nodes, the page draws the map on a canvas. With fewer than `CARDS_BELOW` nodes, it
 * returns to one card per node. The two limits differ so that the page does not switch back and forth.
 */
const FIELD_ABOVE = 60;
const CARDS_BELOW = 50;

/**
 * Builds the map from the live data, and rebuilds it when the data changes. It is also rebuilt when a node's metrics
 * become outdated, or when a departed node is due to disappear. Metrics and reported connections count as outdated
 * after `oldAfterMs`.
 */
function useMeshMap(data: LiveData, oldAfterMs: number): MeshMap {
  const { nodes, links, services } = data;
  const nowMs = useNow();
  const drawn = drawnRows(data, nowMs);
  const drawnKeys = drawn.map(({ value }) => value.key).join();
  const isOld = ({ value, receivedAtMs }: (typeof drawn)[number]) =>
    (ageNow(value.statsAgeMs, receivedAtMs, nowMs) ?? 0) > oldAfterMs;
  const oldKeys = drawn
    .filter(isOld)
    .map(({ value }) => value.key)
    .join();
  const flows = crossFlows(services, nowMs);
  const flowKeys = flows.map(({ key, perMinute }) => `${key} ${perMinute}`).join();
  // biome-ignore lint/correctness/useExhaustiveDependencies: `drawn` and `flows` are new objects each second, but depend only on these values.
  return useMemo(
    () => meshMap(drawn, [...links.values()], flows, { nowMs, oldAfterMs }),
    [nodes, drawnKeys, oldKeys, links, flowKeys, oldAfterMs],
  );
}

function useIsField(count: number): boolean {
  const was = useRef(false);
  const is = count > FIELD_ABOVE || (was.current && count >= CARDS_BELOW);
  was.current = is;
  return is;
}

/**
 * The map's legend, with a count for each kind of line and node state. Rare kinds appear only if the map contains them.
 * `isField` is true for the canvas map, which draws one message flow per pair of meshes instead of one per pair of
 * nodes.
 */
function MapLegend({ map, isField }: { readonly map: MeshMap; readonly isField: boolean }) {
  const types = [...new Set(map.nodes.map(({ type }) => type))].sort(byType);
  const count = (kind: string, both: boolean) =>
    map.links.filter((link) => !link.old && link.kind === kind && (link.report === "both") === both).length;
  const old = map.links.filter((link) => link.old).length;
  const relayed = map.links.filter((link) => !link.old && link.relayed).length;
  const rings = groupsOf(map.nodes, ({ ring }) => ring);
  const samples: readonly LineSample[] = [
    ["link member both", "link", "Both nodes have each other in their active view", count("member", true)],
    ["link member one", "one-sided link", "Only one end reports the link", count("member", false), "reporting"],
    ["link observer both", "observer link", "One of the nodes only observes the mesh", count("observer", true)],
    [
      "link observer one",
      "one-sided observer link",
      "Only one end reports the link",
      count("observer", false),
      "reporting",
    ],
    [
      "link member both",
      "relayed",
      "The nodes have no direct path to each other, so a relay passes on their packets",
      relayed,
      "relayed",
    ],
    ["link old", "outdated", "No end has reported the link lately", old],
    ["flow", "messages", "Messages between meshes", (isField ? pairFlows(map.flows) : map.flows).length],
  ];
  return (
    <div className="row legend">
      {types.map((type) => (
        <TypeMark key={type} type={type} />
      ))}
      <span className="legend-gap" />
      {samples
        .filter(([, text, , number]) => number > 0 || COMMON.includes(text))
        .map(([look, text, title, number, part]) => (
          <span key={text} className="line-sample" title={title}>
            <svg width="28" height="8" aria-hidden="true">
              <path className={look} d="M0 4H28" />
              {part && <path className={`${look} ${part}`} d={part === "relayed" ? "M14 4h0" : "M0 4H14"} />}
            </svg>
            {text} <b>{countText(number)}</b>
          </span>
        ))}
      {RINGS.filter((ring) => ring === "alive" || rings.has(ring)).map((ring) => (
        <span key={ring} className="line-sample" title={STATE_MEANING[ring]} data-testid={`legend-ring-${ring}`}>
          <svg className="state-ring" width="16" height="16" viewBox="-8 -8 16 16" aria-hidden="true">
            <circle className={`ring-arc state-${ring}`} r="6" />
          </svg>
          {ring} <b>{countText(rings.get(ring)?.length ?? 0)}</b>
        </span>
      ))}
    </div>
  );
}

type LineSample = readonly [look: string, text: string, title: string, count: number, part?: "reporting" | "relayed"];

/** The legend always explains these kinds of lines, even if the map currently shows no such line. */
const COMMON = ["link", "observer link", "messages"];
/**
 * The states that the ring around a node can show, as listed in the legend. They are the console's own view of the
 * node, except for `doubted`: the console considers the node alive, but another node reports it as suspected or dead.
 */
const RINGS = ["alive", "suspected", "doubted", "dead", "left", "expired"] as const;
