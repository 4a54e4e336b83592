/**
 * Helps a command to change a mesh in three steps: query the mesh, sign the next charter, and deliver it to the
 * members. The mesh may be unreachable during the query or the delivery. The signed charter then stays in the
 * authority's file, and the next command or node that uses the file delivers it.
 */

import { MeshError } from "@meshwork/base";
import { type Authority, exchangeLinks, LinksFile, type MeshNode, type RemoteDirectoryEntry } from "@meshwork/node";
import { isLive, type Member, membersOf } from "./members.js";
import { bringRules } from "./rules-delivery.js";
import { asTemporaryNode } from "./temporary-node.js";
import { until } from "./until.js";

const MAX_SEEDS = 16;
/** A command joins the mesh with a temporary node. It waits at most this long for that node to list all members. */
const COMPLETE_MS = 5_000;
/**
 * To fetch the mesh's links, the command asks up to this many members in turn, until one answers. One member may not be
 * enough, because members of earlier versions do not support the request.
 */
const ASKED = 8;

/**
 * Joins the mesh with a temporary node, and calls `look` with that node. Returns the mesh's members and the result of
 * `look`. Returns undefined if no member can be reached. Throws if the members do not accept `authority` as their
 * authority.
 */
export async function survey<T>(
  authority: Authority,
  seeds: readonly string[],
  look: (node: MeshNode) => T | Promise<T>,
): Promise<{ readonly members: readonly Member[]; readonly found: T } | undefined> {
  if (seeds.length === 0) return undefined;
  return unlessUnreachable(
    visit(authority, seeds, async (node) => ({ members: membersOf(node, authority), found: await look(node) })),
  );
}

/**
 * Delivers the authority's newest charter by joining the mesh with a temporary node. The members that this node
 * contacts apply the charter before they answer, and pass the charter on to the other members. Returns false if no
 * member can be reached.
 */
export async function deliver(
  authority: Authority,
  { members }: { readonly members: readonly Member[] },
  check: (node: MeshNode) => unknown = () => {},
): Promise<boolean> {
  // Prefer members with a pass. A member without a pass may not trust the authority, and then only forwards the charter
  // without applying it.
  const byPass = [...members].sort((a, b) => Number(b.pass !== undefined) - Number(a.pass !== undefined));
  const seeds = byPass.flatMap((member) => member.seeds).slice(0, MAX_SEEDS);
  if (seeds.length === 0) return false;
  const visited = visit(authority, seeds, async (node) => {
    await check(node);
    return true;
  });
  return (await unlessUnreachable(visited)) ?? false;
}

async function unlessUnreachable<T>(visited: Promise<T>): Promise<T | undefined> {
  try {
    return await visited;
  } catch (error) {
    if (error instanceof MeshError && error.code === "MESH_E_UNREACHABLE") return undefined;
    throw error;
  }
}

/**
 * Joins the mesh with a temporary node, and runs `work` once that node knows the members. If the mesh has a newer
 * charter than the authority's file, the file is updated first. Otherwise the authority might sign its next charter
 * with too low a serial number, and the members would ignore that charter.
 */
function visit<T>(
  authority: Authority,
  seeds: readonly string[],
  work: (node: MeshNode) => T | Promise<T>,
): Promise<T> {
  const { mesh } = authority;
  return asTemporaryNode({ mesh, seeds, authority }, async (node) => {
    await completeDirectory(node, mesh);
    const charter = node.admission.charterOf(mesh);
    if (charter !== undefined) authority.adopt(charter.bytes);
    // Publish the charter, the links and the rules from the authority's files, because they may contain changes that
    // never reached the mesh.
    node.admission.publish(authority.charter.bytes);
    await bringLinks(node, authority);
    await bringRules(node, authority);
    return work(node);
  });
}

/**
 * The operator keeps the mesh's signed list of links in a file. This function sends that list to a member. If the
 * member has a newer list, the file is updated instead. Returns whether any member answered.
 */
export async function bringLinks(node: MeshNode, authority: Authority): Promise<boolean> {
  const file = new LinksFile(authority);
  for (const { id } of node.directory.entries({ mesh: authority.mesh }).slice(0, ASKED)) {
    const theirs = await exchangeLinks(node, id, file.signed?.bytes);
    if (theirs === undefined) continue;
    if (theirs.length > 0) file.adopt(theirs);
    return true;
  }
  return false;
}

/**
 * Waits until this node lists all live members. The members' records arrive one by one. To know which records to wait
 * for, the function first fetches the directory of an existing member.
 */
async function completeDirectory(node: MeshNode, mesh: string): Promise<void> {
  const known = () => node.directory.entries({ mesh });
  let listed: readonly RemoteDirectoryEntry[] = [];
  for (const member of known().slice(0, 3)) {
    // If this member does not answer, try the next member.
    listed = await node.directoryOf(member, { timeoutMs: 2_000 }).catch(() => []);
    if (listed.length > 0) break;
  }
  // Do not wait for revoked nodes. The directory that was just fetched may still list them, but this node never will.
  const isRevoked = (id: string) => node.admission.isRevoked(id, mesh);
  const live = listed.filter((entry) => entry.mesh === mesh && isLive(entry.state) && !isRevoked(entry.id));
  await until(() => {
    const ids = new Set(known().map(({ id }) => id));
    return live.every(({ id }) => ids.has(id));
  }, COMPLETE_MS);
}
