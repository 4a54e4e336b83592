/**
 * Decides who sends a request, and whether that person may. A request carries one of the three shared tokens from
 * `console.json`, or a token of one person (people.ts). Shared tokens are compared in constant time.
 */
import { timingSafeEqual } from "node:crypto";
import type { IncomingMessage } from "node:http";
import type { Person } from "../schemas/api-types.js";
import { ConsoleError } from "../schemas/errors.js";
import { type Credential, digestOf, type People, SHARED_NAMES } from "./people.js";

export interface ConsoleTokens {
  /** This token allows everything. Every token must have at least 16 characters and no spaces. */
  readonly token: string;
  /** This token allows only reading. */
  readonly readToken?: string | undefined;
  /** Nodes use this token, which allows only sending telemetry. */
  readonly telemetryToken?: string | undefined;
}

/** What a request needs. `log out` ends only the caller's own login, so a viewer may do it too. */
export type Need = "act" | "read" | "send" | "log out";

export interface Caller {
  readonly person: Person;
  /** This field is undefined for a shared token. */
  readonly credential?: Credential;
}

const OWNER: Caller = { person: { name: SHARED_NAMES.token, role: "operator", via: "shared" } };
const READER: Caller = { person: { name: SHARED_NAMES.readToken, role: "viewer", via: "shared" } };
const NODES = "nodes";

const callers = new WeakMap<IncomingMessage, Caller>();

/** Returns the caller of the request that a route of the API handles. Throws MESH_E_UNAUTHORIZED if it has none. */
export function callerOf({ env }: { readonly env: unknown }): Caller {
  const caller = callers.get((env as { readonly incoming: IncomingMessage }).incoming);
  if (caller === undefined) throw new ConsoleError("MESH_E_UNAUTHORIZED");
  return caller;
}

/** Whether the caller has the main token from `console.json`. */
export const isOwner = (caller: Caller): boolean => caller === OWNER;

/** Whether the request comes from a viewer. */
export function mayOnlyRead(request: IncomingMessage | undefined): boolean {
  return request !== undefined && callers.get(request)?.person.role === "viewer";
}

/**
 * Returns a function that checks a request's token, and throws MESH_E_UNAUTHORIZED or MESH_E_FORBIDDEN. That function
 * returns the credential if the token belongs to one person.
 */
export function tokenCheck({ token, readToken, telemetryToken }: ConsoleTokens, people: People) {
  const tokens = [
    [OWNER, token],
    [READER, readToken],
    [NODES, telemetryToken],
  ] as const;
  // Compare digests instead of the tokens, because `timingSafeEqual` needs inputs of equal length. Digests also hide
  // the length of the token.
  const shared = tokens.flatMap(([caller, text]) => (text === undefined ? [] : [{ caller, digest: bytesOf(text) }]));
  const identify = (given: string): Caller | typeof NODES => {
    const digest = bytesOf(given);
    const found = shared.find((each) => timingSafeEqual(digest, each.digest));
    if (found !== undefined) return found.caller;
    const credential = people.find(given);
    if (credential === undefined) throw new ConsoleError("MESH_E_UNAUTHORIZED");
    return { person: credential.person, credential };
  };
  return (request: IncomingMessage, need: Need): Credential | undefined => {
    const caller = identify(/^Bearer ([!-~]{1,512})$/i.exec(request.headers.authorization ?? "")?.[1] ?? "");
    const refusal = refusalOf(caller, need);
    if (refusal !== undefined) throw new ConsoleError("MESH_E_FORBIDDEN", refusal);
    if (caller === NODES) return undefined;
    callers.set(request, caller);
    return caller.credential;
  };
}

function refusalOf(caller: Caller | typeof NODES, need: Need): string | undefined {
  if (caller === NODES) return need === "send" ? undefined : "it only sends telemetry";
  const { role, via } = caller.person;
  if (role === "viewer") return need === "read" || (need === "log out" && via === "oidc") ? undefined : "it only reads";
  return need === "send" && !isOwner(caller) ? "a person's token sends no telemetry" : undefined;
}

const bytesOf = (token: string): Buffer => Buffer.from(digestOf(token));
