import { expect, test } from "vitest";
import { MemoryWatch, scaleFor } from "./memory-watch.js";

const MIB = 2 ** 20;

test.each([
  [100, 512, 1],
  [256, 512, 1],
  [320, 512, 1 / 2],
  [384, 512, 1 / 8],
  [430, 512, 1 / 16],
  [600, 512, 1 / 16],
  [15_000, 16_384, 1],
  [15_616, 16_384, 1 / 2],
])("with %d of %d MiB in use, the pools have %d of their size", (used, limit, scale) => {
  expect(scaleFor(used * MIB, limit * MIB)).toBe(scale);
});

function watched() {
  const process = { liveMib: 100, garbageMib: 0, nowMs: 0, collections: 0, scales: [] as number[] };
  const watch = new MemoryWatch({
    limitBytes: 512 * MIB,
    usedBytes: () => (process.liveMib + process.garbageMib) * MIB,
    trim: () => {},
    collect: () => {
      Object.assign(process, { garbageMib: 0, nowMs: process.nowMs + 100, collections: process.collections + 1 });
    },
    nowMs: () => process.nowMs,
    onScale: (scale) => process.scales.push(scale),
  });
  const run = (ms: number, change = () => {}) => {
    for (const endMs = process.nowMs + ms; process.nowMs < endMs; process.nowMs += 20) {
      change();
      watch.check(process.nowMs);
    }
  };
  return { process, run };
}

test("the pools shrink while memory is short, and grow again afterwards", () => {
  const { process, run } = watched();
  for (const liveMib of [100, 320, 400, 100]) run(1_000, () => Object.assign(process, { liveMib }));
  expect(process.scales).toEqual([1 / 2, 1 / 8, 1]);
});

test("a program whose own data fills the memory is not collected again and again", () => {
  const { process, run } = watched();
  process.liveMib = 450;
  run(60_000);
  expect(process.collections).toBe(1);
});

test("the node goes on working between its collections, however fast garbage grows", () => {
  const { process, run } = watched();
  process.liveMib = 390;
  run(10_000, () => (process.garbageMib += 4));
  expect(process.collections * 100).toBeGreaterThan(1_000);
  expect(process.collections * 100).toBeLessThan(4_000);
});
