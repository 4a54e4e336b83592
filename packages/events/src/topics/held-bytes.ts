/**
 * Limits the bytes that the streams of peers hold in memory: events that a writer has pushed and that are not on disk
 * yet, and events that a reader does not take. One event can have 1 MiB, and one peer can have many streams.
 *
 * Owner: TopicPeerHandlers. A stream gives its bytes back when it ends.
 */
import { MAX_BATCH_BYTES, QUESTION } from "@meshwork/log";
import { MeshError, type SlotHolder, Slots } from "@meshwork/protocol";
import type { Channel, Receiver } from "@meshwork/replicator";
import type { Peer } from "../host.js";

export const TOPIC_BYTES = { perPeer: 64 * 2 ** 20, total: 256 * 2 ** 20 };
/** The first bytes of a stream do not count towards the limits. Most streams never hold more. */
const FREE_BYTES = 64 * 1024;

export class HeldBytes {
  readonly #slots = new Slots(TOPIC_BYTES);

  get size(): number {
    return this.#slots.taken;
  }

  forStream({ id, guest }: Pick<Peer, "id" | "guest">): StreamBytes {
    return new StreamBytes(this.#slots, { peerId: id, linkedMesh: guest?.mesh });
  }
}

class StreamBytes {
  readonly #slots: Slots;
  readonly #holder: SlotHolder;
  #giveBack: (() => void) | undefined;
  #unstoredBytes = 0;
  #hasEnded = false;
  #storing: Promise<void> | undefined;

  constructor(slots: Slots, holder: SlotHolder) {
    this.#slots = slots;
    this.#holder = holder;
  }

  /** Throws if there is no room. The peer then retries later. */
  #hold(bytes: number): void {
    this.#release();
    // Events can still reach the disk after their stream has ended.
    if (bytes <= FREE_BYTES || this.#hasEnded) return;
    this.#giveBack = this.#slots.take(this.#holder, bytes);
    if (this.#giveBack === undefined)
      throw new MeshError("MESH_E_OVERLOADED", "too many bytes of events wait in memory for this peer");
  }

  end(): void {
    this.#hasEnded = true;
    this.#release();
  }

  #release(): void {
    this.#giveBack?.();
    this.#giveBack = undefined;
  }

  /** Wraps a writer's stream and the receiver that stores its events, so that both count their bytes. */
  ofWriter(channel: Channel, receive: Receiver): readonly [Channel, Receiver] {
    const read: Channel["read"] = (take) =>
      channel.read((chunk) => {
        this.#unstoredBytes += chunk.length;
        this.#hold(this.#unstoredBytes);
        const taken = take(chunk);
        // More bytes than one batch can have mean that complete batches wait for the disk, so the stream pauses.
        return taken ?? (this.#unstoredBytes > MAX_BATCH_BYTES ? this.#storing?.catch(() => {}) : undefined);
      });
    const receiveCounted: Receiver = (batches, store) => {
      const stored = receive(batches, store).then(() => {
        const bytes = batches.reduce((sum, batch) => sum + batch.bytes.length, 0);
        // A question may follow the batches.
        this.#unstoredBytes = Math.max(0, this.#unstoredBytes - bytes - QUESTION.length);
        this.#hold(this.#unstoredBytes);
      });
      this.#storing = stored;
      return stored;
    };
    return [{ ...methodsOf(channel), read }, receiveCounted];
  }

  /** Wraps a reader's stream, so that each write counts until the reader has taken it. */
  ofReader(channel: Channel): Channel {
    const write: Channel["write"] = (bytes) => {
      const written = channel.write(bytes);
      if (written === undefined) return undefined;
      const taken = written.finally(() => this.#release());
      taken.catch(() => {});
      this.#hold(bytes.length);
      return taken;
    };
    return { ...methodsOf(channel), write };
  }
}

/** A spread of the channel itself would lose the methods of a class. */
const methodsOf = (channel: Channel): Channel => ({
  write: (bytes) => channel.write(bytes),
  read: (take) => channel.read(take),
  end: () => channel.end(),
  destroy: () => channel.destroy(),
  reset: (error) => channel.reset(error),
  wakeOnlyFor: (mark) => channel.wakeOnlyFor?.(mark),
});
