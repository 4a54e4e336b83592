/** Access to V8's garbage collector. */
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

export type Collect = (options?: { readonly type: "minor" | "major"; readonly execution?: "async" }) => Promise<void>;

let found: Collect | undefined;

/** Node has this function only with the flag `--expose-gc`, which applies to contexts that are created afterwards. The program may have set it. */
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
