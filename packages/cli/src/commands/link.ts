/**
 * `mesh link` and `mesh unlink`: manage the links of a closed mesh to other closed meshes, and what those meshes may
 * call.
 */

import { listItems, MeshError } from "@meshwork/base";
import { type Authority, LinksFile, Verifier } from "@meshwork/node";
import {
  Admission,
  formatLinkLine,
  type Link,
  type LinkLine,
  parseLinkLine,
  parseOffer,
  parseSeedList,
  toName,
  VouchedMeshes,
} from "@meshwork/protocol";
import type { Command } from "commander";
import { checkedMesh } from "../authority/find-authority.js";
import { linkSeeds } from "../authority/link-seeds.js";
import { reachAuthority } from "../authority/reach-authority.js";
import { bringLinks, deliver, survey } from "../authority/survey.js";
import { type CommandContext, examples, printJson } from "../terminal/command.js";
import { EXIT, undecided, usage } from "../terminal/failure.js";
import { ownLines } from "../terminal/plain-text.js";
import { type AuthorityFlags, undelivered, withAuthority } from "./support/authority-options.js";

interface LinkFlags extends AuthorityFlags {
  readonly offer?: string;
  readonly as?: string;
}

export function addLink(program: Command, context: CommandContext): void {
  withAuthority(program.command("link").description("let the nodes of two closed meshes call each other"))
    .argument("[line]", "the link code that `mesh link` prints in the other mesh, or the name of an existing link")
    .option(
      "--offer <type,...>",
      "what the other mesh may use: types of your nodes, single handlers of them, such as broker:produce, or topics to read, such as topic:toys (default: nothing)",
    )
    .option("--as <name>", "name under which your mesh knows the other mesh (default: its own name)")
    .addHelpText(
      "after",
      `
Without an argument, the command lists the links and prints your mesh's link code, which the other operator needs. The code contains no secret, and is
the only text on standard output. Running nodes learn of a change at once. In --offer, a type opens all handlers of its nodes, and the topics that these nodes keep
for the other mesh. TYPE:OPERATION opens one handler, and TYPE:mesh.topic only the topics. topic:NAME lets the other
mesh read a topic of yours. Exit code 3: the change is saved, but no member could be reached.
${examples(["mesh link", "mesh link 'lima:…' --offer registry", "mesh link lima --offer registry,broker:produce,topic:toys"])}`,
    )
    .action((text: string | undefined, flags: LinkFlags) => link(context, text, flags));
}

export function addUnlink(program: Command, context: CommandContext): void {
  withAuthority(program.command("unlink").description("end the link with another mesh, in both directions"))
    .argument("<name>", "name under which your mesh knows the other mesh")
    .addHelpText("after", examples(["mesh unlink lima"]))
    .action((name: string, flags: LinkFlags) => {
      return change(context, flags, (links) => {
        const found = linkOf(links, toName(name));
        return links.filter((each) => each !== found);
      });
    });
}

function link(context: CommandContext, text: string | undefined, flags: LinkFlags): Promise<void> {
  if (text === undefined && (flags.offer !== undefined || flags.as !== undefined))
    throw undecided("--offer and --as belong to a link", "add the line of the other mesh, or the name of the link");
  const offers = flags.offer === undefined ? undefined : listItems(flags.offer).map(checkedOffer);
  const name = flags.as === undefined ? undefined : checkedMesh(flags.as);
  return change(
    context,
    flags,
    text === undefined ? undefined : (links, own) => withLink(links, own, text, { offers, name }),
  );
}

/**
 * Returns `links` with the given link added. If a link to the same authority exists already, that link is updated
 * instead.
 */
function withLink(
  links: readonly Link[],
  own: Authority,
  text: string,
  { offers, name }: { readonly offers: readonly string[] | undefined; readonly name: string | undefined },
): readonly Link[] {
  const line: LinkLine = text.includes(":") ? parseLinkLine(text) : linkOf(links, toName(text));
  if (line.root === own.root) throw new MeshError("MESH_E_BAD_LINK", `it is the line of ${own.mesh} itself`);
  const before = links.find(({ root }) => root === line.root);
  const pass = line.pass ?? before?.pass;
  const names = { name: name ?? before?.name ?? line.mesh, offers: offers ?? before?.offers ?? [] };
  const linked: Link = { ...line, ...names, ...(pass && { pass }) };
  const others = links.filter((each) => each !== before);
  if (line.pass !== undefined) checkBackbone(line, line.pass, own, others);
  if (linked.name === own.mesh || others.some((each) => each.name === linked.name))
    throw undecided(`your mesh already calls another one ${linked.name}`, "choose a name for this link: --as NAME");
  return [...others, linked];
}

