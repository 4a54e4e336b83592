/**
 * `sockets.json` in a node's data directory: where the node listened in its last run. It listens there again if it can, so that others find it with the
 * address that they know, even if they are all that is left of the mesh. Without the file, or a disk that takes it, a node takes free ports.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

export const SOCKETS_FILE = "sockets.json";

export function lastSockets(dataDir: string): string[] {
  try {
    const { sockets } = JSON.parse(readFileSync(join(dataDir, SOCKETS_FILE), "utf8"));
    return Array.isArray(sockets) ? sockets.filter((socket) => typeof socket === "string") : [];
  } catch {
    return [];
  }
}

export function rememberSockets(dataDir: string, sockets: readonly string[]): void {
  // A write empties the file first, and a full disk may not take the content again.
  if (lastSockets(dataDir).join() === sockets.join()) return;
  try {
    writeFileSync(join(dataDir, SOCKETS_FILE), `${JSON.stringify({ version: 1, sockets })}\n`, { mode: 0o600 });
  } catch {
    // Others then need a seed, discovery or the new address.
  }
}
