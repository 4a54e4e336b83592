/**
 * `POST /watch`: one stream with all topics and tables of a page, because a browser opens only six connections to a node.
 * Each entry of the request runs and fails on its own, and counts as one stream in the pool `httpStreams`.
 */
import { once, setMaxListeners } from "node:events";
import { backOffMs, every, sleep } from "@meshwork/base";
import type { Topic } from "@meshwork/events";
import type { Client } from "../access/clients-file.js";
import { type ClientList, checkTopic } from "../access/permissions.js";
import { answerOf, ClientError, isInternal } from "../errors.js";
import type { HttpHost } from "../host.js";
import { jsonBody } from "../http/json-body.js";
import type { Exchange, Route } from "../http/route.js";
import type { SharedProblems } from "../port-problems.js";
import { textIn } from "../query.js";
import type { OpenTables } from "../tables/open-tables.js";
import { checkTable } from "../tables/tables.js";
import { framed, MEDIA_TYPES } from "../topics/event-lines.js";
import type { EventStream, EventStreams } from "../topics/event-streams.js";
import { type Attempt, type Entry, entriesIn, MAX_ENTRIES } from "./entries.js";
import { watchTable } from "./watch-table.js";
import { watchTopic } from "./watch-topic.js";

/** The stream sends a heartbeat and checks the client's rights at this interval. */
const HEARTBEAT_MS = 5_000;
const RETRY_MS = { first: 1_000, most: 30_000 };
/** This is enough for a position with 10,000 writers. */
const MAX_BODY_BYTES = 512 * 1024;
const LINE = {
  title: "WatchLine",
  type: "object",
  properties: {
    heartbeat: { type: "integer", format: "int64", description: "The node's time. Such a line comes every 5 s." },
    reachesKeeper: { type: "boolean", description: "Whether each watched topic has a keeper in reach." },
    watch: { type: "integer", description: "The index of the entry to which the line belongs." },
    position: { type: "string", description: "The entry's `after` for the next request. It ends a table's update." },
    event: { type: "object", description: "An event of a topic." },
    warning: { type: "string", description: "`start-by-clock`, as in the header Mesh-Warning." },
    reset: { type: "boolean", description: "The update replaces all values of the table." },
    set: { type: "array", items: { type: "array", items: {} }, description: "Pairs of a key and its value." },
    delete: { type: "array", items: { type: "string" } },
    current: { type: "boolean", description: "Like the header Mesh-Current." },
    missedEvents: { type: "boolean", description: "Like the header Mesh-Missed-Events." },
    error: { type: "object", description: "Why the entry has failed. The node tries again, unless `status` is 400." },
    status: { type: "integer" },
  },
} as const;

interface WatchParts {
  readonly host: HttpHost;
  readonly clients: ClientList;
  readonly streams: EventStreams;
  readonly tables: OpenTables;
  readonly problems: SharedProblems;
}

export const watchRoute = (parts: WatchParts): Route => ({
  method: "POST",
  path: "/watch",
  name: "watch",
  about: "The events of several topics and the changes of several tables, in one endless stream of JSON lines.",
  takes: `An object whose list \`watch\` has up to ${MAX_ENTRIES} entries, such as {"topic": "sales", "since": "1h"} or {"table": "prices", "after": "…"}.`,
  answers: { 200: ["The stream.", MEDIA_TYPES.lines, LINE] },
  run: async (exchange) => {
    const entries = entriesIn(await jsonBody(exchange, MAX_BODY_BYTES));
    if (exchange.response.destroyed) return;
    if (entries.length > 0) exchange.untilDone().hold("httpStreams", entries.length);
    await new Watch(parts, exchange, entries).run();
  },
});

class Watch {
  readonly #parts: WatchParts;
  readonly #exchange: Exchange;
  readonly #entries: readonly Entry[];
  readonly #stream: EventStream;
  /** Ends the running attempt of each entry. */
  readonly #attempts = new Map<Entry, AbortController>();

