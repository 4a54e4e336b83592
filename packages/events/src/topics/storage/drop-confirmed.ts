/**
 * Frees space on the nearly full disk of a writer that does not keep the topic. The writer deletes the events that a
 * keeper has already stored. A keeper must never do that, because two keepers could then both delete an event.
 */

import { invariant } from "@meshwork/base";
import { askKeeper, type Replicator } from "@meshwork/replicator";

/**
 * If a log is smaller than this, none of its events are deleted. Freeing so little space is not worth a request to the
 * keepers.
 */
const MIN_BYTES = 256 * 1024;

/**
 * Deletes local events that a keeper has stored. It asks all keepers at once, and resolves as soon as one answer has
 * let it delete all or nearly all events. An unresponsive keeper then does not delay the appends that wait for space.
 */
export async function dropConfirmed(replicator: Replicator): Promise<void> {
  const { log, keeps } = replicator.options;
  invariant(!keeps, "a keeper does not delete events because another keeper has them");
  if (log.bytes < MIN_BYTES || replicator.keepers.length === 0) return;
  const dropAfterAnswer = async (keeper: string) => {
    const { has } = await askKeeper(replicator, keeper, "own events");
    if (has === undefined) throw new Error(`${keeper} has not answered`);
    await log.retention.trim(0, has.held);
    if (log.bytes < MIN_BYTES) return;
    if (!has.held.rebasedOn(log.seen.incarnations).contains(log.held)) throw new Error(`${keeper} lacks events`);
    // Begin a new file, because a log deletes only whole files, and never its newest file.
    await log.retention.beginFile();
    await log.retention.trim(0, has.held);
  };
  // `Promise.any` rejects if every keeper either failed to answer or lacks some events. Ignore that failure: the
  // unconfirmed events simply stay on this disk.
  await Promise.any(replicator.keepers.map(({ id }) => dropAfterAnswer(id))).catch(() => {});
}
