type Container = Record<string | number, unknown>;

/**
 * Returns a deep copy of a value that `JSON.parse` has returned. For such values this is several times as fast as
 * `structuredClone`. It does not recurse, because a writer can nest a value more deeply than the stack allows.
 */
export function copyJson<T>(value: T): T {
  if (!isContainer(value)) return value;
  const root = shallowCopy(value);
  const unfinished = [root];
  for (let copy = unfinished.pop(); copy !== undefined; copy = unfinished.pop()) {
    for (const key of Array.isArray(copy) ? copy.keys() : Object.keys(copy)) {
      const child = copy[key];
      if (!isContainer(child)) continue;
      const childCopy = shallowCopy(child);
      copy[key] = childCopy;
      unfinished.push(childCopy);
    }
  }
  return root as T;
}

const isContainer = (value: unknown): value is Container => typeof value === "object" && value !== null;

/** Spreading keeps a key named `__proto__` as an ordinary property. */
const shallowCopy = (value: Container): Container =>
  Array.isArray(value) ? (value.slice() as unknown as Container) : { ...value };
