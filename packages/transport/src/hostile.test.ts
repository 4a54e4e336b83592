/**
 * Tests peers that break the protocol, on every kind of stream (`StreamTag`) and on both the meshwork and the gossip
 * ALPN. Nothing may crash, memory must stay bounded, and violations must be counted.
 */

import { encodeFrame, encodeHello } from "@meshwork/protocol";
import { idOf } from "@meshwork/protocol/testing";
import fc from "fast-check";
import { expect, test } from "vitest";
import { type Gatekeeper, OPEN_GATE } from "./admission/gatekeeper.js";
import { createMemoryTransport } from "./create.js";
import type { LinkConnection } from "./link/link.js";
import { MemoryNetwork } from "./memory/network.js";
import { dialRaw, eventually, HANG_LIMIT_MS, helloOf, record } from "./testing/kit.js";
import { ManualClock, settle, settled } from "./testing/manual-clock.js";
import { SteadyClock } from "./testing/steady-clock.js";
import { ALPN_GOSSIP, ALPN_MESHWORK, CloseCode, StreamTag, type Transport } from "./types.js";

const ATTACKER = idOf(66);

function victimOn(
  network: MemoryNetwork,
  limits: Parameters<typeof createMemoryTransport>[1]["limits"] = {},
  gate: Gatekeeper = OPEN_GATE,
): Transport {
  return createMemoryTransport(network, { id: idOf(1), hello: helloOf(1), limits, gate });
}

function attackerOn(network: MemoryNetwork, victim: Transport): Promise<LinkConnection> {
  return dialRaw(network.bind({ id: ATTACKER, alpns: [ALPN_MESHWORK, ALPN_GOSSIP] }), victim, helloOf(66));
}

/** Sends `bytes` on a unidirectional stream. The victim may stop the stream; that is not an error. */
async function sendRaw(link: LinkConnection, bytes: Uint8Array): Promise<void> {
  const stream = await link.openUni();
  try {
    await stream.write(bytes);
    await stream.finish();
  } catch {
    // The write fails if the victim refuses the stream, which is a valid response to bad input.
  }
}

function collectingHandlers(victim: Transport): { frames: number; failures: number } {
  const seen = { frames: 0, failures: 0 };
  for (const tag of [StreamTag.sync, StreamTag.stats, StreamTag.telemetry, StreamTag.request, StreamTag.message]) {
    victim.handleStreams(tag, async ({ recv, send }) => {
      try {
        for (;;) {
          const frame = await recv.next();
          if (frame === null) break;
          seen.frames += 1;
        }
        await send?.finish();
      } catch {
        seen.failures += 1;
        recv.stop(CloseCode.protocolViolation);
        send?.reset(CloseCode.protocolViolation);
      }
    });
  }
  return seen;
}

test("garbage on every tag: the victim keeps running and serves the next peer", async () => {
  const network = new MemoryNetwork({ clock: new SteadyClock() });
  const victim = victimOn(network, { maxViolationsPerConnection: 1_000_000 });
  collectingHandlers(victim);
  const link = await attackerOn(network, victim);
  await fc.assert(
    fc.asyncProperty(
      fc.integer({ min: 0, max: 255 }),
      fc.uint8Array({ maxLength: 200 }),
      fc.boolean(),
      async (tag, bytes, bi) => {
        if (!bi) return sendRaw(link, Uint8Array.of(tag, ...bytes));
        const stream = await link.openBi();
        try {
          await stream.send.write(Uint8Array.of(tag, ...bytes));
          await stream.send.finish();
        } catch {
          // The write fails if the victim refuses the stream, which is a valid response to bad input.
        }
        stream.recv.stop(0);
      },
    ),
  );
  for (let i = 0; i < 300; i++) link.sendDatagram(Uint8Array.from({ length: i % 20 }, (_, j) => (i * j) & 0xff));
  await settle();
  if (victim.peer(ATTACKER) === undefined) expect(victim.counters.connectionsClosed.protocolViolation).toBe(1);
  const friend = createMemoryTransport(network, { id: idOf(2), hello: helloOf(2) });
  friend.learnAddresses(victim.id, victim.boundAddresses());
  await friend.connect(victim.id);
  expect(await friend.probe(victim.id, 1_000)).toBeGreaterThanOrEqual(0);
  expect(victim.counters.unknownTags).toBeGreaterThan(0);
  await Promise.all([victim.close(), friend.close()]);
});

