/**
 * Finds the node on the map that an arrow key selects, which is the nearest node in the key's direction. Distance to
 * the side counts 2.5 times as much as distance in that direction.
 */
import type { Point } from "./geometry.js";

export const DIRECTIONS: Readonly<Record<string, Point>> = {
  ArrowLeft: { x: -1, y: 0 },
  ArrowRight: { x: 1, y: 0 },
  ArrowUp: { x: 0, y: -1 },
  ArrowDown: { x: 0, y: 1 },
};

export function nearestInDirection<T extends Point>(places: readonly T[], from: Point, direction: Point): T | null {
  let best: T | null = null;
  let least = Number.POSITIVE_INFINITY;
  for (const place of places) {
    const along = (place.x - from.x) * direction.x + (place.y - from.y) * direction.y;
    const aside = Math.abs((place.x - from.x) * direction.y) + Math.abs((place.y - from.y) * direction.x);
    if (along <= 0.5 || along + 2.5 * aside >= least) continue;
    least = along + 2.5 * aside;
    best = place;
  }
  return best;
}
