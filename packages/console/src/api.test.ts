import { mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createTelemetry } from "@meshwork/telemetry";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { FakeChaos } from "../test/fake-chaos.js";
import { entryOf, remoteOf, statsOf } from "../test/fake-node.js";
import { processOf } from "../test/fake-supervisor.js";
import { HANG_LIMIT_MS, type Harness, startHarness } from "../test/harness.js";
import type {
  ActionResult,
  ClusterSummary,
  Convergence,
  DirectoryView,
  EventList,
  HistoryState,
  LinkList,
  NodeDetail,
  NodeList,
  SendResult,
} from "./schemas/api-types.js";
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

test("a node's row combines three sources, and unknown fields are null", async () => {
  const views = { mesh1: [broker.id] };
  const reportedFromMs = performance.now();
  harness.node.statsById.set(gateway.id, statsOf(gateway, { activeViews: views }));
  const { nodes } = schemas.NodeList.parse(await harness.get<NodeList>("/api/nodes"));
  expect(nodes.map((node) => node.name).sort()).toEqual(
    [gateway.name, broker.name, remote.name, harness.node.name].sort(),
  );
  const known = nodes.find((node) => node.name === gateway.name)!;
  expect(known).toMatchObject({
    state: "alive",
    live: true,
    accusedBy: [],
    observers: [],
    agreeing: 0,
    location: "127.0.0.1:1",
    cpuUsedCores: 0.01,
    framesSentPerMinute: 60,
    uptimeMs: 5_000,
    activeViews: { mesh1: [{ id: broker.id, name: broker.name }] },
    process: { pid: 4242, supervised: false, state: null },
    frames: { message: { sent: 1_000, received: 1_000 } },
  });
  expect(known.statsAgeMs).toBeLessThanOrEqual(Math.ceil(performance.now() - reportedFromMs));
  const unknown = nodes.find((node) => node.name === broker.name)!;
  expect(unknown).toMatchObject({
    statsAgeMs: null,
    cpuUsedCores: null,
    framesSent: null,
    activeViews: null,
    process: null,
    boot: null,
    cpuBudgetCores: 2,
  });
  const mesh2 = await harness.get<NodeList>("/api/nodes?mesh=mesh2&type=broker&state=live");
  expect(mesh2.nodes.map((node) => node.name)).toEqual([remote.name]);
  expect((await harness.call("/api/nodes?colour=blue")).status).toBe(400);
});

test("CPU and RAM of a shared process are not shown as the node's own", async () => {
  const { cpuUsedCores, ramUsedBytes, ...stats } = statsOf(gateway);
  const process = { pid: 5, shared: true, cpuUsedCores: 0.2, rssBytes: 9e7 };
  harness.node.statsById.set(gateway.id, { ...stats, process });
  const node = await harness.get<NodeDetail>(`/api/nodes/${gateway.name}`);
  expect(node).toMatchObject({ cpuUsedCores: null, ramUsedBytes: null, process: { shared: true, cpuUsedCores: 0.2 } });
});

test("a node is found by name, id or unique prefix", async () => {
  for (const ref of [gateway.name, gateway.id, "mesh1.gat"]) {
    const node = schemas.NodeDetail.parse(await harness.get(`/api/nodes/${ref}`));
    expect(node.name).toBe(gateway.name);
  }
  const ambiguous = await harness.call("/api/nodes/mesh1");
  expect([ambiguous.status, (await ambiguous.json()).code]).toEqual([409, "MESH_E_AMBIGUOUS_NAME"]);
  // If a name prefix matches one live node and one departed node, it selects the live node.
  harness.node.join(entryOf("mesh1", "gateway", 7));
  expect((await harness.call("/api/nodes/mesh1.gat")).status).toBe(409);
  harness.node.depart(entryOf("mesh1", "gateway", 7).id, "expired");
  expect((await harness.get<NodeDetail>("/api/nodes/mesh1.gat")).name).toBe(gateway.name);
  const unknown = await harness.call("/api/nodes/mesh9.x.aaaaaa");
  expect([unknown.status, (await unknown.json()).code]).toEqual([404, "MESH_E_UNKNOWN_NAME"]);
  for (const path of ["nodes", "boot"]) {
    const elsewhere = await harness.call(`/api/${path}/lima.broker.239dc9`);
    expect((await elsewhere.json()).message).toContain("does not observe the mesh lima");
  }
  for (const bad of ["..%2f..%2fetc", "%00", "A", "x".repeat(300)])
    expect((await harness.call(`/api/nodes/${bad}`)).status).toBe(400);
});

