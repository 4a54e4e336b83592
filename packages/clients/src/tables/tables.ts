/**
 * `/tables/{topic}` and `/tables/{topic}/{key}`: the newest value of each key.
 *
 * Owner: `serveClients`, which ends it with `close`. Bound: `MAX_TABLES`; a table that nobody has used for `IDLE_MS` is closed.
 */

import { textsOf } from "@meshwork/events";
import type { MeshNode, TopicTable } from "@meshwork/node";
import { eventsOf } from "@meshwork/node/parts";
import { isKeyFilter, keyMatcher, MeshError, setNewest } from "@meshwork/protocol";
import { checkTopic } from "../access/permissions.js";
import { ClientError } from "../errors.js";
import { answer, COMMON_HEADERS, JSON_TYPE } from "../http/answer.js";
import { textOf } from "../http/body.js";
import type { Exchange, Parameter, Route } from "../http/route.js";
import { quantityIn, textIn } from "../query.js";
import { changed, checkIfMatch, isNamed } from "./conditions.js";

const MAX_TABLES = 64;
const IDLE_MS = 600_000;
const PORTION_CHARS = 64 * 1024;
const MAX_VALUE_BYTES = 1024 * 1024;
const MESH: Parameter = { about: "The mesh of the table. Default: the node's own one." };
const VALUE = { description: "Any JSON value." };
const WITHOUT_COPIES = "The change is stored, but too few keepers have answered in time. It still arrives.";
const STATE =
  "The header Mesh-Current is false if the node has not caught up with a keeper. Mesh-Missed-Events is true if a keeper's limit has deleted events that the table never got.";

interface OpenTable {
  readonly table: Promise<TopicTable>;
  usedAtMs: number;
}

export class ClientTables {
  readonly #node: MeshNode;
  readonly #open = new Map<string, OpenTable>();
  /** Conditional changes of a key wait for each other, or two of them could see the same value. */
  readonly #changing = new Map<string, Promise<unknown>>();
  readonly #timer: NodeJS.Timeout;

  constructor(node: MeshNode) {
    this.#node = node;
    this.#timer = setInterval(() => this.#closeIdle(), IDLE_MS / 10).unref();
  }

  get size(): number {
    return this.#open.size;
  }

  get routes(): readonly Route[] {
    return [this.#all, this.#get, this.#set, this.#delete];
  }

  readonly #all: Route = {
    method: "GET",
    path: "/tables/{topic}",
    name: "table",
    about: `All values by their keys, as one JSON object. ${STATE}`,
    query: { key: { about: "Only these keys, such as berlin/#." }, mesh: MESH },
    answers: { 200: ["The values.", JSON_TYPE, { type: "object", additionalProperties: VALUE }] },
    run: async (exchange) => {
      const { response, query } = exchange;
      const table = await this.#tableFor(exchange, "read");
      const filter = textIn(query, "key");
      if (filter !== undefined && !isKeyFilter(filter))
        throw new ClientError("MESH_E_INVALID_INPUT", `${JSON.stringify(filter.slice(0, 200))} is no filter for keys`);
      const isWanted = filter === undefined ? () => true : keyMatcher(filter);
      response.writeHead(200, { ...COMMON_HEADERS, "content-type": JSON_TYPE });
      let text = "{";
      let separator = "";
      for (const [key, value] of textsOf(table).entries()) {
        if (!isWanted(key)) continue;
        text += `${separator}${JSON.stringify(key)}:${value}`;
        separator = ",";
        if (text.length < PORTION_CHARS) continue;
        // A client that is gone takes nothing more, and drains nothing.
        if (!response.write(text))
          await new Promise((resolve) => response.once("drain", resolve).once("close", resolve));
        if (response.destroyed) return;
        text = "";
      }
      response.end(`${text}}\n`);
    },
  };

