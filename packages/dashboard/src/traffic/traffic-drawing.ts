/**
 * Lays out the traffic map as boxes, paths and labels for the available width. Positions depend only on who calls whom,
 * so that boxes do not move when rates or latencies change. The code has no side effects.
 */
import type { Point, Size } from "../layout/geometry.js";
import { columnsOf, curveBetween, placesOf, type Spot, singleColumns } from "./places.js";
import type { Traffic, TrafficEnd, TrafficLine } from "./traffic.js";

export interface DrawnEnd extends TrafficEnd, Rect {}

export interface DrawnLine extends TrafficLine {
  readonly path: string;
  /** The centre of the label. Null if there is no room for it, or nothing to write. */
  readonly label: Point | null;
}

export interface TrafficDrawing extends Size {
  readonly meshes: readonly (Point & { readonly mesh: string; readonly anchor: "start" | "middle" })[];
  readonly ends: readonly DrawnEnd[];
  readonly lines: readonly DrawnLine[];
}

/**
 * The size of the traffic map's boxes. If `isDense` is true, only the lines with the slowest calls are labelled, and
 * only where there is room.
 */
export interface BoxStyle extends Size {
  readonly isDense: boolean;
}

export const SERVICE_BOX: BoxStyle = { width: 104, height: 38, isDense: false };
export const NODE_BOX: BoxStyle = { width: 64, height: 20, isDense: true };
export const LABEL: Size = { width: 58, height: 16 };
/**
 * Below this width, the map is rotated so that callers are above the boxes that they call. The map of individual nodes
 * is not rotated if it would then be too wide.
 */
const PHONE_PX = 560;
const DENSE_LABELS = 16;
/** On the map of individual nodes, lines whose calls are faster than this are not labelled. */
const SLOW_MS = 10;
const TITLE = 26;
/**
 * The gap between two meshes on the map. Normally the gap is widened by the height of a label, so that the labels of
 * two crossing lines fit. It is not widened if the map is rotated or shows individual nodes.
 */
const MESH_GAP = 24;
/** The margin beside the first and the last column. It holds the lines between boxes of the same column. */
const EDGE = 40;
const MIN_GAP = 77;
/** The sizes for the map of individual nodes on a phone. */
const PHONE_EDGE = 20;
const PHONE_GAP = 24;
const PHONE_NODE_WIDTH = 52;
const TURNED_GAP = 56;
const TURNED_BOX_WIDTH = 86;
/** The space beside the boxes for the lines that curve around them, including the labels of these lines. */
const ROOM = 46;
const TURNED_ROOM = 60;

export function trafficDrawing(traffic: Traffic, style: BoxStyle, width: number): TrafficDrawing {
  if (width >= PHONE_PX) return drawingOf(traffic, style, width, false);
  const turned = drawingOf(traffic, style, width, true);
  return style.isDense && turned.width > width ? drawingOf(traffic, style, width, false) : turned;
}

function drawingOf(traffic: Traffic, { isDense, ...full }: BoxStyle, width: number, isTurned: boolean): TrafficDrawing {
  const isSmall = width < PHONE_PX && !isTurned;
  const most = isTurned ? TURNED_BOX_WIDTH : isSmall ? PHONE_NODE_WIDTH : full.width;
  const box = { ...full, width: Math.min(full.width, most) };
  const edge = isSmall ? PHONE_EDGE : EDGE;
  const turn = ({ a, c }: Spot): Point => (isTurned ? { x: c, y: a } : { x: a, y: c });
  const [long, wide] = isTurned ? [box.height, box.width] : [box.width, box.height];
  const columns = isTurned ? singleColumns(columnsOf(traffic)) : columnsOf(traffic);
  const steps = Math.max(0, ...columns.values());
  const free = (width - 2 * edge - (steps + 1) * long) / Math.max(1, steps);
  const gap = isTurned ? TURNED_GAP : Math.max(isSmall ? PHONE_GAP : MIN_GAP, free);
  const room = isDense ? 0 : isTurned ? TURNED_ROOM : ROOM;
  const meshGap = isTurned || isDense ? MESH_GAP : MESH_GAP + LABEL.height;
  const measures = { long, wide, gap, room, meshGap, lead: edge, title: isTurned ? 10 : TITLE };
  const places = placesOf(traffic.ends, columns, measures);
  const ends = [...places.ends.values()].map((at): DrawnEnd => ({ ...at.end, ...turn(at), ...box }));
  const curves = traffic.lines.flatMap((line) => {
    const [from, to] = [places.ends.get(line.from), places.ends.get(line.to)];
    if (from === undefined || to === undefined) return [];
    const [a, b, c, d] = curveBetween(from, to, measures);
    return [{ line, curve: [turn(a), turn(b), turn(c), turn(d)] as const }];
  });
  const labels = labelsOf(curves, ends, isDense);
  const corner = turn({ a: 2 * edge + long + steps * (long + gap), c: places.depth });
  return {
    width: corner.x,
    height: corner.y,
    ends,
    meshes: places.bands.map(({ mesh, top, middle }) => ({
      mesh,
      ...(isTurned
        ? { x: middle, y: TITLE / 2, anchor: "middle" as const }
        : { x: 14, y: top + TITLE / 2, anchor: "start" as const }),
    })),
    lines: curves.map(({ line, curve }) => ({ ...line, path: pathOf(curve), label: labels.get(line.key) ?? null })),
  };
}

