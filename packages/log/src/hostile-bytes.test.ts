/** Tests how positions, batches and files are decoded if their bytes are damaged or random. */
import { DecodeError } from "@meshwork/base";
import { Random } from "@meshwork/protocol/testing";
import fc from "fast-check";
import { expect, test } from "vitest";
import { areSigned, type Batch, decodeBatch, encodeBatch, eventsOf, NO_HASH } from "./batches/batch.js";
import { BatchSplitter } from "./batches/batch-stream.js";
import { Gaps } from "./positions/gaps.js";
import { Incarnations } from "./positions/incarnations.js";
import { type End, Position } from "./positions/position.js";
import { decodePosition, encodePosition, positionFromText, positionToText } from "./positions/position-text.js";
import { SimulatedDisk } from "./testing/simulated-disk.js";
import { openLog, readEvents, testId, testSign, testVerify } from "./testing/test-log.js";

const ID = testId(1);
const START = "0123456789ab";

function run(texts: readonly string[][]): Batch[] {
  const batches: Batch[] = [];
  for (const each of texts) {
    const last = batches.at(-1);
    const events = each.map((text) => Buffer.from(text));
    const origin = { from: 1, previous: undefined };
    const numbers = { first: (last?.last ?? 0) + 1, timeMs: 7, before: last?.hash ?? NO_HASH };
    batches.push(encodeBatch("sales", { id: ID, incarnation: START, origin, ...numbers, events }, testSign(ID)));
  }
  return batches;
}

const batches = run([["a", "", "c"], ["d"], ["e", "f"]]);

/** Returns a copy of valid bytes with a few random changes. */
function damaged(random: Random, valid: Uint8Array): Buffer {
  const bytes = Buffer.from(valid);
  for (let edits = random.intBetween(1, 3); edits > 0; edits--)
    bytes[random.int(bytes.length)] = random.pick([0, 1, 127, 128, 255, random.int(256)]);
  return random.chance(0.3) ? bytes.subarray(0, random.int(bytes.length)) : bytes;
}

function decodes(valid: Uint8Array, read: (bytes: Buffer) => void): void {
  fc.assert(
    fc.property(fc.nat(), (seed) => {
      const random = new Random(seed);
      for (let round = 0; round < 30; round++) {
        try {
          read(random.chance(0.1) ? Buffer.from(random.bytes(random.int(200))) : damaged(random, valid));
        } catch (error) {
          expect(error).toBeInstanceOf(DecodeError);
        }
      }
    }),
  );
}

test("a position is read or refused with DecodeError, and what was read can be used", () => {
  const position = new Position();
  for (const [index, writer] of ["aaaaaaaaaaaaaaaa", "bbbbbbbbbbbbbbbb"].entries()) {
    position.incarnations.learn(writer, START, { from: 1, previous: undefined });
    position.incarnations.learn(writer, "ba9876543210", { from: 300, previous: START });
    position.add(writer, "ba9876543210", 400, 500 + index);
  }
  decodes(encodePosition(position), (bytes) => {
    const read = decodePosition(bytes);
    expect(positionFromText(positionToText(read)).contains(read)).toBe(true);
    for (const writer of read.writers) {
      read.add(writer, START, 301, 310);
      expect(read.missing(writer, START, 301, 310)).toEqual([]);
    }
  });
  for (const text of ["x", "AQ", "äöü", positionToText(position).slice(0, -4)]) {
    expect(() => positionFromText(text)).toThrow(DecodeError);
  }
});

test("a batch is read or refused with DecodeError, and no change goes unnoticed", () => {
  const [batch] = batches;
  decodes(batch!.bytes, (bytes) => {
    const read = decodeBatch(bytes);
    if (!bytes.equals(batch!.bytes)) expect(areSigned("sales", [read], testVerify)).toBe(false);
  });
  expect([...eventsOf(batch!)].map(String)).toEqual(["a", "", "c"]);
});

test("a signature proves the run before it, for its topic only", () => {
  const forged = batches.map(({ bytes }) => Buffer.from(bytes));
  for (const bytes of forged.slice(0, 2)) bytes.fill(0, 8, 72);
  const read = forged.map(decodeBatch);
  expect(areSigned("sales", read, testVerify)).toBe(true);
  expect(areSigned("refunds", read, testVerify)).toBe(false);
  expect(areSigned("sales", read.slice(0, 2), testVerify)).toBe(false);
  expect(areSigned("sales", [read[0]!, read[2]!], testVerify)).toBe(false);
});

