/**
 * Lets the console start on a full disk, which is when an operator needs it most. Files that cannot be written at
 * startup are written once there is space.
 */
import { isUnwritable } from "@meshwork/log";

/**
 * The interval between attempts to write a file. It is short, because commands cannot find the console until
 * `console.json` is written.
 */
const RETRY_MS = 2_000;

/** Calls `write`. If the disk takes no data, it warns once, and retries until the write succeeds or `signal` aborts. */
export function evenIfFull(write: () => void, signal: AbortSignal): void {
  const retry = () => {
    try {
      if (!signal.aborted) write();
    } catch {
      setTimeout(retry, RETRY_MS).unref();
    }
  };
  try {
    write();
  } catch (error) {
    if (!isUnwritable(error)) throw error;
    process.emitWarning(`${(error as Error).message}; the console writes the file as soon as it can`, {
      code: "MESH_E_DATA_DIR",
    });
    setTimeout(retry, RETRY_MS).unref();
  }
}
