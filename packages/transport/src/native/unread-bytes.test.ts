import { setImmediate } from "node:timers/promises";
import { peerUser, Shares, SMALL_MACHINE_BYTES } from "@meshwork/base";
import { expect, test } from "vitest";
import { LinkError } from "../link/link.js";
import { ArrivedBytes } from "../link/link-rules.js";
import { UnreadBytes } from "./unread-bytes.js";

const KIB = 2 ** 10;

function streamWith(unread: UnreadBytes, bytes: number) {
  const stream = {
    unreadBytes: bytes,
    giveUp() {
      stream.unreadBytes = 0;
      unread.changed(stream, -bytes);
    },
  };
  unread.changed(stream, bytes);
  return stream;
}

test.each([
  ["a peer", true, 128],
  ["a stranger", false, 32],
])("%s with too many unread bytes loses its newest large streams", async (_, isKnown, most) => {
  const unread = new UnreadBytes();
  if (isKnown) unread.countAgainst(new Shares({ memoryBytes: SMALL_MACHINE_BYTES }).open(peerUser("a")));
  const large = Array.from({ length: 1_000 }, () => streamWith(unread, 256 * KIB));
  const gossip = streamWith(unread, 100);
  await setImmediate();
  expect(large.map(({ unreadBytes }) => unreadBytes > 0)).toEqual(large.map((_, n) => n < most));
  expect(gossip.unreadBytes).toBe(100);
});

test("a stream that is given up after its end does not look complete", async () => {
  const ignore = () => {};
  const arrived = new ArrivedBytes(ignore, ignore);
  arrived.push(Uint8Array.of(1));
  arrived.end(null);
  arrived.fail(new LinkError("closed", "given up"));
  await expect(arrived.read(1)).rejects.toThrow("given up");
});
