/**
 * `npm run test:install` installs the package into empty folders, once from its tarball and once from this repository's
 * git URL. It then tests `import`, `require`, the types, the `mesh` command and the console's web page.
 */
import { execFile, spawn } from "node:child_process";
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
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { basename, dirname, join, resolve } from "node:path";
import { createInterface } from "node:readline";
import { pathToFileURL } from "node:url";
import { promisify } from "node:util";
import { build } from "esbuild";
import { compareExports } from "./lib/declared-values.mjs";
import { NATIVE_LIBRARY } from "./lib/native-library.mjs";
import { buildPage, checkServedClient } from "./lib/page-project.mjs";
import { publishedManifest } from "./lib/published-manifest.mjs";
import { parseReportFlags, Report } from "./lib/report.mjs";
import { nodeBinary, OTHER_NODES } from "./lib/suites.mjs";

const run = promisify(execFile);
const root = resolve(import.meta.dirname, "..");
const tsc = join(root, "node_modules/typescript/bin/tsc");

const PROGRAM = `
const broker = await startNode({ mesh: "m", type: "broker", dataDir: "a" });
broker.handle("greet", (request) => ({ body: "hello, " + request.from.name }));
const gateway = await startNode({ mesh: "m", type: "gateway", dataDir: "b", seeds: [broker.seed] });
for await (const change of gateway.directory.changes()) if (change.kind === "joined" && change.entry.id === broker.id) break;
const reply = await gateway.request(broker.name, "greet", "", { timeoutMs: 30_000 });
if (reply.text() !== "hello, " + gateway.name) throw new Error(reply.text());
await Promise.all([gateway.close(), broker.close()]);
`;
const FILES = {
  "esm.mjs": `import { startNode } from "meshwork";${PROGRAM}`,
  "commonjs.cjs": `const { startNode } = require("meshwork");(async () => {${PROGRAM}})();`,
  "typed.mts": `import { MeshError, startNode } from "meshwork";\nimport { lab } from "meshwork/chaos";\nimport { behave } from "meshwork/demo";
export const used = [MeshError, lab, behave];${PROGRAM}`,
};
/** The bundlers to test, each with the settings from docs/reference/platforms.md. */
const BUNDLERS = {
  esbuild: (entry, outfile) =>
    build({
      entryPoints: [entry],
      outfile,
      bundle: true,
      platform: "node",
      external: ["@number0/iroh"],
      logLevel: "silent",
    }),
  webpack: async (entry, outfile) => {
    const webpack = await installedWebpack();
    const stats = await promisify(webpack)({
      mode: "production",
      target: "node",
      entry,
      output: { path: dirname(outfile), filename: basename(outfile) },
      externals: { "@number0/iroh/index.js": "commonjs @number0/iroh/index.js" },
    });
    if (stats.hasErrors()) throw new Error(stats.toString("errors-only"));
  },
};
const COMPILERS = { nodenext: "nodenext", bundler: "preserve" };

const flags = parseReportFlags(process.argv.slice(2));
const report = new Report("install", flags);
const scratch = mkdtempSync(join(tmpdir(), "meshwork-install-"));
// Start the git installation first, because npm takes long to build the package after cloning. The tarball is tested
// meanwhile.
const cloned = install("git", `git+${pathToFileURL(root)}`);
try {
  const { stdout } = await run(process.execPath, ["scripts/pack.mjs", "--npm-only"], { cwd: root });
  // Force the nodes to use the native library. Otherwise, if the installed package lacked that library, they would
  // silently fall back to iroh's npm package.
  if (existsSync(NATIVE_LIBRARY)) process.env.MESH_IROH_BINDING = "native";
  const unpacked = await install("tarball", join(root, stdout.split(" ")[0]));
  if (unpacked !== undefined) await checkAll("tarball", unpacked);
  const built = await cloned;
  if (built !== undefined) {
    // If the git installation has the same files as the tarball, the full checks need not be repeated. Only check that
    // the installed package starts.
    const isSame = unpacked !== undefined && digestOf(unpacked) === digestOf(built);
    report.log(
      `git: ${isSame ? "the same files as in the tarball" : "other files than in the tarball; trying them all"}`,
    );
    if (isSame) await checkStart("git", built);
    else await checkAll("git", built);
  }
} finally {
  await cloned;
  rmSync(scratch, { recursive: true, force: true });
}
process.exitCode = report.finish();

/** Returns the folder in which the package is installed, or undefined if npm failed. */
async function install(name, source) {
  const directory = join(scratch, name);
  mkdirSync(directory);
  writeFileSync(join(directory, "package.json"), '{ "private": true }');
  for (const [file, text] of Object.entries(FILES)) writeFileSync(join(directory, file), text);
  const startedMs = performance.now();
  const installed = await attempt(`${name}: npm install`, () =>
    run("npm", ["install", "--no-audit", "--no-fund", source], { cwd: directory }),
  );
  if (!installed) return undefined;
  const seconds = ((performance.now() - startedMs) / 1_000).toFixed(0);
  report.log(`${name}: installed in ${seconds} s, ${(bytesIn(join(directory, "node_modules")) / 1e6).toFixed(0)} MB`);
  return directory;
}

/**
 * Returns a digest of the installed package, used to compare an install from git with an install from the tarball. It
 * leaves out native libraries, because the tarball also contains libraries for other platforms. Of `package.json`, it
 * covers only the fields that are published in the tarball.
 */
