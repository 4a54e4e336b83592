/**
 * Tests that `FactsCollector` reads each figure about a node from the newest of three sources: the node's record in the
 * directory, the report that it pushes once a minute, and its live statistics. Also tests that an outdated figure
 * counts as unknown.
 */
import type { DirectoryEntry } from "@meshwork/node";
import { beforeEach, expect, test } from "vitest";
import { entryOf, FakeNode, idOf, statsOf } from "../../test/fake-node.js";
import { reportOf } from "../../test/fake-reports.js";
import { spanOf } from "../../test/harness.js";
import { LASTING_MS } from "../alerts/one-sided-links.js";
import { ConsoleModel } from "../model/model.js";
import type { NodeReport } from "../status/report.js";
import { FactsCollector } from "./facts-collector.js";

const broker = entryOf("mesh1", "broker", 2);
const other = entryOf("mesh1", "compute", 3);

let nowMs: number;
let node: FakeNode;
let model: ConsoleModel;
let facts: FactsCollector;
beforeEach(() => {
  nowMs = 10_000;
  node = new FakeNode();
  model = new ConsoleModel({
    node: node.asNode,
    supervisor: undefined,
    demo: undefined,
    clock: { nowMs: () => nowMs, wallMs: () => nowMs },
  });
  for (const entry of [broker, other]) node.join({ ...entry, receivedAtMs: nowMs, firstSeenAtMs: nowMs });
  facts = new FactsCollector(model);
});

const sendReport = (parts: Partial<NodeReport>) => model.statuses.takeReport(reportOf(broker.id, parts), nowMs);
const sendStats = (parts: Parameters<typeof statsOf>[1] = {}) =>
  model.live.rowOf(broker.id)!.status.takeStats(statsOf(broker, parts), nowMs);
const ofBroker = () => facts.collect(0).nodes.find(({ id }) => id === broker.id)!;

test("without stats and reports, only the record's figures are known", () => {
  expect(ofBroker()).toMatchObject({
    record: { ageMs: 0, refreshIntervalMs: 30_000 },
    cpuBudgetCores: 2,
    cpuUsedCores: undefined,
    peers: undefined,
    furtherConnections: undefined,
    connectionsOpenedPerMinute: undefined,
    telemetryDropped: undefined,
    ownMeshListed: undefined,
  });
});

test("the newest source counts, unless it is too old", () => {
  sendReport({ cpuUsedCores: 0.3, activePeers: 4 });
  nowMs += 1_000;
  sendStats({ cpuUsedCores: 0.5, activeViews: { mesh1: [other.id] } });
  nowMs += 500;
  expect(ofBroker()).toMatchObject({ cpuUsedCores: { value: 0.5, ageMs: 500 }, peers: { value: 1, ageMs: 500 } });
  nowMs += 60_000;
  expect(ofBroker()).toMatchObject({ cpuUsedCores: { value: 0.3, ageMs: 61_500 }, furtherConnections: undefined });
  nowMs += 100_000;
  expect(ofBroker().cpuUsedCores).toBeUndefined();
});

test("members that joined after a node's report are newer than its directory", () => {
  nowMs += 60_000;
  sendReport({ directoryEntries: new Map([["mesh1", 2]]) });
  nowMs += 30_000;
  node.join({ ...entryOf("mesh1", "broker", 4), receivedAtMs: nowMs, firstSeenAtMs: nowMs });
  expect(ofBroker()).toMatchObject({ ownMeshListed: { value: 2, ageMs: 30_000 }, ownMeshNewer: 1 });
});

test("the load of a node in a shared process is unknown", () => {
  const { cpuUsedCores: _, ramUsedBytes: __, ...shared } = statsOf(broker);
  model.live.rowOf(broker.id)!.status.takeStats(shared, nowMs);
  expect(ofBroker()).toMatchObject({ cpuUsedCores: undefined, ramUsedBytes: undefined });
});

test("extra connections are known only if the node reports its connections and its peers", () => {
  sendStats({ connections: 7, sizes: { peers: 5 } });
  expect(ofBroker().furtherConnections?.value).toBe(2);
  sendStats({ connections: 7, sizes: { peers: 5, replacedConnections: 1 } });
  expect(ofBroker().furtherConnections?.value).toBe(1);
  sendStats({ connections: 7, sizes: {} });
  expect(ofBroker().furtherConnections).toBeUndefined();
  sendReport({ connections: 6, peers: 5 });
  expect(ofBroker().furtherConnections).toEqual({ value: 1, ageMs: 0 });
});

test("opened connections become a rate after enough time", () => {
  for (let opened = 10; opened <= 70; opened += 10) {
    sendStats({ connectionsOpened: opened });
    facts.collect(0);
    nowMs += 10_000;
  }
  nowMs -= 10_000;
  expect(ofBroker().connectionsOpenedPerMinute).toEqual({ value: 60, ageMs: 0 });
});

test("full queues and the disk are known from stats and reports, and unknown for older nodes", () => {
  expect(ofBroker()).toMatchObject({ overflows: undefined, diskFreeBytes: undefined, host: "127.0.0.1" });
  sendStats({ overflows: { requests: 3, topics: 1 }, disk: { freeBytes: 5, sizeBytes: 9 } });
  facts.collect(0);
  nowMs += 60_000;
  const overflows = new Map([
    ["requests", 3],
    ["topics", 8],
  ]);
  sendReport({ overflows, diskFreeBytes: 4, diskSizeBytes: 9 });
  expect(ofBroker()).toMatchObject({
    overflows: { value: 7, ageMs: 0 },
    diskFreeBytes: { value: 4, ageMs: 0 },
    diskSizeBytes: 9,
  });
});

