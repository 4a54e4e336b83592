/**
 * `mesh key`: creates a node's secret key before the node first starts. The node's id is then known in advance, and can
 * be put into the seeds of other nodes.
 */
import { resolve } from "node:path";
import { createSecretKeyFile, secretKeyFileId } from "@meshwork/node";
import type { Command } from "commander";
import { type CommandContext, examples, jsonOption, printJson } from "../terminal/command.js";

const DEFAULT_FILE = "mesh.key";

export function addKey(program: Command, context: CommandContext): void {
  const key = program.command("key").description("create a node's secret key, or print the id that belongs to one");
  const addPart = (part: string, description: string, about: string, idOf: (path: string) => string) =>
    key
      .command(part)
      .description(description)
      .argument("[file]", about, DEFAULT_FILE)
      .addOption(jsonOption())
      .action((file: string, { json }: { readonly json?: boolean }) => {
        const path = resolve(context.io.cwd, file);
        const id = idOf(path);
        if (json) printJson(context, { id, file: path });
        else context.io.out(`${id}\n`);
      });
  addPart(
    "new",
    "write a new secret key to a file and print the node's id",
    "file to create; an existing one is never replaced",
    createSecretKeyFile,
  ).addHelpText(
    "after",
    examples(["mesh key new broker.key", "MESH_SECRET_KEY_FILE=broker.key mesh node --mesh mesh1 --type broker"]),
  );
  addPart("id", "print the id of the node that uses a key file", "file with the secret key", secretKeyFileId);
}