test("links say what each end reports", async () => {
  harness.node.statsById.set(gateway.id, statsOf(gateway, { activeViews: { mesh1: [broker.id] } }));
  const before = schemas.LinkList.parse(await harness.get<LinkList>("/api/links"));
  expect(before.links).toMatchObject([
    { mesh: "mesh1", a: gateway.id, b: broker.id, aName: gateway.name, aReports: true, bReports: null },
  ]);
  harness.node.pushStats(statsOf(broker, { activeViews: { mesh1: [] } }));
  await expect
    .poll(async () => (await harness.get<LinkList>("/api/links")).links)
    .toMatchObject([{ aReports: true, bReports: false }]);
  harness.node.pushStats(statsOf(gateway, { activeViews: { mesh1: [] } }));
  await expect.poll(async () => (await harness.get<LinkList>("/api/links")).links).toEqual([]);
});

test("nodes and links say whether their path is direct or relayed, as far as it is known", async () => {
  const url = "http://gateway.test:3340/";
  const [relay, direct] = [
    { kind: "relay", address: url } as const,
    { kind: "direct", address: "192.0.2.1:1" } as const,
  ];
  const far = entryOf("mesh1", "far", 9);
  harness.node.join({ ...far, record: { ...far.record, relayUrl: url } });
  harness.node.paths.set(far.id, relay).set(broker.id, direct);
  const nodeOf = (name: string) => harness.get<NodeDetail>(`/api/nodes/${name}`);
  expect(await nodeOf(far.name)).toMatchObject({ path: relay, homeRelay: url });
  expect(await nodeOf(broker.name)).toMatchObject({ path: direct, homeRelay: null });
  expect(await nodeOf(gateway.name)).toMatchObject({ path: null });

  const paths = async () => {
    const { links } = schemas.LinkList.parse(await harness.get<LinkList>("/api/links"));
    return Object.fromEntries(links.map(({ bName, path }) => [bName, path]));
  };
  const activeViews = { mesh1: [broker.id, far.id] };
  harness.node.pushStats(statsOf(gateway, { activeViews }));
  await expect.poll(paths).toEqual({ [broker.name]: null, [far.name]: null });
  harness.node.pushStats(statsOf(gateway, { activeViews, relayedLinks: { [far.id]: url } }));
  await expect.poll(paths).toEqual({ [broker.name]: { kind: "direct", address: null }, [far.name]: relay });
  harness.node.pushStats(statsOf(gateway, { activeViews, relayedLinks: { [far.id]: "javascript:alert()" } }));
  await expect.poll(async () => (await paths())[far.name]).toEqual({ kind: "direct", address: null });
});

test("the console subscribes to stats only while a client watches, and until it closes", async () => {
  expect(harness.node.watchers).toBe(0);
  await harness.get("/api/nodes");
  expect(harness.node.watchers).toBe(3);
  harness.node.depart(remote.id, "left");
  await expect.poll(() => harness.node.watchers).toBe(2);
  await harness.console.close();
  await expect.poll(() => harness.node.watchers).toBe(0);
  expect([harness.node.listeners, harness.supervisor.listeners]).toEqual([0, 0]);
});

test("a node that leaves or expires stays listed as departed and causes an event", async () => {
  harness.node.depart(broker.id, "left");
  harness.node.depart(remote.id, "expired");
  const { nodes } = await harness.get<NodeList>("/api/nodes");
  const state = (name: string) => nodes.find((node) => node.name === name)?.state;
  expect([state(gateway.name), state(broker.name), state(remote.name)]).toEqual(["alive", "left", "expired"]);
  const { events } = schemas.EventList.parse(await harness.get<EventList>("/api/events"));
  expect(events.slice(0, 2).map((event) => [event.kind, event.node, event.severity])).toEqual([
    ["node.expired", remote.name, "warn"],
    ["node.left", broker.name, "info"],
  ]);
  const cluster = schemas.ClusterSummary.parse(await harness.get<ClusterSummary>("/api/cluster"));
  expect(cluster).toMatchObject({
    live: 2,
    meshes: [{ mesh: "mesh1", live: 2, suspected: 0, byType: { console: 1, gateway: 1 } }],
  });
});

