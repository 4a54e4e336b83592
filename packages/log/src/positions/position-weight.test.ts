import { expect, test } from "vitest";
import { Gaps } from "./gaps.js";
import { Position } from "./position.js";
import { encodePosition } from "./position-text.js";
import { gateOf } from "./position-weight.js";

const hex = (n: number, digits: number) => n.toString(16).padStart(digits, "0");

function positionOf(writers: number, branches: number, gaps: number): Position {
  const ranges = Gaps.of(Array.from({ length: gaps }, (_, at) => [2 * at + 2, 2 * at + 2]));
  const ends = Array.from({ length: branches }, (_, at) => ({
    incarnation: hex(at, 12),
    n: 2 * gaps + 1,
    gaps: ranges,
  }));
  const position = new Position(
    undefined,
    Array.from({ length: writers }, (_, at) => [hex(at + 1, 16), ends] as const),
  );
  for (const writer of position.writers)
    for (const { incarnation } of ends)
      position.incarnations.learn(writer, incarnation, { from: 1, previous: undefined });
  return position;
}

const gateWith = (seen = new Position()) => gateOf({ seen, deleted: new Position() });

test.each([
  [3_000, 1, 0],
  [1, 100, 0],
  [1, 1, 99_000],
])("an empty log admits %i writers with %i branches and %i gaps, and cuts nothing off", (...shape) => {
  const bytes = encodePosition(positionOf(...shape));
  expect(Buffer.compare(encodePosition(gateWith().admit(bytes)), bytes)).toBe(0);
});

test.each([
  [10_001, 1, 0],
  [1, 102, 0],
  [20, 30, 0],
  [1, 50, 100],
])("%i writers with %i branches and %i gaps need a log that is about as heavy", (...shape) => {
  const position = positionOf(...shape);
  expect(() => gateWith().admit(encodePosition(position))).toThrow(
    expect.objectContaining({ code: "MESH_E_OVERLOADED" }),
  );
  expect(gateWith(position).admit(encodePosition(position)).count).toBe(position.count);
});
