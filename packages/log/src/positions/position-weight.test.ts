import { expect, test } from "vitest";
import { Gaps } from "./gaps.js";
import { Position } from "./position.js";
import { decodePosition, encodePosition } from "./position-text.js";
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

test.each([
  ["10,001 branches of one writer", 1, 10_001, "too many branches"],
  ["40,001 branches of all writers", 13, 3_077, "too many writers"],
])("a position with %s is not decoded", (_, writers, branches, why) => {
  const bytes = encodePosition(positionOf(writers, branches, 0));
  expect(() => decodePosition(bytes)).toThrow(why);
});

test("a position with 100,001 incarnations of one writer is not decoded", () => {
  const [writer, count] = [hex(1, 16), 100_001];
  const position = new Position();
  const names = Array.from({ length: count }, (_, at) => count - at);
  position.incarnations.learnLineage(writer, { names, froms: names });
  position.add(writer, hex(count, 12), 1, count);
  const bytes = encodePosition(position, Number.POSITIVE_INFINITY);
  expect(() => decodePosition(bytes)).toThrow("too many branches");
});
