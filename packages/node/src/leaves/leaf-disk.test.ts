import { expect, onTestFinished, test, vi } from "vitest";
import { LeafDisk } from "./leaf-disk.js";

test("a disk that hovers around the limit is reported once, and again when it has room", async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const space = { sizeBytes: 1_000, freeBytes: 500 };
  const reports: [number, boolean][] = [];
  const disk: LeafDisk = new LeafDisk({ space: async () => space, isReadOnly: async () => false }, () =>
    reports.push([space.freeBytes, disk.isLow]),
  );
  await disk.watch();
  for (space.freeBytes of [201, 199, 201, 0, 201, 500]) await vi.advanceTimersToNextTimerAsync();
  expect(reports).toEqual([
    [199, true],
    [500, false],
  ]);
  disk.stop();
  expect(vi.getTimerCount()).toBe(0);
});