function digestOf(directory) {
  const installed = join(directory, "node_modules/meshwork");
  const hash = createHash("sha256");
  for (const path of readdirSync(installed, { recursive: true }).sort()) {
    const file = join(installed, path);
    if (!statSync(file).isFile() || file.endsWith(".node")) continue;
    const content = path === "package.json" ? JSON.stringify(publishedManifest(file)) : readFileSync(file);
    hash.update(`${path}\0${content.length}\0`).update(content);
  }
  return hash.digest("hex");
}

async function checkStart(name, directory) {
  await attempt(`${name}: esm.mjs on Node ${process.version}`, () =>
    run(process.execPath, ["esm.mjs"], { cwd: directory }),
  );
  await attempt(`${name}: npx mesh up with its page`, () => checkCluster(directory));
}

async function checkAll(name, directory) {
  await checkStart(name, directory);
  await attempt(`${name}: commonjs.cjs on Node ${process.version}`, () =>
    run(process.execPath, ["commonjs.cjs"], { cwd: directory }),
  );
  for (const version of OTHER_NODES.filter((each) => existsSync(nodeBinary(each)))) {
    for (const file of ["esm.mjs", "commonjs.cjs"])
      await attempt(`${name}: ${file} on Node v${version}`, () => run(nodeBinary(version), [file], { cwd: directory }));
  }
  for (const [bundler, bundle] of Object.entries(BUNDLERS)) {
    await attempt(`${name}: bundled to CommonJS by ${bundler}`, async () => {
      await bundle(join(directory, "commonjs.cjs"), join(directory, `${bundler}.cjs`));
      await run(process.execPath, [`${bundler}.cjs`], { cwd: directory });
    });
  }
  for (const [resolution, module] of Object.entries(COMPILERS)) {
    const options = [
      "--noEmit",
      "--strict",
      "--target",
      "es2022",
      "--module",
      module,
      "--moduleResolution",
      resolution,
    ];
    await attempt(`${name}: types with ${resolution}`, () =>
      run(process.execPath, [tsc, ...options, "typed.mts"], { cwd: directory }),
    );
  }
  await attempt(`${name}: a page with the client builds under strict TypeScript and Vite`, () => buildPage(directory));
  await attempt(`${name}: a node serves the client`, () => checkServedClient(directory));
  await attempt(`${name}: mesh manual finds its pages`, () =>
    run("npx", ["--no-install", "mesh", "manual", "configuration"], { cwd: directory }),
  );
  // `--check` loads the code of each target, including `pg`, without connecting to it.
  await attempt(`${name}: the sink loads`, () =>
    run("npx", ["--no-install", "mesh", "node", "--check", "--mesh", "m", "--type", "sink"], {
      cwd: directory,
      env: {
        ...process.env,
        MESH_SINK: "sales,sales=https://erp.invalid/hook,sales=parquet:sales,sales=nats://nats.invalid/SALES",
        MESH_SINK_URL: "postgres://mesh@db.invalid/shop",
      },
    }),
  );
  await attempt(`${name}: every declared value exists`, () => checkExports(join(directory, "node_modules/meshwork")));
}

async function checkExports(directory) {
  const { exports } = JSON.parse(readFileSync(join(directory, "package.json"), "utf8"));
  for (const [entry, { types, default: module }] of Object.entries(exports)) {
    if (types === undefined) continue;
    const { missing, undeclared } = await compareExports(
      join(directory, types),
      pathToFileURL(join(directory, module)).href,
    );
    if (missing.length + undeclared.length > 0)
      throw new Error(`${entry}: declared but missing: ${missing}; not declared: ${undeclared}`);
  }
}

/** Installs webpack on demand. Only this suite needs it, so it is not a dependency of the project. */
async function installedWebpack() {
  const directory = join(scratch, "webpack");
  const manifest = join(directory, "package.json");
  if (!existsSync(manifest)) {
    mkdirSync(directory);
    writeFileSync(manifest, '{ "private": true }');
    await run("npm", ["install", "--no-audit", "--no-fund", "webpack@5.114.1"], { cwd: directory });
  }
  return createRequire(manifest)("webpack");
}

async function attempt(id, work) {
  try {
    await work();
    report.pass(id);
    return true;
  } catch (error) {
    report.fail(id, `${error.stdout ?? ""}${error.stderr ?? ""}`.trim().slice(-2_000) || error.message);
    return false;
  }
}

/** Starts a whole cluster, and checks that its console serves the web page and the page's script. */
async function checkCluster(directory) {
  const child = spawn("npx", ["--no-install", "mesh", "up", "--json", "--port", "0"], {
    cwd: directory,
    stdio: ["ignore", "pipe", "inherit"],
  });
  // Wait for "close", because npx exits before the cluster does, and the cluster keeps the output open.
  const ended = new Promise((resolve) => child.once("close", resolve));
  try {
    const url = await new Promise((resolve, reject) => {
      let url;
      createInterface({ input: child.stdout }).on("line", (line) => {
        const event = JSON.parse(line);
        url ??= event.url;
        if (event.event === "converged") resolve(url);
        if (event.event === "timeout") reject(new Error(line));
      });
      ended.then((code) => reject(new Error(`mesh up ended with ${code}`)));
    });
    const page = await (await fetch(url)).text();
    const [, script] = /src="([^"]+\.js)"/.exec(page) ?? [];
    const { status } = await fetch(new URL(script ?? "/none", url));
    if (status !== 200) throw new Error(`the page's script: ${status}`);
  } finally {
    child.kill("SIGTERM");
    await ended;
  }
}

function bytesIn(directory) {
  return readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .reduce((sum, entry) => sum + statSync(join(entry.parentPath, entry.name)).size, 0);
}
