/**
 * The summary strip above every view. It shows sums over the nodes, how many nodes each sum includes, and the age of
 * the data. It also renders the dialogs for the user's actions, because the strip is always mounted.
 */

import type { ClusterSummary } from "@meshwork/console/api-types";
import { Suspense, useState, useSyncExternalStore } from "react";
import { actionController } from "./actions/action-controller.js";
import { bytesText, coresText, countText, rateText, UNKNOWN } from "./format/texts.js";
import { useConnection, useLive } from "./hooks/use-live.js";
import { HelpButton } from "./keyboard/help-button.js";
import { modesText } from "./model/admission.js";
import { shownByDefault } from "./model/member-state.js";
import { perNode, type Sum, totalsOf } from "./model/totals.js";
import { ConnectionBadge } from "./parts/connection-badge.js";
import { Button } from "./parts/fields.js";
import { Figure } from "./parts/figure.js";
import { lazyView } from "./parts/lazy-view.js";
import { SitesFigure } from "./sites/sites-figure.js";
import { routeHash } from "./state/route.js";
import { applyTheme, keptTheme, THEMES } from "./state/theme.js";
import { enterWall } from "./wall/wall-mode.js";

export function Strip() {
  const { data, nowMs, state } = useConnection();
  const shown = data === null ? [] : [...data.nodes.values()].filter(shownByDefault(data, nowMs));
  const totals = data === null ? null : totalsOf(shown.map((row) => row.value));
  const cluster = data?.cluster.value;
  const host = cluster?.host;
  const load = host === undefined ? UNKNOWN : `load ${host.load} on ${host.cores} cores`;
  const modes = modesText(cluster?.admission ?? [], totals?.meshes ?? []);
  return (
    <header className="strip">
      <h1>
        <span className="logo" aria-hidden="true">
          ⬡
        </span>
        meshwork
      </h1>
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
        <Figure
          label="CPU (cores)"
          title={`${ofNodes(totals?.cpuCores, totals?.live)}. The console's machine: ${load}`}
        >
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
      <div className="strip-end">
        <ConnectionBadge />
        <WallButton />
        <HelpButton />
        <ThemeButton />
      </div>
      <ActionLayer />
    </header>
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

const ActionDialogs = lazyView(async () => (await import("./actions/action-dialogs.js")).ActionDialogs);

/**
 * Shows the dialogs of the actions that the user has requested. Their code is loaded on first use, so that the page
 * starts faster.
 */
function ActionLayer() {
  const shown = useSyncExternalStore(actionController.subscribe, actionController.shown);
  const { data } = useLive();
  if (shown.length === 0 || data === null) return null;
  return (
    <Suspense fallback={null}>
      <ActionDialogs shown={shown} data={data} />
    </Suspense>
  );
}

/** Opens the wall view, which shows the mesh's health in large type on the full screen. The key `w` does the same. */
function WallButton() {
  return (
    <Button
      className="quiet"
      onClick={enterWall}
      title="Wall mode: full screen, in large type ( w )"
      aria-label="Wall mode"
    >
      <svg className="wall-sign" viewBox="0 0 12 12" aria-hidden="true">
        <path d="M1 4V1h3M8 1h3v3M11 8v3H8M4 11H1V8" />
      </svg>
    </Button>
  );
}

const SIGNS = { system: "◐", light: "☀", dark: "☾" } as const;

/** Cycles through the colour themes: system default, light and dark. */
function ThemeButton() {
  const [theme, setTheme] = useState(keptTheme);
  const next = THEMES[(THEMES.indexOf(theme) + 1) % THEMES.length]!;
  const turn = () => {
    applyTheme(next);
    setTheme(next);
  };
  return (
    <Button
      className="quiet"
      onClick={turn}
      title={`Colours: ${theme}. Click for ${next}`}
      aria-label={`Colours: ${theme}`}
      data-testid="theme"
    >
      <span aria-hidden="true">{SIGNS[theme]}</span>
    </Button>
  );
}
