/**
 * Computes the pixel positions for the map that draws each node as a card. Each mesh has a rectangle, called a lane,
 * with cards along its left and right sides. Rows have equal heights, so cards never overlap. The lines between nodes
 * use the space in the middle. If a lane would be taller than the window, or its middle would be too wide, each side
 * gets more columns.
 */
import type { FieldLane } from "./field-grid.js";
import type { Point, Size } from "./geometry.js";
import type { Side, Slot } from "./slot-allocator.js";

export interface Lane extends FieldLane {
  readonly inner: Side;
}

export interface LaneGrid extends Size {
  readonly lanes: readonly Lane[];
  readonly cardWidth: number;
  /** The number of columns of node cards on each side of a lane, which is the rectangle of one mesh. */
  readonly columns: number;
  /** The distance from a card to the next card in its row (`columnStep`) and in its column (`rowStep`). */
  readonly columnStep: number;
  readonly rowStep: number;
}

/**
 * The position of a node's card. `x` and `y` are its upper left corner. `inner` and `outer` are the midpoints of its
 * two vertical edges, where lines to other nodes attach.
 */
export interface CardPlace extends Point {
  readonly inner: Point;
  readonly outer: Point;
  /**
   * A line between two node cards of the same column curves sideways, and turns back at this x coordinate. The turn is
   * in the middle of the mesh's rectangle, or in the gap to the next column.
   */
  readonly turnX: number;
}

export const CARD_HEIGHT = 80;
const ROW_GAP = 10;
/** The largest gap between rows. Rows move apart up to this gap if the window is high enough. */
const MOST_ROW_GAP = 40;
const LANE_GAP = 22;
const HEADER = 44;
const EDGE = 12;
/**
 * A lane is the rectangle in which one mesh is drawn. Lanes that would be narrower than this are stacked instead of
 * placed side by side.
 */
const MIN_LANE_WIDTH = 420;
/** A card narrower than this would cut off its text. */
const MIN_CARD_WIDTH = 136;
const MAX_CARD_WIDTH = 210;
/**
 * Each mesh is drawn as a rectangle, with node cards on both sides and space for connection lines in the middle.
 * `MIDDLE` is the preferred width of that space. If the space would be wider than `MOST_MIDDLE`, each side gets another
 * column of cards.
 */
const MIDDLE = 120;
const MOST_MIDDLE = 600;
/**
 * `COLUMN_GAP` is the minimum gap between two columns of cards on one side of a mesh's rectangle. In a wide rectangle,
 * the gap grows to `COLUMN_GAP_SHARE` × free width / columns per side. The free width is the part of the rectangle's
 * width that no card covers.
 */
const COLUMN_GAP = 56;
const COLUMN_GAP_SHARE = 0.26;

export function laneColumns(meshes: number, width: number): number {
  return Math.max(1, Math.min(meshes, Math.floor((width + LANE_GAP) / (MIN_LANE_WIDTH + LANE_GAP))));
}

/**
 * Returns the side of a mesh's rectangle (lane) that faces the other meshes. A rectangle in the left half of the map
 * faces right, and a rectangle in the right half faces left.
 */
export function innerSide(index: number, columns: number): Side {
  return columns === 1 || (index % columns) * 2 < columns - 1 ? "right" : "left";
}

/**
 * Lays out the meshes' rectangles (lanes) so that they fill `height` if possible. `rows` is the number of rows of cards
 * that one side of a lane would need with a single column.
 */
export function laneGrid(meshes: readonly string[], rows: number, width: number, height: number): LaneGrid {
  const across = laneColumns(meshes.length, width);
  const lines = Math.ceil(meshes.length / across);
  const least = 2 * (MIN_CARD_WIDTH + EDGE) + 24;
  const laneWidth = Math.max(least, Math.floor((width - LANE_GAP * (across - 1)) / across));
  const room = (height - LANE_GAP * (lines - 1)) / lines;
  let columns = 1;
  while (
    (heightOf(Math.ceil(rows / columns)) > room || middleOf(laneWidth, columns) > MOST_MIDDLE) &&
    widthOfCards(laneWidth, columns + 1) >= MIN_CARD_WIDTH
  )
    columns += 1;
  const cardWidth = Math.max(MIN_CARD_WIDTH, widthOfCards(laneWidth, columns));
  const free = laneWidth - 2 * EDGE - 2 * columns * cardWidth;
  const columnStep = cardWidth + Math.max(COLUMN_GAP, (COLUMN_GAP_SHARE * free) / columns);
  const down = Math.ceil(rows / columns);
  const rowGap = Math.floor((room - heightOf(down, CARD_HEIGHT)) / Math.max(1, down - 1));
  const rowStep = CARD_HEIGHT + Math.min(MOST_ROW_GAP, Math.max(ROW_GAP, rowGap));
  const laneHeight = heightOf(down, rowStep);
  const lanes = meshes.map((mesh, index) => ({
    mesh,
    x: (index % across) * (laneWidth + LANE_GAP),
    y: Math.floor(index / across) * (laneHeight + LANE_GAP),
    width: laneWidth,
    height: laneHeight,
    inner: innerSide(index, across),
  }));
  return {
    width: across * laneWidth + (across - 1) * LANE_GAP,
    height: Math.max(0, lines * laneHeight + (lines - 1) * LANE_GAP),
    lanes,
    cardWidth,
    columns,
    columnStep,
    rowStep,
  };
}

function heightOf(rows: number, rowStep = CARD_HEIGHT + ROW_GAP): number {
  return HEADER + (rows - 1) * rowStep + CARD_HEIGHT + EDGE;
}

function widthOfCards(laneWidth: number, columns: number): number {
  const room = laneWidth - 2 * EDGE - MIDDLE - 2 * (columns - 1) * COLUMN_GAP;
  return Math.min(MAX_CARD_WIDTH, Math.floor(room / (2 * columns)));
}

function middleOf(laneWidth: number, columns: number): number {
  return laneWidth - 2 * (EDGE + columns * widthOfCards(laneWidth, columns) + (columns - 1) * COLUMN_GAP);
}

export function laneCentre(lane: Lane): Point {
  return { x: lane.x + lane.width / 2, y: lane.y + HEADER + (lane.height - HEADER - EDGE) / 2 };
}

/**
 * Returns the pixel position of a node's card inside its mesh's rectangle (the lane). If a side of the lane has several
 * columns, cards fill them row by row, from the middle of the lane outwards. Adding a card therefore moves no other
 * card.
 */
export function cardPlace(lane: Lane, slot: Slot, grid: LaneGrid): CardPlace {
  const { cardWidth, columns, columnStep, rowStep } = grid;
  const fromMiddle = slot.row % columns;
  const fromEdge = EDGE + (columns - 1 - fromMiddle) * columnStep;
  const x = slot.side === "left" ? lane.x + fromEdge : lane.x + lane.width - fromEdge - cardWidth;
  const y = lane.y + HEADER + Math.floor(slot.row / columns) * rowStep;
  const [left, right] = [x, x + cardWidth].map((at) => ({ x: at, y: y + CARD_HEIGHT / 2 })) as [Point, Point];
  const [inner, outer] = slot.side === "left" ? [right, left] : [left, right];
  const gap = (columnStep - cardWidth) * (slot.side === "left" ? 1 : -1);
  return { x, y, inner, outer, turnX: fromMiddle === 0 ? laneCentre(lane).x : inner.x + gap };
}
