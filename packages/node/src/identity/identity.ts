/**
 * The identity of a node: its Ed25519 key, and the generation, which counts its starts. Peers use the generation to
 * order restarts without comparing clocks.
 *
 * - The key and the generation are stored in `identity.json` (mode 0600, in a directory with 0700). The key can also
 *   come from a separate file (stored-identity.ts). `identity.json` has a checksum and a second copy (`SmallFile`).
 * - A node does not start if the file cannot be written, unless the disk is full or read-only and the file already
 *   holds the key. The node then overwrites the generation in place, which needs no free space. If even that fails, the
 *   node starts anyway and retries the write.
 * - A running node that needs a new generation keeps it in memory and retries the write.
 * - If that write never succeeds, the next start uses a generation that the mesh considers old. The mesh then tells the
 *   node its latest known generation, and the node switches to a higher one (own-record.ts in `protocol`).
 * - If the file and its copy are both damaged, the node does not start, because a new key would change its name. A
 *   file that holds another node's key is not overwritten.
 * - If its files disappear while the node runs, it writes them again as soon as the directory is there. It does not
 *   create the directory again.
 * - The file `lock` keeps a second process from using the identity (directory-lock.ts). Otherwise a peer could not know
 *   which of the two processes it reaches.
 */
import { existsSync, readdirSync, rmSync } from "node:fs";
import { access } from "node:fs/promises";
import { join } from "node:path";
import { allSettled, MeshError, type Problems } from "@meshwork/base";
import { processProblems } from "@meshwork/base/system";
import { BOUNDS_FOLDER, isUnwritable, makeDirectory, overwriteFile, RESTORING, withChecksum } from "@meshwork/log";
import { NODE_PROBLEMS } from "../problem-table.js";
import { takeLock } from "./directory-lock.js";
import { diskError, RetriedWrite } from "./retried-write.js";
import { privateKeyOf, publicIdOf } from "./secret-key.js";
import { signerOf } from "./signatures.js";
import { hasStaleBounds, storedIdentity } from "./stored-identity.js";

export type Identity = ReturnType<typeof loadIdentity>;

/** How often the node checks that its files still exist. */
const LOOK_MS = 30_000;

/** Call this before the identity is read, because that adds the checksum. Each log then writes a new bound. */
function removeStaleBounds(dataDir: string): void {
  try {
    if (hasStaleBounds(dataDir)) rmSync(join(dataDir, BOUNDS_FOLDER), { recursive: true, force: true });
  } catch {
    // A node has to start on a read-only disk too. Its identity then stays as it is, so the next start tries again.
  }
}

/** `keyFile` names a file with the secret key, which is used instead of the key in the data directory. */
export function loadIdentity(dataDir: string, keyFile?: string, problems: Problems = processProblems) {
  withDataDir(dataDir, () => makeDirectory(dataDir, 0o700));
  // The folder is empty if the restore was killed after it had moved all files.
  const restoring = join(dataDir, RESTORING);
  if (existsSync(restoring) && withDataDir(dataDir, () => readdirSync(restoring)).length > 0)
    throw new MeshError(
      "MESH_E_DATA_DIR",
      `\`mesh restore\` has not finished in ${dataDir}; wait for it, or run it again`,
    );
  let lock = withDataDir(dataDir, () => takeLock(dataDir));
  try {
    removeStaleBounds(dataDir);
    const stored = storedIdentity(dataDir, keyFile);
    const { file, secretKey, minted } = stored;
    const { path } = file;
    let generation = stored.generation;
    let isReleased = false;
    const write = () =>
      withDataDir(dataDir, () => {
        stored.checkFile();
        if (!lock.isHeld()) lock = takeLock(dataDir);
        file.write(stored.contentOf(generation));
      });
    const later = new RetriedWrite(
      write,
      problems,
      path,
      () => `key and generation ${generation} are kept in memory until they can be written`,
    );
    try {
      write();
    } catch (error) {
      if (minted || !isUnwritable(error)) throw error;
      try {
        // The disk is too full for a new file, so overwrite the identity's file in place. A crash cannot damage the
        // secret key, because the file is smaller than a disk sector and the key's bytes do not change.
        overwriteFile(path, withChecksum(stored.contentOf(generation)));
      } catch {
        later.run();
      }
    }
    const looking = setInterval(async () => {
      // Check that the identity's file and the lock file still exist. The check is asynchronous, because a network file
      // system may hang.
      const found = await allSettled([access(path), access(lock.path)]);
      const isMissing = found.some((look) => look.status === "rejected" && look.reason.code === "ENOENT");
      if (isMissing && !isReleased && !later.isPending && later.run())
        problems.raise(
          NODE_PROBLEMS["files-were-missing"],
          dataDir,
          diskError(`files were missing in ${dataDir}`, "the node has written them again"),
        );
    }, LOOK_MS).unref();
    return {
      /** The node's id, as 64 lower-case hex digits. */
      id: publicIdOf(privateKeyOf(secretKey)),
      secretKey,
      get generation(): number {
        return generation;
      },
      minted,
      path,
      sign: signerOf(secretKey),
      /**
       * Increases the generation (the counter that orders the runs of a node) to `atLeast` or more, and saves it. The
       * node calls this when it receives a record that another process has published under the node's id. Does not
       * throw if the disk is too full to save the generation.
       */
      nextGeneration: (atLeast = 0): number => {
        generation = Math.max(generation + 1, atLeast);
        later.run();
        return generation;
      },
      /**
       * Locks the data directory again if it was removed and recreated. Throws if it is gone, or if another node uses
       * it.
       */
      holdDirectory: () => {
        if (!withDataDir(dataDir, () => lock.isHeld())) write();
      },
      /** Releases the lock on the node's data directory. Does not throw. */
      release: () => {
        isReleased = true;
        clearInterval(looking);
        later.end();
        try {
          withDataDir(dataDir, () => lock.release());
        } catch (error) {
          problems.raise(
            NODE_PROBLEMS["lock-not-removed"],
            dataDir,
            diskError(error, "the lock file could not be removed"),
          );
        }
      },
    };
  } catch (error) {
    lock.release();
    throw error;
  }
}

function withDataDir<T>(dataDir: string, work: () => T): T {
  try {
    return work();
  } catch (error) {
    if (error instanceof MeshError) throw error;
    throw new MeshError("MESH_E_DATA_DIR", `${dataDir}: ${(error as Error).message}`, { cause: error });
  }
}
