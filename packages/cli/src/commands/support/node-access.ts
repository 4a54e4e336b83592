/**
 * Provides the node through which a command uses a mesh. Usually that node already runs on this machine, and the
 * command runs inside the node's process (../control). If the user gives the command a seed or a ticket, the command
 * starts a temporary node instead.
 */
import type { MeshNode } from "@meshwork/node";
import { runtimeOf } from "@meshwork/node/parts";
import { parseTicket } from "@meshwork/protocol";
import type { Command } from "commander";
import { authorityHere, openAuthority } from "../../authority/find-authority.js";
import { findSeeds } from "../../authority/find-seeds.js";
import { asTemporaryNode } from "../../authority/temporary-node.js";
import { ticketOf } from "../../authority/ticket-source.js";
import { connectConsole } from "../../console-client/console-client.js";
import { configuredMesh } from "../../settings/configured-node.js";
import { answeredBy, type CommandContext, collect, jsonOption, withNodeOptions } from "../../terminal/command.js";
import { undecided } from "../../terminal/failure.js";
import type { Io } from "../../terminal/io.js";
import type { AuthorityFlags } from "./authority-options.js";

export interface NodeFlags extends AuthorityFlags {
  readonly mesh?: string;
  readonly ticket?: string;
}

export function withNode(command: Command): Command {
  return withNodeOptions(answeredBy(command, "node"))
    .option("--mesh <mesh>", "mesh to use (default: MESH_ID, then the node's mesh)")
    .option("--seed <seed>", "if no local node runs: member to reach the mesh through; repeat it for several", collect)
    .option(
      "--ticket <ticket>",
      "if no local node runs and the mesh is closed: a ticket from `mesh invite --observer`; - reads standard input",
    )
    .option("--authority <file>", "if no local node runs and the mesh is closed: the authority's file")
    .addOption(jsonOption());
}

/**
 * Throws if the node is of a version without idempotency keys, conditional changes and delays. After an upgrade, a
 * command can run inside such a node, which would ignore the option.
 */
export function checkKnows(node: MeshNode, flag: "--idempotency-key" | "--if-id" | "--delay" | "--not-before"): void {
  const { events }: { readonly events?: object } = "events" in node ? runtimeOf(node) : {};
  if (events === undefined || !("repeats" in events))
    throw undecided(`${node.name} runs a version that does not know ${flag}`, "restart the node");
}

const meshOfConsole = async (io: Io): Promise<string> =>
  (await connectConsole(io, {}).call("GET /api/cluster")).console.mesh;

/**
 * Runs `work` with a node of the mesh. If the command has to start a temporary node in an open mesh, `memberType` makes
 * that node a member of this type.
 */
export async function useNode<T>(
  { io, node: beside }: CommandContext,
  flags: NodeFlags,
  work: (node: MeshNode, mesh: string) => Promise<T>,
  memberType?: string,
): Promise<T> {
  if (beside !== undefined) return work(beside, flags.mesh ?? beside.mesh);
  const ticket = flags.ticket === undefined ? undefined : ticketOf(io, flags.ticket);
  const named = flags.mesh ?? (ticket === undefined ? undefined : parseTicket(ticket).mesh);
  const mesh =
    named ?? (io.env.MESH_ID?.trim() || configuredMesh(io) || (await meshOfConsole(io).catch(() => undefined)));
  const seeds = mesh === undefined ? [] : await findSeeds(io, mesh, flags.seed);
  if (mesh === undefined || (seeds.length === 0 && ticket === undefined))
    throw undecided(
      mesh === undefined ? "no node runs here" : `no node of ${mesh} runs here`,
      "start one with `mesh node`, or name another with --node DIR. Without a node, name the --mesh and a member with --seed",
    );
  const isClosed = ticket === undefined && (flags.authority !== undefined || authorityHere(io.cwd, mesh) !== undefined);
  const authority = isClosed ? openAuthority(io, { mesh, authority: flags.authority }) : undefined;
  return asTemporaryNode({ mesh, seeds, ticket, authority, memberType }, (node) => work(node, mesh));
}
