/**
 * Chooses the members that `mesh link` puts into a link code as seeds. Nodes of the linked mesh contact these seeds to
 * find the other members.
 */
import type { MeshNode } from "@meshwork/node";
import { type DirectoryEntry, MAX_LINK_SEEDS, type Seed } from "@meshwork/protocol";
import { isLocalAddress } from "./local-nodes.js";

/**
 * Returns the seeds of up to two members. Members that admit guests are preferred. The second criterion is that other
 * machines can reach the member. The third is that the member runs a relay, because it then has a public address. In a
 * tie, the member that has run longest wins, because it will probably keep running.
 */
export function linkSeeds(node: MeshNode, mesh: string): Seed[] {
  return node.directory
    .entries({ mesh })
    .filter(({ record }) => record.addresses.length > 0)
    .sort((a, b) => fitness(b) - fitness(a) || a.record.startedAtMs - b.record.startedAtMs)
    .slice(0, MAX_LINK_SEEDS)
    .map(({ id, record }) => {
      const address = record.addresses.find((candidate) => !isLocalAddress(candidate)) ?? record.addresses[0]!;
      return { id, address, ...(record.relayUrl !== undefined && { relay: record.relayUrl }) };
    });
}

function fitness({ record }: DirectoryEntry): number {
  const isRemote = !record.addresses.every(isLocalAddress);
  return 4 * Number(record.admitsGuests === true) + 2 * Number(isRemote) + Number(record.servesRelay === true);
}
