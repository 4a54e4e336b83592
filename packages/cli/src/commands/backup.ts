/** `mesh backup` and `mesh restore`: save a node's data and settings in one file, and bring them back. */

import type { Command } from "commander";
import type { BackupFlags } from "../backup/run.js";
import { type CommandContext, examples, jsonOption } from "../terminal/command.js";
import { withMeshFlags } from "../terminal/mesh-flags.js";

const load = () => import("../backup/run.js");

export function addBackup(program: Command, context: CommandContext): void {
  withMeshFlags(program.command("backup"), "local")
    .description("save a node's events, keys and settings in one file; the node can keep running")
    .argument("<file>", "tar file to write, compressed if it ends in .gz or .tgz; - writes to standard output")
    .option("--check", "verify the file instead of writing it; - reads standard input")
    .option("--config <file>", "the node's settings file (default: its mesh.env)")
    .option("--no-authority", "leave out the authority's files, which control the mesh")
    .addOption(jsonOption())
    .addHelpText(
      "after",
      examples([
        "mesh backup office.tar",
        "mesh backup --check office.tar",
        "mesh backup - --node .mesh/shop.office | gzip > office.tgz",
      ]),
    )
    .action(async (file: string, flags: BackupFlags & { readonly check?: boolean }) => {
      const { checkBackup, makeBackup } = await load();
      await (flags.check ? checkBackup : makeBackup)(context, file, flags);
    });
  program
    .command("restore")
    .description("verify a backup, and unpack it as a node's data directory")
    .argument("<file>", "file from `mesh backup`; - reads standard input")
    .argument("<dir>", "new or empty data directory")
    .option(
      "--new-offsets",
      "let the Kafka port begin new ranges of offsets, so that every consumer notices the restore",
    )
    .addOption(jsonOption())
    .addHelpText("after", examples(["mesh restore office.tar office", "mesh restore - office-copy < office.tgz"]))
    .action(async (file: string, dir: string, flags: BackupFlags) =>
      (await load()).restoreBackup(context, file, dir, flags),
    );
}
