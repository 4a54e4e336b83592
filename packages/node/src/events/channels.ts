/** Adapts a byte stream between two nodes to the `Channel` interface of the events package. */
import type { Duplex } from "node:stream";
import { finished } from "node:stream/promises";
import { MeshError } from "@meshwork/base";
import type { Channel } from "@meshwork/replicator";
import { ByteStream } from "../streams/byte-stream.js";

export function channelOf(stream: Duplex): Channel {
  return {
    write: (bytes) => write(stream, bytes),
    end: () => void stream.end(),
    finish: () => finished(stream.end(), { readable: false }).catch(() => {}),
    destroy: () => void stream.destroy(),
    reset: (error) => void stream.destroy(error),
    read: (take) => read(stream, take),
    ...(stream instanceof ByteStream && { wakeOnlyFor: (mark) => stream.wakeOnlyFor(mark) }),
  };
}

const lost = () => new MeshError("MESH_E_PEER_LOST", "the stream has closed");

/** All writes that wait for the same stream to drain share one promise. */
const drains = new WeakMap<Duplex, Promise<void>>();

function write(stream: Duplex, bytes: Uint8Array): Promise<void> | undefined {
  if (stream.destroyed) return Promise.reject(stream.errored ?? lost());
  if ((stream instanceof ByteStream && stream.writeShort(bytes)) || stream.write(bytes)) return undefined;
  const drained = drains.get(stream) ?? untilDrained(stream);
  drains.set(stream, drained);
  return drained;
}

function untilDrained(stream: Duplex): Promise<void> {
  return new Promise((resolve, reject) => {
    const end = () => {
      drains.delete(stream);
      stream.off("drain", end);
      stream.off("close", end);
      if (stream.destroyed) reject(stream.errored ?? lost());
      else resolve();
    };
    stream.on("drain", end);
    stream.on("close", end);
  });
}

/**
 * Passes each chunk to `take` as soon as it arrives, without a copy. The data that arrives while `take` is busy is passed
 * as one chunk, so that one write to the disk covers many batches.
 */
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
    if (stream instanceof ByteStream) stream.takeAtOnce = takeOne;
    // The callback `take` may still be processing the last chunk when the stream ends, so wait for its promise,
    // `taken`.
    stream.once("end", () => resolve(taken));
    stream.once("close", () => reject(stream.errored ?? lost()));
    // If the stream has already ended or closed, the listeners above will not fire, so settle the promise here.
    if (stream.readableEnded) resolve();
    else if (stream.destroyed) reject(stream.errored ?? lost());
    else takeAll();
  });
}
