/**
 * Reads the archive's objects, starting at a given position, and verifies their batches (rule 8 of
 * docs/reference/archive-format.md).
 */
import { unlessAborted } from "@meshwork/base";
import type { Batch, Pacing, Position } from "@meshwork/log";
import type { Unproven } from "@meshwork/replicator";
import type { Catalog } from "./catalog.js";
import type { ArchiveContext } from "./context.js";
import type { Requester } from "./downloads.js";
import type { ArchiveObject } from "./names.js";
import { addIfNew } from "./new-batches.js";
import { ObjectStream } from "./object-stream.js";

export interface Walk extends Pacing {
  /**
   * The events that the caller already has or does not want. `walk` extends this position by each batch that it reads.
   */
  readonly passed: Position;
  /**
   * The events that the caller needs. `walk` ends when it has read them. It also yields the events before them, to keep
   * each writer's order.
   */
  readonly wanted: Position;
  readonly use: "read" | "store";
  readonly unproven: Unproven;
}

/** Yields the verified batches of the archive in order. Requires `catalog.view` to be set. */
export async function* walk(context: ArchiveContext, catalog: Catalog, options: Walk): AsyncGenerator<Batch[]> {
  const { passed, wanted, use, unproven } = options;
  const stream = new ObjectStream(context, catalog.downloads, options);
  try {
    for (let number = 0, mustSeek = true, { repairs } = catalog; ; ) {
      // Start over if a lost object has been restored, because the walk may have skipped it.
      if (repairs !== catalog.repairs) [number, mustSeek, repairs] = [0, true, catalog.repairs];
      const { objects, readable } = catalog.view!;
      if (passed.contains(wanted.sharedWith(readable))) return;
      const later = objects.filter((object) => object.number > number);
      if (later.length === 0) return;
      if (mustSeek) stream.release();
      const at: number =
        mustSeek && passed.count > 0 ? await seek(catalog, later, readable.without(passed), stream) : 0;
      const object = later[at]!;
      mustSeek = true;
      let unread = object.size;
      for await (const chunk of stream.chunksOf(object, later[at + 1])) {
        for (const { bytes } of chunk) unread -= bytes.length;
        const batches = chunk.filter((batch) => addIfNew(passed, batch));
        if (batches.length === 0) continue;
        mustSeek = false;
        const proven = await context.passes.proven(batches, use);
        if (proven.length < batches.length) unproven.add(context.bucket.url, batches, proven);
        if (proven.length > 0) yield [...proven];
      }
      if (unread === 0) {
        number = object.number;
        continue;
      }
      // The object could not be read, so list the bucket again. `catalog.view` then omits the object, unless it has
      // been restored meanwhile.
      stream.release();
      await unlessAborted(catalog.look(), stream.signal);
    }
  } finally {
    stream.close();
  }
}

/** Finds by binary search where to start reading: no object before the returned index contains any of `events`. */
export async function seek(
  { downloads }: Catalog,
  objects: readonly ArchiveObject[],
  events: Position,
  requester: Requester,
): Promise<number> {
  let [low, high] = [0, objects.length - 1];
  // Try the last object first. It is usually the only object that a keeper lacks, and its header is cached.
  for (let middle = high; low < high; middle = Math.ceil((low + high) / 2)) {
    const head = await downloads.head(objects[middle]!, requester);
    await requester.share.turn();
    if (head === undefined || events.sharedWith(head.before).count > 0) high = middle - 1;
    else if (events.sharedWith(head.after).count > 0) return middle;
    else low = middle;
  }
  return low;
}
