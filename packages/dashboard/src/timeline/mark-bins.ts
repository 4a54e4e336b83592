/**
 * Pure functions that combine the timeline's events (`HistoryMark`) into bins, which limits the number of shapes to
 * draw. The chart has one row, called a lane, for each category of events. Each lane is divided into time columns, and
 * the events in one column form a bin.
 */
import type { HistoryMark } from "@meshwork/console/api-types";
import type { CSSProperties } from "react";
import { clockText } from "../format/texts.js";

export interface MarkBin {
  readonly lane: LaneName;
  /** Position on the time axis, 0 to 1. */
  readonly x: number;
  readonly count: number;
  readonly severity: HistoryMark["severity"];
  /** The time of the newest of the events that the timeline combines into this one marker. */
  readonly atMs: number;
  readonly message: string;
}

export interface Axis {
  readonly fromMs: number;
  readonly toMs: number;
}

const WEIGHT = { info: 0, warn: 1, error: 2 } as const;

export function markBins(marks: Iterable<HistoryMark>, { fromMs, toMs }: Axis, columns: number): MarkBin[] {
  const bins = new Map<string, MarkBin>();
  for (const mark of marks) {
    const { atMs, severity, message } = mark;
    if (atMs < fromMs || atMs > toMs || columns < 1) continue;
    const lane = laneOf(mark);
    const column = Math.min(columns - 1, Math.floor(((atMs - fromMs) / (toMs - fromMs)) * columns));
    const key = `${lane} ${column}`;
    const held = bins.get(key);
    const worse = held === undefined || WEIGHT[severity] > WEIGHT[held.severity] ? severity : held.severity;
    const newest =
      held === undefined || atMs >= held.atMs ? { atMs, message } : { atMs: held.atMs, message: held.message };
    bins.set(key, { lane, x: (column + 0.5) / columns, count: (held?.count ?? 0) + 1, severity: worse, ...newest });
  }
  return [...bins.values()];
}

export interface MarkFilter {
  readonly lanes: ReadonlySet<LaneName>;
  readonly mesh: string | null;
  /** Selects the events about nodes whose names contain this string. */
  readonly node: string;
}

export function isShown(mark: HistoryMark, filter: MarkFilter): boolean {
  const { mesh, node, peer } = mark;
  if (!filter.lanes.has(laneOf(mark))) return false;
  if (filter.mesh !== null && mesh !== filter.mesh) return false;
  return filter.node === "" || [node, peer].some((name) => name?.includes(filter.node) === true);
}

const MINUTE_MS = 60_000;
const STEPS_MS = [10_000, 30_000, ...[1, 2, 5, 10, 30, 60, 180].map((minutes) => minutes * MINUTE_MS)];
const MAX_TICKS = 9;
/** The minimum distance between two ticks of the time axis. It leaves room for the widest label and a gap. */
const TICK_PX = 56;

/**
 * Returns ticks at round times of the user's clock, and one tick for now. The ticks are spaced so that their labels do
 * not overlap on an axis of `widthPx`.
 */
export function timeTicks({ fromMs, toMs }: Axis, widthPx: number): { readonly text: string; readonly x: number }[] {
  const lengthMs = toMs - fromMs;
  const now = { text: "now", x: 1 };
  if (lengthMs <= 0) return [now];
  const most = Math.min(MAX_TICKS, widthPx / TICK_PX);
  const stepMs = STEPS_MS.find((each) => lengthMs / each <= most) ?? STEPS_MS.at(-1)!;
  const zoneMs = new Date(toMs).getTimezoneOffset() * MINUTE_MS;
  const ticks = [now];
  const lastMs = toMs - (lengthMs * TICK_PX) / widthPx;
  for (let atMs = Math.ceil((fromMs - zoneMs) / stepMs) * stepMs + zoneMs; atMs < lastMs; atMs += stepMs)
    ticks.push({ text: tickText(atMs, stepMs), x: (atMs - fromMs) / lengthMs });
  return ticks;
}

function tickText(atMs: number, stepMs: number): string {
  return clockText(atMs).slice(0, stepMs < MINUTE_MS ? "00:00:00".length : "00:00".length);
}

/**
 * The colour of each lane of the timeline. A lane is a row for one category of events. Events of an unknown kind are in
 * the lane `other`.
 */
const LANE_COLOURS = {
  joins: "var(--good)",
  suspicions: "var(--warn)",
  deaths: "var(--bad)",
  leaves: "var(--muted)",
  offline: "var(--muted)",
  links: "var(--accent)",
  processes: "var(--type-3)",
  faults: "var(--type-1)",
  alerts: "light-dark(#b3267f, #ff7ac6)",
  other: "var(--type-other)",
} as const;
export type LaneName = keyof typeof LANE_COLOURS;
export const LANES = Object.keys(LANE_COLOURS) as LaneName[];
/** Sets the CSS variable `--type` to the lane's colour, for an element and its descendants. */
export const laneStyle = (lane: LaneName) => ({ "--type": LANE_COLOURS[lane] }) as CSSProperties;

/**
 * The timeline's row `other` is hidden by default, because it holds frequent minor events, such as changes in a node's
 * load.
 */
export const HIDDEN_BY_DEFAULT: readonly LaneName[] = ["other"];

const BY_KIND: Readonly<Record<string, LaneName>> = {
  "node.joined": "joins",
  "node.restarted": "joins",
  "node.suspected": "suspicions",
  "node.refuted": "suspicions",
  "node.dead": "deaths",
  "node.expired": "deaths",
  "node.left": "leaves",
  "process.started": "processes",
  "process.exited": "processes",
  "process.frozen": "faults",
  "process.thawed": "faults",
  "api.kill": "faults",
  "api.freeze": "faults",
  "api.thaw": "faults",
  "api.stop": "processes",
  "api.restart": "processes",
  "api.spawn": "processes",
};
const BY_FAMILY: Readonly<Record<string, LaneName>> = {
  link: "links",
  process: "processes",
  boot: "faults",
  chaos: "faults",
  alert: "alerts",
};

export function laneOf({ kind, siteState }: Pick<HistoryMark, "kind" | "siteState">): LaneName {
  return siteState ?? BY_KIND[kind] ?? BY_FAMILY[kind.split(".", 1)[0]!] ?? "other";
}
