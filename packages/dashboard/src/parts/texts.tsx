/**
 * Small components that display ages, node names, member states and other short texts. A displayed age is updated every
 * second.
 */

import type { NodeView } from "@meshwork/console/api-types";
import { Fragment, type ReactNode } from "react";
import { ageNow, ageText, briefAgeText } from "../format/texts.js";
import { useLive, useNow } from "../hooks/use-live.js";
import { setParams } from "../hooks/use-query.js";
import { opinionsOf, opinionText, ownAccusers } from "../model/member-state.js";
import type { Received } from "../state/live-state.js";
import { momentText } from "../state/query.js";
import { routeHash } from "../state/route.js";
import { typeStyle } from "../state/type-colours.js";
import { NodeText, useLinksToSite } from "./site-labels.js";

export interface AgeProps {
  readonly ageMs: number | null;
  readonly receivedAtMs: number;
  /** If true, only the largest unit of the age is shown, such as the hours without the minutes. */
  readonly brief?: boolean;
}

export function Age({ ageMs, receivedAtMs, brief = false }: AgeProps) {
  const text = brief ? briefAgeText : ageText;
  return <span className="age">{text(ageNow(ageMs, receivedAtMs, useNow()))}</span>;
}

/** An age as a cell of a table. */
export function AgeCell(props: AgeProps) {
  return (
    <td className="num">
      <Age {...props} />
    </td>
  );
}

/** The age of a section's data, for its heading: "as of 3 s ago". */
export function AsOf({ receivedAtMs, ageMs = 0 }: { readonly receivedAtMs: number | null; readonly ageMs?: number }) {
  if (receivedAtMs === null) return "no data yet";
  return (
    <span>
      as of <Age ageMs={ageMs} receivedAtMs={receivedAtMs} /> ago
    </span>
  );
}

interface EventAgeProps {
  readonly event: { readonly atMs: number; readonly ageMs: number };
  readonly receivedAtMs: number;
}

/** Displays the age of an event as a link to the timeline, which then shows the mesh at the time of the event. */
export function EventAge({ event, receivedAtMs }: EventAgeProps) {
  return (
    <a
      className="quiet num"
      href={routeHash("timeline")}
      title="Show the timeline at this moment"
      onClick={() => setParams({ at: momentText(event.atMs) })}
    >
      <Age ageMs={event.ageMs} receivedAtMs={receivedAtMs} brief />
    </a>
  );
}

interface NodeNameProps {
  readonly name: string;
  /** If true, the node's name is shortened to its type and id. */
  readonly brief?: boolean;
}

/** A node's label or name, linked to the node on the map. */
export function NodeName({ name, brief = false }: NodeNameProps) {
  const isSite = useLinksToSite(name);
  const where = isSite ? "the site" : "on the map";
  return (
    <a
      className="mono name"
      href={routeHash(isSite ? "sites" : "topology", name)}
      title={brief ? `${name}: show ${where}` : `Show ${where}`}
    >
      <NodeText name={name} brief={brief} />
    </a>
  );
}

interface NodeNamesProps {
  readonly names: readonly string[];
  readonly brief?: boolean;
  readonly between?: string;
}

export function NodeNames({ names, brief = false, between = ", " }: NodeNamesProps) {
  return names.map((name, at) => (
    <Fragment key={name}>
      {at > 0 && between}
      <NodeName name={name} brief={brief} />
    </Fragment>
  ));
}

/** A type's name beside its colour. */
export function TypeMark({ type, children = type }: { readonly type: string; readonly children?: ReactNode }) {
  return (
    <span className="type-mark" style={typeStyle(type)}>
      <span className="dot" aria-hidden="true" />
      {children}
    </span>
  );
}

/** What the colours of a chart mean. */
export function ColourLegend({ colours }: { readonly colours: readonly (readonly [text: string, colour: string])[] }) {
  return (
    <div className="row legend">
      {colours.map(([text, background]) => (
        <span key={text} className="step-sample">
          <span className="swatch" style={{ background }} aria-hidden="true" />
          {text}
        </span>
      ))}
    </div>
  );
}

/**
 * Renders a string and turns its node names and trace ids into links. The string is untrusted, so `<bdi>` keeps any
 * right-to-left characters in it from reordering the surrounding text.
 */
export function LinkedText({ text }: { readonly text: string }) {
  return partsOf(text).map((part, at) => {
    const key = `${at} ${part.text}`;
    if (part.kind === "node") return <NodeName key={key} name={part.text} />;
    if (part.kind === "text") return <bdi key={key}>{part.text}</bdi>;
    return (
      <a key={key} className="mono" href={routeHash("traces", part.text)}>
        {part.text}
      </a>
    );
  });
}

interface TextPart {
  readonly text: string;
  readonly kind: "text" | "node" | "trace";
}

