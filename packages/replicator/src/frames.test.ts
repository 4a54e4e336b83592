import { deflateRawSync } from "node:zlib";
import { DecodeError } from "@meshwork/base";
import { QUESTION } from "@meshwork/log";
import { VirtualClock } from "@meshwork/log/testing";
import { Random } from "@meshwork/protocol/testing";
import { expect, test } from "vitest";
import { Expansion } from "./expansion.js";
import { FRAME_BYTES, FrameDecoder, FrameEncoder } from "./frames.js";

const newCounts = () => ({ plainBytes: 0, framedBytes: 0 });

function decode(frames: Uint8Array, random = new Random(1, "chunks")): Buffer {
  const decoder = new FrameDecoder(newCounts());
  const parts: Uint8Array[] = [];
  for (let at = 0, length = 0; at < frames.length; at += length) {
    length = 1 + random.int(random.pick([1, 8, 500, 100_000]));
    decoder.push(frames.subarray(at, at + length));
    for (let plain = decoder.next(); plain !== undefined; plain = decoder.next()) parts.push(plain);
  }
  decoder.end();
  expect(parts.every(({ length }) => length <= FRAME_BYTES)).toBe(true);
  return Buffer.concat(parts);
}

function randomStream(random: Random, maxBytes: number) {
  const encoder = new FrameEncoder(newCounts());
  const pattern = random.bytes(100);
  const writes = Array.from({ length: 6 }, () =>
    random.pick([QUESTION, random.bytes(1 + random.int(300)), Buffer.alloc(1 + random.int(maxBytes), pattern)]),
  );
  return { plain: Buffer.concat(writes), frames: Buffer.concat(writes.map((bytes) => encoder.encode(bytes))) };
}

test("frames restore the stream, however it is cut into chunks", () => {
  for (let seed = 1; seed <= 100; seed++) {
    const random = new Random(seed, "frames");
    const { plain, frames } = randomStream(random, random.pick([3_000, 3 * FRAME_BYTES]));
    expect(decode(frames, random).equals(plain), `seed ${seed}`).toBe(true);
  }
});

test("damaged frames cause only a DecodeError", () => {
  let refused = 0;
  for (let seed = 1; seed <= 1_000; seed++) {
    const random = new Random(seed, "damage");
    const { frames } = randomStream(random, 5_000);
    for (let left = 1 + random.int(8); left > 0; left--) frames[random.int(frames.length)] = random.int(256);
    try {
      decode(random.chance(0.2) ? frames.subarray(0, random.int(frames.length)) : frames, random);
    } catch (error) {
      expect(error, `seed ${seed}`).toBeInstanceOf(DecodeError);
      refused++;
    }
  }
  expect(refused).toBeGreaterThan(100);
});

test("a frame that expands beyond its limit is refused", () => {
  const body = deflateRawSync(Buffer.alloc(FRAME_BYTES + 1));
  expect(() => decode(Buffer.concat([Buffer.of(0x80, 0, 0, body.length), body]))).toThrow("expands beyond");
});

test("random bytes go as they are, their repetition shrinks, and a question stays visible", () => {
  const encoder = new FrameEncoder(newCounts());
  const bytes = Buffer.concat([new Random(1, "bytes").bytes(200), QUESTION]);
  expect(encoder.encode(bytes)).toHaveLength(212);
  const again = encoder.encode(bytes);
  expect(again.length).toBeLessThan(30);
  expect(again.includes(QUESTION)).toBe(true);
});

test("a chunk of many tiny frames expands only as fast as its portions are taken", async () => {
  const [clock, counts] = [new VirtualClock(), newCounts()];
  let taken = 0;
  const expansion = new Expansion({ counts, clock }, async ({ length }) => {
    await clock.sleep(10);
    expect(counts.plainBytes - taken).toBeLessThanOrEqual(4 * FRAME_BYTES);
    taken += length;
  });
  await clock.runUntil(expansion.push(new FrameEncoder(newCounts()).encode(Buffer.alloc(100 * FRAME_BYTES))), 60_000);
  expect(taken).toBe(100 * FRAME_BYTES);
});

test("a slow frame is passed on in parts, whether it is deflated or not", async () => {
  const noise = Buffer.from(new Random(1, "bytes").bytes(6_000));
  for (const bytes of [noise, Buffer.from(noise.toString("hex"))]) {
    const clock = new VirtualClock();
    const parts: Buffer[] = [];
    const expansion = new Expansion({ counts: newCounts(), clock }, (part) => void parts.push(part));
    const encoder = new FrameEncoder(newCounts());
    const frames = Buffer.concat([encoder.encode(bytes), encoder.encode(bytes)]);
    for (let at = 0; at < frames.length; at += 1_000) {
      await clock.runUntil(
        expansion.push(frames.subarray(at, at + 1_000)).then(() => clock.sleep(1_000)),
        60_000,
      );
      if (at === 3_000) expect(Buffer.concat(parts).length).toBeGreaterThan(bytes.length / 2);
    }
    expect(Buffer.concat(parts).equals(Buffer.concat([bytes, bytes]))).toBe(true);
  }
});
