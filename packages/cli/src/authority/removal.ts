/**
 * Helpers of `mesh revoke`. They find the node to revoke, and any other nodes that joined with the same ticket. They
 * also wait until the members have dropped the node, and notify the linked meshes.
 */

import { isNodeId, MeshError } from "@meshwork/base";
import {
  type Authority,
  askAdmittedWith,
  COURIER_TYPE,
  LinksFile,
  type MeshNode,
  pushRules,
  type RemoteDirectoryEntry,
} from "@meshwork/node";
import {
  type DirectoryEntry,
  formatSeed,
  isRefusalCode,
  NAME_ID_DIGITS,
  parseName,
  type Seed,
  sitesNamed,
} from "@meshwork/protocol";
import { isLive } from "./members.js";
import { askRules } from "./rules-delivery.js";
import { withTemporaryNode } from "./temporary-node.js";
import { until } from "./until.js";

const ASKED = 16;
const ASK_MS = 2_000;
const DROP_MS = 15_000;
const TELL_MS = 10_000;

/**
 * Finds a node by name, label or id. It also finds nodes that left or died, because members remember them for a day.
 * The roster is used to look up labels, and nodes that have been offline for longer. The returned name is undefined if
 * neither the members nor the roster know the id. Throws MESH_E_UNKNOWN_NAME or MESH_E_AMBIGUOUS_NAME.
 */
export async function findNode(
  node: MeshNode,
  authority: Authority,
  text: string,
): Promise<{ readonly id: string; readonly name: string | undefined }> {
  const { mesh } = authority;
  const live = node.directory.entries({ mesh }).filter((entry) => isMatch(entry, text));
  const found = new Map(live.map(({ id, name }) => [id, name]));
  if (found.size === 0) {
    for (const entry of (await directoriesOf(node, mesh)).flatMap(({ entries }) => entries))
      if (entry.mesh === mesh && isMatch(entry, text)) found.set(entry.id, entry.name);
  }
  let rosterProblem = "";
  if (found.size === 0 && !isNodeId(text)) {
    try {
      for (const { id, name } of await matchingSites(node, authority, text)) found.set(id, name);
    } catch (error) {
      if (!(error instanceof MeshError)) throw error;
      rosterProblem = `; only the roster has labels and the sites that are off, and it cannot be read (${error.message})`;
    }
  }
  if (found.size > 1) {
    const names = [...found].map(([id, name]) => `${name} (${id})`).join(", ");
    throw new MeshError("MESH_E_AMBIGUOUS_NAME", `${JSON.stringify(text)} matches ${names}`);
  }
  const [first] = found;
  if (first !== undefined) return { id: first[0], name: first[1] };
  if (isNodeId(text)) return { id: text, name: undefined };
  throw new MeshError(
    "MESH_E_UNKNOWN_NAME",
    `${JSON.stringify(text)} in ${mesh}${rosterProblem}; a full node id always works`,
  );
}

/**
 * Returns the sites of the roster that match `text`. When a machine is lost, its replacement often gets the same label.
 * Revoked sites are therefore returned only if no other site matches. Retired sites, however, are treated like active
 * sites. If they were left out, the label of a lost, retired machine would match only the replacement, and the user
 * would revoke the wrong node.
 */
async function matchingSites(node: MeshNode, authority: Authority, text: string) {
  const { mesh } = authority;
  const { sites } = await node.sites.list({ mesh });
  const nodes = sites.filter(({ id }) => isNodeId(id));
  return sitesNamed(nodes, text, ({ id }) => authority.isRevoked(id));
}

export interface Drop {
  /** The number of members that answered. */
  readonly members: number;
  /** The names of the members whose directories still list the revoked node as live. */
  readonly keptBy: readonly string[];
}

/**
 * Asks members for their directories until none of them lists the node `id`. Only the members in `followers` are asked,
 * which are the members that trust the authority.
 */
export async function watchDrop(node: MeshNode, mesh: string, id: string, followers: readonly string[]): Promise<Drop> {
  let kept: string[] = [];
  let members = 0;
  await until(async () => {
    const answers = await directoriesOf(node, mesh, followers);
    const lists = (entry: RemoteDirectoryEntry) => entry.mesh === mesh && entry.id === id && isLive(entry.state);
    members = answers.length;
    kept = answers.filter(({ entries }) => entries.some(lists)).map(({ name }) => name);
    return kept.length === 0;
  }, DROP_MS);
  return { members, keptBy: kept };
}

/**
 * Asks members for their directories, and leaves out those that do not answer. If `ids` is given, only those members
 * are asked.
 */
