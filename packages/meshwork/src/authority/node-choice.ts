/**
 * Decides which node `mesh node` starts, and how it gets into its mesh. The first of these that applies:
 *
 * 1. a ticket
 * 2. a mesh, with the authority's file if that is in the current directory
 * 3. without any of them, the node that was admitted here before
 */

import { relative, resolve } from "node:path";
import { type NodeOptions, ticketOptions } from "@meshwork/node";
import { isMeshName, isNodeType, listItems } from "@meshwork/protocol";
import { DEFAULT_DATA_DIR } from "../console-client/console-client.js";
import { subdirectories } from "../control/node-directories.js";
import { undecided } from "../terminal/failure.js";
import type { Io } from "../terminal/io.js";
import { defined } from "../terminal/optional.js";
import { ownLines } from "../terminal/plain-text.js";
import { authorityHere } from "./find-authority.js";
import { findSeeds } from "./find-seeds.js";
import { intactNodes, isConsole, type LocalNode, readLocalNode } from "./local-nodes.js";
import { directoryForTicket, freeDirectory } from "./node-directory.js";
import { ticketInFile, ticketOf } from "./ticket-source.js";

export interface JoinFlags {
  readonly mesh?: string;
  readonly type?: string;
  readonly seed?: string[];
  readonly ticket?: string[];
  readonly ticketFile?: string[];
  /** False: `--no-authority`. */
  readonly authority?: string | false;
  readonly dataDir?: string;
  readonly secretKeyFile?: string;
}

interface Choice extends Pick<NodeOptions, "mesh" | "type" | "seeds" | "authority" | "dataDir"> {
  readonly ticket?: readonly string[];
}

/** Tells `note` what it decided by itself. An option that is absent comes from its variable. */
export async function chooseNode(io: Io, flags: JoinFlags, note: (text: string) => void): Promise<Choice> {
  const root = resolve(io.cwd, DEFAULT_DATA_DIR);
  const dataDir = flags.dataDir ?? variable(io, "MESH_DATA_DIR");
  const named = [
    ...(flags.ticket ?? []).map((text) => ticketOf(io, text)),
    ...(flags.ticketFile ?? []).map((path) => ticketInFile(io, path)),
  ];
  const tickets = named.length > 0 ? named : listItems(io.env.MESH_TICKET);
  const given = { mesh: flags.mesh ?? variable(io, "MESH_ID"), type: flags.type ?? variable(io, "MESH_NODE_TYPE") };
  const authority = authorityOf(io, flags.authority);
  if (dataDir === undefined && tickets.length === 0 && given.mesh === undefined && given.type === undefined) {
    const stored = onlyStoppedNode(io, root);
    if (stored === undefined) return { ...authority, ...givenSeeds(flags) };
    note(`starting ${stored.name} again`);
    return { ...authority, ...(await seedsFor(io, flags, stored.membership.mesh)), dataDir: stored.dataDir };
  }
  const resolved = ticketOptions(tickets, { ...given, dataDir });
  const { mesh, type } = resolved;
  if (type === undefined && tickets.length > 0)
    throw undecided("the ticket leaves the node's type to you", "add --type, for example --type broker");
  const names = defined({ mesh, type });
  // startNode reports a missing or invalid name.
  if (mesh === undefined || type === undefined || !isMeshName(mesh) || !isNodeType(type))
    return { ...names, ...authority, ...givenSeeds(flags), ...defined({ dataDir }) };
  const kind = { root, mesh, type };
  const ticket = resolved.tickets.find((candidate) => candidate.mesh === mesh);
  if (ticket !== undefined) {
    const keyFile = flags.secretKeyFile ?? variable(io, "MESH_SECRET_KEY_FILE");
    const place = dataDir ?? directoryForTicket(kind, ticket, keyFile);
    return { ...names, ...authority, ...(await seedsFor(io, flags, mesh)), ticket: tickets, dataDir: place };
  }
  const isChosen = flags.authority !== undefined || variable(io, "MESH_AUTHORITY") !== undefined;
  const file = given.mesh === undefined || isChosen ? undefined : authorityHere(io.cwd, mesh);
  if (file !== undefined) note(`using ${mesh}.authority, so this node can invite others (--no-authority prevents it)`);
  const place = dataDir ?? freeDirectory(kind);
  const wasAdmitted = readLocalNode(place)?.membership.meshes.has(mesh) ?? false;
  return {
    ...names,
    ...(tickets.length === 0 ? {} : { ticket: tickets }),
    ...(file === undefined ? authority : { authority: file }),
    ...(file === undefined && !wasAdmitted ? givenSeeds(flags) : await seedsFor(io, flags, mesh)),
    dataDir: place,
  };
}

const givenSeeds = ({ seed }: JoinFlags): Choice => defined({ seeds: seed });

/**
 * Without given seeds, the members that are known here are the way into the mesh. Their ports change with each start, so the addresses that
 * the node has stored may be out of date.
 */
async function seedsFor(io: Io, flags: JoinFlags, mesh: string): Promise<Choice> {
  if (flags.seed !== undefined || variable(io, "MESH_SEED_NODES") !== undefined) return givenSeeds(flags);
  const seeds = await findSeeds(io, mesh, undefined);
  return seeds.length === 0 ? {} : { seeds };
}

/** Undefined if no node was admitted here. Throws MESH_E_USAGE if it is not clear which one is meant. */
function onlyStoppedNode(io: Io, root: string): LocalNode | undefined {
  const nodes = intactNodes(subdirectories(root), (error) => io.err(`warning: ${(error as Error).message}\n`)).filter(
    (node) => !isConsole(node),
  );
  const stopped = nodes.filter((node) => !node.isRunning);
  if (stopped.length === 1 || nodes.length === 0) return stopped[0];
  if (stopped.length === 0) {
    const names = nodes.map(({ name }) => name).join(", ");
    throw undecided(
      `${names} already ${nodes.length === 1 ? "runs" : "run"} here`,
      "for another node, use --ticket, or --mesh and --type",
    );
  }
  const commands = stopped.map(
    ({ name, dataDir }) => `${ownLines("\n")}  mesh node --data-dir ${relative(io.cwd, dataDir)}   # ${name}`,
  );
  throw undecided(`${stopped.length} stopped nodes are here`, `choose one of them:${commands.join("")}`);
}

function authorityOf({ cwd }: Io, authority: string | false | undefined): Choice {
  if (authority === undefined) return {};
  if (authority === false) return { authority: [] };
  return { authority: /^[0-9a-f]{64}$/i.test(authority) ? authority : resolve(cwd, authority) };
}

function variable({ env }: Io, name: string): string | undefined {
  const value = env[name]?.trim();
  return value === "" ? undefined : value;
}
