/**
 * Defines what the acceptance suite of sinks needs from a target. Each file in `targets/` exports one `TargetAdapter`
 * under the name `adapter`, and the suite runs over all of them.
 */

/** An event as the target holds it. The suite's JSON bodies have the form in which PostgreSQL prints `jsonb`. */
export interface Copy {
  readonly id: string;
  /** A Unix time in ms, like `expires`. */
  readonly time: number;
  readonly expires: number | undefined;
  readonly key: string | undefined;
  /** An event without headers has an empty object. */
  readonly headers: Readonly<Record<string, string>>;
  /** A deletion has an empty body. */
  readonly body: Uint8Array;
  readonly isDeletion: boolean;
}

export interface TargetAdapter {
  /** If true, each kill of a sink may repeat one request. A graceful stop repeats nothing with any target. */
  readonly isAtLeastOnce?: boolean;
  /** If true, the target cannot tell the sink that it was restored, so the operator rewinds the sink. */
  readonly needsRewind?: boolean;
  /** How many events are appended before each kill. Default: 2,000. */
  readonly eventsPerKill?: number;
  /** The kills are spread over this time after the append, in which the sink should store the events. Default: 200. */
  readonly killWindowMs?: number;
  /** Starts a real server, and installs it if necessary. All tests of the target share it, each with its own topic. */
  start(): Promise<TargetServer>;
}

export interface TargetServer {
  /** Returns MESH_SINK_URL for this topic, and any further variables of the sink's node. */
  envFor(topic: string): { readonly MESH_SINK_URL: string } & Readonly<Record<string, string>>;
  /**
   * Reads everything that the target holds of the topic, without our own code and with all duplicates. The events come
   * in the target's order, or by their number `n` if the target has no order. It may reject while there are none.
   */
  read(topic: string): Promise<readonly Copy[]>;
  /** Makes the target unreachable, as by a crash. It keeps its data. */
  goDown(): Promise<void>;
  comeBack(): Promise<void>;
  /** Takes a backup, and resolves with a function that restores it. The sink is running and idle both times. */
  backUp(topic: string): Promise<() => Promise<void>>;
  stop(): Promise<void>;
}
