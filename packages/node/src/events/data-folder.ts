/** Opens a folder inside the node's data directory, in which the node stores events, tables or cursors. */
import { basename, join, relative } from "node:path";
import { MeshError, type Problems } from "@meshwork/base";
import { textOf } from "@meshwork/events/values";
import { DeferredFolder, type Folder, NodeFolder, syncLog, type Text } from "@meshwork/log";
import { NODE_PROBLEMS } from "../problem-table.js";
import { MACHINE_CLOCK } from "./clock.js";

export function dataFolder(dataDir: string, directory: string, syncEveryMs: number, problems: Problems): Folder {
  // `join` returns a tree of partial strings that is four times as large as the path. Each topic keeps five folders.
  const path = Buffer.from(join(dataDir, directory)).toString();
  // The cursors of HTTP readers are always synced, because the node answers a confirmation only when it is durable.
  if (syncEveryMs === 0 || directory === "readers") return new NodeFolder(path);
  if (directory.startsWith("tables/"))
    return new TablesFolder(path, join(dataDir, "topics", relative("tables", directory)));
  const onFailed = (cause: unknown) => {
    const why = `a sync of ${path} has failed, so the disk may lack the events of the last ${syncEveryMs / 1_000} s`;
    problems.raise(
      NODE_PROBLEMS["sync-failed"],
      path,
      new MeshError("MESH_E_DATA_DIR", `${why}: ${textOf(cause)}`, { cause }),
    );
  };
  return new DeferredFolder(path, { everyMs: syncEveryMs, clock: MACHINE_CLOCK, onFailed });
}

/**
 * The folder in which tables save their values. Before it writes a table's file, it syncs the log of the table's topic
 * to disk. Otherwise a power cut could lose an event while its value stays in the table's file. No other node would
 * ever receive that value.
 */
class TablesFolder extends NodeFolder {
  readonly #topicsPath: string;

  constructor(path: string, topicsPath: string) {
    super(path);
    this.#topicsPath = topicsPath;
  }

  override async replaceText(name: string, text: Text): Promise<void> {
    await this.#syncLogOf(name);
    await super.replaceText(name, text);
  }

  override async appendText(name: string, text: Text): Promise<void> {
    await this.#syncLogOf(name);
    await super.appendText(name, text);
  }

  #syncLogOf(name: string): Promise<void> {
    return syncLog(new NodeFolder(join(this.#topicsPath, basename(name, ".table"))));
  }
}
