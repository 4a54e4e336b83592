/**
 * Counts what a writer has pushed against its share, from the first byte of a batch until the batch is on the disk.
 *
 * Some batches take far more time than their bytes. Such a batch weighs more, and batches are stored in portions of a
 * limited weight, so that other users get their turn in between.
 *
 * Owner: the writer's stream. Its share gives the bytes back when the stream ends.
 */
import { type Batch, type Log, MAX_BATCH_BYTES, POSITION_LIMITS, type Position, QUESTION } from "@meshwork/log";
import { isThenable, type Share } from "@meshwork/protocol";
import type { Channel, Receiver } from "@meshwork/replicator";

/**
 * The maximum weight of a portion. A weight expresses CPU cost as a number of bytes, and this weight takes about 5 ms.
 */
const PORTION_WEIGHT = 2 * 2 ** 20;
/** The extra weight of a batch that does not follow the previous batch, and so needs its own signature check. */
const SIGNATURE_WEIGHT = 16 * 1024;
/**
 * The extra weights for a writer with several incarnations. Its batch is compared with each branch, step by step along
 * the lineages.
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

/** Returns the next portion, which has at least one batch. */
function portionOf(seen: Position, batches: readonly Batch[], from: number) {
  let [end, weight] = [from, 0];
  for (; end < batches.length && weight < PORTION_WEIGHT; end++)
    weight += weightOf(seen, batches[end]!, batches[end - 1]);
  return { portion: end - from === batches.length ? batches : batches.slice(from, end), weight };
}

const sizeOf = (batches: readonly Batch[]): number => batches.reduce((sum, { bytes }) => sum + bytes.length, 0);

/** Wraps a writer's stream, and the receiver that stores its events in `log`. The stream fails if its peer has no room. */
export function pacedPush(channel: Channel, receive: Receiver, share: Share, log: Log): readonly [Channel, Receiver] {
  const unstored = share.count("pushedBatches");
  let storing: Promise<void> | undefined;
  const read: Channel["read"] = (take) =>
    channel.read((chunk) => {
      unstored.resize(unstored.amount + chunk.length);
      // More bytes than one batch can have mean that complete batches wait for the disk, so the stream pauses.
      return take(chunk) ?? (unstored.amount > MAX_BATCH_BYTES ? storing?.catch(() => {}) : undefined);
    });
  const receiveInTurn = async (batches: readonly Batch[], weight: number, store: Parameters<Receiver>[1]) => {
    const room = share.queue("diskQueue", weight);
    const granted = isThenable(room) ? await room : room;
    // Charge the account from here on, because the events can still wait for checks and for the disk after their stream
    // has ended.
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
  const receiveInPortions: Receiver = async (batches, store) => {
    for (let at = 0; at < batches.length; ) {
      const turn = share.step();
      if (turn !== undefined) await turn;
      // Stop if the stream has ended. The writer resends the remaining batches when it reconnects.
      if (turn !== undefined || at > 0) share.checkOpen();
      const { portion, weight } = portionOf(log.seen, batches, at);
      at += portion.length;
      await receiveInTurn(portion, weight, store);
    }
    // Also release the bytes of a `QUESTION`, which may follow the batches.
    unstored.set(Math.max(0, unstored.amount - sizeOf(batches) - QUESTION.length));
  };
  const receivePaced: Receiver = (batches, store) => {
    storing = receiveInPortions(batches, store);
    return storing;
  };
  return [withRead(channel, read), receivePaced];
}

/** Returns the channel with a different `read`. Spreading the channel would lose its class's methods. */
const withRead = (channel: Channel, read: Channel["read"]): Channel => ({
  write: (bytes) => channel.write(bytes),
  read,
  end: () => channel.end(),
  ...(channel.finish && { finish: channel.finish.bind(channel) }),
  destroy: () => channel.destroy(),
  reset: (error) => channel.reset(error),
  wakeOnlyFor: (mark) => channel.wakeOnlyFor?.(mark),
});
