/**
 * The tab bar. The views of the mesh's internals, such as Directory and Runtime, share one tab. Selecting that tab
 * shows a second row with a tab for each of them.
 */
import { useEffect } from "react";
import { capitalized } from "./format/texts.js";
import { useSize } from "./hooks/use-size.js";
import { INTERNAL_TABS, MAIN_TABS, routeHash, type Tab } from "./state/route.js";

export function Navigation({ current }: { readonly current: Tab }) {
  const isInternal = INTERNAL_TABS.some((tab) => tab === current);
  const [ref, { width }] = useSize<HTMLElement>();
  // On narrow screens, each row scrolls to the current view.
  // biome-ignore lint/correctness/useExhaustiveDependencies: `current` decides which elements have aria-current, and `width` how much of a row is visible
  useEffect(() => {
    for (const link of ref.current?.querySelectorAll("[aria-current]") ?? [])
      link.scrollIntoView({ block: "nearest", inline: "center" });
  }, [current, width]);
  const linkTo = (tab: Tab) => (
    <a key={tab} href={routeHash(tab)} aria-current={tab === current ? "page" : undefined} data-testid={`tab-${tab}`}>
      {capitalized(tab)}
    </a>
  );
  return (
    <nav ref={ref} aria-label="Views">
      <div className="tabs">
        {MAIN_TABS.map(linkTo)}
        <a
          className="end"
          href={routeHash(isInternal ? current : INTERNAL_TABS[0])}
          aria-current={isInternal || undefined}
          title={INTERNAL_TABS.map(capitalized).join(", ")}
          data-testid="tab-internals"
        >
          Internals
        </a>
      </div>
      {isInternal && <div className="tabs inner-tabs">{INTERNAL_TABS.map(linkTo)}</div>}
    </nav>
  );
}
