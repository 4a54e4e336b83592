/**
 * `mesh topics NAME`: shows how many events each keeper of a topic lacks, and why. It also lists any forks, and the
 * writers whose events have not reached a keeper.
 */

import { askForStatus } from "@meshwork/events";
import { Position, writerOf } from "@meshwork/log";
import type { MeshNode } from "@meshwork/node";
import type { KeeperTrouble, TopicStatus } from "@meshwork/protocol";
import { type CommandContext, printJson } from "../terminal/command.js";
import { type Column, table } from "../terminal/table.js";
import { untilHome } from "./support/known-members.js";
import { keeperAppears, membersToAsk, notKept } from "./support/topic-keepers.js";
import { showArchives } from "./topic-archives.js";
import { newestOf, showGroups, withFilters } from "./topic-groups.js";
import { showScrubs } from "./topic-scrubs.js";

const MAX_TROUBLES = 10;

export async function showTopic(
  context: CommandContext,
  node: MeshNode,
  mesh: string,
  topic: string,
  { json = false }: { readonly json?: boolean },
): Promise<void> {
  const isKept = await keeperAppears(node, mesh, topic);
  const members = await membersToAsk(node, mesh, topic);
  const { answers, silent } = await askForStatus(node, members, topic);
  const kept = answers.filter(({ status }) => status.keeps);
  // A topic without a keeper is an error only if no node has any of its events. Otherwise, show the events that wait at
  // the writers.
  if (!isKept && answers.every(({ position }) => position.writerCount === 0)) {
    await untilHome(node);
    throw notKept(node, mesh, topic);
  }
  // If the topic has keepers but none of them answers, it is unknown which events they store.
  const isUnknown = isKept && kept.length === 0 && silent.length > 0;
  const all = new Position();
  for (const { position } of kept.length > 0 ? kept : answers) all.merge(position);
  const keepers = kept.map(({ name, status, position }) => ({
    name,
    bytes: status.bytes,
    // The number of events that this keeper lacks. Another keeper has them, or this keeper knows that they are missing.
    lacks: Math.max(position.countLacking(all), status.missing ?? 0),
    archive: status.archive,
    scrub: status.scrub,
  }));
  const waiting = answers.flatMap(({ name, status }) => (status.waiting > 0 ? [{ name, events: status.waiting }] : []));
  const missing = answers.flatMap(({ name, status }) => (status.missing ? [{ name, events: status.missing }] : []));
  const nameOf = new Map(members.map(({ id, name }) => [writerOf(id), name]));
  const troubles = answers.flatMap(({ name, status }) =>
    (status.troubles ?? []).map((each) => ({ node: name, ...each })),
  );
  const forks = [...all.writers]
    .map((writer) => ({ writer: nameOf.get(writer) ?? writer, branches: all.endsOf(writer).length }))
    .filter(({ branches }) => branches > 1);
  const writers = all.writerCount;
  const groups = await withFilters(node, mesh, topic, newestOf(answers.map(({ status }) => status.groups ?? [])));
  const compressionFactor = factorOf(kept.map(({ status }) => status));
  const result = { topic, writers, keepers, waiting, troubles, forks, silent, groups, compressionFactor };
  if (json) return printJson(context, { ...result, ...(missing.length > 0 && { missing }) });
  const { io } = context;
  const number = (value: number) => value.toLocaleString("en");
  const columns: Column<(typeof keepers)[number]>[] = [
    { title: "kept by", cell: ({ name }) => name },
    { title: "bytes", cell: ({ bytes }) => number(bytes), align: "right" },
    { title: "events to fetch", cell: ({ lacks }) => number(lacks), align: "right" },
  ];
  if (keepers.length > 0) io.out(table(columns, keepers, io.columns));
  else if (node.stats().leaf?.trouble !== undefined) io.out("this leaf has no home, so it knows only its own events\n");
  else io.out(isUnknown ? `no keeper of ${topic} has answered\n` : `no node keeps ${topic}\n`);
  if (!isUnknown) io.out(`${number(writers)} ${writers === 1 ? "node has" : "nodes have"} written to ${topic}\n`);
  if (compressionFactor !== undefined)
    io.out(`events that travel compressed shrink by a factor of ${compressionFactor.toFixed(1)}\n`);
  showArchives(io, topic, keepers);
  showScrubs(io, answers);
  showGroups(context, groups);
  for (const { name, events } of waiting) io.out(`events of ${name} that no keeper has: ${number(events)}\n`);
  for (const { name, events } of missing) io.out(`events that are missing at ${name}: ${number(events)}\n`);
  if (missing.length > 0) io.err(`mesh topics ${topic} --until now says whether the missing events are lost\n`);
  for (const trouble of troubles.slice(0, MAX_TROUBLES)) io.out(`${inWords(trouble)}\n`);
  if (troubles.length > MAX_TROUBLES)
    io.out(`and ${number(troubles.length - MAX_TROUBLES)} more failures like these\n`);
  for (const { writer, branches } of forks)
    io.out(
      `${writer} has ${branches} branches: an old backup was restored, its disk was copied, or a write failed${missing.length > 0 ? "" : ". No event is lost"}\n`,
    );
  if (silent.length > 0) io.err(`no answer from ${silent.join(", ")}\n`);
}

/** Returns the compression ratio, or undefined if no keeper has sent or received compressed events since it started. */
function factorOf(keepers: readonly TopicStatus[]): number | undefined {
  const sumOf = (field: "plainBytes" | "framedBytes") =>
    keepers.reduce((sum, { compression }) => sum + (compression?.[field] ?? 0), 0);
  return sumOf("framedBytes") > 0 ? sumOf("plainBytes") / sumOf("framedBytes") : undefined;
}

function inWords({ node, keeper, lacks = 0, error, retryMs }: KeeperTrouble & { readonly node: string }): string {
  const events = lacks === 1 ? "1 event" : `${lacks.toLocaleString("en")} events`;
  const what = lacks > 0 ? `${keeper} lacks ${events} of ${node}` : `${node} cannot compare itself with ${keeper}`;
  const why = error ?? "it has left them out";
  return `${what}: ${why}; next attempt in ${Math.ceil(retryMs / 1_000)} s`;
}
