/**
 * Manages one connection to PostgreSQL. It keeps no session state between transactions, so a connection pooler may run
 * each transaction on a different server connection.
 *
 * To close the connection, abort the signal that was passed to `openSession`.
 */
import type { Duplex } from "node:stream";
import { MeshError } from "@meshwork/base";
import { outgoingSocket } from "@meshwork/base/system";
import { SetupError } from "@meshwork/events/sink";
import pg from "pg";
import { badSetting, type Database } from "./database.js";

export type Query = <Row extends pg.QueryResultRow>(text: string, values?: unknown[]) => Promise<pg.QueryResult<Row>>;

export interface Session {
  transaction<T>(timeoutMs: number, work: (query: Query) => Promise<T>): Promise<T>;
}

/** These two errors are recognised by their messages, because `pg` gives them no code. */
const UNKNOWN_LOGIN = "Unknown authenticationOk message type";
const NO_TLS = "The server does not support SSL connections";
/**
 * Matches PgBouncer's messages for a refused login. PgBouncer gives all its errors the code 08P01, so only the message
 * distinguishes a refusal from an outage.
 */
const POOLER_REFUSAL = /authentication failed|^no such (user|database)|^database ".*" does not exist/;

export async function openSession(database: Database, signal: AbortSignal): Promise<Session> {
  const { sslMode, host } = database;
  const client = await connect(database, sslMode !== "disable" && !host.startsWith("/"), signal).catch(
    (error: Error) => {
      if (sslMode === "prefer" && error.message === NO_TLS) return connect(database, false, signal);
      throw error;
    },
  );
  // Remember an error that occurs between two queries, because `pg` afterwards says only that the client is not
  // queryable.
  let lost: Error | undefined;
  client.on("error", (error) => (lost ??= error));
  const query: Query = (text, values) => (lost === undefined ? client.query(text, values) : Promise.reject(lost));
  return {
    async transaction(timeoutMs, work) {
      // Set timeouts on the PostgreSQL server, in addition to the sink's own timeout. Without `statement_timeout`, each
      // retry against a locked table would leave another server process waiting. Without the idle timeout, a sink that
      // has lost its connection would keep its locks, and block a second sink that should take over.
      await query(`BEGIN ISOLATION LEVEL READ COMMITTED; SET LOCAL statement_timeout = ${timeoutMs};
        SET LOCAL idle_in_transaction_session_timeout = ${timeoutMs}`);
      try {
        const result = await work(query);
        await query("COMMIT");
        return result;
      } catch (error) {
        await query("ROLLBACK").catch(() => {});
        throw error;
      }
    },
  };
}

async function connect(database: Database, hasTls: boolean, signal: AbortSignal): Promise<pg.Client> {
  signal.throwIfAborted();
  const { host, port, user, name } = database;
  const { password, tls } = database.secrets();
  const socket = outgoingSocket();
  const client = new pg.Client({
    ...{ host, port, user, database: name, application_name: "mesh sink", ssl: hasTls && tls },
    stream: () => socket,
    // Pass the password as a function, so that `pg` reads neither PGPASSWORD nor ~/.pgpass.
    password: () => {
      if (password !== undefined) return password;
      throw badSetting(`the database wants a password for ${user}; use --password-file or MESH_SINK_PASSWORD_FILE`);
    },
  });
  client.on("error", () => {});
  catchParserErrors(socket);
  client.connection.once("sslconnect", () => catchParserErrors(client.connection.stream));
  const close = () => {
    // Destroy the socket after calling `end`. `end` sends the Terminate message, but would wait forever on a half-open
    // connection.
    client.end().catch(() => {});
    socket.destroy();
  };
  signal.addEventListener("abort", close, { once: true });
  try {
    await client.connect();
    return client;
  } catch (error) {
    socket.destroy();
    const refusal = explained(error);
    if (!(refusal instanceof SetupError) || !/^(28|08P01)/.test(codeOf(error))) throw error;
    throw new SetupError(refusal.detail!, database.secretFile?.hintForRefusal(refusal.hint) ?? refusal.hint);
  }
}

