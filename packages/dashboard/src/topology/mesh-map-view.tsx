/**
 * Renders the map that shows each node as a card. It has three layers: the meshes' backgrounds, then the connection
 * curves, and the cards on top. The map is never scaled, so text keeps its size.
 */

import type { MeshRules, ServiceGraph } from "@meshwork/console/api-types";
import { memo } from "react";
import { ageNow, ageText, idPrefix, rateText } from "../format/texts.js";
import { useLive, useNow } from "../hooks/use-live.js";
import type { Lane } from "../layout/lanes.js";
import { modeOf } from "../model/admission.js";
import { flowWidthPx, meshFlows } from "../model/flows.js";
import { pathText } from "../model/link-kind.js";
import { ARROW, ArrowMarker } from "../parts/arrow-marker.js";
import type { Received } from "../state/live-state.js";
import type { CardMap, DrawnFlow, DrawnLink } from "./card-layout.js";
import type { MapView } from "./map-view.js";
import { NodeCard } from "./node-card.js";

export function MeshMapView({ map, view }: { readonly map: CardMap; readonly view: MapView }) {
  const { grid, cards, links, flows } = map;
  const { focus } = view;
  return (
    <div
      className={focus === null ? "map" : "map has-focus"}
      style={{ width: grid.width, height: grid.height }}
      data-testid="map"
    >
      {grid.lanes.map((lane) => (
        <LaneBox key={lane.mesh} lane={lane} map={map} />
      ))}
      <svg width={grid.width} height={grid.height} viewBox={`0 0 ${grid.width} ${grid.height}`}>
        <title>Links and flows</title>
        <ArrowMarker />
        <g>
          {links.map((drawn) => (
            <LinkLine key={drawn.link.key} drawn={drawn} lit={drawn.link.a === focus || drawn.link.b === focus} />
          ))}
        </g>
        <g>
          {flows.map((flow) => (
            <FlowLine key={flow.key} flow={flow} lit={flow.fromId === focus || flow.toId === focus} />
          ))}
        </g>
      </svg>
      {cards.map((card) => (
        <NodeCard key={card.id} card={card} width={grid.cardWidth} view={view} />
      ))}
    </div>
  );
}

/**
 * Draws a mesh's background and heading on the map of nodes. The heading shows the numbers of live nodes and gossip
 * connections, and the rates of messages to other meshes.
 */
function LaneBox({ lane, map }: { readonly lane: Lane; readonly map: CardMap }) {
  const { mesh, x, y, width, height } = lane;
  const { data } = useLive();
  const rules = modeOf(data?.cluster.value.admission ?? [], mesh);
  const nowMs = useNow();
  const linked = data ? linkedMeshes(data.cluster.value.admission, mesh, data.services, nowMs) : [];
  const here = map.cards.filter((node) => node.mesh === mesh);
  const live = here.filter(({ node }) => node?.live === true).length;
  const own = map.links.filter(({ link, kind }) => link.mesh === mesh && kind === "member").length;
  const out = meshFlows(map.flows).filter(({ fromMesh }) => fromMesh === mesh);
  return (
    <section
      className="box lane"
      style={{ left: x, top: y, width, height }}
      aria-label={`mesh ${mesh}`}
      data-testid={`lane-${mesh}`}
    >
      <header>
        <h2>{mesh}</h2>
        {rules !== undefined && (
          <span className="badge" title={rules.meaning} data-testid={`mode-${mesh}`}>
            {rules.mode}
          </span>
        )}
        {linked.map(({ mesh: other, detail }) => (
          <span key={other} className="badge" title={detail} data-testid={`linked-${mesh}-${other}`}>
            ⇄ {other}
          </span>
        ))}
        <span className="muted small">
          {live} live{here.length > live ? ` of ${here.length}` : ""} · {own} {own === 1 ? "link" : "links"}
        </span>
        <span className="lane-flows end small">
          {out.map(({ toMesh, perMinute }) => (
            <span
              key={toMesh}
              title={`Messages per minute from ${mesh} to ${toMesh}`}
              data-testid={`rate-${mesh}-${toMesh}`}
            >
              → {toMesh} <b>{rateText(perMinute)}</b>/min
            </span>
          ))}
        </span>
      </header>
    </section>
  );
}

/**
 * Describes the links of a mesh: which meshes it can call, which meshes may call it, and when the last calls were made.
 */
