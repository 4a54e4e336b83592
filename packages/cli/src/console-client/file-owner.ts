/**
 * Checks who owns the files below `./.mesh`, where commands look for a node or console by default. In a shared
 * directory such as /tmp, another user could plant a socket or a console.json there. That user would then receive a
 * command's arguments, tickets, tokens and standard input. A command that searches there therefore trusts only files of
 * the current user and of root. Root is included because mounted files, for example, often belong to root.
 */
import { lstatSync, type Stats } from "node:fs";
import { dirname } from "node:path";

const WRITABLE_BY_ALL = 0o002;
const STICKY = 0o1000;

/**
 * Returns whether another user controls `path`, or any directory between `path` and its ancestor `root`. Entries that
 * do not exist are ignored, and on Windows the result is always false.
 */
export function isOfOtherUser(path: string, root: string): boolean {
  const own = process.getuid?.();
  if (own === undefined) return false;
  for (let at = path; ; at = dirname(at)) {
    const found = statusOf(at);
    if (found !== undefined && found.uid !== own && found.uid !== 0) return true;
    if (found?.isDirectory() && (found.mode & WRITABLE_BY_ALL) !== 0 && (found.mode & STICKY) === 0) return true;
    if (at === root || at === dirname(at)) return false;
  }
}

/**
 * Returns undefined if the path does not exist, or if this user may not enter a parent directory. The caller checks the
 * parent's owner next.
 */
function statusOf(path: string): Stats | undefined {
  try {
    return lstatSync(path, { throwIfNoEntry: false });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "EACCES") return undefined;
    throw error;
  }
}
