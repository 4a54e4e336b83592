/** Tests which departures count as deaths, which nodes are named as their reporters, and how long their alerts last. */
import { beforeEach, expect, test } from "vitest";
import { entryOf, FakeNode } from "../../test/fake-node.js";
import { FakeSupervisor, processOf } from "../../test/fake-supervisor.js";
import { judge } from "../alerts/rules.js";
import { deathsOf } from "../live/deaths.js";
import { ConsoleModel } from "../model/model.js";
import { FactsCollector } from "./facts-collector.js";

const [broker, gateway, witness] = [2, 3, 4].map((seed) => entryOf("mesh1", "broker", seed)) as [Entry, Entry, Entry];
type Entry = ReturnType<typeof entryOf>;

let nowMs: number;
let node: FakeNode;
let model: ConsoleModel;
let supervisor: FakeSupervisor;
beforeEach(() => {
  nowMs = 10_000;
  node = new FakeNode([broker, gateway, witness]);
  supervisor = new FakeSupervisor();
  model = new ConsoleModel({
    node: node.asNode,
    supervisor,
    demo: undefined,
    clock: { nowMs: () => nowMs, wallMs: () => nowMs },
  });
});

const deaths = () => {
  model.live.sync();
  return deathsOf(model.live, node.asNode, nowMs);
};

test("a death is reported with its age and its signers, until the node is back", () => {
  node.depart(broker.id, "dead", [witness.id, node.id], nowMs);
  nowMs += 4_000;
  const by = [witness.name, node.name];
  expect(deaths()).toEqual([{ id: broker.id, name: broker.name, mesh: "mesh1", forMs: 4_000, isDeclared: true, by }]);
  node.join(broker);
  expect(deaths()).toEqual([]);
});

test("the alert of a death ends as soon as the node is back", () => {
  const facts = new FactsCollector(model);
  const alerts = () => {
    model.live.sync();
    model.alerts.apply(judge(facts.collect(0)));
    return model.alerts.views().map(({ code, node, state, resolution }) => [code, node, state, resolution]);
  };
  expect(alerts()).toEqual([]);
  node.depart(broker.id, "dead", [witness.id], nowMs);
  nowMs += 4_000;
  expect(alerts()).toEqual([["M012", broker.name, "open", null]]);
  node.join(broker);
  expect(alerts()).toEqual([["M012", broker.name, "resolved", "cleared"]]);
});

const processesAre = async (...processes: Parameters<typeof processOf>[0][]) => {
  supervisor.processes = processes.map(processOf);
  await model.live.processes();
};

test("a console that has just started learns from the launcher which nodes have died", async () => {
  node.entries = [];
  const exited = { state: "exited", pid: undefined } as const;
  await processesAre(
    { ...exited, slot: "n1", id: broker.id, name: broker.name, exit: { code: null, signal: "SIGKILL" } },
    { ...exited, slot: "n2", id: gateway.id, name: gateway.name, state: "stopped" },
  );
  expect(deaths()).toMatchObject([{ name: broker.name, process: "ended by SIGKILL" }]);
});

test("a killed node is dead as soon as the launcher says so, and the sentence names the signal", async () => {
  const [id, name] = [broker.id, broker.name];
  await processesAre({ id, name });
  expect(model.health()).toMatchObject({ state: "good", text: "All 3 nodes are well" });
  await processesAre({ id, name, state: "exited", pid: undefined, exit: { code: null, signal: "SIGKILL" } });
  const killed = { state: "bad", text: "1 of 3 nodes died: process ended by SIGKILL", names: [name] };
  expect(model.health()).toMatchObject(killed);
  node.suspect(id);
  expect(model.health()).toMatchObject(killed);
  node.depart(id, "dead", [witness.id], nowMs);
  expect(model.health()).toMatchObject(killed);
  node.join(broker);
  await processesAre({ id, name });
  expect(model.health()).toMatchObject({ state: "good", text: "All 3 nodes are well" });
});

test("a death that somebody has dismissed leaves the sentence", () => {
  const facts = new FactsCollector(model);
  node.depart(broker.id, "dead", [witness.id], nowMs);
  nowMs += 4_000;
  model.live.sync();
  model.alerts.apply(judge(facts.collect(0)));
  expect(model.health()).toMatchObject({ state: "bad", text: "1 of 3 nodes died" });
  model.alerts.dismiss(model.alerts.views()[0]!.id);
  expect(model.health()).toMatchObject({ state: "good", text: "All 2 nodes are well" });
});

test("a node that left has not died, but one whose record ran out has", () => {
  node.depart(broker.id, "left", [], nowMs);
  node.depart(gateway.id, "expired", [], nowMs);
  expect(deaths()).toMatchObject([{ name: gateway.name, isDeclared: false, by: [node.name] }]);
});

test("a member that a full directory dropped has not died", () => {
  node.entries = [gateway, witness];
  expect(deaths()).toEqual([]);
  expect(model.live.rowOf(broker.id)?.state).toBe("expired");
});

test("of many deaths only the newest count", () => {
  const all = Array.from({ length: 100 }, (_, at) => entryOf("mesh1", "broker", 300 + at));
  for (const entry of all) node.join(entry);
  model.live.sync();
  for (const [at, entry] of all.entries()) node.depart(entry.id, "dead", [], nowMs + at);
  expect(deaths().map(({ name }) => name)).toEqual(
    all
      .slice(-64)
      .reverse()
      .map(({ name }) => name),
  );
});