test("supervised processes are shown as starting, exited, or with their node", async () => {
  harness.supervisor.processes = [
    processOf({ slot: "n1-00000000", id: broker.id, name: broker.name, bootMs: 200 }),
    processOf({ slot: "n2-00000000", state: "booting", pid: 200 }),
    processOf({ slot: "n3-00000000", state: "exited", pid: undefined, exit: { code: 1, signal: null } }),
  ];
  harness.supervisor.changed();
  await vi.waitFor(async () => {
    const { nodes } = await harness.get<NodeList>("/api/nodes");
    const row = (key: string) => nodes.find((node) => node.key === key);
    expect(row(broker.id)).toMatchObject({
      state: "alive",
      bootMs: 200,
      boot: { state: "ready", durationMs: null },
      process: { supervised: true, state: "ready", pid: 100 },
    });
    expect(row("process:n2-00000000")).toMatchObject({
      state: "starting",
      name: null,
      id: null,
      boot: { state: "running" },
    });
    expect(row("process:n3-00000000")).toMatchObject({
      state: "exited",
      boot: { state: "failed", message: "exited with code 1" },
    });
  }, HANG_LIMIT_MS);
  // A starting process is listed in a provisional row. Once the process reports its node's id, that row is replaced by
  // the node's row.
  const grown = entryOf("mesh1", "broker", 9);
  harness.supervisor.processes = [processOf({ slot: "n2-00000000", id: grown.id, name: grown.name })];
  harness.supervisor.changed();
  await vi.waitFor(async () => {
    const { nodes } = await harness.get<NodeList>("/api/nodes");
    expect(nodes.find((node) => node.id === grown.id)).toMatchObject({ state: "starting", name: grown.name });
    expect(nodes.some((node) => node.key === "process:n2-00000000")).toBe(false);
  }, HANG_LIMIT_MS);
  harness.supervisor.down = true;
  harness.supervisor.changed();
  await expect.poll(async () => (await harness.get<ClusterSummary>("/api/cluster")).supervised).toBeNull();
});

test("in a mesh that the console does not watch, a node is alive as soon as its process is ready", async () => {
  const { id, name } = entryOf("mesh7", "broker", 7);
  const listed = async (state: string) => {
    harness.supervisor.processes = [processOf({ mesh: "mesh7", id, name, state })];
    harness.supervisor.changed();
    return (await harness.get<NodeDetail>(`/api/nodes/${id}`)).state;
  };
  await expect.poll(() => listed("booting")).toBe("starting");
  await expect.poll(() => listed("ready")).toBe("alive");
  expect(await harness.get<NodeDetail>(`/api/nodes/${id}`)).toMatchObject({ live: false, process: { state: "ready" } });
  expect((await harness.get<ClusterSummary>("/api/cluster")).meshes.map(({ mesh }) => mesh)).not.toContain("mesh7");
  expect(await (await harness.call("/metrics")).text()).toContain('{mesh="mesh7",type="broker",state="alive"} 1');
  const past = await harness.get<HistoryState>(`/api/history/state?at=${Date.now() + 60_000}`);
  expect(past.members.find((member) => member.id === id)?.state).toBe("alive");
  await expect.poll(() => listed("exited")).toBe("exited");
});

