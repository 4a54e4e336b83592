/**
 * Builds a real Jaeger and a real OpenTelemetry Collector with the Go toolchain. The sources are Go modules, verified
 * by Go's checksum database.
 *
 * Jaeger's go.mod contains a `replace`, which `go install` refuses for remote modules. We therefore build Jaeger inside
 * a copy of its module. The Collector is built in the same copy, with the versions from Jaeger's go.sum. This Collector
 * only receives OTLP and exports OTLP/HTTP. Its source, tests/full/otelcol/main.go, matches what the official Collector
 * builder would generate.
 *
 * The programs are cached under ~/.cache/meshwork/. The first build takes minutes.
 */
import { spawn, spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import {
  chmodSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
} from "node:fs";
import { join } from "node:path";
import { CACHE_DIR } from "./cache-dir.mjs";

const MODULE = "github.com/jaegertracing/jaeger";
const VERSION = "v1.76.0";
const COLLECTOR_SOURCE = join("tests", "full", "otelcol", "main.go");

/**
 * Builds Jaeger and an OpenTelemetry collector, unless they are already cached. Returns their paths and Jaeger's
 * version as `{ jaeger, otelcol, version }`, or `{ reason }` if they cannot be built.
 */
export async function goTools(log) {
  const source = createHash("sha256").update(readFileSync(COLLECTOR_SOURCE)).digest("hex").slice(0, 12);
  const jaeger = join(CACHE_DIR, `jaeger-${VERSION}`);
  const otelcol = join(CACHE_DIR, `otelcol-${VERSION}-${source}`);
  const missing = [
    { program: jaeger, directory: join("cmd", "all-in-one") },
    { program: otelcol, directory: join("cmd", "meshwork-otelcol"), main: COLLECTOR_SOURCE },
  ].filter(({ program }) => !existsSync(program));
  if (missing.length > 0) {
    const version = spawnSync("go", ["version"], { encoding: "utf8" });
    if (version.status !== 0) return { reason: "Go is not installed (https://go.dev/dl)" };
    log(`${version.stdout.trim()}: fetching ${MODULE}@${VERSION}`);
    const fetched = spawnSync("go", ["mod", "download", "-json", `${MODULE}@${VERSION}`], { encoding: "utf8" });
    if (fetched.status !== 0) return { reason: `cannot download ${MODULE}@${VERSION}: ${firstLine(fetched)}` };
    mkdirSync(CACHE_DIR, { recursive: true });
    const copy = mkdtempSync(join(CACHE_DIR, "go-build-"));
    try {
      cpSync(JSON.parse(fetched.stdout).Dir, copy, { recursive: true });
      makeWritable(copy);
      for (const { program, directory, main } of missing) {
        if (main !== undefined) {
          mkdirSync(join(copy, directory), { recursive: true });
          cpSync(main, join(copy, directory, "main.go"));
        }
        log(`building ${directory}; this takes minutes the first time`);
        const built = await build(copy, directory, `${program}.new`);
        if (built !== undefined) return { reason: `cannot build ${directory} of ${MODULE}: ${built}` };
        renameSync(`${program}.new`, program);
      }
    } finally {
      rmSync(copy, { recursive: true, force: true });
    }
  }
  return { jaeger, otelcol, version: VERSION };
}

/** Resolves with undefined on success, otherwise with the compiler's last line. `-mod=readonly` allows only modules that go.sum verifies. */
function build(cwd, directory, output) {
  const args = ["build", "-mod=readonly", "-buildvcs=false", "-trimpath", "-ldflags", "-s -w", "-o", output];
  return new Promise((resolve) => {
    const child = spawn("go", [...args, `./${directory}`], { cwd, stdio: ["ignore", "ignore", "pipe"] });
    let text = "";
    child.stderr.on("data", (chunk) => {
      text = (text + chunk).slice(-4_000);
    });
    child.once("error", (error) => resolve(error.message));
    child.once("close", (code) =>
      resolve(code === 0 ? undefined : (text.trim().split("\n").at(-1) ?? `exit code ${code}`)),
    );
  });
}

/** Makes a copy of a Go module writable. It inherits read-only permissions from Go's module cache. */
function makeWritable(directory) {
  chmodSync(directory, 0o755);
  for (const entry of readdirSync(directory, { withFileTypes: true }))
    if (entry.isDirectory()) makeWritable(join(directory, entry.name));
}

const firstLine = ({ stdout, stderr }) => `${stdout}${stderr}`.trim().split("\n")[0]?.slice(0, 300);
