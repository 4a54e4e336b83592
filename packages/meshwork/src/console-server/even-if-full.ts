/**
 * Lets the console start on a full disk, which is when an operator needs it most. Files that cannot be written at
 * startup are written once there is space.
 */
import { isNoSpace } from "@meshwork/log";

/**
 * The interval between attempts to write a file. It is short, because commands cannot find the console until
 * `console.json` is written.
 */
const RETRY_MS = 2_000;

/** Calls `write`. If the disk is full, it warns once, and tries again until the write succeeds or `signal` aborts. */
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
    if (!isNoSpace(error)) throw error;
    process.emitWarning(`${(error as Error).message}; the console writes the file when there is space`, {
      code: "MESH_E_DATA_DIR",
    });
    setTimeout(retry, RETRY_MS).unref();
  }
}
