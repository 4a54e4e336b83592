/**
 * Rewrites the modules of the bundle as the scripts from which `mesh node` runs. Each module becomes one function, which
 * packages/meshwork/src/script-loader.ts calls. `start.js` holds the modules of a usual start, and each other module
 * gets a script of its own.
 *
 * The patterns here understand only what esbuild writes. The build fails if they find other imports than esbuild lists.
 * An import copies its value once, so no module may assign to an exported variable later.
 */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { isBuiltin } from "node:module";
import { join, posix } from "node:path";

const DIST = "packages/meshwork/dist";
const [MAIN, COMMANDS] = [`${DIST}/cli.js`, `${DIST}/commands.js`];
/** A usual start imports these sources on demand. */
const STARTED = ["packages/cli/src/node-command/run.ts", "packages/clients/src/index.ts"];
const STATIC_IMPORT =
  /\bimport\b\s*(?:([\w$]+)\s*,?\s*)??(?:\*\s*as\s+([\w$]+)|\{([\w$,\s]*)\})?\s*(?:from\s*)?"([^"]+)";/g;
const DYNAMIC_IMPORT = /(?<![.\w$])import\(\s*(?:"([^"]+)"|(?=\/\* webpackIgnore))/g;
const EXPORTS = /\bexport\s*\{([\w$,\s]*)\};\s*$/;

const nameOf = (file) => posix.relative(DIST, file);

/**
 * @param {string} root The root of the repository.
 * @param {import("esbuild").Metafile} metafile
 */
export function writeNodeScripts(root, { outputs }) {
  const read = (file) => readFileSync(join(root, file), "utf8");
  const entryOf = (source) => Object.keys(outputs).find((file) => outputs[file].entryPoint === source);
  const functionOf = (file) => asFunction(file, read(file), outputs[file].imports);
  const started = reached(outputs, [MAIN, COMMANDS, ...STARTED.map(entryOf)], ["import-statement"]);
  const directory = join(root, DIST, "scripts");
  mkdirSync(directory, { recursive: true });
  const write = (name, code) => writeFileSync(join(directory, name), `"use strict";(${asAscii(code)})\n`);
  for (const file of reached(outputs, started, ["import-statement", "dynamic-import"]))
    if (!started.has(file) && !needsSimulator(outputs, file)) write(posix.basename(file), functionOf(file));
  // The parentheses make V8 compile a function at once. Without a cache, it would otherwise parse the function twice.
  const modules = [...started].map((file) => `"${nameOf(file)}":(${functionOf(file)})`);
  write("start.js", `{commands:${JSON.stringify(read(COMMANDS))},\nmodules:{${modules.join(",\n")}}}`);
}

/** Returns the files and all files that they reach through these kinds of imports. */
function reached(outputs, files, kinds) {
  const found = new Set(files);
  for (const file of found)
    for (const { path, kind, external } of outputs[file].imports)
      if (!external && kinds.includes(kind)) found.add(path);
  return found;
}

/** The simulator has a top-level `await`, which these functions cannot hold. It never runs inside `mesh node`. */
function needsSimulator(outputs, file) {
  return [...reached(outputs, [file], ["import-statement"])].some((each) =>
    Object.keys(outputs[each].inputs).some((source) => source.startsWith("packages/simulator/")),
  );
}

function asFunction(file, code, imports) {
  const unseen = imports.filter(({ kind }) => kind !== "require-call").map(({ path }) => path);
  const listed = new Set(unseen);
  const resolve = (specifier) => {
    const path = specifier.startsWith(".") ? posix.join(posix.dirname(file), specifier) : specifier;
    if (!listed.has(path)) return undefined;
    if (unseen.includes(path)) unseen.splice(unseen.indexOf(path), 1);
    else if (path === specifier) throw new Error(`${file} has a string that looks like an import of ${path}`);
    return path === specifier ? path : nameOf(path);
  };
  const head = [];
  const body = code
    // The first line defines `require`, which the loader provides here.
    .slice(code.indexOf("\n"))
    .replace(STATIC_IMPORT, (statement, standard, namespace, names, specifier) => {
      const name = resolve(specifier);
      if (name === undefined) return statement;
      const value = isBuiltin(name) ? `require("${name}")` : `$loader.load("${name}")`;
      const targets = [standard, namespace, names && `{${names.replace(/\s+as\s+/g, ":")}}`].filter(Boolean);
      head.push(targets.length === 0 ? value : `const ${targets.map((target) => `${target}=${value}`)}`);
      return ";";
    })
    .replace(DYNAMIC_IMPORT, (call, specifier) => {
      if (specifier === undefined) return "$loader.importCommands(";
      const name = resolve(specifier.replaceAll("\\\n", ""));
      if (name === undefined) return call;
      return `$loader.${name.startsWith("chunks/") ? "importOwn" : "importExternal"}("${name}"`;
    })
    .replace(/\bimport\.meta\b/g, `$loader.metaOf("${nameOf(file)}")`)
    .replace(EXPORTS, (_, names) => asReturn(names))
    .replace(/\bexport default ([\w$]+\(\s*\));\s*$/, "return{default:$1}");
  if (unseen.length > 0) throw new Error(`${file} imports ${unseen.join(", ")} in an unknown way`);
  return `${file === MAIN ? "async " : ""}function($loader,require){${head.join(";\n")};${body}}`;
}

function asReturn(names) {
  // If CommonJS code requires a module, esbuild assigns that module's exports only in a function `init_NAME`.
  const calls = (names.match(/\binit_[\w$]+/g) ?? []).map((name) => `${name}();`);
  return `${calls.join("")}return{${names.replace(/([\w$]+)\s+as\s+([\w$]+)/g, "$2:$1")}}`;
}

/** Escapes the characters that esbuild leaves in regular expressions, so that V8 needs one byte for each character. */
const asAscii = (code) =>
  code.replace(/[\u0080-\uffff]/g, (letter) => `\\u${letter.charCodeAt(0).toString(16).padStart(4, "0")}`);
