/**
 * Tells whether a node's directory contains events of topics. The events may exist nowhere else, so such a directory is
 * never deleted automatically.
 */
import { readdirSync } from "node:fs";
import { join } from "node:path";

export function hasEvents(dataDir: string): boolean {
  try {
    const entries = readdirSync(join(dataDir, "topics"), { recursive: true, withFileTypes: true });
    return entries.some((entry) => !entry.isDirectory());
  } catch (error) {
    // A directory that cannot be read may contain events.
    return (error as NodeJS.ErrnoException).code !== "ENOENT";
  }
}
