/** `mesh topics`: lists the topics of a mesh, with the nodes that subscribe to them and those that keep their events. */

import type { MeshNode } from "@meshwork/node";
import { isLeaf, knownMembers, localTopicsOf, untilHome } from "@meshwork/node/parts";
import { kafkaNameOf, keepsTopic, SITES_TOPIC } from "@meshwork/protocol";
import type { Command } from "commander";
import { topicsAt } from "../authority/topic-use.js";
import { type CommandContext, examples, printJson } from "../terminal/command.js";
import { type Routing, routed } from "../terminal/routing.js";
import { type Column, table } from "../terminal/table.js";
import { type NodeFlags, useNode, withNode } from "./support/node-access.js";
import { rosterAt, titlesIn } from "./support/site-names.js";
import { useTopic } from "./support/topic-hints.js";
import { showTopic } from "./topic-status.js";
import { addEarlierSpellings, type EarlierFlags, earlierJob } from "./topics-earlier.js";

interface TopicRow {
  readonly topic: string;
  /** The name that Kafka's clients use, if it differs. */
  readonly kafkaName?: string;
  readonly keepers: string[];
  readonly subscribers: string[];
}

const ROUTING: Routing = {
  isRepeatable: true,
  changesWith: { retry: "mesh", discard: "mesh", rewind: "mesh", forget: "mesh", acceptLoss: "mesh" },
};

export function addTopics(program: Command, context: CommandContext): void {
  const topics = withNode(routed(program.command("topics"), ROUTING))
    .description("list the topics of a mesh with their keepers, or show the state of one topic")
    .usage("[options] [topic]")
    .argument(
      "[topic]",
      "show the progress of this topic's keepers and consumers, and the events that have not reached a keeper",
    );
  addEarlierSpellings(topics, context);
  topics
    .addHelpText(
      "after",
      `
See also \`mesh groups\` for failed jobs, and \`mesh complete\` to ask whether all events have arrived.
${examples(["mesh topics", "mesh topics sales", "mesh topics --mesh shop --json"])}`,
    )
    .action(async (topic: string | undefined, flags: NodeFlags & EarlierFlags) => {
      const job = earlierJob(context, topic, flags);
      if (topic !== undefined)
        return useTopic(context, flags, topic, job ?? ((node, mesh) => showTopic(context, node, mesh, topic, flags)));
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
    });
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
