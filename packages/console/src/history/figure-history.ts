/**
 * Stores each node's CPU use, memory use, request duration and traffic over the last day, one point a minute. Nodes
 * report these figures whether or not a client watches the console.
 *
 * `ConsoleModel` owns this history, which holds at most 1,440 points for each of 256 nodes. The node that reported
 * least recently is evicted first.
 */
import { setNewest } from "@meshwork/base";
import type { FigurePoint, HistoryMark } from "../schemas/api-types.js";
import type { PastEntry } from "./history.js";

const MAX_POINTS = 1_440;
const MAX_NODES = 256;
/**
 * If two reports of a node are further apart than this, the charts show a gap. The node was not running then, or could
 * not reach the console.
 */
const GAP_MS = 180_000;
/**
 * The minimum time between two points in a node's charts. If the node's next report arrives sooner, it adds no point.
 */
const LEAST_APART_MS = 45_000;

/** A node's totals since it started, and its current use of CPU and memory. */
export interface Figures {
  /** The number of finished requests, and the sum of their durations. */
  readonly requests: { readonly count: number; readonly sumMs: number };
  readonly cpuUsedCores: number | undefined;
  readonly ramUsedBytes: number | undefined;
  readonly framesSent: number;
  readonly framesReceived: number;
}

export type PastFigures = [id: string, point: FigurePoint];

interface Series {
  readonly points: FigurePoint[];
  last: Figures | undefined;
}

export class FigureHistory {
  readonly #byId = new Map<string, Series>();
  /** Called with each new data point, so that the console can store the point on disk. */
  onAdded: (id: string, point: FigurePoint) => void = () => {};

  get size(): number {
    return this.#byId.size;
  }

  /** Adds a point for a node's report. `atMs` is wall-clock time. */
  report(id: string, figures: Figures, atMs: number): void {
    const series = this.#seriesOf(id);
    const before = series.points.at(-1);
    if (before !== undefined && atMs - before.atMs < LEAST_APART_MS) return;
    const { last } = series;
    const grown = (pick: (figures: Figures) => number) => {
      const by = last === undefined ? -1 : pick(figures) - pick(last);
      // If the counter has decreased, the node has restarted and counts from 0 again. The growth is then unknown (NaN).
      return by < 0 ? Number.NaN : by;
    };
    const minutes = (atMs - (before?.atMs ?? atMs)) / 60_000;
    const point = {
      atMs: Math.round(atMs),
      cpuUsedCores: figures.cpuUsedCores ?? null,
      ramUsedBytes: figures.ramUsedBytes ?? null,
      framesSentPerMinute: ratioOf(
        grown(({ framesSent }) => framesSent),
        minutes,
      ),
      framesReceivedPerMinute: ratioOf(
        grown(({ framesReceived }) => framesReceived),
        minutes,
      ),
      requestMs: ratioOf(
        grown(({ requests }) => requests.sumMs),
        grown(({ requests }) => requests.count),
      ),
    };
    series.last = figures;
    this.restore(id, point);
    this.onAdded(id, point);
  }

  restore(id: string, point: FigurePoint): void {
    const { points } = this.#seriesOf(id);
    points.push(point);
    if (points.length > MAX_POINTS) points.shift();
  }

  #seriesOf(id: string): Series {
    const series = this.#byId.get(id) ?? { points: [], last: undefined };
    setNewest(this.#byId, id, series, MAX_NODES);
    return series;
  }

  /** Returns a node's points, oldest first. */
  of(id: string): readonly FigurePoint[] {
    return this.#byId.get(id)?.points ?? [];
  }
}

/** Returns null if the ratio is unknown, e.g. after a restart or when there were no requests. */
function ratioOf(amount: number, per: number): number | null {
  const ratio = amount / per;
  return Number.isFinite(ratio) ? ratio : null;
}

/**
 * Inserts a point with null values wherever a node's reports were interrupted, so that no chart draws a line across
 * that period.
 */
export function withGaps(points: readonly FigurePoint[]): FigurePoint[] {
  const unknown = { cpuUsedCores: null, ramUsedBytes: null, requestMs: null };
  const silent = { ...unknown, framesSentPerMinute: null, framesReceivedPerMinute: null };
  return points.flatMap((point, at) => {
    const beforeMs = points[at - 1]?.atMs ?? point.atMs;
    return point.atMs - beforeMs > GAP_MS ? [{ ...silent, atMs: beforeMs + 1 }, point] : [point];
  });
}

const MAX_MARKS = 1_024;
const DAY_MS = 86_400_000;
const MARKED = /^(node\.(dead|restarted|suspected)|chaos\.injected)$/;

/**
 * Holds the deaths, restarts, suspicions and injected faults of each node in the last day, as annotations for the
 * node's charts.
 *
 * `ConsoleModel` owns this list, which keeps the newest 1,024 annotations.
 */
export class NodeMarks {
  #marks: Omit<HistoryMark, "ageMs">[] = [];
  #lastId = 0;

  get size(): number {
    return this.#marks.length;
  }

  /**
   * Adds a chart annotation if the entry describes a death, a restart, a suspicion or an injected fault. `atMs` is
   * wall-clock time.
   */
  add({ mark }: PastEntry, atMs: number): void {
    if (mark === undefined || !MARKED.test(mark.kind)) return;
    this.#marks.push({ ...mark, id: ++this.#lastId, atMs });
    if (this.#marks.length > MAX_MARKS) this.#marks.shift();
  }

  /** Returns the annotations for a node's charts of the last day, oldest first. */
  of(name: string | null, nowMs: number): HistoryMark[] {
    return this.#marks
      .filter(({ node, atMs }) => node === name && nowMs - atMs < DAY_MS)
      .map((mark) => ({ ...mark, ageMs: Math.max(0, nowMs - mark.atMs) }));
  }
}
