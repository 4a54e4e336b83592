import { spawn } from "node:child_process";
import { expect, test, vi } from "vitest";
import {
  isRunning,
  isSameProcess,
  markOf,
  ownMark,
  parseMark,
  parsePs,
  parseStat,
  readFromPs,
  readProcess,
} from "./identity.js";

test("process lines are parsed correctly, whatever the name contains", () => {
  const fields = Array.from({ length: 49 }, (_, index) => index + 4).join(" ");
  expect(parseStat(`12 (a) b (c)) S ${fields}`)).toEqual({
    name: "a) b (c)",
    parentPid: 4,
    startTime: "22",
    alive: true,
  });
  expect(parseStat(`12 (x) Z ${fields}`)?.alive).toBe(false);
  expect(parseStat("nonsense")).toBeUndefined();
  expect(parsePs(5, "    1 Ss   Fri Nov 20 13:31:00 2026     /bin/zsh -l")).toEqual({
    pid: 5,
    parentPid: 1,
    startTime: "Fri Nov 20 13:31:00 2026",
    alive: true,
    name: "zsh",
    command: "/bin/zsh -l",
  });
});

test("`ps` names a process in the same way in every time zone and language", () => {
  const before = readFromPs(process.pid);
  vi.stubEnv("TZ", "Asia/Tokyo");
  vi.stubEnv("LC_ALL", "de_DE.UTF-8");
  expect(readFromPs(process.pid)?.startTime).toBe(before?.startTime);
  vi.unstubAllEnvs();
  expect(before?.startTime).toMatch(/^\w{3} \w{3} +\d+ [\d:]{8} \d{4}$/);
});

test("a process that has ended gets no mark", () => {
  expect(markOf(process.pid)).toEqual(ownMark());
  expect(markOf(2 ** 22 + 1)).toBeUndefined();
});

test("readProcess finds this process and its parent", () => {
  expect(readProcess(process.pid)).toMatchObject({ pid: process.pid, parentPid: process.ppid, alive: true });
  expect(readProcess(2 ** 22 + 1)).toBeUndefined();
});

test("a mark names this process, but no earlier or later one with its pid", () => {
  const mark = ownMark();
  expect(isRunning(mark)).toBe(true);
  expect(isRunning(parseMark(JSON.parse(JSON.stringify(mark))) ?? { pid: 1, start: "" })).toBe(true);
  expect(isRunning({ ...mark, start: "1@another boot" })).toBe(false);
  // A process from an earlier boot of the machine must not count as running, even if it had the same pid and started
  // the same number of clock ticks after boot.
  const [ticks] = mark.start?.split("@") ?? [];
  if (process.platform === "linux") expect(isRunning({ ...mark, start: `${ticks}@another boot` })).toBe(false);
});

test("marks of version 0.1 keep working: a plain pid, and a start time without the boot id", () => {
  expect(parseMark(7)).toEqual({ pid: 7, start: undefined });
  expect(isRunning({ pid: process.ppid, start: undefined })).toBe(true);
  expect(isRunning({ pid: 2 ** 30, start: undefined })).toBe(false);
  // This process always stores its start time together with its pid. The same pid without a start time must therefore
  // have been stored by an earlier process.
  expect(isRunning({ pid: process.pid, start: undefined })).toBe(false);
  const [ticks = ""] = ownMark().start?.split("@") ?? [];
  expect(isSameProcess(process.pid, ticks)).toBe(true);
});

test.each([null, "7", -1, 0, 1.5, {}, { pid: "7" }, []])("%j names no process", (value) => {
  expect(parseMark(value)).toBeUndefined();
});

test("a process that has ended no longer runs", async () => {
  const child = spawn(process.execPath, ["-e", "setInterval(() => {}, 1000)"], { stdio: "ignore" });
  const mark = { pid: child.pid ?? 0, start: readProcess(child.pid ?? 0)?.startTime };
  expect(isRunning(mark)).toBe(true);
  const ended = new Promise((resolve) => child.once("exit", resolve));
  child.kill("SIGKILL");
  await ended;
  expect(isRunning(mark)).toBe(false);
});
