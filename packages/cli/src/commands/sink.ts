/** `mesh sink TOPIC URL`: copies a topic into a PostgreSQL table. The sink is implemented in ../../sink. */
import type { Command } from "commander";
import { type CommandContext, examples } from "../terminal/command.js";
import { type NodeFlags, useNode, withNode } from "./support/node-access.js";
import { untilKept } from "./support/topic-keepers.js";

interface SinkFlags extends NodeFlags {
  readonly table?: string;
  readonly passwordFile?: string;
}

export function addSink(program: Command, context: CommandContext): void {
  withNode(program.command("sink").description("copy a topic into a table of PostgreSQL, each event once"))
    .argument("<topic>", "name of the topic")
    .argument("<url>", "the database: postgres://USER@HOST:PORT/DATABASE")
    .option("--table <name>", "NAME or SCHEMA.NAME; it is created if needed (default: the topic's name)")
    .option("--password-file <path>", "file that contains the password of the database's user")
    .addHelpText(
      "after",
      `
The position is stored with the rows, so the sink resumes after any stop, and a second sink for the same table waits as a standby.
To run it as a service, put MESH_SINK and MESH_SINK_URL into the node's mesh.env.
${examples([
  "mesh sink sales postgres://db/shop --table sales --password-file db.key",
  "mesh sink sales 'postgres://mesh@db/shop?sslmode=verify-full' --password-file db.key",
])}`,
    )
    .action(async (topic: string, url: string, flags: SinkFlags) => {
      // Import these modules on demand, because no other command needs them.
      const { parseDatabase, sinkSettings } = await import("@meshwork/postgres");
      const { sinkInForeground } = await import("../sink/foreground.js");
      const database = parseDatabase(url, "the database's URL", context.io.cwd, flags.passwordFile);
      const settings = sinkSettings("mesh sink", database, topic, flags.table);
      const signal = context.io.untilInterrupted();
      await useNode(context, flags, async (node, mesh) => {
        await untilKept(node, mesh, topic);
        await sinkInForeground(context, node, settings, { mesh, signal, isJson: flags.json === true });
      });
    });
}
