/**
 * `sockets.json` in a node's data directory records where the node listened in its last run. The node reuses these
 * ports if it can, so that peers that know only its old address still find it. If the file is missing or cannot be
 * written, the node picks free ports.
 */
import { join } from "node:path";
import { smallFileAt } from "@meshwork/log";
import { listField } from "./private-json.js";

export const SOCKETS_FILE = "sockets.json";

const fileIn = (dataDir: string) => smallFileAt(join(dataDir, SOCKETS_FILE), "sockets");

export function lastSockets(dataDir: string): string[] {
  return fileIn(dataDir).read((json) => listField(json, "sockets")) ?? [];
}

export function rememberSockets(dataDir: string, sockets: readonly string[]): void {
  try {
    fileIn(dataDir).write({ version: 1, sockets });
  } catch {
    // Ignore a failed write, because the file is optional. Without the file, the node may get different ports at its
    // next start. Peers then find it through a seed or discovery, or when they learn its new address.
  }
}
