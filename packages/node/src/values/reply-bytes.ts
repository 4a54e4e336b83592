/** Turns what a handler returns into the body of its reply. */
import { kindOf, toBody, toBytes } from "@meshwork/events/values";
import type { OutgoingReply } from "../api/types.js";

const EMPTY = new Uint8Array(0);
/** Matches the kinds of objects that short handlers return by accident, as in `() => map.set(key, value)`. */
const RETURNED_BY_ACCIDENT = /^\[object (Object|(Async)?Function|(Weak)?(Map|Set))\]$/;

/**
 * Encodes a handler's return value, which is `{ body }` or the body itself. An object without fields, such as a Map,
 * was probably returned by accident and becomes an empty reply. For any other value that cannot be encoded as JSON
 * without loss, the result is a string that describes the problem, as with `toBody`.
 */
export function replyBytes(returned: unknown): Uint8Array | string {
  const itself = toBytes(returned);
  if (itself !== undefined || typeof returned === "symbol") return itself ?? toBody(returned);
  const reply = returned as OutgoingReply;
  if ("body" in reply) return toBody(reply.body);
  // Dates and URLs have no own fields, but do have a JSON form.
  const isEmpty = Object.keys(reply).length === 0 && !("toJSON" in reply);
  return isEmpty && RETURNED_BY_ACCIDENT.test(kindOf(reply)) ? EMPTY : toBody(returned);
}
