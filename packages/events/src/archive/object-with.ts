/** Finds and reads the archive object that holds one event, for a reader that knows events by their ids. */
import { unlessAborted } from "@meshwork/base";
import { type Batch, type EventId, isInBatch, type Pacing, Position } from "@meshwork/log";
import type { Catalog } from "./catalog.js";
import type { ArchiveContext } from "./context.js";
import type { ArchiveObject } from "./names.js";
import { ObjectStream } from "./object-stream.js";
import { seek } from "./walk.js";

/**
 * Yields the verified batches of the object with the event. It may yield those of other objects first. Requires
 * `catalog.view` to be set.
 *
 * Reading a header takes a whole download. So the search first tries the object after the last one that is known to
 * precede the event. A reader that goes through the archive in order then downloads each object once.
 */
export async function* readObjectWith(
  context: ArchiveContext,
  catalog: Catalog,
  id: EventId,
  pacing: Pacing,
): AsyncGenerator<readonly Batch[]> {
  const { downloads } = catalog;
  const event = new Position(catalog.view!.readable.incarnations);
  event.add(id.writer, id.incarnation, id.n);
  const precedes = (object: ArchiveObject) => downloads.cachedHead(object)?.after.contains(event) === false;
  let objects = catalog.view!.objects;
  objects = objects.slice(objects.findLastIndex(precedes) + 1);
  const stream = new ObjectStream(context, downloads, pacing);
  stream.keepsHeads = true;
  try {
    while (objects.length > 0 && catalog.view!.readable.contains(event)) {
      const object = objects[0]!;
      let [isFound, unread] = [false, object.size];
      for await (const chunk of stream.chunksOf(object)) {
        for (const { bytes } of chunk) unread -= bytes.length;
        if (precedes(object)) break;
        isFound ||= chunk.some((batch) => isInBatch(id, batch));
        yield await context.passes.proven(chunk, "read");
      }
      stream.release();
      // The object has expired or is damaged. A new listing tells which of the two has happened to its events.
      if (unread > 0 && !precedes(object)) await unlessAborted(catalog.look(), stream.signal);
      if (isFound) return;
      objects = objects.slice(1);
      objects = objects.slice(await seek(catalog, objects, event, stream));
    }
  } finally {
    stream.close();
  }
}
