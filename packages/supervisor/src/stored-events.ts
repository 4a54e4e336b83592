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
    // A missing directory has no events. After any other error, assume that there are events, so that the directory is
    // not deleted.
    return (error as NodeJS.ErrnoException).code !== "ENOENT";
  }
}