/** Matches a node name such as `mesh1.broker.239dc9`, or a trace id. */
const NAMED = /(?<![\w.-])(?:((?:[a-z0-9][a-z0-9-]*\.){2}[0-9a-f]{6,64})|([0-9a-f]{32}))(?![\w-])/g;

/** Finds the node names and trace ids in a string, so that the page can link them. */
export function partsOf(text: string): readonly TextPart[] {
  const parts: TextPart[] = [];
  let end = 0;
  for (const match of text.matchAll(NAMED)) {
    if (match.index > end) parts.push({ text: text.slice(end, match.index), kind: "text" });
    parts.push({ text: match[0], kind: match[1] === undefined ? "trace" : "node" });
    end = match.index + match[0].length;
  }
  if (end < text.length) parts.push({ text: text.slice(end), kind: "text" });
  return parts;
}

/** A line of a definition list. */
export function Pair({ label, value }: { readonly label: string; readonly value: string }) {
  return (
    <div>
      <dt className="muted">{label}</dt>
      <dd className="mono">
        <LinkedText text={value} />
      </dd>
    </div>
  );
}

/** The state of a node in the console's directory. */
export function NodeState({ row, brief }: { readonly row: Received<NodeView>; readonly brief?: boolean }) {
  const { state, siteState, stateAgeMs } = row.value;
  return (
    <StateLine
      {...{ state, siteState, stateAgeMs }}
      receivedAtMs={row.receivedAtMs}
      by={ownAccusers(row.value)}
      brief={brief}
    />
  );
}

interface StateLineProps {
  readonly state: string;
  /** The word for a site, which replaces the state of its node. */
  readonly siteState?: NodeView["siteState"];
  /** How long the node has been in this state, or null if that is unknown. */
  readonly stateAgeMs: number | null;
  readonly receivedAtMs: number;
  readonly by: readonly string[];
  /** Shows only the type and the id of the nodes. */
  readonly brief?: boolean | undefined;
}

/** A state with its age and the nodes that reported it: `dead 2 min 3 s by mesh1.broker.239dc9, mesh1.gateway.a1b2c3`. */
export function StateLine({ state, siteState, stateAgeMs, receivedAtMs, by, brief = false }: StateLineProps) {
  return (
    <span className="state-line">
      <StateBadge state={siteState ?? state} />
      {state !== "alive" && stateAgeMs !== null && (
        <span className="muted">
          <Age ageMs={stateAgeMs} receivedAtMs={receivedAtMs} />
        </span>
      )}
      {siteState === undefined && by.length > 0 && (
        <span className="muted state-by">
          by <NodeNames names={by} brief={brief} />
        </span>
      )}
    </span>
  );
}

/** The meaning of each member state, shown as the tooltip of its badge. */
export const STATE_MEANING: Readonly<Record<string, string>> = {
  starting: "The process is running, but this console does not list the node yet",
  alive: "Live member of its mesh",
  suspected: "Has not responded lately, but still counts as live",
  doubted: "Alive for this console, but suspected or dead for another node",
  left: "Left its mesh on purpose",
  dead: "Stopped responding and was declared dead by other nodes",
  expired: "Its record was not refreshed in time",
  exited: "The process has ended",
  offline: "A site that is out of contact, but not for longer than allowed",
  silent: "A site that has been offline for longer than allowed",
};

/** `state` can be any string, because nodes of later versions may report new states. */
function StateBadge({ state }: { readonly state: string }) {
  const meaning = STATE_MEANING[state];
  return (
    <span className={`badge ${meaning === undefined ? "" : `state-${state}`}`} title={meaning}>
      {state}
    </span>
  );
}

/**
 * Shows how nodes disagree about a member's state: "suspected by X, alive according to Y". Unless `brief` is set, it
 * also shows how long each node has seen that state. It renders nothing if all nodes agree.
 */
export function Opinions({ row, brief = false }: { readonly row: Received<NodeView>; readonly brief?: boolean }) {
  const { data } = useLive();
  const consoleName = data?.cluster.value.console.name ?? "";
  const opinions = opinionsOf(row.value, consoleName);
  if (opinions.length === 0) return null;
  return (
    <ul className="opinions" data-testid="opinions" aria-label="Differing views of this node">
      {opinions.map(({ state, by }) => (
        <li key={state} className={`state-${state}`}>
          {opinionText(state)}{" "}
          {by.map(({ name, stateAgeMs, toldAgeMs }, at) => (
            <span key={name}>
              {at > 0 && ", "}
              <NodeName name={name} />
              {name === consoleName && !brief && " (this console)"}
              {!brief && (
                <span className="muted">
                  {" "}
                  for <Age ageMs={stateAgeMs} receivedAtMs={row.receivedAtMs} />
                  {toldAgeMs !== null && (
                    <>
                      , reported <Age ageMs={toldAgeMs} receivedAtMs={row.receivedAtMs} /> ago
                    </>
                  )}
                </span>
              )}
            </span>
          ))}
        </li>
      ))}
    </ul>
  );
}