export function linkedMeshes(
  admission: readonly MeshRules[],
  mesh: string,
  { value, receivedAtMs }: Received<ServiceGraph>,
  nowMs: number,
) {
  const lastCall = (from: string, to: string) => {
    const calls = value.nodeEdges.filter((edge) => edge.from.startsWith(`${from}.`) && edge.to.startsWith(`${to}.`));
    if (calls.length === 0) return "no call yet";
    const ageMs = Math.min(...calls.map((edge) => edge.ageMs));
    return `last call ${ageText(ageNow(ageMs, receivedAtMs, nowMs))} ago`;
  };
  const links = admission.find((rules) => rules.mesh === mesh)?.links ?? [];
  return links.map(({ mesh: other, offers, isBackbone }) => {
    const called = isBackbone
      ? `The meshes of ${other} can be called`
      : `${other} can be called (${lastCall(mesh, other)})`;
    const guests = isBackbone ? "" : ` (${lastCall(other, mesh)})`;
    return { mesh: other, detail: `${called}, and may call here: ${offers.join(", ") || "nothing"}${guests}` };
  });
}

const WORDS = {
  both: "reported by both ends",
  one: "reported by only one end",
  unheard: "reported by one end, no report from the other end yet",
} as const;

/**
 * Draws one gossip connection as a line between two nodes' cards. The line is solid if both nodes report the
 * connection. If only one does, the half at that node is solid and the other half is dotted. A relayed connection has a
 * dot in its middle. Connections to observers have a colour of their own. A connection that neither node has reported
 * lately is grey.
 */
const LinkLine = memo(function LinkLine({ drawn, lit }: { readonly drawn: DrawnLink; readonly lit: boolean }) {
  const { link, kind, report, oneEnd, relayed, old, path } = drawn;
  const way = pathText(link.path);
  const ends = `${link.aName ?? idPrefix(link.a)} – ${link.bName ?? idPrefix(link.b)}`;
  const className = `link ${kind} ${report === "both" ? "both" : "one"}${old ? " old" : ""}${lit ? " lit" : ""}`;
  return (
    <g
      data-testid="link"
      data-key={link.key}
      data-kind={kind}
      data-report={report}
      data-relayed={relayed || undefined}
      data-old={old || undefined}
    >
      <title>{`${ends}, in ${link.mesh}: ${way === undefined ? "" : `${way}, `}${WORDS[report]}${old ? ", but not lately (outdated)" : ""}`}</title>
      <path className={className} d={path} />
      {oneEnd !== null && (
        <path
          className={`${className} reporting`}
          d={path}
          pathLength={100}
          strokeDasharray="50 100"
          strokeDashoffset={oneEnd === "a" ? 0 : -50}
        />
      )}
      {relayed && (
        // A connection through a relay has a dot in the middle of its line. The dot is drawn as a zero-length dash with
        // round caps.
        <path
          className={`link ${kind} relayed${old ? " old" : ""}${lit ? " lit" : ""}`}
          d={path}
          pathLength={100}
          strokeDasharray="0 200"
          strokeDashoffset={-50}
        />
      )}
    </g>
  );
}, same);

/**
 * Tells React's `memo` whether a connection line's props are unchanged. Each update from the console rebuilds the whole
 * map of nodes, but most lines stay the same and need not be rendered again.
 */
function same(a: { drawn: DrawnLink; lit: boolean }, b: { drawn: DrawnLink; lit: boolean }): boolean {
  return (
    a.lit === b.lit &&
    a.drawn.link === b.drawn.link &&
    a.drawn.path === b.drawn.path &&
    a.drawn.kind === b.drawn.kind &&
    a.drawn.old === b.drawn.old &&
    a.drawn.report === b.drawn.report
  );
}

/**
 * A dashed line for the messages from one node to a node of another mesh. Its width shows the rate. The dashes move
 * while the user points at either node.
 */
const FlowLine = memo(
  function FlowLine({ flow, lit }: { readonly flow: DrawnFlow; readonly lit: boolean }) {
    const { perMinute, path, from, to } = flow;
    return (
      <path
        className={lit ? "flow lit" : "flow"}
        d={path}
        markerEnd={ARROW}
        style={{ strokeWidth: flowWidthPx(perMinute) }}
        data-testid="flow"
        data-from={from}
        data-to={to}
      >
        <title>{`${from} → ${to}: ${perMinute === null ? "rate unknown" : `${rateText(perMinute)} messages/min`}`}</title>
      </path>
    );
  },
  (a, b) => a.lit === b.lit && a.flow.path === b.flow.path && a.flow.perMinute === b.flow.perMinute,
);
