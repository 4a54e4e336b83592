import { afterEach, expect, test, vi } from "vitest";
import { evenIfFull } from "./even-if-full.js";

afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

test.each([
  ["a running console writes its file once", false, 1],
  ["a closed console writes nothing", true, 0],
])("when space is freed, %s", (_, isClosed, writes) => {
  vi.useFakeTimers();
  const warn = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  const disk = { isFull: true, writes: 0 };
  const closing = new AbortController();
  evenIfFull(
    "console.json",
    () => {
      if (disk.isFull) throw Object.assign(new Error("no space left"), { code: "ENOSPC" });
      disk.writes++;
    },
    closing.signal,
  );
  vi.advanceTimersByTime(10_000);
  if (isClosed) closing.abort();
  disk.isFull = false;
  vi.advanceTimersByTime(10_000);
  expect(disk.writes).toBe(writes);
  expect(warn).toHaveBeenCalledOnce();
});
