import { MAX_TIME_MS } from "@meshwork/protocol";
import { Random } from "@meshwork/protocol/testing";
import { describe, expect, test } from "vitest";
import { LatestValues, type LatestValuesOptions } from "./latest-values.js";

interface Change {
  readonly changedAtMs: number;
  readonly id: string;
  readonly value: string | undefined;
}

const set = (changedAtMs: number, id = "a/x/1", value = "on"): Change => ({ changedAtMs, id, value });
const deletion = (changedAtMs: number, id = "a/x/1"): Change => ({ changedAtMs, id, value: undefined });
const newValues = (options: Partial<LatestValuesOptions<Change>> = {}) =>
  new LatestValues<Change>({
    isDeletion: ({ value }) => value === undefined,
    bytesOf: (key, { value = "" }) => key.length + value.length,
    maxTombstones: 100,
    ...options,
  });

describe("rule 1: the later time wins, and then the higher event id", () => {
  test.each([
    ["a later time wins against a higher id", set(2, "a/x/1"), set(1, "b/x/9")],
    ["the higher writer wins at the same time", set(1, "b/x/1"), set(1, "a/x/9")],
    ["the higher incarnation of a writer wins at the same time", set(1, "a/y/1"), set(1, "a/x/9")],
    ["event numbers are compared as numbers", set(1, "a/x/10"), set(1, "a/x/9")],
    ["a later deletion wins against a value", deletion(2), set(1)],
    ["a later value wins against a deletion", set(2), deletion(1)],
    ["a change with the highest valid time wins", set(MAX_TIME_MS), set(1)],
  ])("%s", (_, winner, loser) => {
    const [one, other] = [newValues(), newValues()];
    expect([one.apply("lamp", loser), one.apply("lamp", winner)]).toEqual(["applied", "applied"]);
    expect([other.apply("lamp", winner), other.apply("lamp", loser)]).toEqual(["applied", "lost"]);
    for (const latest of [one, other]) {
      expect(latest.changes()).toEqual([["lamp", winner]]);
      expect(latest.values.has("lamp")).toBe(winner.value !== undefined);
    }
  });

  test("a duplicate loses, and so does a change beyond the highest valid time", () => {
    const latest = newValues();
    const changes = [set(MAX_TIME_MS + 1), set(1), set(1), set(MAX_TIME_MS + 1)];
    expect(changes.map((change) => latest.apply("lamp", change))).toEqual(["lost", "applied", "lost", "lost"]);
  });

  test("any order of the same changes gives the same values, also with duplicates", () => {
    for (let seed = 1; seed <= 100; seed++) {
      const random = new Random(seed, "changes");
      const changes = Array.from({ length: 24 }, (_, n) => {
        const [timeMs, id] = [random.intBetween(1, 4), `${random.pick(["a", "b"])}/${random.pick(["x", "y"])}/${n}`];
        const change = random.chance(0.3) ? deletion(timeMs, id) : set(timeMs, id, "v".repeat(n));
        return [random.pick(["tea", "milk", "salt"]), change] as const;
      });
      const contentAfter = (order: typeof changes) => {
        const latest = newValues();
        for (const [key, change] of order) latest.apply(key, change);
        return { values: new Map(latest.values), changes: new Map(latest.changes()), bytes: latest.bytes };
      };
      const all = [...changes, ...random.sample(changes, 8)];
      const shuffled = all.map((change) => [random.next(), change] as const).sort(([one], [other]) => one - other);
      expect(contentAfter(shuffled.map(([, change]) => change)), `seed ${seed}`).toEqual(contentAfter(changes));
    }
  });
});

describe("rule 2: nextTime is later than every known time of the key", () => {
  test.each([
    ["a new key gets the time of the clock", undefined, 50, 50],
    ["an older change leaves the time of the clock as it is", set(49), 50, 50],
    ["a change of the same millisecond moves the time on", set(50), 50, 51],
    ["a change from a clock that is ahead moves the time on", set(900), 50, 901],
    ["a deletion counts like a value", deletion(900), 50, 901],
    ["the highest valid time can be reached", set(MAX_TIME_MS - 1), 50, MAX_TIME_MS],
    ["no time follows the highest valid time", set(MAX_TIME_MS), 50, undefined],
  ])("%s", (_, known, nowMs, next) => {
    const latest = newValues();
    latest.apply("another key", set(5_000));
    if (known !== undefined) latest.apply("lamp", known);
    expect(latest.nextTime("lamp", nowMs)).toBe(next);
  });
});

describe("rule 3: a deletion stays as a tombstone while there is room", () => {
  test.each([
    ["a tombstone keeps an older value out", ["a", "b"], ["a", "b"]],
    ["the oldest tombstone goes at the limit", ["a", "b", "c"], ["b", "c"]],
    ["a second deletion of a key makes its tombstone the newest one", ["a", "b", "a", "c"], ["a", "c"]],
    ["a second deletion of a key takes no further room", ["a", "b", "b"], ["a", "b"]],
  ])("%s", (_, deleted, remembered) => {
    const latest = newValues({ maxTombstones: 2 });
    latest.apply("kept", set(1));
    for (const [index, key] of deleted.entries()) latest.apply(key, deletion(10 + index));
    expect([latest.size, [...latest.values.keys()]]).toEqual([3, ["kept"]]);
    expect(["a", "b", "c"].filter((key) => latest.apply(key, set(1)) === "lost")).toEqual(remembered);
  });
});

describe("rule 4: the caller decides what happens at its limit", () => {
  test.each([
    ["a winning change is applied if there is room", set(6), true, "applied"],
    ["a winning change is refused if there is no room", set(6), false, "no-room"],
    ["a losing change needs no room", set(4), false, "lost"],
  ])("%s", (_, change, hasRoom, outcome) => {
    const latest = newValues();
    latest.apply("lamp", set(5));
    expect(latest.apply("lamp", change, () => hasRoom)).toBe(outcome);
    expect(latest.lastOf("lamp")).toEqual(outcome === "applied" ? change : set(5));
  });

  test("the caller can make room while it is asked, and the counts follow each change", () => {
    const counted = { size: 0, bytes: 0 };
    const latest = newValues({
      onCount: (count, _, bytes) => {
        counted.size += count;
        counted.bytes += count * bytes;
      },
    });
    const expectCounts = (size: number, bytes: number) =>
      expect([counted, { size: latest.size, bytes: latest.bytes }]).toEqual(Array(2).fill({ size, bytes }));
    latest.apply("a", set(1));
    latest.apply("b", set(1));
    latest.apply("a", set(2, "a/x/2", "dimmed"));
    expect([...latest.values.keys()]).toEqual(["a", "b"]);
    expectCounts(2, 10);
    latest.apply("b", deletion(2));
    expectCounts(2, 8);
    const makeRoom = () => {
      latest.dropIf((_, { value }) => value === undefined);
      return latest.size < 2;
    };
    expect(latest.apply("c", set(1), makeRoom)).toBe("applied");
    expectCounts(2, 10);
    latest.drop("a");
    expectCounts(1, 3);
  });
});
