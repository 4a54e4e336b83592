import { mkdtempSync, readdirSync, renameSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { NodeFolder } from "@meshwork/log";
import { expect, onTestFinished, test, vi } from "vitest";
import { DiskWatch } from "./disk-watch.js";

test("the disk of a directory is known after the first look, and unknown without the directory", async () => {
  const [here, nowhere] = [tmpdir(), "/nowhere"].map((path) => new DiskWatch(path));
  await vi.waitFor(() => expect(here!.read()?.sizeBytes).toBeGreaterThan(0));
  const { freeBytes, sizeBytes } = here!.read()!;
  expect(freeBytes).toBeLessThanOrEqual(sizeBytes);
  expect(nowhere!.read()).toBeUndefined();
});

test("a look refreshes the cached figures at once", async () => {
  const directory = mkdtempSync(join(tmpdir(), "meshwork-disk-"));
  const disk = new DiskWatch(directory);
  await vi.waitFor(() => expect(disk.read()).toBeDefined());
  rmSync(directory, { recursive: true });
  await disk.look();
  expect(disk.read()).toBeUndefined();
});

test("after a failed write, nothing is free until the disk takes something again", async () => {
  const directory = mkdtempSync(join(tmpdir(), "meshwork-disk-"));
  let nowMs = performance.now();
  vi.spyOn(performance, "now").mockImplementation(() => nowMs);
  onTestFinished(() => void vi.restoreAllMocks());
  const disk = new DiskWatch(directory);
  await vi.waitFor(() => expect(disk.read()?.freeBytes).toBeGreaterThan(0));
  renameSync(directory, `${directory}-away`);
  disk.failed();
  const freeLater = () => {
    nowMs += 2_000;
    return disk.read()?.freeBytes;
  };
  for (let reading = 0; reading < 3; reading += 1) {
    expect(freeLater()).toBe(0);
    await new Promise((resolve) => setTimeout(resolve, 20));
  }
  renameSync(`${directory}-away`, directory);
  await vi.waitFor(() => expect(freeLater()).toBeGreaterThan(0));
  await vi.waitFor(() => expect(readdirSync(directory)).toEqual([]));
  rmSync(directory, { recursive: true });
});

test("after a failed write, the figures from before it never come back", async () => {
  const directory = mkdtempSync(join(tmpdir(), "meshwork-disk-"));
  const space = vi.spyOn(NodeFolder.prototype, "space").mockResolvedValue({ freeBytes: 9e9, sizeBytes: 1e10 });
  vi.spyOn(performance, "now").mockReturnValue(0);
  onTestFinished(() => void vi.restoreAllMocks());
  const disk = new DiskWatch(directory);
  await vi.waitFor(() => expect(disk.read()?.freeBytes).toBe(9e9));
  space.mockResolvedValue({ freeBytes: 2e6, sizeBytes: 1e10 });
  disk.failed();
  expect(await vi.waitUntil(() => disk.read()?.freeBytes)).toBe(2e6);
  await vi.waitFor(() => expect(readdirSync(directory)).toEqual([]));
  rmSync(directory, { recursive: true });
});

test.each(["full", "broken"])("the first reading after the repair of a %s disk shows its space", async (fault) => {
  const directory = mkdtempSync(join(tmpdir(), "meshwork-disk-"));
  const space = vi.spyOn(NodeFolder.prototype, "space");
  space.mockResolvedValue({ freeBytes: fault === "full" ? 0 : 9e9, sizeBytes: 1e10 });
  vi.useFakeTimers();
  const timers = vi.spyOn(globalThis, "setTimeout");
  onTestFinished(() => {
    vi.restoreAllMocks();
    vi.useRealTimers();
    rmSync(directory, { recursive: true });
  });
  const looks = vi.spyOn(DiskWatch.prototype, "look");
  const disk = new DiskWatch(directory);
  await looks.mock.results[0]!.value;
  if (fault === "broken") disk.failed();
  space.mockResolvedValue({ freeBytes: 9e9, sizeBytes: 1e10 });
  // The test calls the timer's function itself, so that it can await the work on the real disk.
  vi.clearAllTimers();
  await timers.mock.lastCall?.[0]();
  expect([disk.read()?.freeBytes, vi.getTimerCount()]).toEqual([9e9, 0]);
  disk.failed();
  disk.stop();
  expect(vi.getTimerCount()).toBe(0);
});
