/**
 * Tests which connection a transport keeps when it has several connections to one peer. The tests use real transports
 * on an in-memory network.
 */
import type { Hello } from "@meshwork/protocol";
import { idOf, Random } from "@meshwork/protocol/testing";
import { expect, test } from "vitest";
import { OPEN_GATE } from "../admission/gatekeeper.js";
import { createMemoryTransport } from "../create.js";
import { MemoryNetwork } from "../memory/network.js";
import { dialRaw, eventually, HANG_LIMIT_MS, helloOf, record } from "../testing/kit.js";
import { ManualClock, settle, settled } from "../testing/manual-clock.js";
import { SteadyClock } from "../testing/steady-clock.js";
import {
  ALPN_GOSSIP,
  ALPN_LEAF,
  ALPN_MESHWORK,
  type BiChannel,
  CloseCode,
  StreamTag,
  type Transport,
} from "../types.js";

const SMALL = idOf(0xa);
const LARGE = idOf(0xb);

function echo(transport: Transport): void {
  transport.handleStreams(StreamTag.request, async ({ recv, send }) => {
    try {
      for (;;) {
        const frame = await recv.next();
        if (frame === null) break;
        await send?.write(frame);
      }
      await send?.finish();
    } catch {
      // Ignore the error, because these tests close connections while streams are still open.
    }
  });
}

function pairOn(network: MemoryNetwork): { a: Transport; b: Transport } {
  const a = createMemoryTransport(network, { id: SMALL, hello: helloOf(1) });
  const b = createMemoryTransport(network, { id: LARGE, hello: helloOf(2) });
  a.learnAddresses(b.id, b.boundAddresses());
  b.learnAddresses(a.id, a.boundAddresses());
  echo(a);
  echo(b);
  return { a, b };
}

function pairOnClock() {
  const clock = new ManualClock();
  const network = new MemoryNetwork({ clock });
  return { clock, network, ...pairOn(network) };
}

/**
 * Opens a second connection to `target`, posing as the peer with the id `SMALL`. The handshake repeats that peer's boot
 * nonce, a value that changes with each restart. To `target`, the peer therefore seems to have silently lost its first
 * connection, without restarting.
 */
function dialAgain(network: MemoryNetwork, target: Transport) {
  const twin = network.bind({ id: SMALL, alpns: [ALPN_MESHWORK] });
  return settled(dialRaw(twin, target, helloOf(1)));
}

async function openRequest(clock: ManualClock, from: Transport, to: Transport): Promise<BiChannel> {
  const connecting = from.connect(to.id);
  await clock.advance(20);
  await connecting;
  const opening = from.openBi(to.id, StreamTag.request);
  await clock.advance(5);
  return opening;
}

/** The process with the smaller id restarts and connects. */
async function reconnectReborn(network: MemoryNetwork, target: Transport): Promise<Transport> {
  const reborn = createMemoryTransport(network, { id: SMALL, hello: helloOf(99) });
  reborn.learnAddresses(target.id, target.boundAddresses());
  await settled(reborn.connect(target.id));
  return reborn;
}