test("a late event loop is known from stats, and without a client from reports", () => {
  sendReport({ loopDelaySeconds: 0.3 });
  expect(ofBroker().loopDelayMs).toEqual({ value: 300, ageMs: 0 });
  nowMs += 1_000;
  sendStats({ eventLoopDelayP99Ms: 20 });
  expect(ofBroker().loopDelayMs).toEqual({ value: 20, ageMs: 0 });
  // A minute later, the node's stats are stale, so the event loop's delay is unknown. `FactsCollector` must not fall
  // back to the node's periodic report, which is even older than the stats.
  nowMs += 60_000;
  expect(ofBroker().loopDelayMs).toBeUndefined();
});

test("a node's first record says nothing about its neighbours, but a refreshed one does", () => {
  expect(ofBroker().peers).toBeUndefined();
  nowMs += 60_000;
  node.update({ ...broker, receivedAtMs: nowMs, firstSeenAtMs: 10_000 });
  expect(ofBroker().peers).toEqual({ value: 0, ageMs: 0 });
});

test("a lasting one-sided link counts for one of its ends, and is unknown without recent news", async () => {
  const release = model.live.attention.hold();
  const third = entryOf("mesh1", "broker", 4);
  node.join({ ...third, receivedAtMs: nowMs, firstSeenAtMs: nowMs });
  const ofNodes = () => facts.collect(0).nodes.map(({ name, oneSidedLinks }) => [name, oneSidedLinks?.value]);
  for (const endMs = nowMs + LASTING_MS; nowMs <= endMs; nowMs += 10_000) {
    // A gossip link is one-sided if only one of two nodes lists the other as its neighbour. In mesh2, the node `other`
    // has such a link to the node `third`. Both nodes are only observers of mesh2, so the check for one-sided links
    // must ignore that link.
    for (const [entry, mesh1] of [
      [broker, [other.id, third.id]],
      [other, []],
      [third, []],
    ] as const)
      node.pushStats(statsOf(entry, { activeViews: { mesh1, mesh2: entry === other ? [third.id] : [] } }));
    await expect
      .poll(() => [broker, other, third].every(({ id }) => model.live.rowOf(id)?.status.stats?.atMs === nowMs))
      .toBe(true);
    if (nowMs < endMs) expect(ofNodes()).toContainEqual([broker.name, 0]);
  }
  nowMs -= 10_000;
  expect(ofNodes()).toEqual(
    expect.arrayContaining([
      [broker.name, 2],
      [other.name, 0],
      [third.name, 0],
    ]),
  );
  expect(ofBroker().oneSidedTo).toEqual({ holds: [other.name, third.name], heldBy: [] });
  nowMs += 60_000;
  expect(ofBroker().oneSidedLinks).toBeUndefined();
  release();
  model.close();
});

test("a lasting one-sided link is also found in the records, but links to observers do not count", () => {
  const observer = entryOf("mesh2", "broker", 4);
  node.join({ ...observer, receivedAtMs: nowMs, firstSeenAtMs: nowMs });
  const says = (entry: DirectoryEntry, neighbors: string[]) =>
    node.update({ ...entry, record: { ...entry.record, neighbors }, receivedAtMs: nowMs, firstSeenAtMs: 0 });
  for (const value of [0, 1]) {
    says(broker, [other.id, observer.id]);
    says(other, []);
    model.live.sync();
    expect(ofBroker().oneSidedLinks).toEqual({ value, ageMs: 0 });
    nowMs += LASTING_MS;
  }
});

test("a member that two others suspect is doubted, but those two are not", () => {
  const [third, fourth] = [entryOf("mesh1", "broker", 4), entryOf("mesh1", "broker", 5)];
  for (const entry of [third, fourth]) node.join(entry);
  const says = (observer: number, member: number) =>
    model.live.receivePeerSpan(
      spanOf({
        name: "mesh.peer.suspected",
        attributes: { "mesh.peer.id": idOf(member) },
        resource: { "mesh.node.id": idOf(observer) },
      }),
    );
  says(2, 4);
  says(3, 4);
  says(2, 5);
  expect(facts.collect(0).meshes).toMatchObject([{ mesh: "mesh1", live: 5, doubted: [third.name] }]);
});

test("a dead node that continues to report is cut off, but a single last report does not count", () => {
  node.depart(broker.id, "dead", [other.id], nowMs);
  model.live.sync();
  const report = { activePeers: 3 };
  nowMs += 2_000;
  sendReport(report);
  expect(facts.collect(0).meshes[0]?.cutOff).toEqual([]);
  nowMs += 60_000;
  sendReport(report);
  expect(facts.collect(0).meshes[0]?.cutOff).toEqual([broker.name]);
  nowMs += 200_000;
  expect(facts.collect(0).meshes[0]?.cutOff).toEqual([]);
});

test("a keeper's disk is known without telemetry and without an open page", async () => {
  const office = entryOf("mesh1", "office", 5);
  node.join({ ...office, record: { ...office.record, keeps: ["sales"] }, receivedAtMs: nowMs, firstSeenAtMs: nowMs });
  const ofOffice = () => facts.collect(0).nodes.find(({ id }) => id === office.id)!;
  for (const freeBytes of [5e9, 0]) {
    node.pushStats(statsOf(office, { disk: { freeBytes, sizeBytes: 9e9 } }));
    model.poller.askDue();
    await new Promise(setImmediate);
    expect(ofOffice()).toMatchObject({ diskFreeBytes: { value: freeBytes }, diskSizeBytes: 9e9 });
    nowMs += 60_000;
  }
  nowMs += 150_000;
  expect(ofOffice().diskFreeBytes).toBeUndefined();
});
