/**
 * Reads the page's CSS colours for use on a canvas. The colours for node types are named `type-0`, `type-1` and so on,
 * as in state/type-colours.ts.
 */

import { useEffect, useState } from "react";
import { COLOURS } from "../state/type-colours.js";

const NAMES = [
  "surface",
  "raised",
  "line",
  "text",
  "muted",
  "accent",
  "good",
  "warn",
  "bad",
  "link",
  "observer",
  "type-other",
  ...Array.from({ length: COLOURS }, (_, colour) => `type-${colour}`),
];

export type Palette = Readonly<Record<string, string>>;

/**
 * Reads the page's colours. To resolve a CSS variable, it temporarily sets the element's `color` to that variable and
 * reads the computed value.
 */
function readPalette(element: HTMLElement): Palette {
  const before = element.style.color;
  const colours: Record<string, string> = {};
  for (const name of NAMES) {
    element.style.color = `var(--${name})`;
    colours[name] = getComputedStyle(element).color;
  }
  element.style.color = before;
  return colours;
}

/** Calls `listener` when the page's or the system's theme changes. Returns a function that unsubscribes. */
function onThemeChange(listener: () => void): () => void {
  const observer = new MutationObserver(listener);
  observer.observe(document.documentElement, { attributeFilter: ["data-theme"] });
  const dark = window.matchMedia("(prefers-color-scheme: dark)");
  dark.addEventListener("change", listener);
  return () => {
    observer.disconnect();
    dark.removeEventListener("change", listener);
  };
}

/** Returns the page's colours for a canvas, or null until they have been read after the first rendering. */
export function usePalette(ref: { readonly current: HTMLElement | null }): Palette | null {
  const [palette, setPalette] = useState<Palette | null>(null);
  useEffect(() => {
    const read = () => {
      if (ref.current !== null) setPalette(readPalette(ref.current));
    };
    read();
    return onThemeChange(read);
  }, [ref]);
  return palette;
}
