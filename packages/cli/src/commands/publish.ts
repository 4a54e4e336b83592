/** `mesh publish TOPIC`: publishes one message to all subscribers of a topic. */
import type { Command } from "commander";
import { type CommandContext, examples, printJson } from "../terminal/command.js";
import { type BodyFlags, bodyOf } from "./support/body-flags.js";
import { type NodeFlags, useNode, withNode } from "./support/node-access.js";

export function addPublish(program: Command, context: CommandContext): void {
  withNode(program.command("publish").description("publish a message to all subscribers of a topic"))
    .argument("<topic>", "name of the topic")
    .option("--data <text>", "the message as text")
    .option("--file <path>", "file with the message; - for standard input")
    .addHelpText(
      "after",
      examples(['mesh publish prices --data \'{"symbol":"ACME"}\'', "date | mesh publish clock --mesh shop --file -"]),
    )
    .action(async (topic: string, flags: NodeFlags & BodyFlags) => {
      const body = (await bodyOf(context.io, flags)) ?? "";
      const subscribers = await useNode(context, flags, async (node, mesh) => {
        const listed = node.directory.entries({ mesh }).filter(({ record }) => record.topics?.includes(topic));
        await node.publish(topic, body, { mesh });
        return listed.map(({ name }) => name);
      });
      if (flags.json) printJson(context, { topic, subscribers });
      else if (subscribers.length === 0) context.io.err(`nobody subscribes to ${topic}\n`);
      else context.io.err(`published to ${subscribers.length} subscriber${subscribers.length === 1 ? "" : "s"}\n`);
    });
}
