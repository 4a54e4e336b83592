import { once } from "node:events";
import { text } from "node:stream/consumers";
import { setImmediate as nextTurn } from "node:timers/promises";
import type { OnFrame } from "@meshwork/transport";
import { expect, test } from "vitest";
import { ByteStream, type ByteStreamOptions } from "./byte-stream.js";

const control = (content: string) => [Buffer.alloc(0), Buffer.from(content)];

function streamOn(send: object, each: (onFrame: OnFrame) => Promise<void>): ByteStream {
  const channel = {
    send: { queuedBytes: 0, finish: async () => {}, ...send },
    recv: { each, takePieces: () => {}, stop: () => {} },
  } as unknown as Pick<ByteStreamOptions, "send" | "recv">;
  return new ByteStream({ ...channel, peer: "m.store.239dc9", operation: "file", isCaller: true });
}

test("chunks do not overtake those in the buffer, in either direction", async () => {
  const sent: number[] = [];
  let arrive: OnFrame = () => undefined;
  const send = {
    write: async (frame: Uint8Array) => void sent.push(frame.length),
    tryWrite: (frame: Uint8Array) => sent.push(frame.length) > 0,
  };
  const stream = streamOn(send, (onFrame) => {
    arrive = onFrame;
    return new Promise(() => {});
  });
  expect(stream.writeShort(Buffer.alloc(1))).toBe(true);
  expect(stream.writeShort(Buffer.alloc(5_000))).toBe(false);
  stream.write(Buffer.alloc(5_000));
  expect(stream.writeShort(Buffer.alloc(2))).toBe(false);
  await nextTurn();
  expect(stream.writeShort(Buffer.alloc(3))).toBe(true);
  expect(sent).toEqual([1, 5_000, 3]);
  expect(stream.sentBytes).toBe(5_004);

  const taken: number[] = [];
  stream.takeAtOnce = (chunk) => chunk.length !== 5_000 && taken.push(chunk.length) > 0;
  for (const length of [1, 60_000, 5_000, 2]) arrive(Buffer.alloc(length));
  await nextTurn();
  expect(stream.read(5_002)).toHaveLength(5_002);
  arrive(Buffer.alloc(3));
  expect(taken).toEqual([1, 60_000, 3]);
  expect(stream.receivedBytes).toBe(65_006);
});

test("single bytes that arrive together become a few chunks, in their order and before the end", async () => {
  const bytes = Buffer.from(Array.from({ length: 10_000 }, (_, at) => at % 251));
  const stream = streamOn({ tryWrite: () => true }, async (onFrame) => {
    for (const frame of [...Array.from(bytes, (byte) => Buffer.of(byte)), ...control("\x01")]) void onFrame(frame);
  });
  const chunks: Buffer[] = [];
  stream.on("data", (chunk) => chunks.push(chunk));
  await once(stream, "end");
  expect([chunks.length, Buffer.concat(chunks).equals(bytes)]).toEqual([3, true]);
});

test("a short chunk that is lost fails the stream", async () => {
  const tryWrite = (_: Uint8Array, onLost?: (error: Error) => void) => onLost?.(new Error("the peer stopped reading"));
  const stream = streamOn({ tryWrite }, async (onFrame) => control("\x01").forEach(onFrame));
  stream.writeShort(Buffer.from("bytes"));
  const [error] = await once(stream, "error");
  expect(error).toMatchObject({ code: "MESH_E_PEER_LOST", detail: expect.stringContaining("stopped reading") });
});

test.each(["write", "writeShort"] as const)(
  "a peer that stops reading fails the stream with its reason, even if that arrives later: %s",
  async (method) => {
    let stop = () => {};
    const stopped = new Promise<void>((resolve) => (stop = resolve));
    const refuse = () => {
      setImmediate(stop);
      return new Error("the peer stopped reading");
    };
    const send = {
      write: () => Promise.reject(refuse()),
      tryWrite: (_: Uint8Array, onLost?: (error: Error) => void) => onLost?.(refuse()) ?? true,
    };
    const stream = streamOn(send, (onFrame) => stopped.then(() => control("\x03- the disk is full").forEach(onFrame)));
    stream[method](Buffer.from("bytes"));
    await expect(text(stream)).rejects.toMatchObject({
      code: "MESH_E_HANDLER_FAILED",
      detail: "file with m.store.239dc9: the disk is full",
    });
  },
);
