/**
 * Builds everything that runs:
 * - libraries and declarations with `tsc -b`
 * - the bundles of packages/meshwork with esbuild (a bundled node process starts in a third of the time and needs half
 *   the memory)
 * - the scripts from which `mesh node` runs, and their code cache
 * - the dashboard with Vite
 * - the examples with tsc
 *
 * It also installs the repository's prebuilt native library at the path from which nodes load it.
 *
 * Each stage stores a stamp of its inputs (paths, sizes and times) under `out/build/`. A stage is skipped if its stamp
 * still matches and its outputs exist. `--force` ignores the stamps. `--programs` builds only the bundles and the
 * dashboard. Progress goes to standard error.
 */
import { spawn } from "node:child_process";
import { createHash } from "node:crypto";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, relative, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { placePrebuiltLibrary } from "./lib/native-library.mjs";
import { writeNodeScripts } from "./lib/node-scripts.mjs";
import { workspaceSources } from "./lib/workspace-sources.mjs";

const root = join(dirname(fileURLToPath(import.meta.url)), "..");
const stamps = join(root, "out", "build");
const force = process.argv.includes("--force");
const bundleDir = join(root, "packages", "meshwork", "dist");
const START_SCRIPT = join(bundleDir, "scripts", "start.js");
const CODE_CACHE = `${START_SCRIPT}.cache`;
const CACHE_WRITER = join(root, "scripts/lib/write-code-cache.mjs");
const TSC = join(root, "node_modules/typescript-native/bin/tsc");
/** The programs in the bundle, each with its source file. */
const ENTRIES = {
  index: "meshwork/src/index.ts",
  demo: "meshwork/src/demo.ts",
  chaos: "meshwork/src/chaos.ts",
  cli: "meshwork/src/main.ts",
  commands: "meshwork/src/commands.ts",
  "script-loader": "meshwork/src/script-loader.ts",
  "node-process": "testbed/src/node-process.ts",
  "inline-process": "testbed/src/inline-process.ts",
  "console-process": "testbed/src/console-process.ts",
  "test-process": "testbed/src/test-process.ts",
  "chaos-node": "testbed/src/chaos-node.ts",
  "watchdog-process": "supervisor/src/watchdog-process.ts",
  "chaos-agent": "chaos/src/cluster/agent-process.ts",
  "chaos-services": "chaos/src/cluster/services-process.ts",
  "chaos-switch": "chaos/src/lab/switch-process.ts",
};

/**
 * An expected failure of the build, for which only the error's message is printed. Any other error is a bug in this
 * script and is printed with its stack.
 */
class BuildError extends Error {}

const startedAt = performance.now();
try {
  mkdirSync(stamps, { recursive: true });
  await Promise.all([
    stage("bundle", bundleInputs, bundleOutputs, bundle),
    stage("page", pageInputs, () => [join(root, "packages/dashboard/dist/index.html")], page),
  ]);
  if (!process.argv.includes("--programs")) {
    await stage("types", typesInputs, typesOutputs, compile);
    await stage("examples", examplesInputs, examplesOutputs, examples);
  }
  const outdated = placePrebuiltLibrary();
  if (outdated !== undefined) note(outdated);
  await stage("cache", cacheInputs, () => [CODE_CACHE], codeCache);
  note(`built in ${seconds(startedAt)}`);
} catch (error) {
  process.stderr.write(`${error instanceof BuildError ? error.message : (error.stack ?? error)}\n`);
  process.exitCode = 1;
}

/**
 * Runs one build stage by calling `work`. The stage is skipped if its inputs are unchanged since its last run and all
 * its outputs exist. It is also skipped if it has no inputs.
 */
async function stage(name, inputs, outputs, work) {
  const stampPath = join(stamps, `${name}.stamp`);
  const before = inputs();
  if (before.length === 0) return;
  const fresh = !force && outputs().every((path) => existsSync(path)) && readStamp(stampPath) === stampOf(before);
  if (fresh) return;
  const began = performance.now();
  rmSync(stampPath, { force: true });
  await work();
  writeFileSync(stampPath, stampOf(inputs()));
  note(`${name.padEnd(9)} ${seconds(began)}`);
}

// The following functions form the build stage `types`, which runs the TypeScript compiler.

function projects() {
  return JSON.parse(readFileSync(join(root, "tsconfig.json"), "utf8")).references.map(({ path }) => join(root, path));
}

function typesInputs() {
  const sources = projects().flatMap((path) => [
    join(path, "tsconfig.json"),
    join(path, "package.json"),
    ...filesIn(join(path, "src"), (file) => /\.tsx?$/.test(file) && !file.endsWith(".test.ts")),
  ]);
  return [...sources, join(root, "tsconfig.json"), join(root, "tsconfig.base.json"), join(root, "package-lock.json")];
}