  constructor(parts: WatchParts, exchange: Exchange, entries: readonly Entry[]) {
    const mayGoOn = () => parts.clients.now(exchange.client) !== undefined;
    this.#parts = parts;
    this.#exchange = exchange;
    this.#entries = entries;
    this.#stream = parts.streams.open({ kind: "live", topic: "", reader: undefined, mayGoOn }, exchange, "lines");
    setMaxListeners(0, this.#stream.signal);
  }

  async run(): Promise<void> {
    const { signal } = this.#stream;
    const ended = once(signal, "abort");
    this.#beat();
    const stopBeating = every(this.#parts.host.clock, HEARTBEAT_MS, () => this.#beat());
    const serving = this.#entries.map((entry) => this.#serve(entry));
    await ended;
    stopBeating();
    for (const attempt of this.#attempts.values()) attempt.abort(signal.reason);
    this.#stream.finish();
    await Promise.all(serving);
  }

  #beat(): void {
    const { events, clock } = this.#parts.host;
    if (!this.#stream.info.mayGoOn()) return void this.#exchange.response.destroy();
    const topics: Topic[] = [];
    for (const entry of this.#entries) {
      try {
        this.#authorize(entry);
        topics.push(events.topic(entry.name, textIn(entry.query, "mesh")));
      } catch (error) {
        this.#attempts.get(entry)?.abort(error);
      }
    }
    const reachesKeeper = (topics.length > 0 ? topics : [undefined]).every((one) => events.receipts.reachesKeeper(one));
    void this.#send({ heartbeat: Math.floor(clock.wallMs()), reachesKeeper });
  }

  /** Returns the client with the rights that it has now. Throws unless it may read the entry. */
  #authorize({ kind, name, query }: Entry): Client {
    const client = this.#parts.clients.now(this.#exchange.client);
    if (client === undefined) throw new ClientError("MESH_E_UNAUTHORIZED");
    (kind === "table" ? checkTable : checkTopic)(this.#parts.host, client, "read", name, textIn(query, "mesh"));
    return client;
  }

  /** Serves the entry until the stream ends, and never rejects. The client hears of a lasting error only once. */
  async #serve(entry: Entry): Promise<void> {
    const { host, problems } = this.#parts;
    const { signal } = this.#stream;
    let toldCode: string | undefined;
    for (let retries = 0; !signal.aborted; retries++) {
      try {
        await this.#attempt(entry, () => {
          toldCode = undefined;
        });
      } catch (error) {
        if (signal.aborted) return;
        if (isInternal(error)) problems.unexpected(error);
        const { status, body } = answerOf(error);
        if (body.code !== toldCode) await this.#send({ watch: entry.watch, error: body, status });
        if (status === 400) return;
        toldCode = body.code;
      }
      await sleep(host.clock, backOffMs(RETRY_MS.first, RETRY_MS.most, retries), signal);
    }
  }

  async #attempt(entry: Entry, onWrite: () => void): Promise<void> {
    const { host, tables } = this.#parts;
    await this.#exchange.share.turn();
    this.#stream.signal.throwIfAborted();
    const client = this.#authorize(entry);
    const share = host.events.shares.open(this.#exchange.share.user);
    const end = new AbortController();
    const { signal } = end;
    const write = async (text: string) => {
      if (signal.aborted) return true;
      onWrite();
      return this.#stream.write(text);
    };
    const attempt: Attempt = { entry, share, signal, write, taken: () => this.#stream.taken() };
    signal.addEventListener("abort", () => share.close());
    this.#attempts.set(entry, end);
    const serving =
      entry.kind === "topic"
        ? watchTopic(host, client, attempt)
        : tables.use(share, entry.name, textIn(entry.query, "mesh"), (table) => watchTable(host.clock, table, attempt));
    await serving.finally(() => {
      share.close();
      signal.throwIfAborted();
    });
  }

  #send(line: object): Promise<boolean> {
    return this.#stream.write(framed(JSON.stringify(line), "lines", undefined));
  }
}
