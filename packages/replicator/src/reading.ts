/** Defines one read of a program, and the small functions that all ways of reading share. */

import type { MeshError } from "@meshwork/base";
import type { Batch, Beginning, Clock, Pacing, Position, ReadOffset, Span } from "@meshwork/log";
import type { ReadLosses } from "./read-losses.js";
import type { Replicator } from "./replicator.js";
import type { TopicServer } from "./topic-server.js";
import type { Unproven } from "./unproven.js";

/** A reader pauses for this long before it tries again. */
export const PAUSE_MS = 500;
/** A leaf doubles its pause after each failed attempt to read from a keeper, up to this limit. */
export const MAX_LEAF_PAUSE_MS = 300_000;
/**
 * A reader waits this long before it assumes that there is no keeper. A new node learns all members within this time.
 */
export const NO_KEEPER_MS = 5_000;

export interface Reading extends Pacing {
  /** The events that the program already has. The position grows with each event that is read. */
  readonly position: Position;
  /**
   * Where the read begins: at the last few events (`last`), or at a time (`sinceMs`). Once a keeper or the local log
   * has chosen the starting point, retries ignore `last` and continue from `position`. `sinceMs` also applies to
   * retries.
   */
  readonly beginning: Beginning | undefined;
  readonly live: boolean;
  readonly signal: AbortSignal;
  /** A read that is not live fails after this time without progress. */
  readonly timeoutMs: number;
  /** When the program called `read`, by the replicator's clock. */
  readonly askedAtMs: number;
  /**
   * The events that this node and its programs had when `read` was called. This is set only for a live read with
   * `last`.
   */
  readonly seenBefore: Position | undefined;
  /**
   * Returns how many delivered events the program has not consumed yet. The reader uses this number to report progress
   * to keepers.
   */
  readonly untaken?: (() => number) | undefined;
  /** A live read calls this whenever bytes arrive from a keeper, even if they complete no event. */
  readonly onChunk?: (() => void) | undefined;
  /** Called with the time of the last batch whenever a keeper's log supplies batches, even if the reader has them. */
  readonly onKept?: ((timeMs: number) => void) | undefined;
  /** Called with each list of events at the moment at which the events enter `position`. */
  readonly onDecoded?: (events: readonly unknown[]) => void;
  /** Returns true while no keeper has chosen the beginning of a live read with `last` or `since`. */
  readonly isEarly?: () => boolean;
  /** If true, a live read gets this node's own events only when a keeper has them. */
  readonly onlyKept?: boolean | undefined;
  /** If true, the program does not count as a reader of the topic, and keepers do not record its progress. */
  readonly looks?: boolean | undefined;
  /** The read returns only events whose keys match this filter. */
  readonly key?: string | undefined;
  /** The name of the client, if the node reads on behalf of a client. */
  readonly client?: string | undefined;
  /** The offset on the local disk at which an earlier read of the program ended. */
  readonly offset?: ReadOffset | undefined;
  /** If true, the read returns expired events instead of skipping them. */
  readonly includeExpired?: boolean | undefined;
  /** True if a live read has keepers left that it has not tried, so that it need not wait long for a slow keeper. */
  readonly hasOtherKeepers?: boolean;
  /** Collects the events that keepers could not prove authentic. `read` sets this field if the read is not live. */
  readonly unproven?: Unproven;
  /** Is told about the lost events that the read lacks. */
  readonly losses?: ReadLosses | undefined;
  /** If true, a read of only the local disk waits for the repair of lost events, as every other read does. */
  readonly awaitsRepair?: boolean | undefined;
  /** Called before a stream drops the batches that are not `proven`. It can throw to end the stream instead. */
  readonly beforeDropping?: ((batches: readonly Batch[], proven: readonly Batch[]) => void) | undefined;
  /** If true, a node that keeps the topic against a rule reads as a keeper does: it pulls, and reads its own log. */
  readonly viaDisk?: boolean | undefined;
  /** If true, a keeper's stream fails with `KeeperHasDeleted` if that keeper has deleted events that the reader lacks. */
  readonly refusesDeletions?: boolean | undefined;
}

/** Ends the stream of a keeper before its first event, so that the read can begin with a keeper that has more. */
export class KeeperHasDeleted extends Error {}

