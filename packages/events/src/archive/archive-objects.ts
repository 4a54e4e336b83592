/** Downloads and decodes an archive's objects for `mesh archive`, without a running node. */

import { DecodeError } from "@meshwork/base";
import type { Batch } from "@meshwork/log";
import type { Bucket } from "./bucket.js";
import type { ArchiveObject } from "./names.js";
import { batchesIn, type ObjectHead, openObject } from "./object-format.js";

export interface ArchivePlace {
  readonly bucket: Bucket;
  /** The topic, as `<mesh>/<topic>`. This is also the name of the topic's folder in the bucket. */
  readonly key: string;
  readonly signal: AbortSignal;
}

interface Content extends ObjectHead {
  readonly batches: readonly Batch[];
  readonly passes: readonly string[];
}

/**
 * Yields each object with its content. With `loadsAhead`, the next object is loaded while the caller is busy.
 */
export async function* contentsOf(
  place: ArchivePlace,
  chain: readonly ArchiveObject[],
  loadsAhead = true,
): AsyncGenerator<[ArchiveObject, Content | DecodeError | undefined]> {
  let ahead: ReturnType<typeof load> | undefined;
  for (const [index, object] of chain.entries()) {
    const content = await (ahead ?? load(place, object));
    place.signal.throwIfAborted();
    const next = chain[index + 1];
    ahead = next && loadsAhead ? load(place, next) : undefined;
    // Avoid an unhandled rejection. The next iteration awaits this promise, and throws its error.
    ahead?.catch(() => {});
    yield [object, content];
  }
}

/** Resolves with undefined if the object is gone. */
async function load(
  { bucket, key, signal }: ArchivePlace,
  object: ArchiveObject,
): Promise<Content | DecodeError | undefined> {
  const bytes = await bucket.get(key, object.name, signal);
  if (bytes === undefined) return undefined;
  try {
    const opened = await openObject(object, bytes);
    const { batches, passes } = await opened.body();
    return { ...(await opened.head()), batches: [...batchesIn(batches)], passes: passes.split("\n").filter(Boolean) };
  } catch (error) {
    if (error instanceof DecodeError) return error;
    throw error;
  }
}