function typesOutputs() {
  return projects().map((path) => join(path, "dist", ".tsbuildinfo"));
}

async function compile() {
  await run("tsc -b", [TSC, "-b"]);
}

// The following functions form the build stage that bundles the package `meshwork` with esbuild.

/**
 * Returns the files whose change requires bundling again. These are the sources of the package `meshwork`, the build
 * scripts, and every file that esbuild read when it last bundled the package.
 */
function bundleInputs() {
  const listed = readStamp(join(stamps, "bundle.inputs"));
  const inputs = listed === undefined ? [] : JSON.parse(listed).map((path) => join(root, path));
  const tools = ["build.mjs", "lib/workspace-sources.mjs", "lib/node-scripts.mjs"].map((path) =>
    join(root, "scripts", path),
  );
  return [...filesIn(join(root, "packages/meshwork/src"), isSource), ...inputs, ...tools];
}

function bundleOutputs() {
  return [...[...Object.keys(ENTRIES), "client"].map((name) => join(bundleDir, `${name}.js`)), START_SCRIPT];
}

async function bundle() {
  const { build } = await import("esbuild");
  for (const file of filesIn(bundleDir, (path) => path.endsWith(".js"))) rmSync(file);
  const entryPoints = Object.fromEntries(
    Object.entries(ENTRIES).map(([name, path]) => [name, join(root, "packages", path)]),
  );
  const { metafile, errors } = await build({
    absWorkingDir: root,
    entryPoints,
    outdir: bundleDir,
    chunkNames: "chunks/[name]-[hash]",
    plugins: [workspaceSources],
    bundle: true,
    splitting: true,
    format: "esm",
    platform: "node",
    target: "node20.19",
    mainFields: ["module", "main"],
    external: ["@number0/iroh"],
    minifySyntax: true,
    // V8 keeps the text of each loaded file in memory, so whitespace and comments would cost each node a megabyte.
    minifyWhitespace: true,
    // Node.js prints the source line of an uncaught error, which would otherwise be 200 kB long.
    lineLimit: 120,
    legalComments: "none",
    banner: {
      // Define require(), which some CommonJS dependencies call to load built-in modules of Node.js. createRequire
      // comes from getBuiltinModule, because webpack would remove an imported createRequire when a user bundles this
      // package.
      js: 'const require=process.getBuiltinModule("module").createRequire((import.meta.dirname??__dirname)+"/");',
    },
    metafile: true,
    logLevel: "silent",
  }).catch((error) => ({ errors: error.errors ?? [{ text: String(error) }] }));
  if (errors.length > 0) {
    const lines = errors.map(({ text, location }) => (location ? `${location.file}:${location.line}: ${text}` : text));
    throw new BuildError(`esbuild failed:\n  ${lines.slice(0, 20).join("\n  ")}`);
  }
  markComputedImports(metafile);
  writeNodeScripts(root, metafile);
  // The client for pages is one file that shares no code with the programs.
  const client = await build({
    absWorkingDir: root,
    entryPoints: ["packages/meshwork/src/client.ts"],
    outdir: bundleDir,
    bundle: true,
    format: "esm",
    target: "es2022",
    minify: true,
    lineLimit: 120,
    metafile: true,
  });
  Object.assign(metafile.outputs, client.metafile.outputs);
  const inputs = Object.keys(metafile.inputs).filter((path) => !path.includes(":") && existsSync(join(root, path)));
  writeFileSync(join(stamps, "bundle.inputs"), JSON.stringify(inputs));
  writeFileSync(join(stamps, "bundle.meta.json"), JSON.stringify(metafile));
}

/**
 * A node imports its commands from a computed path. A program that bundles meshwork must leave that import alone, which
 * its bundler learns from a comment. esbuild drops that comment together with the whitespace.
 */
function markComputedImports({ outputs }) {
  const [file] = Object.entries(outputs).find(([, { inputs }]) => "packages/cli/src/control/start-node.ts" in inputs);
  const code = readFileSync(join(root, file), "utf8");
  const marked = code.replace(/\bimport\((?=\s*\w+\s*\))/g, "import(/* webpackIgnore: true */ /* @vite-ignore */");
  if (marked === code) throw new BuildError(`${file} has no import with a computed path`);
  writeFileSync(join(root, file), marked);
}

// The following functions form the build stage for the code cache, which fits only the Node.js that runs the build.

function cacheInputs() {
  return [START_SCRIPT, CACHE_WRITER, process.execPath];
}

