/** Derives a node's options from its tickets, or from the membership that an earlier run stored. */
import { MeshError } from "@meshwork/base";
import { parseTicket, type Ticket } from "@meshwork/protocol";
import { readMembership } from "../identity/stored-membership.js";

export interface GivenNames {
  readonly mesh: string | undefined;
  readonly type: string | undefined;
  readonly dataDir: string | undefined;
}

export interface TicketOptions {
  readonly mesh: string | undefined;
  readonly type: string | undefined;
  readonly tickets: readonly Ticket[];
  /** Meshes that the tickets let the node observe. */
  readonly observe: readonly string[];
  /** The meshes that the node observed in its last run. */
  readonly observed: readonly string[];
}

/**
 * Derives the node's mesh, type and observed meshes from its tickets. A mesh or type in `given` takes precedence, but
 * causes MESH_E_TICKET if it contradicts a ticket.
 */
export function ticketOptions(texts: readonly string[], given: GivenNames): TicketOptions {
  const tickets = texts.map(parseTicket);
  const last = given.dataDir === undefined ? undefined : readMembership(given.dataDir);
  const stored = given.mesh === undefined ? last : undefined;
  const member = tickets.find(({ role }) => role === "member");
  const mesh = given.mesh ?? member?.mesh ?? stored?.mesh;
  for (const ticket of tickets) {
    if (ticket.role === "member" && ticket.mesh !== mesh)
      throw new MeshError("MESH_E_TICKET", `it is for mesh "${ticket.mesh}", and this node belongs to "${mesh}"`);
  }
  const own = tickets.find((ticket) => ticket.mesh === mesh);
  const type = given.type ?? own?.type ?? stored?.type;
  for (const ticket of tickets) {
    if (ticket.type !== undefined && type !== undefined && ticket.type !== type)
      throw new MeshError("MESH_E_TICKET", `it is for a node of type ${ticket.type}, and this one is a ${type}`);
  }
  const observe = tickets.filter((ticket) => ticket.mesh !== mesh).map((ticket) => ticket.mesh);
  const observed = last?.mesh === mesh ? [...(last?.meshes.keys() ?? [])].filter((name) => name !== mesh) : [];
  return { mesh, type, tickets, observe, observed };
}