test("simultaneous dials closing each other: after each of 100 rounds, one connection is left at both ends and no frame is lost", async () => {
  let duplicates = 0;
  for (let round = 0; round < 100; round++) {
    const random = new Random(round + 1);
    const clock = new ManualClock();
    const network = new MemoryNetwork({ clock, latencyMs: () => random.int(8) });
    const { a, b } = pairOn(network);
    const events = [record(a), record(b)];
    const lostReplies: number[] = [];

    const exchange = async (from: Transport, to: Transport) => {
      await new Promise<void>((resume) => clock.setTimer(resume, random.int(12)));
      await from.connect(to.id);
      const channel = await from.openBi(to.id, StreamTag.request);
      let replies = 0;
      for (let i = 0; i < 20; i++) {
        await channel.send.write(Uint8Array.of(i));
        const reply = await channel.recv.next();
        if (reply?.[0] === i) replies += 1;
        await new Promise<void>((resume) => clock.setTimer(resume, 5));
      }
      await channel.send.finish();
      expect(await channel.recv.next()).toBeNull();
      if (replies !== 20) lostReplies.push(replies);
    };
    const exchanges = [exchange(a, b), exchange(b, a)];
    for (let i = 0; i < 150; i++) await clock.advance(20);
    await Promise.all(exchanges);

    expect(lostReplies, `round ${round}`).toEqual([]);
    expect([a.sizes().connections, b.sizes().connections], `round ${round}`).toEqual([1, 1]);
    expect([a.peer(b.id)?.connections, b.peer(a.id)?.connections]).toEqual([1, 1]);
    expect([events[0]?.of("peer-lost").length, events[1]?.of("peer-lost").length]).toEqual([0, 0]);
    expect([events[0]?.of("peer-connected").length, events[1]?.of("peer-connected").length]).toEqual([1, 1]);
    if (a.counters.connectionsClosed.duplicate !== 0) {
      duplicates += 1;
      // The connection dialled by the smaller id stays.
      expect(a.peer(b.id)?.direction).toBe("outbound");
      expect(b.counters.connectionsClosed.duplicate).toBe(1);
    }
    const closing = Promise.all([a.close(), b.close()]);
    for (let i = 0; i < 50; i++) await clock.advance(50);
    await closing;
  }
  expect(duplicates).toBeGreaterThan(20);
});

test("a channel on the connection that gives way reports that it is retired", async () => {
  const clock = new ManualClock();
  const network = new MemoryNetwork({ clock, latencyMs: () => 1 });
  const { a, b } = pairOn(network);
  const channel = await openRequest(clock, b, a);
  let told = 0;
  channel.onRetired(() => {
    told += 1;
  });
  expect(channel.retired).toBe(false);
  // A channel is marked as `retired` when its connection is replaced. First an unrelated peer connects, which must not
  // retire the channel. Then the channel's own peer, which has the smaller id, opens a second connection, as if both
  // nodes had dialled each other at once. That connection must retire the channel.
  const endpoint = network.bind({ id: idOf(1), alpns: [ALPN_MESHWORK] });
  const third = dialRaw(endpoint, b, helloOf(3));
  await clock.advance(20);
  await third;
  expect([channel.retired, told]).toEqual([false, 0]);
  await expectSimultaneous(clock, network, b);
  async function expectSimultaneous(_: ManualClock, net: MemoryNetwork, target: Transport): Promise<void> {
    const twin = net.bind({ id: SMALL, alpns: [ALPN_MESHWORK] });
    const dial = dialRaw(twin, target, helloOf(1));
    await clock.advance(20);
    await dial;
  }
  expect([channel.retired, told]).toEqual([true, 1]);
  expect(b.peer(a.id)?.direction).toBe("inbound");
  await channel.send.write(Uint8Array.of(1));
  // The duplicate connection stays open, so its channel can finish sending. Only the node with the smaller id closes a
  // duplicate, and `b` has the larger id.
  expect(b.counters.connectionsClosed.duplicate).toBe(0);
});

test("a superseded connection left open: the older one is closed at both ends and counted once at each", async () => {
  const { a, b, clock, network } = pairOnClock();
  const events = record(b);
  const connecting = a.connect(b.id);
  await clock.advance(1);
  await connecting;
  await clock.advance(10_000);
  const second = await dialAgain(network, b);
  expect(b.peer(a.id)?.connections).toBe(2);
  await clock.advance(2_100);
  expect(b.peer(a.id)?.connections).toBe(1);
  expect(b.counters.connectionsClosed.superseded).toBe(1);
  expect(a.counters.connectionsClosed.superseded).toBe(1);
  expect(a.sizes().connections).toBe(0);
  expect(b.sizes().connections).toBe(1);
  expect(events.of("connection-closed").map((event) => event.reason)).toEqual(["superseded"]);
  expect(events.of("peer-lost")).toEqual([]);
  let closed = false;
  void second.closed.then(() => {
    closed = true;
  });
  await clock.advance(100);
  expect(closed).toBe(false);
});

