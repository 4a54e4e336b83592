/**
 * `mesh admit` prints a ticket for the node with a given id, or admits another mesh to a backbone. The command needs no
 * running node.
 */
import { isNodeId, MeshError } from "@meshwork/base";
import {
  formatLinkLine,
  formatTicket,
  isNodeType,
  OPERATOR_TYPES,
  parseLinkLine,
  parseSeedList,
} from "@meshwork/protocol";
import type { Command } from "commander";
import { reachAuthority } from "../authority/reach-authority.js";
import { type CommandContext, examples, printJson } from "../terminal/command.js";
import { usage } from "../terminal/failure.js";
import { type AuthorityFlags, withAuthority } from "./support/authority-options.js";

interface AdmitFlags extends AuthorityFlags {
  readonly type?: string;
  readonly observer?: boolean;
  readonly operator?: boolean;
}

export function addAdmit(program: Command, context: CommandContext): void {
  withAuthority(program.command("admit"))
    .description("print a ticket for one node whose id you know; needs the authority's file, but no running node")
    .argument(
      "<node id>",
      "64 hex digits, as `mesh key new` prints them; or the link code that `mesh link` prints in another mesh",
    )
    .option("--type <type>", "type of the node, e.g. broker (required for a node)")
    .option("--observer", "the node belongs to another mesh, and only observes this mesh and calls its nodes")
    .option(
      "--operator",
      "despite the rules, the node may repair groups, change the roster, and append to any topic through a keeper (default: only for the types console and operator)",
    )
    .option("--no-operator", "the node has only the rights of its type")
    .addHelpText(
      "after",
      `
The ticket does not expire and is worthless to any other node.

With the link code of another mesh, your mesh becomes its backbone: it vouches for that mesh's name and key. The command then prints a code for
\`mesh link\` in the other mesh. This code is not a secret.
${examples([
  "mesh key new broker.key",
  'mesh admit "$(mesh key id broker.key)" --mesh mesh1 --type broker --seed ID@192.0.2.7:4711',
  "mesh node --secret-key-file broker.key --ticket-file ticket.txt",
  "mesh admit 'berlin:…' --mesh backbone",
])}`,
    )
    .action(async (text: string, flags: AdmitFlags) => {
      const { io } = context;
      if (text.includes(":")) return admitMesh(context, text, flags);
      const id = text.trim().toLowerCase();
      if (!isNodeId(id)) throw usage(`${JSON.stringify(text)} is not a node id, which has 64 hex digits`);
      if (flags.type === undefined) throw usage("a node needs --type");
      const type = flags.type.toLowerCase();
      if (!isNodeType(type)) throw new MeshError("MESH_E_BAD_TYPE", JSON.stringify(flags.type));
      const { authority, seeds: members } = await reachAuthority(io, flags);
      const { mesh, root } = authority;
      if (authority.isRevoked(id)) throw new MeshError("MESH_E_PASS_REVOKED", `${id} in ${mesh}`);
      const seeds = parseSeedList(members.join(","));
      const role = flags.observer ? "observer" : "member";
      const isOperator = flags.operator ?? OPERATOR_TYPES.includes(type);
      const pass = authority.issuePass(id, role, [type], { isOperator });
      const ticket = formatTicket({ mesh, root, role, type, seeds, grant: { kind: "pass", pass } });
      if (flags.json) {
        const listed = seeds.map((seed) => `${seed.id}@${seed.address}`);
        printJson(context, { ticket, mesh, id, type, role, isOperator, seeds: listed });
        return;
      }
      io.out(`${ticket}\n`);
      if (flags.operator === undefined && isOperator)
        io.err("the node is an operator, so rules do not limit its repairs and appends; --no-operator prevents that\n");
      if (seeds.length === 0) io.err("it names no member to join through: start the node with --seed, too\n");
      if (role === "member")
        io.err(`to list it as a site before its first contact: mesh sites add ${id} --type ${type}\n`);
    });
}

/** Admits another mesh to this backbone, and prints the link code that the other mesh needs in order to connect. */
async function admitMesh(context: CommandContext, text: string, flags: AdmitFlags): Promise<void> {
  const { io } = context;
  const other = parseLinkLine(text);
  if (flags.observer === true || (flags.type !== undefined && flags.type.toLowerCase() !== other.mesh))
    throw usage(`a mesh is always admitted under its own name, ${other.mesh}`);
  if (flags.operator) throw usage("only a node can be an operator, and this is the link code of a mesh");
  const { authority, seeds: members } = await reachAuthority(io, flags);
  const { mesh, root } = authority;
  if (other.root === root) throw new MeshError("MESH_E_BAD_LINK", `it is the line of ${mesh} itself`);
  if (!isNodeType(other.mesh)) throw new MeshError("MESH_E_BAD_TYPE", JSON.stringify(other.mesh));
  if (authority.isRevoked(other.root)) throw new MeshError("MESH_E_PASS_REVOKED", `${other.mesh} in ${mesh}`);
  const seeds = parseSeedList(members.join(","));
  const line = formatLinkLine({ mesh, root, seeds, pass: authority.vouchFor(other.mesh, other.root) });
  if (flags.json) printJson(context, { line, mesh, admitted: { mesh: other.mesh, publicKey: other.root } });
  else io.out(`${line}\n`);
  if (seeds.length === 0) io.err("it names no member to ask: add --seed ID@HOST:PORT\n");
}
