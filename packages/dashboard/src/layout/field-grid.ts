/**
 * Computes the grid of the canvas map. Each mesh has its own rectangle of cells, called a lane. All cells have the same
 * size, and are as large as the available space allows.
 */
import type { Point, Size } from "./geometry.js";

export interface FieldLane extends Point, Size {
  readonly mesh: string;
}

export interface FieldGrid extends Size {
  readonly lanes: readonly FieldLane[];
  /**
   * The side length of the largest square that fits into every cell. A cell can be wider or taller than this, because
   * the cells are stretched to fill the map's spare space.
   */
  readonly cell: number;
  readonly cellWidth: number;
  readonly cellHeight: number;
  readonly columns: number;
}

const LANE_HEADER = 34;
const GAP = 16;
const EDGE = 10;
/** The grid uses the largest cell size at which all nodes fit. If even the smallest is too large, the user has to pan and zoom. */
const MAX_CELL = 96;
const MIN_CELL = 20;
const MOST_STRETCH = 1.4;
const MIN_LANE_WIDTH = 260;
const MOST_ACROSS = 12;

/**
 * Chooses how many meshes to draw side by side so that the cells are as large as possible. On a tie, the layout with
 * the fewest rows wins.
 */
export function fieldGrid(meshes: readonly string[], capacity: number, width: number, height: number): FieldGrid {
  const most = Math.max(1, Math.min(meshes.length, MOST_ACROSS, Math.floor(width / MIN_LANE_WIDTH)));
  let best = gridOf(most, meshes, capacity, width, height);
  for (let across = most - 1; across >= 1; across -= 1) {
    const grid = gridOf(across, meshes, capacity, width, height);
    if (grid.cell > best.cell) best = grid;
  }
  return best;
}

function gridOf(across: number, meshes: readonly string[], capacity: number, width: number, height: number): FieldGrid {
  const down = Math.max(1, Math.ceil(meshes.length / across));
  const laneWidth = Math.max(120, Math.floor((width - GAP * (across - 1)) / across));
  const inside = laneWidth - 2 * EDGE;
  const room = (height - GAP * (down - 1)) / down - LANE_HEADER - EDGE;
  const columnsOf = (cell: number) => Math.max(1, Math.floor(inside / cell));
  const rowsOf = (cell: number) => Math.ceil(capacity / columnsOf(cell));
  let cell = MAX_CELL;
  while (cell > MIN_CELL && rowsOf(cell) * cell > room) cell -= 1;
  const cellHeight = Math.max(cell, Math.min(MOST_STRETCH * cell, room / rowsOf(cell)));
  const laneHeight = LANE_HEADER + rowsOf(cell) * cellHeight + EDGE;
  const lanes = meshes.map((mesh, at) => ({
    mesh,
    x: (at % across) * (laneWidth + GAP),
    y: Math.floor(at / across) * (laneHeight + GAP),
    width: laneWidth,
    height: laneHeight,
  }));
  return {
    lanes,
    cell,
    cellWidth: inside / columnsOf(cell),
    cellHeight,
    columns: columnsOf(cell),
    width: across * laneWidth + (across - 1) * GAP,
    height: down * laneHeight + (down - 1) * GAP,
  };
}

export function cellPoint(grid: FieldGrid, lane: FieldLane, cell: number): Point {
  const [column, row] = [cell % grid.columns, Math.floor(cell / grid.columns)];
  return {
    x: lane.x + EDGE + (column + 0.5) * grid.cellWidth,
    y: lane.y + LANE_HEADER + (row + 0.5) * grid.cellHeight,
  };
}

/**
 * Returns the grid cell at a point, and the mesh to which the cell belongs. The cell is returned even if it holds no
 * node.
 */
export function cellAt(grid: FieldGrid, point: Point): { readonly mesh: string; readonly cell: number } | null {
  for (const lane of grid.lanes) {
    const column = Math.floor((point.x - lane.x - EDGE) / grid.cellWidth);
    const row = Math.floor((point.y - lane.y - LANE_HEADER) / grid.cellHeight);
    if (column >= 0 && column < grid.columns && row >= 0 && point.y < lane.y + lane.height)
      return { mesh: lane.mesh, cell: row * grid.columns + column };
  }
  return null;
}
