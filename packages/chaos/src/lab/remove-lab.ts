/**
 * Removes a network lab, using only the stored list of its resources (`LedgerState`). Any process can therefore do the
 * removal: the lab's owner, `mesh lab down`, or the process that creates the next lab after a crash. Removing a lab
 * twice is harmless.
 */
import { existsSync, readFileSync, rmdirSync, rmSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { isSameProcess, signalExactly } from "@meshwork/telemetry/process";
import { tryRun } from "./command.js";
import { isLeftOver, type LedgerState, labPrefix, readLedgers, removeLedger } from "./ledger.js";

const KILL_WAIT_MS = 5_000;
const POLL_MS = 20;

/**
 * Removes the lab, and returns a description of each resource that could not be removed. If any resource remains, the
 * file that lists the lab's resources is kept too.
 */
export async function removeLab(state: LedgerState): Promise<string[]> {
  const left: string[] = [];
  for (const { pid, startTime } of state.processes) signalExactly(pid, startTime, "SIGKILL");
  // Also kill processes that run in the lab's namespaces but are missing from `state.processes`.
  for (const name of labNamespaces(state)) for (const pid of pidsIn(name)) kill(pid);
  const deadline = performance.now() + KILL_WAIT_MS;
  const running = () => state.processes.filter(({ pid, startTime }) => isSameProcess(pid, startTime));
  while (running().length > 0 && performance.now() < deadline) await sleep(POLL_MS);
  for (const { pid } of running()) left.push(`process ${pid}`);
  for (const path of [...state.mounts].reverse()) {
    if (isMounted(path) && !tryRun("umount", ["-l", path]).ok) left.push(`mount ${path}`);
  }
  for (const path of state.controlGroups) if (!removeGroup(path)) left.push(`control group ${path}`);
  for (const name of labNamespaces(state)) {
    const { ok, message } = tryRun("ip", ["netns", "del", name]);
    if (!ok && namespaceNames().includes(name)) left.push(`namespace ${name}: ${message}`);
  }
  for (const path of state.directories) {
    if (!state.mounts.some((mount) => isMounted(mount))) rmSync(path, { recursive: true, force: true });
    if (existsSync(path)) left.push(`directory ${path}`);
  }
  if (left.length === 0) removeLedger(state.id);
  return left;
}

/** Removes each network lab whose owning process has died. Returns the resources that could not be removed. */
export async function removeLeftOvers(): Promise<string[]> {
  const left: string[] = [];
  for (const state of readLedgers().filter(isLeftOver)) left.push(...(await removeLab(state)));
  return left;
}

/**
 * Returns the lab's existing network namespaces, including any that are missing from the stored list of its resources.
 */
function labNamespaces({ id }: LedgerState): string[] {
  return namespaceNames().filter((name) => name.startsWith(labPrefix(id)));
}

function namespaceNames(): string[] {
  const { stdout } = tryRun("ip", ["netns", "list"]);
  return stdout
    .split("\n")
    .map((line) => line.split(" ")[0] ?? "")
    .filter((name) => name !== "");
}

function pidsIn(namespace: string): number[] {
  const { stdout } = tryRun("ip", ["netns", "pids", namespace]);
  return stdout
    .split("\n")
    .map(Number)
    .filter((pid) => Number.isSafeInteger(pid) && pid > 1);
}

function kill(pid: number): void {
  try {
    process.kill(pid, "SIGKILL");
  } catch {
    // Ignore the error: the process has ended already, so there is nothing to kill.
  }
}

function isMounted(path: string): boolean {
  try {
    return readFileSync("/proc/self/mounts", "utf8")
      .split("\n")
      .some((line) => line.split(" ")[1] === path);
  } catch {
    return false;
  }
}

function removeGroup(path: string): boolean {
  try {
    rmdirSync(path);
    return true;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "ENOENT";
  }
}
