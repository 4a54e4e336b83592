/** `mesh topics check DIR`: reads the events that a node stores, and names damaged files. */
import { readdirSync } from "node:fs";
import { join, resolve } from "node:path";
import { inspectLog, type LogSummary, NodeDisk } from "@meshwork/log";
import { isTopicName, MeshError } from "@meshwork/protocol";
import type { Command } from "commander";
import { type CommandContext, examples, jsonOption, printJson } from "../../terminal/command.js";
import { EXIT } from "../../terminal/failure.js";
import { table } from "../../terminal/table.js";

interface Row extends LogSummary {
  readonly topic: string;
}

export function addTopicsCheck(topics: Command, context: CommandContext): void {
  topics
    .command("check")
    .description("read the events that a node has stored, and name damaged files; works beside a running node")
    .argument("<dir>", "data directory of the node, or a copy of it")
    .addOption(jsonOption())
    .addHelpText("after", examples(["mesh topics check .mesh/shop.office"]))
    .action(async (directory: string, _: unknown, command: Command) => {
      // Include the options of the parent command, `mesh topics`. It also has `--json`, and consumes the flag before
      // this subcommand sees it.
      const { json } = command.optsWithGlobals<{ json?: boolean }>();
      const { io } = context;
      const root = join(resolve(io.cwd, directory), "topics");
      const rows: Row[] = [];
      for (const topic of namesIn(root).flatMap((mesh) => topicsIn(root, mesh)))
        rows.push({ topic, ...(await inspectLog(new NodeDisk(join(root, topic)))) });
      const damage = rows.flatMap(({ topic, damage }) => damage.map((each) => ({ ...each, topic })));
      if (damage.length > 0) context.setExitCode(EXIT.failed);
      if (json) return printJson(context, rows);
      const number = (title: string, cell: (row: Row) => number) => {
        return { title, cell: (row: Row) => cell(row).toLocaleString("en"), align: "right" as const };
      };
      const columns = [
        { title: "topic", cell: ({ topic }: Row) => topic },
        number("events", (row) => row.events),
        number("writers", (row) => row.writers),
        number("forks", (row) => row.forks),
        number("bytes", (row) => row.bytes),
      ];
      io.out(table(columns, rows, io.columns));
      for (const { topic, file, at, bytes } of damage) io.err(`${topic}/${file}: ${bytes} damaged bytes at ${at}\n`);
    });
}

/** Lists the topics of a realm, including those in the subdirectories of linked meshes, such as `@acme`. */
function topicsIn(root: string, realm: string): string[] {
  return namesIn(join(root, realm)).flatMap((name) => {
    const path = `${realm}/${name}`;
    return name.startsWith("@") ? topicsIn(root, path) : isTopicName(name) ? [path] : [];
  });
}

function namesIn(directory: string): string[] {
  try {
    return readdirSync(directory).sort();
  } catch (error) {
    throw new MeshError("MESH_E_DATA_DIR", `no stored events in ${directory}`, { cause: error });
  }
}