export interface TopicReaderOptions<T> {
  readonly replicator: Replicator;
  readonly server: TopicServer;
  /**
   * Adds the batches to the program's position. Returns those of their events that were not in the position before and
   * that the read's options select.
   */
  readonly eventsOf: (batches: readonly Batch[], reading: Reading) => readonly T[];
  /** Returns the time at which the event was appended, in ms. */
  readonly timeOf: (event: T) => number;
  /** Returns the event's number, which orders the events that a writer has appended in the same ms. */
  readonly numberOf?: (event: T) => number;
  /** Returns the batches without those that the keeper cannot prove to be authentic. */
  readonly prove: (keeper: string, batches: readonly Batch[]) => Promise<readonly Batch[]>;
  /** Asks the keeper for the writer's pass, unless this node has it. Resolves with whether this node has it then. */
  readonly findPass?: (keeper: string, writer: string) => Promise<boolean>;
  /** Tells whether this node knows the members of the mesh, and whether it is the only member. */
  readonly mesh: () => { readonly isKnown: boolean; readonly isAlone: boolean };
  /** Called repeatedly while the topic has no keeper, once a live reader has waited for longer than `NO_KEEPER_MS`. */
  readonly onNoKeeper: () => void;
  /** Returns an error if the topic is in a linked mesh and this node is no longer allowed to read it. */
  readonly refusal?: () => MeshError | undefined;
  /**
   * Whether other nodes use this node as a keeper. If a rule forbids that, nobody sends the node events, so it has to
   * read as any other node does. Default: the replicator's option `keeps`.
   */
  readonly isKeeper?: () => boolean;
}

export const readsAsKeeper = <T>({ isKeeper, replicator }: TopicReaderOptions<T>): boolean =>
  isKeeper?.() ?? replicator.options.keeps;

/** Like the option `eventsOf`, but a live read also checks whether these are lost events that have come back. */
export function eventsOf<T>(options: TopicReaderOptions<T>, batches: readonly Batch[], reading: Reading): readonly T[] {
  const events = options.eventsOf(batches, reading);
  reading.onDecoded?.(events);
  if (batches.length > 0) reading.onKept?.(batches.at(-1)!.timeMs);
  if (reading.live) reading.losses?.advanced();
  return events;
}

/**
 * Returns the options that define where a read begins, for a request that is sent now. For a live read, they include
 * how long ago the program started the read, so that it also gets the events that have arrived since. For a read that
 * is not live, the starting point is chosen among the events that exist now.
 */
export function beginningNow(
  clock: Clock,
  { beginning, askedAtMs, live, key }: Reading,
  travelMs = 0,
): Beginning | undefined {
  const askedMsAgo = Math.ceil(clock.nowMs() - askedAtMs + travelMs);
  if (beginning === undefined) return undefined;
  return live ? { ...beginning, askedMsAgo, key } : { ...beginning, key };
}

/** Returns the read that continues this read once its starting point has been chosen. */
export const afterAnswer = ({ beginning, ...rest }: Reading): Reading => ({
  ...rest,
  beginning: beginning?.sinceMs === undefined ? undefined : { sinceMs: beginning.sinceMs },
});

/** Limits a read that is not live to `last` events, even if more events are written meanwhile. */
export async function* atMost<T>(
  { live, beginning }: Reading,
  chunks: AsyncGenerator<readonly T[]>,
): AsyncGenerator<readonly T[]> {
  let left = live ? Number.POSITIVE_INFINITY : (beginning?.last ?? Number.POSITIVE_INFINITY);
  if (left === 0) return;
  for await (const events of chunks) {
    yield events.slice(0, left);
    left -= events.length;
    if (left <= 0) return;
  }
}

/**
 * Copies the incarnations of these batches, and the incarnations before them, from `known` to `position`. The earlier
 * incarnations are needed because a position lists each writer's last few incarnations, even those from which the
 * reader got no event.
 */
export function learnIncarnations(position: Position, known: Position, batches: readonly Span[]): void {
  for (const { writer, incarnation } of batches) {
    if (!position.incarnations.knows(writer, incarnation))
      position.incarnations.adopt(known.incarnations, writer, incarnation);
  }
}
