/**
 * Stores the batches that a writer pushes in turn with the work of other peers and clients.
 *
 * Some batches cost far more CPU time than their size suggests, so each batch has a "weight" that estimates its cost.
 * Batches are stored in steps of limited total weight, so that other peers and clients can be served in between.
 */

import { isThenable, type Share } from "@meshwork/base";
import { type Batch, type Log, POSITION_LIMITS, type Position } from "@meshwork/log";
import type { Receiver } from "@meshwork/replicator";

/**
 * The maximum total weight of the batches that are stored in one step. A batch's weight estimates its CPU cost: it is
 * the batch's size in bytes, plus extra bytes for costly checks. This maximum corresponds to about 5 ms.
 */
const PORTION_WEIGHT = 2 * 2 ** 20;
/**
 * A batch that does not continue the previous batch needs its own signature check. That check is assumed to take as
 * much CPU time as storing this many bytes.
 */
const SIGNATURE_WEIGHT = 16 * 1024;
/**
 * If a writer has several incarnations, its batch is compared with each branch of the log, one incarnation at a time.
 * These constants estimate the CPU cost of that comparison. Each branch costs as much as storing `BRANCH_WEIGHT` bytes,
 * and each compared incarnation as much as storing `STEP_WEIGHT` bytes.
 */
const BRANCH_WEIGHT = 1_024;
const STEP_WEIGHT = 200;

function weightOf(seen: Position, batch: Batch, previous: Batch | undefined): number {
  const { writer, incarnation, before, bytes } = batch;
  const ends = seen.endsOf(writer);
  const weight = bytes.length + (previous === undefined || previous.hash === before ? 0 : SIGNATURE_WEIGHT);
  if (ends.length === 1 && ends[0]!.incarnation === incarnation) return weight;
  const steps = Math.min(POSITION_LIMITS.incarnations, seen.incarnations.chainCountOf(writer) * ends.length);
  return weight + BRANCH_WEIGHT * ends.length + STEP_WEIGHT * steps;
}

/**
 * Returns the batches to store in the next step: at least one, and further batches until `PORTION_WEIGHT` is reached.
 */
function portionOf(seen: Position, batches: readonly Batch[], from: number) {
  let [end, weight] = [from, 0];
  for (; end < batches.length && weight < PORTION_WEIGHT; end++)
    weight += weightOf(seen, batches[end]!, batches[end - 1]);
  return { portion: end - from === batches.length ? batches : batches.slice(from, end), weight };
}

/** Wraps the receiver that stores a writer's events in `log`, and charges its work to the writer's share. */
export function pacedPush(receive: Receiver, share: Share, log: Log): Receiver {
  const receiveInTurn = async (batches: readonly Batch[], weight: number, store: Parameters<Receiver>[1]) => {
    const room = share.queue("diskQueue", weight);
    const granted = isThenable(room) ? await room : room;
    // From here on, charge the peer's long-lived share instead of the stream's share. The events may still be waiting
    // for checks or for the disk after the stream has ended.
    const hold = share.account.count("diskQueue", weight);
    granted.release();
    try {
      if (isThenable(room)) await share.turn();
      if (isThenable(room)) share.checkOpen();
      await receive(batches, store);
    } finally {
      hold.release();
    }
  };
  return async (batches, store) => {
    for (let at = 0; at < batches.length; ) {
      const turn = share.step();
      if (turn !== undefined) await turn;
      // Stop if the stream has ended. The writer resends the remaining batches when it reconnects.
      if (turn !== undefined || at > 0) share.checkOpen();
      const { portion, weight } = portionOf(log.seen, batches, at);
      at += portion.length;
      await receiveInTurn(portion, weight, store);
    }
  };
}
