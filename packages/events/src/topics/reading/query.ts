import type { MeshError } from "@meshwork/base";
import type { Pacing, Position, ReadOffset } from "@meshwork/log";

/** Says which events of a topic to read. An empty query reads what the keepers and this node have now, and ends. */
export interface ReadQuery extends Pacing {
  /** The read skips the events that this position covers. The read does not modify the position object. */
  readonly after?: Position | undefined;
  /** The read starts this many events before the end of the topic. */
  readonly last?: number | undefined;
  /** The read leaves out events from before this Unix time, by the clocks of their writers. */
  readonly sinceMs?: number | undefined;
  /** The read leaves out events from after this Unix time. They do not count as read in the positions of its events. */
  readonly untilMs?: number | undefined;
  /** With "at", `sinceMs` and `untilMs` apply to the field `at` of the events that have it. */
  readonly by?: "time" | "at" | undefined;
  /** The read returns only events whose keys match this filter. */
  readonly key?: string | undefined;
  readonly includeExpired?: boolean | undefined;
  /**
   * If true, the read decodes and returns only the last event of each batch. Call that event's method `withEarlier` to
   * decode all events of the batch when you need them. Decoded events then stay in memory only briefly, which keeps the
   * heap small during a long read. This option cannot be combined with `key`, `last` or a time. With this option,
   * the read also returns expired events.
   */
  readonly isLazy?: boolean | undefined;
  /** A live read waits for further events. It ends without an error when its signal aborts or the node closes. */
  readonly live?: boolean | undefined;
  /** With "disk", the read asks no other node. */
  readonly from?: "disk" | undefined;
  /**
   * A node that keeps a topic against a rule normally reads from the keepers, so the read runs ahead of its disk. With
   * this option, the node stores the events first. Use it if the reader later looks for the same events on the disk.
   */
  readonly viaDisk?: boolean | undefined;
  /** A read that is not live fails if a keeper that may have more events stays silent for this long. */
  readonly timeoutMs?: number | undefined;
  /** If this is set, keepers list the read among the topic's readers, and report its progress. */
  readonly tracking?: Tracking | undefined;
  /**
   * Caches the read's offset in the log. A caller that resumes later passes the same object, so that the log need not
   * search for the place to resume from.
   */
  readonly offset?: ReadOffset | undefined;
  /**
   * If true, a read that is not live fails with MESH_E_EVENTS_LOST after its last event, if it lacks lost events. Any
   * other read only warns of them, so that a loss does not stop its reader for ever.
   */
  readonly failsOnLoss?: boolean | undefined;
  /**
   * Called at the end of a read that is not live, and whenever the loss changes during a live read. `error` describes
   * the lost events that the read lacks, and is undefined if it lacks none.
   */
  readonly onLoss?: ((error: MeshError | undefined) => void) | undefined;
  /** A live read calls this whenever bytes arrive from a keeper, even if they complete no event. */
  readonly onChunk?: (() => void) | undefined;
  /** Called with the time of the last batch whenever a keeper's log supplies batches, even if the reader has them. */
  readonly onKept?: ((timeMs: number) => void) | undefined;
  /** If true, a live read gets this node's own events only when a keeper has them. */
  readonly onlyKept?: boolean | undefined;
  /**
   * If true, a read with `from: "disk"` waits for the repair of lost events, as every other read does. The options
   * `failsOnLoss` and `onLoss` imply this option.
   */
  readonly awaitsRepair?: boolean | undefined;
  /** Names the reader in the warning about lost events, for example "the group billing". */
  readonly what?: string | undefined;
}

export interface Tracking {
  /** The name of the client on whose behalf this node reads. Undefined for the node's own program. */
  readonly client?: string | undefined;
  /** Returns how many events the client was sent and has not confirmed. */
  readonly untaken?: (() => number) | undefined;
}
