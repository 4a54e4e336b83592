import { deflateRawSync } from "node:zlib";
import { QUESTION } from "@meshwork/log";
import { VirtualClock } from "@meshwork/log/testing";
import { Random } from "@meshwork/protocol/testing";
import { expect, test, vi } from "vitest";
import { FrameWriter } from "./frame-writer.js";
import { type Deflater, FRAME_BYTES, FrameEncoder } from "./frames.js";

const newCounts = () => ({ plainBytes: 0, framedBytes: 0 });
const LARGE = Buffer.alloc(1_000);

function writerWith(deflate: Deflater["deflate"], isFull?: Promise<void>) {
  const sent: (Uint8Array | "end")[] = [];
  const write = (bytes: Uint8Array) => {
    sent.push(bytes);
    return isFull;
  };
  const channel = { write, end: () => void sent.push("end"), destroy: vi.fn() };
  const deflater = { waitingBytes: 0, accepts: (bytes: number) => bytes >= LARGE.length, deflate };
  return { sent, channel, writer: new FrameWriter(channel, newCounts(), deflater) };
}

test("the stream gets the same bytes in the same order, whenever the deflater finishes each frame", async () => {
  for (let seed = 1; seed <= 30; seed++) {
    const [random, clock] = [new Random(seed, "writes"), new VirtualClock()];
    const { sent, writer } = writerWith(async (plain, options) => {
      await clock.sleep(random.int(10));
      return deflateRawSync(plain, options);
    });
    const pattern = random.bytes(101);
    const writes = Array.from({ length: 8 }, () => {
      const events = Buffer.alloc(random.int(random.pick([500, 5_000, 3 * FRAME_BYTES])), pattern);
      return random.chance(0.3) ? Buffer.concat([events, QUESTION]) : events;
    });
    const run = async () => {
      for (const bytes of writes) {
        if (random.chance(0.5)) await clock.sleep(random.int(10));
        void writer.write(bytes);
      }
      writer.end();
      await clock.sleep(100);
    };
    await clock.runUntil(run(), 60_000);
    const encoder = new FrameEncoder(newCounts());
    const texts = sent.map((part) => (part === "end" ? part : Buffer.from(part).toString("hex")));
    expect(texts, `seed ${seed}`).toEqual([...writes.map((bytes) => encoder.encode(bytes).toString("hex")), "end"]);
  }
});

test("a small write goes out at once, before and after a large write", async () => {
  const { sent, writer } = writerWith(async (plain, options) => deflateRawSync(plain, options));
  expect([writer.write(QUESTION), sent.length]).toEqual([undefined, 1]);
  await writer.write(LARGE);
  expect([writer.write(QUESTION), sent.length]).toEqual([undefined, 3]);
});

test("a large write waits for a slow receiver, and fails with the stream", async () => {
  const isFull = Promise.reject(new Error("the stream has closed"));
  isFull.catch(() => {});
  const { writer } = writerWith(async (plain, options) => deflateRawSync(plain, options), isFull);
  await expect(writer.write(LARGE)).rejects.toThrow("the stream has closed");
});

test("nothing follows a frame that could not be compressed", async () => {
  const { sent, channel, writer } = writerWith(() => Promise.reject(new Error("out of memory")));
  await expect(writer.write(LARGE)).rejects.toThrow("out of memory");
  await expect(writer.write(QUESTION)).rejects.toThrow("out of memory");
  expect(sent).toEqual([]);
  expect(channel.destroy).toHaveBeenCalled();
});
