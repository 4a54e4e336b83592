import { DecodeError } from "@meshwork/base";
import { encodeFrame, FrameTooLargeError } from "@meshwork/protocol";
import fc from "fast-check";
import { expect, test } from "vitest";
import { LinkError, type LinkRecvStream } from "../link/link.js";
import { ManualClock, settle } from "../testing/manual-clock.js";
import { FrameRoom } from "./frame-room.js";
import { BufferBudget, SharedBuffers, StreamReader, type StreamReaderOptions } from "./stream-reader.js";
import { Turns } from "./turns.js";

/**
 * A stream that returns the given chunks. After that it ends, throws or hangs, depending on the constructor's second
 * argument.
 */
class Chunks implements LinkRecvStream {
  reads = 0;
  stopCode: number | undefined;
  #abort: ((error: Error) => void) | undefined;
  readonly #chunks: Uint8Array[];
  readonly #end: Error | null | "hang";
  constructor(chunks: Uint8Array[], end: Error | null | "hang" = null) {
    this.#chunks = [...chunks];
    this.#end = end;
  }
  async read(): Promise<Uint8Array | null> {
    this.reads += 1;
    const chunk = this.#chunks.shift();
    if (chunk !== undefined) return chunk;
    if (this.#end === "hang") {
      return new Promise((_, reject) => {
        this.#abort = reject;
      });
    }
    if (this.#end !== null) throw this.#end;
    return null;
  }
  stop(code: number): void {
    this.stopCode = code;
    this.#abort?.(new LinkError("closed", "reading was stopped"));
  }
}

function readerOf(stream: Chunks, options: Partial<StreamReaderOptions> = {}): StreamReader {
  return new StreamReader(stream, { maxFrameBytes: 1_000, ...options });
}

async function drain(reader: StreamReader): Promise<Uint8Array[]> {
  const frames: Uint8Array[] = [];
  for (;;) {
    const frame = await reader.next();
    if (frame === null) return frames;
    frames.push(Uint8Array.from(frame));
  }
}

test("each frame is decoded once and completely, however the bytes are split", async () => {
  await fc.assert(
    fc.asyncProperty(
      fc.array(fc.uint8Array({ maxLength: 300 }), { maxLength: 20 }),
      fc.array(fc.integer({ min: 1, max: 200 }), { minLength: 1, maxLength: 20 }),
      async (payloads, cuts) => {
        const wire = Buffer.concat(payloads.map(encodeFrame));
        const chunks: Uint8Array[] = [];
        for (let at = 0, i = 0; at < wire.length; i++) {
          const size = cuts[i % cuts.length] as number;
          chunks.push(Uint8Array.from(wire.subarray(at, at + size)));
          at += size;
        }
        let frames = 0;
        let bytes = 0;
        const reader = readerOf(new Chunks(chunks), {
          onReceived: (count, size) => {
            frames += count;
            bytes += size;
          },
        });
        expect(await drain(reader)).toEqual(payloads);
        expect([frames, bytes]).toEqual([payloads.length, wire.length]);
        expect(await reader.next()).toBeNull();
      },
    ),
  );
});

test("an end inside a frame is an error", async () => {
  const wire = encodeFrame(new Uint8Array(10));
  for (const length of [1, 4, 9, 13]) {
    const reader = readerOf(new Chunks([wire.subarray(0, length)]));
    await expect(reader.next()).rejects.toThrow(DecodeError);
    await expect(reader.next()).rejects.toThrow(/inside a frame/);
  }
});

test("an oversized frame is refused before any of it is buffered", async () => {
  const stream = new Chunks([encodeFrame(Uint8Array.of(1)), Uint8Array.of(0, 0, 0x10, 0)], "hang");
  const reader = readerOf(stream);
  expect(await reader.next()).toEqual(Uint8Array.of(1));
  await expect(reader.next()).rejects.toThrow(FrameTooLargeError);
  reader.stop(5);
  expect(stream.stopCode).toBe(5);
});

test("all frames of one read are consumed before the next read, so a slow consumer slows its peer down", async () => {
  const stream = new Chunks([Buffer.concat([1, 2, 3].map((n) => encodeFrame(Uint8Array.of(n))))], "hang");
  const reader = readerOf(stream);
  for (const n of [1, 2, 3]) expect((await reader.next())?.[0]).toBe(n);
  expect(stream.reads).toBe(1);
});

test("unfinished frames count against the peer's budget until their streams end", async () => {
  const budget = new BufferBudget(5_000);
  const part = () => Uint8Array.from([0, 0, 8, 0, ...new Uint8Array(1_500)]);
  const readers = [1, 2, 3, 4].map(() => readerOf(new Chunks([part()], "hang"), { maxFrameBytes: 4_000, budget }));
  const results = readers.map((reader) => reader.next().catch((error: unknown) => error));
  const refused = await Promise.race(results);
  expect(refused).toBeInstanceOf(DecodeError);
  for (const reader of readers) reader.stop(0);
  expect(budget.usedBytes).toBe(0);
});

test("the budget of all peers limits them together, and only those with the most are refused", () => {
  const whole = new BufferBudget(100);
  const [one, two] = [new BufferBudget(80, whole), new BufferBudget(80, whole)];
  expect([one.add(70), two.add(30), two.add(1), one.add(-1), one.add(1)]).toEqual([true, true, true, true, false]);
  expect([one.usedBytes, two.usedBytes, whole.usedBytes]).toEqual([70, 31, 101]);
  two.close();
  two.close();
  expect(two.add(-31)).toBe(true);
  expect(whole.usedBytes).toBe(70);
});

test("many nodes of linked meshes count as one peer, and leave a member its part of the budget", () => {
  const buffers = new SharedBuffers(100, new FrameRoom(new ManualClock(), 100, 1_000));
  const guests = Array.from({ length: 40 }, () => new BufferBudget(80, buffers.ofGuests));
  const member = new BufferBudget(80, buffers);
  expect(guests.every((guest) => guest.add(1))).toBe(true);
  expect([guests[0]!.add(30), member.add(50)]).toEqual([false, true]);
  for (const guest of guests) guest.close();
  expect(buffers.usedBytes).toBe(50);
});

test("above twice the common budget, the peer that holds the most is evicted, also if it is of a linked mesh", () => {
  const buffers = new SharedBuffers(120, new FrameRoom(new ManualClock(), 120, 1_000));
  const evicted = [];
  const guest = new BufferBudget(120, buffers.ofGuests, () => evicted.push("guest"));
  expect(guest.add(60)).toBe(true);
  for (const bytes of [59, 40, 30, 24, 20, 17])
    expect(new BufferBudget(120, buffers, () => evicted.push(bytes)).add(bytes)).toBe(true);
  expect([evicted, buffers.usedBytes, buffers.ofGuests.usedBytes]).toEqual([["guest"], 190, 0]);
});

test("stop resolves a pending next with null and stops the stream", async () => {
  const stream = new Chunks([], "hang");
  let ends = 0;
  const reader = readerOf(stream, {
    onEnd: () => {
      ends += 1;
    },
  });
  const pending = reader.next();
  reader.stop(9);
  expect([stream.stopCode, ends]).toEqual([9, 1]);
  expect([await pending, await reader.next()]).toEqual([null, null]);
});

test("after a lost connection, every call rejects with the link's error", async () => {
  const reader = readerOf(new Chunks([], new LinkError("reset", "reset", { streamCode: 3 })));
  await expect(reader.next()).rejects.toMatchObject({ code: "reset", streamCode: 3 });
  await expect(reader.next()).rejects.toMatchObject({ code: "reset" });
});

test("a second concurrent read is refused", async () => {
  const reader = readerOf(new Chunks([], "hang"));
  void reader.next();
  await expect(reader.next()).rejects.toMatchObject({ code: "invalid-argument" });
});

test("a long first frame waits for its turn, and a later one of a shared stream does not", async () => {
  const [small, long] = [encodeFrame(new Uint8Array(10)), encodeFrame(new Uint8Array(30_000))];
  const halves = [long.subarray(0, 20_000), long.subarray(20_000)];
  const turns = new Turns(0);
  const options = { maxFrameBytes: 40_000, turns };
  const shared = readerOf(new Chunks([small, ...halves]), options);
  expect((await drain(shared)).map(({ length }) => length)).toEqual([10, 30_000]);
  let isDone = false;
  const upload = drain(readerOf(new Chunks(halves), options)).then(() => (isDone = true));
  await settle();
  expect(isDone).toBe(false);
  turns.end();
  await upload;
});
