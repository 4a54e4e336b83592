/**
 * Loads a node's secret key and generation. Also defines the file in which the node stores its new generation at each
 * start.
 *
 * | where the key is | files in the data directory |
 * |---|---|
 * | in the data directory | `identity.json`: key and generation |
 * | in a mounted file (MESH_SECRET_KEY_FILE) | `generation.json`: the id and its generation |
 *
 * With a mounted key, `identity.json` is neither read nor written. Such a node may find no stored generation, because a
 * container may get an empty data directory at each start. The node then uses the Unix time in seconds as its
 * generation. That number exceeds the generation of the previous start.
 */
import { statSync } from "node:fs";
import { join } from "node:path";
import { isNodeId, MeshError } from "@meshwork/protocol";
import { readTextFile } from "../values/text-file.js";
import { mintSecret, privateKeyOf, publicIdOf, readSecretKey } from "./secret-key.js";

interface IdentityFile {
  readonly version: 1;
  readonly secretKey: string;
  readonly generation: number;
}

export interface StoredIdentity {
  readonly path: string;
  readonly secretKey: Uint8Array;
  /** The generation of this run of the node. */
  readonly generation: number;
  readonly minted: boolean;
  /**
   * Throws if the file at `path` now holds another node's secret key. Call this before writing the file, because the
   * write would destroy that key.
   */
  checkFile(): void;
  /** The content of the file at `path` for this generation. */
  contentOf(generation: number): object;
}

export function storedIdentity(dataDir: string, keyFile: string | undefined): StoredIdentity {
  return keyFile === undefined ? ownKey(dataDir) : mountedKey(dataDir, keyFile);
}

/**
 * Returns the id of the node that last used this data directory, or undefined if no node has used it. The function
 * takes no lock, so it also works while the node runs. Throws MESH_E_DATA_DIR if `identity.json` cannot be read, and
 * MESH_E_IDENTITY_CORRUPT if it is damaged.
 */
export function storedNodeId(dataDir: string): string | undefined {
  const writtenAtMs = (name: string) => statSync(join(dataDir, name), { throwIfNoEntry: false })?.mtimeMs ?? 0;
  // A node normally keeps its key in `identity.json`, and rewrites that file at each start. If the key comes from
  // MESH_SECRET_KEY_FILE, the node rewrites `generation.json` instead. The newer file therefore shows which key the
  // last run used.
  if (writtenAtMs("generation.json") > writtenAtMs("identity.json")) {
    const { id } = readMounted(dataDir);
    return typeof id === "string" && isNodeId(id) ? id : undefined;
  }
  const own = readIdentity(join(dataDir, "identity.json"), dataDir);
  return own === undefined ? undefined : publicIdOf(privateKeyOf(own.secretKey));
}

function ownKey(dataDir: string): StoredIdentity {
  const path = join(dataDir, "identity.json");
  const existing = readIdentity(path, dataDir);
  const secretKey = existing?.secretKey ?? mintSecret();
  return {
    path,
    secretKey,
    minted: existing === undefined,
    generation: (existing?.generation ?? 0) + 1,
    checkFile: () => {
      const now = readIdentity(path, dataDir);
      if (now !== undefined && !Buffer.from(secretKey).equals(now.secretKey))
        throw new MeshError("MESH_E_DATA_DIR", `${path} now has the key of another node`);
    },
    contentOf: (generation) => ({ version: 1, secretKey: Buffer.from(secretKey).toString("hex"), generation }),
  };
}

function mountedKey(dataDir: string, keyFile: string): StoredIdentity {
  const path = join(dataDir, "generation.json");
  const secretKey = readSecretKey(keyFile);
  const id = publicIdOf(privateKeyOf(secretKey));
  const last = readMounted(dataDir);
  const isKnown = last.id === id && Number.isSafeInteger(last.generation);
  return {
    path,
    secretKey,
    minted: false,
    generation: isKnown ? Number(last.generation) + 1 : Math.floor(Date.now() / 1_000),
    checkFile: () => {},
    contentOf: (generation) => ({ version: 1, id, generation }),
  };
}

/**
 * Reads `generation.json`, and returns an empty object if the file is missing or damaged. That is harmless, because the
 * node then uses the current Unix time as its generation.
 */
function readMounted(dataDir: string): { readonly id?: unknown; readonly generation?: unknown } {
  try {
    return JSON.parse(readTextFile(join(dataDir, "generation.json"))) ?? {};
  } catch {
    return {};
  }
}

function readIdentity(path: string, dataDir: string): { secretKey: Uint8Array; generation: number } | undefined {
  let text: string;
  try {
    text = readTextFile(path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return undefined;
    throw new MeshError("MESH_E_DATA_DIR", `${dataDir}: ${(error as Error).message}`, { cause: error });
  }
  const corrupt = (why: string) => new MeshError("MESH_E_IDENTITY_CORRUPT", `${path}: ${why}`);
  let file: Partial<IdentityFile>;
  try {
    file = JSON.parse(text) as Partial<IdentityFile>;
  } catch {
    throw corrupt("it is not JSON");
  }
  if (typeof file !== "object" || file === null || file.version !== 1) throw corrupt("its version is not 1");
  if (typeof file.secretKey !== "string" || !/^[0-9a-f]{64}$/.test(file.secretKey))
    throw corrupt("secretKey is not 64 hex digits");
  if (!Number.isSafeInteger(file.generation) || (file.generation ?? -1) < 0)
    throw corrupt("generation is not a whole number");
  return { secretKey: Buffer.from(file.secretKey, "hex"), generation: file.generation as number };
}
