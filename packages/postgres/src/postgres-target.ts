/** Implements a sink's target, which stores events in a PostgreSQL table. */
import type { Checkpoint, ConnectToTarget, PlanTarget, SinkBatch, SinkConnection } from "@meshwork/events/sink";
import { parseDatabase } from "./database.js";
import { insertAll, insertEach, isRowFault } from "./rows.js";
import { codeOf, explained, openSession, type Session } from "./session.js";
import { type SinkSettings, sinkSettings, type TableName } from "./settings.js";
import { Tables } from "./tables.js";

const UNDEFINED_TABLE = "42P01";

export const planPostgres: PlanTarget = ({ topic, address, cwd, table, passwordFile, nameOf }) => {
  const database = parseDatabase(address, nameOf("address"), cwd, passwordFile);
  const settings = sinkSettings(nameOf("table"), database, topic, table);
  return {
    label: settings.label,
    noun: "table",
    missedIn: "the column missed",
    open: (host) => postgresTarget(settings, host.topic.key),
  };
};

/** Returns a function that connects a sink to its table. `topic` includes the realm, as in `shop/sales`. */
export function postgresTarget({ database, table }: SinkSettings, topic: string): ConnectToTarget {
  const explain = (error: unknown): never => {
    throw explained(error);
  };
  return async (signal) => {
    const connection = new Connection(await openSession(database, signal).catch(explain), table, topic);
    return {
      checkpoint: (timeoutMs) => connection.checkpoint(timeoutMs).catch(explain),
      store: (batch, timeoutMs) => connection.store(batch, timeoutMs).catch(explain),
    };
  };
}

class Connection implements SinkConnection {
  readonly #session: Session;
  readonly #table: TableName;
  readonly #topic: string;
  /**
   * The sink's PostgreSQL tables. The method `checkpoint` sets this field. On each new connection, a sink calls
   * `checkpoint` before any other method.
   */
  #tables: Tables | undefined;

  constructor(session: Session, table: TableName, topic: string) {
    this.#session = session;
    this.#table = table;
    this.#topic = topic;
  }

  checkpoint(timeoutMs: number): Promise<Checkpoint> {
    return this.#session.transaction(timeoutMs, async (query) => {
      this.#tables ??= await Tables.locate(query, this.#table, this.#topic);
      return (await this.#tables.checkpoint(query)) ?? this.#tables.prepare(query);
    });
  }

  async store(batch: SinkBatch, timeoutMs: number): Promise<boolean> {
    const tables = this.#tables!;
    let hasMoved = false;
    const storeWith = (insert: typeof insertAll): Promise<boolean> =>
      this.#session.transaction(timeoutMs, async (query) => {
        hasMoved = await tables.move(query, batch);
        if (hasMoved) await insert(query, tables.rows, batch.events);
        return hasMoved;
      });
    try {
      return await storeWith(insertAll);
    } catch (error) {
      if (isRowFault(error)) return storeWith(insertEach);
      // One of the sink's PostgreSQL tables has been dropped. Returning false makes the sink call `checkpoint` again,
      // which recreates the table.
      if (codeOf(error) === UNDEFINED_TABLE && !hasMoved) return false;
      throw error;
    }
  }
}
