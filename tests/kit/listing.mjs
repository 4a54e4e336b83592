/** Checks whether nodes list each other in their own directories. */
import { compareListing } from "../../packages/protocol/dist/index.js";
import { eventually } from "./wait.mjs";

/**
 * Returns the first error in these nodes' directories, or undefined if there is none. Each node must list exactly the
 * expected members with their current generations, and must suspect none of them.
 * @param {readonly import("./node-hosts.mjs").HostedNode[]} nodes
 * @returns {Promise<string | undefined>}
 */
export async function findListingError(nodes) {
  const directories = await Promise.all(
    nodes.map(async (node) => new Map((await node.directory()).map((entry) => [entry.id, entry]))),
  );
  // Take each node's current generation from that node's own directory.
  const generations = new Map(nodes.map(({ id }, at) => [id, directories[at]?.get(id)?.generation]));
  const names = new Map(nodes.map(({ id, name }) => [id, name]));
  for (const [at, node] of nodes.entries()) {
    const entries = directories[at] ?? new Map();
    const has = (id) => entries.has(id) && entries.get(id).generation === generations.get(id);
    const { lacks, surplus } = compareListing(node, { size: entries.size, has, keys: () => entries.keys() }, nodes);
    if (lacks.length > 0) return `${node.name} lacks ${lacks.map(({ name }) => name)}, or has an old record`;
    if (surplus.length > 0) return `${node.name} lists ${surplus.map((id) => names.get(id) ?? id.slice(0, 12))}`;
    const suspect = [...entries.values()].find(({ suspected }) => suspected);
    if (suspect !== undefined) return `${node.name} suspects ${suspect.name}`;
  }
  return undefined;
}

/**
 * Waits until all these nodes list each other correctly.
 * @param {readonly import("./node-hosts.mjs").HostedNode[]} nodes
 * @param {number} [limitMs]
 */
export async function listEachOther(nodes, limitMs) {
  await eventually(
    "the directories are complete",
    async () => {
      const wrong = await findListingError(nodes);
      if (wrong !== undefined) throw new Error(wrong);
      return true;
    },
    limitMs,
  );
}
