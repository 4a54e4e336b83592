/** Says which of some events this node has. */
import type { Share } from "@meshwork/base";
import { joinLosses, type Position, writerOf } from "@meshwork/log";
import { reclaimedOf } from "../topics/losses/inquiry.js";
import type { Replica } from "../topics/storage/replica.js";
import { type EventId, HOLDING } from "./messages.js";

const covers = (position: Position | undefined, { node, incarnation, n }: EventId): boolean =>
  position?.missing(writerOf(node), incarnation, n, n).length === 0;

/** Returns the holdings of a keeper of which only a position is known. Such a position proves no absence. */
export const holdingsIn = (position: Position | undefined, events: readonly EventId[]): string =>
  events.map((event) => (covers(position, event) ? HOLDING.held : HOLDING.unsure)).join("");

export async function holdingsOf(
  { log, archive, replicator }: Replica,
  events: readonly EventId[],
  share: Share,
  compacts: boolean,
): Promise<string> {
  await log.integrity.countLosses();
  // An event that waits for the disk is not lacking.
  await log.flush();
  const view = archive?.catalog.view;
  const mayHideEvents = !log.isEndKnown || log.integrity.mayRecover || (archive !== undefined && view === undefined);
  const [accepted, reclaimed] = [joinLosses(log.acceptedLosses).events, reclaimedOf(log)];
  const holdingOf = (event: EventId): string => {
    if (covers(view?.readable, event)) return HOLDING.held;
    if (covers(log.seen, event) && !covers(log.deleted, event)) return HOLDING.held;
    // A log counts an accepted loss as deleted, but the device's copy can still replace the event.
    if (covers(accepted, event)) return HOLDING.lacking;
    if (covers(log.deleted, event) || covers(reclaimed, event)) return compacts ? HOLDING.replaced : HOLDING.deleted;
    if (replicator.losses.isRepairing && covers(log.missing, event)) return HOLDING.unsure;
    // A log that has adopted the deletions of another keeper may not know the incarnations of the deleted events.
    const writer = writerOf(event.node);
    const mayBeDeleted = log.deleted.endsOf(writer).some(({ n }) => n >= event.n) && !log.deleted.isClear(writer);
    return mayHideEvents || mayBeDeleted ? HOLDING.unsure : HOLDING.lacking;
  };
  let holdings = "";
  for (const event of events) {
    const turn = share.step();
    if (turn !== undefined) await turn;
    holdings += holdingOf(event);
  }
  if (log.defersSyncs) await log.sync();
  return holdings;
}
