/**
 * Replaces, creates and removes whole files, and blocks meanwhile. A new file is written under a temporary name, synced
 * and renamed, so that a crash leaves either the old file or the new one. The directory is synced last, because a power
 * failure could otherwise bring back the old file. All errors are those of the system, and have its `code`.
 */
import {
  chmodSync,
  chownSync,
  closeSync,
  constants,
  copyFileSync,
  fchownSync,
  fsyncSync,
  ftruncateSync,
  linkSync,
  openSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  writeSync,
} from "node:fs";
import { dirname } from "node:path";
import { NO_SYNC, syncBlocking } from "./disk.js";
import { newParentsOf } from "./make-directory.js";

export interface ReplaceOptions {
  /** Whether the call blocks until the new content would survive a power failure. */
  readonly isDurable?: boolean;
  /** If the file does not exist yet, it gets the owner of this other file. */
  readonly ownedLike?: string;
  /** If true, an existing file keeps its mode and group, so that the same users can read it. */
  readonly keepsAccess?: boolean;
}

interface Owner {
  readonly uid: number;
  readonly gid: number;
}

/** These codes mean that a file cannot be replaced, because its directory is not writable or it is a mount point. */
const IRREPLACEABLE: readonly string[] = ["EBUSY", "EXDEV", "EROFS", "EACCES", "EPERM"];
const CREATED = constants.O_WRONLY | constants.O_CREAT | constants.O_TRUNC;
const PRIVATE = 0o600;

const codeOf = (error: unknown): string => (error as NodeJS.ErrnoException).code ?? "";
const statOf = (path: string) => statSync(path, { throwIfNoEntry: false });

/**
 * Replaces a file that only its owner may read. The file's owner does not change. If the path is a symbolic link, the
 * link stays and its target is replaced.
 *
 * A bind-mounted file, as in a container, cannot be replaced by renaming. It is overwritten in place, and a crash
 * during that write can damage it.
 */
export function replaceFile(link: string, text: string, options: ReplaceOptions): void {
  const { isDurable = false, ownedLike = link, keepsAccess = false } = options;
  const path = targetOf(link);
  const before = statOf(path);
  // A command and a node may write the same durable file at once. The other files have one writer, which reuses its
  // temporary name, so that crashes do not pile up temporary files.
  const temporary = isDurable ? `${path}.${process.pid}.tmp` : `${path}.new`;
  try {
    write(openSync(temporary, CREATED, PRIVATE), text, isDurable, before ?? statOf(ownedLike));
    if (keepsAccess && before !== undefined) {
      chownSync(temporary, before.uid, before.gid);
      chmodSync(temporary, before.mode);
    }
    renameSync(temporary, path);
  } catch (error) {
    discard(temporary);
    if (before === undefined || !IRREPLACEABLE.includes(codeOf(error))) throw error;
    overwriteFile(path, text);
  }
  if (isDurable) syncName(path);
}

/** Creates a file with its whole content, or not at all. Throws EEXIST if the file exists. */
export function createFile(path: string, text: string, mode = PRIVATE): void {
  const temporary = `${path}.${process.pid}.tmp`;
  try {
    write(openSync(temporary, "wx", mode), text, true);
    try {
      // Unlike a rename, a hard link fails if the name exists.
      linkSync(temporary, path);
    } catch {
      // Some file systems, such as FAT, have no hard links.
      copyFileSync(temporary, path, constants.COPYFILE_EXCL);
      syncBlocking(path, "file");
    }
  } finally {
    discard(temporary);
  }
  syncName(path);
}

/** Overwrites a file without emptying it first, so that a full disk leaves the old content. */
export function overwriteFile(path: string, text: string): void {
  write(openSync(path, constants.O_WRONLY), text, true);
}

export function removeFile(path: string): void {
  if (statOf(path) === undefined) return;
  rmSync(path, { force: true });
  syncName(path);
}

/** Makes a new or removed name survive a power failure, including the directories that were created for it. */
export function syncName(path: string): void {
  syncBlocking(dirname(path), "directory");
  for (const parent of newParentsOf(dirname(path))) syncBlocking(parent, "directory");
}

function targetOf(path: string): string {
  try {
    return realpathSync(path);
  } catch {
    // The file does not exist yet, so there is no symbolic link to follow.
    return path;
  }
}

function discard(temporary: string): void {
  try {
    rmSync(temporary, { force: true });
  } catch {
    // The caller needs the error of the write, and not that of the clean-up.
  }
}

/** Writes the whole content of an open file, and closes the file. */
function write(handle: number, text: string, isDurable: boolean, owner?: Owner): void {
  try {
    if (owner !== undefined) giveTo(owner, (uid, gid) => fchownSync(handle, uid, gid));
    const bytes = Buffer.from(text);
    for (let written = 0; written < bytes.length; ) written += writeSync(handle, bytes, written, undefined, written);
    ftruncateSync(handle, bytes.length);
    if (isDurable) syncIfPossible(handle);
  } finally {
    closeSync(handle);
  }
}

function syncIfPossible(handle: number): void {
  try {
    fsyncSync(handle);
  } catch (error) {
    if (!NO_SYNC.has(codeOf(error))) throw error;
  }
}

/**
 * Calls `chown` with the given owner if this process runs as root. A command under `sudo` needs this, because it writes
 * files for a node that runs as another user. If a container or the permission model of Node.js forbids `chown`, root
 * remains the owner.
 */
export function giveTo({ uid, gid }: Owner, chown: (uid: number, gid: number) => void): void {
  if (process.geteuid?.() !== 0 || uid === 0) return;
  try {
    chown(uid, gid);
  } catch (error) {
    if (codeOf(error) !== "EPERM" && codeOf(error) !== "ERR_ACCESS_DENIED") throw error;
  }
}
