import { randomBytes } from "node:crypto";
import { deflateRawSync, inflateRawSync } from "node:zlib";
import { expect, test } from "vitest";
import { ThreadDeflater } from "./thread-deflater.js";

test("the deflater refuses small writes, and large writes while 2 MiB wait", async () => {
  const [deflater, plain] = [new ThreadDeflater(), Buffer.alloc(65_536, "tea")];
  expect(deflater.accepts(1_000)).toBe(false);
  const frames: Promise<Buffer>[] = [];
  while (deflater.accepts(plain.length)) frames.push(deflater.deflate(plain, {}));
  expect(deflater.waitingBytes).toBe(2 * 2 ** 20);
  for (const frame of await Promise.all(frames)) expect(inflateRawSync(frame).equals(plain)).toBe(true);
  expect([deflater.waitingBytes, deflater.accepts(plain.length)]).toEqual([0, true]);
});

test("the deflater returns the same bytes as zlib on the JavaScript thread, also if they do not shrink", async () => {
  const options = { level: 3, dictionary: Buffer.alloc(4_096, "tea") };
  for (const plain of [Buffer.of(1), Buffer.alloc(65_536, "tea"), randomBytes(65_536)])
    expect((await new ThreadDeflater().deflate(plain, options)).equals(deflateRawSync(plain, options))).toBe(true);
});
