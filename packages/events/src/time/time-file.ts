/** The file `time` carries a confirmed time over a restart of the process, and tells it to commands on the machine. */
import { type Folder, SmallFile } from "@meshwork/log";
import { numbersIn, readCache, writeCache } from "./cache-file.js";
import { JUMP_MS, type MeshClock, machineBaseOf } from "./mesh-clock.js";

export interface TimeFacts {
  /** The time since the boot at which two machines last showed this node's time. */
  provenAtMs: number | undefined;
  /** Whether the correction comes from another keeper. */
  isFollowing: boolean;
  /** Whether this node has ever compared its clock with a keeper of the roster. */
  knowsRoster: boolean;
}

const fileIn = (dataDir: Folder): SmallFile => new SmallFile(dataDir, "mesh-time", "time");

/** Whether the machine's clock has kept its distance from the uptime since the file was written. */
const isUnmoved = (stored: object, time: MeshClock): boolean =>
  Math.abs((numbersIn(stored).bootMs ?? Number.NaN) - machineBaseOf(time)) < JUMP_MS;

/** Returns the correction of the node that runs in this directory, for another process on the same machine. */
export function peekCorrection(dataDir: Folder, time: MeshClock): number {
  try {
    return fileIn(dataDir).peek((stored) => isUnmoved(stored, time) && numbersIn(stored).correctionMs) || 0;
  } catch {
    return 0;
  }
}

/**
 * Confirms the stored time, unless the machine has booted or its clock has been set since. Returns undefined if the node
 * has never compared its clock.
 */
export function restoreTime(dataDir: Folder, time: MeshClock): TimeFacts | undefined {
  const stored = readCache(fileIn(dataDir), (content) => content);
  if (stored === undefined) return undefined;
  const { correctionMs, provenAtMs } = numbersIn(stored);
  const holds = stored.bootId === time.bootId && isUnmoved(stored, time);
  if (holds) time.set(correctionMs);
  return {
    provenAtMs: holds ? provenAtMs : undefined,
    isFollowing: holds && stored.isFollowing === true,
    knowsRoster: stored.knowsRoster === true,
  };
}

export function storeTime(dataDir: Folder, time: MeshClock, facts: TimeFacts): void {
  const correctionMs = time.isFinal ? time.correctionMs : undefined;
  writeCache(fileIn(dataDir), { ...facts, correctionMs, bootId: time.bootId, bootMs: machineBaseOf(time) });
}
