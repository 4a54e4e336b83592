/**
 * Checks whether the cluster has converged. It asks every node for its directory, and looks for missing or surplus
 * members. The result depends on the nodes' answers, and not on the supervisor's list of processes.
 */

import { forEachLimited } from "@meshwork/base";
import type { MeshNode, RemoteDirectoryEntry } from "@meshwork/node";
import { compareListing, type Lister } from "@meshwork/protocol";
import type { Convergence } from "../schemas/api-types.js";

/** How many nodes are asked for their directories at the same time. */
const CONCURRENCY = 16;

type Member = Pick<MeshNode, "id" | "mesh" | "type" | "name">;

/**
 * Describes which meshes should appear in a member's directory. It assumes that consoles observe all meshes, and that
 * other members list only their own mesh.
 */
const listerOf = ({ mesh, type }: Member): Lister => ({ mesh, observes: type === "console" ? "all" : [] });

/**
 * `expected` is the number of live nodes in all meshes, including this console. `timeoutMs` applies to each node's
 * answer.
 */
export async function checkConvergence(node: MeshNode, expected?: number, timeoutMs = 3_000): Promise<Convergence> {
  const startedMs = performance.now();
  const { id, name, mesh, type } = node;
  const members = new Map<string, Member>([[id, { id, name, mesh, type }]]);
  for (const entry of node.directory.entries()) members.set(entry.id, entry);

  const missing: { at: string; lacks: string[] }[] = [];
  const unexpected: { at: string; lists: string[] }[] = [];
  const unanswered: { name: string; reason: string }[] = [];

  const ask = async (member: Member): Promise<void> => {
    let answer: readonly RemoteDirectoryEntry[];
    try {
      answer = await node.directoryOf(member.id, { timeoutMs });
    } catch (error) {
      const { code, message } = error as { code?: unknown; message?: unknown };
      unanswered.push({ name: member.name, reason: String(code ?? message ?? error) });
      return;
    }
    const listed = new Map<string, string>([[member.id, member.name]]);
    // A suspected member still counts as live.
    for (const { id: other, name: otherName, state } of answer)
      if (state === "alive" || state === "suspected") listed.set(other, otherName);
    const { lacks, surplus } = compareListing(listerOf(member), listed, [...members.values()]);
    if (lacks.length > 0) missing.push({ at: member.name, lacks: lacks.map((other) => other.name) });
    if (surplus.length > 0)
      unexpected.push({ at: member.name, lists: surplus.map((other) => listed.get(other) ?? other) });
  };

  const others = [...members.values()].filter((member) => member.id !== id);
  await forEachLimited(CONCURRENCY, others, ask);

  const converged =
    missing.length === 0 &&
    unexpected.length === 0 &&
    unanswered.length === 0 &&
    (expected === undefined || members.size === expected);
  const byName = (a: { at: string }, b: { at: string }) => a.at.localeCompare(b.at);
  return {
    converged,
    live: members.size,
    expected: expected ?? null,
    elapsedMs: performance.now() - startedMs,
    unanswered: unanswered.sort((a, b) => a.name.localeCompare(b.name)),
    missing: missing.sort(byName),
    unexpected: unexpected.sort(byName),
  };
}
