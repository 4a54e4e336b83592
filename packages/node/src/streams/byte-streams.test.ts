/** Tests byte streams through the public API, between two nodes in one process. */
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { type Duplex, PassThrough, Readable } from "node:stream";
import { buffer, text } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { MeshNode, StreamHandler } from "../api/types.js";
import { MemoryNodes } from "../testing/memory-nodes.js";

const nodes = new MemoryNodes();
let caller: MeshNode;
let server: MeshNode;
beforeAll(async () => {
  [caller, server] = await nodes.pair();
});
afterAll(() => nodes.close());

let count = 0;
/** Opens a stream to this handler. */
async function open(handler: StreamHandler, body?: unknown) {
  const operation = `stream-${count++}`;
  server.handleStream(operation, handler);
  return caller.openStream(server.name, operation, body === undefined ? {} : { body });
}

describe("A byte stream", () => {
  test("carries any number of bytes in both directions, in order", async () => {
    const sent = randomBytes(3_000_000);
    const stream = await open((stream) => pipeline(stream, stream));
    const [received] = await Promise.all([buffer(stream), pipeline(Readable.from([sent]), stream)]);
    expect(received.equals(sent)).toBe(true);
  });

  test("tells its handler who opened it, and what it sent along", async () => {
    const stream = await open(
      (stream, { from, json }) => void stream.end(JSON.stringify({ caller: from.name, body: json() })),
      { name: "video.mp4" },
    );
    expect(JSON.parse(await text(stream))).toEqual({ caller: caller.name, body: { name: "video.mp4" } });
  });

  test("finishes only when the other node has everything, even if that reads later", async () => {
    const sink = new PassThrough({ highWaterMark: 1 });
    const stream = await open((stream) => pipeline(stream, sink));
    let isFinished = false;
    const finished = pipeline(Readable.from([Buffer.alloc(4_000_000)]), stream).then(() => (isFinished = true));
    await once(sink, "readable");
    expect(isFinished).toBe(false);
    sink.resume();
    await finished;
  });

  test("carries a whole upload, although the handler has ended its own half at once", async () => {
    const sent = randomBytes(3_000_000);
    const received = new Promise<Buffer>((resolve, reject) => {
      void open((stream) => {
        stream.end();
        return buffer(stream).then(resolve, reject);
      }).then((stream) => {
        const pieces = Array.from({ length: 30 }, (_, at) => sent.subarray(at * 100_000, (at + 1) * 100_000));
        const slow = async function* () {
          for (const piece of pieces) {
            await sleep(2);
            yield piece;
          }
        };
        return pipeline(Readable.from(slow()), stream);
      }, reject);
    });
    expect((await received).equals(sent)).toBe(true);
  });

  test("carries an upload from a generator, too", async () => {
    const received = new Promise<string>((resolve, reject) => {
      void open((stream) => {
        stream.end();
        return text(stream).then(resolve, reject);
      }).then((stream) => {
        const upper = async function* (source: AsyncIterable<Buffer>) {
          for await (const piece of source) {
            await sleep(2);
            yield piece.toString().toUpperCase();
          }
        };
        return pipeline(Readable.from(["a", "b", "c"].map((letter) => Buffer.from(letter))), upper, stream);
      }, reject);
    });
    expect(await received).toBe("ABC");
  });

  test("ends by itself when the answer came before the question was sent", async () => {
    const stream = await open(async (stream) => {
      await once(stream, "readable");
      stream.read();
      stream.end("too large");
      stream.resume();
    });
    stream.write(Buffer.alloc(4_000_000));
    expect(await text(stream)).toBe("too large");
    await expect.poll(() => stream.destroyed).toBe(true);
  });

  test("ends by itself when the caller has read the answer, and never ended its question", async () => {
    const stream = await open(async (stream) => {
      await once(stream, "readable");
      stream.end(stream.read());
    });
    stream.write("question");
    expect(await text(stream)).toBe("question");
    await expect.poll(() => stream.destroyed).toBe(true);
  });

  test("slows its writer down if nobody reads", async () => {
    let other = new PassThrough() as Duplex;
    const stream = await open((stream) => {
      other = stream;
    });
    let written = 0;
    while (stream.write(Buffer.alloc(64 * 1024))) written++;
    expect(written).toBeLessThan(100);
    stream.destroy();
    other.resume();
  });

  test("ends at both ends when its handler is done", async () => {
    const stream = await open(async (stream) => void stream.write("done"));
    const closed = once(stream, "close");
    stream.end();
    expect(await text(stream)).toBe("done");
    await closed;
    await expect.poll(() => [caller, server].map((node) => node.stats().streams)).toEqual([undefined, undefined]);
  });

  test("fails with the handler's error", async () => {
    const stream = await open(async () => {
      throw new Error("the disk is full");
    });
    await expect(text(stream)).rejects.toMatchObject({
      code: "MESH_E_HANDLER_FAILED",
      message: expect.stringContaining("the disk is full"),
    });
  });

  test("fails its handler if the caller gives up", async () => {
    const failed = new Promise((resolve) => {
      void open(async (stream, { signal }) => {
        signal.addEventListener("abort", () => resolve(signal.reason));
        await text(stream);
      }).then((stream) => stream.destroy());
    });
    expect(await failed).toMatchObject({ code: "MESH_E_CANCELLED" });
  });

  test("shows up in the figures of both nodes", async () => {
    const stream = await open((stream) => stream.resume());
    stream.write("bytes");
    const figures = (node: MeshNode) => Object.values(node.stats().streams ?? {}).at(-1);
    await expect.poll(() => figures(server)?.receivedBytes).toBe(5);
    expect(figures(caller)).toMatchObject({ direction: "outbound", peer: server.id, sentBytes: 5 });
    stream.destroy();
  });
});

test("A node without a handler refuses the stream", async () => {
  const opening = caller.openStream(server.name, "nothing");
  await expect(opening).rejects.toMatchObject({ code: "MESH_E_NO_SUCH_OPERATION" });
});

test("A node can open streams to itself", async () => {
  caller.handleStream("echo", (stream) => pipeline(stream, stream));
  const stream = await caller.openStream(caller.name, "echo");
  stream.end("hello");
  expect(await text(stream)).toBe("hello");
});
