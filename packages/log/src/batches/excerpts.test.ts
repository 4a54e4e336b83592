import { DecodeError } from "@meshwork/base";
import { decodeByTable, decodeEvent, encodeEvent, isLabelled, LABEL_TAG } from "@meshwork/protocol";
import { Random } from "@meshwork/protocol/testing";
import { expect, test } from "vitest";
import { testId, testSign, testVerify } from "../testing/test-log.js";
import {
  areSigned,
  type Batch,
  decodeBatch,
  draftsOf,
  encodeBatch,
  eventsOf,
  isSigned,
  NO_HASH,
  sealBatch,
} from "./batch.js";
import { BatchSplitter } from "./batch-stream.js";
import { Excerpts } from "./excerpts.js";
import { isStoredAs, secondSignatureOf, slicesOf, widened } from "./wide-batch.js";

const ID = testId(1);
const HEAD = {
  id: ID,
  incarnation: "cd".repeat(6),
  origin: { from: 1, previous: undefined },
  first: 1,
  timeMs: 5,
  before: NO_HASH,
};
const SEEDS = process.env.MESH_TEST_FULL === "1" ? 500 : 20;

const keyed = (n: number) => Buffer.from(encodeEvent({ key: `till-${n}`, body: Buffer.from(`sale ${n}`) }));
const groupsOf = (count: number) => Array.from({ length: count }, (_, at) => [keyed(2 * at), keyed(2 * at + 1)]);
const batchesOf = (groups: Uint8Array[][], head = HEAD) =>
  widened(draftsOf(groups)).map((draft) => decodeBatch(sealBatch("sales", draft, head, testSign(ID)).bytes));
const excerptsOf = (batch: Batch) => new Excerpts(batch, slicesOf(batch.bytes)!);

function split(...chunks: Buffer[]): Batch[] {
  const splitter = Object.assign(new BatchSplitter(), { takesExcerpts: true });
  const batches = chunks.flatMap((chunk) => splitter.push(chunk));
  splitter.end();
  return batches;
}

/** Returns what a reader accepts of these bytes, if the genuine batches `later` follow them. */
function accepted(bytes: Buffer, later: Batch[] = []): Batch[] {
  try {
    const found = split(bytes);
    return areSigned("sales", [...found, ...later], testVerify) ? found : [];
  } catch (error) {
    if (error instanceof DecodeError) return [];
    throw error;
  }
}

test.each([4, 5, 13])(
  "each run of %i slices has an excerpt with exactly its events, in chunks of any size",
  (count) => {
    const groups = groupsOf(count);
    const excerpts = excerptsOf(batchesOf(groups)[0]!);
    for (let from = 0; from < count; from++)
      for (let end = from + 1; end <= count; end++) {
        const [excerpt] = split(...[...excerpts.encode(from, end)].map((byte) => Buffer.of(byte)));
        expect(excerpt).toMatchObject({ ...HEAD, first: 1 + 2 * from, last: 2 * end });
        expect(eventsOf(excerpt!).map(String)).toEqual(groups.slice(from, end).flat().map(String));
        expect(["sales", "other"].map((topic) => isSigned(topic, excerpt!, testVerify))).toEqual([true, false]);
      }
  },
);

test("the stored format does not change", () => {
  expect(batchesOf(groupsOf(5))[0]!.hash).toMatchInlineSnapshot(`"28fdf16803ae326a46a259aed17011a1"`);
});

test("joining drafts changes no event, whichever event comes last", () => {
  const malformed = Buffer.concat([keyed(1), Buffer.of(0x1a)]);
  const large = encodeEvent({ key: "large", body: Buffer.alloc(20_000) });
  const read = (event: Uint8Array) => {
    const [quick, general] = [decodeEvent(event), isLabelled(event) ? decodeByTable(event) : undefined];
    return [quick, general].map((each) => `${each?.key} ${Buffer.from(each?.body ?? [])}`);
  };
  for (const odd of [Buffer.from("plain"), Buffer.alloc(0), malformed, large]) {
    const groups = [...groupsOf(70), [odd]];
    const batches = batchesOf(groups);
    expect(batches.map(({ bytes }) => slicesOf(bytes)?.length)).toEqual([16, 16, 16, 16, 6, undefined]);
    const stored = batches.flatMap(eventsOf);
    expect(stored.map(read)).toEqual(groups.flat().map(read));
    expect(groups.flat().every((event, at) => isStoredAs(event, stored[at]!))).toBe(true);
  }
  expect(isStoredAs(Buffer.from("a"), Buffer.from("ab"))).toBe(false);
});

