/** Tests probe streams, and the functions that the failure detector uses, on every implementation of the transport. */
import { MAX_PROBE_FRAME_BYTES } from "@meshwork/protocol";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import type { TransportLimits } from "../limits.js";
import { type Implementation, implementations } from "../testing/implementations.js";
import { eventually, HANG_LIMIT_MS, nextEvent, record } from "../testing/kit.js";
import { ManualClock } from "../testing/manual-clock.js";
import { type BiChannel, CloseCode, type InboundStream, StreamTag, type Transport } from "../types.js";

/**
 * In this ping, the nonce begins with 0x81. Its highest bit says that the sender is a neighbour of the receiver, and
 * watches whether the receiver is alive.
 */
const PING = Uint8Array.of(StreamTag.probe, 0, 0x81, 2, 3, 4, 5, 6, 7, 8);
const PONG = Uint8Array.of(StreamTag.probe, 1, 0x81, 2, 3, 4, 5, 6, 7, 8);
const QUESTION = Uint8Array.of(StreamTag.probe, 2, 7);
const ANSWER = Uint8Array.of(StreamTag.probe, 3, 8);

const transports: Transport[] = [];
const clock = new ManualClock();

afterEach(async () => {
  let closed = false;
  const closing = Promise.all(transports.splice(0).map((transport) => transport.close())).then(() => {
    closed = true;
  });
  // Keep advancing the manual clock, because `close` waits for its timers.
  while (!closed) {
    await clock.advance(100);
    await new Promise((resolve) => setImmediate(resolve));
  }
  await closing;
});

async function create(
  implementation: Implementation,
  n: number,
  limits?: Partial<TransportLimits>,
): Promise<Transport> {
  const transport = await implementation.create(n, limits);
  transports.push(transport);
  return transport;
}

/** Returns two transports, of which `a` knows the address of `b`. */
async function pair(
  implementation: Implementation,
  limits?: Partial<TransportLimits>,
): Promise<{ a: Transport; b: Transport }> {
  const [a, b] = [await create(implementation, 1, limits), await create(implementation, 2, limits)];
  a.learnAddresses(b.id, b.boundAddresses());
  return { a, b };
}

async function answer({ recv, send }: InboundStream): Promise<void> {
  expect(await recv.next()).toEqual(QUESTION);
  expect(await recv.next()).toBeNull();
  await send?.write(ANSWER);
  await send?.finish();
}

async function opened(from: Transport, to: Transport, frame: Uint8Array): Promise<BiChannel> {
  const channel = await from.openBi(to.id, StreamTag.probe);
  await channel.send.write(frame);
  return channel;
}

async function ask(from: Transport, to: Transport, frame = QUESTION): Promise<Uint8Array | null> {
  const channel = await opened(from, to, frame);
  await channel.send.finish();
  const reply = await channel.recv.next();
  expect(await channel.recv.next()).toBeNull();
  return reply;
}

