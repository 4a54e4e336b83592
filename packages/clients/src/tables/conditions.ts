/** Evaluates the headers If-Match and If-None-Match (RFC 9110, section 13). */
import type { IncomingHttpHeaders } from "node:http";
import { ClientError } from "../errors.js";

const TAG = /(W\/)?"[^"]*"|\*/g;

/**
 * Throws MESH_E_CHANGED if the request's If-Match header does not match the key's current ETag, `tag`. `tag` is
 * undefined if the key has no value.
 */
export function checkIfMatch({ "if-match": given }: IncomingHttpHeaders, key: string, tag: string | undefined): void {
  if (given === undefined) return;
  const tags: readonly string[] = given.match(TAG) ?? [];
  if (tag !== undefined && (tags.includes("*") || tags.includes(tag))) return;
  // If the client has sent the weak form of the ETag (`W/…`), say so in the error. Proxies add that prefix when they
  // compress a response.
  throw changed(tags.includes(`W/${tag}`) ? `${key} has not, but If-Match takes no weak tag; leave out W/` : key, tag);
}

/** Whether the If-None-Match header matches the key's current ETag. */
export function isNamed({ "if-none-match": given = "" }: IncomingHttpHeaders, tag: string | undefined): boolean {
  return tag !== undefined && (given.match(TAG) ?? []).some((each) => ["*", tag, `W/${tag}`].includes(each));
}

export const changed = (detail: string, tag: string | undefined): ClientError =>
  new ClientError("MESH_E_CHANGED", detail, tag === undefined ? {} : { etag: tag });
