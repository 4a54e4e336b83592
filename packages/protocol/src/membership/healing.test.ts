import { describe, expect, test } from "vitest";
import { Random } from "../testing/random.js";
import { buriedBitmap } from "../wire/merged.js";
import { Healing } from "./healing.js";
import { testId } from "./testing/records.js";

const SELF = testId(0);
const MINUTE_MS = 60_000;
const DAY_MS = 24 * 60 * MINUTE_MS;
const target = (number: number) => ({ id: testId(number), addresses: [`127.0.0.1:${number}`] });

interface Setup {
  readonly live?: number;
  readonly hasNeighbors?: boolean;
  readonly members?: readonly string[];
  /** If true, every dial fails. If false, dials never finish. */
  readonly dialsEnd?: boolean;
}

function make({ live = 1, hasNeighbors = false, members = [], dialsEnd = true }: Setup = {}) {
  const healing = new Healing(new Random(3).next);
  const view = { live, hasNeighbors, isMember: (id: string) => members.includes(id) };
  const dials: { readonly id: string; readonly atMs: number }[] = [];
  const runTo = (untilMs: number) => {
    while (healing.nextAtMs <= untilMs) {
      const atMs = healing.nextAtMs;
      const found = healing.due(view, atMs);
      expect(healing.nextAtMs).toBeGreaterThan(atMs);
      if (found === undefined) continue;
      dials.push({ id: found.id, atMs });
      if (dialsEnd) healing.dialEnded(found.id);
    }
  };
  const changed = (nowMs = 0) => healing.changed(view, nowMs);
  return { healing, view, dials, runTo, changed };
}

describe("Dials", () => {
  test("A node that has lost nobody and has no seeds dials nobody", () => {
    const { healing, changed } = make();
    changed();
    expect(healing.nextAtMs).toBe(Number.POSITIVE_INFINITY);
  });

  test("A node without neighbours dials its seeds and the members that it lost", () => {
    const { healing, dials, runTo, changed } = make();
    healing.seed(target(1));
    healing.lost(target(2), 0);
    changed();
    runTo(2 * MINUTE_MS);
    expect(new Set(dials.map(({ id }) => id))).toEqual(new Set([testId(1), testId(2)]));
    expect(dials.length).toBeGreaterThan(10);
  });

  test("A node without neighbours dials each member that has left before it dials one again", () => {
    const { healing, dials, runTo, changed } = make();
    healing.seed(target(1));
    for (const number of [1, 2, 3]) healing.left(target(number));
    changed();
    runTo(10 * MINUTE_MS);
    const turns = Array.from({ length: 20 }, (_, turn) => dials.slice(3 * turn, 3 * turn + 3).map(({ id }) => id));
    expect(turns.filter((ids) => new Set(ids).size !== 3)).toEqual([]);
  });

  test("All nodes together dial about as often in a large mesh as in a small one", () => {
    const perMinute = (live: number) => {
      const { healing, dials, runTo, changed } = make({ live, hasNeighbors: true });
      healing.lost(target(1), 0);
      changed();
      runTo(DAY_MS);
      return (live * dials.length * MINUTE_MS) / DAY_MS;
    };
    expect(perMinute(300) / perMinute(10)).toBeCloseTo(1, 0);
  });

  test.each<[string, (healing: Healing) => void]>([
    ["came back", (healing) => healing.forget(testId(1))],
    ["belongs to another mesh", (healing) => healing.refuse(testId(1))],
  ])("A lost member that %s is no longer dialled", (_, end) => {
    const { healing, dials, runTo, changed } = make();
    healing.lost(target(1), 0);
    changed();
    end(healing);
    runTo(10 * MINUTE_MS);
    expect(dials).toEqual([]);
  });

  test("Members that left are dialled only without neighbours, because all of them may have restarted", () => {
    const dialsOf = (hasNeighbors: boolean) => {
      const { healing, dials, runTo, changed } = make({ hasNeighbors });
      for (let number = 1; number <= 100; number++) healing.left(target(number));
      changed();
      runTo(60 * MINUTE_MS);
      expect(healing.size).toBe(64);
      return new Set(dials.map(({ id }) => id)).size;
    };
    expect([dialsOf(true), dialsOf(false)]).toEqual([0, 64]);
  });

  test("A seed that is a member needs no dial", () => {
    const { healing, dials, runTo, changed } = make({ members: [testId(1)] });
    healing.seed(target(1));
    changed();
    runTo(10 * MINUTE_MS);
    expect(dials).toEqual([]);
  });

  test("A lost member is given up after about a day", () => {
    const { healing, dials, runTo, changed } = make();
    healing.lost(target(1), 0);
    changed();
    runTo(2 * DAY_MS);
    expect(dials.at(-1)!.atMs).toBeGreaterThan(DAY_MS / 2);
    expect(dials.at(-1)!.atMs).toBeLessThan(1.5 * DAY_MS);
    expect(healing.size).toBe(0);
  });

  test("A dial whose end is never reported does not stop healing", () => {
    const { healing, dials, runTo, changed } = make({ dialsEnd: false });
    healing.lost(target(1), 0);
    changed();
    runTo(10 * MINUTE_MS);
    expect(dials.length).toBeGreaterThan(10);
  });

  test("A part that was cut off is dialled often, although many members died before", () => {
    const { healing, dials, runTo, changed } = make();
    for (let number = 1; number <= 100; number++) healing.lost(target(number), 0);
    const part = [101, 102, 103];
    for (const number of part) healing.lost(target(number), MINUTE_MS);
    changed(MINUTE_MS);
    runTo(60 * MINUTE_MS);
    const toPart = dials.filter(({ id }) => part.map(testId).includes(id));
    expect(toPart.length / dials.length).toBeGreaterThan(0.3);
    expect(toPart.length / dials.length).toBeLessThan(0.8);
  });

  test("Targets are bounded, and the longest lost go first", () => {
    const { healing } = make();
    for (let number = 0; number < 5_000; number++) {
      healing.lost(target(number), number);
      healing.seed(target(number));
    }
    expect(healing.size).toBeLessThan(2_000);
    expect([healing.found(testId(1_000)), healing.found(testId(4_999))]).toEqual([undefined, expect.any(Number)]);
  });
});

