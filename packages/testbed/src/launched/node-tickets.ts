/**
 * Caches the tickets for the nodes of `mesh up --closed`. Nodes of the same type share a ticket, because the issuer has
 * to store a file for each ticket.
 *
 * The console's process owns the cache. It holds one ticket for each mesh and type, with separate tickets for
 * observers. A ticket is replaced after half of its lifetime. It is also replaced when the mesh's charter changes,
 * because revoking a node invalidates the ticket with which that node joined.
 */
import { type AdmissionControl, MAX_USES } from "@meshwork/node";

/**
 * The lifetime of a ticket. It is short, because a ticket is a secret, and stays readable in the environment of each
 * node process.
 */
const TICKET_FOR_MS = 3_600_000;

export interface TicketOrder {
  readonly mesh: string;
  readonly type: string;
  readonly observer: boolean;
}

/** What the launcher can ask of the console's process. */
export type InviteOperations = { invite: { params: TicketOrder; result: string } };

export class NodeTickets {
  readonly #admission: AdmissionControl;
  readonly #nowMs: () => number;
  readonly #held = new Map<
    string,
    { readonly ticket: string; readonly serial: number; readonly createdAtMs: number }
  >();

  constructor(admission: AdmissionControl, nowMs = () => performance.now()) {
    this.#admission = admission;
    this.#nowMs = nowMs;
  }

  /** Throws MESH_E_AUTHORITY if the console may not invite nodes to the mesh. */
  ticketFor({ mesh, type, observer }: TicketOrder): string {
    const key = `${mesh} ${type} ${observer}`;
    const serial = this.#admission.charterOf(mesh)?.serial ?? 0;
    const createdAtMs = this.#nowMs();
    const held = this.#held.get(key);
    if (held?.serial === serial && createdAtMs - held.createdAtMs < TICKET_FOR_MS / 2) return held.ticket;
    const ticket = this.#admission.invite({ mesh, type, observer, uses: MAX_USES, forMs: TICKET_FOR_MS });
    this.#held.set(key, { ticket, serial, createdAtMs });
    return ticket;
  }
}