test("closing the old connection removing the new registry entry: the new connection stays and is used", async () => {
  const { a, b, clock, network } = pairOnClock();
  const events = record(b);
  await settled(a.connect(b.id));
  await clock.advance(10_000);
  const second = await dialAgain(network, b);
  await clock.advance(2_100);
  expect(events.of("connection-closed")).toHaveLength(1);
  expect(events.of("peer-lost")).toEqual([]);
  expect(b.peer(SMALL)?.connections).toBe(1);
  const opening = b.openUni(SMALL, StreamTag.message);
  const accepted = second.acceptUni();
  await settle();
  await opening;
  expect(await accepted).not.toBeNull();
  expect(b.counters.connectionsOpened).toEqual({ inbound: 2, outbound: 0 });
});

test("a killed peer refused after its restart, in favour of its dead connection: a new boot nonce replaces the connection immediately", async () => {
  const { a, b, clock, network } = pairOnClock();
  const events = record(b);
  // When two nodes dial each other at once, the connection dialled by the node with the smaller id is kept. That rule
  // cannot decide here, because the node with the smaller id dials both the old and the new connection.
  await settled(a.connect(b.id));
  network.kill(SMALL);
  await clock.advance(100);
  expect(b.peer(SMALL)?.connections).toBe(1);
  const reborn = await reconnectReborn(network, b);
  expect(b.peer(SMALL)?.hello?.bootNonce).toBe(helloOf(99).bootNonce);
  expect(b.peer(SMALL)?.connections).toBe(1);
  expect(b.counters.connectionsClosed.superseded).toBe(1);
  expect(events.of("peer-lost")).toEqual([]);
  expect(events.of("peer-connected").map((event) => event.peer.hello?.bootNonce)).toEqual([
    helloOf(1).bootNonce,
    helloOf(99).bootNonce,
  ]);
  expect(reborn.peer(b.id)?.connections).toBe(1);
});

test("a restarted peer also replaces a dead connection that we had dialled", async () => {
  const { a, b, network } = pairOnClock();
  await settled(b.connect(a.id));
  network.kill(SMALL);
  await reconnectReborn(network, b);
  expect([b.peer(SMALL)?.direction, b.peer(SMALL)?.connections]).toEqual(["inbound", 1]);
});

test("redials of connected peers: all traffic uses the one connection", async () => {
  const network = new MemoryNetwork({ clock: new SteadyClock() });
  const { a, b } = pairOn(network);
  const topic = new Uint8Array(32);
  await Promise.all(Array.from({ length: 20 }, () => a.connect(b.id)));
  for (let i = 0; i < 50; i++) {
    await a.connect(b.id);
    await b.connect(a.id);
    a.sendGossip(b.id, topic, Uint8Array.of(i), i % 10 === 0);
    b.sendGossip(a.id, topic, Uint8Array.of(i), false);
    await (await a.openBi(b.id, StreamTag.request)).send.finish();
    await b.probe(a.id, 1_000);
  }
  expect(a.counters.connectionsOpened).toEqual({ inbound: 0, outbound: 1 });
  expect(b.counters.connectionsOpened).toEqual({ inbound: 1, outbound: 0 });
  await Promise.all([a.close(), b.close()]);
});

test("if the winning connection ends while the other one drains, the other one is used again", async () => {
  const { a, b, clock, network } = pairOnClock();
  const events = record(b);
  await settled(a.connect(b.id));
  await clock.advance(10_000);
  const channel = await settled(a.openBi(b.id, StreamTag.request));
  await channel.send.write(Uint8Array.of(1));
  (await dialAgain(network, b)).close(0, "shutdown");
  await clock.advance(5_000);
  expect(b.peer(SMALL)?.connections).toBe(1);
  expect(events.of("peer-lost")).toEqual([]);
  expect(a.sizes().connections).toBe(1);
});

