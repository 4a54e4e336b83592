/**
 * `mesh node`: runs one node in this process until it receives a signal. No launcher owns the node, so it keeps running
 * when the cluster that it joined stops. The command is implemented in ../../node-command.
 */
import type { Command } from "commander";
import { planStart } from "../node-command/plan.js";
import { FLAGS } from "../settings/flags.js";
import { withOrigin } from "../settings/with-origin.js";
import { type CommandContext, examples, jsonOption } from "../terminal/command.js";
import { givenFlags, withFlags } from "./support/node-flags.js";

export function addNode(program: Command, context: CommandContext): void {
  const command = withFlags(program.command("node"), FLAGS, context.io.cwd)
    .description("run one node in the foreground; it joins an existing mesh through --ticket or --seed")
    .option("--check", "check the settings and print each value with its source, without starting the node")
    .addOption(jsonOption())
    .addHelpText(
      "after",
      `
Each setting has a variable, which can also be a line of mesh.env, such as MESH_KEEP=sales=30d. Flags win over variables, and variables over the file.
Without flags, the command restarts the node that last ran in this directory, with the flags of its last start. A leaf stays a leaf until --no-leaf.
${examples([
  'mesh node --mesh mesh1 --type broker --seed "$(mesh seed)"',
  "mesh node --ticket-file ticket.txt",
  "mesh node --ticket - --leaf --send-every 60s",
  "mesh node --mesh shop --type office --keep sales=archive,sales=10GB --archive /mnt/history",
  "mesh node",
  "mesh node --config office.env --check",
  "mesh node --mesh lab --type sensor --bind 192.0.2.7:4711 --no-demo",
])}`,
    )
    .action(async ({ check = false, json = false }: { readonly check?: boolean; readonly json?: boolean }) => {
      const plan = await planStart(context.io, givenFlags(command), check);
      if (!json && !check) for (const note of plan.notes) context.io.err(`${note}\n`);
      // Turn off Rust backtraces, because the native library would otherwise capture one for every invalid signature.
      // Also default to a single worker thread in that library, which is enough for the sockets of one node.
      delete process.env.RUST_BACKTRACE;
      process.env.TOKIO_WORKER_THREADS ??= "1";
      // Import these modules on demand, because no other command needs them.
      const work = check
        ? (await import("../node-command/check.js")).checkNode
        : (await import("../node-command/run.js")).runNode;
      await work(context, plan, json).catch((error: unknown) => {
        throw withOrigin(error, plan.settings);
      });
    });
}
