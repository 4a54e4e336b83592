/** Parquet files in a bucket of SeaweedFS. They are downloaded, and read with DuckDB. */
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { openBucket } from "@meshwork/node/parts";
import { installSeaweedFs } from "../../../scripts/lib/seaweedfs-program.mjs";
import { temporaryDirectory } from "../../kit/leftovers.mjs";
import { SeaweedFs } from "../../seaweedfs/seaweedfs.js";
import type { TargetAdapter } from "../adapter.js";
import { copiesIn } from "../duckdb.js";

const { signal } = new AbortController();

export const adapter: TargetAdapter = {
  // A new sink waits a second before it writes a small file.
  killWindowMs: 1_500,
  async start() {
    const store = new SeaweedFs(installSeaweedFs(() => {}));
    await store.start();
    const bucket = openBucket(store.archive);
    const days = [-1, 0, 1].map((day) => `day=${new Date(Date.now() + day * 86_400_000).toISOString().slice(0, 10)}`);
    async function objectsOf(topic: string, folders: readonly string[]) {
      const objects = [];
      for (const folder of folders.map((name) => `${topic}/${name}`))
        for (const { name } of (await bucket.list(folder, "", signal)).objects)
          objects.push({ folder, name, body: (await bucket.get(folder, name, signal))! });
      return objects;
    }
    return {
      envFor: (topic) => ({
        MESH_SINK_URL: `parquet:${store.archive.url}/${topic}`,
        MESH_SINK_KEY_FILE: store.archive.keyFile,
      }),
      async read(topic) {
        const directory = temporaryDirectory();
        for (const { folder, name, body } of await objectsOf(topic, days)) {
          mkdirSync(join(directory, folder), { recursive: true });
          writeFileSync(join(directory, folder, name), body);
        }
        return copiesIn(directory).finally(() => rmSync(directory, { recursive: true }));
      },
      goDown: () => store.kill(),
      comeBack: () => store.start(),
      async backUp(topic) {
        const everything = () => objectsOf(topic, ["_meshwork", ...days]);
        const backup = await everything();
        return async () => {
          const added = (await everything()).filter(({ name }) => !backup.some((object) => object.name === name));
          for (const { folder, name, body } of backup) await bucket.put(folder, name, body, signal);
          for (const { folder, name } of added.reverse()) await bucket.delete(folder, name, signal);
        };
      },
      async stop() {
        bucket.close();
        await store.kill();
      },
    };
  },
};