test("on the gossip ALPN, the newest connection is used for sending and all are read", async () => {
  const network = new MemoryNetwork({ clock: new SteadyClock() });
  const a = createMemoryTransport(network, { id: SMALL, hello: helloOf(1) });
  const foreign = network.bind({ id: LARGE, alpns: [ALPN_GOSSIP] });
  const events = record(a);
  const options = { timeoutMs: HANG_LIMIT_MS };
  const first = await foreign.connect(a.id, a.boundAddresses(), ALPN_GOSSIP, options);
  const second = await foreign.connect(a.id, a.boundAddresses(), ALPN_GOSSIP, options);
  await eventually(() => a.peer(LARGE)?.connections === 2);
  a.sendGossip(LARGE, new Uint8Array(32).fill(7), Uint8Array.of(1, 2), true);
  const stream = await second.acceptUni();
  const bytes = await stream?.read(1_000);
  expect(Buffer.from(bytes as Uint8Array).toString("hex")).toBe(`00000020${"07".repeat(32)}000000020102`);
  for (const link of [first, second]) {
    const send = await link.openUni();
    await send.write(Uint8Array.from([0, 0, 0, 32, ...new Uint8Array(32).fill(9), 0, 0, 0, 1, 5]));
    await send.finish();
  }
  await eventually(() => events.of("gossip").length === 2);
  expect(a.peer(LARGE)?.hello).toBeUndefined();
  expect(a.counters.received.gossip).toEqual({ frames: 2, bytes: 10 });
  first.close(0, "close from disconnect");
  await eventually(() => a.peer(LARGE)?.connections === 1);
  expect(events.of("peer-lost")).toEqual([]);
  expect(a.counters.connectionsClosed.peer).toBe(1);
  second.close(0, "close from disconnect");
  await eventually(() => events.of("peer-lost").length === 1);
  await a.close();
});

test("a neighbour on the gossip ALPN keeps all its connections, because it may send on the older one", async () => {
  const clock = new ManualClock();
  const network = new MemoryNetwork({ clock });
  const a = createMemoryTransport(network, { id: SMALL, hello: helloOf(1) });
  const foreign = network.bind({ id: LARGE, alpns: [ALPN_GOSSIP] });
  const dial = () => settled(foreign.connect(a.id, a.boundAddresses(), ALPN_GOSSIP, { timeoutMs: HANG_LIMIT_MS }));
  await dial();
  await dial();
  const release = a.hold(LARGE, "neighbor");
  await clock.advance(120_000);
  expect(a.sizes().connections).toBe(2);
  release();
  await clock.advance(61_000);
  expect(a.sizes().connections).toBe(0);
});

test("the number of connections per peer is limited", async () => {
  const network = new MemoryNetwork({ clock: new SteadyClock() });
  const a = createMemoryTransport(network, { id: SMALL, hello: helloOf(1) });
  const foreign = network.bind({ id: LARGE, alpns: [ALPN_GOSSIP] });
  for (let i = 0; i < 10; i++) {
    await foreign.connect(a.id, a.boundAddresses(), ALPN_GOSSIP, { timeoutMs: HANG_LIMIT_MS });
  }
  await settle();
  expect([a.counters.connectionsClosed.overCapacity, a.peer(LARGE)?.connections]).toEqual([6, 4]);
  await a.close();
});

