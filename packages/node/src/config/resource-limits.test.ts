import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir, totalmem } from "node:os";
import { dirname, join } from "node:path";
import { afterEach, expect, test } from "vitest";
import { availableResources, findControlGroup, readGroupLimits } from "./resource-limits.js";

const MIB = 2 ** 20;
const NONE = { cpuCores: undefined, memoryBytes: undefined };
/** The value that cgroup v1 reports if memory is not limited. */
const V1_UNLIMITED = "9223372036854771712";

const roots: string[] = [];
afterEach(() => {
  for (const root of roots.splice(0)) rmSync(root, { recursive: true });
});

/**
 * Writes the files into a new temporary directory that stands for `/`. Names that do not begin with `proc/` are
 * relative to /sys/fs/cgroup.
 */
function rootWith(files: Readonly<Record<string, string>>): string {
  const root = mkdtempSync(join(tmpdir(), "meshwork-groups-"));
  roots.push(root);
  for (const [name, text] of Object.entries(files)) {
    const path = join(root, name.startsWith("proc/") ? "" : "sys/fs/cgroup", name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, `${text}\n`);
  }
  return root;
}

const V1_LINES = "9:name=systemd:/\n4:memory:/docker/ab\n2:cpu,cpuacct:/docker/ab\n0::/";

test.each<[string, Record<string, string>, { cpuCores: number | undefined; memoryBytes: number | undefined }]>([
  ["no files", {}, NONE],
  [
    "version 2 in a container",
    {
      "proc/self/cgroup": "0::/",
      "cgroup.controllers": "cpu memory",
      "cgroup.procs": "1",
      "cpu.max": "150000 100000",
      "memory.max": `${512 * MIB}`,
    },
    { cpuCores: 1.5, memoryBytes: 512 * MIB },
  ],
  [
    "version 2 without limits",
    {
      "proc/self/cgroup": "0::/",
      "cgroup.controllers": "cpu memory",
      "cgroup.procs": "1",
      "cpu.max": "max 100000",
      "memory.max": "max",
    },
    NONE,
  ],
  [
    "version 2, where a parent has the smaller memory limit and the group itself the smaller quota",
    {
      "proc/self/cgroup": "0::/pod/app",
      "cgroup.controllers": "cpu memory",
      "cgroup.procs": "",
      "pod/cpu.max": "400000 100000",
      "pod/memory.max": `${256 * MIB}`,
      "pod/app/cpu.max": "50000 100000",
      "pod/app/memory.max": `${512 * MIB}`,
    },
    { cpuCores: 0.5, memoryBytes: 256 * MIB },
  ],
  [
    "version 2, with the path on the host but only the group mounted",
    {
      "proc/self/cgroup": "0::/system.slice/docker-ab.scope",
      "cgroup.controllers": "cpu",
      "cgroup.procs": "1",
      "cpu.max": "200000 100000",
    },
    { cpuCores: 2, memoryBytes: undefined },
  ],
  [
    "version 2, with a masked /proc",
    { "cgroup.controllers": "cpu", "cgroup.procs": "1", "memory.max": `${64 * MIB}` },
    { cpuCores: undefined, memoryBytes: 64 * MIB },
  ],
  [
    "version 2, with a group called cpu",
    {
      "proc/self/cgroup": "0::/",
      "cgroup.controllers": "cpu",
      "cgroup.procs": "1",
      "cpu/cgroup.procs": "",
      "cpu/cpu.max": "10000 100000",
    },
    NONE,
  ],
  [
    "version 1 in a container",
    {
      "proc/self/cgroup": V1_LINES,
      "memory/cgroup.procs": "1",
      "cpu,cpuacct/cgroup.procs": "1",
      "memory/memory.limit_in_bytes": `${300 * MIB}`,
      "cpu,cpuacct/cpu.cfs_quota_us": "25000",
      "cpu,cpuacct/cpu.cfs_period_us": "50000",
    },
    { cpuCores: 0.5, memoryBytes: 300 * MIB },
  ],
  [
    "version 1, where only the parent has limits",
    {
      "proc/self/cgroup": V1_LINES,
      "memory/cgroup.procs": "",
      "cpu/cgroup.procs": "",
      "memory/docker/ab/memory.limit_in_bytes": V1_UNLIMITED,
      "memory/docker/memory.limit_in_bytes": `${MIB}`,
      "cpu/docker/ab/cpu.cfs_quota_us": "-1",
      "cpu/docker/ab/cpu.cfs_period_us": "100000",
      "cpu/docker/cpu.cfs_quota_us": "300000",
      "cpu/docker/cpu.cfs_period_us": "100000",
    },
    { cpuCores: 3, memoryBytes: MIB },
  ],
  [
    "version 1 without limits",
    {
      "proc/self/cgroup": V1_LINES,
      "memory/cgroup.procs": "1",
      "cpu/cgroup.procs": "1",
      "memory/memory.limit_in_bytes": V1_UNLIMITED,
      "cpu/cpu.cfs_quota_us": "-1",
      "cpu/cpu.cfs_period_us": "100000",
    },
    NONE,
  ],
])("limits of control groups: %s", (_title, files, limits) => {
  expect(readGroupLimits(rootWith(files))).toEqual(limits);
});

test("a process may use what its groups, its CPUs and the machine allow", () => {
  const groups = { "proc/self/cgroup": "0::/", "cgroup.controllers": "cpu memory", "cgroup.procs": "1" };
  const status = (list: string) => ({ "proc/self/status": `Name:\tnode\nCpus_allowed_list:\t${list}` });
  const cores = (files: Record<string, string>) => availableResources(rootWith({ ...groups, ...files })).cpuCores;
  expect(cores(status("0-3,8,10-11"))).toBe(7);
  expect(cores({ ...status("0-3"), "cpu.max": "150000 100000" })).toBe(1.5);
  expect(cores({ ...status("2"), "cpu.max": "150000 100000" })).toBe(1);
  expect(availableResources(rootWith({ ...groups, "memory.max": `${2 ** 60}` })).memoryBytes).toBe(totalmem());
  expect(availableResources(rootWith({ ...groups, "memory.max": `${MIB}` })).memoryBytes).toBe(MIB);
});

test("the group of another process is found by its pid", () => {
  const root = rootWith({
    "proc/42/cgroup": "0::/a/b",
    "cgroup.controllers": "cpu",
    "cgroup.procs": "",
    "a/b/cgroup.procs": "42",
  });
  const mount = join(root, "sys/fs/cgroup");
  expect(findControlGroup("cpu", 42, root)).toEqual({ directory: join(mount, "a/b"), mount });
  expect(findControlGroup("cpu", 42, join(root, "proc"))).toBeUndefined();
});
