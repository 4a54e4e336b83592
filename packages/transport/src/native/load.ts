/**
 * Finds the native library. It uses the file named in MESH_IROH_BINDING, or else the library that comes with meshwork,
 * or else the package for this platform. An unusable file, such as a library of another version, is skipped with one
 * line on standard error.
 */
import { existsSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { isWholeElf } from "./elf.js";
import { INTERFACE_VERSION, type NativeModule } from "./interface.js";
import { libcOf } from "./libc.js";

const LIBRARIES = join("packages", "iroh-native", "dist");
/** The directory of this file, or of the program's bundle if the code is bundled. */
const HERE = import.meta.dirname ?? __dirname;

/** These error codes mean that the package or file does not exist, or that the package lacks the library. */
const MISSING = new Set<unknown>(["MODULE_NOT_FOUND", "ERR_PACKAGE_PATH_NOT_EXPORTED"]);

export type Found = { readonly module: NativeModule } | { readonly failure: string | undefined };

let found: Found | undefined;

/**
 * Loads the native library, and caches the result for the life of the process. If the library's file exists but cannot
 * be used, the result's `failure` says why.
 */
export function findNativeModule(): Found {
  found ??= firstUsable(candidates(), loadLibrary);
  return found;
}

/**
 * Reads the environment variable MESH_IROH_BINDING, which selects the build of iroh. Its value is `native` for
 * meshwork's own build, `npm` for iroh's npm package, or the path of a native library.
 */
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
  // No parent directory has the library, which happens if this code was bundled into a program outside the meshwork
  // package. Let Node.js find the library by package name instead.
  return [`meshwork/native/${platform}`, `meshwork-iroh-${platform}`];
}

/**
 * Like `existsSync`, but returns false instead of throwing if the permission model of Node.js forbids access to the
 * path.
 */
function isReadable(path: string): boolean {
  try {
    return existsSync(path);
  } catch {
    return false;
  }
}

/**
 * Loads the native library from a file or package. If there is no such file or package, it throws MODULE_NOT_FOUND or
 * ERR_PACKAGE_PATH_NOT_EXPORTED.
 */
export function loadLibrary(name: string): unknown {
  // Get `createRequire` at run time, because webpack removes an imported `createRequire`.
  const require = process.getBuiltinModule("node:module").createRequire(join(HERE, "any.js"));
  const file = require.resolve(name);
  // Check the file first, because the system's loader kills the process if a library is truncated.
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
