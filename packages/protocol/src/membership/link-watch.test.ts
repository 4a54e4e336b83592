import { describe, expect, test } from "vitest";
import { LOOK_MS, ONE_SIDED_AFTER_MS } from "../detection-times.js";
import { LinkWatch } from "./link-watch.js";
import type { MembershipOutput } from "./membership-events.js";
import { testId } from "./testing/records.js";

const [SMALL, SELF, LARGE] = [1, 2, 3].map(testId).sort() as [string, string, string];
const WHILE_MS = 4 * ONE_SIDED_AFTER_MS;

function make() {
  const heardAtMs = new Map<string, number>();
  const watch = new LinkWatch(SELF, (peer) => heardAtMs.get(peer));
  const outputs: MembershipOutput[] = [];
  const silent: { readonly peer: string; readonly atMs: number }[] = [];
  let nowMs = 0;
  const runTo = (untilMs: number, before: (nowMs: number) => void = () => {}) => {
    for (; watch.nextAtMs <= untilMs; ) {
      nowMs = watch.nextAtMs;
      before(nowMs);
      for (const peer of watch.look(outputs, nowMs)) silent.push({ peer, atMs: nowMs });
    }
  };
  const of = (kind: MembershipOutput["kind"]) => outputs.filter((output) => output.kind === kind);
  return { watch, heardAtMs, outputs, silent, runTo, of };
}

describe("A neighbour", () => {
  test("is silent after a look without a sign of life", () => {
    const { watch, silent, runTo } = make();
    watch.neighborUp(LARGE, 0);
    runTo(WHILE_MS);
    expect(silent[0]).toEqual({ peer: LARGE, atMs: LOOK_MS });
  });

  test("that is heard between all looks is never silent", () => {
    const { watch, heardAtMs, silent, runTo } = make();
    watch.neighborUp(LARGE, 0);
    runTo(WHILE_MS, (nowMs) => heardAtMs.set(LARGE, nowMs));
    expect(silent).toEqual([]);
  });

  test("that gossip let go is watched until it is heard once more", () => {
    for (const isAlive of [true, false]) {
      const { watch, heardAtMs, silent, runTo } = make();
      watch.neighborUp(LARGE, 0);
      watch.neighborDown(LARGE, 10);
      if (isAlive) heardAtMs.set(LARGE, 500);
      runTo(WHILE_MS);
      expect(silent.length > 0).toBe(!isAlive);
      expect([watch.size, watch.nextAtMs]).toEqual([0, Number.POSITIVE_INFINITY]);
    }
  });

  test("that left or died is forgotten at once", () => {
    const { watch } = make();
    watch.neighborUp(LARGE, 0);
    watch.forget(LARGE);
    expect(watch.size).toBe(0);
  });
});

describe("A link", () => {
  test("is pinged by the end with the smaller id alone", () => {
    const { watch, heardAtMs, of, runTo } = make();
    for (const peer of [SMALL, LARGE]) watch.neighborUp(peer, 0);
    runTo(ONE_SIDED_AFTER_MS / 2, (nowMs) => {
      for (const peer of [SMALL, LARGE]) heardAtMs.set(peer, nowMs);
    });
    expect(of("ping")).toEqual([{ kind: "ping", peer: LARGE, dial: false, asNeighbor: true }]);
  });

  test("that the other end does not ping is repaired once, then dropped without cutting the connection", () => {
    const { watch, heardAtMs, outputs, runTo } = make();
    watch.neighborUp(SMALL, 0);
    runTo(WHILE_MS, (nowMs) => heardAtMs.set(SMALL, nowMs));
    expect(outputs).toEqual([
      { kind: "repair", peer: SMALL },
      { kind: "drop", peer: SMALL, cut: false },
    ]);
    expect(watch.size).toBe(0);
  });

  test("is still watched after a stall of this node, although no ping came meanwhile", () => {
    const { watch, heardAtMs, outputs, silent, runTo } = make();
    watch.neighborUp(SMALL, 0);
    // The neighbour died while this node was stalled. Its last packets waited in the socket, so they seem to arrive
    // only now.
    heardAtMs.set(SMALL, WHILE_MS);
    watch.look(outputs, WHILE_MS);
    runTo(WHILE_MS + LOOK_MS);
    expect(outputs).toEqual([]);
    expect(silent).toEqual([{ peer: SMALL, atMs: WHILE_MS + LOOK_MS }]);
  });

  test("that the other end pings is fine", () => {
    const { watch, heardAtMs, outputs, runTo } = make();
    watch.neighborUp(SMALL, 0);
    runTo(WHILE_MS, (nowMs) => {
      heardAtMs.set(SMALL, nowMs);
      watch.pinged(SMALL, nowMs);
    });
    expect(outputs).toEqual([]);
  });

  test.each([SMALL, LARGE])("that only the other end holds is repaired, then dropped", (peer) => {
    const { watch, outputs, runTo } = make();
    watch.pinged(peer, 0);
    runTo(2 * ONE_SIDED_AFTER_MS + LOOK_MS, (nowMs) => watch.pinged(peer, nowMs));
    expect(outputs.map(({ kind }) => kind)).toEqual(["repair", "drop"]);
  });

  test("that only the other end held is forgotten when its pings end", () => {
    const { watch, outputs, runTo } = make();
    watch.pinged(SMALL, 0);
    runTo(WHILE_MS);
    expect([outputs.filter(({ kind }) => kind === "drop"), watch.size]).toEqual([[], 0]);
  });
});

test("The number of watched links is bounded", () => {
  const { watch } = make();
  for (let peer = 0; peer < 1_000; peer++) watch.pinged(testId(peer), 0);
  expect(watch.size).toBeLessThan(100);
});
