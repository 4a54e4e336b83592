/** The time axis above a waterfall chart. Labels near the right edge are placed to the left of their ticks. */
import { durationText } from "../format/texts.js";

const LAST_PERCENT = 90;

export function TimeScale({ totalMs, ticks }: { readonly totalMs: number; readonly ticks: number }) {
  return (
    <span className="scale" aria-hidden="true">
      {ticksOf(totalMs, ticks).map((tick) => {
        const percent = (tick / totalMs) * 100;
        return percent > LAST_PERCENT ? (
          <span key={tick} className="before" style={{ right: `${100 - percent}%` }}>
            {durationText(tick)}
          </span>
        ) : (
          <span key={tick} style={{ left: `${percent}%` }}>
            {durationText(tick)}
          </span>
        );
      })}
    </span>
  );
}

/** Positions of bars and ticks on the time scale of a waterfall. */
interface Placement {
  /** `left` and `width` are percentages of the scale's width. */
  readonly left: number;
  readonly width: number;
}

/**
 * Returns the position of a span's bar. The bar is at least `minPercent` wide, so that a very short span stays visible.
 */
export function barPosition(offsetMs: number, durationMs: number, totalMs: number, minPercent = 0.3): Placement {
  if (!(totalMs > 0)) return { left: 0, width: 100 };
  const width = Math.min(100, Math.max(minPercent, (durationMs / totalMs) * 100));
  const left = Math.min(100 - width, Math.max(0, (offsetMs / totalMs) * 100));
  return { left, width };
}

/**
 * Returns the tick positions of a time axis that starts at 0. The step is a round number (1, 2 or 5 × 10ⁿ), and `most`
 * limits the number of steps.
 */
export function ticksOf(totalMs: number, most = 6): number[] {
  if (!(totalMs > 0) || !Number.isFinite(totalMs)) return [0];
  const rough = totalMs / most;
  const power = 10 ** Math.floor(Math.log10(rough));
  const step = [1, 2, 5, 10].map((factor) => factor * power).find((candidate) => candidate >= rough) ?? 10 * power;
  const ticks: number[] = [];
  for (let index = 0; index * step <= totalMs * 1.000_001; index += 1)
    ticks.push(Number((index * step).toPrecision(12)));
  return ticks;
}
