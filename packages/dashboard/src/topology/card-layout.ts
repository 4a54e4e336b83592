/**
 * Lays out the card map, which is used for up to a few dozen nodes. It has one card per node, and curves for gossip
 * connections and message flows.
 */
import type { Point } from "../layout/geometry.js";
import {
  type CardPlace,
  cardPlace,
  innerSide,
  type LaneGrid,
  laneCentre,
  laneColumns,
  laneGrid,
} from "../layout/lanes.js";
import type { SlotAllocator } from "../layout/slot-allocator.js";
import type { Flow } from "../model/flows.js";
import type { MapLink, MapNode, MeshMap } from "./map-model.js";

export interface Card extends MapNode {
  readonly place: CardPlace;
}

export interface DrawnLink extends MapLink {
  readonly path: string;
}

export interface DrawnFlow extends Flow {
  readonly fromId: string;
  readonly toId: string;
  readonly path: string;
}

export interface CardMap {
  readonly grid: LaneGrid;
  readonly cards: readonly Card[];
  readonly links: readonly DrawnLink[];
  readonly flows: readonly DrawnFlow[];
}

export function cardMap(map: MeshMap, slots: SlotAllocator, width: number, height: number): CardMap {
  const columns = laneColumns(map.meshes.length, width);
  const places = slots.arrange(
    map.meshes.map((mesh, index) => ({
      mesh,
      inner: innerSide(index, columns),
      nodes: map.nodes.filter((node) => node.mesh === mesh).map(({ id, type, label }) => ({ key: id, type, label })),
    })),
  );
  const grid = laneGrid(map.meshes, slots.rows, width, height);
  const laneOf = new Map(grid.lanes.map((lane) => [lane.mesh, lane]));
  const cards = map.nodes.flatMap((node): Card[] => {
    const [lane, slot] = [laneOf.get(node.mesh), places.get(node.id)];
    return lane === undefined || slot === undefined ? [] : [{ ...node, place: cardPlace(lane, slot, grid) }];
  });
  const byId = new Map(cards.map((card) => [card.id, card]));
  const byName = new Map(cards.map((card) => [card.name, card]));
  const links = map.links.flatMap((mapLink): DrawnLink[] => {
    const [a, b] = [byId.get(mapLink.link.a), byId.get(mapLink.link.b)];
    if (a === undefined || b === undefined) return [];
    const lane = a.mesh === b.mesh ? laneOf.get(a.mesh) : undefined;
    const path = lane === undefined ? linkBetween(a.place, b.place) : linkWithin(a.place, b.place, laneCentre(lane));
    return [{ ...mapLink, path }];
  });
  const flows = map.flows.flatMap((flow): DrawnFlow[] => {
    const [from, to] = [byName.get(flow.from), byName.get(flow.to)];
    if (from === undefined || to === undefined) return [];
    return [{ ...flow, fromId: from.id, toId: to.id, path: linkBetween(from.place, to.place) }];
  });
  return { grid, cards, links, flows };
}

/**
 * Returns the SVG path of a connection between two node cards of the same mesh. It joins the sides of the cards that
 * face the middle of the mesh's area. The path starts and ends horizontally. Longer paths bend further towards that
 * middle, so that paths between cards of the same column stay apart.
 */
export function linkWithin(a: CardPlace, b: CardPlace, centre: Point): string {
  const [from, to] = [a.inner, b.inner];
  const sameColumn = from.x === to.x;
  const reach = sameColumn ? Math.min(0.92, 0.3 + Math.abs(from.y - to.y) / 620) : 0.75;
  const pull = (end: Point) => round(end.x + ((sameColumn ? a.turnX : centre.x) - end.x) * reach);
  return `M${at(from)}C${pull(from)} ${round(from.y)} ${pull(to)} ${round(to.y)} ${at(to)}`;
}

/**
 * Returns the SVG path between two cards of different meshes. It joins the sides that face each other, and starts and
 * ends horizontally.
 */
export function linkBetween(a: CardPlace, b: CardPlace): string {
  const [from, to] = facing(a, b);
  const way = (to.x - from.x) * 0.45;
  if (Math.abs(way) < 20) {
    // The two meshes are drawn one above the other, so bend the line around the cards.
    const bend = 36 + Math.abs(to.y - from.y) / 20;
    return `M${at(from)}C${round(from.x + bend)} ${round(from.y)} ${round(to.x + bend)} ${round(to.y)} ${at(to)}`;
  }
  return `M${at(from)}C${round(from.x + way)} ${round(from.y)} ${round(to.x - way)} ${round(to.y)} ${at(to)}`;
}

/** The sides of two cards that face each other. */
function facing(a: CardPlace, b: CardPlace): readonly [Point, Point] {
  const sides = (place: CardPlace) => [place.inner, place.outer].sort((one, two) => one.x - two.x) as [Point, Point];
  const [[aLeft, aRight], [bLeft, bRight]] = [sides(a), sides(b)];
  if (aRight.x < bLeft.x) return [aRight, bLeft];
  return bRight.x < aLeft.x ? [aLeft, bRight] : [aRight, bRight];
}

function at(point: Point): string {
  return `${round(point.x)} ${round(point.y)}`;
}

function round(value: number): number {
  return Math.round(value * 10) / 10;
}
