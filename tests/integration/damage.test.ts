/** Tries a sample of the table of damage. `damage.full.test.ts` tries all cells. */
import { STORED_KINDS } from "@meshwork/log";
import { expect, test } from "vitest";
import { CELLS, nameOf, TABLE, testCells } from "./damage/table.js";

test("each kind of file and object has a row", () => {
  expect(Object.keys(TABLE).sort()).toEqual(Object.keys(STORED_KINDS).sort());
});

/** The sample has each fault at least once. */
const SAMPLE = [
  "office/topics/shop/sales/*1.log: a flipped bit, with",
  "office/topics/shop/scans/*.log: a flipped bit at the end, with",
  "office/topics/shop/prices/*.log: a zeroed block, without",
  "truck/topics/shop/unsent/*.log: a flipped bit at the end, without",
  "truck/topics/shop/unsent/*.log: a read-only disk, without",
  "office/topics/shop/.passes: a cut, with",
  "office/readers/*.0: EIO, without",
  "office/identity.json: a missing file, without",
  "office/invitations/*.json: an old version, without",
];

testCells(SAMPLE.map((name) => CELLS.find((cell) => nameOf(cell) === `${name} a second copy`)!));
