/** The page's frame: the header, the tabs, connection problems, and the current view. */

import type { ClusterSummary } from "@meshwork/console/api-types";
import { type ComponentType, Suspense, useEffect, useMemo, useRef } from "react";
import { ageNow, ageText, briefAgeText, capitalized, countText, minuteText } from "./format/texts.js";
import { Header } from "./header.js";
import { useConnection, useLive } from "./hooks/use-live.js";
import { replaceSearch, useRoute } from "./hooks/use-query.js";
import { InternalTabs } from "./navigation.js";
import { OverviewTab } from "./overview/overview-tab.js";
import { CodeText } from "./parts/code-text.js";
import { lazyView } from "./parts/lazy-view.js";
import { Empty } from "./parts/section.js";
import { LinksToSites } from "./parts/site-labels.js";
import { NodeName } from "./parts/texts.js";
import type { Received, TabProps } from "./state/live-state.js";
import { queryOf } from "./state/query.js";
import { isInternal, routeHash, type Tab } from "./state/route.js";
import { causeHash } from "./state/topic-routes.js";
import { knowTypes } from "./state/type-colours.js";
import { Strip } from "./strip.js";
import { TopologyTab } from "./topology/topology-tab.js";

/**
 * The component of each view. The two views with which the page can open are in the main bundle, and every other view is loaded when it is first
 * shown.
 */
const VIEWS: Readonly<Record<Tab, ComponentType<TabProps>>> = {
  overview: OverviewTab,
  topology: TopologyTab,
  sites: lazyView(async () => (await import("./sites/sites-tab.js")).SitesTab),
  traffic: lazyView(async () => (await import("./traffic/traffic-tab.js")).TrafficTab),
  nodes: lazyView(async () => (await import("./nodes/nodes-tab.js")).NodesTab),
  directory: lazyView(async () => (await import("./directory/directory-tab.js")).DirectoryTab),
  boot: lazyView(async () => (await import("./boot/boot-tab.js")).BootTab),
  messages: lazyView(async () => (await import("./messages/messages-tab.js")).MessagesTab),
  topics: lazyView(async () => (await import("./topics/topics-tab.js")).TopicsTab),
  charts: lazyView(async () => (await import("./charts/charts-tab.js")).ChartsTab),
  work: lazyView(async () => (await import("./work/work-tab.js")).WorkTab),
  tables: lazyView(async () => (await import("./key-tables/tables-tab.js")).TablesTab),
  devices: lazyView(async () => (await import("./devices/devices-tab.js")).DevicesTab),
  traces: lazyView(async () => (await import("./traces/traces-tab.js")).TracesTab),
  timeline: lazyView(async () => (await import("./timeline/timeline-tab.js")).TimelineTab),
  alerts: lazyView(async () => (await import("./alerts/alerts-tab.js")).AlertsTab),
  runtime: lazyView(async () => (await import("./runtime/runtime-tab.js")).RuntimeTab),
  profile: lazyView(async () => (await import("./profile/profile-tab.js")).ProfileTab),
  chaos: lazyView(async () => (await import("./chaos/chaos-tab.js")).ChaosTab),
  tests: lazyView(async () => (await import("./mesh-tests/tests-tab.js")).TestsTab),
  people: lazyView(async () => (await import("./people/people-tab.js")).PeopleTab),
  wall: lazyView(async () => (await import("./wall/wall-view.js")).WallView),
};

export function App() {
  const { tab, item } = useRoute();
  const { phase, data, state } = useConnection();
  const View = VIEWS[tab];
  // When the tab changes, remove the query parameters that belong to other views. Skip this on the first render. If the
  // page was opened by a link with a login token, the link's target view may not be selected yet, and would lose its
  // parameters.
  const before = useRef(tab);
  useEffect(() => {
    if (before.current !== tab) replaceSearch(queryOf(tab, window.location.search));
    before.current = tab;
  }, [tab]);
  const nodes = data?.nodes;
  useMemo(() => knowTypes(new Set([...(nodes?.values() ?? [])].map(({ value }) => value.type))), [nodes]);
  useTitle(data?.cluster.value.alerts.open ?? 0);
  return (
    <LinksToSites value={!isInternal(tab)}>
      {tab !== "wall" && (
        <>
          <Header current={tab} />
          <section className={isInternal(tab) ? "summary is-internal" : "summary"} aria-label="Summary">
            <SyntheticNote />
            {isInternal(tab) && <InternalTabs current={tab} />}
            {isInternal(tab) && <Strip />}
            {data !== null && <HealthLine cluster={data.cluster} />}
            <StaleNote />
          </section>
        </>
      )}
      <main className="view" data-testid="view" data-stale={state === "stale" || undefined}>
        {data !== null ? (
          <Suspense
            fallback={
              <p className="muted" data-testid="view-loading">
                Loading…
              </p>
            }
          >
            <View data={data} item={item} />
          </Suspense>
        ) : (
          <Empty title={phase.phase === "waiting" ? `No data yet: ${phase.reason}` : "Waiting for the first data…"}>
            {phase.phase === "waiting" && "The page reconnects automatically. Check that the console is running."}
          </Empty>
        )}
      </main>
    </LinksToSites>
  );
}

