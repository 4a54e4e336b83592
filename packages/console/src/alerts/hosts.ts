/**
 * Finds the fullest disk of each host. The nodes of a host often share a disk, which should raise only one alert. A
 * node reports the size of its disk but not its name, so disks of the same size on one host count as the same disk.
 */
import { leastFreeBytes } from "@meshwork/protocol";
import type { Figure, NodeFacts } from "./facts.js";

export interface Disk {
  /** The address of the host. If a node publishes no address, its id is used instead. */
  readonly host: string;
  /** The sorted names of the nodes that use the disk, or of all nodes of the host if its disks are unknown. */
  readonly names: readonly string[];
  readonly free: Figure | undefined;
  readonly sizeBytes: number;
}

export function fullestDisks(nodes: readonly NodeFacts[]): Disk[] {
  return [...byHost(nodes)].map(([host, all]) => {
    const known = all.filter(({ diskFreeBytes, diskSizeBytes }) => diskFreeBytes && diskSizeBytes);
    // Divide each disk's free space by the threshold at which that disk counts as nearly full, because a small disk has
    // a lower threshold.
    const room = (node: NodeFacts) => node.diskFreeBytes!.value / leastFreeBytes(node.diskSizeBytes!);
    const fullest = known.reduce<NodeFacts | undefined>(
      (least, node) => (least === undefined || room(node) < room(least) ? node : least),
      undefined,
    );
    // A node that has used up its disk quota reports 0 free bytes, although other nodes on the same disk may have room.
    // Nodes with and without free space are therefore not treated as sharing a disk.
    const isRefused = (node: NodeFacts) => node.diskFreeBytes?.value === 0;
    const shares = (node: NodeFacts) =>
      node.diskSizeBytes === fullest?.diskSizeBytes && isRefused(node) === isRefused(fullest!);
    const sharers = fullest === undefined ? all : known.filter(shares);
    const names = sharers.map(({ name }) => name).sort();
    return { host, names, free: fullest?.diskFreeBytes, sizeBytes: fullest?.diskSizeBytes ?? 0 };
  });
}

/** Groups nodes by the address of their host. A node that publishes no address is listed under its id. */
function byHost(nodes: readonly NodeFacts[]): ReadonlyMap<string, readonly NodeFacts[]> {
  const hosts = new Map<string, NodeFacts[]>();
  for (const node of nodes) {
    const host = node.host ?? node.id;
    hosts.set(host, [...(hosts.get(host) ?? []), node]);
  }
  return hosts;
}

export interface Machine {
  readonly host: string;
  /** The alphabetically first node of the machine, so that alerts always name the same node. */
  readonly node: string;
  /** The nodes whose event loops are late because the machine is overloaded. */
  readonly names: readonly string[];
  /**
   * The longest event-loop delay that the machine's load has caused. It is 0 if the load delayed no node, and undefined
   * if no node has reported its delay.
   */
  readonly delay: Figure | undefined;
}

/**
 * Whether the node's event loop was late because the machine had no free processor. Unlike a busy program or a stopped
 * process, this cause affects all nodes of a host.
 */
export const waitsForMachine = ({ lateBecause }: NodeFacts): boolean => lateBecause === "no-processor";

export function machinesOf(nodes: readonly NodeFacts[]): Machine[] {
  return [...byHost(nodes)].map(([host, all]) => {
    const known = all.filter(({ loopDelayMs }) => loopDelayMs !== undefined);
    const late = known.filter(waitsForMachine);
    const namesOf = (some: readonly NodeFacts[]) => some.map(({ name }) => name).sort();
    const [longest] = late.map(({ loopDelayMs }) => loopDelayMs!).sort((a, b) => b.value - a.value);
    const of = { host, node: namesOf(all)[0]!, names: namesOf(late) };
    return { ...of, delay: longest ?? (known[0] && { ...known[0].loopDelayMs!, value: 0 }) };
  });
}

/** Returns the cause and the headline for the alert about a node's late event loop. */
export function lateTexts({ loopDelayMs, lateBecause }: NodeFacts): {
  readonly cause: string;
  readonly headline: string;
} {
  const { value } = loopDelayMs ?? { value: 0 };
  const late = value < 1_000 ? `${Math.round(value)} ms` : `${Math.round(value / 1_000)} s`;
  if (lateBecause === "stopped") {
    const cause = `the node's process did not run for ${late}: it was frozen, or its machine slept`;
    return { cause, headline: `Process stood still for ${late}` };
  }
  return { cause: `the node's event loop was up to ${late} late`, headline: `Event loop blocked for ${late}` };
}
