/**
 * Tests what the console's API shows about the states of members. This covers the states in the console's own
 * directory, the states that other nodes report, and the entries of the console's event log.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { entryOf, idOf, remoteOf } from "../test/fake-node.js";
import { type Harness, openStream, spanOf, startHarness } from "../test/harness.js";
import type { ClusterSummary, DirectoryView, EventList, NodeDetail, NodeList } from "./schemas/api-types.js";
import * as schemas from "./schemas/schemas.js";

const gateway = entryOf("mesh1", "gateway", 1);
const broker = entryOf("mesh1", "broker", 2);
const remote = entryOf("mesh2", "broker", 3);

let harness: Harness;
beforeEach(async () => {
  harness = await startHarness();
  for (const entry of [gateway, broker, remote]) harness.node.join(entry);
});
afterEach(() => harness.console.close());

const row = async ({ name }: { name: string }) =>
  schemas.NodeDetail.parse(await harness.get<NodeDetail>(`/api/nodes/${name}`));
const cluster = () => harness.get<ClusterSummary>("/api/cluster");
const eventsOf = async (query = "") => {
  const { events } = schemas.EventList.parse(await harness.get<EventList>(`/api/events${query}`));
  return events.map(({ kind, node, by }) => ({ kind, node, by }));
};
/** A span in which `observer` says how it sees `member`. */
const peerSpan = (name: string, observer: { id: string; name: string }, member: { id: string }) => {
  const span = spanOf({ name, node: observer.name, attributes: { "mesh.peer.id": member.id } });
  return { ...span, resource: { ...span.resource, "mesh.node.id": observer.id } };
};

test("a member that the console suspects still counts as live", async () => {
  const sinceMs = performance.now() - 700;
  harness.node.suspect(broker.id, sinceMs);
  const suspected = await row(broker);
  expect(suspected).toMatchObject({ state: "suspected", live: true, accusedBy: [harness.node.name], observers: [] });
  expect(suspected.stateAgeMs).toBeGreaterThanOrEqual(700);
  expect(suspected.stateAgeMs).toBeLessThanOrEqual(performance.now() - sinceMs);
  expect(await cluster()).toMatchObject({
    live: 4,
    meshes: [{ mesh: "mesh1", live: 3, suspected: 1 }, { suspected: 0 }],
  });
  expect((await harness.get<NodeList>("/api/nodes?state=suspected")).nodes.map(({ name }) => name)).toEqual([
    broker.name,
  ]);
  expect((await harness.get<NodeList>("/api/nodes?state=live")).nodes).toHaveLength(4);
  harness.node.refute(broker.id);
  expect(await row(broker)).toMatchObject({ state: "alive", accusedBy: [] });
  expect((await eventsOf()).slice(0, 2)).toEqual([
    { kind: "node.refuted", node: broker.name, by: [harness.node.name] },
    { kind: "node.suspected", node: broker.name, by: [harness.node.name] },
  ]);
});

test("a dead node stays listed with its accusers, does not count as live, and can come back", async () => {
  harness.node.depart(broker.id, "dead", [gateway.id, idOf(99)]);
  expect(await row(broker)).toMatchObject({ state: "dead", live: false, accusedBy: [gateway.name, idOf(99)] });
  expect((await cluster()).live).toBe(3);
  expect(await eventsOf("?limit=1")).toEqual([{ kind: "node.dead", node: broker.name, by: [gateway.name, idOf(99)] }]);
  harness.node.join({ ...broker, record: { ...broker.record, sequence: 2 } });
  expect(await row(broker)).toMatchObject({ state: "alive", live: true, accusedBy: [] });
  const { events } = await harness.get<EventList>("/api/events?limit=1");
  expect(events).toMatchObject([{ kind: "node.joined", message: `${broker.name} is back (it was dead)` }]);
});

test("an update event says what changed, and a new generation is a restart", async () => {
  harness.node.update({ ...broker, record: { ...broker.record, sequence: 2, loadClass: "high" } });
  harness.node.update({ ...broker, record: { ...broker.record, generation: 2 } });
  const { events } = await harness.get<EventList>("/api/events?limit=2");
  expect(events).toMatchObject([
    { kind: "node.restarted", by: [] },
    { kind: "node.updated", message: `${broker.name} updated: load idle → high`, by: [] },
  ]);
});

