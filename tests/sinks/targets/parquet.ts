/** Parquet files in a directory, read with DuckDB. */
import { cpSync, renameSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { temporaryDirectory } from "../../kit/leftovers.mjs";
import type { TargetAdapter } from "../adapter.js";
import { copiesIn } from "../duckdb.js";

export const adapter: TargetAdapter = {
  // A new sink waits a second before it writes a small file.
  killWindowMs: 1_300,
  async start() {
    const [disk, home] = [temporaryDirectory(), temporaryDirectory()];
    writeFileSync(join(home, "file"), "");
    /** The sink reaches its directory through a link. During an outage, the link leads to a file. */
    const linkTo = async (path: string) => {
      symlinkSync(path, join(home, "next"));
      renameSync(join(home, "next"), join(home, "reports"));
    };
    await linkTo(disk);
    return {
      envFor: (topic) => ({ MESH_SINK_URL: `parquet:${join(home, "reports", topic)}` }),
      read: (topic) => copiesIn(join(disk, topic)),
      goDown: () => linkTo(join(home, "file")),
      comeBack: () => linkTo(disk),
      async backUp(topic) {
        const [directory, backup] = [join(disk, topic), temporaryDirectory()];
        cpSync(directory, backup, { recursive: true });
        return async () => {
          rmSync(directory, { recursive: true });
          cpSync(backup, directory, { recursive: true });
        };
      },
      stop: async () => {},
    };
  },
};
