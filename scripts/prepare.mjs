/**
 * Builds the package for `npm pack` and for an installation from git. After the ordinary build, it bundles the types of
 * each entry point into one file, and collects the licences of the bundled packages. npm runs this script as `prepare`.
 */
import { spawnSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { NATIVE_LICENSES } from "./lib/native-library.mjs";

const root = join(dirname(fileURLToPath(import.meta.url)), "..");
const source = join(root, "packages/meshwork");
const types = join(source, "dist/types");

// Skip the build under `npx`. The first `npx mesh` in a clone also runs this script, although `npm start` has already
// built what the command needs.
const { npm_command: command, npm_lifecycle_event: event } = process.env;
if (!(command === "exec" && event === "prepare")) await prepare();

async function prepare() {
  if (!existsSync(join(root, "node_modules/rollup-plugin-dts"))) {
    process.stderr.write(
      "meshwork is built from source here, which needs its development dependencies: npm install --include=dev\n",
    );
    process.exit(1);
  }
  const { status } = spawnSync(process.execPath, [join(root, "scripts/build.mjs")], { stdio: "inherit" });
  if (status !== 0) process.exit(1);
  await bundleTypes();
  writeFileSync(join(source, "dist/licenses.md"), `${licenseTexts()}\n${readFileSync(NATIVE_LICENSES, "utf8")}`);
}

/**
 * Bundles the type declarations. Those of workspace packages and dependencies are inlined, because these packages are
 * not installed with meshwork.
 */
async function bundleTypes() {
  const [{ rollup }, { dts }] = await Promise.all([import("rollup"), import("rollup-plugin-dts")]);
  rmSync(types, { recursive: true, force: true });
  const bundle = await rollup({
    input: {
      index: join(source, "dist/index.d.ts"),
      client: join(source, "dist/client.d.ts"),
      demo: join(source, "dist/demo.d.ts"),
      chaos: join(source, "dist/chaos.d.ts"),
    },
    external: /^node:/,
    plugins: [dts({ respectExternal: true, tsconfig: join(source, "tsconfig.json") }), valuesThatExist()],
  });
  // The type declarations need two `/// <reference>` lines. The first provides the types for `await using`, which
  // TypeScript's default libraries lack before ES2026. The second provides the types of Node.js, which meshwork's byte
  // streams use. The client gets neither line, because a web page must not see the globals of Node.js.
  const references = `/// <reference lib="esnext.disposable" />\n/// <reference types="node" />`;
  const banner = ({ name }) => (name === "client" ? "" : references);
  await bundle.write({ dir: types, chunkFileNames: "shared-[hash].d.ts", banner });
  await bundle.close();
}

/**
 * Returns a Rollup plugin that makes the exports of the type declarations match those of the built JavaScript.
 * rollup-plugin-dts declares classes and constants as values even if a module exports only their types. Without the
 * returned plugin, importing such a class would compile, but fail at run time.
 */
function valuesThatExist() {
  const { outputs } = JSON.parse(readFileSync(join(root, "out/build/bundle.meta.json"), "utf8"));
  return {
    name: "values-that-exist",
    renderChunk(code, { isEntry, name }) {
      if (!isEntry) return null;
      const { exports } = outputs[`packages/meshwork/dist/${name}.js`];
      const exists = (entry) => exports.includes(entry.split(" as ").at(-1));
      return code.replace(/^export \{ (.+) \}( from .+)?;$/gm, (_, list, from = "") => {
        const entries = list.split(", ");
        const values = entries.filter(exists);
        const types = entries.filter((entry) => !exists(entry));
        const statements = [`export { ${values.join(", ")} }${from};`, `export type { ${types.join(", ")} }${from};`];
        return statements.filter((_, at) => [values, types][at].length > 0).join("\n");
      });
    },
  };
}

/**
 * Returns the licence texts of the bundled packages. Vite writes the licences for the console's page into a separate
 * `licenses.md`.
 */
function licenseTexts() {
  const { inputs } = JSON.parse(readFileSync(join(root, "out/build/bundle.meta.json"), "utf8"));
  const found = Object.keys(inputs).map((path) => /^.*node_modules\/(?:@[^/]+\/)?[^/]+(?=\/)/.exec(path)?.[0]);
  const directories = [...new Set(found.filter((path) => path !== undefined))].sort();
  return `# Licences of bundled packages\n\n${directories.map((path) => licenseOf(join(root, path))).join("\n")}`;
}

function licenseOf(directory) {
  const { name, version, license } = JSON.parse(readFileSync(join(directory, "package.json"), "utf8"));
  const file = readdirSync(directory).find((entry) => /^licen[cs]e/i.test(entry));
  const text = file === undefined ? "" : `\n${readFileSync(join(directory, file), "utf8").trim()}\n`;
  return `## ${name} ${version} (${license})\n${text}`;
}