test("the console asks a node over the mesh for its own directory", async () => {
  harness.node.directories.set(gateway.id, [remoteOf(broker)]);
  const asked = schemas.DirectoryView.parse(await harness.get<DirectoryView>("/api/directory?as=mesh1.gate"));
  expect(asked).toMatchObject({ as: gateway.name, asked: true });
  expect(asked.entries).toMatchObject([{ name: broker.name, idPrefix: "000002", location: "127.0.0.1:2", ageMs: 5 }]);
  const own = await harness.get<DirectoryView>("/api/directory");
  expect([own.asked, own.as, own.entries.length]).toEqual([false, harness.node.name, 3]);
  const silent = await harness.call(`/api/directory?as=${broker.name}`);
  expect([silent.status, (await silent.json()).code]).toEqual([504, "MESH_E_TIMEOUT"]);
  expect((await harness.call("/api/directory?as=mesh7.none.aaaaaa")).status).toBe(404);
  // The console can query a node that its own directory does not list, as happens for meshes that it calls but does not
  // observe.
  harness.node.directories.set("shop.broker.aaaaaa", [remoteOf(broker)]);
  const elsewhere = await harness.get<DirectoryView>("/api/directory?as=shop.broker.aaaaaa");
  expect(elsewhere).toMatchObject({ as: "shop.broker.aaaaaa", entries: [{ name: broker.name }] });
});

test("a spawn request is validated strictly and passed to the supervisor", async () => {
  const bad: unknown[] = [
    {},
    { mesh: "mesh1" },
    { mesh: "../x", type: "broker" },
    { mesh: "Mesh", type: "broker" },
    { mesh: "mesh1", type: "broker", count: 0 },
    { mesh: "mesh1", type: "broker", count: 51 },
    { mesh: "mesh1", type: "broker", count: 1.5 },
    { mesh: "mesh1", type: "broker", cpuBudgetCores: -1 },
    { mesh: "mesh1", type: "broker", ramBudgetBytes: 0.5 },
    { mesh: "mesh1", type: "broker", env: { PATH: "/" } },
    [],
    "x",
    null,
  ];
  for (const body of bad) {
    const response = await harness.post("/api/nodes", body);
    expect([body, response.status, (await response.json()).code]).toEqual([body, 400, "MESH_E_INVALID_INPUT"]);
  }
  expect((await harness.post("/api/nodes")).status).toBe(400);
  expect(harness.supervisor.orders).toEqual([]);
  const made = await harness.post("/api/nodes", { mesh: "mesh1", type: "broker", count: 2, cpuBudgetCores: 1.5 });
  expect(made.status).toBe(201);
  expect(schemas.SpawnResult.parse(await made.json()).spawned).toHaveLength(1);
  expect(harness.supervisor.orders).toEqual([{ mesh: "mesh1", type: "broker", count: 2, cpuBudgetCores: 1.5 }]);
  const full = await harness.post("/api/nodes", { mesh: "mesh1", type: "broker", count: 11 });
  expect([full.status, (await full.json()).code]).toEqual([429, "MESH_E_POOL_FULL"]);
});

test("actions reach the supervisor, DELETE is idempotent, and nodes that were started elsewhere are refused", async () => {
  harness.supervisor.processes = [processOf({ id: broker.id, name: broker.name })];
  for (const action of ["kill", "restart", "freeze", "thaw"] as const) {
    const response = await harness.post(`/api/nodes/${broker.name}/${action}`);
    const result = schemas.ActionResult.parse(await response.json());
    expect(result).toEqual({ name: broker.name, action, result: "done", pid: 100 } satisfies ActionResult);
  }
  const stop = await harness.post(`/api/nodes/${broker.name}`, undefined, "DELETE");
  expect([stop.status, (await stop.json()).result]).toEqual([200, "done"]);
  expect(harness.supervisor.actions.map(({ action }) => action)).toEqual(["kill", "restart", "freeze", "thaw", "stop"]);
  // The supervisor no longer lists the process, but the mesh still considers the node alive.
  harness.supervisor.processes = [];
  const gone = await harness.post(`/api/nodes/${broker.name}`, undefined, "DELETE");
  expect([gone.status, (await gone.json()).result]).toEqual([200, "already"]);
  expect((await harness.post(`/api/nodes/${broker.name}/kill`)).status).toBe(404);
  const again = await harness.post("/api/nodes/mesh1.broker.ffffff", undefined, "DELETE");
  expect([again.status, (await again.json()).result]).toEqual([200, "already"]);
  const foreign = await harness.post(`/api/nodes/${gateway.name}/kill`);
  expect([foreign.status, (await foreign.json()).code]).toEqual([409, "MESH_E_NOT_SUPERVISED"]);
  expect((await harness.post("/api/nodes/mesh1.broker.ffffff/kill")).status).toBe(404);
  expect((await harness.post(`/api/nodes/${broker.name}/explode`)).status).toBe(404);
  const { events } = await harness.get<EventList>("/api/events?limit=1");
  expect(events).toMatchObject([{ kind: "api.stop", node: broker.name }]);
  harness.supervisor.down = true;
  const down = await harness.post(`/api/nodes/${broker.name}/kill`);
  expect([down.status, (await down.json()).code]).toEqual([503, "MESH_E_NO_LAUNCHER"]);
});

