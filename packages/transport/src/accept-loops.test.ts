/**
 * Tests that the accept loops do not spin on a closed connection or endpoint, which answers every call with null at
 * once.
 */

import { encodeFrame, encodeHello } from "@meshwork/protocol";
import { idOf } from "@meshwork/protocol/testing";
import { expect, test } from "vitest";
import type { LinkBiStream, LinkCloseReason, LinkConnection, LinkEndpoint } from "./link/link.js";
import { helloOf, record } from "./testing/kit.js";
import { settle } from "./testing/manual-clock.js";
import { Transport } from "./transport.js";
import { ALPN_GOSSIP, ALPN_MESHWORK } from "./types.js";

/** Returns `null` to every call and counts the calls. After a thousand it stops answering, so that a spinning loop fails instead of hanging. */
function closedChannel(): { asked: () => number; ask: () => Promise<null> } {
  let asked = 0;
  return {
    asked: () => asked,
    ask: () => {
      asked += 1;
      return asked > 1_000 ? new Promise(() => {}) : Promise.resolve(null);
    },
  };
}

function closedConnection(alpn: string): { link: LinkConnection; asked: () => number[] } {
  const [uni, bi, datagram] = [closedChannel(), closedChannel(), closedChannel()];
  let end: (reason: LinkCloseReason) => void = () => {};
  const closed = new Promise<LinkCloseReason>((resolve) => {
    end = resolve;
  });
  const refuse = () => Promise.reject(new Error("closed"));
  const link: LinkConnection = {
    key: 1,
    remoteId: idOf(2),
    alpn,
    direction: "inbound",
    openUni: refuse,
    openBi: refuse,
    acceptUni: uni.ask,
    acceptBi: bi.ask,
    sendDatagram: () => false,
    requestAck: () => {},
    readDatagram: datagram.ask,
    rttMs: () => undefined,
    path: () => undefined,
    stats: () => ({ sentBytes: 0, receivedBytes: 0, sentPackets: 0, receivedPackets: 0 }),
    close: (code, reason) => end({ by: "local", code, reason }),
    closed,
  };
  return { link, asked: () => [uni.asked(), bi.asked(), datagram.asked()] };
}

/** A transport whose endpoint accepts these connections and then returns only null. */
function transportOf(...waiting: LinkConnection[]) {
  const accepts = closedChannel();
  const endpoint: LinkEndpoint = {
    id: idOf(1),
    boundAddresses: () => [],
    setAlpns: () => {},
    connect: () => Promise.reject(new Error("unused")),
    accept: () => {
      const next = waiting.shift();
      return next === undefined ? accepts.ask() : Promise.resolve(next);
    },
    close: async () => {},
  };
  return { accepts, transport: new Transport({ endpoint, hello: helloOf(1) }) };
}

test("a loop that spins on a closed channel: every accept loop ends at the first null", async () => {
  const gossip = closedConnection(ALPN_GOSSIP);
  const meshwork = closedConnection(ALPN_MESHWORK);
  const { transport, accepts } = transportOf(gossip.link, meshwork.link);
  await settle(10);
  expect(accepts.asked()).toBe(1);
  expect(gossip.asked()).toEqual([1, 1, 0]);
  // The transport must try only once to accept the stream that carries the peer's handshake message (hello).
  expect(meshwork.asked()).toEqual([0, 1, 0]);
  gossip.link.close(0, "");
  await transport.close();
});

test("a connection that ended during its hello is not registered", async () => {
  const frame = encodeFrame(encodeHello(helloOf(2)));
  const base = closedConnection(ALPN_MESHWORK).link;
  let end: (reason: LinkCloseReason) => void = () => {};
  const stream: LinkBiStream = {
    recv: { read: async () => frame, stop: () => {} },
    send: {
      write: async () => {},
      // End the connection while the hello exchange is still running.
      finish: async () => end({ by: "lost", code: -1, reason: "" }),
      reset: async () => {},
    },
  };
  const streams = [stream];
  const link: LinkConnection = {
    ...base,
    acceptBi: async () => streams.shift() ?? base.acceptBi(),
    closed: new Promise((resolve) => {
      end = resolve;
    }),
  };
  const { transport } = transportOf(link);
  const events = record(transport);
  await settle(10);
  expect(transport.counters.received.hello.frames).toBe(1);
  expect([transport.sizes().connections, transport.sizes().peers, transport.peers()]).toEqual([0, 0, []]);
  expect(events.all).toEqual([]);
  expect(transport.counters.connectionsClosed.lost).toBe(1);
  await transport.close();
});
