/**
 * Tracks which rows of a long list are in the viewport while the page scrolls. Every row is assumed to be `rowPx` high.
 * Taller rows only make the scroll bar slightly inaccurate.
 */
import { type RefObject, useEffect, useState } from "react";

/** `ref` points to the list's element. */
export function useWindowRows(ref: RefObject<Element | null>, count: number, rowPx: number): RowWindow {
  const [shown, setShown] = useState(() => rowWindow(count, rowPx, 0, window.innerHeight));
  useEffect(() => {
    const look = () => {
      const topPx = ref.current?.getBoundingClientRect().top ?? 0;
      const next = rowWindow(count, rowPx, topPx, window.innerHeight);
      setShown((held) =>
        held.from === next.from && held.to === next.to && held.belowPx === next.belowPx ? held : next,
      );
    };
    look();
    window.addEventListener("scroll", look, { passive: true });
    window.addEventListener("resize", look);
    return () => {
      window.removeEventListener("scroll", look);
      window.removeEventListener("resize", look);
    };
  }, [ref, count, rowPx]);
  // If the list has shrunk since `shown` was computed, `shown` may reach beyond the list's last row. In that case,
  // compute a new range of rows.
  return shown.to > count ? rowWindow(count, rowPx, 0, window.innerHeight) : shown;
}

/**
 * The rows of a long list that are rendered: those in or near the browser window. Spacers replace all other rows. Short
 * lists are rendered completely.
 */
interface RowWindow {
  readonly from: number;
  /** The index after the last rendered row. */
  readonly to: number;
  readonly abovePx: number;
  readonly belowPx: number;
}

/** Lists up to this length are rendered completely. */
const ALL_UP_TO = 120;
/** Rows within this distance above and below the window are rendered too, so that fast scrolling shows no gap. */
const MARGIN_PX = 600;
const STEP_ROWS = 10;

/** `topPx` is the list's top relative to the window, `heightPx` is the window's height. */
export function rowWindow(count: number, rowPx: number, topPx: number, heightPx: number): RowWindow {
  if (count <= ALL_UP_TO) return { from: 0, to: count, abovePx: 0, belowPx: 0 };
  const at = (px: number) => Math.floor(px / rowPx / STEP_ROWS) * STEP_ROWS;
  const from = Math.min(Math.max(0, at(-topPx - MARGIN_PX)), count);
  const to = Math.min(count, Math.max(from, at(heightPx - topPx + MARGIN_PX) + STEP_ROWS));
  return { from, to, abovePx: from * rowPx, belowPx: (count - to) * rowPx };
}