test("messages can be text, bytes or one-way, to a name or a selector, and the node's errors are passed on", async () => {
  const sent = await harness.post("/api/send", { to: broker.name, operation: "echo", data: "grüße" });
  const result = schemas.SendResult.parse(await sent.json()) satisfies SendResult;
  expect(result).toMatchObject({ from: harness.node.name, to: broker.name, replyText: "grüße", roundTripMs: 1.5 });
  const bytes = Buffer.from([0xff, 0x00]).toString("base64");
  const binary = await (
    await harness.post("/api/send", { to: broker.name, operation: "echo", dataBase64: bytes })
  ).json();
  expect(binary).toMatchObject({ replyBytes: 2, replyBase64: bytes, replyText: null });
  const selector = { mesh: "mesh2", type: "broker", pick: "least-loaded" };
  const oneWay = await harness.post("/api/send", { to: selector, operation: "note", data: "x", oneWay: true });
  expect(await oneWay.json()).toMatchObject({ oneWay: true, replyBytes: null, traceId: null });
  expect(harness.node.sent).toEqual([{ target: selector, operation: "note", body: "x" }]);
  harness.node.answer = async () => {
    throw Object.assign(new Error("no handler"), { code: "MESH_E_NO_SUCH_OPERATION", hint: "check" });
  };
  const refused = await harness.post("/api/send", { to: broker.name, operation: "nope" });
  expect([refused.status, await refused.json()]).toEqual([
    404,
    { code: "MESH_E_NO_SUCH_OPERATION", message: "no handler", hint: "check" },
  ]);
  for (const bad of [
    { to: broker.name },
    { to: broker.name, operation: "mesh.internal" },
    { to: broker.name, operation: "x", data: "a", dataBase64: "YQ==" },
    { to: broker.name, operation: "x", dataBase64: "§" },
    { to: broker.name, operation: "x", timeoutMs: 0 },
    { to: { mesh: "mesh1" }, operation: "x" },
  ])
    expect((await harness.post("/api/send", bad)).status).toBe(400);
});

test("a message to the sending node's own type goes to that node only if no other node has the type", async () => {
  const to = { mesh: "mesh1", type: "console" };
  for (const others of [[], [entryOf("mesh1", "console", 4)]]) {
    harness.node.entries = others;
    await harness.post("/api/send", { to, operation: "note", oneWay: true });
  }
  expect(harness.node.sent.map(({ target }) => target)).toEqual([{ ...to, includeSelf: true }, to]);
});

test("demo traffic is switched by the given functions; without them the answer is a coded error", async () => {
  const none = await harness.post("/api/demo");
  expect([none.status, (await none.json()).code]).toEqual([409, "MESH_E_NO_DEMO"]);
  let running = false;
  const demo = {
    start: async () => {
      running = true;
    },
    stop: async () => {
      running = false;
    },
    running: () => running,
  };
  const other = await startHarness({ demo });
  expect(await (await other.post("/api/demo")).json()).toEqual({ running: true });
  expect((await other.get<ClusterSummary>("/api/cluster")).demo).toEqual({ running: true });
  expect(await (await other.post("/api/demo", undefined, "DELETE")).json()).toEqual({ running: false });
  await other.console.close();
});

