/**
 * Runs `mesh node` from `dist/scripts`, where scripts/lib/node-scripts.mjs has written each module of the bundle as a
 * function. Unlike modules, scripts can use a code cache in every supported version of Node.js.
 *
 * All code of the process comes through one loader, so the node, its parts and its commands share each module.
 */
import type { Script } from "node:vm";
import { cacheOf, compileCached } from "./code-cache.js";

const { existsSync, readFileSync } = process.getBuiltinModule("node:fs");
const { createRequire } = process.getBuiltinModule("node:module");
const { basename, dirname, join } = process.getBuiltinModule("node:path");
const { runInThisContext } = process.getBuiltinModule("node:vm");

/** Evaluates a module, and returns its exports. */
type ModuleFunction = (loader: ScriptLoader, require: NodeJS.Require) => unknown;

interface StartScript {
  /** The source of `commands.js`. It names its imports by their hashes, so it identifies the whole build. */
  readonly commands: string;
  readonly modules: Readonly<Record<string, ModuleFunction>>;
}

const SCRIPTS = join(import.meta.dirname, "scripts");
const START = join(SCRIPTS, "start.js");

/** Modules are named by their paths in `dist`. The scripts call the public methods in place of `import`. */
export class ScriptLoader {
  // The cache stores the script's name, so an absolute path would be that of the machine that has built it.
  readonly #script: Script = compileCached(START, "meshwork/dist/scripts/start.js");
  readonly #start: StartScript = this.#script.runInThisContext();
  readonly #require = createRequire(import.meta.url);
  /** The exports of the evaluated modules. The bundle's files limit its size, and it lasts as long as the process. */
  readonly #exports = new Map<string, unknown>();

  /** Runs the command line of this process. */
  async run(): Promise<void> {
    await this.load("cli.js");
  }

  /** Returns the code cache for what has run so far. */
  createCache(): Buffer {
    return cacheOf(START, this.#script);
  }

  load(name: string): unknown {
    if (!this.#exports.has(name)) {
      const evaluate = this.#start.modules[name] ?? readModule(name);
      this.#exports.set(name, evaluate(this, this.#require));
    }
    return this.#exports.get(name);
  }

  /** Like `import()`, it lets the importing module finish before it evaluates the imported module. */
  importOwn(name: string): Promise<unknown> {
    return Promise.resolve().then(() => this.load(name));
  }

  importExternal(specifier: string): Promise<unknown> {
    return import(specifier);
  }

  /** Imports `commands.js`. After an upgrade, that file belongs to another build, which brings its own modules. */
  async importCommands(url: string): Promise<unknown> {
    return readFileSync(new URL(url), "utf8") === this.#start.commands ? this.load("commands.js") : import(url);
  }

  metaOf(name: string): Pick<ImportMeta, "url" | "dirname" | "filename"> {
    const filename = join(import.meta.dirname, name);
    return { url: new URL(name, import.meta.url).href, dirname: dirname(filename), filename };
  }
}

function readModule(name: string): ModuleFunction {
  const filename = join(SCRIPTS, basename(name));
  // Callers recognise by this code of `import()` that an upgrade has removed the file.
  if (!existsSync(filename))
    throw Object.assign(new Error(`Cannot find module '${filename}'`), { code: "ERR_MODULE_NOT_FOUND" });
  return runInThisContext(readFileSync(filename, "utf8"), { filename });
}
