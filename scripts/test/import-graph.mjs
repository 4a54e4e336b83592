/**
 * Finds out which files use which. Packages import each other through index files, so a graph of plain imports would
 * make every file depend on whole packages. This graph follows each imported name to the file that declares it.
 */
import { posix } from "node:path";
import ts from "typescript";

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
  for (const statement of ts.createSourceFile(file, text, ts.ScriptTarget.Latest).statements) {
    if (ts.isImportDeclaration(statement)) {
      const { isTypeOnly, name, namedBindings } = statement.importClause ?? {};
      if (!isTypeOnly) link(module.imports, statement.moduleSpecifier.text, name ? undefined : namesOf(namedBindings));
    } else if (ts.isExportDeclaration(statement) && statement.moduleSpecifier !== undefined) {
      if (!statement.isTypeOnly)
        link(module.reexports, statement.moduleSpecifier.text, namesOf(statement.exportClause));
    } else {
      for (const name of declaredBy(statement)) module.declared.add(name);
      const code = text.slice(statement.pos, statement.end);
      for (const pattern of [RELATIVE_FILE, DYNAMIC_PACKAGE])
        for (const [, specifier] of code.matchAll(pattern)) link(module.imports, specifier, undefined);
    }
  }
  return module;
}

/** @returns {Link["names"]} */
function namesOf(bindings) {
  const values = bindings?.elements?.filter(({ isTypeOnly }) => !isTypeOnly);
  return values && new Map(values.map(({ name, propertyName = name }) => [name.text, propertyName.text]));
}

/** Returns the names that a statement exports. @returns {string[]} */
function declaredBy(statement) {
  if (ts.isExportDeclaration(statement)) return [...(namesOf(statement.exportClause)?.keys() ?? [])];
  if (!statement.modifiers?.some(({ kind }) => kind === ts.SyntaxKind.ExportKeyword)) return [];
  const declarations = statement.declarationList?.declarations ?? [statement];
  return declarations.flatMap(({ name }) => name?.elements?.map((each) => each.name?.text) ?? name?.text ?? []);
}
