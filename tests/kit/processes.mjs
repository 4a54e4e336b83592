/** Finds running processes, and collects what processes print. */
import { execFileSync } from "node:child_process";
import { createInterface } from "node:readline";
import { readProcess } from "@meshwork/telemetry/process";

const MAX_LINES = 10_000;

/**
 * Returns an array that receives the lines of a stream, up to `MAX_LINES`.
 * @param {import("node:stream").Readable} input
 */
export function linesOf(input) {
  /** @type {string[]} */
  const lines = [];
  createInterface({ input }).on("line", (line) => {
    if (lines.length < MAX_LINES) lines.push(line);
  });
  return lines;
}

/** Returns false for a zombie, which has ended and only waits for its parent. @param {number} pid */
export function isRunning(pid) {
  return readProcess(pid)?.alive === true;
}

/**
 * Returns the pids of all processes whose command line or environment contains this data directory.
 * @param {string} dataDir
 * @returns {number[]}
 */
export function processesOf(dataDir) {
  // The flag `e` makes `ps` print the environment too, on Linux and macOS. `ww` stops it from truncating long lines.
  const lines = execFileSync("ps", ["axewwo", "pid=,args="], { encoding: "utf8", maxBuffer: 1 << 28 }).split("\n");
  const pids = lines.filter((line) => line.includes(dataDir)).map((line) => Number.parseInt(line, 10));
  return pids.filter((pid) => pid !== process.pid && isRunning(pid));
}

/**
 * Returns the command lines of all descendants of a process.
 * @param {number} pid
 * @returns {string[]}
 */
export function commandsBelow(pid) {
  const lines = execFileSync("ps", ["-eo", "pid=,ppid=,args="], { encoding: "utf8" }).trim().split("\n");
  const processes = lines.map((line) => line.trim().split(/\s+/));
  /** @param {string} parent @returns {string[]} */
  const below = (parent) =>
    processes.filter(([, ppid]) => ppid === parent).flatMap(([id = "", , ...args]) => [args.join(" "), ...below(id)]);
  return below(`${pid}`);
}