test("the total number of connections is limited: an idle one is closed for a new one, and without an idle one the new one is refused", async () => {
  const clock = new ManualClock();
  const network = new MemoryNetwork({ clock });
  const a = createMemoryTransport(network, { id: SMALL, hello: helloOf(1), limits: { maxConnections: 8 } });
  const events = record(a);
  const dial = async (n: number) => {
    const endpoint = network.bind({ id: idOf(1_000 + n), alpns: [ALPN_MESHWORK] });
    return settled(dialRaw(endpoint, a, helloOf(n)));
  };
  for (let n = 0; n < 8; n++) await dial(n);
  const refused = await dial(8);
  await settle();
  expect(a.sizes().connections).toBe(8);
  expect((await refused.closed).reason).toBe("overCapacity");
  const held = idOf(1_000);
  a.hold(held, "test");
  await clock.advance(6_000);
  await dial(9);
  await settle();
  expect(a.sizes().connections).toBe(8);
  expect(a.peer(held)).toBeDefined();
  expect(a.peer(idOf(1_009))).toBeDefined();
  expect(events.of("peer-lost").map((event) => event.peerId)).toEqual([idOf(1_001)]);
});

test("leaves have their own limit of connections, and one leaf gets four of them", async () => {
  const network = new MemoryNetwork({ clock: new ManualClock() });
  const limits = { maxConnections: 1, maxLeafConnections: 6 };
  const a = createMemoryTransport(network, { id: SMALL, hello: helloOf(1), alpns: [ALPN_MESHWORK, ALPN_LEAF], limits });
  const [greedy, ...others] = [1, 2, 3, 4].map((n) => network.bind({ id: idOf(1_000 + n), alpns: [] }));
  const dial = async (endpoint, alpn = ALPN_LEAF) => {
    await settled(dialRaw(endpoint, a, helloOf(2), alpn));
    await settle();
    return a.sizes().connections;
  };
  const counts = [];
  for (const leaf of [...Array(5).fill(greedy), ...others]) counts.push(await dial(leaf));
  expect(counts).toEqual([1, 2, 3, 4, 4, 5, 6, 6]);
  expect(await dial(network.bind({ id: LARGE, alpns: [] }), ALPN_MESHWORK)).toBe(7);
});

test("nodes of a linked mesh take a quarter of the connections, so members find room", async () => {
  const clock = new ManualClock();
  const network = new MemoryNetwork({ clock });
  /** The first part of a node's name is its mesh. */
  const judge = (_: string, hello?: Hello) => {
    const mesh = hello!.name.split(".")[0]!;
    return { deniedTopics: new Set<string>(), linked: mesh === "mesh1" ? undefined : { mesh, type: undefined } };
  };
  const options = { hello: helloOf(1), limits: { maxConnections: 8 }, gate: { ...OPEN_GATE, judge } };
  const a = createMemoryTransport(network, { id: SMALL, ...options });
  let dialled = 0;
  const dial = async (mesh: string) => {
    const endpoint = network.bind({ id: idOf(1_000 + ++dialled), alpns: [ALPN_MESHWORK] });
    const link = await settled(dialRaw(endpoint, a, helloOf(dialled, { name: `${mesh}.test.${dialled}` })));
    await settle();
    return a.peer(endpoint.id) === undefined ? (await link.closed).reason : mesh;
  };
  const outcomes = [];
  for (const mesh of ["acme", "acme", "acme", "lima", "lima", "rome", "mesh1", "mesh1", "mesh1", "mesh1"])
    outcomes.push(await dial(mesh));
  const members = ["mesh1", "mesh1", "mesh1", "mesh1"];
  expect(outcomes).toEqual(["acme", "acme", "overCapacity", "lima", "lima", "overCapacity", ...members]);
  // A new guest takes the slot of an idle guest from the same mesh.
  await clock.advance(6_000);
  expect([await dial("acme"), a.peer(idOf(1_001)), a.sizes().connections]).toEqual(["acme", undefined, 8]);
  const closed = a.close();
  await clock.advance(2_000);
  await closed;
});

