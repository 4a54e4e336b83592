import { Problems } from "@meshwork/base";
import { PROCESS_CLOCK } from "@meshwork/base/system";
import type { DirectoryEntry } from "@meshwork/protocol";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { CloneWatch } from "./clone-watch.js";
import { KnownLeaves } from "./known-leaves.js";

const MINUTE = 60_000;
let known: KnownLeaves;
let watch: CloneWatch;
let clones: string[];

beforeEach(() => {
  vi.useFakeTimers();
  [known, clones] = [new KnownLeaves(), []];
  watch = new CloneWatch(known, new Problems(PROCESS_CLOCK, ({ subject }) => clones.push(subject)));
});
afterEach(() => {
  watch.stop();
  vi.useRealTimers();
});

const id = "a".repeat(64);
const connect = (bootNonce: string, home: string) =>
  known.add({ id, mesh: "shop", type: "truck", name: "truck", record: { bootNonce } } as DirectoryEntry, home);

test("two copies of a leaf at different homes are reported once", () => {
  connect("original", "north");
  connect("copy", "south");
  vi.advanceTimersByTime(60 * MINUTE);
  expect(clones).toEqual(["truck"]);
});

test.each([2, 30])("%i copies that displace each other at one home are reported", (copies) => {
  for (let turn = 0; turn < 200; turn++) {
    const depart = connect(`copy ${turn % copies}`, "north");
    vi.advanceTimersByTime(20_000);
    depart({});
  }
  expect(clones).toEqual(["truck"]);
});

test("a leaf that restarts and moves is not a copy, although its former home still lists it", () => {
  let depart = connect("first", "north");
  for (let start = 0; start < 40; start++) {
    const departBefore = depart;
    depart = connect(`start ${start}`, start % 2 === 0 ? "south" : "north");
    vi.advanceTimersByTime(30 * MINUTE);
    departBefore({});
    vi.advanceTimersByTime(start * MINUTE);
  }
  depart({});
  vi.advanceTimersByTime(120 * MINUTE);
  expect([clones, watch.size, vi.getTimerCount()]).toEqual([[], 0, 0]);
});
