/**
 * Draws the timelines of a soak's report. One plot shows faults and node replacements, with one row for each kind.
 * Other plots show the total CPU and memory usage.
 */

import type { SlopeRow } from "../memory-checks.js";
import type { SeriesState, SoakState } from "../state.js";
import { LEAK_MB_PER_HOUR } from "../statistics/leak-verdict.js";
import { at, cores, escapeHtml, megabytes, slope } from "./markup.js";

const WIDTH = 1_080;
const LANE = 22;
const sides = { width: WIDTH, left: 76, right: 28 };
const minute = (value: number) => `${value} min`;

function timeScale(state: SoakState, frame: Frame): Scale {
  return scale(0, state.plan.durationMs / 60_000, frame.left, frame.width - frame.right);
}

export function lanesPlot(state: SoakState): string {
  const lanes = [...state.plan.faults.map(({ name }) => name), ...(state.plan.churnMs === null ? [] : ["churn"])];
  const frame: Frame = { ...sides, height: lanes.length * LANE + 30, top: 4, bottom: 24 };
  const x = timeScale(state, frame);
  const marks = [
    ...state.faults.map(({ atMs, fault, target, passed, skipped, detail }) => ({
      atMs,
      lane: lanes.indexOf(fault),
      outcome: skipped ? "skipped" : passed ? "passed" : "failed",
      text: `${fault} of ${target}: ${detail}`,
    })),
    ...state.respawns.map(({ atMs, how, target, successor, detail, waitsMs }) => ({
      atMs,
      lane: lanes.indexOf("churn"),
      outcome: detail === "" && !waitsMs.includes(null) ? "passed" : "failed",
      text: `${target} ${how === "kill" ? "killed" : "stopped"}, replaced by ${successor}`,
    })),
  ];
  const rows = lanes.map((name, index) => {
    const y = frame.top + index * LANE + LANE / 2;
    return `<line class="grid" x1="${frame.left}" x2="${WIDTH - frame.right}" y1="${y}" y2="${y}"/><text class="tick" x="${frame.left - 8}" y="${y}" dy="0.32em" text-anchor="end">${escapeHtml(name)}</text>`;
  });
  const dots = marks.map(({ atMs, lane, outcome, text }) => {
    const y = frame.top + lane * LANE + LANE / 2;
    const minutes = (atMs / 60_000).toFixed(1);
    const place = x.place(atMs / 60_000);
    const title = `<title>${minutes} min: ${escapeHtml(text)}</title>`;
    // Draw failures as diamonds, so that they can be recognised without relying on colour.
    return outcome === "failed"
      ? `<path class="mark failed" d="M${at(place)} ${y - 7}l7 7l-7 7l-7 -7z">${title}</path>`
      : `<circle class="mark ${outcome}" cx="${at(place)}" cy="${y}" r="4">${title}</circle>`;
  });
  return svg(frame, "faults and respawns over time", rows.join("") + xAxis(frame, x, minute) + dots.join(""));
}

export function totalPlot(
  state: SoakState,
  values: readonly (number | null)[],
  what: { readonly title: string; readonly label: (value: number) => string },
): string {
  const frame: Frame = { ...sides, width: 530, height: 170, left: 62, top: 10, bottom: 24 };
  const known = values.filter((value): value is number => value !== null);
  const x = timeScale(state, frame);
  const y = scale(0, Math.max(...known, 1e-9) * 1.15, frame.height - frame.bottom, frame.top);
  const dots = values.map((value, index) =>
    value === null
      ? ""
      : `<circle class="dot" cx="${at(x.place(index))}" cy="${at(y.place(value))}" r="2.5"><title>minute ${index}: ${what.label(value)}</title></circle>`,
  );
  const axes = yAxis(frame, y, what.label) + xAxis(frame, x, minute, 5);
  const line = `<path class="line" d="${linePath(values, x, y)}"/>`;
  return svg(frame, what.title, axes + line + (values.length <= 130 ? dots.join("") : ""));
}

export const cpuLabel = (value: number) => `${cores(value, 2)}`;
export const memoryLabel = (value: number) => megabytes(value);

const DRAWN = [
  { metric: "pssBytes", className: "pss", title: "PSS" },
  { metric: "heapBytes", className: "heap", title: "heap" },
  { metric: "heapDataBytes", className: "data", title: "heap without compiled code" },
  { metric: "externalBytes", className: "external", title: "external memory" },
] as const;

