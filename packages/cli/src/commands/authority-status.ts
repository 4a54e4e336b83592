/** `mesh authority status`: shows the charter of a mesh, and which of its live nodes have a pass. */
import type { Command } from "commander";
import type { Member } from "../authority/members.js";
import { reachAuthority } from "../authority/reach-authority.js";
import { survey } from "../authority/survey.js";
import { type CommandContext, examples, printJson } from "../terminal/command.js";
import { EXIT } from "../terminal/failure.js";
import { minuteOf, UNKNOWN } from "../terminal/format.js";
import { type Column, pairs, table } from "../terminal/table.js";
import { type AuthorityFlags, MODE_TEXT, withAuthority } from "./support/authority-options.js";

export function addAuthorityStatus(parent: Command, context: CommandContext): void {
  withAuthority(parent.command("status").description("show the mode of a mesh, who can invite, and who has a pass"))
    .argument("[mesh]", "name of the mesh (default: the mesh whose authority file is found)")
    .addHelpText(
      "after",
      `
In the output, the column PASS shows the node type that each member's pass names. Observers are not listed, because they publish no record.
Exit code 3: no member could be reached, and only the file's content is shown.
${examples(["mesh authority status", "mesh authority status mesh1 --json"])}`,
    )
    .action((mesh: string | undefined, flags: AuthorityFlags) => showStatus(context, mesh, flags));
}

async function showStatus(context: CommandContext, name: string | undefined, flags: AuthorityFlags): Promise<void> {
  const { io, colours } = context;
  const { authority, seeds } = await reachAuthority(io, flags, name);
  const { mesh, root } = authority;
  const members = (await survey(authority, seeds, () => {}))?.members;
  if (members === undefined) context.setExitCode(EXIT.unreachable);
  // Read the charter only now, because the query for the members above (`survey`) may have fetched a newer charter from
  // the mesh.
  const { admission, serial, issuers, revoked: inCharter } = authority.charter;
  const revoked = [...new Set([...inCharter, ...authority.revocations.pages.flatMap((page) => page.revoked)])];
  const more =
    revoked.length > inCharter.length ? ` and ${revoked.length - inCharter.length} more, which --json lists` : "";
  const nameOf = (id: string) => members?.find((member) => member.id === id)?.name;
  if (flags.json) {
    printJson(context, {
      mesh,
      mode: admission,
      serial,
      publicKey: root,
      revoked,
      issuers: issuers.map(({ id, types }) => ({ id, name: nameOf(id) ?? null, types })),
      nodes: members?.map(jsonOf) ?? null,
    });
    return;
  }
  io.out(
    pairs([
      ["mesh", mesh],
      ["mode", `${admission}: ${MODE_TEXT[admission]}`],
      ["charter", `${serial}`],
      ["public key", root],
      ["can invite", issuers.map(({ id }) => nameOf(id) ?? `${id} (offline)`).join(", ") || "no node yet"],
      ["revoked", inCharter.map((id) => `${id}…`).join(", ") + more || "no node"],
    ]),
  );
  if (members === undefined) {
    io.err(`\nNo member of ${mesh} could be reached, so its nodes are not listed. Name one with --seed ID@HOST:PORT\n`);
    return;
  }
  const columns: Column<Member>[] = [
    { title: "NAME", cell: (member) => member.name },
    { title: "PASS", cell: ({ pass }) => (pass === undefined ? colours.yellow("none") : typesOf(pass.types)) },
    { title: "ISSUED BY", cell: ({ pass }) => (pass === undefined ? UNKNOWN : issuerOf(pass.issuer)) },
    { title: "SINCE", cell: ({ pass }) => (pass === undefined ? UNKNOWN : minuteOf(pass.issuedAtMs, io.env)) },
    { title: "OPERATOR", cell: ({ pass }) => (pass?.isOperator ? "yes" : "no") },
  ];
  const issuerOf = (id: string | undefined) => (id === undefined ? "the authority" : (nameOf(id) ?? id));
  io.out(`\n${table(columns, members, io.columns)}`);
  const having = members.filter(({ pass }) => pass !== undefined).length;
  io.out(`\n${having} of ${members.length} live nodes have a pass\n`);
}

const typesOf = (types: readonly string[]) => (types.length === 0 ? "any type" : types.join(", "));

function jsonOf({ id, name, type, pass }: Member): object {
  if (pass === undefined) return { id, name, type, pass: null };
  const issuedAt = new Date(pass.issuedAtMs).toISOString();
  const { types, issuer = "authority", isOperator } = pass;
  return { id, name, type, pass: { types, issuer, issuedAt, isOperator } };
}
