/** What the lanes need from the archive of a keeper. Other keepers send only their disks, and the archive has the rest. */
import type { Batch } from "@meshwork/log";

export interface KeeperArchive {
  /** Returns a short wait while a new keeper learns what its archive has, so that nobody sends those events again. */
  whileBehind(): Promise<void> | undefined;
  /** Returns a wait if the archive may have events that come before these. Only the wait of a pull can fail. */
  beforeStore(batches: readonly Batch[], way: "pushed" | "pulled"): Promise<void> | undefined;
  /** Resolves when the log has seen all that the archive has now. */
  catchUp(): Promise<void>;
}
