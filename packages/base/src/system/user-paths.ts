/** Parses the paths that users write in flags, variables and options. */
import { existsSync } from "node:fs";
import { homedir } from "node:os";
import { join, resolve } from "node:path";

/**
 * Replaces a leading `~` by the home directory. Shells do that only outside quotes, and never in an environment file.
 */
export function userPath(text: string): string {
  return /^~(?=$|[\\/])/.test(text) ? join(homedir(), text.slice(1)) : text;
}

/**
 * Parses a comma-separated list of paths. `a,b` normally means two paths, but counts as one path if a file named `a,b`
 * exists.
 */
export function pathList(text: string, cwd = "."): string[] {
  const parts = text.split(",");
  const paths: string[] = [];
  while (parts.length > 0) {
    const path = (count: number) => userPath(parts.slice(0, count).join(",").trim());
    let count = parts.length;
    while (count > 1 && !existsSync(resolve(cwd, path(count)))) count--;
    if (path(count) !== "") paths.push(path(count));
    parts.splice(0, count);
  }
  return paths;
}

/** Parses the list of paths and public keys in MESH_AUTHORITY. The value `off` means an empty list. */
export function authorityList(text: string | undefined, cwd = "."): string[] {
  return text?.trim().toLowerCase() === "off" ? [] : pathList(text ?? "", cwd);
}