  readonly #get: Route = {
    method: "GET",
    path: "/tables/{topic}/{key}",
    name: "value",
    about: `The value of a key. ${STATE}`,
    query: { mesh: MESH },
    headers: { "If-None-Match": "The ETag of the value that the program has." },
    answers: {
      200: ["The value. Its ETag changes with each change.", JSON_TYPE, VALUE],
      304: ["The program has the current value."],
    },
    run: async (exchange) => {
      const { response, request, params } = exchange;
      const key = params.key!;
      const table = await this.#tableFor(exchange, "read");
      const tag = tagOf(table, key);
      if (tag === undefined) throw new ClientError("MESH_E_NO_SUCH_KEY", key.slice(0, 200));
      checkIfMatch(request.headers, key, tag);
      if (isNamed(request.headers, tag)) answer(response, 304, "", { etag: tag });
      else answer(response, 200, `${textsOf(table).get(key)}\n`, { "content-type": JSON_TYPE, etag: tag });
    },
  };

  readonly #set: Route = {
    method: "PUT",
    path: "/tables/{topic}/{key}",
    name: "setValue",
    about:
      "Gives the key a value, on every node. With If-Match or If-None-Match, only if this node knows no later one.",
    query: {
      copies: { about: "How many keepers besides this node must have it, from 0 to 3.", type: "integer" },
      timeout: { about: "How long to wait for the copies, such as 10s." },
      mesh: MESH,
    },
    headers: {
      "If-Match": "The ETag of the value that the change replaces.",
      "If-None-Match": "* if the key must be new.",
    },
    takes: "The value.",
    answers: { 202: [WITHOUT_COPIES], 204: ["The value is stored."], 412: ["The value has changed since."] },
    run: async (exchange) => this.#change(exchange, jsonIn(await exchange.body(MAX_VALUE_BYTES))),
  };

  readonly #delete: Route = {
    method: "DELETE",
    path: "/tables/{topic}/{key}",
    name: "deleteValue",
    about: "Deletes the key, on every node.",
    query: {
      copies: { about: "How many keepers besides this node must know it, from 0 to 3.", type: "integer" },
      timeout: { about: "How long to wait for the copies, such as 10s." },
      mesh: MESH,
    },
    headers: { "If-Match": "The ETag of the value to delete." },
    answers: { 202: [WITHOUT_COPIES], 204: ["The key has no value any more."], 412: ["The value has changed since."] },
    run: (exchange) => this.#change(exchange, undefined),
  };

  /** `text` is the value as JSON. Undefined deletes the key. */
  async #change(exchange: Exchange, text: string | undefined): Promise<void> {
    const { request, response, params, query } = exchange;
    const { headers } = request;
    const key = params.key!;
    const options = {
      copies: quantityIn(query, "copies", "whole") ?? 0,
      timeoutMs: quantityIn(query, "timeout", "time"),
    };
    const table = await this.#tableFor(exchange, "append");
    let hasCopies = true;
    const apply = async () => {
      const tag = tagOf(table, key);
      checkIfMatch(headers, key, tag);
      if (isNamed(headers, tag)) throw changed(key, tag);
      const stored = text === undefined ? table.delete(key, options) : textsOf(table).set(key, text, options);
      await stored.catch((error) => {
        if (!(error instanceof MeshError && error.code === "MESH_E_TIMEOUT")) throw error;
        hasCopies = false;
      });
    };
    const isConditional = (headers["if-match"] ?? headers["if-none-match"]) !== undefined;
    await (isConditional ? this.#inTurn(`${params.topic} ${key}`, apply) : apply());
    // Another client may have changed the key meanwhile. Its tag would let this client overwrite that change.
    const tag = isSameJson(textsOf(table).get(key), text) ? tagOf(table, key) : undefined;
    answer(response, hasCopies ? 204 : 202, "", tag === undefined ? {} : { etag: tag });
  }

  async #inTurn(name: string, work: () => Promise<void>): Promise<void> {
    const before = this.#changing.get(name);
    const done = (before ?? Promise.resolve()).catch(() => {}).then(work);
    this.#changing.set(name, done);
    try {
      await done;
    } finally {
      if (this.#changing.get(name) === done) this.#changing.delete(name);
    }
  }

  async #tableFor({ client, params, query, response }: Exchange, right: "read" | "append"): Promise<TopicTable> {
    const topic = params.topic!;
    const mesh = textIn(query, "mesh");
    checkTopic(this.#node, client, right, topic, mesh);
    const { key } = eventsOf(this.#node).topic(topic, mesh);
    const known = this.#open.get(key);
    const open = known ?? { table: eventsOf(this.#node).table(topic, { mesh }), usedAtMs: 0 };
    open.usedAtMs = performance.now();
    if (known === undefined) {
      const [[oldest, least] = []] = this.#open;
      if (this.#open.size >= MAX_TABLES && oldest !== undefined) this.#close(oldest, least!);
      // Another attempt may find a keeper, or a smaller table.
      open.table.catch(() => this.#forget(key, open));
    }
    setNewest(this.#open, key, open, MAX_TABLES);
    const table = await open.table;
    try {
      // Above its limits, a table fails until it is opened again.
      void table.size;
    } catch (error) {
      this.#close(key, open);
      throw error;
    }
    // These headers also go with an error, because a key may be missing only from an old table.
    response.setHeader("mesh-current", String(table.isCurrent));
    response.setHeader("mesh-missed-events", String(table.hasMissedEvents));
    return table;
  }

  #forget(key: string, open: OpenTable): void {
    if (this.#open.get(key) === open) this.#open.delete(key);
  }

  #close(key: string, open: OpenTable): void {
    this.#forget(key, open);
    open.table.then((table) => table.close()).catch(() => {});
  }

  #closeIdle(): void {
    const beforeMs = performance.now() - IDLE_MS;
    for (const [key, open] of [...this.#open]) if (open.usedAtMs < beforeMs) this.#close(key, open);
  }

  close(): void {
    clearInterval(this.#timer);
    for (const [key, open] of [...this.#open]) this.#close(key, open);
  }
}

/** Undefined if the key has no value. */
function tagOf(table: TopicTable, key: string): string | undefined {
  const id = table.idOf(key);
  return id && `"${id}"`;
}

function isSameJson(stored: string | undefined, given: string | undefined): boolean {
  if (stored === given || stored === undefined || given === undefined) return stored === given;
  const forms = (text: string) => `${text.replace(/\s/g, "")} ${JSON.stringify(JSON.parse(text))}`;
  return forms(stored) === forms(given);
}

/** Throws MESH_E_INVALID_INPUT. */
function jsonIn(body: Buffer): string {
  const text = textOf(body);
  try {
    JSON.parse(text);
    return text.trim();
  } catch {
    const hint =
      text.trim() === ""
        ? "the body is empty; DELETE removes a key"
        : `${JSON.stringify(text.slice(0, 60))} is no JSON; a text needs quotes`;
    throw new ClientError("MESH_E_INVALID_INPUT", hint);
  }
}
