import { spawnSync } from "node:child_process";

/**
 * Whether this version of the package is already on npm. npm refuses to publish a version twice.
 * @param {{ name: string, version: string }} manifest
 */
export function isPublished({ name, version }) {
  const args = ["view", `${name}@${version}`, "version", "--json"];
  const { status, stdout, stderr } = spawnSync("npm", args, { encoding: "utf8" });
  // If npm knows the package, but not this version, it prints nothing.
  if (status === 0) return stdout.trim() !== "";
  if (/\bE404\b/.test(`${stdout}${stderr}`)) return false;
  throw new Error(`npm cannot say whether ${name}@${version} exists: ${stderr || stdout}`);
}
