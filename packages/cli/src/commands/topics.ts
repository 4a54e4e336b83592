/** `mesh topics`: lists the topics of a mesh, with the nodes that subscribe to them and those that keep their events. */

import type { MeshNode } from "@meshwork/node";
import { isLeaf, knownMembers, localTopicsOf, untilHome } from "@meshwork/node/parts";
import { kafkaNameOf, keepsTopic, SITES_TOPIC } from "@meshwork/protocol";
import type { Command } from "commander";
import { topicsAt } from "../authority/topic-use.js";
import { type CommandContext, collect, examples, printJson } from "../terminal/command.js";
import { usage } from "../terminal/failure.js";
import { momentOption } from "../terminal/moment-option.js";
import { type Column, table } from "../terminal/table.js";
import { checkDirectory } from "./check.js";
import { type NodeFlags, useNode, withNode } from "./support/node-access.js";
import { rosterAt, titlesIn } from "./support/site-names.js";
import { type CompleteFlags, completeCommandIn, showComplete } from "./topic-complete.js";
import { type GroupFlags, groupCommandIn, runGroupCommand } from "./topic-group-changes.js";
import { acceptLoss } from "./topic-losses.js";
import { showTopic } from "./topic-status.js";

interface TopicRow {
  readonly topic: string;
  /** The name that Kafka's clients use, if it differs. */
  readonly kafkaName?: string;
  readonly keepers: string[];
  readonly subscribers: string[];
}

export function addTopics(program: Command, context: CommandContext): void {
  const topics = program
    .command("topics")
    .description("list the topics of a mesh, and which nodes keep or subscribe to them");
  // `mesh topics check` is the earlier spelling of `mesh check`. Its parent takes the flag `--json`.
  topics
    .command("check", { hidden: true })
    .argument("<dir>", "data directory of the node, or a copy of it")
    .action((directory: string) => checkDirectory(context, directory, topics.opts()));
  withNode(topics)
    .usage("[options] [topic]")
    .argument(
      "[topic]",
      "show the progress of this topic's keepers and consumers, and the events that have not reached a keeper",
    )
    .option("--failed <group>", "list the events that have failed in this group, with their ids and errors")
    .option("--retry <group>", "run this group's failed events again")
    .option("--discard <group>", "discard this group's failed events without running them again")
    .option("--event <id>", "with --retry or --discard: only this event")
    .option("--rewind <group>", "move this group or named reader to the time of --since")
    .addOption(
      momentOption(context, "--since", "with --rewind: a moment such as 2h, yesterday or 2026-12-22 (in UTC)", {
        isDateUtc: true,
      }),
    )
    .option("--forget <group>", "delete the progress of this group or named reader, so that it starts over")
    .addOption(
      momentOption(
        context,
        "--until",
        "tell whether all writers have delivered their events up to this moment, such as 18:00, yesterday or a date",
        { isEnd: true, isPrinted: true },
      ),
    )
    .option("--wait", "with --until: wait until all writers have delivered, or events turn out to be lost")
    .option("--sinks", "with --until: all sinks of the topic must have stored the events too")
    .option(
      "--for <name>",
      "with --until: this group, reader or sink must have finished the events too; repeat it for several",
      collect,
    )
    .option(
      "--accept-stopped",
      "with --until: count a writer as complete if it has delivered everything and stopped cleanly",
    )
    .option(
      "--accept-loss",
      "give up this topic's events that no running node has, so that checks and reads succeed again",
    )
    .addHelpText(
      "after",
      examples([
        "mesh topics",
        "mesh topics sales",
        "mesh topics sales --until 18:00",
        "mesh topics sales --until yesterday --wait --sinks",
        "mesh topics sales --retry fraud",
        "mesh topics sales --rewind fraud --since 2026-12-22",
        "mesh topics --mesh shop --json",
      ]),
    )
    .action(
      async (
        topic: string | undefined,
        flags: NodeFlags & GroupFlags & CompleteFlags & { readonly acceptLoss?: boolean },
      ) => {
        const [command, complete] = [groupCommandIn(topic, flags), completeCommandIn(topic, flags)];
        if (command !== undefined && complete !== undefined)
          throw usage(`--until asks about the writers of a topic, and does not go with --${command.action}`);
        if (flags.acceptLoss) {
          if (topic === undefined || command !== undefined || complete !== undefined)
            throw usage("--accept-loss takes a topic and no other action: mesh topics sales --accept-loss");
          return useNode(context, flags, (node, mesh) => acceptLoss(context, node, mesh, topic, flags));
        }
        if (complete !== undefined)
          return useNode(context, flags, (node, mesh) => showComplete(context, node, mesh, complete));
        if (command !== undefined)
          return useNode(context, flags, (node, mesh) => runGroupCommand(context, node, mesh, command));
        if (topic !== undefined)
          return useNode(context, flags, (node, mesh) => showTopic(context, node, mesh, topic, flags));
        const rows = await useNode(context, flags, async (node, mesh) => {
          await untilHome(node);
          if (flags.json) return rowsOf(node, mesh);
          const [found, title] = await Promise.all([rowsOf(node, mesh), titlesIn(rosterAt(node, mesh))]);
          return found.map((row) => ({ ...row, keepers: row.keepers.map((name) => title(name)) }));
        });
        if (flags.json) printJson(context, rows);
        else if (rows.length === 0) context.io.err("no node keeps a topic or subscribes to one\n");
        else {
          const columns: Column<TopicRow>[] = [
            { title: "topic", cell: ({ topic }) => topic },
            { title: "kept by", cell: ({ keepers }) => keepers.join(", ") || "nobody" },
            { title: "subscribers", cell: ({ subscribers }) => `${subscribers.length}`, align: "right" },
          ];
          // On a leaf, omit the column of subscribers. Subscriptions are announced by gossip, and a leaf does not gossip.
          if (context.node !== undefined && isLeaf(context.node)) columns.pop();
          if (rows.some(({ kafkaName }) => kafkaName !== undefined))
            columns.push({ title: "name in Kafka", cell: ({ kafkaName = "" }) => kafkaName });
          context.io.out(table(columns, rows, context.io.columns));
        }
      },
    );
}

async function rowsOf(node: MeshNode, mesh: string): Promise<TopicRow[]> {
  const members = await knownMembers(node, mesh);
  // If a keeper keeps all topics, the directory shows only the pattern `*`. Ask these keepers for the names of their
  // topics.
  const byPattern = members.filter(({ record }) => record.keeps?.includes("*"));
  const { names } = await topicsAt(node, byPattern);
  const rows = new Map<string, TopicRow>();
  const rowOf = (topic: string, kafkaName = kafkaNameOf(topic)) => {
    const row = rows.get(topic) ?? { topic, ...(kafkaName !== topic && { kafkaName }), keepers: [], subscribers: [] };
    rows.set(topic, row);
    return row;
  };
  for (const { name, record } of members) {
    const stored = [...names].filter((topic) => keepsTopic(record.keeps, topic));
    for (const topic of new Set([...(record.keeps ?? []), ...stored]))
      if (topic !== SITES_TOPIC) rowOf(topic).keepers.push(name);
    for (const topic of record.topics ?? []) rowOf(topic).subscribers.push(name);
  }
  for (const { name, label } of localTopicsOf(node, mesh)) rowOf(name, label).keepers.push(node.name);
  return [...rows.values()].sort((one, other) => (one.topic < other.topic ? -1 : 1));
}
