import { DecodeError } from "@meshwork/base";
import fc from "fast-check";
import { expect, test } from "vitest";
import { encodeFrame, FrameDecoder, FrameTooLargeError } from "./frames.js";

/** Cuts `bytes` at the given positions, modulo its length. */
function cut(bytes: Uint8Array, places: readonly number[]): Uint8Array[] {
  const ends = [...new Set(places.map((place) => place % (bytes.length + 1))), bytes.length].sort((a, b) => a - b);
  return ends.map((end, index) => bytes.slice(ends[index - 1] ?? 0, end));
}

test("a frame has its length in four big-endian bytes, followed by the payload", () => {
  expect([...encodeFrame(Uint8Array.of(1, 1))]).toEqual([0, 0, 0, 2, 1, 1]);
  expect([...encodeFrame(new Uint8Array(0))]).toEqual([0, 0, 0, 0]);
});

test("frames are decoded correctly for any chunk boundaries", () => {
  const payloads = fc.array(fc.uint8Array({ maxLength: 3_000 }), { maxLength: 8 });
  fc.assert(
    fc.property(payloads, fc.array(fc.nat(20_000), { maxLength: 30 }), fc.boolean(), (sent, places, byteByByte) => {
      const stream = Uint8Array.from(sent.flatMap((payload) => [...encodeFrame(payload)]));
      const decoder = new FrameDecoder(3_000);
      const everywhere = Array.from({ length: stream.length }, (_, index) => index);
      const received = cut(stream, byteByByte ? everywhere : places).flatMap((chunk) => decoder.push(chunk));
      expect(received.map((frame) => Buffer.from(frame))).toEqual(sent.map((payload) => Buffer.from(payload)));
      expect(decoder.end()).toBe("clean");
      expect(decoder.bufferedBytes).toBe(0);
    }),
  );
});

test("a stream ends cleanly only between two frames", () => {
  const frame = encodeFrame(Uint8Array.of(1, 2, 3));
  for (let length = 0; length <= frame.length; length++) {
    const decoder = new FrameDecoder(16);
    decoder.push(frame.subarray(0, length));
    expect(decoder.end()).toBe(length === 0 || length === frame.length ? "clean" : "truncated");
  }
});

test("in pieces, long frames lose their boundaries but no byte, and short ones stay whole", () => {
  const payloads = [5_000, 0, 40, 9_000, 300].map((length, at) => new Uint8Array(length).fill(at + 1));
  const stream = new Uint8Array(Buffer.concat(payloads.map(encodeFrame)));
  fc.assert(
    fc.property(fc.integer({ min: 1, max: 6_000 }), (chunkBytes) => {
      const decoder = new FrameDecoder(10_000);
      decoder.inPieces = true;
      const frames: Uint8Array[] = [];
      for (let at = 0; at < stream.length; at += chunkBytes)
        frames.push(...decoder.push(stream.subarray(at, at + chunkBytes)));
      expect(Buffer.concat(frames).equals(Buffer.concat(payloads))).toBe(true);
      expect(frames.filter(({ length }) => length === 0)).toHaveLength(1);
      expect(frames.filter((frame) => frame[0] === 3)).toEqual([payloads[2]]);
      expect(frames.at(-1)).toEqual(payloads[4]);
      expect([decoder.completed, decoder.end()]).toEqual([5, "clean"]);
    }),
  );
});

test("a length above the limit is rejected at its fourth byte, after earlier frames are returned", () => {
  const decoder = new FrameDecoder(4);
  const stream = Uint8Array.of(0, 0, 0, 4, 9, 9, 9, 9, 0, 0, 0, 5);
  expect(decoder.push(stream)).toEqual([Uint8Array.of(9, 9, 9, 9)]);
  expect(() => decoder.push(Uint8Array.of(1))).toThrow(FrameTooLargeError);
  expect(() => decoder.end()).toThrow(DecodeError);
  expect(() => new FrameDecoder(4).push(Uint8Array.of(255, 255, 255, 255))).toThrow(
    /4294967295 bytes above the limit of 4/,
  );
});

test("an announced length allocates nothing until data arrives", () => {
  const decoder = new FrameDecoder(1 << 30);
  decoder.push(Uint8Array.of(0x40, 0, 0, 0));
  decoder.push(new Uint8Array(10));
  expect(decoder.bufferedBytes).toBeLessThanOrEqual(2_048);
});

test("decoding is linear: 2 MB in one-byte chunks copy less than 2 bytes per byte", () => {
  const lengthBytes = 2 * 1024 * 1024;
  const decoder = new FrameDecoder(lengthBytes);
  decoder.push(encodeFrame(new Uint8Array(lengthBytes)).subarray(0, 4));
  let capacity = decoder.bufferedBytes;
  let growths = 0;
  let frames: Uint8Array[] = [];
  const one = Uint8Array.of(7);
  for (let sent = 0; sent < lengthBytes; sent++) {
    frames = decoder.push(one);
    if (decoder.bufferedBytes !== capacity) growths++;
    capacity = decoder.bufferedBytes;
  }
  expect(frames[0]?.length).toBe(lengthBytes);
  expect(growths).toBeLessThan(20);
});

test("random bytes give frames or a FrameTooLargeError", () => {
  fc.assert(
    fc.property(fc.array(fc.uint8Array({ maxLength: 40 }), { maxLength: 10 }), (chunks) => {
      const decoder = new FrameDecoder(64);
      try {
        for (const chunk of chunks)
          for (const frame of decoder.push(chunk)) expect(frame.length).toBeLessThanOrEqual(64);
      } catch (error) {
        expect(error).toBeInstanceOf(FrameTooLargeError);
      }
    }),
  );
});
