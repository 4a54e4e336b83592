/**
 * Finds out which files use which. Packages import each other through index files, so a graph of plain imports would
 * make every file depend on whole packages. This graph follows each imported name to the file that declares it.
 */
import { posix } from "node:path";
import { parseSync } from "vite";

/**
 * One import or export that names another module. `names` maps each local name to the name that the other module
 * exports. `names` is undefined if the statement imports or re-exports the whole module.
 * @typedef {{ from: string, names: Map<string, string> | undefined }} Link
 * @typedef {{ imports: Link[], reexports: Link[], declared: Set<string> }} Module
 */

/**
 * Maps each file to the files that use it directly. Imports of types do not count, because they have no effect when a
 * test runs.
 * @param {ReadonlyMap<string, string>} sources The text of each source file, by its path.
 * @param {Readonly<Record<string, string>>} entries Maps each import name of a package to its source file.
 * @returns {Map<string, Set<string>>}
 */
export function usersOfFiles(sources, entries) {
  /** @type {Map<string, Module>} */
  const modules = new Map();
  for (const [file, text] of sources) {
    /** @param {string} specifier */
    const resolve = (specifier) => {
      if (!specifier.startsWith(".")) return entries[specifier];
      const path = posix.join(posix.dirname(file), specifier).replace(/^(packages\/[^/]+)\/dist\//, "$1/src/");
      return [".ts", ".tsx"].map((end) => path.replace(/\.js$/, end)).find((each) => sources.has(each)) ?? path;
    };
    modules.set(file, parse(file, text, resolve));
  }
  const users = new Map();
  for (const [file, { imports }] of modules) {
    for (const { from, names } of imports) {
      const used =
        names === undefined
          ? allBehind(modules, from)
          : [...names.values()].flatMap((name) => [from, ...pathTo(modules, from, name)]);
      for (const each of used) users.set(each, (users.get(each) ?? new Set()).add(file));
    }
  }
  return users;
}

/**
 * Returns the chain of re-exports for a name, from `file` to the file that declares the name. The list is empty if
 * `file` does not export the name.
 * @param {Map<string, Module>} modules @param {string} file @param {string} name
 * @returns {string[]}
 */
function pathTo(modules, file, name) {
  const { declared, reexports = [] } = modules.get(file) ?? {};
  if (declared?.has(name)) return [file];
  for (const { from, names } of reexports) {
    const there = names === undefined ? name : names.get(name);
    const rest = there === undefined ? [] : pathTo(modules, from, there);
    if (rest.length > 0) return [file, ...rest];
  }
  return [];
}

/**
 * Returns the file and all files whose exports it passes on.
 * @param {Map<string, Module>} modules @param {string} file
 */
function allBehind(modules, file) {
  const found = new Set([file]);
  for (const each of found) for (const { from } of modules.get(each)?.reexports ?? []) found.add(from);
  return found;
}

/** Matches a string literal with a relative file path, as passed to `import()`, `new URL()` or `new Worker()`. */
const RELATIVE_FILE = /["'`](\.\.?\/[\w./-]+\.\w+)["'`]/g;
const DYNAMIC_PACKAGE = /\bimport\("([^".][^"]*)"\)/g;

/**
 * @param {string} file @param {string} text @param {(specifier: string) => string | undefined} resolve
 * @returns {Module}
 */
function parse(file, text, resolve) {
  /** @type {Module} */
  const module = { imports: [], reexports: [], declared: new Set() };
  /** @param {Link[]} links @param {string} specifier @param {Link["names"]} names */
  const link = (links, specifier, names) => {
    const from = resolve(specifier);
    if (from !== undefined) links.push({ from, names });
  };
  // The parser lists the imports and exports itself. Reading its syntax tree would take many times as long.
  const { staticImports, staticExports } = parseSync(file, text).module;
  let code = text;
  /** Hides a static import from the search for paths below. @param {{ start: number, end: number }} statement */
  const blank = ({ start, end }) => {
    code = code.slice(0, start) + " ".repeat(end - start) + code.slice(end);
  };
  for (const statement of staticImports) {
    const { moduleRequest, entries } = statement;
    const values = entries.filter(({ isType }) => !isType);
    const isNamed = entries.length > 0 && values.every(({ importName }) => importName.kind === "Name");
    const names = new Map(values.map(({ localName, importName }) => [localName.value, importName.name]));
    link(module.imports, moduleRequest.value, isNamed ? names : undefined);
    blank(statement);
  }
  for (const { moduleRequest, importName, exportName, isType } of staticExports.flatMap(({ entries }) => entries)) {
    if (moduleRequest !== null) blank(moduleRequest);
    if (isType) continue;
    const names = importName.kind === "Name" ? new Map([[exportName.name, importName.name]]) : undefined;
    if (moduleRequest === null) module.declared.add(exportName.name);
    else link(module.reexports, moduleRequest.value, names);
  }
  for (const pattern of [RELATIVE_FILE, DYNAMIC_PACKAGE])
    for (const [, specifier] of code.matchAll(pattern)) link(module.imports, specifier, undefined);
  return module;
}
