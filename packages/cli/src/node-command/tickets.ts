/** Reads the tickets for `mesh node` from its settings, or from the files that the settings point to. */

import { listItems } from "@meshwork/base";
import { pathList } from "@meshwork/node";
import { readVariable } from "@meshwork/node/parts";
import { ticketInFile, ticketOf } from "../authority/ticket-source.js";
import type { Io } from "../terminal/io.js";

export function ticketsOf(io: Io): string[] {
  const files = pathList(readVariable(io.env, "MESH_TICKET_FILE") ?? "", io.cwd);
  return [
    ...listItems(io.env.MESH_TICKET).map((text) => ticketOf(io, text)),
    ...files.map((path) => ticketInFile(io, path)),
  ];
}

export function backboneTicketOf(io: Io): string | undefined {
  const file = readVariable(io.env, "MESH_BACKBONE_FILE");
  if (file !== undefined) return ticketInFile(io, file, "--backbone-file").trim();
  const text = io.env.MESH_BACKBONE;
  return text === undefined ? undefined : ticketOf(io, text, "--backbone").trim();
}
