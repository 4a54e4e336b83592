/**
 * Adds optional platform packages to package-lock.json that npm left out.
 *
 *   node scripts/bootstrap/complete-lock.mjs [--check]
 *
 * If the registry does not serve an optional dependency, npm silently omits it from the lock. `npm ci` then refuses the lock on
 * every machine ("Missing: … from lock file"). This script adds such entries. The version comes from the package that requires
 * it, and the platform from the name, which always ends in `-<os>-<cpu>[-<libc>]`. The entries have no integrity hash, so npm
 * fetches them by name and version, and only on the matching platform.
 *
 * Run it after `npm install` has changed the lock. With `--check` it only lists missing packages and exits with 1 if there are any.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";

const SYSTEMS = ["darwin", "linux", "win32", "android", "freebsd", "openharmony"];
const PROCESSORS = ["arm64", "x64", "arm", "ppc64", "riscv64", "s390x", "ia32"];

/**
 * Adds the optional platform packages that the lock file lacks. Returns the completed package list and the added names,
 * without changing any file.
 */
export function completeLock(packages) {
  const added = {};
  for (const [path, entry] of Object.entries(packages)) {
    for (const [name, version] of Object.entries(entry.optionalDependencies ?? {})) {
      const locked = [`node_modules/${name}`, `${path}/node_modules/${name}`].some((place) => place in packages);
      if (!locked) added[`node_modules/${name}`] = platformEntry(name, version, entry);
    }
  }
  const all = Object.entries({ ...packages, ...added });
  const order = ([a], [b]) => (a === "" ? -1 : b === "" ? 1 : a.localeCompare(b, "en"));
  return { packages: Object.fromEntries(all.sort(order)), added: Object.keys(added) };
}

function platformEntry(name, version, parent) {
  const words = name.split("/").at(-1).split("-");
  const os = words.find((word) => SYSTEMS.includes(word));
  const cpu = words.find((word) => PROCESSORS.includes(word));
  if (os === undefined || cpu === undefined || !/^\d+\.\d+\.\d+(-[\w.]+)?$/.test(version)) {
    throw new Error(`${name}@${version} is missing in the lock and is not a pinned platform package`);
  }
  const libc = words.some((word) => word.startsWith("musl")) ? "musl" : "glibc";
  return {
    version,
    cpu: [cpu],
    ...(parent.dev ? { dev: true } : {}),
    ...(os === "linux" ? { libc: [libc] } : {}),
    optional: true,
    os: [os],
  };
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const path = join(dirname(fileURLToPath(import.meta.url)), "..", "..", "package-lock.json");
  const lock = JSON.parse(readFileSync(path, "utf8"));
  const { packages, added } = completeLock(lock.packages);
  const check = process.argv.includes("--check");
  if (!check && added.length > 0) writeFileSync(path, `${JSON.stringify({ ...lock, packages }, null, 2)}\n`);
  for (const name of added) process.stdout.write(`${check ? "missing" : "added"} ${name}\n`);
  if (check && added.length > 0) process.exitCode = 1;
}
