/** Pure functions that choose the axes, the labels and the lines of a chart. Times are in the user's time zone. */
import { clockText, dayStartMs, minuteText } from "../format/texts.js";

const [MINUTE_MS, HOUR_MS, DAY_MS] = [60_000, 3_600_000, 86_400_000];
/** The value axis has about this many intervals. */
const INTERVALS = 4;
const LABEL_GAPS_MS = [5e3, 15e3, 30e3, 6e4, 12e4, 3e5, 6e5, 9e5, 18e5, ...[1, 2, 3, 6, 12].map((h) => h * HOUR_MS)];
/** A line breaks at a pause that is this many times as long as its usual pause. */
const BREAK_FACTOR = 4;

/** Formats a value with up to two decimals, or three digits if it is below 1. An axis shortens 20,000 to `20K`. */
export function valueText(value: number, isAxis = false): string {
  const size = Math.abs(value);
  const options: Intl.NumberFormatOptions = isAxis
    ? { maximumSignificantDigits: 10, notation: size >= 1e4 ? "compact" : "standard" }
    : size < 1
      ? { maximumSignificantDigits: 3 }
      : { maximumFractionDigits: 2 };
  return (value + 0).toLocaleString("en-US", options);
}

/** Returns at least two round numbers in equal distances, which enclose all values. */
export function ticksOf(values: readonly number[]): number[] {
  if (values.length === 0) return [0, 1];
  let [least, most] = [Math.min(...values), Math.max(...values)];
  if (most - least <= 1e-9 * Math.abs(most)) {
    const margin = Math.max(1, Math.abs(most) / 100);
    [least, most] = [most === 0 ? 0 : least - margin, most + margin];
  }
  const wanted = Math.max((most - least) / INTERVALS, values.every(Number.isInteger) ? 1 : 0);
  const unit = 10 ** Math.floor(Math.log10(wanted));
  const gap = [1, 2, 5].map((factor) => factor * unit).find((each) => each >= wanted) ?? 10 * unit;
  const first = Math.floor(least / gap);
  return Array.from({ length: Math.ceil(most / gap) - first + 1 }, (_, at) => (first + at) * gap);
}

const dayText = (atMs: number) => new Date(atMs).toLocaleDateString("en-US", { month: "short", day: "numeric" });
const timeText = (atMs: number, gapMs: number) => clockText(atMs).slice(0, gapMs < MINUTE_MS ? 8 : 5);

/** Chooses at most about `count` steps that begin at round times. The first step of a day shows its date. */
export function timeLabelsOf(edgesMs: readonly number[], count: number): { step: number; text: string }[] {
  const [spanMs, stepMs] = [edgesMs.at(-1)! - edgesMs[0]!, edgesMs[1]! - edgesMs[0]!];
  const wantedMs = Math.max(spanMs / count, stepMs);
  const gapMs = LABEL_GAPS_MS.find((each) => each >= wantedMs) ?? Math.ceil(wantedMs / DAY_MS - 0.05) * DAY_MS;
  const periodOf = (atMs: number) => Math.floor((atMs - new Date(atMs).getTimezoneOffset() * MINUTE_MS) / gapMs);
  return edgesMs.slice(0, -1).flatMap((atMs, step) => {
    if (periodOf(atMs) === periodOf(edgesMs[step - 1] ?? atMs - 1)) return [];
    if (spanMs > 400 * DAY_MS) return { step, text: minuteText(atMs).slice(0, 7) };
    return { step, text: gapMs >= DAY_MS || atMs === dayStartMs(atMs) ? dayText(atMs) : timeText(atMs, gapMs) };
  });
}

/** Names a step, such as `Dec 22, 14:00 to 15:00`. */
export function stepText(edgesMs: readonly number[], step: number): string {
  const [fromMs, toMs] = [edgesMs[step]!, edgesMs[step + 1]!];
  if (fromMs !== dayStartMs(fromMs) || toMs !== dayStartMs(toMs))
    return `${dayText(fromMs)}, ${timeText(fromMs, toMs - fromMs)} to ${timeText(toMs, toMs - fromMs)}`;
  return [...new Set([dayText(fromMs), dayText(toMs - 1)])].join(" to ");
}

/**
 * Groups the steps that have a value into the parts of a line. A device may report less often than once in each step, so
 * only an unusually long pause breaks the line.
 */
export function runsOf(values: readonly (number | null)[]): number[][] {
  const steps = values.flatMap((value, step) => (value === null ? [] : step));
  const pauses = steps.slice(1).map((step, at) => step - steps[at]!);
  const usual = pauses.toSorted((one, other) => one - other)[(pauses.length - 1) >> 1] ?? 1;
  const runs: number[][] = [];
  for (const [at, step] of steps.entries())
    if (at === 0 || pauses[at - 1]! > BREAK_FACTOR * usual) runs.push([step]);
    else runs.at(-1)!.push(step);
  return runs;
}
