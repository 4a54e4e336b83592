import { connect } from "node:net";
import { afterEach, beforeEach, expect, test } from "vitest";
import { entryOf, statsOf } from "../test/fake-node.js";
import { callOf, type Harness, openStream, startHarness, TOKEN } from "../test/harness.js";
import type { ClusterSummary } from "./schemas/api-types.js";
import { Delta, RuntimeSnapshot, Snapshot } from "./schemas/schemas.js";

const gateway = entryOf("mesh1", "gateway", 1);
const broker = entryOf("mesh2", "broker", 2);

let harness: Harness;
beforeEach(async () => {
  harness = await startHarness({ limits: { maxStreamClients: 20 } });
  harness.node.join(gateway);
});
afterEach(() => harness.console.close());

test("a stream has one snapshot, then deltas without gaps", async () => {
  const stream = await openStream(harness);
  const first = (await stream.next())!;
  expect(first.event).toBe("snapshot");
  const snapshot = Snapshot.parse(first.data);
  expect(snapshot.nodes.map((node) => node.name).sort()).toEqual([gateway.name, harness.node.name].sort());
  expect(first.id).toMatch(new RegExp(`^[0-9a-f]{12}-${snapshot.seq}$`));

  harness.node.join(broker);
  harness.node.pushStats(statsOf(gateway, { activeViews: { mesh1: [harness.node.id] } }));
  const seen = { nodes: new Set<string | null>(), links: 0, events: 0 };
  let last = snapshot.seq;
  while (!seen.nodes.has(broker.name) || !seen.nodes.has(gateway.name) || seen.links === 0 || seen.events === 0) {
    const message = (await stream.next())!;
    if (message.event !== "delta") continue;
    const delta = Delta.parse(message.data);
    expect(delta.from).toBe(last);
    expect(delta.seq).toBeGreaterThan(last);
    last = delta.seq;
    for (const node of delta.nodes ?? []) seen.nodes.add(node.name);
    seen.links += delta.links?.length ?? 0;
    seen.events += delta.events?.length ?? 0;
  }

  await harness.sendSpans(callOf(gateway.name, broker.name));
  const withMessage = await stream.until((message) => message.data.messages !== undefined);
  expect(withMessage.data.messages).toMatchObject([
    { from: gateway.name, to: broker.name, fromMesh: "mesh1", toMesh: "mesh2", operation: "produce", paired: true },
  ]);
  const withServices = await stream.until((message) => message.data.services?.edges.length > 0);
  expect(withServices.data.services.edges).toMatchObject([{ calls: 1, errors: 0 }]);

  harness.node.depart(broker.id, "left");
  const left = await stream.until((message) =>
    message.data.nodes?.some((node: { id: string }) => node.id === broker.id),
  );
  expect(left.data.nodes.find((node: { id: string }) => node.id === broker.id).state).toBe("left");
  stream.close();
});

test("a stream has at most one delta per tick, however much happens", async () => {
  const slow = await startHarness({ limits: { streamTickMs: 100 } });
  slow.node.join(gateway);
  const stream = await openStream(slow);
  const pump = setInterval(() => slow.node.pushStats(statsOf(gateway)), 5);
  const sentAtMs: number[] = [];
  while (sentAtMs.length < 5) {
    const { event, data } = (await stream.next())!;
    if (event === "delta") sentAtMs.push(data.atMs);
  }
  clearInterval(pump);
  // Leave some room, because timers may fire slightly early.
  expect(sentAtMs[4]! - sentAtMs[0]!).toBeGreaterThan(390);
  stream.close();
  await slow.console.close();
});

test("a client that resumes with a valid Last-Event-ID gets what it missed; otherwise it gets a snapshot", async () => {
  const first = await openStream(harness);
  const { id } = (await first.next())!;
  first.close();
  harness.node.join(broker);
  const resumed = await openStream(harness, id);
  const message = (await resumed.next())!;
  expect(message.event).toBe("delta");
  expect(message.data.from).toBe(Number(id.split("-")[1]));
  expect(message.data.nodes.map((node: { name: string }) => node.name)).toContain(broker.name);
  resumed.close();
  const [run, seq] = id.split("-");
  for (const foreign of [`${"0".repeat(12)}-${seq}`, `${run}-999999999`, "nonsense", `${run}-${"9".repeat(30)}`]) {
    const stream = await openStream(harness, foreign);
    expect((await stream.next())?.event).toBe("snapshot");
    stream.close();
  }
});

test("a client gets a snapshot if the removals that it missed are no longer kept", async () => {
  const first = await openStream(harness);
  const { id } = (await first.next())!;
  first.close();
  // Each round gives the gateway 20 gossip neighbours and removes them again. The console remembers a limited number of
  // removals for clients that reconnect, and these rounds exceed that limit.
  for (let round = 0; round < 60; round += 1) {
    const peers = Array.from({ length: 20 }, (_, i) => entryOf("mesh1", "x", 1_000 + round * 20 + i).id);
    harness.node.pushStats(statsOf(gateway, { activeViews: { mesh1: peers } }));
    if (round === 0) await harness.get("/api/nodes");
    harness.node.pushStats(statsOf(gateway, { activeViews: { mesh1: [] } }));
    await new Promise((resolve) => setImmediate(resolve));
  }
  expect(harness.console.sizes().removals).toBeLessThanOrEqual(2_048);
  const stream = await openStream(harness, id);
  expect((await stream.next())?.event).toBe("snapshot");
  stream.close();
});