async function directoriesOf(node: MeshNode, mesh: string, ids?: readonly string[]) {
  const members = node.directory.entries({ mesh }).filter(({ id }) => ids?.includes(id) ?? true);
  const answers = members.slice(0, ASKED).map(async (member) => {
    return { name: member.name, entries: await node.directoryOf(member, { timeoutMs: ASK_MS }) };
  });
  return (await Promise.allSettled(answers)).flatMap((answer) => (answer.status === "fulfilled" ? answer.value : []));
}

/**
 * Returns whether `text` is the node's name or a prefix of its id. A name may contain any number of the id's digits. A
 * bare prefix needs at least `NAME_ID_DIGITS` digits, because a typo in a shorter prefix could easily match another
 * node.
 */
function isMatch({ id, mesh, type }: Pick<DirectoryEntry, "id" | "mesh" | "type">, text: string): boolean {
  const name = parseName(text);
  if (name !== undefined) return name.mesh === mesh && name.type === type && id.startsWith(name.idPrefix);
  return text.length >= NAME_ID_DIGITS && id.startsWith(text);
}

/**
 * Finds the other nodes that joined with the same ticket as the node `id`. Revoking `id` leaves their passes valid,
 * although the same person may control them. Only the issuer of the ticket knows these nodes.
 */
export async function sameTicket(node: MeshNode, authority: Authority, id: string) {
  const { mesh, charter } = authority;
  const issuers = charter.issuers.filter((issuer) => issuer.id !== id);
  const answers = await Promise.all(issuers.map((issuer) => askAdmittedWith(node, issuer.id, id)));
  const users = answers.flatMap((answer) => answer ?? []).filter((user) => user.mesh === mesh);
  const others = new Map(users.filter((user) => !authority.isRevoked(user.id)).map(({ id, name }) => [id, name]));
  return {
    nodes: [...others].map(([id, name]) => ({ id, name })),
    /** The number of issuers that did not answer. They may know of further nodes that joined with the same ticket. */
    silentIssuers: answers.filter((answer) => answer === undefined).length,
  };
}

/**
 * Tells the linked meshes that the node `id` is revoked, so that the node loses access to them too. Returns the names
 * of the linked meshes that could not be notified.
 *
 * Normally this mesh's charter lists the revoked node. A temporary node then dials each linked mesh, and presents the
 * charter in its handshake. Even if the linked mesh refuses the connection, it applies and spreads the charter.
 *
 * Revocations that do not fit into the charter are stored in separate signed lists. If `id` is in such a list, the
 * temporary node connects as a guest and sends the lists in requests.
 */
export async function tellLinkedMeshes(authority: Authority, id: string): Promise<string[]> {
  const file = new LinksFile(authority);
  const links = file.links.filter(({ seeds }) => seeds.length > 0);
  if (links.length === 0) return [];
  const contacts = Object.fromEntries(links.map(({ name, seeds }) => [name, seeds.map(formatSeed)]));
  const needsPages = authority.revocations.has(id);
  const guest = { type: COURIER_TYPE, links: [file.signed?.bytes ?? []].flat() };
  const entry = { mesh: authority.mesh, seeds: [], authority, contacts, ...(needsPages && { guest }) };
  return withTemporaryNode(entry, async (node) => {
    const tell = (member: string) => (needsPages ? bringPages(node, member, authority) : showCharter(node, member));
    const isTold = await Promise.all(links.map(({ seeds }) => isAnyTold(seeds, tell)));
    return links.filter((_, index) => !isTold[index]).map(({ name }) => name);
  });
}

/**
 * Returns whether `tell` succeeds for at least one seed. Notifying one member is enough, because that member spreads
 * the revocation in its mesh.
 */
const isAnyTold = (seeds: readonly Seed[], tell: (member: string) => Promise<void>): Promise<boolean> =>
  Promise.any(seeds.map(({ id }) => tell(id))).then(
    () => true,
    () => false,
  );

async function bringPages(node: MeshNode, id: string, { mesh, revocations }: Authority): Promise<void> {
  if (!(await pushRules(askRules(node, id, TELL_MS), revocations.pages)))
    throw new MeshError("MESH_E_REFUSED", `${id} has not taken the revocations of ${mesh}`);
}

async function showCharter(node: MeshNode, id: string): Promise<void> {
  try {
    await node.request(id, "mesh.directory", undefined, { timeoutMs: TELL_MS });
  } catch (error) {
    if (!(error instanceof MeshError && isRefusalCode(error.code))) throw error;
  }
}
