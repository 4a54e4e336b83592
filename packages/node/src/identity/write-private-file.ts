/**
 * Replaces a file that only its owner may read. The new file is written under a temporary name, synced and renamed, so
 * that a crash leaves either the old file or the new one. The file's owner does not change. If the path is a symbolic
 * link, the link stays and its target is replaced.
 *
 * A bind-mounted file, as in a container, cannot be replaced by renaming. It is overwritten in place, and a crash
 * during the write can damage it.
 */
import {
  closeSync,
  constants,
  fchownSync,
  fsyncSync,
  ftruncateSync,
  openSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  writeSync,
} from "node:fs";

/**
 * These error codes mean that a file cannot be replaced, because its directory is not writable or the file is a mount
 * point.
 */
const IRREPLACEABLE: readonly (string | undefined)[] = ["EBUSY", "EXDEV", "EROFS", "EACCES", "EPERM"];

export function writePrivateFile(path: string, content: object): void {
  const bytes = Buffer.from(`${JSON.stringify(content)}\n`);
  const target = targetOf(path);
  try {
    replace(target, bytes);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (!IRREPLACEABLE.includes(code) || statSync(target, { throwIfNoEntry: false }) === undefined) throw error;
    overwrite(target, bytes);
  }
}

function targetOf(path: string): string {
  try {
    return realpathSync(path);
  } catch {
    // The file does not exist yet, so there is no symbolic link to follow.
    return path;
  }
}

function replace(path: string, bytes: Uint8Array): void {
  const temporary = `${path}.${process.pid}.tmp`;
  try {
    const before = statSync(path, { throwIfNoEntry: false });
    write(temporary, constants.O_WRONLY | constants.O_CREAT | constants.O_TRUNC, bytes, (handle) => {
      if (before !== undefined) giveTo(before, (uid, gid) => fchownSync(handle, uid, gid));
    });
    renameSync(temporary, path);
  } catch (error) {
    rmSync(temporary, { force: true });
    throw error;
  }
}

/** Overwrites a file without emptying it first, so that a full disk leaves the old content. */
export function overwrite(path: string, bytes: Uint8Array): void {
  write(path, constants.O_WRONLY, bytes);
}

function write(path: string, flags: number, bytes: Uint8Array, prepare: (handle: number) => void = () => {}): void {
  const handle = openSync(path, flags, 0o600);
  try {
    prepare(handle);
    for (let written = 0; written < bytes.length; ) written += writeSync(handle, bytes, written, undefined, written);
    ftruncateSync(handle, bytes.length);
    syncFile(handle);
  } finally {
    closeSync(handle);
  }
}

/**
 * These error codes mean that fsync is unavailable. The permission model of Node.js always forbids fsync, and some
 * network file systems lack it.
 */
const IMPOSSIBLE: readonly (string | undefined)[] = ["ERR_ACCESS_DENIED", "EINVAL", "ENOSYS", "ENOTSUP"];

/**
 * Flushes the file to disk. If fsync is unavailable, the function does nothing, and a power failure can lose the last
 * write.
 */
export function syncFile(handle: number): void {
  try {
    fsyncSync(handle);
  } catch (error) {
    if (!IMPOSSIBLE.includes((error as NodeJS.ErrnoException).code)) throw error;
  }
}

/**
 * Calls `chown` with the given owner if this process runs as root. A command under `sudo` needs this, because it writes
 * files for a node that runs as another user. If a container or the permission model of Node.js forbids `chown`, root
 * remains the owner.
 */
export function giveTo(
  { uid, gid }: { readonly uid: number; readonly gid: number },
  chown: (uid: number, gid: number) => void,
): void {
  if (process.geteuid?.() !== 0 || uid === 0) return;
  try {
    chown(uid, gid);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code !== "EPERM" && code !== "ERR_ACCESS_DENIED") throw error;
  }
}