test("events are filtered by mesh and age", async () => {
  harness.node.depart(remote.id, "left");
  expect(await eventsOf("?mesh=mesh2")).toMatchObject([{ kind: "node.left" }, { kind: "node.joined" }]);
  expect(await eventsOf("?maxAgeMs=60000")).toHaveLength(4);
  await expect.poll(() => eventsOf("?maxAgeMs=1")).toEqual([]);
  expect((await harness.call("/api/events?maxAgeMs=-1")).status).toBe(400);
});

test("a node's last events are kept, however much has happened to other nodes since", async () => {
  harness.node.depart(broker.id, "dead", [gateway.id]);
  for (let sequence = 2; sequence < 1_300; sequence += 1)
    harness.node.update({ ...remote, record: { ...remote.record, generation: sequence } });
  expect((await eventsOf("?limit=1000")).every(({ node }) => node === remote.name)).toBe(true);
  const dead = { kind: "node.dead", node: broker.name, by: [gateway.name] };
  const joined = ({ name }: { name: string }) => ({ kind: "node.joined", node: name, by: [] });
  for (const ref of [broker.name, broker.id, broker.id.slice(0, 20)])
    expect(await eventsOf(`?node=${ref}`)).toEqual([dead, joined(broker)]);
  expect(await eventsOf(`?node=${gateway.name}`)).toEqual([dead, joined(gateway)]);
  expect(await eventsOf(`?node=${broker.name}&limit=1`)).toEqual([dead]);
  expect(await eventsOf(`?node=${broker.name}&mesh=mesh2`)).toEqual([]);
  expect(await eventsOf(`?node=${remote.name}&limit=1000`)).toHaveLength(1_000);
  expect((await harness.call("/api/events?node=mesh9.none.aaaaaa")).status).toBe(404);
  expect((await harness.call("/api/events?node=%20")).status).toBe(400);
  expect(harness.console.sizes().nodeEvents).toBe(2 + 2 + 10);
});

test("a node's directory shows its own view of the members, and a member's row shows views that differ", async () => {
  const accuser = { id: gateway.id, name: gateway.name };
  harness.node.directories.set(gateway.id, [
    { ...remoteOf(broker), state: "suspected", stateAgeMs: 900 },
    remoteOf(harness.node.own),
    { ...remoteOf(remote), state: "dead", stateAgeMs: 60_000, by: [accuser, { id: broker.id }, { id: idOf(77) }] },
  ]);
  const asked = schemas.DirectoryView.parse(await harness.get<DirectoryView>(`/api/directory?as=${gateway.name}`));
  expect(asked.entries).toMatchObject([
    { name: broker.name, state: "suspected", stateAgeMs: 900, accusedBy: [] },
    { name: harness.node.name, state: "alive", stateAgeMs: null },
  ]);
  expect(asked.departed).toMatchObject([
    { name: remote.name, state: "dead", stateAgeMs: 60_000, accusedBy: [gateway.name, broker.name, idOf(77)] },
  ]);
  expect(await row(broker)).toMatchObject({
    state: "alive",
    live: true,
    agreeing: 0,
    observers: [{ observer: gateway.name, state: "suspected" }],
  });
  // The console now suspects the broker too, so it agrees with the gateway.
  harness.node.suspect(broker.id);
  expect(await row(broker)).toMatchObject({ state: "suspected", observers: [], agreeing: 1 });
  expect(await row(remote)).toMatchObject({ state: "alive", observers: [{ observer: gateway.name, state: "dead" }] });
  // The gateway leaves, so its reports about other members no longer count.
  harness.node.depart(gateway.id, "left");
  expect(await row(remote)).toMatchObject({ observers: [] });
});

test("the console's own directory lists departed nodes", async () => {
  harness.node.suspect(gateway.id);
  harness.node.depart(broker.id, "dead", [gateway.id], performance.now() - 1_000);
  const own = schemas.DirectoryView.parse(await harness.get<DirectoryView>("/api/directory"));
  expect(Object.fromEntries(own.entries.map(({ name, state }) => [name, state]))).toEqual({
    [gateway.name]: "suspected",
    [remote.name]: "alive",
  });
  expect(own.departed).toMatchObject([{ name: broker.name, state: "dead", accusedBy: [gateway.name] }]);
  expect(own.departed[0]?.stateAgeMs).toBeGreaterThanOrEqual(1_000);
});

