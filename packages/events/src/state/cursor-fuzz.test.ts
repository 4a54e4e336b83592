/**
 * Checks that a cursor does not crash, whatever position is confirmed. This matters because an HTTP client can confirm
 * any string that decodes to a position.
 */

import { DecodeError } from "@meshwork/base";
import { Incarnations, Position, positionFromText, positionToText } from "@meshwork/log";
import { Random } from "@meshwork/protocol/testing";
import { expect, test } from "vitest";
import { Cursor } from "./cursor.js";

const SEEDS = 300;
const CONFIRMATIONS = 5;
const NO_STORE = { save: async () => {}, remove: async () => {} };

/**
 * Generates the bytes that encode one random branch in a position. It uses few incarnation ids and small event numbers,
 * so that branches often fork, form cycles or contradict each other. All numbers are small enough to be encoded in one
 * byte each.
 */
function randomEnd(random: Random, writer: number, latest: number, names: number): number[] {
  const n = random.intBetween(1, 12);
  const gaps: number[] = [];
  for (let after = 0; after < n && random.chance(0.4); ) {
    const first = random.intBetween(after + 1, n);
    const last = random.intBetween(first, n);
    gaps.push(first - after, last - first);
    after = last;
  }
  const lineage = Array<number>(6).fill(latest);
  let count = 1;
  for (let below = 14; below > 2 && random.chance(0.55); count++) {
    below = random.intBetween(2, below - 1);
    lineage.push(below, ...Array<number>(6).fill(random.intBetween(1, names)));
  }
  const shape = 4 * count + (random.chance(0.4) ? 2 : 0) + (gaps.length > 0 ? 1 : 0);
  return [
    ...Array<number>(8).fill(writer),
    n,
    shape,
    ...(gaps.length > 0 ? [gaps.length / 2, ...gaps] : []),
    ...lineage,
  ];
}

/**
 * Generates a random position string. It encodes the bytes directly, because `positionToText` would remove some
 * contradictions.
 */
function randomText(random: Random, names: number): string {
  const all = Array.from({ length: names }, (_, index) => index + 1);
  const ends = random
    .sample(all, random.intBetween(1, random.chance(0.7) ? 2 : names))
    .map((latest) => randomEnd(random, random.chance(0.9) ? 1 : 2, latest, names));
  return Buffer.from([1, ends.length, ...ends.flat()]).toString("base64url");
}

test("a cursor whose incarnation follows itself loses no events to a further confirmation", async () => {
  // In the first position, an incarnation is its own predecessor. The second position has a different incarnation.
  const [cyclic, other] = ["AQEBAQEBAQEBAQsKAQEBAQEBAgEBAQEBAQ", "AQEBAQEBAQEBAQYGAgICAgIC"];
  const cursor = new Cursor(NO_STORE);
  await cursor.confirm(positionFromText(cyclic));
  await cursor.confirm(positionFromText(other));
  for (const text of [cyclic, other]) expect(cursor.position.contains(positionFromText(text))).toBe(true);
  await cursor.reset();
  await cursor.confirm(positionFromText(other));
  expect(positionToText(cursor.position)).toBe(other);
});

test("a cursor accepts any decodable position, or refuses it with a DecodeError and stays as it was", async () => {
  let accepted = 0;
  for (let seed = 1; seed <= SEEDS; seed++) {
    const random = new Random(seed, "positions");
    // Sometimes use 12 incarnation ids, to test the index that a position builds when a writer has more than eight
    // branches.
    const names = random.pick([2, 3, 5, 12]);
    // Sometimes start from a random position, because a real cursor starts from whatever position it has stored
    // earlier.
    const texts = [random.chance(0.3) ? randomText(random, names) : ""];
    const cursor = new Cursor(NO_STORE, positionFromText(texts[0]!));
    while (texts.length <= CONFIRMATIONS) {
      texts.push(randomText(random, names));
      const confirmed = positionFromText(texts.at(-1)!);
      const before = cursor.position;
      const textBefore = positionToText(before);
      const input = `seed ${seed}: ${texts.join(" ")}`;
      try {
        await cursor.confirm(confirmed);
      } catch (error) {
        expect(error, input).toBeInstanceOf(DecodeError);
        expect(positionToText(cursor.position), input).toBe(textBefore);
        continue;
      }
      expect(cursor.position.contains(before), input).toBe(true);
      accepted++;
    }
  }
  expect(accepted).toBeGreaterThan(0.3 * SEEDS * CONFIRMATIONS);
});

test("a cursor refuses no position of a possible log, however the log has forked", async () => {
  const writer = "01".repeat(8);
  for (let seed = 1; seed <= SEEDS / 3; seed++) {
    const random = new Random(seed, "forks");
    const incarnations = new Incarnations();
    const runs: { readonly name: string; readonly from: number; readonly last: number }[] = [];
    while (runs.length < 12) {
      const name = String(runs.length).padStart(12, "0");
      const previous = runs.length === 0 || random.chance(0.1) ? undefined : random.pick(runs.slice(-3));
      const from = previous === undefined ? 1 : random.intBetween(previous.from, previous.last) + 1;
      incarnations.learn(writer, name, { from, previous: previous?.name });
      runs.push({ name, from, last: from + random.int(4) });
    }
    let cursor = new Cursor(NO_STORE);
    for (let step = 0; step < CONFIRMATIONS; step++) {
      // Simulate a restart, after which the cursor knows only each writer's last incarnations.
      if (random.chance(0.3)) cursor = new Cursor(NO_STORE, positionFromText(positionToText(cursor.position)));
      const position = new Position(incarnations);
      for (const { name, from, last } of random.sample(runs, random.intBetween(1, 3))) {
        const n = random.intBetween(from, last);
        position.add(writer, name, random.chance(0.5) ? 1 : random.intBetween(1, n), n);
      }
      await expect(cursor.confirm(positionFromText(positionToText(position))), `seed ${seed}`).resolves.toBeUndefined();
    }
  }
});
