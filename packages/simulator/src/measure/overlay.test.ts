import { expect, test } from "vitest";
import { BroadcastStat } from "../node/broadcast.js";
import { components, isolated, meanView, type OverlayGraph, oneSidedLinks } from "./overlay.js";

/**
 * Nodes 0, 1 and 2 form a triangle, and 3 is connected to 2. Node 4 lists 3 as a neighbour, but 3 does not list 4. The
 * only neighbour of node 5 is the dead node 9.
 */
const graph: OverlayGraph = {
  members: [0, 1, 2, 3, 4, 5],
  views: new Map([
    [0, [1, 2]],
    [1, [0, 2]],
    [2, [0, 1, 3]],
    [3, [2]],
    [4, [3]],
    [5, [9]],
  ]),
};

test("components and isolated nodes count only links that both ends know", () => {
  expect(components(graph)).toEqual([4, 1, 1]);
  expect(isolated(graph)).toBe(2);
  expect(oneSidedLinks(graph)).toEqual(["4>3", "5>9"]);
  expect(meanView(graph)).toBe(10 / 6);
});

test("broadcast statistics count only first deliveries", () => {
  const stat = new BroadcastStat(0, 100);
  expect([
    stat.delivered(1, 1, 110),
    stat.delivered(2, 2, 130),
    stat.delivered(1, 3, 140),
    stat.delivered(0, 1, 150),
  ]).toEqual([true, true, false, false]);
  expect([stat.deliveries, stat.lastDeliveryHop, stat.durationMs]).toEqual([2, 2, 30]);
});
