/** What the lanes need from the archive of a keeper. Other keepers send only their disks, and the archive has the rest. */
import type { Batch } from "@meshwork/log";
import { MESH_ERRORS, MeshError } from "@meshwork/protocol";

export interface KeeperArchive {
  /** Returns a short wait while a new keeper learns what its archive has, so that nobody sends those events again. */
  whileBehind(): Promise<void> | undefined;
  /** Returns a wait if the archive may have events that come before these. Only the wait of a pull can fail. */
  beforeStore(batches: readonly Batch[], way: "pushed" | "pulled"): Promise<void> | undefined;
  /** Resolves when the log has seen all that the archive has now. */
  catchUp(): Promise<void>;
}

/** Returns the error for a program if a keeper's archive has failed its read, and undefined for any other error. */
export function archiveErrorIn(error: unknown, keeper = "a keeper"): MeshError | undefined {
  const { handlerCode, detail = "" } = (error ?? {}) as Partial<MeshError>;
  if (handlerCode !== "MESH_E_ARCHIVE" && handlerCode !== "MESH_E_OVERTAKEN") return undefined;
  return new MeshError(handlerCode, `at ${keeper}, ${detail.split(`${MESH_ERRORS[handlerCode].what}: `).at(-1)}`);
}
