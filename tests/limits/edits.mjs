/** Applies the edits that remove a limit, in memory. scripts/test-limits.mjs passes them in MESH_TEST_REMOVAL. */
import { readFileSync, writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";

const ROOT = new URL("../../", import.meta.url);
const removal = JSON.parse(process.env.MESH_TEST_REMOVAL ?? '{ "edits": [] }');

/** Returns a source file's text after its edits. Throws unless the `from` of each edit occurs exactly once. */
export function editedSource(file, edits) {
  let text = readFileSync(new URL(file, ROOT), "utf8");
  for (const { from, to } of edits.filter((edit) => edit.in === file)) {
    const parts = text.split(from);
    if (parts.length !== 2) throw new Error(`${JSON.stringify(from)} occurs ${parts.length - 1} times in ${file}`);
    text = parts.join(to);
  }
  return text;
}

/** Returns the edited text of the source file at an absolute path, or undefined if the file has no edits. */
export function loadEdited(path) {
  const edit = removal.edits.find((each) => fileURLToPath(new URL(each.in, ROOT)) === path);
  if (edit === undefined) return undefined;
  writeFileSync(removal.loaded, "");
  return editedSource(edit.in, removal.edits);
}

/** This module hook of Node.js replaces a built file by its edited source. */
export async function load(url, context, nextLoad) {
  const source = url.replace(/(\/packages\/[^/]+)\/dist\/(.*)\.js$/, "$1/src/$2.ts");
  const text = source === url ? undefined : loadEdited(fileURLToPath(source));
  if (text === undefined) return nextLoad(url, context);
  const { transform } = await import("esbuild");
  const { code } = await transform(text, { loader: "ts", target: "es2022" });
  return { format: "module", source: code, shortCircuit: true };
}
