/**
 * `sockets.json` in a node's data directory records where the node listened in its last run. The node reuses these
 * ports if it can, so that peers that know only its old address still find it. If the file is missing or cannot be
 * written, the node picks free ports.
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
  // Do not rewrite the file if the sockets are unchanged. A write empties the file first, so on a full disk the file
  // could end up empty.
  if (lastSockets(dataDir).join() === sockets.join()) return;
  try {
    writeFileSync(join(dataDir, SOCKETS_FILE), `${JSON.stringify({ version: 1, sockets })}\n`, { mode: 0o600 });
  } catch {
    // Ignore a failed write, because the file is optional. Without the file, the node may get different ports at its
    // next start. Peers then find it through a seed or discovery, or when they learn its new address.
  }
}