test.each([
  [0, 1],
  [2, 5],
  [6, 7],
])("a reader refuses the slices %i to %i if any bit changes, even before a genuine batch", (from, end) => {
  const batch = batchesOf(groupsOf(7))[0]!;
  const next = batchesOf(groupsOf(4), { ...HEAD, first: batch.last + 1, before: batch.hash });
  const later = [...split(excerptsOf(next[0]!).encode(0, 1)), ...next];
  const excerpt = excerptsOf(batch).encode(from, end);
  expect(accepted(excerpt, later)).toHaveLength(1);
  for (let bit = 0; bit < 8 * excerpt.length; bit++) {
    const changed = Buffer.from(excerpt);
    changed[bit >> 3]! ^= 1 << (bit & 7);
    if (accepted(changed, [later[bit % 2]!]).length > 0) expect.fail(`bit ${bit} may change`);
  }
});

test("neither signature stands for the other, and an excerpt vouches for no earlier batch", () => {
  const batch = batchesOf(groupsOf(4))[0]!;
  const { claim } = excerptsOf(batch).proof;
  expect(isSigned("sales", { ...batch, proof: { claim, signature: batch.bytes.subarray(8, 72) } }, testVerify)).toBe(
    false,
  );
  const next = batchesOf(groupsOf(4), { ...HEAD, first: batch.last + 1, before: batch.hash })[0]!;
  batch.bytes.set(secondSignatureOf(batch.bytes), 8);
  expect(areSigned("sales", [batch, ...split(excerptsOf(next).encode(0, 1))], testVerify)).toBe(false);
});

test("a label that was copied into another batch proves nothing", () => {
  const events = eventsOf(batchesOf(groupsOf(4))[0]!);
  const copy = encodeBatch("sales", { ...HEAD, first: 9, events }, testSign(ID));
  expect(isSigned("sales", { ...copy, proof: excerptsOf(copy).proof }, testVerify)).toBe(false);
});

test("a stream that has not asked for excerpts refuses them", () => {
  expect(() => new BatchSplitter().push(excerptsOf(batchesOf(groupsOf(4))[0]!).encode(0, 1))).toThrow(DecodeError);
});

test("mangled excerpts give only the writer's events, and mangled labels crash no keeper", () => {
  for (let seed = 1; seed <= SEEDS; seed++) {
    const random = new Random(seed, "excerpts");
    const groups = groupsOf(random.intBetween(4, 64)).map((group) => group.slice(random.int(2)));
    groups[0] = groupsOf(20).flat();
    const batch = batchesOf(groups)[0]!;
    const excerpts = excerptsOf(batch);
    const any = (from = random.int(groups.length)) =>
      excerpts.encode(from, Math.min(groups.length, from + 1 + random.int(4)));
    for (let round = 0; round < 100; round++) {
      const [one, other] = [any(), any()];
      const cut = 8 + random.int(one.length - 8);
      const rest = random.pick([
        one.subarray(cut),
        other.subarray(cut),
        one.subarray(cut + 1),
        random.bytes(random.int(40)),
      ]);
      const bytes = Buffer.concat([one.subarray(0, cut), rest]);
      for (let left = random.int(3); left > 0; left--)
        bytes[random.chance(0.5) ? 138 + random.int(12) : random.int(bytes.length)] = random.pick([
          0,
          255,
          random.int(66),
        ]);
      if (random.chance(0.9)) bytes.writeUInt32BE(bytes.length, 4);
      for (const found of accepted(bytes))
        expect(eventsOf(found).map(String), `seed ${seed}`).toEqual(
          groups
            .flat()
            .slice(found.first - 1, found.last)
            .map(String),
        );

      const mangled = Buffer.from(batch.bytes);
      mangled[mangled.length - 1 - random.pick([0, 65 + random.int(2 * groups.length)])] = random.pick([
        0,
        1,
        2,
        random.int(256),
      ]);
      const slices = mangled.equals(batch.bytes) ? undefined : slicesOf(mangled);
      const proof = slices && new Excerpts({ ...batch, bytes: mangled }, slices).proof;
      if (proof && isSigned("sales", { ...batch, proof }, testVerify)) expect.fail(`seed ${seed}`);
    }
  }
});

test("a short batch is not wide, even if its last byte points to a tag in its header", () => {
  for (let length = 175; length < 400; length++)
    for (let tagAt = 0; tagAt <= 170; tagAt++) {
      const bytes = Buffer.alloc(length);
      bytes[length - 1] = 40;
      bytes[tagAt] = LABEL_TAG.slices;
      expect(slicesOf(bytes)).toBeUndefined();
    }
});