describe.each(implementations())("probe streams on $name", (implementation) => {
  test("a question reaches the node's handler, which can still read its first frame, and the answer reaches the asker", async () => {
    const { a, b } = await pair(implementation);
    const events = record(b);
    b.handleStreams(StreamTag.probe, answer);
    expect(() => b.handleStreams(StreamTag.probe, answer)).toThrow(expect.objectContaining({ name: "LinkError" }));
    for (let i = 0; i < 3; i++) expect(await ask(a, b)).toEqual(ANSWER);
    expect(a.counters.sent.probe).toEqual({ frames: 3, bytes: 21 });
    await eventually(() => b.counters.sent.probe.frames === 3);
    expect([events.of("probed"), events.of("violation")]).toEqual([[], []]);
    await eventually(() => a.sizes().openProbeStreams === 0 && b.sizes().openProbeStreams === 0);
  });

  test("without a handler, questions are refused with unknownTag, but pings are answered", async () => {
    const { a, b } = await pair(implementation);
    const refused = await opened(a, b, QUESTION);
    await expect(refused.recv.next()).rejects.toMatchObject({ code: "reset", streamCode: CloseCode.unknownTag });
    expect([b.counters.unknownTags, b.counters.violations]).toEqual([1, 0]);
    expect(await a.probe(b.id, 5_000)).toBeLessThan(5_000);
    expect(await ask(a, b, PING)).toEqual(PONG);
  });

  test("a neighbour's ping is reported once, by datagram or stream, and never reaches the handler", async () => {
    const { a, b } = await pair(implementation);
    const events = record(b);
    b.handleStreams(StreamTag.probe, () => expect.unreachable());
    await a.connect(b.id);
    expect(a.heartbeat(b.id, true)).toBe(true);
    await eventually(() => events.of("probed").length === 1);
    expect(await ask(a, b, PING)).toEqual(PONG);
    expect(events.of("probed").map(({ peerId }) => peerId)).toEqual([a.id, a.id]);
  });

  test.each([
    ["a pong", PONG],
    ["a ping that is too short", PING.subarray(0, 9)],
    ["another lead byte", Uint8Array.of(StreamTag.sync, ...PING.subarray(1))],
    ["another lead byte before a question", Uint8Array.of(StreamTag.sync, 2, 7)],
    ["the lead byte alone", PING.subarray(0, 1)],
    ["an empty frame", new Uint8Array(0)],
    ["a frame above the limit", new Uint8Array(MAX_PROBE_FRAME_BYTES + 1).fill(2)],
  ])("%s as the first frame is a violation and ends only the stream", async (_what, frame) => {
    const { a, b } = await pair(implementation);
    const events = record(b);
    b.handleStreams(StreamTag.probe, () => expect.unreachable());
    const channel = await opened(a, b, frame);
    const refusal = { code: "reset", streamCode: CloseCode.protocolViolation };
    await expect(channel.recv.next()).rejects.toMatchObject(refusal);
    await eventually(() => b.counters.violations === 1);
    expect([events.of("violation").length, events.of("probed").length]).toEqual([1, 0]);
    expect(await a.probe(b.id, 5_000)).toBeLessThan(5_000);
  });

  test("a stream without a frame is a violation, and so is a unidirectional stream", async () => {
    const { a, b } = await pair(implementation);
    b.handleStreams(StreamTag.probe, () => expect.unreachable());
    const empty = await a.openBi(b.id, StreamTag.probe);
    await empty.send.finish();
    await expect(empty.recv.next()).rejects.toMatchObject({ streamCode: CloseCode.protocolViolation });
    const oneWay = await a.openUni(b.id, StreamTag.probe);
    await oneWay.write(QUESTION).catch(() => {});
    await eventually(() => b.counters.violations === 2);
    expect(b.counters.unknownTags).toBe(1);
  });

  test("the largest frame passes, but an oversized answer or too many frames fail at the reader", async () => {
    const { a, b } = await pair(implementation, { maxProbeFrames: 3 });
    const largest = new Uint8Array(MAX_PROBE_FRAME_BYTES).fill(9);
    largest.set(QUESTION);
    b.handleStreams(StreamTag.probe, async ({ recv, send }) => {
      const question = (await recv.next()) as Uint8Array;
      if (question.length === largest.length) await send?.write(question);
      else if (question[2] === 7) await send?.write(new Uint8Array(MAX_PROBE_FRAME_BYTES + 1));
      else for (let i = 0; i < 4; i++) send?.tryWrite(ANSWER);
      await send?.finish();
    });
    expect(await ask(a, b, largest)).toEqual(largest);
    const failure = { name: expect.stringMatching(/^(DecodeError|FrameTooLargeError)$/) };
    const oversized = await opened(a, b, QUESTION);
    await expect(oversized.recv.next()).rejects.toMatchObject(failure);
    const talkative = await opened(a, b, Uint8Array.of(StreamTag.probe, 2, 8));
    const readAll = async () => {
      while ((await talkative.recv.next()) !== null);
    };
    await expect(readAll()).rejects.toMatchObject(failure);
  });

  test("of a thousand concurrent questions from one peer, 128 are held, and other peers are served", async () => {
    // Raise the time limits, because they would end some of the streams on a slow machine.
    const patient = { headerTimeoutMs: HANG_LIMIT_MS, openTimeoutMs: HANG_LIMIT_MS, probeStreamMs: HANG_LIMIT_MS };
    const { a: greedy, b } = await pair(implementation, patient);
    const guest = await create(implementation, 3);
    guest.learnAddresses(b.id, b.boundAddresses());
    const held: InboundStream[] = [];
    b.handleStreams(StreamTag.probe, (stream) => {
      if (stream.peerId === greedy.id) held.push(stream);
      else return answer(stream);
    });
    await greedy.connect(b.id);
    const streams = await Promise.all(Array.from({ length: 1_000 }, () => opened(greedy, b, QUESTION)));
    await eventually(() => held.length + b.counters.refusedStreams === 1_000);
    expect([held.length, b.counters.refusedStreams, b.sizes().openProbeStreams]).toEqual([128, 872, 128]);
    expect(await ask(guest, b)).toEqual(ANSWER);
    expect(await guest.probe(b.id, 5_000)).toBeLessThan(5_000);
    expect(await greedy.probe(b.id, 5_000)).toBeLessThan(5_000);
    expect(b.counters.violations).toBe(0);
    const outcomes = streams.map(({ recv }) =>
      recv.next().catch(({ streamCode }: { streamCode?: number }) => streamCode),
    );
    // Answer the pending probe requests, which frees their streams for new requests.
    for (const { recv, send } of held) {
      recv.stop(0);
      await send?.write(ANSWER);
      await send?.finish();
    }
    const codes = await Promise.all(outcomes);
    expect(codes.filter((code) => code === CloseCode.overCapacity)).toHaveLength(872);
    for (const { recv, send } of streams) {
      recv.stop(0);
      send.reset(0);
    }
    await eventually(() => b.sizes().openProbeStreams === 0 && greedy.sizes().openProbeStreams === 0);
    void opened(greedy, b, QUESTION);
    await eventually(() => held.length === 129);
  });
});

