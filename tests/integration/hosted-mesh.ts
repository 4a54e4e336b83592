/**
 * Starts a mesh of node processes for a test, and waits for changes in the directory (the member list) of each node.
 */

import { expect } from "vitest";
import { listEachOther } from "../kit/listing.mjs";
import { countComponents, GONE, type HostedNode, type Hosts } from "../kit/node-hosts.mjs";
import { eventually, HANG_LIMIT_MS } from "../kit/wait.mjs";

type Change = HostedNode["changes"][number];

export const ids = (nodes: readonly { readonly id: string }[]) => nodes.map(({ id }) => id).sort();
export const without = (nodes: readonly HostedNode[], ...others: readonly HostedNode[]) =>
  nodes.filter((node) => !others.includes(node));

/** Starts a mesh in which the first node is the seed of all others. */
export async function startMesh(hosts: Hosts, count: number): Promise<HostedNode[]> {
  const first = await hosts.node({ mesh: "mesh1" });
  const others = Array.from({ length: count - 1 }, () => hosts.node({ mesh: "mesh1", seeds: [first.seed] }));
  const nodes = [first, ...(await Promise.all(others))];
  await listEachOther(nodes);
  return nodes;
}

/**
 * Waits until the gossip neighbours of these nodes form one connected graph. A node that has lost all its neighbours
 * needs time to join again.
 */
export const untilConnected = (nodes: readonly HostedNode[]): Promise<true> =>
  eventually("links connect all", async () => {
    const components = await countComponents(nodes);
    if (components > 1) throw new Error(`${components} components`);
    return true;
  });

/**
 * Returns one promise per watcher. It resolves with the watcher's first directory change that concerns the node `about`
 * and has one of these kinds.
 */
export const untilChange = (
  watchers: readonly HostedNode[],
  kinds: readonly string[],
  about: HostedNode,
  sinceMs: number,
): Promise<Change>[] => {
  const fits = ({ kind, id }: Change) => kinds.includes(kind) && id === about.id;
  const options = { sinceMs, timeoutMs: HANG_LIMIT_MS };
  return watchers.map((node) => node.until(`${about.name}: ${kinds}`, fits, options));
};

/**
 * Waits until each watcher's directory has dropped the node. Returns, for each watcher, the directory change that
 * dropped it.
 */
export const untilGone = (watchers: readonly HostedNode[], gone: HostedNode, sinceMs: number) =>
  Promise.all(untilChange(watchers, GONE, gone, sinceMs));

export async function expectDead(watchers: readonly HostedNode[], gone: HostedNode, sinceMs: number): Promise<void> {
  for (const { kind, by } of await untilGone(watchers, gone, sinceMs)) {
    expect(kind).toBe("dead");
    expect(new Set(by).size).toBe(2);
    expect(ids(watchers)).toEqual(expect.arrayContaining([...by!]));
  }
  for (const node of watchers) expect(ids(await node.directory()), node.name).not.toContain(gone.id);
}
