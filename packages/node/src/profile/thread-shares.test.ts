import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, expect, test } from "vitest";
import { readThreads, threadShares } from "./thread-shares.js";

const cleanups: (() => void)[] = [];
afterEach(() => {
  for (const cleanup of cleanups.splice(0)) cleanup();
});

function thread(directory: string, id: number, files: Readonly<Record<string, string>>): void {
  mkdirSync(join(directory, String(id)), { recursive: true });
  for (const [name, text] of Object.entries(files)) writeFileSync(join(directory, String(id), name), text);
}

const onLinux = test.skipIf(process.platform !== "linux");

onLinux("CPU time comes from schedstat or else from ticks, and a thread that has ended is left out", () => {
  const directory = mkdtempSync(join(tmpdir(), "meshwork-threads-"));
  cleanups.push(() => rmSync(directory, { recursive: true }));
  const status = "Name:\tx\nvoluntary_ctxt_switches:\t12\nnonvoluntary_ctxt_switches:\t99\n";
  thread(directory, 10, { comm: "node\n", status, schedstat: "1500000 7 3\n" });
  thread(directory, 11, { comm: "tokio-rt ) x\n", status, stat: `11 (tokio-rt ) x) S ${"0 ".repeat(10)}30 12 0 0` });
  thread(directory, 12, {});
  expect(readThreads(directory)).toEqual(
    new Map([
      [10, { name: "node", cpuMs: 1.5, wakeUps: 12 }],
      [11, { name: "tokio-rt ) x", cpuMs: 420, wakeUps: 12 }],
    ]),
  );
});

onLinux("the CPU time of this process's main thread is measured", () => {
  const cpu = process.cpuUsage();
  const processMs = () => (process.cpuUsage(cpu).user + process.cpuUsage(cpu).system) / 1_000;
  const before = readThreads()!;
  const shares = () => threadShares(before, readThreads()!);
  const mainOf = (all: ReturnType<typeof shares>) => all.filter(({ role }) => role === "main");
  // V8's other threads may take any part of the process's time, so the loop watches the main thread itself.
  while (mainOf(shares())[0]!.cpuMs < 100 && processMs() < 5_000);
  const all = shares();
  const [totalMs, expectedMs] = [all.reduce((sum, { cpuMs }) => sum + cpuMs, 0), processMs()];
  expect(mainOf(all)).toHaveLength(1);
  expect(mainOf(all)[0]!.cpuMs).toBeGreaterThanOrEqual(100);
  expect(totalMs).toBeGreaterThan(0.5 * expectedMs);
  expect(totalMs).toBeLessThan(2 * expectedMs);
});

test("each thread shows what it used between two readings; new threads start from zero, and ended threads are left out", () => {
  const before = new Map([
    [1, { name: "node", cpuMs: 100, wakeUps: 10 }],
    [2, { name: "gone", cpuMs: 50, wakeUps: 5 }],
  ]);
  const after = new Map([
    [1, { name: "node", cpuMs: 103, wakeUps: 14 }],
    [3, { name: "v8:ProfEvntProc", cpuMs: 5, wakeUps: 7 }],
    [4, { name: "iroh", cpuMs: 1, wakeUps: 2 }],
  ]);
  expect(threadShares(before, after, 1)).toEqual([
    { name: "v8:ProfEvntProc", role: "profiler", cpuMs: 5, wakeUps: 7 },
    { name: "node", role: "main", cpuMs: 3, wakeUps: 4 },
    { name: "iroh", role: "other", cpuMs: 1, wakeUps: 2 },
  ]);
});

test("there are no threads without /proc", () => {
  expect(readThreads("/nonexistent/task")).toBeUndefined();
});
