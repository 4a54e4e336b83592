/**
 * `mesh topics NAME`: shows how many events each keeper of a topic lacks, and why. It also lists any forks, and the
 * writers whose events have not reached a keeper.
 */

import type { MeshNode } from "@meshwork/node";
import { surveyOf } from "@meshwork/node/parts";
import type { KeeperTrouble } from "@meshwork/protocol";
import { type CommandContext, printJson } from "../terminal/command.js";
import { type Column, table } from "../terminal/table.js";
import { rosterAt, titlesIn } from "./support/site-names.js";
import { showArchives } from "./topic-archives.js";
import { showGroups, showSessions, withFilters } from "./topic-groups.js";
import { showScrubs } from "./topic-scrubs.js";

const MAX_TROUBLES = 10;

export async function showTopic(
  context: CommandContext,
  node: MeshNode,
  mesh: string,
  topic: string,
  { json = false }: { readonly json?: boolean },
): Promise<void> {
  const { report, answers, isKept } = await surveyOf({ node, mesh, topic });
  const { writers, keepers, waiting, missing = [], troubles, forks, silent, compressionFactor, sessions = [] } = report;
  const groups = await withFilters(node, mesh, topic, report.groups);
  if (json) return printJson(context, { ...report, groups, ...(keepers.length === 0 && { areGroupsUnknown: true }) });
  // If the topic has keepers but none of them answers, it is unknown which events they store.
  const isUnknown = isKept && keepers.length === 0 && silent.length > 0;
  const { io } = context;
  const title = await titlesIn(rosterAt(node, mesh));
  const titled = <T extends { readonly name: string }>(nodes: readonly T[]): T[] =>
    nodes.map((each) => ({ ...each, name: title(each.name) }));
  const number = (value: number) => value.toLocaleString("en");
  const columns: Column<(typeof keepers)[number]>[] = [
    { title: "kept by", cell: ({ name }) => name },
    { title: "bytes", cell: ({ bytes }) => number(bytes), align: "right" },
    { title: "events to fetch", cell: ({ lacks }) => number(lacks), align: "right" },
  ];
  if (keepers.length > 0) io.out(table(columns, titled(keepers), io.columns));
  else if (node.stats().leaf?.trouble !== undefined) io.out("this leaf has no home, so it knows only its own events\n");
  else io.out(isUnknown ? `no keeper of ${topic} has answered\n` : `no node keeps ${topic}\n`);
  if (!isUnknown) io.out(`${number(writers)} ${writers === 1 ? "node has" : "nodes have"} written to ${topic}\n`);
  if (compressionFactor !== undefined)
    io.out(`events that travel compressed shrink by a factor of ${compressionFactor.toFixed(1)}\n`);
  showArchives(io, topic, titled(keepers));
  showScrubs(io, titled(answers));
  showGroups(context, groups);
  showSessions(context, sessions);
  for (const { name, events } of titled(waiting)) io.out(`events of ${name} that no keeper has: ${number(events)}\n`);
  for (const { name, events } of titled(missing)) io.out(`events that are missing at ${name}: ${number(events)}\n`);
  if (missing.length > 0) io.err(`mesh complete ${topic} says whether the missing events are lost\n`);
  for (const trouble of troubles.slice(0, MAX_TROUBLES))
    io.out(`${inWords({ ...trouble, node: title(trouble.node), keeper: title(trouble.keeper) })}\n`);
  if (troubles.length > MAX_TROUBLES)
    io.out(`and ${number(troubles.length - MAX_TROUBLES)} more failures like these\n`);
  for (const { writer, branches } of forks)
    io.out(
      `${title(writer)} has ${branches} branches: an old backup was restored, its disk was copied, or it crashed or failed during a write${missing.length > 0 ? "" : ". No event is lost"}\n`,
    );
  if (silent.length > 0) io.err(`no answer from ${silent.map((name) => title(name)).join(", ")}\n`);
}

function inWords({ node, keeper, lacks = 0, error, retryMs }: KeeperTrouble & { readonly node: string }): string {
  const events = lacks === 1 ? "1 event" : `${lacks.toLocaleString("en")} events`;
  const what = lacks > 0 ? `${keeper} lacks ${events} of ${node}` : `${node} cannot compare itself with ${keeper}`;
  const why = error ?? "it has left them out";
  return `${what}: ${why}; next attempt in ${Math.ceil(retryMs / 1_000)} s`;
}