export function seriesPlot(state: SoakState, series: SeriesState): string {
  const frame: Frame = { width: 350, height: 120, left: 48, right: 24, top: 8, bottom: 22 };
  const all = DRAWN.flatMap(({ metric }) => series.parts.flatMap((part) => part[metric] ?? []));
  const known = all.filter((value): value is number => value !== null);
  const x = scale(0, state.plan.durationMs / 60_000, frame.left, frame.width - frame.right);
  const y = scale(0, Math.max(...known, 1) * 1.15, frame.height - frame.bottom, frame.top);
  const lines = DRAWN.map(({ metric, className, title }) =>
    series.parts
      .map((part, index) => {
        const values = part[metric] ?? [];
        const fromMinute = (state.parts[index]?.fromMs ?? 0) / 60_000;
        const last = values.findLast((value) => value !== null) ?? null;
        return `<path class="line ${className}" d="${linePath(values, x, y, fromMinute)}"><title>${title}: ${megabytes(last)} at the end</title></path>`;
      })
      .join(""),
  );
  const axes = yAxis(frame, y, (value) => `${value / 1e6} MB`, 3) + xAxis(frame, x, (value) => `${value} min`, 3);
  return `<figure class="small"><figcaption>${escapeHtml(series.label)}</figcaption>${svg(frame, series.label, axes + lines.join(""))}</figure>`;
}

const ROW = 20;
/**
 * The largest memory growth that the plot shows, in MB per hour. A confidence interval that reaches further is cut off.
 * It only matters whether the interval is above or below the growth that counts as a leak.
 */
const MAX_SHOWN = 8;

export function slopesPlot(rows: readonly SlopeRow[], title: string): string {
  const frame: Frame = { width: 530, height: rows.length * ROW + 40, left: 160, right: 74, top: 10, bottom: 28 };
  const ends = rows.flatMap(({ lower, upper }) => [lower, upper]).filter((value): value is number => value !== null);
  const reach = Math.min(MAX_SHOWN, Math.max(1, ...ends.map(Math.abs)) * 1.1);
  const x = scale(-reach, reach, frame.left, frame.width - frame.right);
  const clamp = (value: number) => x.place(Math.max(-reach, Math.min(reach, value)));
  const base = frame.height - frame.bottom;
  const zone = `<rect class="zone" x="${at(x.place(LEAK_MB_PER_HOUR))}" width="${at(x.place(reach) - x.place(LEAK_MB_PER_HOUR))}" y="${frame.top}" height="${base - frame.top}"/>`;
  const zero = `<line class="axis" x1="${at(x.place(0))}" x2="${at(x.place(0))}" y1="${frame.top}" y2="${base}"/>`;
  const limit = `<line class="bound" x1="${at(x.place(LEAK_MB_PER_HOUR))}" x2="${at(x.place(LEAK_MB_PER_HOUR))}" y1="${frame.top}" y2="${base}"/>`;
  const lines = rows.map((row, index) => {
    const y = frame.top + index * ROW + ROW / 2;
    const name = `<text class="tick" x="${frame.left - 8}" y="${y}" dy="0.32em" text-anchor="end">${escapeHtml(row.label)}</text>`;
    const value = `<text class="value ${row.verdict}" x="${frame.width - frame.right + 6}" y="${y}" dy="0.32em">${row.slope === null ? "too short" : slope(row.slope)}</text>`;
    if (row.slope === null) return name + value;
    const from = row.lower === null ? -reach : row.lower;
    const to = row.upper === null ? reach : row.upper;
    const text = `${row.label}: ${slope(row.slope)} MB/h, interval ${slope(row.lower)} to ${slope(row.upper)}, ${row.points} minutes`;
    return `${name}<g class="interval ${row.verdict}"><title>${escapeHtml(text)}</title><line x1="${at(clamp(from))}" x2="${at(clamp(to))}" y1="${y}" y2="${y}"/><circle cx="${at(clamp(row.slope))}" cy="${y}" r="3.5"/></g>${value}`;
  });
  const axis = xAxis(frame, x, (value) => `${value}`, 6);
  return svg(frame, title, zone + zero + limit + axis + lines.join(""));
}

const BIN_MS = 250;

