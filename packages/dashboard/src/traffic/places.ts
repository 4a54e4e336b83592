/**
 * Computes the coordinates of the boxes in the traffic map, a diagram of who calls whom. A caller's box is placed
 * before the boxes that it calls, and each mesh has its own rows of boxes. Narrow screens show the map rotated, so the
 * layout uses its own axes instead of x and y. The axis `a` runs along the direction of the calls, and `c` runs at a
 * right angle to `a`.
 */
import { groupsOf } from "../format/groups.js";
import { byType, compareText } from "../format/texts.js";
import type { Traffic, TrafficEnd } from "./traffic.js";

export interface Spot {
  readonly a: number;
  readonly c: number;
}

export interface Placed extends Spot {
  readonly end: TrafficEnd;
  readonly column: number;
  /**
   * The side on which lines from this box curve around other boxes. In a diagram that runs from left to right, -1 means
   * above and 1 means below. With 0, the lines pass behind other boxes.
   */
  readonly bend: -1 | 0 | 1;
}

/**
 * The sizes of the layout. `long` is the size of a box along the direction of the calls, and `wide` is its size across.
 */
export interface Measures {
  readonly long: number;
  readonly wide: number;
  /** The margin before the first column. */
  readonly lead: number;
  /** The gap between two columns. */
  readonly gap: number;
  /** The space for a mesh's title, which comes before the mesh's rows of boxes. */
  readonly title: number;
  /** The gap after each mesh's rows of boxes. */
  readonly meshGap: number;
  /** The space for lines that curve around boxes. If it is 0, the lines pass behind the boxes. */
  readonly room: number;
}

/**
 * The strip of the map that holds one mesh's rows of boxes. `top` and `middle` are measured at right angles to the
 * direction of the calls.
 */
export interface Band {
  readonly mesh: string;
  readonly top: number;
  readonly middle: number;
}

export interface Places {
  readonly ends: ReadonlyMap<string, Placed>;
  readonly bands: readonly Band[];
  /**
   * The size of the whole traffic map, measured at a right angle to the direction of the calls. If calls run from left
   * to right, this is the map's height.
   */
  readonly depth: number;
}

const ROW_GAP = 8;
/** The largest distance by which a line curves around boxes. */
const BOW = 46;

export function columnsOf({ ends, lines }: Traffic): ReadonlyMap<string, number> {
  const typeOf = new Map(ends.map(({ key, type }) => [key, type]));
  const calls = lines.map(({ from, to }) => ({ from: typeOf.get(from) ?? "", to: typeOf.get(to) ?? "" }));
  return typeColumns([...new Set(typeOf.values())], calls);
}

export function placesOf(
  ends: readonly TrafficEnd[],
  columns: ReadonlyMap<string, number>,
  { long, wide, lead, gap, title, meshGap, room }: Measures,
): Places {
  const placed = new Map<string, Placed>();
  const bands: Band[] = [];
  let depth = 0;
  for (const [mesh, members] of [...groupsOf(ends, (end) => end.mesh)].sort(([a], [b]) => compareText(a, b))) {
    const groups = groupsOf(members, ({ type }) => String(columns.get(type) ?? 0));
    const rows = Math.max(...[...groups.values()].map(({ length }) => length));
    // If a mesh is drawn as a single row of boxes, the lines between its boxes all bend one way: up in the first mesh,
    // and down in any other mesh. This leaves the space between meshes free for the lines of calls from one mesh to
    // another.
    const bendsUp = rows > 1 || bands.length === 0;
    const bendsDown = rows > 1 || bands.length > 0;
    const top = depth + title + (bendsUp ? room : 0);
    const height = rows * (wide + ROW_GAP) - ROW_GAP;
    bands.push({ mesh, top: depth, middle: top + height / 2 });
    for (const [text, group] of groups) {
      const column = Number(text);
      const first = top + wide / 2 + ((rows - group.length) * (wide + ROW_GAP)) / 2;
      group.sort((a, b) => byType(a.type, b.type) || compareText(a.key, b.key));
      for (const [row, end] of group.entries()) {
        const bend = room === 0 ? 0 : row === 0 && bendsUp ? -1 : 1;
        const [a, c] = [lead + column * (long + gap) + long / 2, first + row * (wide + ROW_GAP)];
        placed.set(end.key, { end, column, bend, a, c });
      }
    }
    depth = top + height + (bendsDown ? room : 0) + meshGap;
  }
  return { ends: placed, bands, depth };
}

