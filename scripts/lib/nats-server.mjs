/** Builds NATS's server and command with Go, verified by Go's checksum database. They stay under ~/.cache/meshwork/. */
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { CACHE_DIR } from "./cache-dir.mjs";

const VERSION = "v2.15.3";
export const NATS_SERVER = join(CACHE_DIR, `nats-server-${VERSION}`);
const CLI_VERSION = "v0.5.0";
export const NATS_CLI = join(CACHE_DIR, `nats-cli-${CLI_VERSION}`);

export const buildNatsServer = () => build(`github.com/nats-io/nats-server/v2@${VERSION}`, "nats-server", NATS_SERVER);
/** Only a benchmark needs the command `nats`. */
export const buildNatsCli = () => build(`github.com/nats-io/natscli/nats@${CLI_VERSION}`, "nats", NATS_CLI);

/** Builds a program unless it is already cached, and returns whether it is available. Prints why a build fails. */
function build(module, name, path) {
  if (existsSync(path)) return true;
  mkdirSync(CACHE_DIR, { recursive: true });
  const building = mkdtempSync(join(CACHE_DIR, "nats-new-"));
  try {
    const env = { ...process.env, GOBIN: building, CGO_ENABLED: "0" };
    const { status, stderr, error } = spawnSync("go", ["install", module], { env, encoding: "utf8" });
    if (status === 0) renameSync(join(building, name), path);
    else process.stderr.write(`go install: ${error?.message ?? stderr.trim().split("\n").at(-1)}\n`);
    return status === 0;
  } finally {
    rmSync(building, { recursive: true, force: true });
  }
}

if (import.meta.url === pathToFileURL(process.argv[1] ?? "").href) process.exitCode = buildNatsServer() ? 0 : 1;
