/** The options and services that a replica passes to the classes of its archive. */
import type { Batch, Folder, Log } from "@meshwork/log";
import type { Replicator } from "@meshwork/replicator";
import type { EventsHost } from "../host.js";
import type { Bucket } from "./bucket.js";

export interface ArchiveOptions {
  readonly host: EventsHost;
  readonly bucket: Bucket;
  /** The topic's key, which is also its folder in the bucket. */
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
  /** Returns the age at which objects expire now, or undefined if they stay for ever. */
  readonly maxAgeMs: () => number | undefined;
  readonly passes: {
    /** Asks the other keepers for these writers' passes, if this keeper lacks any. */
    askForMissing(ids: ReadonlySet<string>): Promise<unknown>;
    /** Whether the writer needs a pass, and this keeper knows none. */
    lacks(id: string): boolean;
    linesOf(ids: ReadonlySet<string>): string;
    learnLine(line: string): void;
    /** Returns the batches that are correctly signed, and whose writers have a pass and may write the topic. */
    proven(batches: readonly Batch[], use: "read" | "store"): Promise<readonly Batch[]>;
  };
  /** Creates the topic's folder, and keeps its replica open. */
  readonly keepOpen: () => Promise<unknown>;
  /** Called when more events may be safely archived, so that the log can delete further local files. */
  readonly onSettled: () => void;
}

export interface ArchiveContext extends ArchiveOptions {
  /** Aborts when the archive has closed. */
  readonly signal: AbortSignal;
}
