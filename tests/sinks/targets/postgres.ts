/** Tables of a real PostgreSQL. */
import { startPostgres } from "../../kit/postgres.mjs";
import type { TargetAdapter } from "../adapter.js";

export const adapter: TargetAdapter = {
  async start() {
    const db = await startPostgres();
    return {
      envFor: () => ({ MESH_SINK_URL: db.url, MESH_SINK_PASSWORD_FILE: db.passwordFile }),
      read: async (topic) =>
        (await db.sql(`SELECT *, body::text AS json FROM "${topic}" ORDER BY n`)).map((row) => ({
          id: row.id,
          time: row.time.getTime(),
          expires: row.expires?.getTime(),
          key: row.key ?? row.key_bytes?.toString(),
          headers: row.headers ?? JSON.parse(row.headers_bytes?.toString() ?? "{}"),
          body: Buffer.from(row.json ?? row.body_bytes ?? ""),
          isDeletion: row.is_deletion,
        })),
      goDown: db.stop,
      comeBack: db.start,
      async backUp(topic) {
        await db.shell(`pg_dump -Fc -t mesh_sinks -t ${topic} -f backup shop`);
        return async () => void (await db.shell("pg_restore --clean --if-exists --single-transaction -d shop backup"));
      },
      stop: db.stop,
    };
  },
};
