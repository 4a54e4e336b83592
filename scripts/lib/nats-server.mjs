/** Builds a real `nats-server` with Go, verified by Go's checksum database. It stays under ~/.cache/meshwork/. */
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { CACHE_DIR } from "./cache-dir.mjs";

const VERSION = "v2.15.3";
export const NATS_SERVER = join(CACHE_DIR, `nats-server-${VERSION}`);

/**
 * Builds `nats-server` unless it is already cached, and returns whether it is available. Prints the reason if the build
 * fails.
 */
export function buildNatsServer() {
  if (existsSync(NATS_SERVER)) return true;
  mkdirSync(CACHE_DIR, { recursive: true });
  const building = mkdtempSync(join(CACHE_DIR, "nats-new-"));
  try {
    const env = { ...process.env, GOBIN: building, CGO_ENABLED: "0" };
    const args = ["install", `github.com/nats-io/nats-server/v2@${VERSION}`];
    const { status, stderr, error } = spawnSync("go", args, { env, encoding: "utf8" });
    if (status === 0) renameSync(join(building, "nats-server"), NATS_SERVER);
    else process.stderr.write(`go install: ${error?.message ?? stderr.trim().split("\n").at(-1)}\n`);
    return status === 0;
  } finally {
    rmSync(building, { recursive: true, force: true });
  }
}

if (import.meta.url === pathToFileURL(process.argv[1] ?? "").href) process.exitCode = buildNatsServer() ? 0 : 1;
