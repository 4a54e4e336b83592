/**
 * A Linux control group that limits the memory or the CPU time of a process in the network lab. The group is removed
 * when the fault ends. It is also listed among the lab's resources (`Ledger`), so it is removed at the latest when the
 * lab is cleaned up.
 */
import { existsSync, mkdirSync, readFileSync, rmdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { MeshError } from "@meshwork/base";
import { findControlGroup } from "@meshwork/node/parts";
import { limitFile } from "./abilities.js";
import { type Ledger, labPrefix } from "./ledger.js";

const CPU_PERIOD_US = 100_000;

export class ControlGroup {
  readonly #path: string;
  /** The directory of the control group to which the process belonged before it was limited. */
  readonly #origin: string;

  private constructor(path: string, origin: string) {
    this.#path = path;
    this.#origin = origin;
  }

  static memory(ledger: Ledger, pid: number, limitBytes: number): ControlGroup {
    return ControlGroup.#make(ledger, "memory", pid, () => `${Math.round(limitBytes)}`);
  }

  /** `share` is the fraction of a core that the process may use. */
  static cpu(ledger: Ledger, pid: number, share: number): ControlGroup {
    const quota = Math.round(CPU_PERIOD_US * share);
    return ControlGroup.#make(ledger, "cpu", pid, (file) =>
      file.endsWith("cpu.max") ? `${quota} ${CPU_PERIOD_US}` : `${quota}`,
    );
  }

  static #make(
    ledger: Ledger,
    controller: "memory" | "cpu",
    pid: number,
    limit: (file: string) => string,
  ): ControlGroup {
    const origin = findControlGroup(controller, pid);
    if (origin === undefined) throw new MeshError("MESH_E_LAB_UNABLE", `${controller}: no control groups`);
    const path = join(origin.mount, `${labPrefix(ledger.state.id)}-${controller}-${pid}`);
    ledger.add("controlGroups", path);
    mkdirSync(path, { recursive: true });
    const file = limitFile(controller, path);
    if (file === undefined) throw new MeshError("MESH_E_LAB_UNABLE", `${path} has no limit to set`);
    writeFileSync(file, limit(file));
    writeFileSync(join(path, "cgroup.procs"), `${pid}`);
    return new ControlGroup(path, origin.directory);
  }

  /**
   * Returns the fraction (0 to 1) of the scheduler periods in which the control group used up its CPU quota. Only
   * periods with runnable processes are considered. Returns 0 if the control group has no quota.
   */
  throttledShare(): number {
    const file = join(this.#path, "cpu.stat");
    return existsSync(file) ? throttledShareOf(readFileSync(file, "utf8")) : 0;
  }

  /**
   * Removes this control group, which was created to limit one process. All processes in the group are first moved to
   * that process's original control group.
   */
  remove(): void {
    const pids = readFileSync(join(this.#path, "cgroup.procs"), "utf8").split("\n").filter(Boolean);
    for (const pid of pids) {
      try {
        writeFileSync(join(this.#origin, "cgroup.procs"), pid);
      } catch {
        // Skip the process, which has probably ended. If it could not be moved for another reason, it is still in the
        // control group, and `rmdirSync` below throws.
      }
    }
    rmdirSync(this.#path);
  }
}

/**
 * Computes from `cpu.stat` the fraction of scheduler periods in which the control group was throttled. The two counters
 * used here have the same names in versions 1 and 2 of control groups.
 */
export function throttledShareOf(cpuStat: string): number {
  const figure = (name: string) => Number(new RegExp(`^${name} (\\d+)$`, "m").exec(cpuStat)?.[1] ?? 0);
  return figure("nr_throttled") / Math.max(1, figure("nr_periods"));
}
