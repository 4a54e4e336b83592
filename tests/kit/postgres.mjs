/** A real PostgreSQL on a free port of this machine, with the database `shop` and its own temporary files. */
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { chownSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import pg from "pg";
import { installPostgres, postgresEnvironment } from "../../scripts/lib/postgres-programs.mjs";
import { freePort } from "./free-port.mjs";
import { killOnExit, temporaryDirectory } from "./leftovers.mjs";
import { eventually } from "./wait.mjs";

export const PASSWORD = "s3cret p@ss/wörd";
const NOBODY = 65_534;
const execute = promisify(execFile);

/**
 * Starts the server. Unless `isDurable` is set, it does not sync to disk, but its data still survives a crash of the
 * server process.
 */
export async function startPostgres({ isDurable = false } = {}) {
  const directory = temporaryDirectory();
  const options = await processOptions(directory);
  /** Runs a shell command in the server's temporary directory, as the system user that runs PostgreSQL. */
  const shell = (line) => execute("sh", ["-ec", line], options);
  const write = (name, text) => {
    writeFileSync(join(directory, name), text);
    if (options.uid !== undefined) chownSync(join(directory, name), NOBODY, NOBODY);
  };
  write("db.key", `${PASSWORD}\n`);
  await shell(`initdb -D data -U mesh --pwfile db.key --auth-local trust --auth-host scram-sha-256 -E UTF8 --no-locale -N
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=localhost \
      -addext subjectAltName=DNS:localhost -keyout data/server.key -out data/server.crt
    chmod 600 data/server.key`);
  const port = await freePort();
  Object.assign(options.env, { PGHOST: directory, PGPORT: String(port), PGUSER: "mesh" });

  const connect = async (database = "shop", at = port) => {
    const client = new pg.Client({ host: directory, port: at, user: "mesh", password: PASSWORD, database, ssl: false });
    await client.on("error", () => {}).connect();
    return client;
  };
  /** @returns {Promise<any[]>} the rows of the last statement */
  const sql = async (text, database = "shop", at = port) => {
    const client = await connect(database, at);
    return [await client.query(text).finally(() => client.end())].flat().at(-1).rows;
  };
  const serve = async (program, args, at) => {
    const child = spawn(program, args, { ...options, stdio: ["ignore", "ignore", "pipe"] });
    killOnExit(child);
    let log = "";
    child.stderr.on("data", (chunk) => (log = (log + chunk).slice(-4_000)));
    const closed = once(child, "close");
    await eventually(`${program} answers`, () => child.exitCode !== null || sql("SELECT 1", "postgres", at));
    if (child.exitCode !== null) throw new Error(`${program} has ended: ${log}`);
    return async () => {
      child.kill("SIGQUIT");
      await closed;
    };
  };
  const args = ["-D", "data", "-h", "127.0.0.1", "-k", directory, "--ssl=on", "--jit=off", `--fsync=${isDurable}`];
  let stop = await serve("postgres", args, port);
  await sql("CREATE DATABASE shop", "postgres");

  return {
    ...{ port, directory, shell, sql, connect, env: options.env },
    url: `postgres://mesh@127.0.0.1:${port}/shop`,
    passwordFile: join(directory, "db.key"),
    certificate: join(directory, "data/server.crt"),
    /** Ends the server as a crash does: the next start has to recover. */
    stop: () => stop(),
    start: async () => {
      stop = await serve("postgres", args, port);
    },
    /**
     * Starts PgBouncer in transaction mode, without TLS. PgBouncer resets the session state of a database connection
     * after each transaction.
     */
    startPooler: async () => {
      const at = await freePort();
      write("users", `"mesh" "${PASSWORD}"\n`);
      const settings = `[databases]
        * = host=${directory} port=${port}
        [pgbouncer]
        listen_addr = 127.0.0.1
        listen_port = ${at}
        unix_socket_dir = ${directory}
        auth_type = scram-sha-256
        auth_file = users
        pool_mode = transaction
        server_reset_query_always = 1
        `;
      write("pooler.ini", settings.replace(/^ +/gm, ""));
      return { url: `postgres://mesh@127.0.0.1:${at}/shop`, stop: await serve("pgbouncer", ["pooler.ini"], at) };
    },
  };
}

/**
 * Returns the options for spawning PostgreSQL. PostgreSQL refuses to run as root, so tests that run as root start it as
 * the user `nobody`. That user gets a copy of PostgreSQL's binaries, because it cannot read root's cache directory,
 * where they are installed.
 */
async function processOptions(cwd) {
  if (process.getuid() !== 0) return { cwd, env: postgresEnvironment(installPostgres()) };
  const copy = join(cwd, "programs");
  await execute("cp", ["-a", installPostgres(), copy]);
  chownSync(cwd, NOBODY, NOBODY);
  return { cwd, env: postgresEnvironment(copy), uid: NOBODY, gid: NOBODY };
}
