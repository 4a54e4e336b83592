/** Turns what a handler returns into the body of its reply. */
import { kindOf, toBody, toBytes } from "@meshwork/events/values";
import type { OutgoingReply } from "../api/types.js";

const EMPTY = new Uint8Array(0);
/** Matches the kinds of objects that short handlers return by accident, as in `() => map.set(key, value)`. */
const RETURNED_BY_ACCIDENT = /^\[object (Object|(Async)?Function|(Weak)?(Map|Set))\]$/;

/**
 * Encodes a handler's return value, which is `{ body }` or the body itself. An object without fields, such as a Map,
 * was probably returned by accident and becomes an empty reply. If any other value cannot be encoded as JSON without
 * loss, this function returns an error message instead of bytes.
 */
export function replyBytes(returned: unknown): Uint8Array | string {
  const itself = toBytes(returned);
  if (itself !== undefined || typeof returned === "symbol") return itself ?? toBody(returned);
  const reply = returned as OutgoingReply;
  if ("body" in reply) return toBody(reply.body);
  // An object with `toJSON`, such as a Date or a URL, does not count as empty, even though it has no fields of its own.
  const isEmpty = Object.keys(reply).length === 0 && !("toJSON" in reply);
  return isEmpty && RETURNED_BY_ACCIDENT.test(kindOf(reply)) ? EMPTY : toBody(returned);
}
