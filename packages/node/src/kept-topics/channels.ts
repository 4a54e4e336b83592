/** Streams between nodes, as a replicator needs them. */
import type { Duplex } from "node:stream";
import { MAX_BATCH_BYTES, QUESTION } from "@meshwork/log";
import { MeshError, type SlotHolder, Slots } from "@meshwork/protocol";
import type { Channel, Receiver } from "@meshwork/replicator";
import { ByteStream } from "../streams/byte-stream.js";

export function channelOf(stream: Duplex): Channel {
  return {
    write: (bytes) => write(stream, bytes),
    end: () => void stream.end(),
    destroy: () => void stream.destroy(),
    reset: (error) => void stream.destroy(error),
    read: (take) => read(stream, take),
    ...(stream instanceof ByteStream && { wakeOnlyFor: (mark) => stream.wakeOnlyFor(mark) }),
  };
}

const lost = () => new MeshError("MESH_E_PEER_LOST", "the stream has closed");

function write(stream: Duplex, bytes: Uint8Array): Promise<void> | undefined {
  if (stream.destroyed) return Promise.reject(stream.errored ?? lost());
  if ((stream instanceof ByteStream && stream.writeShort(bytes)) || stream.write(bytes)) return undefined;
  return new Promise((resolve, reject) => {
    const end = () => {
      stream.off("drain", end);
      stream.off("close", end);
      if (stream.destroyed) reject(stream.errored ?? lost());
      else resolve();
    };
    stream.on("drain", end);
    stream.on("close", end);
  });
}

/** A short chunk is taken as it comes. Otherwise everything that has arrived is taken at once, so that one signature check covers many batches. */
function read(stream: Duplex, take: (chunk: Buffer) => Promise<void> | undefined): Promise<void> {
  return new Promise((resolve, reject) => {
    let taken: Promise<void> | undefined;
    let hasFailed = false;
    const fail = (error: unknown) => {
      hasFailed = true;
      reject(error);
    };
    const isFree = () => taken === undefined && !hasFailed;
    const takeOne = (chunk: Buffer) => {
      if (!isFree()) return false;
      try {
        taken = take(chunk);
        void taken?.then(goOn, fail);
      } catch (error) {
        fail(error);
      }
      return true;
    };
    const takeAll = () => {
      while (isFree()) {
        const chunk = stream.read();
        if (chunk === null) return;
        takeOne(chunk);
      }
    };
    const goOn = () => {
      taken = undefined;
      takeAll();
    };
    stream.on("readable", takeAll);
    if (stream instanceof ByteStream) stream.takeShort = takeOne;
    // This event does not wait for who still works with the last chunk.
    stream.once("end", () => resolve(taken));
    stream.once("close", () => reject(stream.errored ?? lost()));
    // Both may have happened before.
    if (stream.readableEnded) resolve();
    else if (stream.destroyed) reject(stream.errored ?? lost());
    else takeAll();
  });
}

export const TOPIC_BYTES = { perPeer: 64 * 2 ** 20, total: 256 * 2 ** 20 };
/** The first bytes of a stream do not count towards the limits. Most streams never hold more. */
const FREE_BYTES = 64 * 1024;

/**
 * The bytes that streams of kept topics hold in memory: what a writer has given and is not on disk yet, and what a reader does not take. One event can
 * have 1 MiB, and a peer many streams.
 *
 * Owner: KeptTopics. A stream gives its bytes back when it ends.
 */
export class HeldBytes {
  readonly #slots = new Slots(TOPIC_BYTES);

  get size(): number {
    return this.#slots.taken;
  }

  of(holder: SlotHolder): StreamBytes {
    return new StreamBytes(this.#slots, holder);
  }
}

class StreamBytes {
  readonly #slots: Slots;
  readonly #holder: SlotHolder;
  #leave: (() => void) | undefined;
  #given = 0;
  #hasEnded = false;
  #storing: Promise<void> | undefined;

  constructor(places: Slots, holder: SlotHolder) {
    this.#slots = places;
    this.#holder = holder;
  }

  /** Throws if there is no room. The other end then begins again later. */
  #hold(bytes: number): void {
    this.#release();
    // Events can still reach the disk after their stream has ended.
    if (bytes <= FREE_BYTES || this.#hasEnded) return;
    this.#leave = this.#slots.take(this.#holder, bytes);
    if (this.#leave === undefined)
      throw new MeshError("MESH_E_OVERLOADED", "too many bytes of events wait in memory for this peer");
  }

  end(): void {
    this.#hasEnded = true;
    this.#release();
  }

  #release(): void {
    this.#leave?.();
    this.#leave = undefined;
  }

  /** The stream of a writer, with what stores its events. */
  ofWriter(channel: Channel, receive: Receiver): readonly [Channel, Receiver] {
    const read: Channel["read"] = (take) =>
      channel.read((chunk) => {
        this.#given += chunk.length;
        this.#hold(this.#given);
        const taken = take(chunk);
        // More than one unfinished batch: complete ones wait for the disk, or for the turn of their mesh.
        return taken ?? (this.#given > MAX_BATCH_BYTES ? this.#storing?.catch(() => {}) : undefined);
      });
    const receiveCounted: Receiver = (batches, store) => {
      const stored = receive(batches, store).then(() => {
        const bytes = batches.reduce((sum, batch) => sum + batch.bytes.length, 0);
        // A question may stand after each batch.
        this.#given = Math.max(0, this.#given - bytes - QUESTION.length);
        this.#hold(this.#given);
      });
      this.#storing = stored;
      return stored;
    };
    return [{ ...channel, read }, receiveCounted];
  }

  /** The stream of a reader. */
  ofReader(channel: Channel): Channel {
    const write: Channel["write"] = (bytes) => {
      const written = channel.write(bytes);
      if (written === undefined) return undefined;
      // Until the reader has taken them.
      const taken = written.finally(() => this.#release());
      taken.catch(() => {});
      this.#hold(bytes.length);
      return taken;
    };
    return { ...channel, write };
  }
}
