/**
 * Generates requests from the console's OpenAPI document. `caseOf(seed, index)` always returns the same case, provided
 * that the list of node names is the same.
 */

import { Random } from "../../packages/protocol/dist/testing/index.js";
import { mutateBytes } from "./bytes.mjs";
import { ANSWER_TIMEOUT_MS } from "./console-session.mjs";
import { anyValue, brokenValue, fittingValue, hostileText } from "./values.mjs";

const METHODS = ["GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS"];
const CONTENT_TYPES = [
  "application/json",
  "application/json; charset=utf-16",
  "text/plain",
  "application/x-protobuf",
  "multipart/form-data",
  "",
];
const PATHS = [
  "/ /index.html /assets/../index.html /.well-known/x /favicon.ico /metrics/ /v1/logs /v1/traces/x",
  "/api /api/ /api//nodes /api/nodes/ /api/nodes/../cluster /API/nodes /api/nodes;x=y /api/traces/0 /api/chaos/start",
  "/api/%6eodes /api/nodes/% /api/nodes/%00 /api/nodes/%ff /api/nodes/%2e%2e%2f",
].flatMap((paths) => paths.split(" "));
/**
 * Matches the slow requests, which start, stop or freeze processes, or wait for other nodes. They would take up most of
 * a run, so the fuzzer sends fewer of them, and only two at a time (http.mjs). It usually disconnects before the
 * answer, which also tests how the console handles that.
 */
const SLOW = /^(POST \/api\/nodes|DELETE \/api\/nodes|POST \/api\/send|GET \/api\/(directory|convergence))/;
const SLOW_SHARE = 0.3;
const EARLY_DISCONNECT_MS = 3_000;
const NAMES = 16;

export class HttpCases {
  #contract;
  #token;
  /**
   * The names of current and former nodes, for use in generated requests. The list has a fixed length, `NAMES`, so that
   * the same random seed picks the same indexes in every run.
   */
  #names;

  constructor({ contract, token }) {
    this.#contract = contract;
    this.#token = token;
  }

  /**
   * Sets the node names that generated requests use: the names and ids of `nodes`, two incomplete names, and the name
   * of a node that does not exist.
   */
  setNames(nodes) {
    const names = [...nodes.flatMap(({ name, id }) => [name, id]), "mesh1.", "mesh1.broker.", "mesh9.none.aaaaaa"];
    this.#names = Array.from({ length: NAMES }, (_, i) => names[i % names.length]);
  }

