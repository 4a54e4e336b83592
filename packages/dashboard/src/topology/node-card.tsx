/**
 * A node's card on the map, with its type, state, CPU, memory and frame rates. The card contains an `<a>` element, so
 * that it can receive the keyboard focus.
 */

import type { NodeView } from "@meshwork/console/api-types";
import { useEffect } from "react";
import { allowedActions } from "../actions/node-actions.js";
import { ageNow, ageText, briefAgeText, briefRateText, bytesText, coresText, shareOf } from "../format/texts.js";
import { useNow } from "../hooks/use-live.js";
import { CARD_HEIGHT } from "../layout/lanes.js";
import { doubtsOf, isGone } from "../model/member-state.js";
import { ShareBar } from "../parts/budget-bar.js";
import { Button } from "../parts/fields.js";
import { KillSign } from "../parts/kill-sign.js";
import { useLabels } from "../parts/site-labels.js";
import { StateRing } from "../parts/state-ring.js";
import { routeHash } from "../state/route.js";
import { typeStyle } from "../state/type-colours.js";
import type { Card } from "./card-layout.js";
import type { Role } from "./map-model.js";
import type { MapView } from "./map-view.js";

/** A card narrower than this shows the type on a separate line, above the id. */
const WIDE_CARD_PX = 185;
/**
 * A node name longer than this is split over two lines even on a wide card, because the type would otherwise be cut
 * off.
 */
const WIDE_CARD_CHARS = 18;

const ROLE_TEXT: Readonly<Record<Role, string | null>> = {
  hub: "Hub: many more links than most nodes",
  leaf: "Leaf: only one link",
  alone: "No links to its mesh",
  usual: null,
};

export function NodeCard({ card, width, view }: { card: Card; width: number; view: MapView }) {
  const { tab, matching, oldAfterMs, onHover, onKill } = view;
  const { id, name, label, type, node, ring, role, degree, place } = card;
  const ageMs = ageNow(node?.statsAgeMs, card.receivedAtMs, useNow());
  // Clear the hover state when the card unmounts, because React fires no blur or leave event for a removed card.
  useEffect(() => () => onHover((held) => (held === id ? null : held)), [id, onHover]);
  const old = ageMs !== null && ageMs > oldAfterMs;
  const chosen = id === view.chosen;
  const kinds = ["card", `state-${ring}`, `role-${role}`, view.near.has(id) && "near", chosen && "chosen"];
  const classes = [...kinds, matching?.has(id) === false && "faded", old && "old"];
  const site = useLabels().get(name);
  const isNarrow = site !== undefined || width < WIDE_CARD_PX || label.length > WIDE_CARD_CHARS;
  const live = node?.live === true;
  const upForMs = node?.uptimeMs == null || ageMs === null ? null : node.uptimeMs + ageMs;
  return (
    <div
      className={classes.filter(Boolean).join(" ")}
      style={{ ...typeStyle(type), transform: `translate(${place.x}px, ${place.y}px)`, width, height: CARD_HEIGHT }}
      data-testid={`card-${name}`}
      data-ring={ring}
      data-role={role}
      // Ignore touch input. After a tap, browsers simulate a mouse that enters the card and never leaves, so the card
      // would stay highlighted.
      onPointerEnter={({ pointerType }) => pointerType !== "touch" && onHover(id)}
      onPointerLeave={() => onHover(null)}
    >
      <a
        href={routeHash(tab, chosen ? null : (node?.name ?? id))}
        className="card-link"
        aria-current={chosen || undefined}
        data-node={id}
        onFocus={() => onHover(id)}
        onBlur={() => onHover(null)}
      >
        <StateRing node={node} type={type} />
        <span className="unseen">{`${site === undefined ? "" : `${site}, `}${name}, ${ring}, ${degree} links`}</span>
        <span className={isNarrow ? "card-title two-lines" : "card-title"} aria-hidden="true">
          {isNarrow && (
            <bdi className="card-type cut" title={site}>
              {site ?? type}
            </bdi>
          )}
          <span className="card-name cut-front" title={name}>
            <bdi>{isNarrow && site === undefined ? label.split(" ").at(-1) : label}</bdi>
          </span>
          {live && (
            <span className="card-age muted tiny" title="Uptime, by the node's own clock">
              {briefAgeText(upForMs)}
            </span>
          )}
        </span>
      </a>
      {node !== null && !isGone(node) ? (
        <>
          <CardBar label="CPU" node={node} />
          <CardBar label="RAM" node={node} />
        </>
      ) : (
        <p className="card-gone muted small">{node === null ? "seen only in links" : stateText(card)}</p>
      )}
      <div className="card-foot muted tiny">
        <SecondLine card={card} old={old} ageMs={ageMs} />
        <span className={`card-degree${role === "usual" ? "" : " stands-out"}`} title={ROLE_TEXT[role] ?? undefined}>
          {live && (role === "usual" || role === "alone" ? `${degree} ⇄` : `${role} ${degree}`)}
        </span>
        {onKill !== null && node !== null && node.name !== null && allowedActions(node).includes("kill") && (
          <Button
            className="quiet card-kill"
            aria-label={`Kill ${name}`}
            title={`Kill ${label}…`}
            onClick={() => onKill(card)}
            data-testid={`kill-${name}`}
          >
            <KillSign />
          </Button>
        )}
      </div>
    </div>
  );
}

/**
 * Shows how many network frames the node sends and receives per minute. If the node's metrics are outdated, it shows
 * their age instead.
 */
function SecondLine({ card, old, ageMs }: { card: Card; old: boolean; ageMs: number | null }) {
  const { node, ring } = card;
  const text =
    node === null || isGone(node)
      ? ""
      : ring !== "alive"
        ? stateText(card)
        : old
          ? `metrics ${briefAgeText(ageMs)} old`
          : `↑${briefRateText(node.framesSentPerMinute)} ↓${briefRateText(node.framesReceivedPerMinute)}`;
  return (
    <span
      className="card-rate cut"
      title={ring === "alive" && !old ? "Frames sent (↑) and received (↓) per minute" : undefined}
    >
      {text}
    </span>
  );
}

function stateText({ node, ring, receivedAtMs }: Card): string {
  if (node === null) return "";
  const since = ring === "doubted" ? Math.max(...doubtsOf(node).map(({ stateAgeMs }) => stateAgeMs)) : node.stateAgeMs;
  return `${ring} ${ageText(ageNow(since, receivedAtMs, performance.now()))}`;
}

function CardBar({ label, node }: { readonly label: "CPU" | "RAM"; readonly node: NodeView }) {
  const [used, budget, text] =
    label === "CPU"
      ? [node.cpuUsedCores, node.cpuBudgetCores, coresText]
      : [node.ramUsedBytes, node.ramBudgetBytes, bytesText];
  return (
    <div className="card-bar muted tiny" title={`${label}: ${text(used)} of ${text(budget)}`}>
      <span className="card-bar-label">{label}</span>
      <ShareBar share={shareOf(used, budget)} />
      <span className="card-bar-text">{text(used)}</span>
    </div>
  );
}
