/**
 * Determines how much CPU and memory this process may use. In a container, that can be less than the machine has.
 *
 * Linux sets these limits through control groups (cgroup v1 or v2). A cgroup's limit also applies to all cgroups inside
 * it. The code therefore walks from the process's own cgroup up to the root of the mount, and uses the smallest limit.
 * In a container, that root is usually the container's own cgroup.
 *
 * The parameter `root` is the directory that contains `proc` and `sys`, so that tests can use files of their own.
 */
import { readFileSync } from "node:fs";
import { availableParallelism, totalmem } from "node:os";
import { dirname, join } from "node:path";
import { isReadable } from "../identity/is-readable.js";

export type GroupController = "cpu" | "memory";

/** The limits of the control groups. A field is undefined if that resource is not limited. */
export interface GroupLimits {
  readonly cpuCores: number | undefined;
  readonly memoryBytes: number | undefined;
}

/**
 * A memory limit above this value counts as no limit, because cgroup v1 reports "unlimited" as a number close to 2 **
 * 63.
 */
const UNLIMITED_BYTES = 2 ** 62;

/** Returns the cores and the memory that the process may use: its cgroup limits, capped at what the machine has. */
export function availableResources(root = "/"): { readonly cpuCores: number; readonly memoryBytes: number } {
  const { cpuCores = Number.POSITIVE_INFINITY, memoryBytes = Number.POSITIVE_INFINITY } = readGroupLimits(root);
  return { cpuCores: Math.min(cpuCores, allowedCpus(root)), memoryBytes: Math.min(memoryBytes, totalmem()) };
}

export function readGroupLimits(root = "/"): GroupLimits {
  const limits = (controller: GroupController, read: (directory: string) => number | undefined) =>
    smallest(directoriesUp(findControlGroup(controller, "self", root)).map(read));
  return { cpuCores: limits("cpu", cpuQuota), memoryBytes: limits("memory", memoryLimit) };
}

export interface ControlGroup {
  readonly directory: string;
  /** The directory of the topmost cgroup that this process can see. */
  readonly mount: string;
}

/** Finds the control group of a process. Returns undefined if no groups with this controller are mounted. */
export function findControlGroup(
  controller: GroupController,
  pid: number | "self",
  root = "/",
): ControlGroup | undefined {
  const lines = (read(join(root, "proc", `${pid}`, "cgroup")) ?? "").split("\n").map((line) => {
    const [, controllers = "", ...path] = line.split(":");
    return { controllers, path: path.join(":") };
  });
  const groups = join(root, "sys/fs/cgroup");
  const isVersion2 = isReadable(join(groups, "cgroup.controllers"));
  const line = lines.find(({ controllers }) =>
    isVersion2 ? controllers === "" : controllers.split(",").includes(controller),
  );
  // Cgroup v1 mounts each controller separately, or several together (`cpu,cpuacct`).
  const mounts = isVersion2 ? [groups] : [controller, line?.controllers ?? ""].map((name) => join(groups, name));
  const mount = mounts.find((path) => isReadable(join(path, "cgroup.procs")));
  if (mount === undefined) return undefined;
  const directory = join(mount, join("/", line?.path ?? ""));
  // In a container, /proc may show the cgroup's full path on the host, while the container's own cgroup is mounted
  // directly at `mount`. `directory` then does not exist, so use `mount` instead.
  return { directory: isReadable(directory) ? directory : mount, mount };
}

function directoriesUp(group: ControlGroup | undefined): string[] {
  if (group === undefined) return [];
  const directories = [group.directory];
  for (let at = group.directory; at.length > group.mount.length; ) {
    at = dirname(at);
    directories.push(at);
  }
  return directories;
}

function cpuQuota(group: string): number | undefined {
  const [quota, period] = read(join(group, "cpu.max"))?.split(" ") ?? [
    read(join(group, "cpu.cfs_quota_us")),
    read(join(group, "cpu.cfs_period_us")),
  ];
  return positive(Number(quota) / Number(period));
}

function memoryLimit(group: string): number | undefined {
  const bytes = positive(Number(read(join(group, "memory.max")) ?? read(join(group, "memory.limit_in_bytes"))));
  return bytes === undefined || bytes > UNLIMITED_BYTES ? undefined : bytes;
}

/**
 * Returns the number of CPUs on which the process may run. `availableParallelism` is only a fallback, because newer
 * versions of Node.js limit its result to the cgroup's CPU quota, rounded to whole cores.
 */
function allowedCpus(root: string): number {
  const list = /^Cpus_allowed_list:\s*([\d,-]+)$/m.exec(read(join(root, "proc/self/status")) ?? "")?.[1];
  if (list === undefined) return availableParallelism();
  return list
    .split(",")
    .map((range) => range.split("-").map(Number))
    .reduce((sum, [from = 0, to = from]) => sum + to - from + 1, 0);
}

/**
 * Returns undefined if the value from a cgroup file means "no limit". That is the case for `max` (cgroup v2), for -1
 * (cgroup v1) and for a missing file.
 */
function positive(value: number): number | undefined {
  return Number.isFinite(value) && value > 0 ? value : undefined;
}

function smallest(values: readonly (number | undefined)[]): number | undefined {
  const known = values.filter((value) => value !== undefined);
  return known.length === 0 ? undefined : Math.min(...known);
}

function read(path: string): string | undefined {
  try {
    return readFileSync(path, "utf8").trim();
  } catch {
    return undefined;
  }
}
