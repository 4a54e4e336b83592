/** A page's end of `POST /watch`. It keeps its events, tables and positions from one connection to the next. */
import type { Connection } from "./http-port.js";

interface WatchLine {
  readonly watch?: number;
  readonly reachesKeeper?: boolean;
  readonly position?: string;
  readonly event?: { readonly id: string; readonly text: string };
  readonly reset?: boolean;
  readonly set?: readonly [string, unknown][];
  readonly delete?: readonly string[];
  readonly current?: boolean;
  readonly status?: number;
}

export class Page {
  readonly events: NonNullable<WatchLine["event"]>[] = [];
  /** Holds the values of the page's table. A page watches at most one table. */
  readonly values = new Map<string, unknown>();
  /** The lines of the latest connection. */
  lines: WatchLine[] = [];
  /** The page waits for this function before it takes more from its connection. */
  pause: () => Promise<void> | undefined = () => undefined;
  onUpdate: (position: string) => void = () => {};
  connection: Connection | undefined;
  readonly #entries: Record<string, unknown>[];

  constructor(...entries: Record<string, unknown>[]) {
    this.#entries = entries;
  }

  /** Resolves when the connection has ended. */
  async watch(send: (request: { method: "POST"; url: string; body: string }) => Connection): Promise<void> {
    this.connection?.leave();
    const connection = send({ method: "POST", url: "/watch", body: JSON.stringify({ watch: this.#entries }) });
    const unfinished = this.#entries.map((): WatchLine[] => []);
    [this.connection, this.lines] = [connection, []];
    for (let text = await connection.next(); text !== undefined; text = await connection.next()) {
      for (const json of text.split("\n").filter(Boolean)) this.#take(JSON.parse(json), unfinished);
      await this.pause();
    }
    if (this.connection === connection) this.connection = undefined;
  }

  #take(line: WatchLine, unfinished: WatchLine[][]): void {
    const { watch, position, status } = line;
    this.lines.push(line);
    if (watch === undefined) return;
    unfinished[watch] = status === undefined ? [...unfinished[watch]!, line] : [];
    if (position === undefined) return;
    this.#entries[watch]!.after = position;
    for (const { event, reset, set = [], delete: deleted = [] } of unfinished[watch].splice(0)) {
      if (event !== undefined) this.events.push(event);
      if (reset) this.values.clear();
      for (const [key, value] of set) this.values.set(key, value);
      for (const key of deleted) this.values.delete(key);
    }
    if (line.set !== undefined) this.onUpdate(position);
  }
}
