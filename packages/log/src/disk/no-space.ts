/** Whether an error, or one of its causes, says that a disk or a quota has no bytes or no inodes left. */
export function isNoSpace(error: unknown): boolean {
  if (!(error instanceof Object)) return false;
  const { code, cause } = error as NodeJS.ErrnoException;
  // Node.js has no name for EDQUOT, and reports its number: 122 on Linux, 69 on macOS.
  return /^(ENOSPC|EDQUOT|Unknown system error -(122|69))$/.test(String(code)) || isNoSpace(cause);
}

/** Whether an error, or one of its causes, says that the file system is read-only. */
export function isReadOnly(error: unknown): boolean {
  return error instanceof Error && ((error as NodeJS.ErrnoException).code === "EROFS" || isReadOnly(error.cause));
}

/** Whether a write has failed because its disk takes no data. A node that has run before starts on such a disk. */
export const isUnwritable = (error: unknown): boolean => isNoSpace(error) || isReadOnly(error);
