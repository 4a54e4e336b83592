/**
 * Waits until an old process has released a data directory. `pm2 reload`, file watchers and deployment tools start the
 * new process before they stop the old one. The old process may then need several seconds to finish its requests.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { MeshError } from "@meshwork/base";
import { processProblems } from "@meshwork/base/system";
import { isRunning, type ProcessMark } from "@meshwork/telemetry/process";
import { NODE_PROBLEMS } from "../problem-table.js";
import { STOP_GRACE_MS } from "../timers/stop-time.js";
import { inUse, lockOwner } from "./directory-lock.js";

const POLL_MS = 100;

export interface HandoverOptions {
  /**
   * By default, the wait ends when the previous process has released the data directory. If true, the wait lasts until
   * that process has exited, because it may hold other resources, such as an HTTP port.
   */
  readonly untilExit?: boolean;
  readonly limitMs?: number;
}

/**
 * Resolves when no other process uses the data directory. Rejects with MESH_E_DUPLICATE_IDENTITY if another process
 * still uses it after `limitMs`. It does not wait if this process itself has locked the directory, because waiting
 * would not help a program that starts two nodes in one directory.
 */
export async function awaitHandover(
  dataDir: string,
  { untilExit = false, limitMs = STOP_GRACE_MS }: HandoverOptions = {},
): Promise<void> {
  const owner = otherOwner(dataDir);
  if (owner === undefined) return;
  const { code, detail } = inUse(dataDir, owner);
  const waiting = new MeshError(code, `${detail}; waiting up to ${limitMs / 1_000} s for it to end`);
  processProblems.raise(NODE_PROBLEMS["directory-in-use"], dataDir, waiting, { isNews: true });
  const isHeld = () => (untilExit ? isRunning(owner) : otherOwner(dataDir) !== undefined);
  const deadlineMs = performance.now() + limitMs;
  while (isHeld() && performance.now() < deadlineMs) await sleep(POLL_MS);
  // Wait a little longer, because the system closes a killed process's sockets shortly after the process has ended.
  await sleep(POLL_MS);
  const last = otherOwner(dataDir);
  if (last !== undefined) throw inUse(dataDir, last);
}

function otherOwner(dataDir: string): ProcessMark | undefined {
  try {
    const owner = lockOwner(dataDir);
    return owner?.pid === process.pid ? undefined : owner;
  } catch {
    // If the data directory's lock is missing or unreadable, there is no process to wait for. An unreadable lock is
    // reported later, when this node tries to take the lock.
    return undefined;
  }
}