test("garbage instead of a hello is a violation and closes the connection, whichever side dialled", async () => {
  const network = new MemoryNetwork({ clock: new SteadyClock() });
  const victim = victimOn(network);
  const events = record(victim);
  const endpoint = network.bind({ id: ATTACKER, alpns: [ALPN_MESHWORK] });
  const shots = [
    encodeFrame(Uint8Array.from({ length: 100 }, (_, i) => i * 7)),
    encodeFrame(new Uint8Array(0)),
    Uint8Array.of(0xff, 0xff, 0xff, 0xff, 1, 2, 3),
    Uint8Array.of(0, 0, 0, 10, 1),
    new Uint8Array(0),
  ];
  for (const shot of shots) {
    const link = await endpoint.connect(victim.id, victim.boundAddresses(), ALPN_MESHWORK, {
      timeoutMs: HANG_LIMIT_MS,
    });
    const stream = await link.openBi();
    await stream.send.write(shot);
    await stream.send.finish();
    expect(await link.closed).toEqual({ by: "peer", code: CloseCode.protocolViolation, reason: "protocolViolation" });
  }
  await eventually(() => events.of("violation").length === shots.length);
  expect(victim.peers()).toEqual([]);
  expect(victim.counters.violations).toBe(shots.length);
  // Now the victim dials, and the peer answers with garbage.
  victim.learnAddresses(ATTACKER, endpoint.boundAddresses());
  const dial = victim.connect(ATTACKER);
  const answering = (async () => {
    const link = (await endpoint.accept()) as LinkConnection;
    const stream = await link.acceptBi();
    await stream?.send.write(encodeFrame(Uint8Array.of(1, 2, 3)));
    return link.closed;
  })();
  await expect(dial).rejects.toMatchObject({ code: "MESH_E_PROTOCOL" });
  expect((await answering).reason).toBe("protocolViolation");
  expect([victim.counters.dialsFailed, victim.sizes().pendingHellos]).toEqual([1, 0]);
  expect(victim.counters.violations).toBe(shots.length + 1);
  await victim.close();
});

test("a peer that disconnects right after its hello leaves no entry behind", async () => {
  const network = new MemoryNetwork({ clock: new SteadyClock() });
  const victim = victimOn(network);
  const endpoint = network.bind({ id: ATTACKER, alpns: [ALPN_MESHWORK] });
  victim.learnAddresses(ATTACKER, endpoint.boundAddresses());
  for (let i = 0; i < 20; i++) {
    (await attackerOn(network, victim)).close(0, "");
    await eventually(() => victim.counters.connectionsOpened.inbound === i + 1 && victim.sizes().connections === 0);
    const dial = victim.connect(ATTACKER).catch(() => {});
    const link = (await endpoint.accept()) as LinkConnection;
    const stream = await link.acceptBi();
    await stream?.recv.read(1_000);
    await stream?.send.write(encodeFrame(encodeHello(helloOf(i))));
    link.close(0, "");
    await dial;
  }
  await eventually(() => victim.sizes().connections === 0 && victim.sizes().peers === 0);
  await victim.close();
});

