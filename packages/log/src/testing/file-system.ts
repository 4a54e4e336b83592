import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";

/**
 * Replaces functions of `node:fs` for all modules of this process. A test runner's module mock does not suffice,
 * because it does not reach the compiled code of other packages. Returns a function that restores the originals.
 */
export function replaceFileFunctions(make: (real: typeof fs) => Partial<Record<keyof typeof fs, unknown>>): () => void {
  const real = { ...fs };
  const replacements = make(real);
  const use = (functions: object) => {
    for (const name of Object.keys(replacements)) Reflect.set(fs, name, Reflect.get(functions, name));
    syncBuiltinESMExports();
  };
  use(replacements);
  return () => use(real);
}
