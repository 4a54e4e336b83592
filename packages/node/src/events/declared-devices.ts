/**
 * Finds the clients in `clients.json` that are declared as writers. The node reads the file itself, because these
 * devices may hold events while its HTTP port is not open.
 */
import { statSync } from "node:fs";
import { join } from "node:path";
import type { DeclaredDevices } from "@meshwork/events";
import { smallFileAt } from "@meshwork/log";
import { listField, readPrivateJson } from "../identity/private-json.js";

/** If the file has gone, the returned function keeps its last answer. It throws while the file is unreadable. */
export function declaredDevicesIn(dataDir: string): () => DeclaredDevices {
  const path = join(dataDir, "clients.json");
  let declared: DeclaredDevices = new Map();
  let known: string | undefined;
  return () => {
    const stats = statSync(path, { throwIfNoEntry: false });
    const version = `${stats?.ino} ${stats?.size} ${stats?.mtimeMs}`;
    if (version !== known)
      declared = readPrivateJson(smallFileAt(path, "clients"), devicesIn, { peeks: true }) ?? declared;
    known = version;
    return declared;
  };
}

function devicesIn({ clients }: Record<string, unknown>): DeclaredDevices {
  if (!Array.isArray(clients)) throw new Error("it has no list of clients");
  const all = clients.map((client) => [String(client.name), listField(client, "writes")] as const);
  return new Map(all.filter(([, writes]) => writes.length > 0));
}
