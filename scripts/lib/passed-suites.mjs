/**
 * Records a digest of a suite's input files when the suite passes. `.ci/run` then skips that suite until the files
 * change. Each suite has one stamp file in the cache that all checkouts share.
 */
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { CACHE_DIR } from "./cache-dir.mjs";

/**
 * Returns whether a test suite has already passed with the current content of its input files, and a function that
 * records a pass. Call this before the suite runs. `hasPassed` is always false for a suite without `inputs`, and
 * outside a git checkout.
 * @param {import("./suites.mjs").Suite} suite
 * @param {{ checkout?: string, stamps?: string }} [places]
 * @returns {{ hasPassed: boolean, markPassed: () => void }}
 */
export function stampOf({ name, inputs }, { checkout = ".", stamps = join(CACHE_DIR, "passed") } = {}) {
  const digest = inputs === undefined ? undefined : digestOf(checkout, inputs);
  if (digest === undefined) return { hasPassed: false, markPassed() {} };
  const stamp = join(stamps, name);
  return {
    hasPassed: existsSync(stamp) && readFileSync(stamp, "utf8") === digest,
    markPassed() {
      mkdirSync(stamps, { recursive: true });
      writeFileSync(stamp, digest);
    },
  };
}

/**
 * Returns a digest of the Node.js version and of the names and contents of the files that match `pathspecs`, including
 * uncommitted files. The digest also covers which files are uncommitted, because the suite `install` tests both the
 * last commit and the working tree.
 * @param {string} checkout
 * @param {readonly string[]} pathspecs
 */
function digestOf(checkout, pathspecs) {
  /** @param {...string} args */
  const git = (...args) =>
    execFileSync("git", [...args, "--", ...pathspecs], {
      cwd: checkout,
      encoding: "utf8",
      stdio: ["ignore", "pipe", "ignore"],
    });
  let listed;
  let uncommitted;
  try {
    listed = git("ls-files", "-z", "--cached", "--others", "--exclude-standard");
    uncommitted = git("status", "--porcelain");
  } catch {
    return undefined;
  }
  const hash = createHash("sha256").update(process.version).update(uncommitted);
  for (const file of listed.split("\0").sort()) {
    if (file === "" || !existsSync(join(checkout, file))) continue;
    const content = readFileSync(join(checkout, file));
    hash.update(`\0${file}\0${content.length}\0`).update(content);
  }
  return hash.digest("hex");
}
