/** Tests the public interface of the transport on every implementation. */
import { AsyncLocalStorage } from "node:async_hooks";
import { afterEach, describe, expect, test } from "vitest";
import type { TransportLimits } from "./limits.js";
import { LinkError } from "./link/link.js";
import { implementations } from "./testing/implementations.js";
import { eventually, helloOf, nextEvent, record } from "./testing/kit.js";
import { CloseCode, StreamTag, type Transport } from "./types.js";

describe.each(implementations())("transport on $name", (implementation) => {
  const transports: Transport[] = [];

  afterEach(async () => {
    await Promise.all(transports.splice(0).map((transport) => transport.close()));
  });

  async function create(n: number, limits?: Partial<TransportLimits>): Promise<Transport> {
    const transport = await implementation.create(n, limits);
    transports.push(transport);
    return transport;
  }

  async function pair(limits?: Partial<TransportLimits>): Promise<{ a: Transport; b: Transport }> {
    const [a, b] = [await create(1, limits), await create(2, limits)];
    a.learnAddresses(b.id, b.boundAddresses());
    return { a, b };
  }

  test("connect returns the peer's details, and both ends know each other", async () => {
    const { a, b } = await pair();
    const events = record(b);
    const peer = await a.connect(b.id);
    expect(peer).toMatchObject({
      id: b.id,
      hello: helloOf(2),
      alpn: "/meshwork/1",
      direction: "outbound",
      connections: 1,
    });
    expect(peer.path?.kind).toBe("direct");
    await eventually(() => events.of("peer-connected").length === 1);
    expect(events.of("peer-connected")[0]?.peer).toMatchObject({ id: a.id, hello: helloOf(1), direction: "inbound" });
    expect(a.peers().map((info) => info.id)).toEqual([b.id]);
    expect(a.knownPeers()).toContain(b.id);
    for (const transport of [a, b]) {
      expect(transport.counters.sent.hello.frames).toBe(1);
      expect(transport.counters.received.hello).toEqual(
        transport === a ? b.counters.sent.hello : a.counters.sent.hello,
      );
    }
  });

  test("what a peer asks does not run in the context of the call that opened the connection", async () => {
    const { a, b } = await pair();
    const user = new AsyncLocalStorage<string>();
    const served = new Promise((resolve) => a.handleStreams(StreamTag.request, () => resolve(user.getStore())));
    await user.run("alice", () => a.connect(b.id));
    const channel = await b.openBi(a.id, StreamTag.request);
    channel.send.tryWrite(Uint8Array.of(1));
    expect(await served).toBeUndefined();
  });

  test("a transport that does not accept yet serves waiting callers once it starts", async () => {
    const a = await create(1);
    const b = await implementation.create(2, { helloTimeoutMs: 10_000 }, { accepting: false });
    transports.push(b);
    a.learnAddresses(b.id, b.boundAddresses());
    const connecting = a.connect(b.id);
    const early = await Promise.race([connecting, new Promise((resolve) => setTimeout(resolve, 50, "waiting"))]);
    expect(early).toBe("waiting");
    b.start();
    b.start();
    expect((await connecting).id).toBe(b.id);
    expect(b.counters.connectionsOpened.inbound).toBe(1);
  });

  test("concurrent connects, streams and gossip share one dial", async () => {
    const { a, b } = await pair();
    a.sendGossip(b.id, new Uint8Array(32), Uint8Array.of(1), false);
    const channels = Array.from({ length: 5 }, () => a.openUni(b.id, StreamTag.message));
    await Promise.all([a.connect(b.id), a.connect(b.id), ...channels]);
    expect(a.counters.connectionsOpened).toEqual({ inbound: 0, outbound: 1 });
    expect(a.sizes().dials).toBe(0);
  });

  test("streams to the own id reach the own handlers, and end when the transport closes", async () => {
    const a = await create(1);
    const events = record(a);
    a.handleStreams(StreamTag.request, async ({ recv, send, peerId }) => {
      expect(peerId).toBe(a.id);
      for (let frame = await recv.next(); frame !== null; frame = await recv.next()) await send?.write(frame);
    });
    const channel = await a.openBi(a.id, StreamTag.request);
    const sent = new Uint8Array(100_000).fill(7);
    await channel.send.write(sent);
    const echoed = (await channel.recv.next()) as Uint8Array;
    expect(Buffer.compare(echoed, sent)).toBe(0);
    expect(echoed.buffer).not.toBe(sent.buffer);
    const pending = expect(channel.recv.next()).rejects.toThrow(LinkError);
    await a.close();
    await pending;
    await expect(a.openBi(a.id, StreamTag.request)).rejects.toMatchObject({ code: "MESH_E_CLOSED" });
    expect(events.all).toEqual([]);
  });

  test("one long-lived channel carries many requests and replies, each counted once", async () => {
    const { a, b } = await pair();
    b.handleStreams(StreamTag.request, async ({ recv, send, peerId }) => {
      expect(peerId).toBe(a.id);
      for (let frame = await recv.next(); frame !== null; frame = await recv.next()) await send?.write(frame);
      await send?.finish();
    });
    const channel = await a.openBi(b.id, StreamTag.request);
    for (let i = 0; i < 100; i++) {
      const frame = new Uint8Array(1 + ((i * 53) % 3_000)).fill(i & 0xff);
      await channel.send.write(frame);
      expect(Buffer.compare((await channel.recv.next()) as Uint8Array, frame)).toBe(0);
    }
    const large = new Uint8Array(100_000).map((_, i) => i % 253);
    void channel.send.write(large);
    expect(Buffer.compare((await channel.recv.next()) as Uint8Array, large)).toBe(0);
    await channel.send.finish();
    expect(await channel.recv.next()).toBeNull();
    expect(a.counters.sent.request.frames).toBe(101);
    await eventually(() => b.counters.sent.request.frames === 101);
    expect(b.counters.received.request).toEqual(a.counters.sent.request);
    expect(a.counters.received.request).toEqual(b.counters.sent.request);
  });

  test("a server can send first, because the tag opens the stream without a frame", async () => {
    const { a, b } = await pair();
    b.handleStreams(StreamTag.stats, async ({ send }) => {
      for (let i = 0; i < 3; i++) await send?.write(Uint8Array.of(i));
      await send?.finish();
    });
    const channel = await a.openBi(b.id, StreamTag.stats);
    for (let i = 0; i < 3; i++) expect(await channel.recv.next()).toEqual(Uint8Array.of(i));
    expect(await channel.recv.next()).toBeNull();
    await channel.send.finish();
  });

  test("a thousand one-way frames arrive in order", async () => {
    const { a, b } = await pair();
    const got: number[] = [];
    b.handleStreams(StreamTag.message, async ({ recv, send }) => {
      expect(send).toBeUndefined();
      for (let frame = await recv.next(); frame !== null; frame = await recv.next()) got.push(frame[0] as number);
    });
    const stream = await a.openUni(b.id, StreamTag.message);
    for (let i = 0; i < 1_000; i++) expect(stream.tryWrite(Uint8Array.of(i & 0xff))).toBe(true);
    await stream.finish();
    await eventually(() => got.length === 1_000);
    expect(got).toEqual(Array.from({ length: 1_000 }, (_, i) => i & 0xff));
    expect(a.counters.sent.message).toEqual({ frames: 1_000, bytes: 5_000 });
    expect(b.counters.received.message).toEqual({ frames: 1_000, bytes: 5_000 });
  });

  test("streams with an unknown tag are reset with unknownTag and counted", async () => {
    const { a, b } = await pair();
    const channel = await a.openBi(b.id, 0x7f);
    await channel.send.write(Uint8Array.of(1));
    await expect(channel.recv.next()).rejects.toMatchObject({ code: "reset", streamCode: CloseCode.unknownTag });
    expect(b.counters.unknownTags).toBe(1);
    expect(b.peer(a.id)).toBeDefined();
  });

  test("extension tags take one handler each, and the gossip tag takes none", async () => {
    const { a, b } = await pair();
    const seen: number[] = [];
    b.handleStreams(0x80, ({ tag }) => {
      seen.push(tag);
    });
    expect(() => b.handleStreams(0x80, () => {})).toThrow(LinkError);
    expect(() => b.handleStreams(StreamTag.gossip, () => {})).toThrow(LinkError);
    const stream = await a.openUni(b.id, 0x80);
    await stream.write(Uint8Array.of(1));
    await eventually(() => seen.length === 1);
  });

  test("a stream that fails inside its handler does not affect the connection", async () => {
    const { a, b } = await pair();
    const ended: string[] = [];
    b.handleStreams(StreamTag.request, async ({ recv }) => {
      try {
        for (;;) await recv.next();
      } finally {
        ended.push("ended");
      }
    });
    const channel = await a.openBi(b.id, StreamTag.request);
    await channel.send.write(Uint8Array.of(1));
    await eventually(() => b.counters.received.request.frames === 1);
    channel.send.reset(9);
    await eventually(() => ended.length === 1);
    await expect(channel.recv.next()).rejects.toMatchObject({ code: "reset" });
    expect(a.peer(b.id)).toBeDefined();
  });

  test("a probe returns the round trip, needs no handler, and counts as one frame each way", async () => {
    const { a, b } = await pair();
    await expect(a.probe(b.id, 1_000)).rejects.toMatchObject({ code: "MESH_E_UNREACHABLE" });
    await a.connect(b.id);
    const before = b.peer(a.id)?.lastHeardMs ?? 0;
    for (let i = 0; i < 10; i++) expect(await a.probe(b.id, 5_000)).toBeLessThan(5_000);
    expect(a.counters.sent.probe).toEqual({ frames: 10, bytes: 100 });
    expect(a.counters.received.probe).toEqual({ frames: 10, bytes: 100 });
    expect(b.peer(a.id)?.lastHeardMs).toBeGreaterThan(before);
  });

  test("the pong of a ping arrives as an event", async () => {
    const { a, b } = await pair();
    expect(a.heartbeat(b.id, false)).toBe(false);
    await a.connect(b.id);
    const pongs: number[] = [];
    a.onEvent((event) => {
      if (event.kind === "pong" && event.peerId === b.id) pongs.push(event.rttMs);
    });
    expect(a.heartbeat(b.id, false)).toBe(true);
    await eventually(() => pongs.length === 1);
    expect(a.counters.pingsUnanswered).toBe(0);
    expect(a.sizes().probes).toBe(0);
    a.disconnect(b.id, CloseCode.shutdown);
    await eventually(() => a.sizes().probes === 0);
  });

  test("a connect that is cancelled or times out does not affect the shared dial", async () => {
    const { a, b } = await pair();
    const abort = new AbortController();
    const given = expect(a.connect(b.id, { signal: abort.signal })).rejects.toMatchObject({ code: "MESH_E_CANCELLED" });
    const hasty = expect(a.connect(b.id, { timeoutMs: 0 })).rejects.toMatchObject({ code: "MESH_E_TIMEOUT" });
    const patient = a.connect(b.id);
    abort.abort();
    await Promise.all([given, hasty]);
    expect((await patient).id).toBe(b.id);
    await expect(a.connect(b.id, { signal: AbortSignal.abort() })).rejects.toThrow();
  });

  test("callers that wait for a peer at its old address get the connection to its new one, whichever side dials", async () => {
    for (const found of ["learned", "comes by itself"]) {
      const [a, b] = [await create(1), await create(2)];
      const events = record(a);
      a.learnAddresses(b.id, ["127.0.0.1:1"]);
      const waiting = a.connect(b.id);
      await new Promise((resolve) => setTimeout(resolve, 50));
      if (found === "learned") {
        a.learnAddresses(b.id, b.boundAddresses());
        await a.connect(b.id);
      } else {
        b.learnAddresses(a.id, a.boundAddresses());
        await b.connect(a.id);
      }
      expect((await waiting).id).toBe(b.id);
      expect([a.sizes().dials, events.of("dial-failed")]).toEqual([0, []]);
    }
  });

  test("an unreachable peer causes a clear error and one event per dial", async () => {
    const a = await create(1, { dialTimeoutMs: 200 });
    const b = await create(2);
    const events = record(a);
    await expect(a.connect(b.id)).rejects.toMatchObject({ code: "MESH_E_UNREACHABLE" });
    a.learnAddresses(b.id, ["127.0.0.1:1"]);
    await expect(a.openBi(b.id, StreamTag.request)).rejects.toMatchObject({ code: "MESH_E_UNREACHABLE" });
    await expect(a.connect(a.id)).rejects.toMatchObject({ code: "MESH_E_UNREACHABLE" });
    expect(events.of("dial-failed").map((event) => event.code)).toEqual(["unreachable", "timeout", "invalid-argument"]);
    expect([a.counters.dialsFailed, a.sizes().dials, a.sizes().connections]).toEqual([3, 0, 0]);
  });

  test("close tells the peers the reason shutdown and fails pending operations", async () => {
    const { a, b } = await pair();
    const events = record(b);
    const own = record(a);
    b.handleStreams(StreamTag.request, async ({ recv }) => {
      while ((await recv.next()) !== null);
    });
    await a.connect(b.id);
    const channel = await a.openBi(b.id, StreamTag.request);
    await channel.send.write(Uint8Array.of(1));
    let retired = 0;
    channel.onRetired(() => {
      retired += 1;
    });
    const pending = channel.recv.next().catch((error: unknown) => error);
    a.sendGossip(b.id, new Uint8Array(32), Uint8Array.of(42), true);
    const lost = nextEvent(b, (event) => event.kind === "peer-lost");
    await a.close();
    expect(await lost).toMatchObject({ peerId: a.id, reason: "shutdown" });
    // Frames queued before the close were sent first.
    expect(events.of("gossip").map((event) => event.frame[0])).toEqual([42]);
    expect(await pending).toMatchObject({ name: "LinkError" });
    expect([retired, channel.retired]).toEqual([1, true]);
    expect(own.of("peer-lost")).toHaveLength(1);
    await expect(a.connect(b.id)).rejects.toMatchObject({ code: "MESH_E_CLOSED" });
    await expect(channel.send.write(Uint8Array.of(1))).rejects.toBeInstanceOf(Error);
    a.sendGossip(b.id, new Uint8Array(32), Uint8Array.of(1), false);
    await a.close();
    const sizes = Object.entries(a.sizes()).filter(([name, size]) => size !== 0 && name !== "knownPeers");
    expect(sizes).toEqual([]);
    expect(a.counters.connectionsClosed.shutdown).toBe(1);
    await eventually(() => b.counters.connectionsClosed.shutdown === 1);
  });

  test("after twenty peers have come and gone, every collection is back to its former size", async () => {
    const hub = await create(1);
    hub.handleStreams(StreamTag.request, async ({ recv, send }) => {
      for (let frame = await recv.next(); frame !== null; frame = await recv.next()) await send?.write(frame);
      await send?.finish();
    });
    const before = hub.sizes();
    for (let i = 0; i < 20; i++) {
      const guest = await implementation.create(100 + i);
      guest.learnAddresses(hub.id, hub.boundAddresses());
      const channel = await guest.openBi(hub.id, StreamTag.request);
      await channel.send.write(Uint8Array.of(i));
      expect(await channel.recv.next()).toEqual(Uint8Array.of(i));
      guest.sendGossip(hub.id, new Uint8Array(32).fill(i), Uint8Array.of(i), false);
      hub.sendGossip(guest.id, new Uint8Array(32).fill(i), Uint8Array.of(i), false);
      await guest.close();
    }
    // Poll, because the stream readers of `hub` end shortly after it learns that their connection has closed.
    await expect.poll(() => hub.sizes()).toEqual(before);
  });
});