test("the API reports whether the cluster has converged", async () => {
  harness.node.directories.set(gateway.id, [broker, harness.node.own].map(remoteOf));
  harness.node.directories.set(broker.id, [gateway, harness.node.own].map(remoteOf));
  harness.node.directories.set(remote.id, []);
  const all = schemas.Convergence.parse(await harness.get<Convergence>("/api/convergence?expected=4"));
  expect(all).toMatchObject({ converged: true, live: 4, expected: 4, missing: [], unexpected: [], unanswered: [] });
  expect((await harness.get<Convergence>("/api/convergence?expected=5")).converged).toBe(false);
});

test("the page's files come from the given directory; without one a page says how to build them", async () => {
  const unbuilt = await fetch(`${harness.console.url}/`);
  expect([unbuilt.status, await unbuilt.text()]).toEqual([503, expect.stringContaining("npm run build")]);
  const dir = await mkdtemp(join(tmpdir(), "console-static-"));
  await mkdir(join(dir, "assets"));
  await writeFile(join(dir, "index.html"), "<p>page</p>");
  await writeFile(join(dir, "assets", "app-1.js"), "1");
  const other = await startHarness({ staticDir: dir });
  const page = await fetch(`${other.console.url}/`);
  expect([await page.text(), page.headers.get("content-type")]).toEqual(["<p>page</p>", "text/html; charset=utf-8"]);
  const asset = await fetch(`${other.console.url}/assets/app-1.js`);
  expect(asset.headers.get("cache-control")).toContain("immutable");
  expect((await fetch(`${other.console.url}/assets/none.js`)).status).toBe(404);
  await other.console.close();
  await rm(dir, { recursive: true });
});

test("each API call is recorded as a span if the node has telemetry", async () => {
  const spans: string[] = [];
  const span = { setAttribute: (key: string, value: unknown) => spans.push(`${key}=${value}`) };
  const other = await startHarness({
    telemetry: {
      withSpan: async (name, options, work) => {
        spans.push(`${name} ${options.attributes?.["http.route"]}`);
        return work(span as never);
      },
    },
  });
  await other.get("/api/events");
  await expect(other.get("/api/nodes/of-no-such-name")).rejects.toThrow();
  await other.sendSpans([]);
  await fetch(`${other.console.url}/api/health`);
  expect(spans).toEqual([
    "mesh.console.request /api/events",
    "http.response.status_code=200",
    "mesh.console.request /api/nodes/{name}",
    "http.response.status_code=404",
  ]);
  await other.console.close();
});

test("a caller's trace continues in the span of its API call", async () => {
  const telemetry = createTelemetry({
    serviceName: "console",
    serviceVersion: "0",
    meshId: "mesh1",
    nodeName: "n",
    nodeId: "i",
    sinks: [],
  });
  const spans: ReturnType<typeof telemetry.startSpan>[] = [];
  const withSpan: typeof telemetry.withSpan = (name, options, work) =>
    telemetry.withSpan(name, options, (span) => {
      spans.push(span);
      return work(span);
    });
  const other = await startHarness({ telemetry: { withSpan } });
  const traceId = "4bf92f3577b34da6a3ce929d0e0e4736";
  for (const traceparent of [`00-${traceId}-00f067aa0ba902b7-01`, "malformed"])
    expect((await other.call("/api/events", { headers: { traceparent, tracestate: "a=1" } })).status).toBe(200);
  expect(spans.map((span) => span.spanContext().traceId === traceId)).toEqual([true, false]);
  expect(telemetry.inject(spans[0]).tracestate).toBe("a=1");
  await other.console.close();
});

test("the summary shows chaos and Jaeger if there are any, and the address of Jaeger must be http or https", async () => {
  expect(await harness.get<ClusterSummary>("/api/cluster")).toMatchObject({ chaos: null, jaegerUrl: null });
  await harness.console.close();
  harness = await startHarness({ chaos: new FakeChaos(), jaegerUrl: "https://jaeger.example:16686/ui/?x=1" });
  expect(await harness.get<ClusterSummary>("/api/cluster")).toMatchObject({
    chaos: { running: 0, changes: 7 },
    jaegerUrl: "https://jaeger.example:16686/ui",
  });
  for (const jaegerUrl of ["javascript:alert(1)", "jaeger:16686", ""])
    await expect(startHarness({ jaegerUrl })).rejects.toMatchObject({ code: "MESH_E_INVALID_INPUT" });
});
