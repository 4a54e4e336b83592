/** Tests the time of retention over weeks of starts, stops and wrong clocks. */
import { Problems } from "@meshwork/base";
import { expect, test } from "vitest";
import type { HostClock } from "../host.js";
import { raiseNotice } from "../notices.js";
import { VirtualMesh } from "../testing/virtual-mesh.js";
import { FileAges } from "../topics/storage/file-ages.js";
import { RetentionClock } from "./retention-clock.js";

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
const YEAR_MS = 365 * DAY_MS;
const START_MS = 1_800_000_000_000;

/** Returns a machine whose time passes only in `run` and `stayOff`. */
function newMachine() {
  const { diskAt } = new VirtualMesh(1).start("box").host;
  const warnings: string[] = [];
  const state = { trueMs: START_MS, errorMs: 0 };
  const clock = { nowMs: () => state.trueMs, wallMs: () => state.trueMs + state.errorMs } as HostClock;
  const start = (agreement?) => {
    const problems = new Problems({ ...clock, inBackground: () => () => {} }, ({ kind }) => warnings.push(kind.name));
    return new RetentionClock(
      { clock, diskAt, report: (notice, lasts) => raiseNotice(problems, {}, notice, lasts) },
      agreement,
    );
  };
  const pass = (retention: RetentionClock, ms: number) => {
    for (const endMs = state.trueMs + ms; state.trueMs < endMs; retention.tick()) {
      retention.watch();
      state.trueMs += Math.min(HOUR_MS / 4, endMs - state.trueMs);
    }
  };
  /** Runs one process, and returns the time that it counts since `START_MS`. */
  const run = (ms: number, errorMs = 0, crashes = false) => {
    state.errorMs = errorMs;
    const retention = start();
    retention.now();
    pass(retention, ms);
    if (!crashes) retention.close();
    return retention.sinceTime(START_MS);
  };
  return { state, warnings, diskAt, start, pass, run, stayOff: (ms: number) => (state.trueMs += ms) };
}

test.each([
  ["a year ahead", YEAR_MS, 11 * DAY_MS],
  ["a month ahead", 30 * DAY_MS, 23 * HOUR_MS],
  ["a year behind", -YEAR_MS, 23 * HOUR_MS],
  ["in 1970", -START_MS, 5 * DAY_MS],
])("a clock that is %s for many short runs adds no time, and the node warns", (_, errorMs, ms) => {
  const { run, state, warnings } = newMachine();
  run(2 * DAY_MS);
  expect(warnings).toEqual([]);
  for (let runs = 0; runs < 20; runs++) expect(run(ms / 20, errorMs)).toBeLessThanOrEqual(state.trueMs - START_MS);
  expect(warnings).toHaveLength(20);
  expect(run(2 * DAY_MS)).toBe(state.trueMs - START_MS);
});

test("a first start with a wrong clock counts only its running time", () => {
  const { run, state } = newMachine();
  expect(run(20 * HOUR_MS, YEAR_MS)).toBe(20 * HOUR_MS);
  expect(run(2 * DAY_MS)).toBe(state.trueMs - START_MS);
});

test("a machine that was off for a month catches up after a day, although its clock jumps meanwhile", () => {
  const { run, stayOff } = newMachine();
  run(HOUR_MS);
  stayOff(30 * DAY_MS);
  expect(run(22 * HOUR_MS)).toBe(23 * HOUR_MS);
  expect(run(3 * HOUR_MS, YEAR_MS)).toBe(30 * DAY_MS + 26 * HOUR_MS);
});

test.each([false, true])("a machine that runs eight hours a day stays within a week (power cuts: %s)", (crashes) => {
  const { run, stayOff, state, warnings } = newMachine();
  for (let day = 0; day < 60; day++) {
    expect(run(8 * HOUR_MS, 0, crashes)).toBeGreaterThan(state.trueMs - START_MS - 7 * DAY_MS);
    stayOff(16 * HOUR_MS);
  }
  expect(warnings).toEqual([]);
});

test("a machine that starts each morning with an old date does not fall behind", () => {
  const { start, pass, run, stayOff, state } = newMachine();
  run(HOUR_MS);
  for (let day = 0; day < 20; day++) {
    stayOff(16 * HOUR_MS);
    state.errorMs = -YEAR_MS;
    const clock = start();
    state.errorMs = 0;
    pass(clock, 8 * HOUR_MS);
    clock.close();
  }
  expect(run(HOUR_MS)).toBeGreaterThan(state.trueMs - START_MS - 7 * DAY_MS);
});

test("the marks of many files never overstate an age, and files of an earlier version age by their times", () => {
  const { start, pass, state, diskAt } = newMachine();
  const fileOf = (number: number) => ({ name: `${String(number).padStart(10, "0")}.log`, size: 10 });
  const [clock, log] = [start(), { newestFile: fileOf(1) }];
  const ages = new FileAges(diskAt(""), clock);
  ages.open(log);
  expect(ages.heldMs(fileOf(1), START_MS - YEAR_MS)).toBe(0);
  for (let number = 2; number <= 200; number++) {
    pass(clock, HOUR_MS / 4);
    log.newestFile = fileOf(number);
    ages.mark();
  }
  const again = new FileAges(diskAt(""), clock);
  again.open(log);
  expect(again.heldMs(fileOf(1), START_MS - YEAR_MS)).toBe(state.trueMs - START_MS + YEAR_MS);
  for (let number = 2; number <= 200; number++) {
    const lagMs = ((200 - number) * HOUR_MS) / 4 - again.heldMs(fileOf(number), START_MS - YEAR_MS);
    expect(lagMs >= 0 && lagMs < 2 * HOUR_MS).toBe(true);
  }
});

test("a deadline from before the clock was first set counts only the running time", () => {
  const { start, pass, state } = newMachine();
  state.errorMs = -START_MS;
  const retention = start();
  pass(retention, HOUR_MS);
  state.errorMs = 0;
  expect(retention.timeFor(0)).toBe(HOUR_MS);
  expect(retention.timeFor(state.trueMs)).toBe(state.trueMs);
});

test("without the file, the newest event of all logs decides whether the clock is in doubt", () => {
  const { start, pass, warnings } = newMachine();
  const retention = start();
  retention.witness(START_MS - YEAR_MS);
  pass(retention, 1_000);
  retention.witness(START_MS - HOUR_MS);
  retention.witness(START_MS - 30 * DAY_MS);
  pass(retention, DAY_MS);
  expect(retention.sinceTime(START_MS - YEAR_MS)).toBe(YEAR_MS + DAY_MS + 1_000);
  expect(warnings).toEqual([]);
});

test("after a holiday, the time counts as far as both the machine and a keeper vouch for it", () => {
  const { run, stayOff, start } = newMachine();
  expect(start().vouchedMs).toBe(0);
  run(2 * DAY_MS);
  stayOff(20 * DAY_MS);
  const retention = start();
  expect(retention.vouchedMs).toBe(START_MS + 2 * DAY_MS);
  for (const [vouched, counted] of [
    [10, 10],
    [365, 22],
  ]) {
    retention.catchUp(START_MS + vouched * DAY_MS);
    expect(retention.sinceTime(START_MS)).toBe(counted * DAY_MS);
  }
});

test("a time that only a keeper shows adds no age, however long the node follows it", () => {
  const { run, state, start, pass } = newMachine();
  run(2 * DAY_MS);
  state.errorMs = YEAR_MS;
  const retention = start({ isExpected: true, isProven: () => false, isFollowing: () => true });
  pass(retention, 20 * DAY_MS);
  expect(retention.sinceTime(START_MS)).toBe(22 * DAY_MS);
});