async function codeCache() {
  rmSync(CODE_CACHE, { force: true });
  const directory = mkdtempSync(join(tmpdir(), "meshwork-"));
  // The node must see neither the user's settings and nodes, nor V8's flags in NODE_OPTIONS.
  const env = {
    HOME: directory,
    USERPROFILE: directory,
    TMPDIR: directory,
    MESH_CONFIG: "off",
    LD_LIBRARY_PATH: process.env.LD_LIBRARY_PATH,
  };
  try {
    await run("writing the code cache", [CACHE_WRITER, CODE_CACHE], directory, env);
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

// The following functions form the build stage for the console's web page.

function pageInputs() {
  const dashboard = join(root, "packages/dashboard");
  if (!existsSync(join(dashboard, "index.html"))) return [];
  return [
    ...filesIn(
      dashboard,
      (path) => !path.includes("/dist/") && !path.includes("/node_modules/") && !path.endsWith(".test.ts"),
    ),
    join(root, "package-lock.json"),
  ];
}

async function page() {
  await run(
    "vite build",
    [join(root, "node_modules/vite/bin/vite.js"), "build", "--logLevel", "warn"],
    "packages/dashboard",
  );
}

// The following functions form the build stage for the examples.

function exampleDirs() {
  return readdirSync(join(root, "examples"), { withFileTypes: true })
    .filter((entry) => entry.isDirectory() && existsSync(join(root, "examples", entry.name, "main.ts")))
    .map((entry) => join(root, "examples", entry.name));
}

function examplesInputs() {
  const mains = exampleDirs().map((path) => join(path, "main.ts"));
  return mains.length === 0
    ? []
    : [
        ...mains,
        join(root, "examples/tsconfig.json"),
        join(bundleDir, "index.d.ts"),
        join(root, "packages/cli/dist/demo/index.d.ts"),
      ];
}

function examplesOutputs() {
  return exampleDirs().map((path) => join(path, "dist", "main.js"));
}

/** One compiler run checks all examples. Each example is then built into its own `dist` directory. */
async function examples() {
  await run("tsc -p examples", [TSC, "-p", "examples"]);
  const { transform } = await import("esbuild");
  for (const path of exampleDirs()) {
    const { code } = await transform(readFileSync(join(path, "main.ts"), "utf8"), {
      loader: "ts",
      target: "node20.19",
    });
    mkdirSync(join(path, "dist"), { recursive: true });
    writeFileSync(join(path, "dist", "main.js"), code);
  }
}

// The following functions are helpers for all build stages.

function isSource(path) {
  return path.endsWith(".ts") && !path.endsWith(".test.ts");
}

function filesIn(directory, accept) {
  if (!existsSync(directory)) return [];
  const found = [];
  for (const entry of readdirSync(directory, { withFileTypes: true })) {
    const path = join(directory, entry.name);
    if (entry.isDirectory()) {
      if (entry.name !== "node_modules" && entry.name !== ".git") found.push(...filesIn(path, accept));
    } else if (accept(path)) found.push(path);
  }
  return found.sort();
}

function stampOf(paths) {
  const hash = createHash("sha256");
  for (const path of [...new Set(paths)].sort()) {
    const { size, mtimeMs } = statSync(path, { throwIfNoEntry: false }) ?? { size: -1, mtimeMs: 0 };
    hash.update(`${relative(root, path)} ${size} ${mtimeMs}\n`);
  }
  return hash.digest("hex");
}

function readStamp(path) {
  return existsSync(path) ? readFileSync(path, "utf8") : undefined;
}

/** Runs a Node.js script, and prints its output only if the script fails. */
function run(label, args, directory = ".", env = process.env) {
  const cwd = resolve(root, directory);
  const environment = { ...env };
  delete environment.NODE_ENV;
  delete environment.FORCE_COLOR;
  environment.NO_COLOR = "1";
  return new Promise((resolve, reject) => {
    const child = spawn(process.execPath, args, {
      cwd,
      env: environment,
      stdio: ["ignore", "pipe", "pipe"],
    });
    let output = "";
    const keep = (chunk) => {
      output = (output + chunk).slice(-16_384);
    };
    child.stdout.on("data", keep);
    child.stderr.on("data", keep);
    child.on("error", reject);
    child.on("close", (code) => {
      if (code === 0) resolve();
      else reject(new BuildError(`${output.trimEnd()}\n${label} failed with exit code ${code}`));
    });
  });
}

function note(text) {
  process.stderr.write(`  ${text}\n`);
}

function seconds(since) {
  return `${((performance.now() - since) / 1000).toFixed(1)} s`;
}
