import { ClientReader } from "@meshwork/events";
import { damageText, replace, textsOf } from "@meshwork/events/testing";
import { expect, onTestFinished, test } from "vitest";
import { Devices } from "./devices.js";
import { HttpPorts, type HttpRequest } from "./http-port.js";
import { runHubs } from "./run-hubs.js";
import { HubWorld } from "./world.js";

test.each([
  ["confirm-only-what-was-sent", 5, "http/skipped"],
  ["recall-keys", 3, "http/stored-twice"],
  ["absent-only-if-certain", 3, "http/wrong-receipt"],
  ["kept-only-at-keeper", 5, "http/wrong-receipt"],
  ["send-each-change", 3, "http/wrong-table"],
] as const)("without the rule %s, seed %i shows %s", async (omit, seed, verdict) => {
  // Run no MQTT devices, so that a change of the hub does not change what these seeds do.
  for (const name of ["onStart", "step", "finish"] as const)
    onTestFinished(replace(Devices, name, () => async () => {}));
  const plan = { hasHttp: true, faults: ["crash"], damages: [], faultChance: 0.4 } as const;
  const { findings } = await runHubs({ seed, omit, plan });
  expect(findings.map((finding) => finding.verdict)).toContain(verdict);
  expect((await runHubs({ seed, plan })).failure).toBeUndefined();
});

/** Runs a test with the keepers `hub1` and `hub2`, the member `node1` and the leaf `leaf1`, which all serve HTTP. */
async function withPorts(body: (world: HubWorld, ports: HttpPorts) => Promise<void>): Promise<void> {
  const world = new HubWorld(1, false, { hasHttp: true, hubs: 2 });
  const ports = new HttpPorts(world, world.random);
  world.addMachine("leaf1", { leaf: {} });
  world.phase = "healed";
  world.workloads.push({ onStart: (node) => ports.open(node), step: () => {}, finish: async () => {} });
  for (const machine of world.mesh.machines) world.start(machine);
  const testing = world.mesh.sleep(10_000).then(() => body(world, ports));
  await world.mesh.clock.runUntil(testing, 600_000);
  expect([world.findings, world.mesh.uncaught]).toEqual([[], []]);
}

async function statusOf(ports: HttpPorts, machine: string, request: HttpRequest): Promise<number | undefined> {
  const connection = ports.send(machine, request);
  await connection.body();
  return connection.status;
}

const FROM_NOW: HttpRequest = { method: "GET", url: "/topics/sales?reader=billing&last=0&live=0" };
const order = (key: string, ...lines: string[]): HttpRequest => ({
  method: "POST",
  url: "/topics/sales?copies=1",
  headers: { "idempotency-key": key, "content-type": "application/x-ndjson" },
  body: lines.join("\n"),
});

test("a new reader can begin with last=0 at a leaf", () =>
  withPorts(async (_, ports) => {
    await statusOf(ports, "hub1", order("first", '"old"'));
    expect(await ports.send("leaf1", FROM_NOW).body()).toBe("");
    await statusOf(ports, "node1", order("second", '"new"'));
    expect(await ports.send("leaf1", FROM_NOW).body()).toContain("new");
  }));

test("a reader with last=0 keeps its backlog at a new node while one of two keepers does not answer", () =>
  withPorts(async ({ mesh }, ports) => {
    await statusOf(ports, "hub1", FROM_NOW);
    await statusOf(ports, "node1", order("first", '"backlog"'));
    const [node, keeper] = [mesh.machine("node1").node!, mesh.machine("hub2").node!];
    mesh.setLatency(node, keeper, 20_000);
    const status = await statusOf(ports, "node1", FROM_NOW);
    expect(await ports.send("hub1", FROM_NOW).body()).toContain("backlog");
    expect(status).toBe(504);
  }));

async function warningsOf(ports: HttpPorts, machine: string, request: HttpRequest): Promise<readonly string[]> {
  const connection = ports.send(machine, request);
  await connection.body();
  expect(connection.status).toBeLessThan(300);
  return connection.warnings;
}