/** Returns the start, the two control points and the end of the Bézier curve from one box to another. */
export function curveBetween(
  from: Placed,
  to: Placed,
  { long, wide, gap }: Measures,
): readonly [Spot, Spot, Spot, Spot] {
  const steps = to.column - from.column;
  if (steps === 0) {
    // Both boxes are in the same column. Calls in opposite directions curve out on opposite sides, so that their lines
    // do not overlap.
    const side = to.c >= from.c ? 1 : -1;
    const own = from === to ? wide / 4 : 0;
    const a = from.a + (side * long) / 2;
    const aside = a + side * Math.min(44, gap / 2);
    return [
      { a, c: from.c - own },
      { a: aside, c: from.c - own },
      { a: aside, c: to.c + own },
      { a, c: to.c + own },
    ];
  }
  const ahead = Math.sign(steps);
  if (from.end.mesh === to.end.mesh && from.bend !== 0 && steps !== 1) {
    const [c1, c2] = [from.c + (from.bend * wide) / 2, to.c + (from.bend * wide) / 2];
    const bow = from.bend * bowOf(Math.abs(steps));
    const [a1, a2] = [from.a + ahead * long * 0.25, to.a - ahead * long * 0.25];
    return [
      { a: a1, c: c1 },
      { a: a1 + ahead * 30, c: c1 + bow },
      { a: a2 - ahead * 30, c: c2 + bow },
      { a: a2, c: c2 },
    ];
  }
  const [a1, a2] = [from.a + (ahead * long) / 2, to.a - ahead * (long / 2 + 2)];
  const pull = (a2 - a1) * 0.45;
  return [
    { a: a1, c: from.c },
    { a: a1 + pull, c: from.c },
    { a: a2 - pull, c: to.c },
    { a: a2, c: to.c },
  ];
}

/**
 * Returns how far a Bézier curve's control points lie to the side of a straight line. This distance grows with the
 * number of columns that the curve spans (`steps`). The curve itself bulges by three quarters of the distance.
 */
function bowOf(steps: number): number {
  return (BOW / 0.75) * (steps / (steps + 1));
}

interface TypeCall {
  readonly from: string;
  readonly to: string;
}

/**
 * Assigns each node type a column of the traffic map. Callers are to the left of the types that they call. Types that
 * call no other type are in the last column. A type whose longest call chain has n calls is n columns further left.
 * Calls that close a cycle are ignored.
 */
export function typeColumns(types: readonly string[], calls: readonly TypeCall[]): ReadonlyMap<string, number> {
  const called = new Map<string, Set<string>>(types.map((type) => [type, new Set()]));
  for (const { from, to } of calls) if (from !== to) called.get(from)?.add(to);
  const depth = new Map<string, number>();
  const open = new Set<string>();
  const depthOf = (type: string): number => {
    const known = depth.get(type);
    if (known !== undefined) return known;
    open.add(type);
    let deepest = 0;
    for (const next of [...(called.get(type) ?? [])].sort(byType))
      if (!open.has(next)) deepest = Math.max(deepest, depthOf(next) + 1);
    open.delete(type);
    depth.set(type, deepest);
    return deepest;
  };
  const sorted = [...new Set(types)].sort(byType);
  for (const type of sorted) depthOf(type);
  const deepest = Math.max(0, ...depth.values());
  return new Map(sorted.map((type) => [type, deepest - depth.get(type)!]));
}

/** Gives each type a column of its own, and keeps the order of the types. */
export function singleColumns(columns: ReadonlyMap<string, number>): ReadonlyMap<string, number> {
  const sorted = [...columns].sort(([a, one], [b, other]) => one - other || byType(a, b));
  return new Map(sorted.map(([type], column) => [type, column]));
}
