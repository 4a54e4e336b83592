/**
 * Finds the native library: the file in MESH_IROH_BINDING, the one that comes with meshwork, otherwise the package for this platform. A file that
 * does not fit, for example one of another version, causes one line on standard error and is left out.
 */
import { existsSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { interpreterOf, isWholeElf } from "./elf.js";
import { INTERFACE_VERSION, type NativeModule } from "./interface.js";

const LIBRARIES = join("packages", "iroh-native", "dist");
/** Beside this file, or beside the program's bundle. */
const HERE = import.meta.dirname ?? __dirname;

/** No such package or file, or a package without the library. */
const MISSING = new Set<unknown>(["MODULE_NOT_FOUND", "ERR_PACKAGE_PATH_NOT_EXPORTED"]);

export type Found = { readonly module: NativeModule } | { readonly failure: string | undefined };

let found: Found | undefined;

/** The answer is the same for the whole life of the process. `failure`: why a file that exists cannot be used. */
export function findNativeModule(): Found {
  found ??= firstUsable(candidates(), loadLibrary);
  return found;
}

/** MESH_IROH_BINDING is `native`, `npm` or the path of a native library. */
export function bindingSetting(): { readonly name: string; readonly file?: string } | undefined {
  const setting = process.env.MESH_IROH_BINDING?.trim() || undefined;
  if (setting === undefined) return undefined;
  return setting.endsWith(".node") ? { name: "native", file: resolve(setting) } : { name: setting };
}

function candidates(): string[] {
  const file = bindingSetting()?.file;
  if (file !== undefined) return [file];
  const platform = `${process.platform}-${process.arch}${process.platform === "linux" ? `-${libcOf(process.execPath)}` : ""}`;
  const library = join(LIBRARIES, `${platform}.node`);
  for (let directory = HERE; directory !== dirname(directory); directory = dirname(directory)) {
    if (isReadable(join(directory, library))) return [join(directory, library), `meshwork-iroh-${platform}`];
  }
  // A bundle of a program is outside of the package.
  return [`meshwork/native/${platform}`, `meshwork-iroh-${platform}`];
}

/** The C library that a Linux executable needs: the interpreter that starts it belongs to that library. */
export function libcOf(executable: string): "gnu" | "musl" {
  try {
    return interpreterOf(executable).includes("/ld-musl-") ? "musl" : "gnu";
  } catch {
    // Node's permission model can forbid it.
    return "gnu";
  }
}

/** Node's permission model can forbid a look outside the program's own directory, and `existsSync` then throws. */
function isReadable(path: string): boolean {
  try {
    return existsSync(path);
  } catch {
    return false;
  }
}

/** Throws an error with a code in `MISSING` if there is no such file or package. */
export function loadLibrary(name: string): unknown {
  // webpack replaces an imported `createRequire` by nothing.
  const require = process.getBuiltinModule("node:module").createRequire(join(HERE, "any.js"));
  const file = require.resolve(name);
  // The system's loader kills the process if the end of a library is missing.
  if (process.platform === "linux" && !isWholeElf(file)) throw new Error("the file is incomplete");
  return require(file);
}

export function firstUsable(names: readonly string[], load: (name: string) => unknown): Found {
  let failure: string | undefined;
  for (const name of names) {
    try {
      return { module: checked(load(name)) };
    } catch (error) {
      if (MISSING.has((error as { code?: unknown }).code)) continue;
      failure = `${name}: ${
        String((error as Error).message)
          .replace(`${name}: `, "")
          .split("\n")[0]
      }`;
      process.stderr.write(`meshwork: cannot use the native library ${failure}\n`);
    }
  }
  return { failure };
}

function checked(module: unknown): NativeModule {
  const { INTERFACE_VERSION: version, Native } = (module ?? {}) as Partial<NativeModule>;
  if (typeof Native !== "function") throw new Error("it is another library");
  if (version !== INTERFACE_VERSION) throw new Error("it was built for another version of meshwork");
  return module as NativeModule;
}
