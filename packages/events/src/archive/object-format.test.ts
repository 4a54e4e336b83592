/**
 * Tests malformed archive objects. The hash in an object's name does not rule them out, because anybody with the
 * bucket's credentials can store arbitrary bytes under a name with the matching hash.
 */
import { hash, randomBytes } from "node:crypto";
import { DecodeError } from "@meshwork/base";
import { addSpan, encodeBatch, NO_HASH, Position, positionToText } from "@meshwork/log";
import { Random } from "@meshwork/protocol/testing";
import { expect, test } from "vitest";
import { NO_PARENT, type ObjectName, objectsIn } from "./names.js";
import { batchesIn, encodeObject, openObject, packBatches } from "./object-format.js";
import { INLINE_PACKER, type Packer, THREAD_PACKER } from "./packer.js";

const id = "ab".repeat(32);
const origin = { from: 1, previous: undefined };
const batch = encodeBatch(
  "shop/sales",
  { id, incarnation: "0102030405ff", origin, first: 3, timeMs: 77, before: NO_HASH, events: [Buffer.from("sale")] },
  () => new Uint8Array(64),
);
const after = new Position();
addSpan(after, batch);

async function encode(packer: Packer) {
  const content = { keeper: id, before: new Position(), after, passes: "a pass\n", batches: batch.bytes };
  const { name, bytes } = await encodeObject({ number: 1, parent: NO_PARENT, ...content }, packer);
  return { name: objectsIn([{ name, bytes: bytes.length, storedAtMs: 0 }])[0]!, bytes };
}

async function decode(name: ObjectName, bytes: Buffer, packer = INLINE_PACKER) {
  const open = await openObject(name, bytes, packer);
  const { passes, batches } = await open.body();
  return { after: positionToText((await open.head()).after), passes, batches: [...batchesIn(batches)] };
}

test("an object returns what was put into it, whichever thread has packed it", async () => {
  for (const [one, other] of [
    [THREAD_PACKER, INLINE_PACKER],
    [INLINE_PACKER, THREAD_PACKER],
  ]) {
    const { name, bytes } = await encode(one!);
    expect(name).toMatchObject({ number: 1, size: batch.bytes.length, oldestMs: 77, newestMs: 77 });
    expect(await decode(name, bytes, other)).toEqual({
      after: positionToText(after),
      passes: "a pass\n",
      batches: [batch],
    });
  }
});

test("an object under another name is refused", async () => {
  const { name, bytes } = await encode(INLINE_PACKER);
  for (const change of [{ number: 2 }, { hash: NO_PARENT }, { parent: name.hash }, { size: 1 }, { oldestMs: 1 }])
    await expect(decode({ ...name, ...change }, bytes)).rejects.toThrow(DecodeError);
});

test("a section does not expand beyond the size that it declares", async () => {
  const bomb = await INLINE_PACKER.compress(Buffer.alloc(2 ** 24));
  const { name, bytes } = await encode({ ...INLINE_PACKER, compress: async () => bomb });
  await expect(decode(name, bytes, THREAD_PACKER)).rejects.toThrow("cannot be expanded");
});

test("changed bytes with a right hash throw only DecodeError", async () => {
  const random = new Random(1, "objects");
  const change = (given: Uint8Array) => {
    const bytes = Buffer.from(given);
    if (random.chance(0.6)) return bytes;
    for (let count = random.intBetween(1, 3); count > 0; count--) bytes[random.int(bytes.length)] = random.int(256);
    return random.chance(0.1) ? bytes.subarray(0, random.int(bytes.length)) : bytes;
  };
  async function* changeAll(pieces: AsyncIterable<Uint8Array>) {
    for await (const piece of pieces) yield change(piece);
  }
  const damaging: Packer = {
    ...INLINE_PACKER,
    compress: (plain) => INLINE_PACKER.compress(change(plain)),
    compressAll: (pieces) => INLINE_PACKER.compressAll(changeAll(pieces)),
  };
  const messages = new Set<string>();
  for (let round = 0; round < 2_000; round++) {
    const made = await encode(damaging);
    const bytes = change(made.bytes);
    await decode({ ...made.name, hash: hash("sha256", bytes).slice(0, 16) }, bytes).catch((error) => {
      if (!(error instanceof DecodeError)) throw error;
      messages.add(error.message);
    });
  }
  expect(messages.size).toBeGreaterThan(10);
}, 60_000);

test.each([
  ["the thread pool", THREAD_PACKER],
  ["the calling thread", INLINE_PACKER],
])("pieces that %s compresses one by one expand as a whole, although they share a buffer", async (_, packer) => {
  const pieces = [randomBytes(300_000), Buffer.alloc(0), randomBytes(10)];
  const shared = Buffer.alloc(300_000);
  async function* arriving() {
    for (const piece of pieces) {
      yield shared.subarray(0, piece.copy(shared));
      shared.fill(0);
    }
  }
  const packed = Buffer.concat(await packer.compressAll(arriving()));
  expect((await INLINE_PACKER.expand(packed, 300_010)).equals(Buffer.concat(pieces))).toBe(true);
});

test("a read that fails while its batches are compressed keeps its error", async () => {
  const error = new Error("the disk has failed");
  function* chunks() {
    yield batch.bytes;
    throw error;
  }
  await expect(packBatches(chunks())).rejects.toBe(error);
});
