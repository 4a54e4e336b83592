/** `mesh publish TOPIC`: publishes one message to all subscribers of a topic. */
import { nearestWord } from "@meshwork/base";
import type { MeshNode } from "@meshwork/node";
import { keepsTopic } from "@meshwork/protocol";
import type { Command } from "commander";
import { type CommandContext, examples, printJson } from "../terminal/command.js";
import { routed } from "../terminal/routing.js";
import { type BodyFlags, bodyOf } from "./support/body-flags.js";
import { type NodeFlags, useNode, withNode } from "./support/node-access.js";

export function addPublish(program: Command, context: CommandContext): void {
  withNode(
    routed(program.command("publish"), { changes: "mesh" }).description(
      "send a message to the nodes that subscribe to a topic now; it is not stored",
    ),
  )
    .argument("<topic>", "name of the topic")
    .option("--data <text>", "the message as text")
    .option("--file <path>", "file with the message; - for standard input")
    .addHelpText(
      "after",
      examples(['mesh publish prices --data \'{"symbol":"ACME"}\'', "date | mesh publish clock --mesh shop --file -"]),
    )
    .action(async (topic: string, flags: NodeFlags & BodyFlags) => {
      const body = (await bodyOf(context.io, flags)) ?? "";
      await useNode(context, flags, async (node, mesh) => {
        const listed = node.directory.entries({ mesh }).filter(({ record }) => record.topics?.includes(topic));
        await node.publish(topic, body, { mesh });
        if (flags.json) return printJson(context, { topic, subscribers: listed.map(({ name }) => name) });
        const { length } = listed;
        if (length > 0)
          return context.io.err(`published to ${length} subscriber${length === 1 ? "" : "s"}
`);
        context.io.err(`nobody subscribes to ${topic}
`);
        const hint = hintFor(node, mesh, topic);
        if (hint !== undefined)
          context.io.err(`hint: ${hint}
`);
      });
    });
}

/** Says what the user may have meant by a message that has reached nobody. */
function hintFor(node: MeshNode, mesh: string, topic: string): string | undefined {
  const records = node.directory.entries({ mesh }).map(({ record }) => record);
  const append = `a published message is not stored; to store an event, use \`mesh append ${topic}\``;
  if (records.some(({ keeps }) => keeps?.includes(topic))) return append;
  const meant = nearestWord(
    records.flatMap(({ topics }) => topics ?? []),
    topic,
  );
  if (meant !== undefined) return `did you mean ${meant}?`;
  return records.some(({ keeps }) => keepsTopic(keeps, topic)) ? append : undefined;
}