test("a stream of batches can arrive in any pieces", () => {
  const stream = Buffer.concat(batches.map(({ bytes }) => bytes));
  fc.assert(
    fc.property(fc.array(fc.nat(stream.length), { maxLength: 12 }), (cuts) => {
      const splitter = new BatchSplitter();
      const ends = [...cuts.sort((a, b) => a - b), stream.length];
      const read = ends.flatMap((end, index) => splitter.push(stream.subarray(ends[index - 1] ?? 0, end)));
      splitter.end();
      expect(read.map(({ hash }) => hash)).toEqual(batches.map(({ hash }) => hash));
    }),
  );
  const cut = new BatchSplitter();
  cut.push(stream.subarray(0, -1));
  expect(() => cut.end()).toThrow(DecodeError);
  decodes(stream, (bytes) => new BatchSplitter().push(bytes));
});

test("a log with damaged files opens, never reads a wrong event, and takes new ones", async () => {
  for (let seed = 1; seed <= 150; seed++) {
    const random = new Random(seed);
    const disk = new SimulatedDisk(random);
    const log = await openLog(disk, { maxFileBytes: 2_000 });
    for (let n = 1; n <= 20; n++) await log.append(Buffer.from(`event ${n}`));
    await log.close();
    for (const name of random.sample([...(await disk.list())], random.intBetween(1, 3))) {
      disk.damage(name, random.int(disk.bytesOf(name).length));
    }
    const again = await openLog(disk, { maxFileBytes: 2_000 });
    const { n } = await again.append(Buffer.from("new"));
    const events = (await readEvents(again)).map(({ name, text }) => `${name.split("/")[2]} ${text}`);
    expect(events.length).toBeGreaterThanOrEqual(18);
    expect(new Set(events).size).toBe(events.length);
    for (const event of events) expect(event).toMatch(/^(\d+) event \1$|new$/);
    expect(events.at(-1)).toBe(`${n} new`);
    await again.close();
  }
});

/**
 * Returns how often `work` looks up the predecessor of an incarnation. Tests count these steps instead of measuring
 * time, because a slow machine must not fail a test.
 */
function stepsOf(work: () => void): number {
  const original = Incarnations.prototype.originOf;
  let steps = 0;
  Incarnations.prototype.originOf = function (this: Incarnations, ...where) {
    steps++;
    return original.apply(this, where);
  };
  try {
    work();
  } finally {
    Incarnations.prototype.originOf = original;
  }
  return steps;
}

test("whatever a position of a stranger says, a log compares it with few steps", () => {
  const writer = ID.slice(0, 16);
  const own = new Position();
  own.incarnations.learn(writer, START, { from: 1, previous: undefined });
  own.add(writer, START, 1, 100);
  const shapes = fc.record({ seed: fc.nat(), branches: fc.nat(400), lineLength: fc.nat(200), gaps: fc.nat(10) });
  fc.assert(
    fc.property(shapes, ({ seed, branches, lineLength, gaps }) => {
      const random = new Random(seed);
      const nameOf = (index: number) => index.toString(16).padStart(12, "0");
      const hostile = new Position();
      // The position has one long chain of incarnations, and many branches that fork from it at random points.
      for (let index = 0; index <= lineLength; index++)
        hostile.incarnations.learn(writer, nameOf(index), {
          from: index + 1,
          previous: index === 0 ? undefined : nameOf(index - 1),
        });
      const ends: End[] = [];
      for (let index = 0; index < branches; index++) {
        const incarnation = nameOf(10_000 + index);
        const previous = random.chance(0.5) ? random.int(lineLength + 1) : undefined;
        const from = previous === undefined ? 1 : previous + 2;
        hostile.incarnations.learn(writer, incarnation, {
          from,
          previous: previous === undefined ? undefined : nameOf(previous),
        });
        const missing = Array.from(
          { length: random.int(gaps + 1) },
          (_, gap) => [from + 2 * gap, from + 2 * gap] as const,
        );
        ends.push({ incarnation, n: from + 2 * gaps + 1, gaps: Gaps.of(missing) });
      }
      const bytes = encodePosition(new Position(hostile.incarnations, new Map([[writer, ends]])), 10_000);
      const steps = stepsOf(() => {
        try {
          const read = decodePosition(bytes, own.incarnations);
          read.missing(writer, START, 1, 100);
          read.contains(own);
          own.countLacking(read);
        } catch (error) {
          expect(error).toBeInstanceOf(DecodeError);
        }
      });
      expect(steps).toBeLessThan(500_000);
    }),
    { numRuns: 5 },
  );
});
