import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { Random } from "../testing/random.js";
import { SyncSchedule } from "./sync-schedule.js";
import { testId } from "./testing/records.js";

const [SMALL, SELF, LARGE, OTHER] = [0, 1, 2, 3].map(testId).sort() as [string, string, string, string];
const MINUTE_MS = 60_000;

/**
 * Creates a `SyncSchedule`, with helpers that advance the time and run the directory comparisons (syncs) that become
 * due. The callback `end` decides the outcome of each sync: true for success, false for failure, and undefined for a
 * sync that never ends.
 */
function make(end: (peer: string) => boolean | undefined = () => true, random = new Random(7).next) {
  const schedule = new SyncSchedule(SELF, random);
  const neighbors: string[] = [];
  const begun: { readonly peer: string; readonly atMs: number }[] = [];
  let nowMs = 0;
  const runTo = (untilMs: number) => {
    while (schedule.nextAtMs <= untilMs) {
      nowMs = Math.max(nowMs, schedule.nextAtMs);
      for (const peer of schedule.due(neighbors, nowMs)) {
        begun.push({ peer, atMs: nowMs });
        const isOk = end(peer);
        if (isOk !== undefined) schedule.ended(peer, isOk, neighbors.includes(peer), nowMs);
      }
      expect(schedule.nextAtMs).toBeGreaterThan(nowMs);
    }
    nowMs = untilMs;
  };
  const up = (peer: string, isFirst = false) => {
    neighbors.push(peer);
    schedule.neighborUp(peer, isFirst, nowMs);
  };
  const down = (peer: string) => {
    neighbors.splice(neighbors.indexOf(peer), 1);
    schedule.neighborDown(peer);
  };
  const peers = () => begun.map(({ peer }) => peer);
  return { schedule, neighbors, begun, peers, runTo, up, down };
}

describe("With a new neighbour", () => {
  test("the smaller id begins at once, and the larger one a little later", () => {
    const { begun, runTo, up } = make();
    up(LARGE);
    up(SMALL);
    runTo(10_000);
    expect(begun[0]).toEqual({ peer: LARGE, atMs: 0 });
    expect(begun[1]).toMatchObject({ peer: SMALL });
    expect(begun[1]?.atMs).toBeGreaterThan(200);
    expect(begun).toHaveLength(2);
  });

  test("the larger id does nothing if the other one has begun", () => {
    const { schedule, begun, runTo, up } = make();
    up(SMALL);
    runTo(100);
    schedule.ended(SMALL, true, true, 100);
    runTo(10_000);
    expect(begun).toEqual([]);
  });

  test("a node that has just joined syncs a few times more", () => {
    const { begun, runTo, up } = make();
    up(LARGE, true);
    runTo(30_000);
    expect(begun.length).toBeGreaterThan(2);
  });
});

test("A node syncs with random neighbours every now and then, and with nobody if it has none", () => {
  const { schedule, neighbors, begun, peers, runTo } = make();
  schedule.start(0);
  runTo(5 * MINUTE_MS);
  expect(begun).toEqual([]);
  neighbors.push(SMALL, LARGE, OTHER);
  runTo(25 * MINUTE_MS);
  expect(begun.length).toBeGreaterThan(10);
  expect(begun.length).toBeLessThan(100);
  expect(new Set(peers())).toEqual(new Set(neighbors));
});

test("News is passed on to each other neighbour once, and soon", () => {
  const { schedule, neighbors, peers, runTo } = make();
  neighbors.push(SMALL, LARGE, OTHER);
  schedule.spread(neighbors, SMALL, 0);
  runTo(5_000);
  expect(peers().sort()).toEqual([LARGE, OTHER]);
});

describe("A sync that fails", () => {
  test("is repeated a few times, with growing pauses", () => {
    const { begun, runTo, up } = make(() => false);
    up(LARGE);
    runTo(10 * MINUTE_MS);
    const pauses = begun.slice(1).map(({ atMs }, index) => atMs - begun[index]!.atMs);
    expect(pauses.length).toBeGreaterThan(2);
    expect(pauses.length).toBeLessThan(10);
    for (const [index, pause] of pauses.slice(1).entries()) expect(pause).toBeGreaterThan(pauses[index]!);
  });

  test.each<[string, boolean]>([
    ["with a neighbour that is gone", true],
    ["with a peer that never was a neighbour", false],
  ])("%s is not repeated", (_, wasNeighbor) => {
    const { schedule, begun, runTo, up, down } = make(() => false);
    if (wasNeighbor) up(LARGE);
    else schedule.plan(LARGE, 0, 0);
    runTo(0);
    if (wasNeighbor) down(LARGE);
    runTo(MINUTE_MS);
    expect(begun).toHaveLength(1);
  });
});

describe("While a sync runs", () => {
  test("no other begins, until it is slow", () => {
    const { begun, runTo, up } = make(() => undefined);
    for (const peer of [LARGE, OTHER]) up(peer);
    runTo(2_000);
    expect(begun).toHaveLength(1);
    runTo(10_000);
    expect(begun).toHaveLength(2);
  });

  test("the end of its neighbour lets the next one begin", () => {
    const { peers, runTo, up, down } = make(() => undefined);
    for (const peer of [LARGE, OTHER]) up(peer);
    runTo(1_000);
    down(LARGE);
    runTo(1_100);
    expect(peers()).toEqual([LARGE, OTHER]);
  });

  test("whose end is never reported, the schedule goes on", () => {
    const { schedule, begun, neighbors, runTo } = make(() => undefined);
    neighbors.push(SMALL, LARGE, OTHER);
    schedule.start(0);
    runTo(10 * MINUTE_MS);
    expect(begun.length).toBeGreaterThan(10);
  });
});

test("The schedule is bounded and never stands still, whatever happens", () => {
  const peer = fc.nat(400).map(testId);
  const step = fc.oneof(
    fc.tuple(fc.constantFrom("up" as const, "down" as const, "plan" as const, "ended" as const), peer, fc.boolean()),
    fc.tuple(fc.constant("run" as const), fc.nat(20_000), fc.boolean()),
  );
  fc.assert(
    fc.property(fc.array(step, { maxLength: 300, size: "max" }), (steps) => {
      const neighbors = new Set<string>();
      const { schedule } = make();
      schedule.start(0);
      let nowMs = 0;
      for (const [kind, what, flag] of steps) {
        if (kind === "run") nowMs += what;
        else if (kind === "up" && neighbors.size < 10) {
          schedule.neighborUp(what, neighbors.size === 0, nowMs);
          neighbors.add(what);
        } else if (kind === "down") {
          neighbors.delete(what);
          schedule.neighborDown(what);
        } else if (kind === "plan") schedule.plan(what, 0, nowMs);
        else if (kind === "ended") schedule.ended(what, flag, neighbors.has(what), nowMs);
        schedule.due([...neighbors], nowMs);
        expect(schedule.nextAtMs).toBeGreaterThan(nowMs);
        expect(schedule.size).toBeLessThan(100);
      }
    }),
  );
});