/**
 * Positions the labels of the map's lines, starting with the lines whose calls have the highest latency. Latencies are
 * rounded to powers of two, so that small changes do not alter this order.
 */
function labelsOf(
  curves: readonly { readonly line: TrafficLine; readonly curve: Curve }[],
  ends: readonly Rect[],
  isDense: boolean,
): ReadonlyMap<string, Point> {
  const magnitude = ({ p95Ms }: TrafficLine) => Math.round(Math.log2(1 + (p95Ms ?? 0)));
  const taken: Rect[] = ends.map(({ x, y, width, height }) => ({ x, y, width: width + 4, height: height + 4 }));
  const labels = new Map<string, Point>();
  for (const { line, curve } of curves.toSorted((a, b) => magnitude(b.line) - magnitude(a.line))) {
    if (line.p95Ms === null || (isDense && (labels.size >= DENSE_LABELS || line.p95Ms < SLOW_MS))) continue;
    const { spot, covered } = freeSpot(curve, LABEL, taken);
    if (isDense && covered > 0) continue;
    taken.push({ ...spot, ...LABEL });
    labels.set(line.key, spot);
  }
  return labels;
}

/** `x` and `y` are the centre. */
interface Rect extends Point, Size {}

/** Start, two control points and end of a Bézier curve. */
type Curve = readonly [Point, Point, Point, Point];

/** Returns the SVG path of a curve. */
function pathOf([from, one, other, to]: Curve): string {
  const text = ({ x, y }: Point) => `${Math.round(x * 10) / 10} ${Math.round(y * 10) / 10}`;
  return `M${text(from)}C${text(one)} ${text(other)} ${text(to)}`;
}

/**
 * The points on a curve at which its label may be placed, in order of preference. 0 is the start of the curve, and 1 is
 * its end.
 */
const PLACES = [0.5, 0.54, 0.46, 0.58, 0.42, 0.62, 0.38, 0.66, 0.34, 0.7, 0.3, 0.74, 0.26, 0.82, 0.18];

/**
 * Returns the first position on the curve where the label overlaps nothing. If no position is free, returns the
 * position with the smallest overlap.
 */
function freeSpot(curve: Curve, label: Size, taken: readonly Rect[]): { spot: Point; covered: number } {
  let best = { spot: pointOn(curve, 0.5), covered: Number.POSITIVE_INFINITY };
  for (const place of PLACES) {
    const spot = pointOn(curve, place);
    const box = { ...spot, ...label };
    const covered = taken.reduce((sum, other) => sum + overlap(box, other), 0);
    if (covered < best.covered) best = { spot, covered };
    if (covered === 0) break;
  }
  return best;
}

function overlap(a: Rect, b: Rect): number {
  const wide = Math.min(a.x + a.width / 2, b.x + b.width / 2) - Math.max(a.x - a.width / 2, b.x - b.width / 2);
  const high = Math.min(a.y + a.height / 2, b.y + b.height / 2) - Math.max(a.y - a.height / 2, b.y - b.height / 2);
  return wide > 0 && high > 0 ? wide * high : 0;
}

function pointOn([a, b, c, d]: Curve, t: number): Point {
  const u = 1 - t;
  const mix = (pick: (point: Point) => number) =>
    u ** 3 * pick(a) + 3 * u * u * t * pick(b) + 3 * u * t * t * pick(c) + t ** 3 * pick(d);
  return { x: mix((point) => point.x), y: mix((point) => point.y) };
}
