/** Access to V8's garbage collector. */
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

export type Collect = (options?: { readonly type: "minor" | "major"; readonly execution?: "async" }) => Promise<void>;

let found: Collect | undefined;

/**
 * Returns V8's `gc` function. That function exists only in JavaScript contexts that are created while the flag
 * `--expose-gc` is set. If the program has not set that flag, this code sets it temporarily.
 */
export function findCollector(): Collect {
  found ??= (runInNewContext("globalThis.gc") as Collect | undefined) ?? exposeCollector();
  return found;
}

function exposeCollector(): Collect {
  setFlagsFromString("--expose-gc");
  try {
    return runInNewContext("gc") as Collect;
  } catch {
    return async () => {};
  } finally {
    setFlagsFromString("--no-expose-gc");
  }
}
