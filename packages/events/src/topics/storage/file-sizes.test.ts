import { expect, test } from "vitest";
import { fileBytesFor, ownBytesOn } from "./file-sizes.js";

const MIB = 1024 ** 2;

test.each<[string, number, object | undefined, number]>([
  ["a writer with a large disk", 1024 * MIB, undefined, 64],
  ["a writer with 50 MB", 12.5 * MIB, undefined, 12.5 / 8],
  ["a keeper without limits", 1024 * MIB, {}, 64],
  ["a keeper of 128 MiB", 1024 * MIB, { bytes: 128 * MIB }, 16],
  ["a keeper that compacts", 1024 * MIB, { compact: true }, 2],
  ["a keeper of 8 MiB", 1024 * MIB, { bytes: 8 * MIB }, 1],
])("%s has files that it can delete one by one", (_, ownBytes, limits, mib) => {
  expect(fileBytesFor(ownBytes, limits)).toBe(mib * MIB);
});

test("a node uses a quarter of its disk for events that wait for a keeper, and at most 1 GiB", () => {
  const diskOf = (mib: number) => ({ freeBytes: 0, sizeBytes: mib * MIB });
  expect(ownBytesOn(diskOf(100))).toBe(25 * MIB);
  expect(ownBytesOn(diskOf(100_000))).toBe(1024 * MIB);
  expect(ownBytesOn(undefined)).toBe(1024 * MIB);
});