/**
 * Checks that the backbone in a link code has issued `pass` for the user's mesh, and that the user's mesh has no other
 * backbone. A mesh can have only one backbone, because a node presents only one backbone pass.
 */
function checkBackbone({ mesh, root }: LinkLine, pass: Uint8Array, own: Authority, others: readonly Link[]): void {
  const { verify } = new Verifier();
  const vouched = new VouchedMeshes({ backbone: new Admission({ mesh, root, verify }), verify });
  if (!vouched.vouchesFor(own.mesh, own.root, pass))
    throw new MeshError("MESH_E_BAD_LINK", `${mesh} made it for another mesh than ${own.mesh}`);
  const backbone = others.find((each) => each.pass !== undefined);
  if (backbone !== undefined)
    throw undecided(
      `${backbone.name} is already your mesh's backbone`,
      `end that link first: mesh unlink ${backbone.name}`,
    );
}

function linkOf(links: readonly Link[], name: string): Link {
  const found = links.find((each) => each.name === name);
  if (found !== undefined) return found;
  const known =
    links.length === 0 ? "there are no links" : `there are links with ${links.map((each) => each.name).join(", ")}`;
  throw new MeshError("MESH_E_UNKNOWN_NAME", `${JSON.stringify(name)} (${known})`);
}

function checkedOffer(text: string): string {
  const offer = toName(text);
  if (parseOffer(offer) !== undefined) return offer;
  if (offer.includes(":")) throw usage(`--offer ${JSON.stringify(text)} must be TYPE, TYPE:OPERATION or topic:NAME`);
  throw new MeshError("MESH_E_BAD_TYPE", JSON.stringify(text));
}

/**
 * Signs the links that `next` returns, delivers them to the mesh, and prints them. If `next` is missing, the links stay
 * unchanged.
 */
async function change(
  context: CommandContext,
  flags: LinkFlags,
  next?: (links: readonly Link[], own: Authority) => readonly Link[],
): Promise<void> {
  const { io } = context;
  const { authority, seeds: members } = await reachAuthority(io, flags);
  const { mesh, root } = authority;
  const seen = await survey(authority, members, (node) => linkSeeds(node, mesh));
  const file = new LinksFile(authority);
  let isDelivered = seen !== undefined;
  if (next !== undefined) {
    file.change(next(file.links, authority));
    isDelivered = false;
    if (seen !== undefined)
      await deliver(authority, seen, async (node) => {
        isDelivered = await bringLinks(node, authority);
      });
  }
  if (!isDelivered) context.setExitCode(EXIT.unreachable);
  // Prefer the seeds that the user has named, because the user knows which addresses the other mesh can reach.
  const seeds = flags.seed === undefined ? (seen?.found ?? []) : parseSeedList(flags.seed.join(","));
  const line = formatLinkLine({ mesh, root, seeds });
  const { links } = file;
  if (flags.json) {
    printJson(context, {
      mesh,
      line,
      serial: file.signed?.serial ?? 0,
      delivered: isDelivered,
      links: links.map((each) => ({ name: each.name, mesh: each.mesh, publicKey: each.root, offers: each.offers })),
    });
    return;
  }
  io.out(`${line}\n`);
  for (const each of links) io.err(ownLines(`${sentenceOf(each)}\n`));
  if (links.length === 0) io.err(`${mesh} has no links\n`);
  if (seeds.length === 0) io.err(ownLines(withoutAddress(mesh)));
  else if (!isDelivered) io.err(undelivered(mesh));
}

function withoutAddress(mesh: string): string {
  return `No node of ${mesh} could be reached, so the line has no address. Links are saved in a file.
The other mesh can call yours as soon as a node of a type that you offer has called there, which such nodes do by themselves.
To be independent of that, start a node, run \`mesh link\` again, and give the other operator the new line.\n`;
}

function sentenceOf({ name, mesh, offers, pass, seeds }: Link): string {
  const own = name === mesh ? name : `${name} (which calls itself ${mesh})`;
  const called = pass === undefined ? own : `the backbone ${own} and its meshes`;
  const allowed = offers.length === 0 ? "which may call nothing" : `which may call: ${offers.join(", ")}`;
  if (seeds.length > 0) return `linked with ${called}, ${allowed}`;
  return `linked with ${called}, ${allowed}
Its link code had no address. Your nodes can call it as soon as one of its nodes, of a type that it offers you, has called yours.
Until then, what they append to its topics waits on their disks.
To be independent of that, ask its operator for the line that \`mesh link\` prints while a node of ${mesh} runs, and add it: mesh link '${mesh}:…'`;
}
