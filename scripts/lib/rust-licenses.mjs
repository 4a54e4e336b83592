/**
 * Collects the licence texts of the Rust packages in the released native libraries. Packages with the same text share
 * one section.
 */
import { spawnSync } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { patchOptions } from "./patched-crates.mjs";

const OWN_LICENSE = join(import.meta.dirname, "..", "..", "LICENSE");

/**
 * Returns the licence texts of the Rust packages in the native library, as Markdown. Throws if cargo cannot list the
 * packages.
 * @param {string} cargo
 * @param {string} workspace The directory in which the native library was built.
 * @param {readonly string[]} targets Rust's target triples.
 */
export function rustLicenses(cargo, workspace, targets) {
  const sections = new Map();
  for (const entry of containedPackages(cargo, workspace, targets)) {
    const text = textOf(entry);
    sections.set(text, [...(sections.get(text) ?? []), `${entry.name} ${entry.version} (${entry.license})`]);
  }
  const written = [...sections].map(([text, packages]) => `## ${packages.join(", ")}\n\n${text}\n`);
  return `# Licences of the Rust packages in the native library\n\n${written.join("\n")}`;
}

/**
 * Returns the Rust packages that are linked into the native library. Packages that only run during the build are left
 * out.
 */
function containedPackages(cargo, workspace, targets) {
  const filters = targets.flatMap((target) => ["--filter-platform", target]);
  const args = ["metadata", "--format-version", "1", "--locked", ...patchOptions("."), ...filters];
  const run = spawnSync(cargo, args, { cwd: workspace, encoding: "utf8", maxBuffer: 1 << 28 });
  if (run.status !== 0) throw new Error(`cargo metadata: ${run.error?.message ?? run.stderr.trim()}`);
  const { packages, resolve } = JSON.parse(run.stdout);
  const byId = new Map(packages.map((entry) => [entry.id, entry]));
  const depsOf = new Map(resolve.nodes.map(({ id, deps }) => [id, deps]));
  const contained = new Set([resolve.root]);
  for (const id of contained)
    for (const { pkg, dep_kinds: kinds } of depsOf.get(id)) {
      const isMacro = byId.get(pkg).targets.some(({ kind }) => kind.includes("proc-macro"));
      if (!isMacro && kinds.some(({ kind }) => kind === null)) contained.add(pkg);
    }
  contained.delete(resolve.root);
  return [...contained].map((id) => byId.get(id)).sort((a, b) => a.name.localeCompare(b.name));
}

/** Returns a package's licence text. If the package offers a choice of licences, it prefers MIT. */
function textOf({ manifest_path: manifest, license, authors }) {
  const directory = dirname(manifest);
  const files = readdirSync(directory).filter((entry) => /^(licen[cs]e|copying|notice|unlicense)/i.test(entry));
  const mit = / OR |\//.test(license) ? files.filter((file) => /mit/i.test(file)) : [];
  const chosen = mit.length > 0 ? mit : files;
  if (chosen.length > 0)
    return chosen.map((file) => readFileSync(join(directory, file), "utf8").replaceAll("\r", "").trim()).join("\n\n");
  if (!/\bMIT\b/.test(license)) throw new Error(`${directory} has no licence text`);
  const holders = authors.length > 0 ? authors.join(", ") : "the authors of the package";
  return readFileSync(OWN_LICENSE, "utf8")
    .replace(/^Copyright .*$/m, `Copyright (c) ${holders}`)
    .trim();
}
