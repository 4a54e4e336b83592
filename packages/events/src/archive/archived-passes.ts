/** Recovers writers' passes from the archive when they are missing from a keeper's disk. */
import { writerOf } from "@meshwork/log";
import type { Catalog } from "./catalog.js";
import type { ArchiveContext } from "./context.js";
import { roomFor } from "./downloads.js";
import { seek } from "./walk.js";

/**
 * Recovers the missing passes of the given writers. Each pass is read from the first archive object that has events of
 * its writer. Call this only after the bucket has been listed, which sets `catalog.view`. This function waits for
 * memory for each download, so the caller must not hold memory that is reserved for another archive object.
 */
export async function learnArchivedPasses(
  { passes }: ArchiveContext,
  catalog: Catalog,
  ids: Iterable<string>,
): Promise<void> {
  const { downloads, own } = catalog;
  const { objects, readable } = catalog.view!;
  for (const id of ids) {
    const events = readable.onlyWriter(writerOf(id));
    if (events.count === 0 || !passes.lacks(id)) continue;
    const object = objects[await seek(catalog, objects, events, own)]!;
    const hold = await roomFor(own, object.bytes + object.size);
    const body = await downloads.read(object, own.signal, (open) => open.body()).finally(() => hold.release());
    // Recover all passes in the archive object. A disk that has lost one writer's pass has probably lost the passes of
    // other writers.
    for (const [line] of body?.passes.matchAll(/^[0-9a-f]{64} .*$/gm) ?? []) {
      passes.learnLine(line);
      await own.share.turn();
    }
  }
}