test("an unused connection is closed after 30 s, but not while it is held or used", async () => {
  const { a, b, clock } = pairOnClock();
  await settled(a.connect(b.id));
  const releases = [a.hold(b.id, "neighbor"), b.hold(a.id, "neighbor")];
  await clock.advance(120_000);
  expect(a.sizes().connections).toBe(1);
  for (const release of releases) release();
  for (let i = 0; i < 6; i++) {
    await clock.advance(20_000);
    a.sendGossip(b.id, new Uint8Array(32), Uint8Array.of(1), false);
    await settle();
  }
  expect(a.sizes().connections).toBe(1);
  // Probes do not keep a connection from being closed as idle.
  await settled(a.probe(b.id, 1_000));
  await clock.advance(36_000);
  expect([a.sizes().connections, b.sizes().connections]).toEqual([0, 0]);
  expect((a.counters.connectionsClosed.idle ?? 0) + (b.counters.connectionsClosed.idle ?? 0)).toBeGreaterThanOrEqual(1);
  expect(a.sizes().holds).toBe(0);
  expect(clock.pendingTimers).toBe(0);
});

test("an open but quiet stream delays the idle timeout of its connection, but does not prevent it", async () => {
  const { a, b, clock } = pairOnClock();
  await settled(a.openBi(b.id, StreamTag.request));
  await clock.advance(120_000);
  expect(a.sizes().connections).toBe(1);
  await clock.advance(240_000);
  expect(a.sizes().connections).toBe(0);
});

test("the last sign of life of a peer is the latest on any of its open connections", async () => {
  const clock = new ManualClock();
  const network = new MemoryNetwork({ clock });
  const { a } = pairOn(network);
  const endpoint = network.bind({ id: idOf(7), alpns: [ALPN_GOSSIP] });
  const dial = async () => {
    return settled(endpoint.connect(a.id, a.boundAddresses(), ALPN_GOSSIP, { timeoutMs: HANG_LIMIT_MS }));
  };
  const speak = async (link: Awaited<ReturnType<typeof dial>>) => {
    await (await link.openUni()).write(Uint8Array.of(0, 0, 0, 32));
    await settle();
  };
  const older = await dial();
  await clock.advance(1_000);
  const newer = await dial();
  expect([a.peer(idOf(7))?.connections, a.lastHeardMs(idOf(7))]).toEqual([2, 1_000]);
  await clock.advance(500);
  await speak(older);
  expect(a.lastHeardMs(idOf(7))).toBe(1_500);
  expect(a.peer(idOf(7))?.lastHeardMs).toBe(1_500);
  await clock.advance(500);
  await speak(newer);
  expect(a.lastHeardMs(idOf(7))).toBe(2_000);
  newer.close(0, "");
  await settle();
  expect(a.lastHeardMs(idOf(7))).toBe(1_500);
  older.close(0, "");
  await settle();
  expect(a.lastHeardMs(idOf(7))).toBeUndefined();
});

test("disconnect with the code for a goodbye delivers the last frames first; any other code closes immediately", async () => {
  const network = new MemoryNetwork({ clock: new SteadyClock(), latencyMs: () => 2 });
  const { a, b } = pairOn(network);
  const events = record(b);
  await a.connect(b.id);
  for (let i = 0; i < 5; i++) a.sendGossip(b.id, new Uint8Array(32), Uint8Array.of(i), i === 4);
  a.disconnect(b.id, CloseCode.disconnect);
  await eventually(() => events.of("peer-lost").length === 1);
  expect(events.of("gossip")).toHaveLength(5);
  expect(events.of("peer-lost")[0]?.reason).toBe("disconnect");
  await a.connect(b.id);
  a.disconnect(b.id, CloseCode.probeTimeout);
  await eventually(() => events.of("peer-lost").length === 2);
  expect(events.of("peer-lost")[1]?.reason).toBe("probeTimeout");
  await Promise.all([a.close(), b.close()]);
});