describe.each(implementations(clock))("probe streams and time on $name", (implementation) => {
  let a: Transport;
  let b: Transport;

  beforeEach(async () => {
    ({ a, b } = await pair(implementation));
    await a.connect(b.id);
    await eventually(() => b.isConnected(a.id));
  });

  test("an answer may take 4.5 s, and a stream that is still open after 10 s is ended", async () => {
    const held: InboundStream[] = [];
    b.handleStreams(StreamTag.probe, async (stream) => {
      expect(await stream.recv.next()).toEqual(QUESTION);
      held.push(stream);
    });
    const [slow, never] = [await opened(a, b, QUESTION), await opened(a, b, QUESTION)];
    await eventually(() => held.length === 2);
    await clock.advance(4_500);
    await held[0]?.send?.write(ANSWER);
    expect(await slow.recv.next()).toEqual(ANSWER);
    const late = never.recv.next().catch((error: unknown) => error);
    const unread = await opened(a, b, QUESTION);
    await eventually(() => held.length === 3);
    await clock.advance(5_499);
    expect([a.sizes().openProbeStreams, b.sizes().openProbeStreams]).toEqual([3, 3]);
    await clock.advance(1);
    expect([a.sizes().openProbeStreams, b.sizes().openProbeStreams]).toEqual([1, 1]);
    // Whichever end closes the stream first, nothing more can be read or written.
    expect(await late).toSatisfy((how) => how === null || (how as { name: string }).name === "LinkError");
    await expect(held[1]?.send?.write(ANSWER)).rejects.toMatchObject({ name: "LinkError" });
    expect(await held[1]?.recv.next()).toBeNull();
    await held[2]?.send?.write(ANSWER);
    expect(await unread.recv.next()).toEqual(ANSWER);
  });

  test("pings and unanswered questions do not keep a connection open forever", async () => {
    const events = record(b);
    b.handleStreams(StreamTag.probe, () => {});
    for (let s = 0; s < 19; s++) {
      await clock.advance(1_000);
      await a.probe(b.id, 10_000_000);
      expect(await ask(a, b, PING)).toEqual(PONG);
    }
    expect(events.of("probed")).toHaveLength(19);
    // Opening the probe stream at 19 s restarts the idle timeout of 30 s. The end of that stream does not restart it.
    const question = await opened(a, b, QUESTION);
    question.recv.next().catch(() => {});
    await eventually(() => b.sizes().openProbeStreams === 1);
    await clock.advance(28_000);
    expect([a.isConnected(b.id), b.isConnected(a.id)]).toEqual([true, true]);
    const lost = nextEvent(b, (event) => event.kind === "peer-lost");
    await clock.advance(8_000);
    expect(await lost).toMatchObject({ reason: "idle" });
  });

  test("a released connection is closed when its idle time is over, and not before", async () => {
    await clock.advance(2_000);
    a.hold(b.id, "used")();
    b.hold(a.id, "used")();
    await clock.advance(29_800);
    expect([a.isConnected(b.id), b.isConnected(a.id)]).toEqual([true, true]);
    const lost = nextEvent(b, (event) => event.kind === "peer-lost");
    await clock.advance(400);
    expect(await lost).toMatchObject({ reason: "idle" });
  });

  test("a connection that carries only pings is closed as idle", async () => {
    const events = record(b);
    const lost = nextEvent(b, (event) => event.kind === "peer-lost");
    for (let s = 0; s < 30; s++) {
      await Promise.all([a.probe(b.id, 10_000_000), ask(a, b, PING)]);
      await clock.advance(s < 29 ? 1_000 : 6_000);
    }
    expect(await lost).toMatchObject({ reason: "idle" });
    expect(events.of("probed")).toHaveLength(30);
  });

  test("the last sign of life is the time of the last byte, and undefined without a connection", async () => {
    expect(a.lastHeardMs("0".repeat(64))).toBeUndefined();
    await clock.advance(3_000);
    await a.probe(b.id, 10_000_000);
    await eventually(() => b.lastHeardMs(a.id) === clock.now());
    expect(a.lastHeardMs(b.id)).toBe(clock.now());
    await clock.advance(2_000);
    expect(b.lastHeardMs(a.id)).toBe(clock.now() - 2_000);
    // Unlike the method `lastHeardMs` above, the field `PeerInfo.lastHeardMs` counts only data from the peer's code,
    // and ignores QUIC acknowledgements.
    expect(b.peer(a.id)?.lastHeardMs).toBe(clock.now() - 2_000);
    // Any byte from the peer counts as a sign of life, including gossip.
    a.sendGossip(b.id, new Uint8Array(32), Uint8Array.of(1), false);
    await eventually(() => b.lastHeardMs(a.id) === clock.now());
    a.disconnect(b.id, CloseCode.probeTimeout);
    expect(a.lastHeardMs(b.id)).toBeUndefined();
    await eventually(() => b.lastHeardMs(a.id) === undefined);
  });

  test("QUIC acknowledgements show both ends that the peer is alive, and its own code is pinged only every four seconds", async () => {
    const [atA, atB] = [record(a), record(b)];
    const pings = () => [atB.of("probed").length, atA.of("pong").length];
    const startedMs = clock.now();
    for (let second = 0; second < 8; second++) {
      expect(a.heartbeat(b.id, true)).toBe(true);
      const asked = second < 4 ? 1 : 2;
      await eventually(() => pings().every((count) => count === asked));
      // A call of `lastHeardMs` requests a QUIC acknowledgement from the peer, and only the next call sees that
      // acknowledgement, so poll. Only one end of the connection sends such requests. For the other end, the arriving
      // request is the sign of life, which it sees in its own next call of `lastHeardMs`.
      await eventually(() => (b.lastHeardMs(a.id) ?? 0) >= clock.now() - 1_000);
      await eventually(() => a.lastHeardMs(b.id) === clock.now());
      expect(a.peer(b.id)?.lastHeardMs).toBe(startedMs + (second < 4 ? 0 : 4_000));
      await clock.advance(1_000);
    }
    await a.probe(b.id, 10_000_000);
    await clock.advance(4_000);
    a.heartbeat(b.id, false);
    await eventually(() => atA.of("pong").length === 3);
    expect(atB.of("probed")).toHaveLength(2);
  });

  test("when a connection ends, its probe streams and their timer end, too", async () => {
    const held: InboundStream[] = [];
    b.handleStreams(StreamTag.probe, (stream) => void held.push(stream));
    for (let i = 0; i < 5; i++) await opened(a, b, QUESTION);
    await eventually(() => held.length === 5);
    a.disconnect(b.id, CloseCode.probeTimeout);
    await eventually(() => a.sizes().openProbeStreams === 0 && b.sizes().openProbeStreams === 0);
    await eventually(() => b.sizes().connections === 0 && a.sizes().connections === 0);
    expect(clock.pendingTimers).toBe(0);
  });
});
