/**
 * `rules.json` in a node's data directory holds each mesh's signed rules and lists of revoked nodes. They are not in
 * `membership.json`, because an earlier version of meshwork drops unknown fields when it rewrites that file.
 */
import { join } from "node:path";
import { listField, readPrivateJson } from "./private-json.js";
import { writePrivateFile } from "./write-private-file.js";

const RULES_FILE = "rules.json";

/** Maps each mesh's name to its signed rules and lists of revoked nodes. */
type StoredRules = ReadonlyMap<string, readonly Uint8Array[]>;

/**
 * Reads `rules.json` from the data directory. Throws MESH_E_AUTHORITY if the file is damaged, and MESH_E_DATA_DIR if it
 * cannot be read.
 */
export function readStoredRules(dataDir: string): StoredRules {
  const read = ({ meshes }: Record<string, unknown>): StoredRules => {
    if (typeof meshes !== "object" || meshes === null) throw new Error("meshes is not an object");
    const documentsOf = (mesh: string) =>
      listField(meshes as Record<string, unknown>, mesh).map((text) => Uint8Array.from(Buffer.from(text, "base64")));
    return new Map(Object.keys(meshes).map((mesh) => [mesh, documentsOf(mesh)]));
  };
  return readPrivateJson(join(dataDir, RULES_FILE), read, "MESH_E_DATA_DIR") ?? new Map();
}

export function writeStoredRules(dataDir: string, stored: StoredRules): void {
  const base64 = (bytes: Uint8Array) => Buffer.from(bytes).toString("base64");
  const meshes = [...stored].map(([mesh, documents]) => [mesh, documents.map(base64)]);
  writePrivateFile(join(dataDir, RULES_FILE), { version: 1, meshes: Object.fromEntries(meshes) });
}
