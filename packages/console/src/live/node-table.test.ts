/** Tests how long `NodeTable` keeps the rows of departed nodes. */
import { expect, test } from "vitest";
import { entryOf, idOf, statsOf } from "../../test/fake-node.js";
import { processOf } from "../../test/fake-supervisor.js";
import { NodeStatuses } from "../status/node-statuses.js";
import { VersionClock } from "../store/version-clock.js";
import { NodeTable } from "./node-table.js";

const HOUR_MS = 3_600_000;
const SELF = idOf(0xffffff);
const departed = (seed: number, sinceMs: number) =>
  ({ entry: entryOf("mesh1", "broker", seed), state: "dead", sinceMs, by: [] }) as const;
const statesOf = (table: NodeTable) => [...table.rows()].map(({ state }) => state);

test("a departed node stays for a day, and its figures for a minute", () => {
  const table = new NodeTable(new VersionClock(), new NodeStatuses());
  const broker = entryOf("mesh1", "broker", 1);
  table.syncDirectory([broker], [], 0, SELF);
  table.setStats(broker.id, statsOf(broker), 0);
  const sync = (nowMs: number) => {
    table.syncDirectory([], [departed(1, 1_000)], nowMs, SELF);
    table.sweep(nowMs);
  };
  sync(2_000);
  expect(table.get(broker.id)).toMatchObject({
    state: "dead",
    stateSinceMs: 1_000,
    status: { stats: { value: { id: broker.id } } },
  });
  sync(62_000);
  expect(table.get(broker.id)).toMatchObject({ state: "dead", status: { stats: undefined } });
  sync(24 * HOUR_MS);
  expect(table.size).toBe(1);
  // The first sync below removes the dead broker's row, because 24 hours have passed. The directory still lists the
  // broker as departed, but the second sync must not add the row again.
  sync(24 * HOUR_MS + 1_000);
  sync(24 * HOUR_MS + 1_001);
  expect(table.size).toBe(0);
});

test("a short peak of CPU use hardly changes a node's mean", () => {
  const table = new NodeTable(new VersionClock(), new NodeStatuses());
  const broker = entryOf("mesh1", "broker", 1);
  table.syncDirectory([broker], [], 0, SELF);
  const report = (cpuUsedCores: number, atMs: number) => {
    table.setStats(broker.id, { ...statsOf(broker), cpuUsedCores }, atMs);
    return table.get(broker.id)?.status.cpuMeanCores;
  };
  expect(report(0.1, 0)).toBe(0.1);
  expect(report(1, 1_000)).toBeLessThan(0.12);
  expect(report(1, 300_000)).toBeGreaterThan(0.9);
});

test("the newest 256 departed nodes are kept, and their rows do not change", () => {
  const versions = new VersionClock();
  const table = new NodeTable(versions, new NodeStatuses());
  const all = Array.from({ length: 300 }, (_, at) => departed(300 - at, 1_000 * (300 - at)));
  const round = () => {
    table.syncDirectory([], all, 400_000, SELF);
    table.sweep(400_000);
  };
  round();
  expect(table.size).toBe(256);
  expect(table.get(idOf(300))).toBeDefined();
  expect(table.get(idOf(44))).toBeUndefined();
  const { value } = versions;
  round();
  expect(versions.value).toBe(value);
});

test("a dead node stays, however many nodes leave after it", () => {
  const table = new NodeTable(new VersionClock(), new NodeStatuses());
  const dead = departed(1, 1_000);
  for (let at = 2; at <= 300; at += 1) {
    const left = { ...departed(at, 1_000 * at), state: "left" } as const;
    table.syncDirectory([], at === 2 ? [left, dead] : [left], 1_000 * at, SELF);
    table.sweep(1_000 * at);
  }
  expect(table.size).toBe(256);
  expect(table.get(dead.entry.id)).toMatchObject({ state: "dead" });
});

test("a member that disappears from the directory without a departure is expired", () => {
  const table = new NodeTable(new VersionClock(), new NodeStatuses());
  table.syncDirectory([entryOf("mesh1", "broker", 1)], [], 0, SELF);
  const { gone } = table.syncDirectory([], [], 5_000, SELF);
  expect(gone).toMatchObject([{ state: "expired", stateSinceMs: 5_000 }]);
});

test("a node that departed from one mesh and lives in another is alive", () => {
  const table = new NodeTable(new VersionClock(), new NodeStatuses());
  table.syncDirectory([entryOf("mesh2", "broker", 1)], [departed(1, 500)], 1_000, SELF);
  expect([...table.rows()]).toMatchObject([{ mesh: "mesh2", state: "alive" }]);
});

test("every suspicion and every death has its own time", () => {
  const table = new NodeTable(new VersionClock(), new NodeStatuses());
  const broker = entryOf("mesh1", "broker", 1);
  table.syncDirectory([{ ...broker, suspectedSinceMs: 100 }], [], 200, SELF);
  table.syncDirectory([{ ...broker, suspectedSinceMs: 700 }], [], 800, SELF);
  expect(table.get(broker.id)).toMatchObject({ state: "suspected", stateSinceMs: 700 });
  table.syncDirectory([], [departed(1, 900)], 1_000, SELF);
  table.syncDirectory([], [departed(1, 1_500)], 1_600, SELF);
  expect(table.get(broker.id)).toMatchObject({ state: "dead", stateSinceMs: 1_500 });
});

test("a process that exited without joining leaves after a minute, but stays while the supervisor lists it", () => {
  const table = new NodeTable(new VersionClock(), new NodeStatuses());
  const exited = processOf({ slot: "n1-00000000", state: "exited" });
  table.syncProcesses([exited], 0);
  table.sweep(10 * HOUR_MS);
  expect(statesOf(table)).toEqual(["exited"]);
  table.syncProcesses([], 10 * HOUR_MS);
  table.sweep(10 * HOUR_MS);
  expect(table.size).toBe(0);
});
