/** `mesh subscribe TOPIC`: prints the messages of a topic as they come. */

import { bodyFields } from "@meshwork/events";
import type { MeshNode, TopicMessage } from "@meshwork/node";
import type { Command } from "commander";
import { type CommandContext, examples, printJson, quantity } from "../terminal/command.js";
import { type NodeFlags, useNode, withNode } from "./support/node-access.js";
import { isStored } from "./support/topic-hints.js";

export function addSubscribe(program: Command, context: CommandContext): void {
  withNode(program.command("subscribe").description("print the messages of a topic as they come, until Ctrl+C"))
    .argument("<topic>", "name of the topic")
    .option("-c, --count <messages>", "exit after this many messages", quantity("whole", 1, 1_000_000))
    .addHelpText("after", examples(["mesh subscribe prices", "mesh subscribe prices --count 1 --json"]))
    .action(async (topic: string, flags: NodeFlags & { readonly count?: number }) => {
      const { io } = context;
      const listen = async (node: MeshNode, mesh: string) => {
        if (!flags.json && (await isStored(node, mesh, topic)))
          io.err(`hint: this command prints no stored events; to see those, use \`mesh read ${topic} --follow\`\n`);
        const signal = io.untilInterrupted();
        let left = flags.count ?? Number.POSITIVE_INFINITY;
        await new Promise<void>((resolve) => {
          const print = (message: TopicMessage) => {
            if (left <= 0) return;
            if (flags.json) printJson(context, lineOf(message));
            else io.out(`${nameOf(message)}  ${message.text()}\n`);
            if (message.missed > 0) io.err(`${message.missed} messages were lost, because the output is too slow\n`);
            if (--left <= 0) resolve();
          };
          node.subscribe(topic, print, { mesh });
          signal.addEventListener("abort", () => resolve(), { once: true });
          if (!flags.json) io.err(`waiting for messages to ${topic} in ${mesh}; press Ctrl+C to end\n`);
          const isListed =
            node.mesh === mesh || node.directory.entries({ mesh }).some(({ record }) => record.topics?.includes(topic));
          if (!isListed)
            io.err("this command only observes the mesh, so it hears nothing until a member subscribes, too\n");
        });
      };
      // Join as a member if possible, because publishers send only to subscribers that are members. An observer would
      // receive a message only if a subscribed member forwarded it.
      await useNode(context, flags, listen, "subscriber");
    });
}

const nameOf = ({ from }: TopicMessage) => from.name ?? from.id?.slice(0, 6) ?? "another program";

function lineOf(message: TopicMessage) {
  const { topic, from, missed } = message;
  return { topic, from: from.name ?? null, id: from.id ?? null, missed, ...bodyFields(message) };
}