describe("Contacts", () => {
  test("A sync with a lost member that brings news of others is announced once", () => {
    const { healing } = make();
    healing.lost(target(1), 0);
    expect(healing.found(testId(1))).toBeGreaterThan(0);
    expect(healing.shouldAnnounce(testId(1), 5, 0)).toBe(true);
    expect(healing.shouldAnnounce(testId(1), 5, DAY_MS)).toBe(false);
  });

  test.each([
    ["brings news of the member alone", 1, true],
    ["is one with a seed", 5, false],
  ])("A sync that %s is not announced", (_, apart, isLost) => {
    const { healing } = make();
    if (isLost) healing.lost(target(1), 0);
    else healing.seed(target(1));
    healing.found(testId(1));
    expect(healing.shouldAnnounce(testId(1), apart, 0)).toBe(false);
  });

  test("A peer that nobody had looked for is no contact", () => {
    expect(make().healing.found(testId(1))).toBeUndefined();
  });
});

describe("A merged digest", () => {
  const digest = (buried: readonly string[]) => ({
    mesh: "mesh1",
    issuer: testId(1),
    contact: testId(2),
    nonce: 1,
    buried: buriedBitmap(buried),
  });

  test("makes each node sync, and publish if it is listed as dead", () => {
    expect(make().healing.merged(digest([]), SELF, 18, 0)).toEqual({ syncInMs: expect.any(Number) });
    const reaction = make().healing.merged(digest([SELF]), SELF, 18, 0);
    expect(reaction).toEqual({ syncInMs: expect.any(Number), republishInMs: expect.any(Number) });
  });

  test("that comes again and again makes a node sync now and then, and publish once", () => {
    const { healing } = make();
    const reactions = Array.from({ length: 200 }, (_, index) => healing.merged(digest([SELF]), SELF, 18, 100 * index));
    expect(reactions.filter(({ republishInMs }) => republishInMs !== undefined)).toHaveLength(1);
    expect(reactions.filter(({ syncInMs }) => syncInMs !== undefined).length).toBeLessThan(10);
  });
});
