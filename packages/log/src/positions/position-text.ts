/**
 * Positions as text, which programs store together with their results, and as bytes in the files of a log.
 *
 * Format: version, number of ends, then for each end:
 *   writer (8 bytes) | last number | shape | gaps | starts (6 bytes each), latest first, with the first number of each but the last
 *
 * `shape` is 4 × the number of starts, + 2 if the line goes on before the last start, + 1 if there are gaps. Numbers are varints.
 *
 * A text names the last three starts of each branch: two or fewer were not always enough to relate a reader to a keeper that had lost its disk.
 */
import { DecodeError } from "@meshwork/protocol";
import { Incarnations } from "./incarnations.js";
import { type End, Position } from "./position.js";
import type { Range } from "./ranges.js";

/** A writer's name in positions: the first bytes of its id. */
export const WRITER_BYTES = 8;
export const INCARNATION_BYTES = 6;
/** Numbers of events have six bytes in batches. */
export const MAX_NUMBER = 2 ** 48 - 1;
const NAMED_INCARNATIONS = 3;
const VERSION = 1;
/** A position of 10,000 writers takes 0.5 MB. */
const MAX_TEXT_LENGTH = 16 * 1024 * 1024;
/** For positions of others. */
export const POSITION_LIMITS = {
  /** Of all writers. */
  ends: 40_000,
  /** Of one writer. It has one for each restored backup, and in earlier versions for each start without its disk. */
  branches: 10_000,
  /** Starts along all branches of a writer. */
  incarnations: 100_000,
} as const;
const TEXT = /^[A-Za-z0-9_-]*$/;

/** The text of a position; "" if it contains no event. */
export function positionToText(position: Position): string {
  return position.writerCount === 0 ? "" : Buffer.from(encodePosition(position)).toString("base64url");
}

/** Throws only `DecodeError`. `known` are the starts of the log that the position is for. */
export function positionFromText(text: string, known?: Incarnations): Position {
  if (text === "") return new Position(new Incarnations(known));
  if (text.length > MAX_TEXT_LENGTH || !TEXT.test(text)) throw new DecodeError("not a position");
  return decodePosition(Buffer.from(text, "base64url"), known);
}

/** `namedStarts`: how many starts of each branch are named. */
export function encodePosition(position: Position, namedIncarnations: number = NAMED_INCARNATIONS): Uint8Array {
  const bytes: number[] = [VERSION];
  const writers = [...position.writers].sort();
  pushNumber(
    bytes,
    writers.reduce((sum, writer) => sum + position.endsOf(writer).length, 0),
  );
  for (const writer of writers) {
    const ends = position.endsOf(writer);
    for (const end of ends.length === 1
      ? ends
      : ends.toSorted((one, other) => (one.incarnation < other.incarnation ? -1 : 1)))
      pushEnd(bytes, writer, end, lineOf(position.incarnations, writer, end.incarnation, namedIncarnations));
  }
  return new Uint8Array(bytes);
}

function pushEnd(bytes: number[], writer: string, { n, gaps }: End, line: ReturnType<typeof lineOf>): void {
  pushHex(bytes, writer);
  pushNumber(bytes, n);
  pushNumber(bytes, line.names.length * 4 + (line.goesOn ? 2 : 0) + (gaps.length > 0 ? 1 : 0));
  if (gaps.length > 0) pushNumber(bytes, gaps.length);
  let after = 0;
  for (const [first, last] of gaps) {
    pushNumber(bytes, first - after);
    pushNumber(bytes, last - first);
    after = last;
  }
  line.names.forEach((name, index) => {
    pushHex(bytes, name);
    if (index < line.names.length - 1) pushNumber(bytes, line.froms[index]!);
  });
}

function lineOf(incarnations: Incarnations, writer: string, incarnation: string, most: number) {
  const names = [incarnation];
  const froms: number[] = [];
  for (const [, { from, previous }] of incarnations.line(writer, incarnation)) {
    if (previous === undefined) return { names, froms, goesOn: false };
    if (names.length >= most) break;
    froms.push(from);
    names.push(previous);
  }
  return { names, froms, goesOn: true };
}

