/**
 * The part of a keeper's archive that the lanes use. Other keepers send only the events on their disks, so older events
 * have to come from the archive.
 */
import type { Batch } from "@meshwork/log";
import { MESH_ERRORS, MeshError } from "@meshwork/protocol";

export interface KeeperArchive {
  /**
   * Returns a promise while a new keeper is learning what its archive has. Lanes wait briefly for it, so that nobody
   * sends the archived events again.
   */
  whileBehind(): Promise<void> | undefined;
  /**
   * Returns a promise to wait for if the archive may have events that precede these batches. The promise can reject
   * only for pulled batches.
   */
  beforeStore(batches: readonly Batch[], way: "pushed" | "pulled"): Promise<void> | undefined;
  /** Resolves when the log has seen all that the archive has now. */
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
