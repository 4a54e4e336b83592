import { expect, test, vi } from "vitest";
import { ManualClock } from "../testing/manual-clock.js";
import { ALPN_MESHWORK } from "../types.js";
import { PeerConnection } from "./peer-connection.js";

test.each([
  ["a look requests an acknowledgement", undefined, 1],
  ["a ping by datagram replaces that request", "datagram", 0],
  ["a ping on a stream does not replace it", "stream", 1],
] as const)("%s", async (_, ping, requests) => {
  const link = { alpn: ALPN_MESHWORK, stats: () => ({ receivedPackets: 0 }), requestAck: vi.fn() };
  const limits = { peerBufferBytes: 1, maxFrameBytes: 1 };
  const clock = new ManualClock();
  const connection = new PeerConnection(link as never, undefined, clock, limits as never, {} as never);
  connection.lifeMs(true);
  if (ping !== undefined) connection.pinged(ping);
  await clock.advance(1_000);
  expect(link.requestAck).toHaveBeenCalledTimes(requests);
  connection.lifeMs(true);
  await clock.advance(1_000);
  expect(link.requestAck).toHaveBeenCalledTimes(requests + 1);
});