test("twenty clients may read at once, the next one is refused, and all streams end with the console", async () => {
  const streams = await Promise.all(Array.from({ length: 20 }, () => openStream(harness)));
  for (const stream of streams) expect((await stream.next())?.event).toBe("snapshot");
  await expect(openStream(harness)).rejects.toMatchObject({ status: 503 });
  harness.node.join(broker);
  for (const stream of streams)
    await stream.until((message) => message.data.nodes?.some((node: { id: string }) => node.id === broker.id));
  streams[0]!.close();
  await expect.poll(async () => (await harness.get<ClusterSummary>("/api/cluster")).streamClients).toBe(19);
  await harness.console.close();
  // The console closes the streams cleanly instead of resetting the connections, so reading to the end does not throw.
  const drain = async (stream: (typeof streams)[number]) => {
    while ((await stream.next()) !== undefined);
  };
  await Promise.all(streams.slice(1).map((stream) => drain(stream)));
  expect(harness.console.sizes().streamClients).toBe(0);
});

test("a client that stops reading does not delay others, and later gets one delta with everything it missed", async () => {
  // Pad the node's statistics, so that the console's updates fill the socket's buffers quickly.
  const padding = Object.fromEntries(
    Array.from({ length: 6_000 }, (_, i) => [`kind-${i}`, { sent: i, received: i, sentBytes: i, receivedBytes: i }]),
  );
  let changes = 0;
  const big = () => statsOf(gateway, { frames: padding, framesSent: ++changes });
  harness.node.pushStats(big());
  const { port } = harness.console;
  const socket = connect(port, "127.0.0.1");
  socket.write(`GET /api/stream HTTP/1.1\r\nHost: 127.0.0.1:${port}\r\nAuthorization: Bearer ${TOKEN}\r\n\r\n`);
  await new Promise((resolve) => socket.once("data", resolve));
  socket.pause();
  const fast = await openStream(harness);
  await fast.next();
  // These rounds send 10 MB, which is more than twice what the buffers of a connection hold.
  const rounds = 22;
  for (let round = 0; round < rounds; round += 1) {
    harness.node.pushStats(big());
    await fast.until(({ event, data }) => event === "delta" && JSON.stringify(data).includes('"kind-5999"'));
  }
  let [before, bigRows] = ["", 0];
  socket.setEncoding("utf8");
  const woken = new Promise<void>((resolve) => {
    socket.on("data", (chunk: string) => {
      // Prepend the end of the previous chunk, because the string that is searched for may span two chunks.
      const text = before + chunk;
      bigRows += text.split('"kind-5999"').length - 1;
      // "woken" is sent after the client has resumed reading. Its arrival proves that the console still serves this
      // client.
      if (text.includes('"woken"')) resolve();
      before = text.slice(-10);
    });
  });
  socket.resume();
  harness.node.pushStats(
    statsOf(gateway, { frames: { woken: { sent: 1, received: 1, sentBytes: 1, receivedBytes: 1 } } }),
  );
  await woken;
  expect(bigRows).toBeLessThan(rounds - 5);
  socket.destroy();
  fast.close();
});

test("a stream with only=runtime holds only the sizes of nodes, and makes the nodes send them", async () => {
  const stream = await openStream(harness, undefined, "?only=runtime");
  const first = RuntimeSnapshot.parse((await stream.next())!.data);
  expect(first.runtime.find(({ name }) => name === gateway.name)).toMatchObject({ sizes: null, statsAgeMs: null });
  harness.node.pushStats(statsOf(gateway, { sizes: { handlers: 3 } }));
  const sizes = new Map<string | null, Record<string, number> | null>();
  for (let last = first.seq; sizes.get(gateway.name) == null || sizes.get(harness.node.name) == null; ) {
    const message = (await stream.next())!;
    if (message.event !== "delta") continue;
    const { runtime, ...delta } = Delta.parse(message.data);
    expect(Object.keys(delta).sort()).toEqual(["atMs", "from", "seq"]);
    expect(delta.from).toBe(last);
    last = delta.seq;
    for (const row of runtime!) sizes.set(row.name, row.sizes);
  }
  expect(sizes.get(gateway.name)).toEqual({ handlers: 3 });
  expect(sizes.get(harness.node.name)).toMatchObject({ "console.streamClients": 1 });
  stream.close();
});

test("a link is sent again when its path changes", async () => {
  const stats = { activeViews: { mesh1: [harness.node.id] } };
  const stream = await openStream(harness);
  const url = "http://relay.test/";
  for (const relayedLinks of [{}, { [harness.node.id]: url }]) {
    harness.node.pushStats(statsOf(gateway, { ...stats, relayedLinks }));
    const address = relayedLinks[harness.node.id] ?? null;
    await stream.until((event) => event.data.links?.some((link) => link.path?.address === address));
  }
  stream.close();
});