/**
 * Turns parser errors into stream errors. `pg` throws in its `data` listener if it cannot parse a message, and that
 * uncaught error would end the node.
 */
function catchParserErrors(stream: Duplex): void {
  const emit = stream.emit.bind(stream);
  stream.emit = (event: string | symbol, ...values: unknown[]): boolean => {
    try {
      return emit(event, ...values);
    } catch (error) {
      if (event !== "data") throw error;
      stream.destroy(error as Error);
      return true;
    }
  };
}

/** Returns an error's code: the SQLSTATE for a PostgreSQL error, or a code such as ECONNREFUSED for a Node.js error. */
export const codeOf = (error: unknown): string => String((error as { code?: unknown }).code ?? "");

const REMEDIES: readonly (readonly [code: RegExp, hint: string])[] = [
  [/^28/, "check the user in the URL, the password, and the server's pg_hba.conf"],
  [/^3D/, "create the database, or correct its name in the URL"],
  [/^3F/, "create the schema, or name a table in another schema"],
  [/^42501/, "grant the user CREATE on the schema, or the rights that docs/how-to/postgres.md lists"],
  [/^42/, "give the table the columns that docs/how-to/postgres.md lists, check its triggers, or name a new table"],
  [/^(22|23|P0)/, "change the constraint, column or trigger that refuses the row"],
  [/^25006/, "name the primary server in the URL"],
  [/CERT|UNABLE_TO_VERIFY|^ERR_O?SSL/, "check the host's name, and the files of sslrootcert, sslcert and sslkey"],
];

/** Hints for server errors that may go away by themselves, such as lock timeouts. */
const TRANSIENT_REMEDIES: typeof REMEDIES = [
  [/^(40|55P03|57014)/, "if this lasts, check the server's load, and who locks the table or mesh_sinks"],
  [/^53/, "check the server's disk, its memory, and its limits on connections"],
  // XX000 (internal error) may be a temporary fault of the server. It may also be bad data, which extensions such as
  // hstore report with this code.
  [/^XX000/, "check the server's log, and the table's generated columns, indexes, constraints and triggers"],
];

/** Converts a server or network error to a `MeshError`, with a hint on how to fix it if one is known. */
export function explained(error: unknown): MeshError {
  if (error instanceof MeshError) return error;
  // If a host name has several addresses, a failed connection throws an AggregateError without a message. Use the first
  // inner error instead.
  const { message } = (error instanceof AggregateError ? error.errors[0] : error) as Error;
  if (codeOf(error) === "08P01" && POOLER_REFUSAL.test(message))
    return new SetupError(message, "check the password, the user and the database, also in the pooler's settings");
  if (message === NO_TLS) return new SetupError("the server offers no TLS", "turn on ssl there, or change sslmode");
  if (message.startsWith(UNKNOWN_LOGIN))
    return new SetupError(
      "the server asks for a login method that the sink lacks, such as gss or sspi",
      "check the port, and allow scram-sha-256 or cert for this user in pg_hba.conf",
    );
  // Recognise a missing partition by the server routine that reports it, because a violated CHECK has the same
  // SQLSTATE.
  if ((error as pg.DatabaseError).routine === "ExecFindPartition")
    return new SetupError(message, "create a partition for the row, or a DEFAULT partition");
  // Recognise a violated row-level security policy by the server routine that reports it, because a missing privilege
  // has the same SQLSTATE.
  if ((error as pg.DatabaseError).routine === "ExecWithCheckOptions")
    return new SetupError(message, "create a policy that lets the sink's user read and write all rows of that table");
  const [hint, transientHint] = [REMEDIES, TRANSIENT_REMEDIES].map(
    (remedies) => remedies.find(([code]) => code.test(codeOf(error)))?.[1],
  );
  if (transientHint !== undefined) return new MeshError("MESH_E_SINK", message, { hint: transientHint });
  return hint === undefined ? new MeshError("MESH_E_SINK", message) : new SetupError(message, hint);
}