export function waitsPlot(waits: readonly (number | null)[], boundMs: number | null, title: string): string {
  const known = waits.filter((wait): wait is number => wait !== null);
  const frame: Frame = { width: 530, height: 170, left: 48, right: 12, top: 14, bottom: 26 };
  const lastMs = Math.max(boundMs ?? 0, ...known) * 1.08;
  const bins = new Array<number>(Math.max(1, Math.ceil(lastMs / BIN_MS))).fill(0);
  for (const wait of known) {
    const bin = Math.min(bins.length - 1, Math.floor(wait / BIN_MS));
    bins[bin] = (bins[bin] as number) + 1;
  }
  const x = scale(0, bins.length * BIN_MS, frame.left, frame.width - frame.right);
  const y = scale(0, Math.max(...bins, 1) * 1.1, frame.height - frame.bottom, frame.top);
  const bars = bins.map((count, index) => {
    if (count === 0) return "";
    const left = x.place(index * BIN_MS);
    const from = `${((index * BIN_MS) / 1_000).toFixed(2)}–${(((index + 1) * BIN_MS) / 1_000).toFixed(2)} s`;
    const over = boundMs !== null && index * BIN_MS >= boundMs ? " over" : "";
    return `<rect class="bar${over}" x="${at(left + 0.5)}" width="${at(x.place((index + 1) * BIN_MS) - left - 1)}" y="${at(y.place(count))}" height="${at(y.place(0) - y.place(count))}" rx="1.5"><title>${from}: ${count}</title></rect>`;
  });
  const bound =
    boundMs === null
      ? ""
      : `<line class="bound" x1="${at(x.place(boundMs))}" x2="${at(x.place(boundMs))}" y1="${frame.top - 6}" y2="${frame.height - frame.bottom}"/>` +
        `<text class="bound-label" x="${at(x.place(boundMs) - 5)}" y="${frame.top}" text-anchor="end">p99 limit ${boundMs / 1_000} s</text>`;
  const axes = yAxis(frame, y, (value) => `${value}`, 3) + xAxis(frame, x, (value) => `${value / 1_000} s`, 6);
  return svg(frame, title, axes + bars.join("") + bound);
}

/**
 * The size and the margins of a plot in the soak's report. A plot's colours are CSS variables of the report's page, so
 * that the plot follows the page's theme.
 */
interface Frame {
  readonly width: number;
  readonly height: number;
  readonly left: number;
  readonly right: number;
  readonly top: number;
  readonly bottom: number;
}

interface Scale {
  readonly from: number;
  readonly to: number;
  readonly place: (value: number) => number;
}

function scale(from: number, to: number, start: number, end: number): Scale {
  const width = to === from ? 1 : to - from;
  return { from, to, place: (value) => start + ((value - from) / width) * (end - start) };
}

/** Returns about `count` round values within the range. */
function ticks({ from, to }: Pick<Scale, "from" | "to">, count: number): number[] {
  const raw = (to - from) / Math.max(1, count);
  if (!(raw > 0)) return [from];
  const power = 10 ** Math.floor(Math.log10(raw));
  const step = ([1, 2, 5, 10].find((factor) => factor * power >= raw) ?? 10) * power;
  const values: number[] = [];
  for (let index = Math.ceil(from / step - 1e-9); index * step <= to + step * 1e-9; index++)
    values.push(Number((index * step).toPrecision(12)));
  return values;
}

function yAxis(frame: Frame, y: Scale, label: (value: number) => string, count = 4): string {
  return ticks(y, count)
    .map((value) => {
      const place = at(y.place(value));
      return (
        `<line class="grid" x1="${frame.left}" x2="${frame.width - frame.right}" y1="${place}" y2="${place}"/>` +
        `<text class="tick" x="${frame.left - 6}" y="${place}" dy="0.32em" text-anchor="end">${escapeHtml(label(value))}</text>`
      );
    })
    .join("");
}

function xAxis(frame: Frame, x: Scale, label: (value: number) => string, count = 8): string {
  const base = frame.height - frame.bottom;
  const marks = ticks(x, count)
    .map((value) => {
      const place = at(x.place(value));
      return `<text class="tick" x="${place}" y="${base + 16}" text-anchor="middle">${escapeHtml(label(value))}</text>`;
    })
    .join("");
  return `<line class="axis" x1="${frame.left}" x2="${frame.width - frame.right}" y1="${base}" y2="${base}"/>${marks}`;
}

/** Draws a line through the known values and leaves gaps for missing ones. */
function linePath(values: readonly (number | null)[], x: Scale, y: Scale, fromX = 0): string {
  let path = "";
  let pen = false;
  for (const [index, value] of values.entries()) {
    if (value === null) pen = false;
    else {
      path += `${pen ? "L" : "M"}${at(x.place(fromX + index))} ${at(y.place(value))}`;
      pen = true;
    }
  }
  return path;
}

function svg(frame: Frame, title: string, content: string): string {
  return `<svg viewBox="0 0 ${frame.width} ${frame.height}" role="img" aria-label="${escapeHtml(title)}">${content}</svg>`;
}
