/**
 * Tests stream handlers that return before their work is done, or whose work fails. The caller must never mistake a
 * partial transfer for a complete one.
 */
import { createReadStream, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { PassThrough, pipeline, Readable, Transform } from "node:stream";
import { buffer, text } from "node:stream/consumers";
import { setImmediate as nextTurn, setTimeout as sleep } from "node:timers/promises";
import { MeshError } from "@meshwork/base";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import type { MeshNode, StreamHandler } from "../api/types.js";
import { MemoryNodes } from "../testing/memory-nodes.js";

const SIZE = 3_000_000;
const nodes = new MemoryNodes();
const directory = mkdtempSync(join(tmpdir(), "meshwork-streams-"));
const file = join(directory, "file");
const logger = { debug: vi.fn(), info: vi.fn(), warn: vi.fn(), error: vi.fn() };
let caller: MeshNode;
let server: MeshNode;
beforeAll(async () => {
  writeFileSync(file, Buffer.alloc(SIZE));
  server = await nodes.start("server", { logger });
  caller = await nodes.start("caller");
  await caller.joined();
});
afterAll(async () => {
  await nodes.close();
  rmSync(directory, { recursive: true });
});

let count = 0;
async function open(handler: StreamHandler) {
  const operation = `stream-${count++}`;
  server.handleStream(operation, handler);
  return caller.openStream(server.name, operation);
}

/** A source that breaks after its first bytes. */
const broken = () =>
  Readable.from(
    (async function* () {
      yield "half a ";
      await nextTurn();
      throw new Error("the disk is gone");
    })(),
  );

describe("A handler that returns early still sends everything that it has left to", () => {
  const upper = () => new Transform({ transform: (chunk, _, done) => done(null, String(chunk).toUpperCase()) });
  const slow = async function* () {
    for (const part of ["a", "b", "c"]) {
      await sleep(5);
      yield part;
    }
  };

  test("pipe", async () => {
    const stream = await open(async (stream) => void createReadStream(file).pipe(stream));
    expect((await buffer(stream)).length).toBe(SIZE);
  });

  test("pipeline with a callback", async () => {
    const stream = await open(async (stream) => void pipeline(createReadStream(file), stream, () => {}));
    expect((await buffer(stream)).length).toBe(SIZE);
  });

  test("pipeline with a generator", async () => {
    const stream = await open(async (stream) => void pipeline(slow, stream, () => {}));
    expect(await text(stream)).toBe("abc");
  });

  test("a pipe that does not end the stream", async () => {
    const stream = await open(async (stream) => void Readable.from(slow()).pipe(stream, { end: false }));
    expect(await text(stream)).toBe("abc");
  });

  test("two pipes, one after the other", async () => {
    const stream = await open(async (stream) => {
      const first = Readable.from(slow());
      first.pipe(stream, { end: false });
      first.once("end", () => Readable.from(slow()).pipe(stream));
    });
    expect(await text(stream)).toBe("abcabc");
  });

  test("a transform that answers while it reads", async () => {
    const stream = await open(async (stream) => void stream.pipe(upper()).pipe(stream));
    stream.end("hello");
    expect(await text(stream)).toBe("HELLO");
  });
});

test("a handler that refuses a caller has not failed, so the log says nothing", async () => {
  logger.error.mockClear();
  const refuse = () => Promise.reject(new MeshError("MESH_E_REFUSED", "come back later"));
  await expect(text(await open(refuse))).rejects.toMatchObject({ code: "MESH_E_REFUSED" });
  expect(logger.error).not.toHaveBeenCalled();
});

describe("A caller hears of a source that fails, and so does the log", () => {
  test.each([
    ["async", async (stream) => void broken().pipe(stream)],
    ["without a promise", (stream) => void broken().pipe(stream)],
  ] satisfies [string, StreamHandler][])("in a handler that is %s", async (_, handler) => {
    logger.error.mockClear();
    await expect(text(await open(handler))).rejects.toMatchObject({
      code: "MESH_E_HANDLER_FAILED",
      message: expect.stringContaining("the disk is gone"),
    });
    expect(logger.error).toHaveBeenCalledWith(expect.stringContaining("the disk is gone"));
  });

  test("if the file does not exist", async () => {
    const stream = await open(async (stream) => void createReadStream(join(directory, "missing")).pipe(stream));
    await expect(text(stream)).rejects.toMatchObject({ message: expect.stringContaining("ENOENT") });
  });

  test("if the source is destroyed without an error", async () => {
    const stream = await open(async (stream) => {
      const source = new PassThrough();
      source.pipe(stream);
      source.write("half");
      await sleep(5);
      source.destroy();
    });
    await expect(text(stream)).rejects.toMatchObject({ code: "MESH_E_HANDLER_FAILED" });
  });

  test("unless the program replaces the source", async () => {
    const stream = await open(async (stream) => {
      const source = broken();
      source.pipe(stream);
      source.once("error", () => Readable.from(["loaf"]).pipe(stream));
    });
    expect(await text(stream)).toBe("half a loaf");
  });
});

test("A handler hears of an upload whose source fails", async () => {
  const received = new Promise<unknown>((resolve) => {
    void open((stream) => text(stream).then(resolve, resolve)).then((stream) => {
      stream.on("error", () => {});
      broken()
        .on("error", () => {})
        .pipe(stream);
    });
  });
  expect(await received).toMatchObject({ code: "MESH_E_CANCELLED" });
});

test("A handler that fails after its whole answer does not end the process of its caller", async () => {
  const uncaught = vi.fn();
  process.on("uncaughtException", uncaught);
  let fail = () => {};
  const stream = await open(async (stream) => {
    stream.write("everything");
    stream.end();
    await new Promise<void>((_, reject) => (fail = () => reject(new Error("too late"))));
  });
  stream.pause();
  stream.write("question");
  const answer: string[] = [];
  for await (const piece of stream) answer.push(String(piece));
  stream.end();
  fail();
  await expect.poll(() => stream.closed).toBe(true);
  await sleep(0);
  process.off("uncaughtException", uncaught);
  expect(answer.join("")).toBe("everything");
  expect(uncaught).not.toHaveBeenCalled();
});

test("A handler that writes after its promise has resolved is reported, because its caller cannot notice it", async () => {
  const warned = new Promise<Error>((resolve) => {
    const onWarning = (warning: Error) => {
      if (!warning.message.includes("after its promise had resolved")) return;
      process.off("warning", onWarning);
      resolve(warning);
    };
    process.on("warning", onWarning);
  });
  const stream = await open(async (stream) => void setTimeout(() => stream.write("late"), 50));
  await text(stream);
  expect(await warned).toMatchObject({ code: "MESH_E_HANDLER_FAILED" });
});
