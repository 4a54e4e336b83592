/**
 * Finds out, at the start of a node, which authorities its meshes have and what lets it in. The first of these that applies:
 *
 * 1. The authority's file: the node gives itself a pass and becomes an issuer, at once if it is the first node.
 * 2. What the node has stored, if it is of the same authority as the ticket.
 * 3. The ticket, which the node redeems.
 */
import { isNoSpace } from "@meshwork/log";
import { isNodeId, MAX_ISSUERS, MeshError, type Ticket } from "@meshwork/protocol";
import type { Swarm } from "../config/meshes.js";
import type { ResolvedOptions } from "../config/options.js";
import { readMembership, type StoredMesh, writeMembership } from "../identity/stored-membership.js";
import { readStoredRules } from "../identity/stored-rules.js";
import { warn } from "../logging/warn.js";
import { Authority } from "./authority.js";
import { hashOfSecret } from "./invitations.js";
import { LinksFile } from "./links-file.js";
import { type AskIssuer, redeemTicket } from "./redeem-client.js";
import { RulesFile } from "./rules-file.js";

/** Returns the authorities by mesh, and saves them. Throws MESH_E_TICKET, MESH_E_AUTHORITY or MESH_E_UNREACHABLE. */
export async function followAuthorities(
  options: ResolvedOptions,
  self: string,
  topics: readonly Swarm[],
  ask: AskIssuer,
): Promise<ReadonlyMap<string, StoredMesh>> {
  const { mesh: ownMesh, type, dataDir, tickets, authorities } = options;
  const stored = readMembership(dataDir)?.meshes ?? new Map<string, StoredMesh>();
  const storedRules = readStoredRules(dataDir);
  const files = authorities.filter((authority) => !isNodeId(authority)).map((path) => Authority.open(path));
  const ownRoot = authorities.find(isNodeId);
  const followed = new Map<string, StoredMesh>();
  for (const { mesh, role } of topics) {
    const file = files.find((authority) => authority.mesh === mesh);
    const ticket = tickets.find((candidate) => candidate.mesh === mesh);
    const before = stored.get(mesh);
    const root = file?.root ?? ticket?.root ?? (mesh === ownMesh ? ownRoot : undefined) ?? before?.root;
    if (root === undefined) continue;
    const known = before?.root === root ? { ...before, rules: storedRules.get(mesh) } : undefined;
    if (file !== undefined) {
      const mayBeOld = options.seeds.some(({ id }) => id !== self) || (known?.seeds.length ?? 0) > 0;
      followed.set(mesh, enrol(file, self, role, type, known, mayBeOld));
    } else if (ticket !== undefined && !isRedeemed(ticket, known)) {
      const redeemed = await redeemTicket(ticket, type, ask).catch((error) => keepPass(known, error));
      followed.set(mesh, {
        ...redeemed,
        links: known?.links,
        rules: [known?.rules ?? [], redeemed.rules ?? []].flat(),
      });
    } else followed.set(mesh, known ?? { root, seeds: [] });
  }
  for (const { mesh, path } of files) {
    if (!followed.has(mesh))
      throw new MeshError("MESH_E_AUTHORITY", `${path} is for ${mesh}, and the node is not in it`);
  }
  try {
    if (followed.size > 0) writeMembership(dataDir, { mesh: ownMesh, type, addresses: [], meshes: followed });
  } catch (error) {
    // The running node writes the file when there is room. Only a new authority cannot wait, because the next start would not follow it.
    const isKnown = [...followed].every(([mesh, { root }]) => stored.get(mesh)?.root === root);
    if (!isKnown || !isNoSpace(error)) throw error;
  }
  return followed;
}

/** `mayBeOld`: others may have signed newer charters with a copy of the file. The node then becomes an issuer after it has joined (`LateIssuer`). */
function enrol(
  file: Authority,
  id: string,
  role: Swarm["role"],
  type: string,
  known: StoredMesh | undefined,
  mayBeOld: boolean,
): StoredMesh {
  evenIfFull(() => file.revocations.adopt(known?.rules ?? []));
  evenIfFull(() => known?.charter && file.adopt(known.charter));
  // With all places taken, the node is an ordinary member. It could not start otherwise.
  const isFull = file.charter.issuers.length >= MAX_ISSUERS;
  const waits = isFull || (mayBeOld && !file.isRevoked(id));
  const { bytes: charter } = waits ? file.charter : file.addIssuer(id);
  const links = [new LinksFile(file).signed?.bytes ?? [], known?.links ?? []].flat();
  const rules = [...new RulesFile(file).documents.map(({ bytes }) => bytes), ...(known?.rules ?? [])];
  return { root: file.root, pass: file.issuePass(id, role, [type]), charter, links, rules, seeds: known?.seeds ?? [] };
}

/** The authority adopts a document before it saves it. The data directory keeps the document, so a later start saves it. */
function evenIfFull(adopt: () => void): void {
  try {
    adopt();
  } catch (error) {
    if (!isNoSpace(error)) throw error;
  }
}

/**
 * A ticket stays in the settings of a service. From the second start on, the node has its pass. Another ticket replaces the pass, which may
 * be void because its issuer was removed.
 */
export function isRedeemed({ grant }: Ticket, known: StoredMesh | undefined): boolean {
  if (known?.pass === undefined) return false;
  if (grant.kind === "invitation") return known.invitation === hashOfSecret(grant.secret);
  return Buffer.from(grant.pass).equals(known.pass);
}

/** A node that has a pass starts even if its new ticket cannot be used. */
function keepPass(known: StoredMesh | undefined, error: unknown): StoredMesh {
  if (known?.pass === undefined || !(error instanceof MeshError)) throw error;
  warn(error);
  return known;
}
