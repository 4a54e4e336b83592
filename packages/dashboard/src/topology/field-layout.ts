/**
 * Lays out the topology map that the dashboard draws on a canvas when there are many nodes. Each mesh has a grid, in
 * which each of its nodes is a disc. Nodes with more connections have larger discs.
 */

import type { CellAllocator } from "../layout/cell-allocator.js";
import { cellAt, cellPoint, type FieldGrid, type FieldLane, fieldGrid } from "../layout/field-grid.js";
import type { Point, Size } from "../layout/geometry.js";
import { type MeshFlow, meshFlows, pairFlows } from "../model/flows.js";
import { isGone } from "../model/member-state.js";
import type { MapLink, MapNode, MeshMap } from "./map-model.js";

/**
 * The map draws each node as a disc in one cell of a grid. These are the smallest and largest radius of a disc, as
 * fractions of the cell's size.
 */
const MIN_RADIUS = 0.18;
export const MAX_RADIUS = 0.29;

export interface FieldNode extends MapNode, Point {
  readonly radius: number;
  readonly gone: boolean;
}

export interface FieldLink extends MapLink {
  readonly from: FieldNode;
  readonly to: FieldNode;
}

/** The curve that represents the messages between two meshes. One curve covers both directions. */
export interface FieldFlow extends LaneCurve {
  readonly perMinute: number | null;
}

export interface FieldMap {
  readonly grid: FieldGrid;
  readonly nodes: readonly FieldNode[];
  readonly byId: ReadonlyMap<string, FieldNode>;
  readonly links: readonly FieldLink[];
  /** Number of nodes per mesh. */
  readonly counts: ReadonlyMap<string, { readonly all: number; readonly live: number }>;
  /** The message rates between meshes, with a separate entry for each direction. */
  readonly sent: readonly MeshFlow[];
  readonly flows: readonly FieldFlow[];
  readonly at: (point: Point) => FieldNode | null;
}

export function fieldMap(map: MeshMap, cells: CellAllocator, frame: Size): FieldMap {
  const places = cells.arrange(map.nodes);
  const grid = fieldGrid(map.meshes, cells.capacity, frame.width, frame.height);
  const laneOf = new Map(grid.lanes.map((lane) => [lane.mesh, lane]));
  const most = Math.max(1, ...map.nodes.map(({ degree }) => degree));
  const byCell = new Map<string, FieldNode>();
  const nodes = map.nodes.flatMap((node): FieldNode[] => {
    const [lane, cell] = [laneOf.get(node.mesh), places.get(node.id)];
    if (lane === undefined || cell === undefined) return [];
    const radius = grid.cell * (MIN_RADIUS + (MAX_RADIUS - MIN_RADIUS) * Math.sqrt(node.degree / most));
    const gone = node.node !== null && isGone(node.node);
    const placed = { ...node, ...cellPoint(grid, lane, cell), radius, gone };
    byCell.set(`${node.mesh} ${cell}`, placed);
    return [placed];
  });
  const byId = new Map(nodes.map((node) => [node.id, node]));
  const counts = new Map<string, { all: number; live: number }>();
  for (const { mesh, node } of nodes) {
    const { all, live } = counts.get(mesh) ?? { all: 0, live: 0 };
    counts.set(mesh, { all: all + 1, live: live + (node?.live === true ? 1 : 0) });
  }
  const links = map.links.flatMap((mapLink): FieldLink[] => {
    const [from, to] = [byId.get(mapLink.link.a), byId.get(mapLink.link.b)];
    return from === undefined || to === undefined ? [] : [{ ...mapLink, from, to }];
  });
  const flows = pairFlows(map.flows).flatMap(({ fromMesh, toMesh, perMinute }): FieldFlow[] => {
    const [a, b] = [laneOf.get(fromMesh), laneOf.get(toMesh)];
    return a === undefined || b === undefined ? [] : [{ ...laneCurve(a, b), perMinute }];
  });
  const at = (point: Point) => {
    const found = cellAt(grid, point);
    return found === null ? null : (byCell.get(`${found.mesh} ${found.cell}`) ?? null);
  };
  return { grid, nodes, byId, links, counts, sent: meshFlows(map.flows), flows, at };
}

interface LaneCurve {
  readonly from: Point;
  /** The control point of the quadratic curve. */
  readonly pull: Point;
  readonly to: Point;
  readonly middle: Point;
}

/**
 * How far a curve between two meshes bends, as a fraction of its length. The bend keeps the labels of two crossing
 * curves apart.
 */
const ASIDE = 0.16;

/**
 * Returns the curve for messages between two meshes on the canvas map. It runs from the centre of one mesh's area to
 * the centre of the other's.
 */
export function laneCurve(a: FieldLane, b: FieldLane): LaneCurve {
  const [from, to] = [middleOf(a), middleOf(b)];
  const pull = {
    x: (from.x + to.x) / 2 - (to.y - from.y) * ASIDE,
    y: (from.y + to.y) / 2 + (to.x - from.x) * ASIDE,
  };
  const middle = { x: (from.x + 2 * pull.x + to.x) / 4, y: (from.y + 2 * pull.y + to.y) / 4 };
  return { from, pull, to, middle };
}

function middleOf({ x, y, width, height }: FieldLane): Point {
  return { x: x + width / 2, y: y + height / 2 };
}