test("a missing hello times out, and no peer may have more than two pending", async () => {
  const clock = new ManualClock();
  const network = new MemoryNetwork({ clock });
  const victim = victimOn(network);
  const endpoint = network.bind({ id: ATTACKER, alpns: [ALPN_MESHWORK] });
  const links: LinkConnection[] = [];
  for (let i = 0; i < 8; i++) {
    const dialling = endpoint.connect(victim.id, victim.boundAddresses(), ALPN_MESHWORK, { timeoutMs: HANG_LIMIT_MS });
    await settle();
    links.push(await dialling);
  }
  expect(victim.sizes().pendingHellos).toBe(2);
  await clock.advance(14_900);
  expect(victim.sizes().pendingHellos).toBe(2);
  await clock.advance(200);
  const reasons = await Promise.all(links.map(async (link) => (await link.closed).reason));
  expect(reasons.filter((reason) => reason === "helloTimeout")).toHaveLength(2);
  expect(reasons.filter((reason) => reason === "overCapacity")).toHaveLength(6);
  expect([victim.sizes().pendingHellos, victim.sizes().connections, clock.pendingTimers]).toEqual([0, 0, 0]);
});

test("when all places for pending hellos are taken, the stranger that has been silent longest gives way", async () => {
  const clock = new ManualClock();
  const network = new MemoryNetwork({ clock });
  const ids = Array.from({ length: 6 }, (_, i) => `${i}`.padStart(64, "a"));
  const gate = { ...OPEN_GATE, isKnown: (peerId: string) => peerId === ids[0] };
  const victim = victimOn(network, { maxPendingHellos: 4 }, gate);
  const links: LinkConnection[] = [];
  for (const id of ids) {
    const endpoint = network.bind({ id, alpns: [ALPN_MESHWORK] });
    const dialling = endpoint.connect(victim.id, victim.boundAddresses(), ALPN_MESHWORK, { timeoutMs: HANG_LIMIT_MS });
    await settle();
    links.push(await dialling);
  }
  expect(victim.sizes().pendingHellos).toBe(4);
  expect((await links[1]?.closed)?.reason).toBe("overCapacity");
  expect((await links[2]?.closed)?.reason).toBe("overCapacity");
  await victim.close();
  expect((await links[0]?.closed)?.reason).toBe("shutdown");
});

test("garbage on the gossip ALPN: an oversized frame ends the stream, a bad header closes the connection", async () => {
  const network = new MemoryNetwork({ clock: new SteadyClock() });
  const victim = victimOn(network);
  const events = record(victim);
  const endpoint = network.bind({ id: ATTACKER, alpns: [ALPN_GOSSIP] });
  const link = await endpoint.connect(victim.id, victim.boundAddresses(), ALPN_GOSSIP, { timeoutMs: HANG_LIMIT_MS });
  const header = encodeFrame(new Uint8Array(32).fill(1));
  await sendRaw(link, Buffer.concat([header, encodeFrame(new Uint8Array(4_097))]));
  await eventually(() => events.of("violation").length === 1);
  await sendRaw(link, Buffer.concat([header, Uint8Array.of(0, 0, 0, 9, 1)]));
  await eventually(() => events.of("violation").length === 2);
  const bi = await link.openBi();
  await bi.send.write(Uint8Array.of(1));
  await eventually(() => events.of("violation").length === 3);
  expect(victim.peer(ATTACKER)).toBeDefined();
  await sendRaw(link, Buffer.concat([header, encodeFrame(Uint8Array.of(1))]));
  await eventually(() => events.of("gossip").length === 1);
  // A stream header of 40 bytes is accepted, because a future version may extend today's 32 bytes. A shorter header
  // violates the protocol.
  await sendRaw(link, Buffer.concat([encodeFrame(new Uint8Array(40)), encodeFrame(Uint8Array.of(2))]));
  await eventually(() => events.of("gossip").length === 2);
  await sendRaw(link, encodeFrame(new Uint8Array(31)));
  expect((await link.closed).reason).toBe("protocolViolation");
  await eventually(() => events.of("peer-lost").length === 1);
  await victim.close();
});

