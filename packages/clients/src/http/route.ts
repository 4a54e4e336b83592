/**
 * Defines routes, and matches requests to them. The OpenAPI document (openapi.ts) is generated from the same routes.
 */

import type { IncomingMessage, ServerResponse } from "node:http";
import type { Share } from "@meshwork/base";
import type { Client } from "../access/clients-file.js";
import { ClientError } from "../errors.js";

export interface Exchange {
  readonly request: IncomingMessage;
  readonly response: ServerResponse;
  readonly client: Client;
  /**
   * The client's share, to which this request's resources are charged. These resources are released when the response
   * has been sent, or when the connection ends.
   */
  readonly share: Share;
  /**
   * Returns a share of the node's resources that the client's request can use until the route handler returns. Use this
   * share for work that continues after the client has disconnected.
   */
  readonly untilDone: () => Share;
  /**
   * A route that writes its response in parts calls this after each part. The bytes that the client has not read yet
   * then count against the client's memory limit.
   */
  readonly onWritten: () => void;
  /** The values of the placeholders in the route's path. */
  readonly params: Readonly<Record<string, string>>;
  readonly query: URLSearchParams;
  /**
   * Reads the request's body. Check the client's rights first. The body's memory is charged to the client until the
   * route handler returns.
   */
  readonly body: (maxBytes?: number) => Promise<Buffer>;
}

export interface Parameter {
  readonly about: string;
  readonly type?: "integer" | "boolean";
}

export interface Route {
  readonly method: "GET" | "POST" | "PUT" | "DELETE";
  /** The path template, such as `/topics/{topic}`. A final `{key}` matches the rest of the path, including slashes. */
  readonly path: string;
  /** The name that this route's function gets in client code that is generated from the OpenAPI document. */
  readonly name: string;
  readonly about: string;
  readonly query?: Readonly<Record<string, Parameter>>;
  readonly headers?: Readonly<Record<string, string>>;
  /**
   * The description of the request's body in the OpenAPI document. That document declares each body as JSON, so
   * generated clients send JSON.
   */
  readonly takes?: string;
  /** Maps each status to its meaning, and to the media type and schema of the response's body. */
  readonly answers: Readonly<Record<number, readonly [about: string, type?: string, schema?: object]>>;
  /** Maps each header that a successful answer can have to its description. */
  readonly answerHeaders?: Readonly<Record<string, string>>;
  /** The answer with status 200 can also have these media types. */
  readonly otherTypes?: readonly string[];
  readonly run: (exchange: Exchange) => Promise<void>;
}

/** The path parameters that keep their case. Topics, types and operations are converted to lower case. */
const AS_WRITTEN = ["key", "reader", "consumer"];

interface Matcher {
  readonly pattern: RegExp;
  readonly names: readonly string[];
  readonly byMethod: Map<string, Route>;
}

export class Router {
  readonly #matchers: readonly Matcher[];

  constructor(routes: readonly Route[]) {
    const byPath = new Map<string, Map<string, Route>>();
    for (const route of routes) byPath.set(route.path, (byPath.get(route.path) ?? new Map()).set(route.method, route));
    this.#matchers = [...byPath].map(([path, byMethod]) => ({
      pattern: new RegExp(`^${path.replace(/\{key\}$/, "(.+)").replaceAll(/\{\w+\}/g, "([^/]+)")}$`),
      names: [...path.matchAll(/\{(\w+)\}/g)].map(([, name = ""]) => name),
      byMethod,
    }));
  }

  /** Throws MESH_E_NO_SUCH_ENDPOINT, MESH_E_METHOD or MESH_E_INVALID_INPUT. */
  find(method: string, path: string): { readonly route: Route; readonly params: Readonly<Record<string, string>> } {
    for (const { pattern, names, byMethod } of this.#matchers) {
      const found = pattern.exec(path);
      if (found === null) continue;
      const route = byMethod.get(method === "HEAD" ? "GET" : method);
      if (route === undefined) {
        const allow = [...byMethod.keys(), ...(byMethod.has("GET") ? ["HEAD"] : [])].join(", ");
        throw new ClientError("MESH_E_METHOD", `${method} ${path}`, { allow });
      }
      const inPath = (name: string, text: string) => (AS_WRITTEN.includes(name) ? text : text.toLowerCase());
      const params = names.map((name, at) => [name, inPath(name, decoded(found[at + 1]!))]);
      return { route, params: Object.fromEntries(params) };
    }
    throw new ClientError("MESH_E_NO_SUCH_ENDPOINT", path.slice(0, 200));
  }
}

/**
 * Throws MESH_E_INVALID_INPUT for an unknown query parameter. If a misspelt `expires` were ignored, the event would
 * never expire.
 */
export function checkQuery({ query = {} }: Route, given: URLSearchParams): void {
  for (const name of given.keys()) {
    if (Object.hasOwn(query, name) || name === "access_token") continue;
    const known = Object.keys(query).join(", ") || "none";
    throw new ClientError(
      "MESH_E_INVALID_INPUT",
      `the address has ${JSON.stringify(name.slice(0, 50))}; known are ${known}`,
    );
  }
}

function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    throw new ClientError("MESH_E_INVALID_INPUT", `${text.slice(0, 100)} in the path is not encoded as UTF-8`);
  }
}
