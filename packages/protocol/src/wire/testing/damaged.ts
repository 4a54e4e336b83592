/**
 * Generates damaged messages for the property tests of decoders. A damaged message is either random bytes or a valid
 * message with random edits.
 */

import { DecodeError } from "@meshwork/base";
import fc from "fast-check";
import { expect } from "vitest";

type Edit = (bytes: Uint8Array) => Uint8Array;
const place = fc.nat(2_000);
const anyEdit: fc.Arbitrary<Edit> = fc.oneof(
  fc.tuple(place, fc.nat(255)).map<Edit>(([at, value]) => (bytes) => {
    return bytes.length === 0 ? bytes : bytes.with(at % bytes.length, value);
  }),
  fc.tuple(place, fc.nat(7)).map<Edit>(([at, bit]) => (bytes) => {
    return bytes.length === 0 ? bytes : bytes.with(at % bytes.length, bytes[at % bytes.length]! ^ (1 << bit));
  }),
  place.map<Edit>((at) => (bytes) => bytes.slice(0, at % (bytes.length + 1))),
  fc.tuple(place, fc.nat(40)).map<Edit>(([at, count]) => (bytes) => {
    const from = at % (bytes.length + 1);
    return Uint8Array.from([...bytes.subarray(0, from), ...bytes.subarray(from + count)]);
  }),
  fc.tuple(place, fc.uint8Array({ maxLength: 40 })).map<Edit>(([at, extra]) => (bytes) => {
    const from = at % (bytes.length + 1);
    return Uint8Array.from([...bytes.subarray(0, from), ...extra, ...bytes.subarray(from)]);
  }),
  // Appends a copy of a part of the message, so that some fields occur twice.
  fc.tuple(place, place).map<Edit>(([at, count]) => (bytes) => {
    const from = at % (bytes.length + 1);
    return Uint8Array.from([...bytes, ...bytes.subarray(from, from + count)]);
  }),
);

/** Generates a valid message with one to four edits, a splice of two valid messages, or random bytes. */
export function damaged(valid: readonly Uint8Array[]): fc.Arbitrary<Uint8Array> {
  const one = fc.constantFrom(...valid);
  const edited = fc
    .tuple(one, fc.array(anyEdit, { minLength: 1, maxLength: 4 }))
    .map(([bytes, edits]) => edits.reduce((result, edit) => edit(result), bytes));
  const spliced = fc.tuple(one, one, place, place).map(([head, tail, end, start]) => {
    return Uint8Array.from([...head.subarray(0, end % (head.length + 1)), ...tail.subarray(start % (tail.length + 1))]);
  });
  return fc.oneof(
    { weight: 6, arbitrary: edited },
    { weight: 2, arbitrary: spliced },
    fc.uint8Array({ maxLength: 90 }),
  );
}

/**
 * Calls `read` with randomly damaged copies of the `valid` inputs. Checks that each call either succeeds or throws a
 * `DecodeError`. Each of the two outcomes must occur at least once.
 */
export function decodes(valid: readonly Uint8Array[], read: (bytes: Uint8Array) => void): void {
  const seen = { read: 0, refused: 0 };
  fc.assert(
    fc.property(damaged(valid), (bytes) => {
      try {
        read(bytes);
        seen.read++;
      } catch (error) {
        expect(error).toBeInstanceOf(DecodeError);
        seen.refused++;
      }
    }),
  );
  expect(seen.read).toBeGreaterThan(0);
  expect(seen.refused).toBeGreaterThan(0);
}
