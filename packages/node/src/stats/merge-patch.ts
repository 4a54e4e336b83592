/**
 * Creates and applies JSON merge patches (RFC 7396), which describe how one object differs from another. In a patch, an
 * absent key means no change, null removes the key, and an array replaces the whole old array. The functions do not
 * modify their arguments. A patch cannot set a value to null, which is acceptable because a node's statistics contain
 * no nulls.
 */
import { isDeepStrictEqual } from "node:util";

export type JsonObject = { readonly [key: string]: unknown };

/** Returns a patch that turns `before` into `after`. The patch is `{}` if they are equal. */
export function createMergePatch(before: JsonObject, after: JsonObject): JsonObject {
  const changed: [string, unknown][] = [];
  for (const [key, value] of Object.entries(after)) {
    const old = own(before, key);
    if (value === undefined || value === old) continue;
    if (isObject(value) && isObject(old)) {
      const inner = createMergePatch(old, value);
      if (Object.keys(inner).length > 0) changed.push([key, inner]);
    } else if (!isDeepStrictEqual(value, old)) changed.push([key, value]);
  }
  for (const [key, old] of Object.entries(before))
    if (old !== undefined && own(after, key) === undefined) changed.push([key, null]);
  return Object.fromEntries(changed);
}

/**
 * Returns a patched copy of `target`. The copy is built with `Object.fromEntries`, which treats `__proto__` like any
 * other key.
 */
export function applyMergePatch(target: JsonObject, patch: JsonObject): JsonObject {
  const merged = new Map(Object.entries(target));
  for (const [key, value] of Object.entries(patch)) {
    const old = merged.get(key);
    if (value === null) merged.delete(key);
    else merged.set(key, isObject(value) ? applyMergePatch(isObject(old) ? old : {}, value) : value);
  }
  return Object.fromEntries(merged);
}

export function isObject(value: unknown): value is JsonObject {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** Ignores inherited properties such as `__proto__`. */
const own = (object: JsonObject, key: string) => (Object.hasOwn(object, key) ? object[key] : undefined);
