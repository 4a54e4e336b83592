/** A part of a value is plain if its JSON consists of just its items or fields, and no replacer has to see it. */
import { Stream } from "node:stream";
import { isThenable } from "@meshwork/base";

export function isPlain(part: object): boolean {
  // A proxy can have `toJSON` although `in` denies it.
  if ("toJSON" in part || (part as { toJSON?: unknown }).toJSON !== undefined) return false;
  // The result of `JSON.rawJSON` is not an `Object`.
  if (!Array.isArray(part) && !(part instanceof Object && Object.prototype.toString.call(part) === "[object Object]"))
    return false;
  return !isThenable(part) && !isErrorLike(part) && !(part instanceof Stream);
}

/**
 * The body of `isPlain` for generated code, with the same reads in the same order. Each place of a shape gets its own
 * copy, because V8 removes most of these checks from a function that sees only a few kinds of objects.
 */
export const IS_PLAIN_SOURCE = `
  if ("toJSON" in part || part.toJSON !== undefined) return false;
  if (!Array.isArray(part) && !(part instanceof Object && Object.prototype.toString.call(part) === "[object Object]"))
    return false;
  if (typeof part.then === "function") return false;
  try {
    if (typeof part.stack === "string" && typeof part.message === "string" && typeof part.name === "string") return false;
  } catch {}
  return !(part instanceof Stream);`;

/** Unlike `instanceof`, this also recognises errors from other JavaScript contexts, such as `vm`. */
export function isErrorLike(thrown: unknown): thrown is Error {
  try {
    // The stack comes first, so that the getters `message` and `name` of other objects do not run.
    const error = thrown as Partial<Error>;
    return typeof error.stack === "string" && typeof error.message === "string" && typeof error.name === "string";
  } catch {
    return false;
  }
}
