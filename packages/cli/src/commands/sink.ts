/** `mesh sink TOPIC URL`: copies a topic into a target such as a database. The sink is implemented in ../sink. */

import type { TargetOptions } from "@meshwork/events/sink";
import { untilKept } from "@meshwork/node/parts";
import type { Command } from "commander";
import { type CommandContext, examples } from "../terminal/command.js";
import { type GivenMoment, momentOption } from "../terminal/moment-option.js";
import { routed } from "../terminal/routing.js";
import { type NodeFlags, withNode } from "./support/node-access.js";
import { useTopic } from "./support/topic-hints.js";

interface SinkFlags extends NodeFlags, TargetOptions {
  readonly since?: GivenMoment;
}

export function addSink(program: Command, context: CommandContext): void {
  withNode(
    routed(program.command("sink"), { takesLinkedTopics: true }).description(
      "copy a topic to PostgreSQL, a webhook, Parquet files or NATS",
    ),
  )
    .argument("<topic>", "name of the topic")
    .argument(
      "<url>",
      "the target: postgres://USER@HOST/DATABASE, https://HOST/PATH, parquet:DIRECTORY or nats://HOST/STREAM",
    )
    .addOption(
      momentOption(context, "--since", "a new target begins at this moment, such as 2h, yesterday or 2026-12-22"),
    )
    .option(
      "--table <name>",
      "table of PostgreSQL, as NAME or SCHEMA.NAME; it is created if needed (default: the topic's name)",
    )
    .option("--password-file <path>", "file that contains the target's password, or the bearer token of a webhook")
    .option("--secret-file <path>", "file that contains the secret with which the requests of a webhook are signed")
    .option("--batch", "send many events in each request of a webhook, as JSON Lines")
    .option("--key-file <path>", "file that contains the access key of a bucket for Parquet files")
    .addHelpText(
      "after",
      `
The sink resumes after any stop, and a second sink for the same target waits as a standby. See docs/how-to/sinks.md.
To run it as a service, set MESH_SINK and MESH_SINK_URL with \`mesh config set\`.
${examples([
  "mesh sink sales postgres://db/shop --table sales --password-file db.key",
  "mesh sink sales https://erp.example.org/hooks/sales --secret-file hook.key",
  "mesh sink sales parquet:reports/sales --since 2026-12-22",
  "mesh sink sales nats://localhost:4222/SALES",
])}`,
    )
    .action(async (topic: string, url: string, flags: SinkFlags) => {
      // Import these modules on demand, because no other command needs them.
      const { OPTIONS, planSink } = await import("../sink/targets.js");
      const { sinkInForeground } = await import("../sink/foreground.js");
      const { cwd, env } = context.io;
      const nameOf = (value: "address" | keyof TargetOptions) =>
        value === "address" ? "the URL" : OPTIONS[value].flag;
      const sink = await planSink("mesh sink", { ...flags, topic, address: url, cwd, env, nameOf });
      const signal = context.io.untilInterrupted();
      await useTopic(context, flags, topic, async (node, mesh) => {
        if (flags.since !== undefined && flags.since.agoMs < 0)
          context.io.err(
            "warning: --since lies in the future, so a new target gets none of the events that exist now\n",
          );
        await untilKept(node, mesh, topic);
        await sinkInForeground(
          context,
          node,
          { ...sink, sinceMs: flags.since?.atMs },
          { mesh, signal, isJson: flags.json === true },
        );
      });
    });
}