/** Throws only `DecodeError`. `isOwn`: it comes from this disk, whatever its size. */
export function decodePosition(bytes: Uint8Array, known?: Incarnations, isOwn = false): Position {
  const reader = new Reader(bytes);
  if (reader.byte() !== VERSION) throw new DecodeError("a position of an unknown version", 0);
  const incarnations = new Incarnations(known);
  const ends = new Map<string, Map<string, End>>();
  const count = reader.number();
  if (count > POSITION_LIMITS.ends && !isOwn) throw new DecodeError("a position with too many writers", reader.at);
  for (let left = count; left > 0; left--) {
    const writer = reader.hex(WRITER_BYTES);
    const n = reader.positive();
    const shape = reader.number();
    const gaps = shape % 2 === 1 ? readGaps(reader, n) : [];
    const incarnation = readLine(reader, incarnations, writer, Math.floor(shape / 4), Math.floor(shape / 2) % 2 === 1);
    const branches = ends.get(writer) ?? new Map<string, End>();
    if (branches.has(incarnation)) throw new DecodeError("an end occurs twice", reader.at);
    if (branches.size >= POSITION_LIMITS.branches && !isOwn)
      throw new DecodeError("a writer with too many branches", reader.at);
    ends.set(writer, branches.set(incarnation, { incarnation, n, gaps }));
  }
  if (reader.at < bytes.length) throw new DecodeError("bytes after the position", reader.at);
  for (const [writer, branches] of ends)
    if (!isOwn && countSteps(incarnations, writer, branches.keys()) > POSITION_LIMITS.incarnations)
      throw new DecodeError("a writer with too many branches");
  return new Position(
    incarnations,
    [...ends].map(([writer, branches]) => [writer, [...branches.values()]]),
  );
}

/** Whether others could still read a position with a further branch of this writer, and some more. */
export function hasRoomForBranch(position: Position, writer: string, incarnation: string): boolean {
  let ends = 0;
  for (const each of position.writers) ends += position.endsOf(each).length;
  const branches = position.endsOf(writer).map((end) => end.incarnation);
  if (ends >= POSITION_LIMITS.ends / 2 || branches.length >= POSITION_LIMITS.branches / 2) return false;
  return countSteps(position.incarnations, writer, [incarnation, ...branches]) <= POSITION_LIMITS.incarnations / 2;
}

/** Whoever compares positions goes along the lines of a writer's branches. A few bytes could describe very many long ones. */
function countSteps(incarnations: Incarnations, writer: string, branches: Iterable<string>): number {
  let steps = 0;
  for (const incarnation of branches)
    for (const _ of incarnations.line(writer, incarnation)) if (++steps > POSITION_LIMITS.incarnations) return steps;
  return steps;
}

function readGaps(reader: Reader, n: number): Range[] {
  const gaps: Range[] = [];
  let after = 0;
  for (let left = reader.positive(); left > 0; left--) {
    const first = after + reader.positive();
    after = first + reader.number();
    if (after > n) throw new DecodeError("a gap after the end", reader.at);
    gaps.push([first, after]);
  }
  return gaps;
}

/** Returns the latest start. */
function readLine(reader: Reader, incarnations: Incarnations, writer: string, count: number, goesOn: boolean): string {
  if (count === 0) throw new DecodeError("an end without a start", reader.at);
  const latest = reader.hex(INCARNATION_BYTES);
  let incarnation = latest;
  let below = Number.POSITIVE_INFINITY;
  for (let left = count - 1; left > 0; left--) {
    const from = reader.positive();
    const previous = reader.hex(INCARNATION_BYTES);
    if (from === 1 || from >= below) throw new DecodeError("starts out of order", reader.at);
    if (incarnations.originOf(writer, incarnation) === undefined)
      incarnations.learn(writer, incarnation, { from, previous });
    below = from;
    incarnation = previous;
  }
  if (!goesOn && incarnations.originOf(writer, incarnation) === undefined)
    incarnations.learn(writer, incarnation, { from: 1, previous: undefined });
  return latest;
}

function pushHex(bytes: number[], hex: string): void {
  for (let at = 0; at < hex.length; at += 2) bytes.push(digitAt(hex, at) * 16 + digitAt(hex, at + 1));
}

/** Bit 6 is set in letters, whose low four bits count from 1. */
function digitAt(hex: string, at: number): number {
  const code = hex.charCodeAt(at);
  return (code & 15) + 9 * (code >> 6);
}

function pushNumber(bytes: number[], value: number): void {
  while (value > 127) {
    bytes.push((value % 128) + 128);
    value = Math.floor(value / 128);
  }
  bytes.push(value);
}

class Reader {
  at = 0;
  readonly #bytes: Buffer;

  constructor({ buffer, byteOffset, byteLength }: Uint8Array) {
    this.#bytes = Buffer.from(buffer, byteOffset, byteLength);
  }

  byte(): number {
    const byte = this.#bytes[this.at++];
    if (byte === undefined) throw new DecodeError("the position is cut off", this.#bytes.length);
    return byte;
  }

  hex(length: number): string {
    if (this.at + length > this.#bytes.length) throw new DecodeError("the position is cut off", this.#bytes.length);
    this.at += length;
    return this.#bytes.toString("hex", this.at - length, this.at);
  }

  number(): number {
    let value = 0;
    let unit = 1;
    for (;;) {
      const byte = this.byte();
      value += (byte % 128) * unit;
      if (value > MAX_NUMBER) throw new DecodeError("a number is too large", this.at);
      if (byte < 128) return value;
      unit *= 128;
    }
  }

  positive(): number {
    const value = this.number();
    if (value === 0) throw new DecodeError("0 where numbers start at 1", this.at);
    return value;
  }
}
