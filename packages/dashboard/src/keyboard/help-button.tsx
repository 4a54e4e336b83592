/** Opens the help dialog by a click or by the key `?`. */

import { Suspense, useCallback, useEffect, useState } from "react";
import { Button } from "../parts/fields.js";
import { lazyView } from "../parts/lazy-view.js";
import { routeHash } from "../state/route.js";
import { enterWall } from "../wall/wall-mode.js";

const HelpDialog = lazyView(async () => (await import("./help-dialog.js")).HelpDialog);

export function HelpButton() {
  const [shown, setShown] = useState(false);
  const show = useCallback(() => setShown(true), []);
  useKeys(show);
  return (
    <>
      <Button
        className="quiet"
        onClick={show}
        title="Shortcuts and map symbols ( ? )"
        aria-label="Shortcuts and map symbols"
      >
        <span aria-hidden="true">?</span>
      </Button>
      <Suspense fallback={null}>{shown && <HelpDialog onClose={() => setShown(false)} />}</Suspense>
    </>
  );
}

/**
 * Installs the global keyboard shortcuts, which are disabled in text fields and dialogs:
 * - `/` focuses the search field (the element with `data-search`).
 * - `?` opens the help.
 * - `w` opens the wall view, a full-screen status display.
 * - An arrow key focuses a node of the map (`data-node`) or the map's canvas (`data-map`).
 * - Escape closes a node's details.
 */
function useKeys(onHelp: () => void): void {
  useEffect(() => {
    const onKey = (event: KeyboardEvent) => {
      if (event.defaultPrevented || event.ctrlKey || event.metaKey || event.altKey) return;
      if (takesText(document.activeElement) || document.querySelector("dialog[open]") !== null) return;
      if (event.key === "Escape") closePanel();
      else if (event.key === "?") onHelp();
      else if (event.key === "/") toSearch();
      else if (event.key === "w") enterWall();
      else if (event.key.startsWith("Arrow") && document.activeElement === document.body && onMap()) toMap();
      else return;
      event.preventDefault();
    };
    window.addEventListener("keydown", onKey);
    return () => window.removeEventListener("keydown", onKey);
  }, [onHelp]);
}

/**
 * Closes the node panel, unless an action's progress report is open. A progress report covers the panel, so Escape must
 * close the report first.
 */
function closePanel(): void {
  if (document.querySelector(".report") === null) document.querySelector<HTMLElement>("[data-close-panel]")?.click();
}

/**
 * Focuses the search field. If the current view has none, switches to the Topology view and focuses the search field
 * there.
 */
function toSearch(): void {
  const focus = () => {
    const input = document.querySelector<HTMLInputElement>("[data-search]");
    input?.focus();
    input?.select();
    return input !== null;
  };
  if (focus()) return;
  window.addEventListener("hashchange", () => requestAnimationFrame(focus), { once: true });
  window.location.hash = routeHash("topology");
}

function onMap(): boolean {
  return document.querySelector("[data-node], [data-map]") !== null;
}

function toMap(): void {
  const chosen = document.querySelector<HTMLElement>("[data-node][aria-current]");
  (chosen ?? document.querySelector<HTMLElement>("[data-node], [data-map]"))?.focus();
}

function takesText(element: Element | null): boolean {
  return element?.matches("input:not([type=checkbox], [type=range]), select, textarea") === true;
}