test.each(["hub1", "node1", "leaf1"])("each keeper knows a reader as soon as it has begun at %s", (machine) =>
  withPorts(async ({ mesh }, ports) => {
    mesh.setLatency(mesh.machine(machine).node!, mesh.machine("hub2").node!, 60);
    expect(await warningsOf(ports, machine, FROM_NOW)).toEqual(["new-reader"]);
    mesh.split("hub2");
    await mesh.sleep(60_000);
    expect(await warningsOf(ports, "hub2", FROM_NOW)).toEqual([]);
  }),
);

test("a reader is warned while a keeper lacks its cursor, and when it begins anew", () =>
  withPorts(async ({ mesh }, ports) => {
    const starting = warningsOf(ports, "hub1", FROM_NOW);
    const spread = replace(ClientReader, "confirm", (confirm) => (position) => {
      mesh.split("hub1");
      return confirm(position);
    });
    expect(await starting.finally(spread)).toEqual(["new-reader", "cursor-not-copied"]);
    await mesh.sleep(60_000);
    expect(await warningsOf(ports, "hub2", FROM_NOW)).toEqual(["new-reader"]);
  }));

test("a reader that has begun anew gets its backlog when the only keeper with its cursor is back", () =>
  withPorts(async ({ mesh }, ports) => {
    mesh.split("hub1");
    await mesh.sleep(60_000);
    await warningsOf(ports, "hub1", FROM_NOW);
    await statusOf(ports, "hub2", order("first", '"backlog"'));
    expect(await warningsOf(ports, "leaf1", FROM_NOW)).toEqual(["new-reader"]);
    expect(await ports.send("node1", FROM_NOW).body()).toBe("");
    mesh.heal();
    await mesh.sleep(60_000);
    for (const machine of ["leaf1", "node1", "hub1"])
      expect(await ports.send(machine, FROM_NOW).body()).toContain("backlog");
  }));

test.each(["hub1", "hub2"])("a node waits at most 10 s for a cursor while the keeper %s is frozen", (keeper) =>
  withPorts(async (world, ports) => {
    const { mesh, nowMs } = world;
    mesh.setLatency(mesh.machine("node1").node!, mesh.machine(keeper).node!, 20_000);
    expect(await statusOf(ports, "node1", FROM_NOW)).toBe(504);
    expect(world.nowMs - nowMs).toBeLessThan(10_500);
  }),
);

test("a browser is warned if its stream begins by the clock, with an event only if it asks for one", () =>
  withPorts(async ({ mesh }, ports) => {
    const open = async (query: string) => {
      const headers = { accept: "text/event-stream" };
      const connection = ports.send("node1", { method: "GET", url: `/topics/sales?last=0${query}`, headers });
      const text = `${await connection.next()}${await connection.next()}`;
      connection.leave();
      return [connection.warnings, text.replace(/^id: .*/, "")];
    };
    expect(await open("&warnings=1")).toEqual([[], "\n\n"]);
    mesh.split("node1");
    expect(await open("")).toEqual([["start-by-clock"], "\n\n"]);
    expect(await open("&warnings=1")).toEqual([["start-by-clock"], "\nevent: warning\ndata: start-by-clock\n\n"]);
  }));

test("a node that has lost an event warns that it may store a repeat again, also after a second restart", () =>
  withPorts(async ({ mesh }, ports) => {
    expect(await warningsOf(ports, "node1", order("first", '"tea"'))).toEqual([]);
    await statusOf(ports, "node1", order("second", '"cake"'));
    await damageText(mesh, "node1", "sales", "tea");
    for (let crashes = 0; crashes < 2; crashes++) {
      mesh.machine("node1").node!.crash();
      await mesh.sleep(30_000);
      expect(await warningsOf(ports, "node1", order("first", '"tea"'))).toEqual(["keys-lost"]);
    }
  }));

