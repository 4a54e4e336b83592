/**
 * Reads the CPU time and memory of a process from /proc. The proportional set size (PSS) splits each shared page among
 * the processes that use it, so the PSS of several processes can be added up.
 */
import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { attempt } from "@meshwork/base";

const TICKS_PER_SECOND = Number(execFileSync("getconf", ["CLK_TCK"], { encoding: "utf8" }));

export const cpuSeconds = (pid) => secondsIn(readFileSync(`/proc/${pid}/stat`, "utf8"));

/** Returns the CPU time of the process's running threads whose names match the pattern. */
export function threadSeconds(pid, pattern) {
  let seconds = 0;
  for (const thread of readdirSync(`/proc/${pid}/task`)) {
    try {
      const stat = readFileSync(`/proc/${pid}/task/${thread}/stat`, "utf8");
      if (pattern.test(stat.slice(stat.indexOf("(") + 1))) seconds += secondsIn(stat);
    } catch {
      // The thread has just ended.
    }
  }
  return seconds;
}

function secondsIn(stat) {
  const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  return (Number(fields[11]) + Number(fields[12])) / TICKS_PER_SECOND;
}

export function memory(pid) {
  const rollup = readFileSync(`/proc/${pid}/smaps_rollup`, "utf8");
  const kB = (name) => Number(new RegExp(`^${name}:\\s+(\\d+)`, "m").exec(rollup)?.[1] ?? 0);
  return { rssMB: kB("Rss") / 1024, pssMB: kB("Pss") / 1024 };
}

export function threads(pid) {
  return Number(/^Threads:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1] ?? 0);
}

/** Counts the bytes that the process has got from `read` calls, whether the page cache or the disk has supplied them. */
export function bytesRead(pid) {
  return Number(/^rchar:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/io`, "utf8"))?.[1] ?? 0);
}

/** Returns the CPU time of the process's first thread, which runs the JavaScript of a Node.js program. */
export function mainThreadSeconds(pid) {
  return Number(readFileSync(`/proc/${pid}/task/${pid}/schedstat`, "utf8").split(" ")[0]) / 1e9;
}

/** Like `cpuSeconds`, but not rounded to the kernel's ticks. It leaves out the threads that have ended. */
export function exactCpuSeconds(pid) {
  const nsOf = (thread) => attempt(() => readFileSync(`/proc/${pid}/task/${thread}/schedstat`, "utf8").split(" ")[0]);
  return readdirSync(`/proc/${pid}/task`).reduce((sum, thread) => sum + Number(nsOf(thread) ?? 0), 0) / 1e9;
}

/** Returns the highest resident memory that the process has had, in millions of bytes. */
export function peakRssMB(pid) {
  return (/VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${pid}/status`, "utf8"))[1] * 1_024) / 1e6;
}
