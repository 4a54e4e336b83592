/**
 * `mesh netcheck`: shows which kinds of connection this machine's network allows, and suggests a remedy for any
 * problem.
 */

import { join } from "node:path";
import { knownMembers } from "@meshwork/node/parts";
import { parseSeedList, parseTicket, relayUrl, type Seed } from "@meshwork/protocol";
import type { Command } from "commander";
import { isMeant, nodesNear } from "../authority/local-nodes.js";
import { ticketOf } from "../authority/ticket-source.js";
import { DEFAULT_DATA_DIR } from "../console-client/console-client.js";
import { type CommandContext, collect, examples, printJson } from "../terminal/command.js";
import { undecided, usage } from "../terminal/failure.js";
import { ownLines } from "../terminal/plain-text.js";
import { describeNetwork } from "./support/network-report.js";
import { entryOf, type NodeFlags, withNode } from "./support/node-access.js";

/**
 * `mesh netcheck` tests the network by contacting members. By default, it takes them from the members that a node on
 * this machine knows, and contacts at most this many.
 */
const MAX_ASKED = 8;

interface NetcheckOptions extends NodeFlags {
  readonly relay?: string[];
}

export function addNetcheck(program: Command, context: CommandContext): void {
  withNode(program.command("netcheck"))
    .description("show what this machine's network allows: UDP, its public address, and the relays")
    .option(
      "--seed <seed>",
      "member to ask (default: the members that a local node knows); repeat it for several",
      collect,
    )
    .option(
      "--ticket <ticket>",
      "ask the members that this ticket names, without using up the ticket; - reads standard input",
    )
    .option(
      "--relay <url>",
      "relay to test, besides the relays that the members announce; repeat it for several",
      collect,
    )
    .addHelpText("after", examples(["mesh netcheck", "mesh netcheck --ticket - < ticket.txt"]))
    .action(async (options: NetcheckOptions) => {
      const seeds = await membersToAsk(context, options);
      const { checkNetwork, relayCertificates } = await import("@meshwork/node");
      const relays = [...(options.relay ?? []).map(checkedRelay), ...seeds.flatMap(({ relay }) => relay ?? [])];
      const report = await checkNetwork(seeds, relays, relayCertificates(context.io.env));
      if (options.json) printJson(context, report);
      else context.io.out(ownLines(describeNetwork(report)));
    });
}

async function membersToAsk({ io, node }: CommandContext, options: NetcheckOptions): Promise<readonly Seed[]> {
  const { seed, ticket, relay, mesh } = options;
  const given = [
    ...parseSeedList((seed ?? []).join(",")),
    ...(ticket === undefined ? [] : parseTicket(ticketOf(io, ticket)).seeds),
  ];
  if (given.length > 0) return given;
  if (node === undefined && (options.url ?? options.authority) !== undefined)
    return parseSeedList((await entryOf(io, options)).seeds.join(","));
  const known = node === undefined ? [] : (await knownMembers(node, mesh)).filter(({ id }) => id !== node.id);
  if (known.length > 0)
    return known
      .slice(0, MAX_ASKED)
      .flatMap(({ id, record }) => record.addresses.map((address) => ({ id, address, relay: record.relayUrl })));
  const stored = nodesNear(join(io.cwd, DEFAULT_DATA_DIR), io)
    .filter(mesh === undefined ? isMeant(io) : ({ membership }) => membership.mesh === mesh)
    .flatMap(({ membership }) => [...membership.meshes.values()].flatMap(({ seeds }) => seeds));
  if (stored.length > 0 || relay !== undefined) return parseSeedList(stored.join(","));
  throw undecided(
    `no node in ./${DEFAULT_DATA_DIR} knows another member that could be asked`,
    "name a member with --seed (`mesh seed` prints one where the mesh runs) or with --ticket",
  );
}

function checkedRelay(text: string): string {
  const url = relayUrl(text);
  if (url === undefined) throw usage(`--relay ${text}: it is not a URL such as https://relay.example.org`);
  return url;
}
