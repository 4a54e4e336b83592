/**
 * Decides which node `mesh node` starts, and how the node joins its mesh. The first matching case applies:
 *
 * 1. If a ticket is given, the node joins with the ticket.
 * 2. If a mesh is given, the node joins that mesh. It uses the authority's file if that is in the current directory.
 * 3. Otherwise a node that ran here before starts again. Nodes that an authority has admitted are preferred.
 */

import { relative, resolve } from "node:path";
import { attempt, defined } from "@meshwork/base";
import { type NodeOptions, storedNodeId, ticketOptions } from "@meshwork/node";
import { isMeshName, isNodeType, nodeName } from "@meshwork/protocol";
import { DEFAULT_DATA_DIR } from "../console-client/console-client.js";
import { isInUse, subdirectories } from "../control/node-directories.js";
import { readLastStart } from "../settings/last-start.js";
import { undecided } from "../terminal/failure.js";
import type { Io } from "../terminal/io.js";
import { ownLines } from "../terminal/plain-text.js";
import { authorityHere } from "./find-authority.js";
import { findSeeds } from "./find-seeds.js";
import { intactNodes, isConsole, type LocalNode, readLocalNode } from "./local-nodes.js";
import { directoryForTicket, freeDirectory } from "./node-directory.js";

interface Wish {
  readonly tickets?: readonly string[];
  /**
   * True for `mesh node --check`, which only checks the settings and writes nothing. A node can then be chosen even if
   * it is already running.
   */
  readonly isCheck?: boolean;
}

export interface Choice extends Pick<NodeOptions, "mesh" | "type" | "seeds" | "authority" | "dataDir"> {
  readonly ticket?: readonly string[];
}

/**
 * Chooses the node to start, based on the settings in `io.env`. Calls `note` with a message for each decision that it
 * makes on the user's behalf.
 */
export async function chooseNode(io: Io, wish: Wish, note: (text: string) => void): Promise<Choice> {
  const { tickets = [], isCheck = false } = wish;
  const root = resolve(io.cwd, DEFAULT_DATA_DIR);
  const dataDir = variable(io, "MESH_DATA_DIR");
  const given = { mesh: variable(io, "MESH_ID"), type: variable(io, "MESH_NODE_TYPE") };
  if (dataDir === undefined && tickets.length === 0 && given.mesh === undefined && given.type === undefined) {
    const stored = onlyStoppedNode(io, root, isCheck);
    if (stored === undefined) return {};
    note(`starting ${stored.name} again`);
    const { closedMesh, dataDir: place } = stored;
    return { ...(closedMesh && (await seedsFor(io, closedMesh, rootIn(place, closedMesh)))), dataDir: place };
  }
  const resolved = ticketOptions(tickets, { ...given, dataDir });
  const { mesh, type } = resolved;
  if (type === undefined && tickets.length > 0)
    throw undecided("the ticket leaves the node's type to you", "add --type, for example --type broker");
  const names = defined({ mesh, type });
  // If the mesh or type is missing or invalid, pass it on unchanged, so that `startNode` reports the error.
  if (mesh === undefined || type === undefined || !isMeshName(mesh) || !isNodeType(type))
    return { ...names, ...defined({ dataDir }) };
  const kind = { root, mesh, type, isCheck };
  const ticket = resolved.tickets.find((candidate) => candidate.mesh === mesh);
  if (ticket !== undefined) {
    const place = dataDir ?? directoryForTicket(kind, ticket, variable(io, "MESH_SECRET_KEY_FILE"));
    return { ...names, ...(await seedsFor(io, mesh, ticket.root)), ticket: tickets, dataDir: place };
  }
  const isChosen = variable(io, "MESH_AUTHORITY") !== undefined;
  const file = given.mesh === undefined || isChosen ? undefined : authorityHere(io.cwd, mesh);
  if (file !== undefined) note(`using ${mesh}.authority, so this node can invite others (--no-authority prevents it)`);
  const place = dataDir ?? freeDirectory(kind);
  const admittedBy = rootIn(place, mesh);
  return {
    ...names,
    ...(tickets.length === 0 ? {} : { ticket: tickets }),
    ...defined({ authority: file }),
    ...(file === undefined && admittedBy === undefined ? {} : await seedsFor(io, mesh, file ? undefined : admittedBy)),
    dataDir: place,
  };
}

/** Returns the authority that has admitted the node in this directory to the mesh. */
const rootIn = (dataDir: string, mesh: string): string | undefined =>
  readLocalNode(dataDir)?.membership.meshes.get(mesh)?.root;

/**
 * Looks up current seeds on this machine, unless the user has given seeds. The addresses that the node has stored may
 * be out of date, because ports change with each restart.
 */
async function seedsFor(io: Io, mesh: string, root: string | undefined): Promise<Choice> {
  if (variable(io, "MESH_SEED_NODES") !== undefined) return {};
  const seeds = await findSeeds(io, mesh, undefined, {}, root);
  return seeds.length === 0 ? {} : { seeds };
}

interface EarlierNode extends Pick<LocalNode, "name" | "dataDir" | "isRunning"> {
  /** The node's mesh, if an authority has admitted the node. */
  readonly closedMesh?: string;
}

/**
 * Returns the only stopped node below `root`, or undefined if no node has run there. Throws MESH_E_USAGE if the choice
 * is ambiguous.
 */
function onlyStoppedNode(io: Io, root: string, isCheck: boolean): EarlierNode | undefined {
  const admitted = intactNodes(subdirectories(root), (error) => io.err(`warning: ${(error as Error).message}\n`))
    .filter((node) => !isConsole(node))
    .map((node) => ({ ...node, closedMesh: node.membership.mesh }));
  const nodes: EarlierNode[] = admitted.length > 0 ? admitted : subdirectories(root).flatMap(openNodeIn);
  const stopped = nodes.filter((node) => isCheck || !node.isRunning);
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
  const what = isCheck ? "nodes" : "stopped nodes";
  throw undecided(`${stopped.length} ${what} are here`, `choose one of them:${commands.join("")}`);
}

/**
 * Returns the node of an open mesh in this directory, if there is one. The node has no pass, so its mesh and type are
 * read from the flags of its last start.
 */
function openNodeIn(dataDir: string): EarlierNode[] {
  const { MESH_ID: mesh, MESH_NODE_TYPE: type } = attempt(() => readLastStart(dataDir))?.flags ?? {};
  if (mesh === undefined || type === undefined) return [];
  const id = attempt(() => storedNodeId(dataDir));
  return [
    { name: id === undefined ? `${mesh}.${type}` : nodeName(mesh, type, id), dataDir, isRunning: isInUse(dataDir) },
  ];
}

function variable({ env }: Io, name: string): string | undefined {
  const value = env[name]?.trim();
  return value === "" ? undefined : value;
}