test("ten thousand streams with unknown tags: each is refused, then the connection is closed", async () => {
  const network = new MemoryNetwork({ clock: new SteadyClock() });
  const victim = victimOn(network);
  const link = await attackerOn(network, victim);
  await eventually(() => victim.peer(ATTACKER) !== undefined);
  let opened = 0;
  try {
    for (; opened < 10_000; opened++) {
      const stream = await link.openUni();
      await stream.write(Uint8Array.of(0x7f));
    }
  } catch {
    // This error is expected: the victim closes the connection, and the test checks the reason below.
  }
  expect((await link.closed).reason).toBe("protocolViolation");
  expect(opened).toBeLessThan(10_000);
  expect(victim.counters.unknownTags).toBeGreaterThan(100);
  await eventually(() => victim.sizes().connections === 0);
  await victim.close();
});

test("ten thousand gossip streams: 256 are read, and none is left behind", async () => {
  const network = new MemoryNetwork({ clock: new SteadyClock(), maxStreams: 20_000 });
  const victim = victimOn(network, { maxViolationsPerConnection: 1_000_000 });
  const link = await attackerOn(network, victim);
  await eventually(() => victim.peer(ATTACKER) !== undefined);
  for (let i = 0; i < 10_000; i++) {
    const stream = await link.openUni();
    await stream.write(Uint8Array.from([1, 0, 0, 0, 32, ...new Uint8Array(32).fill(i & 0xff)])).catch(() => {});
  }
  await eventually(() => victim.counters.droppedFrames === 0 && victim.sizes().gossipStreamsIn === 256);
  link.close(0, "");
  await eventually(() => victim.sizes().gossipStreamsIn === 0);
  expect(victim.sizes().connections).toBe(0);
  await victim.close();
});

test("unfinished headers time out", async () => {
  const clock = new ManualClock();
  const network = new MemoryNetwork({ clock });
  const victim = victimOn(network);
  const events = record(victim);
  const link = await settled(attackerOn(network, victim));
  for (let i = 0; i < 50; i++) {
    const stream = await link.openUni();
    await stream.write(Uint8Array.of(StreamTag.gossip, 0, 0, 0));
    const probe = await link.openBi();
    await probe.send.write(Uint8Array.of(StreamTag.probe, 0, 0));
  }
  await settle();
  expect(victim.sizes().gossipStreamsIn).toBe(50);
  await clock.advance(5_100);
  expect(victim.sizes().gossipStreamsIn).toBe(0);
  expect(events.of("violation").length).toBeGreaterThanOrEqual(50);
});

test("unfinished frames are buffered only up to the peer's limit", async () => {
  const network = new MemoryNetwork({ clock: new SteadyClock(), windowBytes: 1 << 20 });
  const limits = { peerBufferBytes: 4 << 20, maxViolationsPerConnection: 1_000_000 };
  const victim = victimOn(network, limits);
  const seen = collectingHandlers(victim);
  const link = await attackerOn(network, victim);
  // The peer opens 100 streams. On each, it announces a frame of 4 MB and sends only 1 MB.
  const part = new Uint8Array(1 << 20);
  part.set([StreamTag.sync, 0, 0x40, 0, 0]);
  for (let i = 0; i < 100; i++) {
    const stream = await link.openBi();
    stream.send.write(part).catch(() => {});
  }
  await eventually(() => seen.failures >= 90 || victim.sizes().bufferedBytes > limits.peerBufferBytes);
  expect(seen.frames).toBe(0);
  expect(victim.sizes().bufferedBytes).toBeLessThanOrEqual(limits.peerBufferBytes);
  link.close(0, "");
  await eventually(() => victim.sizes().bufferedBytes === 0);
  await victim.close();
});

