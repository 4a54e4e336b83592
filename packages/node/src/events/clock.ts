/** The real clock, in the form that the events package needs. */
import { randomUUID } from "node:crypto";
import { readFileSync } from "node:fs";
import { uptime } from "node:os";
import { PROCESS_CLOCK } from "@meshwork/base/system";
import { type HostClock, MeshClock, peekCorrection } from "@meshwork/events";
import { NodeFolder, REAL_CLOCK } from "@meshwork/log";

export const MACHINE_CLOCK: Omit<HostClock, "wallMs"> = {
  ...REAL_CLOCK,
  machineMs: PROCESS_CLOCK.wallMs,
  inBackground: (ms, run) => {
    const timer = setTimeout(run, ms).unref();
    return () => clearTimeout(timer);
  },
  soon: (run) => void setImmediate(run),
};

export const hostClockOf = ({ wallMs }: MeshClock): HostClock => ({ ...MACHINE_CLOCK, wallMs });

export const createMeshClock = (): MeshClock =>
  new MeshClock({ wallMs: MACHINE_CLOCK.machineMs, nowMs: REAL_CLOCK.nowMs, ...bootOfMachine() });

/** Returns the mesh's time as the node in this directory knows it, without asking that node. */
export function meshTimeAt(dataDir: string): number {
  const time = createMeshClock();
  return time.machineMs() + peekCorrection(new NodeFolder(dataDir), time);
}

function bootOfMachine(): { readonly bootId: string; readonly uptimeMs: () => number } {
  const uptimeMs = () => uptime() * 1_000;
  try {
    return { bootId: readFileSync("/proc/sys/kernel/random/boot_id", "utf8").trim(), uptimeMs };
  } catch {
    return { bootId: randomUUID(), uptimeMs };
  }
}
