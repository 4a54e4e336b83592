/**
 * A node's symbol: the first letter of its type inside a ring that shows its state. If nodes disagree about the state,
 * the ring has one arc per state. An arc's length is proportional to the number of nodes, including the console, that
 * report that state.
 */
import type { NodeView } from "@meshwork/console/api-types";
import { type Ring, ringOf } from "../model/member-state.js";
import { typeStyle } from "../state/type-colours.js";

const RADIUS = 11;
const ROUND = 2 * Math.PI * RADIUS;
/**
 * The ring around a node has one arc for each state that other nodes report for it. This is the minimum length of an
 * arc, as a fraction of the ring. It keeps a state visible even if only one of many nodes reports it.
 */
const LEAST_SHARE = 0.14;

export function StateRing({ node, type }: { readonly node: NodeView | null; readonly type: string }) {
  const ring = ringOf(node);
  let from = 0;
  return (
    <svg className={`state-ring state-${ring}`} style={typeStyle(type)} viewBox="-14 -14 28 28" aria-hidden="true">
      <circle className="ring-body" r="8" />
      {sharesOf(node).map(({ state, share }) => {
        const arc = (
          <circle
            key={state}
            className={`ring-arc state-${state}`}
            r={RADIUS}
            strokeDasharray={share >= 1 ? undefined : `${Math.max(0, share * ROUND - 1.5)} ${ROUND}`}
            strokeDashoffset={-from * ROUND}
            transform="rotate(-90)"
          />
        );
        from += share;
        return arc;
      })}
      <text textAnchor="middle" dy="0.36em">
        {nodeSymbol(ring, type)}
      </text>
    </svg>
  );
}

function sharesOf(node: NodeView | null): readonly { readonly state: string; readonly share: number }[] {
  if (node === null) return [{ state: "unknown", share: 1 }];
  if (node.siteState === "offline") return [{ state: ringOf(node), share: 1 }];
  const counts = new Map<string, number>([[node.state, 1 + node.agreeing]]);
  for (const { state } of node.observers) counts.set(state, (counts.get(state) ?? 0) + 1);
  const total = [...counts.values()].reduce((sum, count) => sum + count, 0);
  const raised = [...counts].map(([state, count]) => ({ state, share: Math.max(LEAST_SHARE, count / total) }));
  const sum = raised.reduce((all, { share }) => all + share, 0);
  return raised.map(({ state, share }) => ({ state, share: share / sum }));
}

/** The first letter of the type for a live node, otherwise a symbol for its state. */
export function nodeSymbol(ring: Ring, type: string): string {
  if (ring === "alive" || ring === "suspected" || ring === "doubted") return type.charAt(0).toUpperCase();
  if (ring === "starting") return "…";
  return ring === "unknown" ? "?" : "×";
}
