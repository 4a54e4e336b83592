import { expect, test } from "vitest";
import { Random } from "../testing/index.js";
import type { LabelledEvent } from "./event-labels.js";
import {
  decodeByTable,
  decodeEvent,
  encodeByTable,
  encodeEvent,
  labelledEventIn,
  likelyKeyOf,
} from "./labelled-event.js";

const text = (random: Random, characters: string, max: number) =>
  Array.from({ length: random.intBetween(0, max) }, () => characters[random.intBetween(0, characters.length - 1)]).join(
    "",
  );

function randomEvent(random: Random): LabelledEvent {
  const characters = random.intBetween(0, 4) === 0 ? "aé+#/€ " : "ab/1 ~";
  const isGiven = () => random.intBetween(0, 1) === 1;
  const headers = Object.fromEntries(
    Array.from({ length: random.intBetween(0, 10) }, (_, at) => [
      `${text(random, characters, 9)}${at}`,
      text(random, characters, 300),
    ]),
  );
  return {
    body: isGiven() ? new Uint8Array(random.intBetween(0, 300)).fill(7) : undefined,
    key: `a${text(random, "ab/1é", 300)}`,
    headers: isGiven() ? headers : undefined,
    expiresAtMs: isGiven() ? random.intBetween(0, 2 ** 31 - 1) * 1_000 : undefined,
    changedAtMs: isGiven() ? random.intBetween(0, 300) : undefined,
    kafka: isGiven() ? new Uint8Array(random.intBetween(0, 200)).fill(9) : undefined,
  };
}

test("the quick way writes and reads the same as the table", () => {
  const random = new Random(11, 0);
  for (let round = 0; round < 1_000; round++) {
    const event = randomEvent(random);
    const bytes = encodeEvent(event);
    expect(Buffer.compare(bytes, encodeByTable(event))).toBe(0);
    expect(decodeEvent(bytes)).toEqual(decodeByTable(bytes));
    expect(likelyKeyOf(bytes)).toBe(event.key);
  }
});

test("damaged bytes mean the same to both", () => {
  const random = new Random(12, 0);
  for (let round = 0; round < 1_500; round++) {
    const bytes = Uint8Array.from(encodeEvent(randomEvent(random)));
    for (let change = 0; change < random.intBetween(1, 3); change++)
      bytes[random.intBetween(8, Math.min(60, bytes.length - 1))] = random.intBetween(0, 255);
    const cut = bytes.subarray(0, random.intBetween(8, bytes.length));
    expect(decodeEvent(cut)).toEqual(decodeByTable(cut));
    // In a batch, other bytes surround the event.
    const among = Uint8Array.from([1, 2, 3, ...bytes]);
    expect(labelledEventIn(among, 3, 3 + cut.length, among)).toEqual(decodeByTable(cut));
  }
});
