/** `mesh describe NAME`: prints everything known about one node. */

import type { BootTrace, NodeDetail } from "@meshwork/console/api-types";
import type { Command } from "commander";
import { type ClientOptions, clientOf, withConsole } from "../console-client/console-client.js";
import { type CommandContext, examples, printJson } from "../terminal/command.js";
import { cores, duration, memory, number, pathLine, relayName, text, UNKNOWN } from "../terminal/format.js";
import { ownLines } from "../terminal/plain-text.js";
import { routed } from "../terminal/routing.js";
import { pairs, table } from "../terminal/table.js";
import { rosterFor, type Titles, titlesIn, withNodeNamed } from "./support/site-names.js";

export function addDescribe(program: Command, context: CommandContext): void {
  withConsole(
    routed(program.command("describe"), { isRepeatable: true }).description("show everything known about one node"),
  )
    .argument("<name>", "label, full name, node id or a unique prefix of a name or id")
    .addHelpText("after", examples(["mesh describe mesh1.broker.239dc9", "mesh describe 239dc9 --json"]))
    .action(async (typed: string, options: ClientOptions) => {
      const client = clientOf(context, options);
      const roster = rosterFor(context, options);
      const node = await withNodeNamed(roster, typed, (name) =>
        client.call("GET /api/nodes/{name}", { path: { name } }),
      );
      // The console may have dropped the boot trace to make room for newer traces. In that case, describe the node
      // without it.
      const boot = await client
        .call("GET /api/boot/{name}", { path: { name: node.name ?? typed } })
        .catch(() => undefined);
      if (options.json) printJson(context, { ...node, bootTrace: boot ?? null });
      else context.io.out(ownLines(describe(node, boot, await titlesIn(roster))));
    });
}

function describe(node: NodeDetail, boot: BootTrace | undefined, title: Titles): string {
  const parts = [
    pairs([
      ["name", text(node.name && title(node.name))],
      ["id", text(node.id)],
      ["state", stateLine(node)],
      ...node.observers.map(({ observer, state, stateAgeMs, toldAgeMs }): [string, string] => [
        `seen by ${title(observer)}`,
        `${state} for ${duration(stateAgeMs)} (reported ${duration(toldAgeMs)} ago)`,
      ]),
      ["mesh", node.mesh],
      ["type", node.type],
      ["addresses", text(node.addresses?.join(", "))],
      ["home relay", relayName(node.homeRelay)],
      ["path from the console", pathLine(node.path)],
      ["version", text(node.version)],
      ["process", processLine(node)],
      ["uptime", duration(node.uptimeMs)],
      [
        "record",
        `generation ${number(node.generation)}, sequence ${number(node.sequence)}, ${duration(node.recordAgeMs)} old`,
      ],
      ["load", text(node.loadClass)],
      ["CPU cores", cores(node.cpuUsedCores, node.cpuBudgetCores)],
      ["RAM", memory(node.ramUsedBytes, node.ramBudgetBytes)],
      ["frames sent", `${number(node.framesSent)} (${number(node.framesSentPerMinute)} per minute)`],
      ["frames received", `${number(node.framesReceived)} (${number(node.framesReceivedPerMinute)} per minute)`],
      ["connections", `${number(node.connections)} open, ${number(node.connectionsOpened)} opened since start`],
      ["directory", `${number(node.directorySize)} entries`],
      ["event loop p99", duration(node.eventLoopDelayP99Ms)],
      ["statistics", node.statsAgeMs === null ? UNKNOWN : `${duration(node.statsAgeMs)} old`],
    ]),
  ];
  for (const [mesh, peers] of Object.entries(node.activeViews ?? {})) {
    parts.push(`\nlinks in ${mesh}\n${peers.map(({ id, name }) => `  ${title(name ?? id)}\n`).join("") || "  none\n"}`);
  }
  const frames = Object.entries(node.frames ?? {}).filter(([, { sent, received }]) => sent + received > 0);
  if (frames.length > 0) {
    const rows = frames.sort(([a], [b]) => a.localeCompare(b));
    parts.push(
      "\n",
      table(
        [
          { title: "FRAMES", cell: ([kind]) => kind },
          { title: "SENT", cell: ([, { sent }]) => String(sent), align: "right" },
          { title: "BYTES", cell: ([, { sentBytes }]) => String(sentBytes), align: "right" },
          { title: "RECEIVED", cell: ([, { received }]) => String(received), align: "right" },
          { title: "BYTES", cell: ([, { receivedBytes }]) => String(receivedBytes), align: "right" },
        ],
        rows,
      ),
    );
  }
  if (boot) {
    const when = node.bootMs === null ? "" : ` ${duration(node.bootMs)} after process start`;
    parts.push(`\nboot ${boot.state}${when}; \`mesh trace ${boot.name}\` shows the steps\n`);
  }
  return parts.join("");
}

/**
 * Formats the node's state. If the node is dead or suspected, the line also lists the nodes that reported that state.
 */
function stateLine({ state, stateAgeMs, accusedBy, agreeing }: NodeDetail): string {
  const by = accusedBy.length === 0 ? "" : `, by ${accusedBy.join(" and ")}`;
  const others = agreeing === 0 ? "" : ` (${agreeing} other ${agreeing === 1 ? "node agrees" : "nodes agree"})`;
  return `${state} for ${duration(stateAgeMs)}${by}${others}`;
}

function processLine({ process }: NodeDetail): string {
  if (process === null) return UNKNOWN;
  const { pid, shared, supervised, state } = process;
  const facts = [
    pid === null ? undefined : `pid ${pid}`,
    shared ? "shared with other nodes" : undefined,
    supervised ? `supervised, ${state ?? "state unknown"}` : "not supervised",
  ];
  return facts.filter((fact) => fact !== undefined).join(", ");
}
