/** Building blocks of the endpoint definitions: answers, bodies and error codes. */

import { AsyncLocalStorage } from "node:async_hooks";
import { createRoute, z } from "@hono/zod-openapi";
import { type Misread, readQuantity, readQueryMoment } from "@meshwork/base";

function json<T extends z.ZodType>(schema: T, description: string) {
  return { description, content: { "application/json": { schema } } };
}

const endpointOf =
  <const Method extends "get" | "post" | "delete", const Status extends 200 | 201>(method: Method, status: Status) =>
  /** `answer` describes the response. `more` holds the request, the errors and the endpoint's description. */
  <const Path extends string, T extends z.ZodType, More extends object = object>(
    path: Path,
    schema: T,
    answer: string,
    more?: More,
  ) => {
    const responses = { [status]: json(schema, answer) } as { [Key in Status]: ReturnType<typeof json<T>> };
    return createRoute({ method, path, responses, ...(more as More) });
  };

export const get = endpointOf("get", 200);
export const post = endpointOf("post", 200);
/** Defines a POST endpoint that creates a resource and responds with status 201. */
export const create = endpointOf("post", 201);
export const del = endpointOf("delete", 200);

/**
 * The field in which a route's definition lists its error codes. The route's error responses in the OpenAPI document
 * are generated from this list.
 */
export const ERROR_CODES = "x-error-codes";
/**
 * In a route's list of error codes, this wildcard stands for any further code from a node or from the supervisor. These
 * codes cannot all be listed. The API returns such errors with status 409.
 */
export const ANY_CONFLICT = "*";

/** Declares the errors of a route, besides those that every request can get. */
export function fails(...codes: readonly string[]): { readonly [ERROR_CODES]: readonly string[] } {
  return { [ERROR_CODES]: codes };
}

/** The error codes of routes that work only if the console was started with chaos enabled. */
export const CHAOS_ACCESS_CODES = ["MESH_E_NO_CHAOS", "MESH_E_READ_ONLY"] as const;

/**
 * Marks a parameter as required. The OpenAPI document would otherwise list a coerced number as optional, because
 * coercion accepts any input.
 */
export const REQUIRED = { param: { required: true } } as const;

/** Lets a numeric parameter also take the words that `read` understands. A plain number keeps its meaning. */
function orWords<T extends z.ZodType>(number: T, read: (text: string) => number | Misread) {
  return z.preprocess((given, context) => {
    if (typeof given !== "string" || !Number.isNaN(Number(given))) return given;
    const value = read(given);
    if (typeof value !== "number") context.addIssue({ code: "custom", message: `it must be ${value.wanted}` });
    return value;
  }, number);
}

/** A parameter in milliseconds that also takes a span such as `2h`. */
export const spanParam = <T extends z.ZodType>(ms: T) => orWords(ms, (text) => readQuantity("ms", text));

/** Holds the mesh's time at which the current request has arrived. All consoles of a process share the schemas. */
export const REQUEST_TIME = new AsyncLocalStorage<number>();

/**
 * A parameter in Unix milliseconds that also takes a moment such as `2026-12-22`. With `isFixed`, it refuses a moment
 * that depends on the present. With `isEnd`, a day means its last millisecond.
 */
export const momentParam = <T extends z.ZodType>(ms: T, { isFixed = false, isEnd = false } = {}) =>
  orWords(ms, (text) => {
    const moment = readQueryMoment(text, { nowMs: isFixed ? undefined : REQUEST_TIME.getStore(), isEnd });
    return "wanted" in moment ? moment : moment.atMs;
  });

export const idParams = z.object({
  id: z.coerce.number().int().min(0).max(Number.MAX_SAFE_INTEGER).openapi(REQUIRED),
});

/** The error codes of routes that name a node. */
export const NODE_NAME_CODES = ["MESH_E_UNKNOWN_NAME", "MESH_E_AMBIGUOUS_NAME"] as const;
/** The error codes of routes that call another node over the mesh. */
export const REMOTE_CALL_CODES = [
  ...NODE_NAME_CODES,
  "MESH_E_TIMEOUT",
  "MESH_E_UNREACHABLE",
  "MESH_E_OVERLOADED",
  "MESH_E_CLOSED",
  "MESH_E_REFUSED",
  "MESH_E_HANDLER_FAILED",
  "MESH_E_NO_SUCH_OPERATION",
  "MESH_E_BODY_TOO_LARGE",
  "MESH_E_PROTOCOL",
  "MESH_E_CANCELLED",
] as const;
/** The error codes of routes that need the supervisor. */
export const SUPERVISOR_CODES = [
  "MESH_E_NO_LAUNCHER",
  "MESH_E_NO_SUPERVISOR",
  "MESH_E_SUPERVISOR_CLOSED",
  "MESH_E_LINK_BUSY",
  "MESH_E_LINK_TIMEOUT",
  "MESH_E_NO_SUCH_CALL",
  "MESH_E_BAD_REQUEST",
] as const;

export function body<T extends z.ZodType>(schema: T) {
  return { required: true, content: { "application/json": { schema } } };
}
