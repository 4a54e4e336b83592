/**
 * Lets bundlers read the TypeScript sources of this repository's packages, so that a fresh checkout can start without
 * waiting for the compiler. Where a package exports `dist/NAME.js`, the bundler reads `src/NAME.ts`.
 */
import { existsSync, readFileSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";

const packages = join(dirname(fileURLToPath(import.meta.url)), "..", "..", "packages");
/**
 * Matches the source files of the packages that implement the `mesh` commands. `withDirectImports` rewrites the imports
 * of these files only. Rewriting the other packages too would double the number of files that a node loads.
 */
const OF_COMMANDS = /[\\/]packages[\\/](meshwork|cli|testbed|postgres|parquet|nats|chaos)[\\/]src[\\/].*\.ts$/;

/** @param {string} specifier such as `@meshwork/node/parts` */
export function sourceOf(specifier) {
  const [, name = "", path = ""] = /^@meshwork\/([^/]+)(\/.*)?$/.exec(specifier) ?? [];
  const directory = join(packages, name);
  const { exports } = JSON.parse(readFileSync(join(directory, "package.json"), "utf8"));
  return join(directory, exports[`.${path}`].default.replace("./dist/", "src/").replace(/\.js$/, ".ts"));
}

/** An esbuild plugin that resolves workspace packages to their sources. */
export const workspaceSources = {
  name: "workspace-sources",
  setup(build) {
    build.onResolve({ filter: /^@meshwork\// }, ({ path }) => ({ path: sourceOf(path), sideEffects: false }));
    build.onLoad({ filter: OF_COMMANDS }, async ({ path }) => ({
      contents: withDirectImports(await readFile(path, "utf8")),
      loader: "ts",
    }));
  },
};

const LIST = /^(import|export) \{([^}]*)\} from "([^"]+)";/gm;

/**
 * Rewrites imports so that each value comes from the file that defines it, and not from its package's index. When
 * splitting chunks, esbuild treats an import of an index as an import of the whole package. Every command would then
 * load all the code for running a node.
 */
const withDirectImports = (text) =>
  text.replace(LIST, (statement, keyword, list, from) => {
    if (keyword === "export" || !from.startsWith("@meshwork/")) return statement;
    const index = sourceOf(from);
    const imports = namesIn(list).map(({ name, as }) => {
      const origin = originOf(index, name) ?? { file: index, name };
      return `import { ${origin.name} as ${as} } from ${JSON.stringify(origin.file)};`;
    });
    return imports.join(" ") + "\n".repeat(statement.split("\n").length - 1);
  });

/** Parses the names in an import or export list, and leaves out types. */
const namesIn = (list) =>
  list
    .split(",")
    .map((entry) => entry.trim())
    .filter((entry) => entry !== "" && !entry.startsWith("type "))
    .map((entry) => entry.split(" as "))
    .map(([name, as = name]) => ({ name, as }));

/**
 * Follows the export `name` of `file` to its definition. Returns the defining file and the name that the value has in
 * that file. Returns undefined if the export is a type.
 */
function originOf(file, name) {
  const text = textOf(file);
  if (new RegExp(`^export (async )?(function\\*?|const|let|class|abstract class|enum) ${name}\\b`, "m").test(text))
    return { file, name };
  for (const [, keyword, list, from] of text.matchAll(LIST)) {
    const found = keyword === "export" ? namesIn(list).find(({ as }) => as === name) : undefined;
    if (found !== undefined) return originOf(pathOf(file, from), found.name);
  }
  for (const [, from] of text.matchAll(/^export \* from "([^"]+)";/gm)) {
    const origin = originOf(pathOf(file, from), name);
    if (origin !== undefined) return origin;
  }
  return undefined;
}

const texts = new Map();
function textOf(file) {
  if (!texts.has(file)) texts.set(file, existsSync(file) ? readFileSync(file, "utf8") : "");
  return texts.get(file);
}

const pathOf = (file, specifier) =>
  specifier.startsWith(".") ? join(dirname(file), specifier).replace(/\.js$/, ".ts") : sourceOf(specifier);
