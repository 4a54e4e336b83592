/**
 * The bar at the top of every page, with the tabs and the age of the data. It also renders the dialogs for the user's
 * actions, because the bar is always mounted.
 */
import { Suspense, useState, useSyncExternalStore } from "react";
import { actionController } from "./actions/action-controller.js";
import { useLive } from "./hooks/use-live.js";
import { HelpButton } from "./keyboard/help-button.js";
import { MainTabs } from "./navigation.js";
import { ConnectionBadge } from "./parts/connection-badge.js";
import { Button } from "./parts/fields.js";
import { lazyView } from "./parts/lazy-view.js";
import { PersonLink } from "./people/person-link.js";
import type { Tab } from "./state/route.js";
import { applyTheme, keptTheme, THEMES } from "./state/theme.js";
import { enterWall } from "./wall/wall-mode.js";

export function Header({ current }: { readonly current: Tab }) {
  return (
    <header className="top">
      <h1>
        <span className="logo" aria-hidden="true">
          ⬡
        </span>
        meshwork
      </h1>
      <MainTabs current={current} />
      <div className="top-end">
        <ConnectionBadge />
        <WallButton />
        <HelpButton />
        <ThemeButton />
        <PersonLink isCurrent={current === "people"} />
      </div>
      <ActionLayer />
    </header>
  );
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