test("a confirmation on a full disk gets 507", () =>
  withPorts(async ({ mesh }, ports) => {
    await statusOf(ports, "node1", order("first", "1"));
    const line = await ports.send("node1", { method: "GET", url: "/topics/sales?reader=billing&live=0" }).body();
    mesh.machine("node1").drive.setFull(true);
    const confirmation = { method: "PUT", url: "/topics/sales/readers/billing", body: line! } as const;
    expect(await statusOf(ports, "node1", confirmation)).toBe(507);
  }));

test("a node that cannot read its log refuses idempotency keys until it knows the earlier ones again", () =>
  withPorts(async ({ mesh }, ports) => {
    const { drive, node } = mesh.machine("node1");
    await statusOf(ports, "node1", order("first", "1"));
    drive.setFailingReads((path) => path.endsWith(".log"));
    node!.crash();
    await mesh.sleep(10_000);
    expect(await statusOf(ports, "node1", order("first", "1"))).toBe(507);
    drive.setFailingReads(false);
    await mesh.until(async () => (await statusOf(ports, "node1", order("first", "1")))! < 300);
    expect(await textsOf(mesh.machine("node1").node!, "sales")).toEqual(["1"]);
  }));

test("a repeated request stores nothing twice if the node has lost only its first line", () =>
  withPorts(async ({ mesh }, ports) => {
    await statusOf(ports, "node1", order("first", '"tea"'));
    await statusOf(ports, "node1", order("first", '"tea"', '"cake"'));
    await damageText(mesh, "node1", "sales", "tea");
    mesh.machine("node1").node!.crash();
    await mesh.sleep(10_000);
    expect(await statusOf(ports, "node1", order("first", '"tea"', '"other"'))).toBe(422);
    await statusOf(ports, "node1", order("first", '"tea"', '"cake"', '"milk"'));
    expect(await textsOf(mesh.machine("node1").node!, "sales")).toEqual(['"tea"', '"cake"', '"milk"']);
  }));

test("an export fails while an unreadable log may hide the node's own events, also after a second crash", () =>
  withPorts(async ({ mesh }, ports) => {
    const machine = mesh.machine("hub1");
    mesh.split("hub1");
    await statusOf(ports, "hub1", { ...order("first", "1"), url: "/topics/sales" });
    machine.drive.setFailingReads((path) => path.endsWith(".log"));
    for (let crashes = 0; crashes < 2; crashes++) {
      machine.node!.crash();
      await mesh.until(() => machine.isRunning);
      await mesh.sleep(300);
    }
    mesh.heal();
    expect(await statusOf(ports, "hub1", { method: "GET", url: "/topics/sales?live=0" })).toBe(507);
    expect(await statusOf(ports, "hub1", order("first", "1"))).toBe(507);
  }));

const manyLines = (count: number, query: string): HttpRequest => ({
  method: "POST",
  url: `/topics/sales?${query}`,
  headers: { "content-type": "application/x-ndjson" },
  body: Array.from({ length: count }, (_, at) => `"${at} ${"x".repeat(20_000)}"`).join("\n"),
});

test("a request with many lines gets its copies while the keeper confirms an earlier backlog", () =>
  withPorts(async ({ mesh }, ports) => {
    const node = mesh.machine("node1").node!;
    await node.append("sales", "first", { copies: 2 });
    for (const name of ["hub1", "hub2"]) mesh.setLatency(node, mesh.machine(name).node!, 2_000);
    await node.appendAll("sales", Array(40).fill(Buffer.from(mesh.random.bytes(100_000))));
    expect(await statusOf(ports, "node1", manyLines(3, "copies=1"))).toBe(201);
  }));

test("all lines are stored once and in order if their copies time out", () =>
  withPorts(async ({ mesh }, ports) => {
    mesh.split("node1");
    expect(await statusOf(ports, "node1", manyLines(120, "copies=1&timeout=1ms"))).toBe(202);
    const texts = await textsOf(mesh.machine("node1").node!, "sales", { from: "disk" });
    expect(texts.map((text) => Number.parseInt(text.slice(1), 10))).toEqual([...Array(120).keys()]);
  }));
