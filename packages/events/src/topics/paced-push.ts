/**
 * Counts what a writer has pushed against its share, from the first byte of a batch until the batch is on the disk.
 *
 * Owner: the writer's stream. Its share gives the bytes back when the stream ends.
 */
import { type Batch, MAX_BATCH_BYTES, QUESTION } from "@meshwork/log";
import { isThenable, type Share } from "@meshwork/protocol";
import type { Channel, Receiver } from "@meshwork/replicator";

const sizeOf = (batches: readonly Batch[]): number => batches.reduce((sum, { bytes }) => sum + bytes.length, 0);

/** Wraps a writer's stream, and the receiver that stores its events. The stream fails if its peer has no room. */
export function pacedPush(channel: Channel, receive: Receiver, share: Share): readonly [Channel, Receiver] {
  const unstored = share.count("memory");
  let storing: Promise<void> | undefined;
  const read: Channel["read"] = (take) =>
    channel.read((chunk) => {
      unstored.resize(unstored.amount + chunk.length);
      // More bytes than one batch can have mean that complete batches wait for the disk, so the stream pauses.
      return take(chunk) ?? (unstored.amount > MAX_BATCH_BYTES ? storing?.catch(() => {}) : undefined);
    });
  // Events still wait for the disk after their stream has ended, so the account holds them.
  const storeInTurn = async (batches: readonly Batch[], store: Parameters<Receiver>[1]) => {
    const room = share.account.queue("diskQueue", sizeOf(batches));
    const hold = isThenable(room) ? await room : room;
    try {
      await store(batches);
    } finally {
      hold.release();
    }
  };
  const receivePaced: Receiver = (batches, store) => {
    const receiveNow = () => receive(batches, (admitted) => storeInTurn(admitted, store));
    // A question may follow the batches.
    const release = () => unstored.set(Math.max(0, unstored.amount - sizeOf(batches) - QUESTION.length));
    storing = (share.step()?.then(receiveNow) ?? receiveNow()).then(release);
    return storing;
  };
  return [withRead(channel, read), receivePaced];
}

/** A spread of the channel itself would lose the methods of a class. */
const withRead = (channel: Channel, read: Channel["read"]): Channel => ({
  write: (bytes) => channel.write(bytes),
  read,
  end: () => channel.end(),
  destroy: () => channel.destroy(),
  reset: (error) => channel.reset(error),
  wakeOnlyFor: (mark) => channel.wakeOnlyFor?.(mark),
});