test("close leaves no timer behind, whatever was in progress", async () => {
  const clock = new ManualClock();
  const network = new MemoryNetwork({ clock, windowBytes: 4_096 });
  const { a, b } = pairOn(network);
  await settled(a.openBi(b.id, StreamTag.request));
  a.hold(b.id, "test");
  for (let i = 0; i < 50; i++) a.sendGossip(b.id, new Uint8Array(32), new Uint8Array(4_000), false);
  a.learnAddresses(idOf(9), ["127.0.0.1:1"]);
  const failures = [a.probe(b.id, 60_000), a.connect(idOf(9))].map((work) => work.catch((error: unknown) => error));
  a.disconnect(b.id, CloseCode.disconnect);
  const closing = Promise.all([a.close(), b.close()]);
  await clock.advance(2_100);
  await closing;
  expect(await settled(Promise.all(failures))).toMatchObject([{}, { code: "MESH_E_CLOSED" }]);
  // No node listens at 127.0.0.1:1. The memory network keeps a timer for the attempt to connect until it times out.
  await clock.advance(3_000);
  expect(clock.pendingTimers).toBe(0);
});

test("calls that begin with a simultaneous dial may take longer than the connection that gives way is drained", async () => {
  const clock = new ManualClock();
  const network = new MemoryNetwork({ clock, latencyMs: () => 5 });
  const { a, b } = pairOn(network);
  const WORK = 0x70;
  for (const node of [a, b]) {
    node.handleStreams(WORK, async ({ recv, send }) => {
      const question = (await recv.next()) as Uint8Array;
      await new Promise<void>((resolve) => clock.setTimer(resolve, 10_000));
      await send?.write(question);
      await send?.finish();
    });
  }
  const call = async (from: Transport, to: Transport) => {
    const { send, recv } = await from.openBi(to.id, WORK);
    await send.write(Uint8Array.of(7));
    await send.finish();
    return [await recv.next(), await recv.next()];
  };
  const answers = Promise.all([call(a, b), call(b, a)]);
  for (let passed = 0; passed < 11_000; passed += 100) await clock.advance(100);
  const answer = [Uint8Array.of(7), null];
  expect(await answers).toEqual([answer, answer]);
  for (let passed = 0; passed < 3_000; passed += 100) await clock.advance(100);
  expect([a.sizes().connections, b.sizes().connections]).toEqual([1, 1]);
});

test("a request of ten minutes ends whole on the connection that gave way to a simultaneous one", async () => {
  const clock = new ManualClock();
  const network = new MemoryNetwork({ clock, latencyMs: () => 1 });
  const a = createMemoryTransport(network, { id: SMALL, hello: helloOf(1) });
  const b = createMemoryTransport(network, { id: LARGE, hello: helloOf(2) });
  b.learnAddresses(a.id, a.boundAddresses());
  a.handleStreams(StreamTag.request, async ({ recv, send }) => {
    await recv.next();
    await new Promise<void>((resolve) => clock.setTimer(resolve, 600_000));
    await send?.write(Uint8Array.of(7));
    await send?.finish();
  });
  const channel = await openRequest(clock, b, a);
  b.hold(a.id, "request");
  a.hold(b.id, "request");
  await channel.send.write(Uint8Array.of(1));
  // Simulate a simultaneous dial: the node with the smaller id opens a second connection.
  const twin = network.bind({ id: SMALL, alpns: [ALPN_MESHWORK] });
  const dial = dialRaw(twin, b, helloOf(1));
  await clock.advance(20);
  await dial;
  expect(channel.retired).toBe(true);
  expect(b.sizes()).toMatchObject({ peers: 1, connections: 2, replacedConnections: 1 });
  const reply = channel.recv.next().then(
    (frame) => frame?.[0] ?? null,
    (error) => String(error),
  );
  let settledAtS: number | undefined;
  void reply.then(() => (settledAtS ??= Math.round(clock.now() / 1_000)));
  for (let s = 0; s < 620; s += 5) await clock.advance(5_000);
  expect([await reply, settledAtS]).toEqual([7, 600]);
});
