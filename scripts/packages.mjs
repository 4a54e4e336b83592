/**
 * `npm run packages` runs publint on the packages that will be published. It also checks the contents of the `meshwork`
 * tarball, and the hashes of the native libraries in the repository.
 */
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { publint } from "publint";
import { formatMessage } from "publint/utils";
import { PREBUILT, readManifest } from "./lib/native-library.mjs";
import { parseReportFlags, Report } from "./lib/report.mjs";

const PACKAGES = [
  "base",
  "protocol",
  "transport",
  "telemetry",
  "log",
  "replicator",
  "events",
  "buckets",
  "node",
  "postgres",
  "parquet",
  "nats",
  "supervisor",
  "console",
  "cli",
  "chaos",
  "testbed",
  "meshwork",
];
const NEEDED = [
  "bin/mesh.js",
  "dist/index.js",
  "dist/index.d.ts",
  "dist/cli.js",
  "dist/client.js",
  "dist/script-loader.js",
  "dist/scripts/start.js",
  "dist/scripts/start.js.cache",
  "dist/node-process.js",
  "dist/watchdog-process.js",
];

const report = new Report("packages", parseReportFlags(process.argv.slice(2)));
// List the files of all packages in one run of npm, which takes no longer than a run for a single package.
const workspaces = PACKAGES.flatMap((name) => ["-w", `packages/${name}`]);
const packed = JSON.parse(
  execFileSync("npm", ["pack", "--dry-run", "--json", "--ignore-scripts", "--loglevel=error", ...workspaces], {
    encoding: "utf8",
    maxBuffer: 64 * 2 ** 20,
  }),
);
const pathsOf = new Map(Object.values(packed).map(({ name, files }) => [name, files.map(({ path }) => path)]));
for (const name of PACKAGES) {
  const pkgDir = join("packages", name);
  const manifest = JSON.parse(readFileSync(join(pkgDir, "package.json"), "utf8"));
  // Give publint only the files that would be published, so that it reports an entry point that is not among them.
  const files = pathsOf.get(manifest.name).map((path) => {
    const file = join(pkgDir, path);
    return { name: file, data: readFileSync(file) };
  });
  const { messages } = await publint({ pkgDir, pack: { files }, strict: true });
  const errors = messages.filter(({ type }) => type === "error");
  if (errors.length === 0) report.pass(`publint ${name}`);
  else report.fail(`publint ${name}`, errors.map((message) => formatMessage(message, manifest)).join("\n"));
}
const files = new Set(pathsOf.get("meshwork"));
const missing = NEEDED.filter((path) => !files.has(path));
const extra = [...files].filter((path) => path.startsWith("src/") || path.endsWith(".test.js"));
if (missing.length > 0) report.fail("tarball of meshwork", `missing files: ${missing.join(", ")}`);
else if (extra.length > 0) report.fail("tarball of meshwork", `unexpected files: ${extra.slice(0, 5).join(", ")}`);
else report.pass("tarball of meshwork", { files: files.size });
for (const [platform, { sha256 }] of Object.entries(readManifest())) {
  const library = readFileSync(join(PREBUILT, `${platform}.node`));
  if (createHash("sha256").update(library).digest("hex") === sha256) report.pass(`native library for ${platform}`);
  else report.fail(`native library for ${platform}`, "not the one in prebuilt/manifest.json");
}
process.exitCode = report.finish();