test("a suspicion in a node's span becomes its view and an event, but does not change the member's state", async () => {
  await harness.sendSpans([peerSpan("mesh.peer.suspected", gateway, broker)]);
  expect(await row(broker)).toMatchObject({
    state: "alive",
    live: true,
    observers: [{ observer: gateway.name, state: "suspected" }],
  });
  // None of these spans adds an entry to the console's event log. The first repeats a suspicion, and the second reports
  // a death. The third comes from the console itself, and the fourth from an unknown node. In the fifth, a node
  // suspects itself. The last names no peer.
  await harness.sendSpans([
    peerSpan("mesh.peer.suspected", gateway, broker),
    peerSpan("mesh.peer.dead", gateway, remote),
    peerSpan("mesh.peer.suspected", harness.node, broker),
    peerSpan("mesh.peer.suspected", { id: idOf(55), name: "mesh1.broker.nobody" }, broker),
    peerSpan("mesh.peer.suspected", gateway, gateway),
    spanOf({ name: "mesh.peer.suspected" }),
  ]);
  expect(await row(remote)).toMatchObject({ state: "alive", observers: [{ observer: gateway.name, state: "dead" }] });
  expect((await eventsOf()).filter(({ kind }) => kind !== "node.joined")).toEqual([
    { kind: "node.suspected", node: broker.name, by: [gateway.name] },
  ]);
  await harness.sendSpans([peerSpan("mesh.peer.refuted", gateway, broker)]);
  expect(await row(broker)).toMatchObject({ observers: [], agreeing: 1 });
  expect(await eventsOf("?limit=1")).toEqual([{ kind: "node.refuted", node: broker.name, by: [gateway.name] }]);
});

test("views of a node from before its restart no longer count", async () => {
  await harness.sendSpans([peerSpan("mesh.peer.suspected", gateway, broker)]);
  harness.node.update({ ...broker, record: { ...broker.record, generation: 2 } });
  expect(await row(broker)).toMatchObject({ observers: [], agreeing: 0 });
});

test("the stream carries states and events, including views of other nodes", async () => {
  const stream = await openStream(harness);
  await stream.next();
  await harness.sendSpans([peerSpan("mesh.peer.suspected", gateway, broker)]);
  const told = await stream.until(({ data }) => data.events !== undefined);
  expect(schemas.Delta.parse(told.data)).toMatchObject({
    nodes: [{ name: broker.name, observers: [{ observer: gateway.name }] }],
    events: [{ kind: "node.suspected", by: [gateway.name] }],
  });
  harness.node.depart(broker.id, "dead", [gateway.id, remote.id]);
  const dead = await stream.until(({ data }) => data.events !== undefined);
  expect(dead.data.nodes).toMatchObject([{ state: "dead", accusedBy: [gateway.name, remote.name] }]);
  stream.close();
});

test("a stream with only=events holds only events, and makes no node send figures", async () => {
  const stream = await openStream(harness, undefined, "?only=events");
  const first = (await stream.next())!;
  expect(first.event).toBe("snapshot");
  expect(Object.keys(schemas.EventSnapshot.strict().parse(first.data))).toEqual(["seq", "atMs", "events"]);
  expect(harness.node.watchers).toBe(0);
  harness.node.suspect(broker.id);
  const next = await stream.until(({ event }) => event === "delta");
  expect(Object.keys(next.data).sort()).toEqual(["atMs", "events", "from", "seq"]);
  expect(next.data.events).toMatchObject([{ kind: "node.suspected" }]);
  stream.close();
  harness.node.refute(broker.id);
  const resumed = await openStream(harness, next.id, "?only=events");
  expect((await resumed.next())?.data.events).toMatchObject([{ kind: "node.refuted" }]);
  expect(harness.node.watchers).toBe(0);
  resumed.close();
  expect((await harness.call("/api/stream?only=nodes")).status).toBe(400);
});

test("the events of a node that died before the console's last start are found by its name", async () => {
  const journal = { directory: mkdtempSync(join(tmpdir(), "meshwork-events-")) };
  try {
    const before = await startHarness({ journal });
    before.node.join(broker);
    before.node.depart(broker.id, "dead", [gateway.id]);
    await before.get("/api/events");
    await before.console.close();
    const after = await startHarness({ journal });
    for (const ref of [broker.name, broker.name.slice(0, -2)]) {
      const { events } = await after.get<EventList>(`/api/events?node=${ref}&maxAgeMs=3600000`);
      expect(events.map(({ kind }) => kind)).toEqual(["node.dead", "node.joined"]);
    }
    expect((await after.call("/api/events?node=mesh9.none.aaaaaa")).status).toBe(404);
    await after.console.close();
  } finally {
    rmSync(journal.directory, { recursive: true, force: true });
  }
});
