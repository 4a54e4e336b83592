/** Tests byte streams after one direction has ended, and while their node closes. */
import { once } from "node:events";
import { Duplex } from "node:stream";
import { buffer, text } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";
import { setTimeout as sleep } from "node:timers/promises";
import { afterEach, beforeEach, expect, test } from "vitest";
import type { MeshNode } from "../api/types.js";
import { MemoryNodes } from "../testing/memory-nodes.js";

let nodes: MemoryNodes;
let caller: MeshNode;
let server: MeshNode;
beforeEach(async () => {
  nodes = new MemoryNodes();
  [caller, server] = await nodes.pair();
});
afterEach(() => nodes.close());

test("an upload that waits for drain by itself arrives whole, although the handler answered first", async () => {
  const received = new Promise<number>((resolve, reject) => {
    server.handleStream("upload", (stream) => {
      stream.end("go on");
      return buffer(stream).then(({ length }) => resolve(length), reject);
    });
  });
  const stream = await caller.openStream(server.name, "upload");
  stream.on("error", () => {});
  const answer = text(stream);
  for (let piece = 0; piece < 3; piece++) {
    if (!stream.write(Buffer.alloc(4_000_000))) await once(stream, "drain");
    await sleep(5);
  }
  stream.end();
  expect([await answer, await received]).toEqual(["go on", 12_000_000]);
});

test("a caller that reads the answer through Duplex.toWeb leaves no stream open", async () => {
  server.handleStream("ask", (stream) => void stream.end("answer"));
  const stream = await caller.openStream(server.name, "ask");
  const { readable } = Duplex.toWeb(stream);
  expect(await new Response(readable as never).text()).toBe("answer");
  await expect.poll(() => stream.destroyed).toBe(true);
});

test("a closing node lets a running handler finish the stream that it is writing", async () => {
  const received = new Promise<number | string>((resolve) => {
    caller.handleStream("parcel", (stream) =>
      buffer(stream).then(
        ({ length }) => resolve(length),
        (error) => resolve(String(error)),
      ),
    );
  });
  let started = () => {};
  const writing = new Promise<void>((resolve) => (started = resolve));
  server.handle("export", async () => {
    const stream = await server.openStream(caller.id, "parcel");
    stream.on("error", () => {});
    for (let piece = 0; piece < 10; piece++) {
      stream.write(Buffer.alloc(1_000));
      started();
      await sleep(20);
    }
    stream.end();
    await once(stream, "close");
    return "done";
  });
  const reply = caller.request(server.id, "export").then(
    (reply) => reply.text(),
    (error) => String(error),
  );
  await writing;
  const closed = server.close({ drainMs: 100_000 });
  expect([await received, await reply]).toEqual([10_000, "done"]);
  await closed;
});

test("an upload from a generator that pauses arrives whole, although the handler has nothing to say", async () => {
  const received = new Promise<string>((resolve) => {
    server.handleStream("upload", (stream) => {
      stream.end();
      return text(stream).then(resolve, (error) => resolve(String(error)));
    });
  });
  const stream = await caller.openStream(server.name, "upload");
  stream.resume();
  const slow = async function* () {
    yield "first,";
    await sleep(1_500);
    yield "second";
  };
  await pipeline(slow, stream);
  expect(await received).toBe("first,second");
});

test("a caller with a listener for drain that has the whole answer leaves no stream open", async () => {
  server.handleStream("ask", (stream) => void stream.end("answer"));
  const stream = await caller.openStream(server.name, "ask");
  stream.on("drain", () => {});
  stream.write("question");
  expect(await text(stream)).toBe("answer");
  await expect.poll(() => stream.destroyed).toBe(true);
});

test("a caller that leaves its loop over a download early ends the stream", async () => {
  const closed = new Promise<void>((resolve) => {
    server.handleStream("download", (stream) => {
      stream.once("close", resolve);
      stream.write(Buffer.alloc(4_000_000));
    });
  });
  const stream = await caller.openStream(server.name, "download");
  for await (const piece of stream) {
    expect(piece.length).toBeGreaterThan(0);
    break;
  }
  expect(stream.destroyed).toBe(true);
  await closed;
});

test("a complete upload whose handler then fails does not end the process of its sender", async () => {
  let fail = () => {};
  server.handleStream("upload", async (stream) => {
    await buffer(stream);
    await new Promise<void>((_, reject) => (fail = () => reject(new Error("the disk is full"))));
  });
  const stream = await caller.openStream(server.name, "upload");
  await pipeline(["a", "b"], stream);
  await expect.poll(() => stream.listenerCount("error")).toBeGreaterThan(0);
  fail();
  await expect.poll(() => stream.destroyed).toBe(true);
  expect(stream.errored).toMatchObject({ code: "MESH_E_HANDLER_FAILED" });
});

test("a handler never takes an upload for complete that its caller has not ended", async () => {
  const received = new Promise<unknown>((resolve) => {
    server.handleStream("upload", (stream) => {
      stream.end("go on");
      return text(stream).then(resolve, resolve);
    });
  });
  const stream = await caller.openStream(server.name, "upload");
  stream.on("drain", () => {});
  stream.write("first,");
  expect(await text(stream)).toBe("go on");
  expect(await received).toMatchObject({ code: "MESH_E_CANCELLED" });
});
