/** Reads a topic live for as long as its caller wants, and resumes after each failure. */

import { isThenable, type MeshError, sleep } from "@meshwork/base";
import type { Clock } from "@meshwork/log";
import type { ReadQuery } from "../topics/reading/query.js";
import type { ReadEvent } from "../topics/reading/read-event.js";
import type { Topic } from "../topics/topic.js";

const RETRY_MS = 1_000;

export interface FollowQuery
  extends Pick<
    ReadQuery,
    "after" | "key" | "includeExpired" | "onLoss" | "onChunk" | "onKept" | "onlyKept" | "viaDisk" | "what"
  > {
  /** `follow` resolves when this signal aborts. */
  readonly signal: AbortSignal;
}

export interface FollowOptions {
  readonly clock: Clock;
  /** Called with each error after which `follow` resumes. */
  readonly onError?: (error: unknown) => void;
  /** If true, `follow` retries when the keepers refuse this node. By default, such a refusal makes `follow` reject. */
  readonly retriesRefusals?: boolean;
}

/**
 * Calls `onBatch` with each batch of events, and waits if it returns a promise. If the read or `onBatch` fails, `follow`
 * waits for a second, and resumes after the last batch that `onBatch` has finished.
 */
export async function follow(
  topic: Pick<Topic, "read">,
  query: FollowQuery,
  onBatch: (events: readonly ReadEvent[]) => unknown,
  { clock, onError, retriesRefusals = false }: FollowOptions,
): Promise<void> {
  const { signal } = query;
  // The last handled event. Its position is computed only when a read has to resume.
  let last: ReadEvent | undefined;
  while (!signal.aborted) {
    try {
      for await (const events of topic.read({ ...query, after: last?.reached ?? query.after, live: true })) {
        const handling = onBatch(events);
        if (isThenable(handling)) await handling;
        last = events.at(-1);
      }
    } catch (error) {
      if (signal.aborted) return;
      if (!retriesRefusals && (error as MeshError).code === "MESH_E_NOT_ADMITTED") throw error;
      onError?.(error);
    }
    // Pause before the next attempt even if the read has not failed. While the node is closing, a live read ends
    // without an error, and this loop would otherwise spin.
    await backOff(clock, signal);
  }
}

/** Waits before the next attempt to read, or until the signal aborts. */
export const backOff = (clock: Clock, signal: AbortSignal): Promise<void> => sleep(clock, RETRY_MS, signal);