/** Shows the number of open alerts in the title of the browser's tab: `(2) meshwork`. */
function useTitle(openAlerts: number): void {
  useEffect(() => {
    const title = document.title.replace(/^\(\d+\) /, "");
    document.title = openAlerts === 0 ? title : `(${openAlerts}) ${title}`;
  }, [openAlerts]);
}

/** A warning while the console shows synthetic members instead of real nodes. */
function SyntheticNote() {
  const { data } = useLive();
  const synthetic = data?.cluster.value.synthetic ?? null;
  if (synthetic === null) return null;
  return (
    <div className="synthetic-note" role="note" data-testid="synthetic-note">
      <strong>SYNTHETIC</strong> {countText(synthetic.nodes)} simulated members,{" "}
      {synthetic.populated ? `${countText(synthetic.changedPerSecond)} of them changing per second.` : "still joining."}{" "}
      They have no processes, and their CPU and memory values are invented.
    </div>
  );
}

/** Explains a broken connection and what happens next. It renders nothing while the connection is fine. */
function StaleNote() {
  const { phase, data, lastEventAtMs, nowMs, state } = useConnection();
  if (state !== "stale" && state !== "reconnecting") return null;
  const age = lastEventAtMs === null ? null : nowMs - lastEventAtMs;
  return (
    <div className={`stale-note is-${state}`} data-testid="stale-note">
      <strong>{state === "stale" ? `This data is ${ageText(age)} old.` : "The connection was interrupted."}</strong>{" "}
      {phase.phase === "waiting" && `${capitalized(phase.reason)}. Reconnecting ${soon(phase.retryAtMs - nowMs)}.`}
      {phase.phase === "connecting" && "Connecting to the console…"}
      {phase.phase === "open" &&
        "The connection is open, but the console sends nothing. The page will reconnect if this continues."}
      {state === "stale" &&
        (data?.cluster.value.launcher
          ? " If the cluster was stopped, start it again with npm start and open the address that it prints."
          : " Check that the console is running, and that this device can reach it.")}
    </div>
  );
}

function soon(ms: number): string {
  return ms < 1_000 ? "now" : `in ${ageText(ms)}`;
}

/**
 * The summary of the cluster's health names at most this many nodes. More names would push the rest of the page down.
 */
const MAX_NAMES = 3;

/**
 * Shows the cluster's health above every view: what is wrong, since when, and what to do next. The console computes the
 * text, and `mesh status` prints the same text. If the console stops sending data, the text loses its colour and is
 * shown with its age.
 */
function HealthLine({ cluster }: { readonly cluster: Received<ClusterSummary> }) {
  const { lastEventAtMs, nowMs, state: connection } = useConnection();
  const isOld = connection === "stale";
  const knownAtMs = isOld && lastEventAtMs !== null ? lastEventAtMs : nowMs;
  const { state, text, names, forMs, advice, further, call, about, offline } = cluster.value.health;
  const hidden = names.length - MAX_NAMES;
  return (
    <p
      className={isOld ? "health is-old" : `health tone-${state}`}
      data-testid="health"
      data-state={isOld ? "old" : state}
      role="status"
    >
      {isOld && <span>{briefAgeText(nowMs - knownAtMs)} ago:</span>}
      <strong>
        {about === undefined || isOld ? (
          text
        ) : (
          <a className="health-cause" href={causeHash(about)} data-testid="health-cause">
            {text}
          </a>
        )}
      </strong>
      {/* Node names contain dots. Any other name belongs to a mesh. */}
      {names
        .slice(0, MAX_NAMES)
        .map((name) =>
          name.includes(".") ? <NodeName key={name} name={name} /> : <span key={name}>(mesh {name})</span>,
        )}
      {hidden > 0 && <span>and {hidden} more</span>}
      {forMs !== null && <span>for {briefAgeText(ageNow(forMs, cluster.receivedAtMs, knownAtMs))}.</span>}
      {state === "good" &&
        offline?.sites.slice(0, MAX_NAMES).map(({ name, sinceMs }) => (
          <span key={name} data-testid="health-offline">
            <NodeName name={name} /> offline since {minuteText(sinceMs)}.
          </span>
        ))}
      {call !== undefined && !isOld && (
        <a href={routeHash("traces", call)} data-testid="health-call">
          Show the last one.
        </a>
      )}
      {cluster.value.health.view === "sites" && !isOld && (
        <a href={routeHash("sites")} data-testid="health-sites">
          Show the sites.
        </a>
      )}
      {advice !== null && !isOld && (
        <span className="muted">
          <CodeText text={advice} />
        </span>
      )}
      {further > 0 && (
        <a href={routeHash("alerts")}>{further === 1 ? "1 other finding" : `${further} other findings`}</a>
      )}
    </p>
  );
}
