/** `mesh groups`: shows the progress of groups, named readers and sinks, and repairs them (docs/how-to/share-work.md). */
import { forEachLimited, MeshError } from "@meshwork/base";
import type { GroupFigures, MeshNode } from "@meshwork/node";
import { knownMembers, surveyOf, untilHome } from "@meshwork/node/parts";
import { MAX_FIGURES } from "@meshwork/protocol";
import type { Command, Option } from "commander";
import { type CommandContext, examples, printJson } from "../terminal/command.js";
import { EXIT } from "../terminal/failure.js";
import { momentOption } from "../terminal/moment-option.js";
import { routed } from "../terminal/routing.js";
import { type NodeFlags, useNode, withNode } from "./support/node-access.js";
import { figuresAt, useTopic } from "./support/topic-hints.js";
import { type GroupFlags, groupCommandIn, runGroupCommand } from "./topic-group-changes.js";
import { showGroups, withFilters } from "./topic-groups.js";

const ANSWER_MS = 5_000;
/** The command asks this many keepers, or about this many topics, at a time. */
const PARALLEL = 8;

const ACTIONS = {
  failed: "list the events that have failed in a group, with their ids and errors",
  retry: "run a group's failed events again",
  discard: "give up a group's failed events without running them again",
  rewind: "move a group or named reader to a moment, from which it gets all events again",
  forget: "delete the progress of a group or named reader, so that it starts over",
} as const;

export const sinceOption = (context: CommandContext): Option =>
  momentOption(context, "--since", "a moment such as 2h, yesterday or 2026-12-22 (in UTC)", {
    isDateUtc: true,
    isPast: true,
  });

export function addGroups(program: Command, context: CommandContext): void {
  const groups = routed(program.command("groups"), { isRepeatable: true })
    .description("show how far groups, named readers and sinks have come, retry failed jobs, or run events again")
    .addHelpText(
      "after",
      examples([
        "mesh groups",
        "mesh groups sales",
        "mesh groups retry sales fraud",
        "mesh groups rewind sales fraud --since 2026-12-22",
      ]),
    );
  withNode(groups.command("list", { isDefault: true }))
    .description("list the groups, named readers and sinks, with their done, waiting and failed events")
    .argument("[topic]", "only those of this topic")
    .action((topic: string | undefined, flags: NodeFlags) => {
      const work = (node: MeshNode, mesh: string) => list(context, node, mesh, topic, flags);
      return topic === undefined ? useNode(context, flags, work) : useTopic(context, flags, topic, work);
    });
  for (const [action, description] of Object.entries(ACTIONS)) {
    const part = withNode(routed(groups.command(action), { changes: action === "failed" ? undefined : "mesh" }))
      .description(description)
      .argument("<topic>", "name of the topic")
      .argument("<group>", "name of the group, named reader or sink, as `mesh groups` prints it")
      .action((topic: string, group: string, flags: NodeFlags & GroupFlags) => {
        const command = groupCommandIn(topic, { ...flags, [action]: group })!;
        return useTopic(context, flags, topic, (node, mesh) => runGroupCommand(context, node, mesh, command));
      });
    if (action === "retry" || action === "discard") part.option("--event <id>", "only the event with this id");
    if (action === "rewind") part.addOption(sinceOption(context).makeOptionMandatory());
  }
}

async function list(context: CommandContext, node: MeshNode, mesh: string, only: string | undefined, flags: NodeFlags) {
  const { io } = context;
  const found = only === undefined ? await topicsWithGroups(node, mesh) : { topics: [only], gaps: [] };
  const { topics, gaps } = found;
  const rows: (GroupFigures & { readonly topic: string })[] = [];
  await forEachLimited(PARALLEL, topics, async (topic) => {
    const { report } = await surveyOf({ node, mesh, topic });
    if (report.keepers.length === 0) gaps.push(`no keeper of ${topic} has answered, so its groups are unknown`);
    for (const group of await withFilters(node, mesh, topic, report.groups)) rows.push({ topic, ...group });
  });
  rows.sort((one, other) => topics.indexOf(one.topic) - topics.indexOf(other.topic));
  if (flags.json) printJson(context, rows);
  else if (rows.length > 0) showGroups(context, rows);
  else if (gaps.length === 0) io.err(`${only ?? mesh} has no groups, named readers or sinks yet\n`);
  for (const gap of gaps) io.err(`${gap}\n`);
  if (gaps.length > 0) context.setExitCode(EXIT.failed);
}

/** Asks the keepers which topics have groups. `gaps` says why the list may be incomplete. */
async function topicsWithGroups(node: MeshNode, mesh: string): Promise<{ topics: string[]; gaps: string[] }> {
  await untilHome(node);
  const keepers = (await knownMembers(node, mesh)).filter(({ record }) => record.keeps?.length);
  if (keepers.length === 0) throw new MeshError("MESH_E_NO_CANDIDATE", `no keeper of ${mesh} can be reached`);
  const [topics, gaps] = [new Set<string>(), [] as string[]];
  await forEachLimited(PARALLEL, keepers, async ({ id, name }) => {
    const figures = await figuresAt(node, id, ANSWER_MS).catch(() => undefined);
    if (figures === undefined) gaps.push(`no answer from ${name}, so the groups of its topics may be missing`);
    else if (figures.length >= MAX_FIGURES.topics)
      gaps.push(`${name} lists only ${MAX_FIGURES.topics} topics; \`mesh groups TOPIC\` shows any topic`);
    for (const { topic, groups } of figures ?? []) if (groups?.length) topics.add(topic);
  });
  return { topics: [...topics].sort(), gaps };
}