test("peers that use up the buffers for all take nothing from the others", async () => {
  const network = new MemoryNetwork({ clock: new SteadyClock(), windowBytes: 1 << 20 });
  const victim = victimOn(network, { totalBufferBytes: 8 << 20, peerBufferBytes: 4 << 20 });
  const seen = collectingHandlers(victim);
  const part = new Uint8Array(1 << 20);
  part.set([StreamTag.sync, 0, 0x40, 0, 0]);
  const links = [];
  for (const id of [60, 61, 62]) {
    const link = await dialRaw(network.bind({ id: idOf(id), alpns: [ALPN_MESHWORK] }), victim, helloOf(id));
    links.push(link);
    for (let i = 0; i < 3; i++) void (await link.openBi()).send.write(part).catch(() => {});
  }
  await eventually(() => (victim.sizes().bufferedBytes ?? 0) + seen.failures * (1 << 20) >= 8 << 20);
  const honest = await dialRaw(network.bind({ id: idOf(63), alpns: [ALPN_MESHWORK] }), victim, helloOf(63));
  const { send } = await honest.openBi();
  await send.write(Uint8Array.from([StreamTag.sync, 0, 0, 0x40, 0, ...new Uint8Array(8_000)]));
  await send.write(new Uint8Array(0x4000 - 8_000));
  await eventually(() => seen.frames === 1);
  for (const link of [...links, honest]) link.close(0, "");
  await victim.close();
});

test("peers that come one after another buffer at most twice the common budget, and the largest ones give way", async () => {
  const network = new MemoryNetwork({ clock: new ManualClock() });
  const victim = victimOn(network, { totalBufferBytes: 12_000 });
  const seen = collectingHandlers(victim);
  const ids = Array.from({ length: 8 }, (_, at) => idOf(60 + at));
  for (const [at, id] of ids.entries()) {
    const link = await settled(dialRaw(network.bind({ id, alpns: [ALPN_MESHWORK] }), victim, helloOf(60 + at)));
    // The decoder allocates twice the bytes that have arrived, so each peer takes just less than its present fair part.
    const part = new Uint8Array(Math.floor(6_000 / (at + 1)) - 10);
    part.set([StreamTag.sync, 0, 0, 0x40, 0]);
    await (await link.openBi()).send.write(part);
    await settle();
    expect(victim.sizes().bufferedBytes).toBeLessThanOrEqual(24_000);
  }
  expect([ids.filter((id) => victim.peer(id) === undefined), seen.failures]).toEqual([[ids[0]], 1]);
});

test("requests that never end wait for each other, and notice the end of their connection", async () => {
  const network = new MemoryNetwork({ clock: new SteadyClock(), windowBytes: 1 << 20 });
  const victim = victimOn(network, { peerBufferBytes: 8 << 20 });
  const seen = collectingHandlers(victim);
  const link = await attackerOn(network, victim);
  const part = new Uint8Array(1 << 20);
  part.set([StreamTag.request, 0, 0x40, 0, 0]);
  for (let i = 0; i < 20; i++) {
    const stream = await link.openBi();
    stream.send.write(part).catch(() => {});
  }
  await eventually(() => victim.sizes().bufferedBytes > 1 << 20);
  expect([seen.failures, victim.counters.violations]).toEqual([0, 0]);
  link.close(0, "");
  await eventually(() => seen.failures === 20 && victim.sizes().bufferedBytes === 0);
  await victim.close();
});

test("a peer can neither answer a probe of another peer nor guess its nonce", async () => {
  const clock = new ManualClock();
  const network = new MemoryNetwork({ clock });
  const victim = victimOn(network);
  const link = await settled(attackerOn(network, victim));
  const quiet = await settled(dialRaw(network.bind({ id: idOf(5), alpns: [ALPN_MESHWORK] }), victim, helloOf(5)));
  const probing = victim.probe(idOf(5), 1_000).catch((error: unknown) => error);
  const datagram = quiet.readDatagram();
  await settle();
  const ping = (await datagram) as Uint8Array;
  link.sendDatagram(Uint8Array.of(ping[0] as number, 1, ...ping.subarray(2)));
  link.sendDatagram(Uint8Array.of(2, 1, 0, 0, 0, 0, 0, 0, 0, 0));
  await clock.advance(999);
  expect(victim.sizes().probes).toBe(1);
  await clock.advance(2);
  expect(await probing).toMatchObject({ code: "MESH_E_TIMEOUT" });
  expect(victim.sizes().probes).toBe(0);
});
