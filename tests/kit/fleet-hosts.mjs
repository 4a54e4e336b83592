/**
 * Starts the child processes for tests of a truck fleet, in which each truck is a leaf. The processes run
 * fleet-host.mjs.
 */
import { existsSync, statfsSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { Authority } from "@meshwork/node";
import { temporaryDirectory } from "./leftovers.mjs";
import { eventually } from "./wait.mjs";

const PROGRAM = fileURLToPath(new URL("./fleet-host.mjs", import.meta.url));
const TMPFS = "/dev/shm";
/**
 * Temporary directories go to the in-memory file system /dev/shm only if it has this much free space. In containers it
 * often has only 64 MB.
 */
const MIN_TMPFS_BYTES = 2e9;

/**
 * @param {import("./node-hosts.mjs").Hosts} hosts
 * @param {string} [namespace]
 * @param {Record<string, string>} [env]
 */
export const spawnFleetHost = (hosts, namespace, env = {}) => hosts.spawn(env, namespace, PROGRAM);

/** Creates a closed mesh, and returns the options of its first node. */
export function newFleet() {
  const authority = join(temporaryDirectory(), "fleet.authority");
  Authority.create(authority, "fleet", "closed");
  return { mesh: "fleet", authority };
}

/** Returns a temporary directory on a tmpfs if this machine has one with enough room, otherwise on the disk. */
export function memoryDirectory() {
  const { bavail, bsize } = existsSync(TMPFS) ? statfsSync(TMPFS) : { bavail: 0, bsize: 0 };
  return temporaryDirectory(bavail * bsize >= MIN_TMPFS_BYTES ? TMPFS : undefined);
}

/**
 * Waits until the leaf has a home, and returns the home's name.
 * @param {import("./node-hosts.mjs").HostedNode} leaf
 * @param {number} [limitMs]
 * @returns {Promise<string>}
 */
export function homeOf(leaf, limitMs) {
  const home = async () => {
    const stats = (await leaf.stats()).leaf;
    if (stats?.home === undefined) throw new Error(stats?.trouble);
    return stats.home;
  };
  return eventually(`${leaf.name} has a home`, home, limitMs);
}
