/**
 * The two rows of tabs. The first row has the operator's pages. The views of the mesh's internals share its last tab,
 * and have a second row.
 */
import { type ReactNode, useEffect } from "react";
import { capitalized, countText } from "./format/texts.js";
import { useLive } from "./hooks/use-live.js";
import { useSize } from "./hooks/use-size.js";
import { INTERNAL_TABS, isInternal, MAIN_TABS, routeHash, type Tab } from "./state/route.js";

/** These views act on the processes of a launcher, so the console of a real mesh does not list them. */
const OF_LAUNCHER: readonly Tab[] = ["chaos", "tests"];

export function MainTabs({ current }: { readonly current: Tab }) {
  const openAlerts = useLive().data?.cluster.value.alerts.open ?? 0;
  return (
    <TabRow label="Pages" className="tabs" current={current}>
      {MAIN_TABS.map((tab) => (
        <TabLink key={tab} tab={tab} current={current}>
          {tab === "alerts" && openAlerts > 0 && <span className="tab-count">{countText(openAlerts)}</span>}
        </TabLink>
      ))}
      <a
        href={routeHash(isInternal(current) ? current : INTERNAL_TABS[0])}
        aria-current={isInternal(current) || undefined}
        title="Topology, nodes, traffic, traces and more"
        data-testid="tab-internals"
      >
        Internals
      </a>
    </TabRow>
  );
}

export function InternalTabs({ current }: { readonly current: Tab }) {
  const hasLauncher = useLive().data?.cluster.value.launcher === true;
  const tabs = INTERNAL_TABS.filter((tab) => hasLauncher || tab === current || !OF_LAUNCHER.includes(tab));
  return (
    <TabRow label="Internals" className="tabs inner-tabs" current={current}>
      {tabs.map((tab) => (
        <TabLink key={tab} tab={tab} current={current} />
      ))}
    </TabRow>
  );
}

interface TabRowProps {
  readonly label: string;
  readonly className: string;
  readonly current: Tab;
  readonly children: ReactNode;
}

function TabRow({ label, className, current, children }: TabRowProps) {
  const [ref, { width }] = useSize<HTMLElement>();
  // On narrow screens, the row scrolls to the current view.
  // biome-ignore lint/correctness/useExhaustiveDependencies: `current` decides which element has aria-current, and `width` how much of the row is visible
  useEffect(() => {
    ref.current?.querySelector("[aria-current]")?.scrollIntoView({ block: "nearest", inline: "center" });
  }, [current, width]);
  return (
    <nav ref={ref} className={className} aria-label={label}>
      {children}
    </nav>
  );
}

function TabLink({ tab, current, children }: { tab: Tab; current: Tab; children?: ReactNode }) {
  return (
    <a href={routeHash(tab)} aria-current={tab === current ? "page" : undefined} data-testid={`tab-${tab}`}>
      {capitalized(tab)}
      {children}
    </a>
  );
}
