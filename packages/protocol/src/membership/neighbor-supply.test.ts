import { expect, test } from "vitest";
import { Random } from "../testing/random.js";
import type { Directory } from "./directory.js";
import { NeighborSupply, type NeighborSupplyOptions } from "./neighbor-supply.js";
import { testId } from "./testing/records.js";

const IDS = Array.from({ length: 30 }, (_, number) => testId(number));
const MINUTE_MS = 60_000;

/**
 * Simulates a node until `untilMs`, and returns the members that it proposes to the gossip protocol as new neighbours.
 * The node has `count` neighbours in a mesh of `size` nodes.
 */
function offers(count: number, size: number, untilMs: number, options: Partial<NeighborSupplyOptions> = {}) {
  const random = new Random(1).next;
  const sample = (_: number, draw: () => number, accept: (id: string) => boolean) => {
    const accepted = IDS.slice(0, size - 1).filter(accept);
    return accepted.length === 0 ? [] : [accepted[Math.floor(draw() * accepted.length)]!];
  };
  const supply = new NeighborSupply({
    members: { size, sample } as unknown as Directory,
    random,
    roleOf: () => "member",
    ...options,
  });
  const neighbors = new Set(IDS.slice(0, count));
  supply.changed(neighbors, 0);
  const found: { readonly peer: string; readonly atMs: number }[] = [];
  while (supply.nextAtMs <= untilMs) {
    const atMs = supply.nextAtMs;
    for (const peer of supply.due(neighbors, atMs)) found.push({ peer, atMs });
    expect(supply.nextAtMs).toBeGreaterThan(atMs);
  }
  return found;
}

const LOOKS = "soon offers gossip more members";
const HAS_ENOUGH = "does not hurry";
test.each([
  ["no neighbours", LOOKS, 0, {}],
  ["two neighbours", LOOKS, 2, {}],
  ["three neighbours", HAS_ENOUGH, 3, {}],
  ["three neighbours, of which none is a member", LOOKS, 3, { roleOf: () => "observer" as const }],
  ["three neighbours that it connects to", HAS_ENOUGH, 3, { roleOf: () => undefined }],
  ["one neighbour that is enough for it", HAS_ENOUGH, 1, { enough: 1 }],
])("A node with %s %s", (_, what, count, options) => {
  const found = offers(count, 30, 10_000, options);
  expect(found.length > 0).toBe(what === LOOKS);
  for (const { peer } of found) expect(IDS.indexOf(peer)).toBeGreaterThanOrEqual(count);
});

test("A node that finds no neighbours tries less and less often, but never gives up", () => {
  const found = offers(0, 30, 60 * MINUTE_MS);
  expect(found.filter(({ atMs }) => atMs < MINUTE_MS).length).toBeGreaterThan(3);
  expect(found.filter(({ atMs }) => atMs > 50 * MINUTE_MS).length).toBeGreaterThan(3);
  expect(found.length).toBeLessThan(200);
});

test("A node that is everybody's neighbour looks for nobody", () => {
  expect(offers(2, 3, 60 * MINUTE_MS)).toEqual([]);
});
