/**
 * Finds the running and stopped nodes below a directory such as `./.mesh`. It finds only nodes whose mesh has an
 * authority.
 */

import { join, resolve, sep } from "node:path";
import { isLoopback, parseHostAddress } from "@meshwork/base";
import { readMembership, type StoredMembership, storedNodeId } from "@meshwork/node";
import { formatSeed, nodeName, type Seed } from "@meshwork/protocol";
import { DEFAULT_DATA_DIR } from "../console-client/console-client.js";
import { isOfOtherUser } from "../console-client/file-owner.js";
import { directoriesOfNodes, isInUse } from "../control/node-directories.js";
import { listedDirectories } from "../control/running-list.js";
import { serviceDirectories } from "../control/services.js";
import { CONSOLE_TYPE } from "../process/node-types.js";
import { configuredMesh } from "../settings/configured-node.js";
import { wasLeaf } from "../settings/last-start.js";
import type { Place } from "../terminal/io.js";

export interface LocalNode {
  readonly dataDir: string;
  readonly id: string;
  readonly name: string;
  readonly membership: StoredMembership;
  readonly isRunning: boolean;
}

/** Returns the nodes in these directories. Calls `onDamaged` for each directory that cannot be read. */
export function intactNodes(directories: readonly string[], onDamaged: (error: unknown) => void): LocalNode[] {
  return directories.flatMap((dataDir) => {
    try {
      return readLocalNode(dataDir) ?? [];
    } catch (error) {
      onDamaged(error);
      return [];
    }
  });
}

/**
 * Returns the nodes whose data directories are below `root`. If there are none, returns the user's running nodes in
 * other directories, or else the services. In the default directory `./.mesh`, nodes of other users are ignored. This prevents another user
 * from placing a node there to make a command connect to that user's mesh.
 */
export function nodesNear(root: string, place: Place, onDamaged = (_error: unknown): void => {}): LocalNode[] {
  const { env, cwd } = place;
  const isNamed = root !== join(cwd, DEFAULT_DATA_DIR);
  const below = directoriesOfNodes(root).filter((dataDir) => isNamed || !isOfOtherUser(dataDir, root));
  const nodes = intactNodes(below, onDamaged);
  if (nodes.length > 0) return nodes;
  const listed = listedDirectories(env).filter((dataDir) => !isOfOtherUser(dataDir, dataDir));
  // If the user has named `root`, also check whether `root` itself is a node's data directory. For example, it may
  // belong to a service that runs under another account.
  const others = intactNodes([...new Set([...(isNamed ? [root] : []), ...listed])], onDamaged);
  return others.length > 0 || isNamed ? others : intactNodes(serviceDirectories(place), onDamaged);
}

/**
 * Returns a filter that selects the local nodes for a command whose arguments name no mesh. By default, the filter
 * accepts every node. If the settings file `mesh.env` names a mesh, the filter accepts a node only if it belongs to
 * that mesh or is in the directory `named`.
 */
export function isMeant(place: Place, named?: string): (node: LocalNode) => boolean {
  const mesh = configuredMesh(place);
  const isNamed = (dataDir: string) =>
    named !== undefined && (dataDir + sep).startsWith(resolve(place.cwd, named) + sep);
  return ({ dataDir, membership }) => mesh === undefined || membership.mesh === mesh || isNamed(dataDir);
}

/**
 * Reads the node in a directory. Returns undefined if there is no node, or if the node's mesh has no authority. Throws
 * if the node's files are damaged.
 */
export function readLocalNode(dataDir: string): LocalNode | undefined {
  const membership = readMembership(dataDir);
  const id = membership === undefined ? undefined : storedNodeId(dataDir);
  if (membership === undefined || id === undefined) return undefined;
  const name = nodeName(membership.mesh, membership.type, id);
  return { dataDir, id, name, membership, isRunning: isInUse(dataDir) };
}

/**
 * Returns the seeds through which the node can be reached. Loopback addresses are used only if the node has no other
 * address.
 */
export function seedsOf({ id, membership }: LocalNode): Seed[] {
  const elsewhere = membership.addresses.filter((address) => !isLocalAddress(address));
  const addresses = elsewhere.length > 0 ? elsewhere : membership.addresses;
  return addresses.map((address) => ({ id, address, relay: membership.relay }));
}

/** Returns the seeds of a mesh's running members. Leaves are left out, because no node can join through a leaf. */
export function localSeeds(nodes: readonly LocalNode[], mesh: string): string[] {
  return nodes
    .filter(({ membership, isRunning, dataDir }) => isRunning && membership.mesh === mesh && !wasLeaf(dataDir))
    .flatMap((node) => seedsOf(node).map(formatSeed));
}

export const isConsole = ({ membership }: LocalNode): boolean => membership.type === CONSOLE_TYPE;

/** Whether only programs on this machine can reach the address. */
export function isLocalAddress(address: string): boolean {
  const parsed = parseHostAddress(address);
  return !("why" in parsed) && (isLoopback(parsed.host) || parsed.host.toLowerCase() === "localhost");
}

/**
 * If any seed is on another machine, returns a `bind` option that makes a node listen on all network interfaces. A node
 * that listens only on loopback could not reach that seed.
 */
export function bindFor(seeds: readonly Seed[]): { readonly bind?: string } {
  const remote = seeds.map(({ address }) => address).filter((address) => !isLocalAddress(address));
  if (remote.length === 0) return {};
  return { bind: remote.every((address) => address.startsWith("[")) ? "[::]:0" : "0.0.0.0:0" };
}
