/**
 * The options and services that the classes of a topic's archive share. They come from the `Replica`, which is this
 * node's copy of the topic.
 */
import type { Batch, Folder, Log } from "@meshwork/log";
import type { Replicator } from "@meshwork/replicator";
import type { EventsHost } from "../host.js";
import type { RetentionClock } from "../time/retention-clock.js";
import type { Bucket } from "./bucket.js";

export interface ArchiveOptions {
  readonly host: EventsHost;
  readonly bucket: Bucket;
  /** The topic's name with its realm, such as `shop/sales`. It is also the topic's folder in the bucket. */
  readonly key: string;
  readonly log: Log;
  /** The topic's folder on this disk. */
  readonly folder: Folder;
  readonly replicator: Replicator;
  readonly objectBytes: number;
  /** Events that do not fill an object are uploaded after this time. */
  readonly everyMs: number;
  /** The topic's size limit on the local disk (the option `bytes`). */
  readonly maxBytes: number | undefined;
  /** Returns the current age limit for archive objects, or undefined if objects never expire. */
  readonly maxAgeMs: () => number | undefined;
  /** Tells how much time this node has seen pass. No object expires sooner, whatever the bucket's clock says. */
  readonly retentionClock: RetentionClock;
  readonly passes: {
    /** Asks the other keepers for these writers' passes, if this keeper lacks any. */
    askForMissing(ids: ReadonlySet<string>): Promise<unknown>;
    /** Whether the writer `id` needs a pass, and this keeper does not have a copy of that pass. */
    lacks(id: string): boolean;
    linesOf(ids: ReadonlySet<string>): string;
    learnLine(line: string): void;
    /** Returns the batches that are correctly signed, and whose writers have a pass and may write the topic. */
    proven(batches: readonly Batch[], use: "read" | "store"): Promise<readonly Batch[]>;
  };
  /** Creates the topic's folder on disk, and keeps this node's copy of the topic open until the node closes. */
  readonly keepOpen: () => Promise<unknown>;
  /** Whether another topic shows if the bucket is the right one, so that an empty archive of this topic means nothing. */
  readonly isAddressProven: () => boolean;
  /** Whether the disk held any topic when the node started. */
  readonly hadTopics: () => boolean;
  /**
   * Called when the set of safely archived events may have grown. The log may then be able to delete further local
   * files.
   */
  readonly onSettled: () => void;
}

export interface ArchiveContext extends ArchiveOptions {
  /** Aborts when the archive has closed. */
  readonly signal: AbortSignal;
}
