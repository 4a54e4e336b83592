/** `mesh source TOPIC URL`: copies a stream of NATS JetStream into a topic. The copying is in ../sink/source.ts. */

import type { MeshNode } from "@meshwork/node";
import { untilKept } from "@meshwork/node/parts";
import type { Command } from "commander";
import { type CommandContext, examples } from "../terminal/command.js";
import { routed } from "../terminal/routing.js";
import { type NodeFlags, withNode } from "./support/node-access.js";
import { useTopic } from "./support/topic-hints.js";

interface SourceFlags extends NodeFlags {
  readonly name?: string;
  readonly passwordFile?: string;
}

export function addSource(program: Command, context: CommandContext): void {
  withNode(
    routed(program.command("source"), { changes: "mesh" }).description(
      "copy a stream of NATS JetStream into a topic, each message once",
    ),
  )
    .argument("<topic>", "name of the topic")
    .argument("<url>", "the stream: nats://HOST:PORT/STREAM")
    .option("--name <name>", "the name under which the topic stores the position (default: the stream's name)")
    .option("--password-file <path>", "file that contains the password of the URL's user, or else a token")
    .addHelpText(
      "after",
      `
The position is stored with the events, so the source resumes after any stop, and a second source waits as a standby.
${examples([
  "mesh source orders nats://localhost:4222/ORDERS",
  "mesh source orders 'tls://nats.example.org/ORDERS?creds=mesh.creds'",
])}`,
    )
    .action(async (topic: string, url: string, flags: SourceFlags) => {
      // Import these modules on demand, because no other command needs them.
      const { planNatsSource } = await import("@meshwork/nats");
      const { checkTopicName } = await import("../sink/targets.js");
      const { sourceInForeground } = await import("../sink/source.js");
      checkTopicName("mesh source", topic);
      const nameOf = (value: string) => (value === "address" ? "the URL" : "--password-file");
      const planned = planNatsSource({ ...flags, address: url.trim(), cwd: context.io.cwd, nameOf });
      const source = { ...planned, name: flags.name ?? planned.name };
      const signal = context.io.untilInterrupted();
      const copy = async (node: MeshNode, mesh: string) => {
        await untilKept(node, mesh, topic);
        await sourceInForeground(context, node, source, { topic, mesh, signal, isJson: flags.json === true });
      };
      // A temporary node joins as a member, so that the mesh soon notices its death and lets a standby take over.
      await useTopic(context, flags, topic, copy, "source");
    });
}
