/**
 * Defines `mesh archive check`, `restore`, `adopt` and `forget`, which need no running node. They are implemented in
 * ../../archive.
 */

import type { Command } from "commander";
import type { ForgetFlags } from "../archive/local-archives.js";
import { flagsOf } from "../settings/flags.js";
import { type CommandContext, examples, jsonOption } from "../terminal/command.js";
import { withMeshFlags } from "../terminal/mesh-flags.js";
import { givenFlags, withFlags } from "./support/node-flags.js";

const NOTES = `
Settings without a flag come from the variables, from mesh.env, or from the last start of the keeper in --node or in this directory.
Exit codes: 0 intact, 1 faults or no objects, 2 wrong usage, 3 the archive is unreachable or refuses
`;

const ADOPT_NOTES = `
Use this command after a mesh has changed its authority. The keepers of the former owner stop using the archive.
Exit codes: 0 adopted, 1 declined or no archive, 2 wrong usage, 3 the archive is unreachable or refuses
`;

const FORGET_NOTES = `
A keeper that has archived a topic deletes none of its events while it runs without that archive. Run this command on the keeper's machine if the archive has ended on purpose. The keeper may be running.
`;

export function addArchive(program: Command, context: CommandContext): void {
  const [check, restore] = ["mesh archive check sales", "mesh archive restore sales restored"];
  const archive = program
    .command("archive")
    .description("check the history of a topic in its bucket, restore it to a disk, or change its owner")
    .addHelpText("after", examples([check, restore]));
  const add = (name: string, example: string, notes = NOTES): Command =>
    withFlags(withMeshFlags(archive.command(name), "local"), flagsOf("MESH_ARCHIVE", "MESH_ARCHIVE_KEY_FILE"))
      .argument("<topic>", "name of the topic")
      .option("--config <file>", "file with a keeper's settings, or off (default: MESH_CONFIG, then ./mesh.env)")
      .option(
        "--authority <file>",
        "the mesh's authority, as its public key or its file (default: from the data directory, then MESH_AUTHORITY, then ./<mesh>.authority)",
      )
      .option("--no-authority", "the mesh is open, and has no authority")
      .addOption(jsonOption())
      .addHelpText("after", notes + examples([example, `${example} --mesh shop --archive /mnt/history`]));
  const run = async (command: Command, topic: string, directory?: string): Promise<void> => {
    // Import this module on demand, because no other command needs it.
    const { runArchive } = await import("../archive/run.js");
    const { json = false, acceptLoss = false } = command.opts<{ json?: boolean; acceptLoss?: boolean }>();
    await runArchive(context, { topic, directory, flags: givenFlags(command), isJson: json, acceptsLoss: acceptLoss });
  };
  add("check", check)
    .description("read all archived events of a topic, and check hashes, signatures, passes, rules and holes")
    .option("--accept-loss", "record that the lost objects and events will not return, so that keepers go on")
    .action((topic: string, _: unknown, command: Command) => run(command, topic));
  add("restore", restore)
    .description("write all archived events of a topic as ordinary log files, with the passes of their writers")
    .argument("<dir>", "data directory, either new or of a stopped node without this topic")
    .action((topic: string, directory: string, _: unknown, command: Command) => run(command, topic, directory));
  add("adopt", "mesh archive adopt sales", ADOPT_NOTES)
    .description("make this mesh the owner of a topic's archive that belongs to another mesh of the same name")
    .option("--yes", "change the owner without asking")
    .action(async (topic: string, { json = false, yes = false }, command: Command) => {
      const { runAdopt } = await import("../archive/adopt.js");
      await runAdopt(context, { topic, flags: givenFlags(command), isJson: json, isAgreed: yes });
    });
  withMeshFlags(archive.command("forget"), "local")
    .description("let a keeper that no longer archives a topic delete the topic's events again")
    .argument("<topic>", "name of the topic")
    .option("--yes", "do not ask for confirmation")
    .addOption(jsonOption())
    .addHelpText("after", FORGET_NOTES + examples(["mesh archive forget sales --yes"]))
    .action(async (topic: string, flags: ForgetFlags) => {
      const { runForget } = await import("../archive/local-archives.js");
      await runForget(context, topic, flags);
    });
}
