/**
 * Checks the tokens that decide what a client of the console may do. The owner's token allows all requests. The other
 * two tokens allow only reading or only sending telemetry. Tokens are compared in constant time.
 */
import { createHash, timingSafeEqual } from "node:crypto";
import type { IncomingMessage } from "node:http";
import { ConsoleError } from "../schemas/errors.js";

export interface ConsoleTokens {
  /** This token allows everything. Every token must have at least 16 characters and no spaces. */
  readonly token: string;
  /** This token allows only reading. */
  readonly readToken?: string | undefined;
  /** Nodes use this token, which allows only sending telemetry. */
  readonly telemetryToken?: string | undefined;
}

export type Access = "act" | "read" | "send";

const REASONS = { read: "it only reads", send: "it only sends telemetry" } as const;

const readers = new WeakSet<IncomingMessage>();

/** Whether the request was authenticated with the read-only token. */
export function mayOnlyRead(request: IncomingMessage | undefined): boolean {
  return request !== undefined && readers.has(request);
}

/** Returns a function that checks a request's token, and throws MESH_E_UNAUTHORIZED or MESH_E_FORBIDDEN. */
export function tokenCheck({ token, readToken, telemetryToken }: ConsoleTokens) {
  const tokens = [
    { access: "act", token },
    { access: "read", token: readToken },
    { access: "send", token: telemetryToken },
  ] as const;
  // Compare digests instead of the tokens, because `timingSafeEqual` needs inputs of equal length. Digests also hide
  // the length of the token.
  const known = tokens.flatMap(({ access, token }) => (token === undefined ? [] : [{ access, digest: digest(token) }]));
  return (request: IncomingMessage, needed: Access): void => {
    const given = digest(/^Bearer ([!-~]{1,512})$/i.exec(request.headers.authorization ?? "")?.[1] ?? "");
    const access = known.find((each) => timingSafeEqual(given, each.digest))?.access;
    if (access === undefined) throw new ConsoleError("MESH_E_UNAUTHORIZED");
    if (access !== "act" && access !== needed) throw new ConsoleError("MESH_E_FORBIDDEN", REASONS[access]);
    if (access === "read") readers.add(request);
  };
}

function digest(text: string): Buffer {
  return createHash("sha256").update(text).digest();
}