  caseOf(seed, index) {
    const random = new Random(seed, index);
    const kind = random.weighted({ document: 75, path: 10, raw: 10, stream: 5 });
    if (kind === "raw") return { kind, index, ...this.#raw(random) };
    if (kind === "stream") return { kind, index, ...this.#stream(random) };
    const request = kind === "path" ? this.#pathOnly(random) : this.#ofDocument(random);
    return { kind, index, ...request, headers: { ...this.#headers(random), ...request.headers } };
  }

  #ofDocument(random) {
    let operation;
    let id;
    do {
      operation = random.pick(this.#contract.operations);
      id = `${operation.method} ${operation.path}`;
    } while (SLOW.test(id) && !random.chance(SLOW_SHARE));
    const slow = SLOW.test(id);
    const method = random.chance(0.95) ? operation.method : random.pick(METHODS);
    const path = operation.path.replace(/\{(\w+)\}/g, (_, name) => {
      const { schema } = operation.parameters.find((parameter) => parameter.name === name && parameter.in === "path");
      return encoded(random.chance(0.85) ? this.#fitting(random, schema) : hostileText(random));
    });
    const endless = operation.path === "/api/stream";
    const timeoutMs = endless
      ? random.intBetween(1, 1_500)
      : slow && random.chance(0.8)
        ? EARLY_DISCONNECT_MS
        : ANSWER_TIMEOUT_MS;
    return {
      id,
      slow,
      method,
      target: path + this.#query(random, operation),
      timeoutMs,
      ...this.#body(random, operation),
    };
  }

  #query(random, operation) {
    const parts = [];
    for (const { name, schema } of operation.parameters.filter((parameter) => parameter.in === "query")) {
      if (random.chance(0.5)) continue;
      const odd = () => (random.chance(0.5) ? hostileText(random) : JSON.stringify(anyValue(random)));
      const part = `${name}=${encoded(random.chance(0.75) ? this.#fitting(random, schema) : odd())}`;
      parts.push(...Array(random.chance(0.05) ? 3 : 1).fill(part));
    }
    if (random.chance(0.05)) parts.push(encoded(hostileText(random)));
    return parts.length === 0 ? "" : `?${parts.join("&")}`;
  }

  #body(random, operation) {
    const content = operation.requestBody?.content;
    if (content === undefined && random.chance(0.97)) return {};
    const schema = content?.["application/json"]?.schema ?? {};
    const { check } = this.#contract;
    const how = random.weighted({ fitting: 5, broken: 5, any: 1, garbage: 1, mutated: 1, empty: 0.5, large: 0.3 });
    const fitting = () => JSON.stringify(fittingValue(random, schema, check, this.#names));
    const body = {
      fitting,
      broken: () => JSON.stringify(brokenValue(random, schema, check, this.#names)),
      any: () => JSON.stringify(anyValue(random)),
      garbage: () => Buffer.from(random.bytes(random.length(2_000))),
      mutated: () => Buffer.from(mutateBytes(random, Buffer.from(fitting()))),
      empty: () => "",
      large: () => JSON.stringify({ data: "x".repeat(random.intBetween(60_000, 200_000)) }),
    }[how]();
    const type = random.chance(0.9) ? "application/json" : random.pick(CONTENT_TYPES);
    return { body, headers: type === "" ? {} : { "content-type": type } };
  }

  #pathOnly(random) {
    const base = random.chance(0.7) ? random.pick(PATHS) : `/api/${encoded(hostileText(random))}`;
    const target = random.chance(0.2) ? `${base}?${encoded(hostileText(random))}` : base;
    return {
      id: "paths",
      method: random.chance(0.7) ? "GET" : random.pick(METHODS),
      target,
      timeoutMs: ANSWER_TIMEOUT_MS,
    };
  }

  #stream(random) {
    const target = random.chance(0.5) ? "/api/stream" : "/api/stream?only=events";
    const lastEventId = random.pick(["", "x", "0-0", `${"a".repeat(12)}-1`, "a".repeat(500)]);
    const headers = { ...this.#own(), ...(random.chance(0.5) ? {} : { "last-event-id": lastEventId }) };
    return { id: "GET /api/stream", method: "GET", target, headers, timeoutMs: random.intBetween(1, 1_500) };
  }

  #headers(random) {
    const headers = random.chance(0.94)
      ? this.#own()
      : { authorization: random.pick(["Bearer", "Bearer x", "Basic eDp5", "Bearer  ", this.#token]) };
    if (random.chance(0.05))
      headers[random.pick(["origin", "sec-fetch-site", "host", "accept", "traceparent", "x-forwarded-for"])] =
        printable(hostileText(random));
    if (random.chance(0.02)) headers["x-long"] = "y".repeat(random.intBetween(1, 10_000));
    return headers;
  }

  #own() {
    return { authorization: `Bearer ${this.#token}` };
  }

  /**
   * Generates raw requests that no HTTP library would send. `sendRaw` replaces the placeholder `HOST` with the
   * console's address.
   */
  #raw(random) {
    const auth = `Host: HOST\r\nAuthorization: Bearer ${this.#token}\r\n`;
    const texts = [
      `GET /api/nodes HTTP/1.1\r\n${auth}\r\n`.repeat(random.intBetween(2, 5)),
      `GET /api/nodes HTTP/9.9\r\n${auth}\r\n`,
      `GET  /api/nodes HTTP/1.1\r\n${auth}\r\n`,
      `BREW /api/nodes HTTP/1.1\r\n${auth}\r\n`,
      `GET /api/${hostileText(random)} HTTP/1.1\r\n${auth}\r\n`,
      `GET http://other/api/nodes HTTP/1.1\r\n${auth}\r\n`,
      `GET * HTTP/1.1\r\n${auth}\r\n`,
      `GET /api/nodes HTTP/1.1\r\n\r\n`,
      `GET /api/nodes HTTP/1.0\r\n\r\n`,
      `GET /api/nodes HTTP/1.1\r\n${auth}${`X: ${"y".repeat(100)}\r\n`.repeat(random.intBetween(1, 300))}\r\n`,
      `POST /api/send HTTP/1.1\r\n${auth}Content-Type: application/json\r\nContent-Length: -1\r\n\r\n{}`,
      `POST /api/send HTTP/1.1\r\n${auth}Content-Type: application/json\r\nContent-Length: 5\r\nTransfer-Encoding: chunked\r\n\r\n{}`,
      `POST /api/send HTTP/1.1\r\n${auth}Content-Type: application/json\r\nTransfer-Encoding: chunked\r\n\r\nzz\r\n{}`,
      `POST /api/send HTTP/1.1\r\n${auth}Content-Type: application/json\r\nContent-Length: 100\r\n\r\n{"to":`,
      `POST /v1/traces HTTP/1.1\r\n${auth}Content-Type: application/x-protobuf\r\nExpect: 100-continue\r\nContent-Length: 3\r\n\r\nabc`,
      `POST /v1/traces HTTP/1.1\r\n${auth}Content-Type: application/x-protobuf\r\nExpect: nothing\r\nContent-Length: 3\r\n\r\nabc`,
      `GET /api/stream HTTP/1.1\r\n${auth}Upgrade: websocket\r\nConnection: Upgrade\r\n\r\n`,
    ];
    const text = Buffer.from(random.pick(texts), "utf8");
    const bytes = random.chance(0.3) ? mutateBytes(random, text) : text;
    return { id: "raw", text: Buffer.from(bytes), waitMs: random.intBetween(1, 300) };
  }

  #fitting(random, schema) {
    return String(fittingValue(random, schema, this.#contract.check, this.#names));
  }
}

/** `encodeURIComponent` throws on lone surrogates, so replace them first. */
const encoded = (text) => encodeURIComponent(text.toWellFormed());
const printable = (text) => text.replace(/[^ -~]/g, "?");
