/**
 * The strip of figures above the views of the mesh's internals. It shows sums over the nodes, and how many nodes each
 * sum includes.
 */

import type { ClusterSummary } from "@meshwork/console/api-types";
import { bytesText, coresText, countText, rateText, UNKNOWN } from "./format/texts.js";
import { useConnection } from "./hooks/use-live.js";
import { modesText } from "./model/admission.js";
import { shownByDefault } from "./model/member-state.js";
import { perNode, type Sum, totalsOf } from "./model/totals.js";
import { Figure } from "./parts/figure.js";
import { SitesFigure } from "./sites/sites-figure.js";
import { routeHash } from "./state/route.js";

export function Strip() {
  const { data, nowMs, state } = useConnection();
  const shown = data === null ? [] : [...data.nodes.values()].filter(shownByDefault(data, nowMs));
  const totals = data === null ? null : totalsOf(shown.map((row) => row.value));
  const cluster = data?.cluster.value;
  const host = cluster?.host;
  const load = host === undefined ? UNKNOWN : `load ${host.load} on ${host.cores} cores`;
  const modes = modesText(cluster?.admission ?? [], totals?.meshes ?? []);
  return (
    <dl className="figures" data-stale={state === "stale" || undefined}>
      <Figure
        label="live nodes"
        title="Live members in the console's directory, including suspected ones. Departed: left, dead, expired or exited within the last 15 minutes, or dead with an unresolved alert"
      >
        <span data-testid="nodes-live">{countText(totals?.live)}</span>
        <small data-testid="nodes-other">
          {totals !== null && totals.suspected > 0 && (
            <span className="warn">incl. {countText(totals.suspected)} suspected</span>
          )}
          {totals !== null && totals.suspected > 0 && totals.departed > 0 && " · "}
          {totals !== null && totals.departed > 0 && `${countText(totals.departed)} departed`}
          {totals?.suspected === 0 && totals.departed === 0 && consolesNote(cluster?.meshes)}
        </small>
      </Figure>
      <SitesFigure totals={cluster?.sites} />
      <EventFigures topics={cluster?.topics} />
      <Figure label="alerts" title="Open alerts, without acknowledged ones">
        <a
          className={cluster !== undefined && cluster.alerts.open > 0 ? "bad" : ""}
          href={routeHash("alerts")}
          data-testid="open-alerts"
        >
          {countText(cluster?.alerts.open)}
        </a>
      </Figure>
      <Figure label="meshes" title={totals?.meshes.join(", ")}>
        <span data-testid="mesh-count">{countText(totals?.meshes.length)}</span>
        {modes !== "" && <small data-testid="mesh-modes">{modes}</small>}
      </Figure>
      <Figure label="CPU (cores)" title={`${ofNodes(totals?.cpuCores, totals?.live)}. The console's machine: ${load}`}>
        <span>{coresText(totals?.cpuCores.value)}</span>
        {host !== undefined && (
          <span className="host-load" data-testid="host-load">
            load {host.load}, {host.cores} cores
          </span>
        )}
        <small>
          {coresText(totals && perNode(totals.cpuCores))}/node{partly(totals?.cpuCores.known, totals?.live)}
        </small>
      </Figure>
      <Figure label="memory" title={ofNodes(totals?.ramBytes, totals?.live)}>
        <span>{bytesText(totals?.ramBytes.value)}</span>
        <small>
          {bytesText(totals && perNode(totals.ramBytes))}/node{partly(totals?.ramBytes.known, totals?.live)}
        </small>
      </Figure>
      {cluster?.demo != null && (
        <Figure label="demo" title="Whether the demo nodes send each other messages">
          <span data-testid="demo-state">{cluster.demo.running ? "on" : "off"}</span>
        </Figure>
      )}
      {cluster?.chaos != null && (
        <Figure label="chaos" title="Faults that are active now">
          <a className={cluster.chaos.running > 0 ? "warn" : ""} href={routeHash("chaos")} data-testid="chaos-state">
            {cluster.chaos.running === 0 ? "idle" : `${countText(cluster.chaos.running)} active`}
          </a>
        </Figure>
      )}
    </dl>
  );
}

function EventFigures({ topics }: { readonly topics: ClusterSummary["topics"] | undefined }) {
  const withoutCopy = topics?.withoutCopy ?? 0;
  return (
    <>
      <Figure label="events a minute" title="New events of all kept topics, within the last five minutes">
        <a className="name" href={routeHash("topics")} data-testid="events-per-minute">
          {rateText(topics?.eventsPerMinute)}
        </a>
      </Figure>
      <Figure
        label="without a copy"
        title="Events that only their writer has, because no keeper has confirmed them. Nodes that the console cannot reach may have more"
      >
        <a className={withoutCopy > 0 ? "warn" : "name"} href={routeHash("topics")} data-testid="events-without-copy">
          {countText(topics?.withoutCopy)}
        </a>
      </Figure>
    </>
  );
}

/**
 * Returns a note on how many of the nodes are consoles. The note explains why the health summary, which leaves consoles
 * out, shows fewer nodes.
 */
function consolesNote(meshes: ClusterSummary["meshes"] = []): string {
  const count = meshes.reduce((sum, { byType }) => sum + (byType.console ?? 0), 0);
  return count === 0 ? "" : `incl. ${count} ${count === 1 ? "console" : "consoles"}`;
}

function ofNodes(sum: Sum | undefined, live: number | undefined): string {
  return `Known for ${countText(sum?.known)} of ${countText(live)} live nodes. A process that several nodes share counts once`;
}

/**
 * Returns a note such as " (3/5 nodes)" for a sum that includes only some of the live nodes. Returns an empty string if
 * the sum includes all of them.
 */
function partly(known: number | undefined, live: number | undefined): string {
  return known === undefined || known === live ? "" : ` (${known}/${countText(live)} nodes)`;
}
