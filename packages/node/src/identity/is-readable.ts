import { existsSync } from "node:fs";

/**
 * Whether the path exists and this process may see it. Under the permission model of Node.js, `existsSync` throws for a
 * path that is not allowed.
 */
export function isReadable(path: string): boolean {
  try {
    return existsSync(path);
  } catch {
    return false;
  }
}
