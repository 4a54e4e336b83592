/**
 * The operations of a keeper's archive that replication uses. Other keepers send only the events on their disks, so
 * older events have to come from the archive.
 */

import { MESH_ERRORS, MeshError } from "@meshwork/base";
import type { Batch } from "@meshwork/log";

export interface KeeperArchive {
  /**
   * Returns a promise while a new keeper is finding out which events its archive has. Pushes and pulls wait briefly for
   * the promise, so that no node sends the archived events again.
   */
  whileBehind(): Promise<void> | undefined;
  /**
   * Called before batches are stored. If the archive may have events that precede these batches, returns a promise that
   * the caller must await first. The promise can reject only for pulled batches.
   */
  beforeStore(batches: readonly Batch[], way: "pushed" | "pulled"): Promise<void> | undefined;
  /**
   * Resolves when the log's position `seen` includes all events that are now in the archive. `seen` lists the events
   * that the log has or once had.
   */
  catchUp(): Promise<void>;
}

/**
 * If a read has failed because of a keeper's archive, returns the error for the program. Otherwise returns undefined.
 */
export function archiveErrorIn(error: unknown, keeper = "a keeper"): MeshError | undefined {
  const { handlerCode, detail = "" } = (error ?? {}) as Partial<MeshError>;
  if (handlerCode !== "MESH_E_ARCHIVE" && handlerCode !== "MESH_E_OVERTAKEN") return undefined;
  return new MeshError(handlerCode, `at ${keeper}, ${detail.split(`${MESH_ERRORS[handlerCode].what}: `).at(-1)}`);
}
