/**
 * Encodes positions as strings, which programs store together with their results, and as bytes for the files of a log.
 *
 * The format is the version, the number of ends, and then for each end:
 *   writer (8 bytes) | last number | shape | gaps | incarnations (6 bytes each, latest first)
 *
 * Each incarnation except the last one listed is followed by the number of its first event. Numbers are varints.
 * `shape` is 4 × the number of listed incarnations, plus 2 if the lineage may have earlier incarnations than those,
 * plus 1 if there are gaps.
 *
 * A string names the last three incarnations of each branch. Two are not always enough to relate a reader's position to
 * a keeper that has lost its disk.
 */
import { DecodeError } from "@meshwork/protocol";
import { Gaps } from "./gaps.js";
import { Incarnations } from "./incarnations.js";
import { type End, Position } from "./position.js";
import type { Range } from "./ranges.js";

/** Positions name a writer by this many leading bytes of its node id. */
export const WRITER_BYTES = 8;
export const INCARNATION_BYTES = 6;
/** A batch stores an event number in six bytes. */
export const MAX_NUMBER = 2 ** 48 - 1;
const NAMED_INCARNATIONS = 3;
const VERSION = 1;
/** For comparison, a position of 10,000 writers takes 0.5 MB. */
const MAX_TEXT_LENGTH = 16 * 1024 * 1024;
/** These limits apply to positions that do not come from this node's own disk. */
export const POSITION_LIMITS = {
  /** The maximum number of ends, over all writers. */
  ends: 40_000,
  /**
   * The maximum number of branches of one writer. A writer gets a branch for each restored backup. A writer that runs
   * an earlier version also gets one for each restart without its disk.
   */
  branches: 10_000,
  /** The maximum number of incarnations of one writer, summed over the lineages of all its branches. */
  incarnations: 100_000,
} as const;
const TEXT = /^[A-Za-z0-9_-]*$/;

/** Encodes a position as a string. An empty position becomes "". */
export function positionToText(position: Position): string {
  return position.writerCount === 0 ? "" : Buffer.from(encodePosition(position)).toString("base64url");
}

/** Throws only `DecodeError`. `known` holds the incarnations of the log that the position is used with. */
export function positionFromText(text: string, known?: Incarnations): Position {
  return decodePosition(bytesOfPosition(text), known);
}

/** Takes a position as bytes or as a string. Throws only `DecodeError`. */
export function bytesOfPosition(given: Uint8Array | string): Uint8Array {
  if (typeof given !== "string") return given;
  if (given === "") return Uint8Array.of(VERSION, 0);
  if (given.length > MAX_TEXT_LENGTH || !TEXT.test(given)) throw new DecodeError("not a position");
  return Buffer.from(given, "base64url");
}

/** `namedIncarnations` is the maximum number of incarnations that are listed for each branch. */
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
      pushEnd(bytes, writer, end, lineageOf(position.incarnations, writer, end.incarnation, namedIncarnations));
  }
  return new Uint8Array(bytes);
}

function pushEnd(bytes: number[], writer: string, { n, gaps }: End, lineage: ReturnType<typeof lineageOf>): void {
  pushHex(bytes, writer);
  pushNumber(bytes, n);
  pushNumber(bytes, lineage.names.length * 4 + (lineage.hasEarlier ? 2 : 0) + (gaps.length > 0 ? 1 : 0));
  if (gaps.length > 0) pushNumber(bytes, gaps.length);
  let after = 0;
  for (const [first, last] of gaps.ranges()) {
    pushNumber(bytes, first - after);
    pushNumber(bytes, last - first);
    after = last;
  }
  lineage.names.forEach((name, index) => {
    pushHex(bytes, name);
    if (index < lineage.names.length - 1) pushNumber(bytes, lineage.froms[index]!);
  });
}

function lineageOf(incarnations: Incarnations, writer: string, incarnation: string, most: number) {
  const names = [incarnation];
  const froms: number[] = [];
  for (const [, { from, previous }] of incarnations.line(writer, incarnation)) {
    if (previous === undefined) return { names, froms, hasEarlier: false };
    if (names.length >= most) break;
    froms.push(from);
    names.push(previous);
  }
  return { names, froms, hasEarlier: true };
}

/** Describes an end before its gaps and incarnations are decoded. `branches` counts its writer's ends up to this one. */
export interface EndShape {
  readonly branches: number;
  readonly gaps: number;
  readonly incarnations: number;
}

/**
 * Throws a `DecodeError`, or what `onEnd` throws. `isOwn` means that the bytes come from this disk, so `POSITION_LIMITS`
 * do not apply. Positions from requests and events go through `Log.admit` instead.
 */
export function decodePosition(
  bytes: Uint8Array,
  known?: Incarnations,
  isOwn = false,
  onEnd?: (shape: EndShape) => void,
): Position {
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
    const gapCount = shape % 2 === 1 ? reader.positive() : 0;
    const branches = ends.get(writer) ?? new Map<string, End>();
    onEnd?.({ branches: branches.size + 1, gaps: gapCount, incarnations: Math.floor(shape / 4) });
    const gaps = Gaps.of(readGaps(reader, gapCount, n));
    const incarnation = readLineage(
      reader,
      incarnations,
      writer,
      Math.floor(shape / 4),
      Math.floor(shape / 2) % 2 === 1,
    );
    if (branches.has(incarnation)) throw new DecodeError("an end occurs twice", reader.at);
    if (branches.size >= POSITION_LIMITS.branches && !isOwn)
      throw new DecodeError("a writer with too many branches", reader.at);
    ends.set(writer, branches.set(incarnation, { incarnation, n, gaps }));
  }
  if (reader.at < bytes.length) throw new DecodeError("bytes after the position", reader.at);
  for (const [writer, branches] of isOwn ? [] : ends) {
    // A single lineage that only these bytes describe has no more steps than incarnations.
    const isPlain = branches.size === 1 && known === undefined;
    const steps = isPlain ? incarnations.countOf(writer) : countSteps(incarnations, writer, branches.keys());
    if (steps > POSITION_LIMITS.incarnations) throw new DecodeError("a writer with too many branches");
  }
  return new Position(
    incarnations,
    [...ends].map(([writer, branches]) => [writer, [...branches.values()]]),
  );
}

/**
 * Whether other nodes could still decode the position if this writer, whose ends are `own`, got a further branch. To leave a margin for more
 * branches, the position may use only half of each limit.
 */
export function hasRoomForBranch(
  position: Position,
  writer: string,
  incarnation: string,
  own: readonly End[],
): boolean {
  let ends = 0;
  for (const each of position.writers) ends += position.endsOf(each).length;
  const branches = own.map((end) => end.incarnation);
  if (ends >= POSITION_LIMITS.ends / 2 || branches.length >= POSITION_LIMITS.branches / 2) return false;
  return countSteps(position.incarnations, writer, [incarnation, ...branches]) <= POSITION_LIMITS.incarnations / 2;
}

/**
 * Whether other nodes could still decode these ends of a writer if their lineages were those of `incarnations`. An
 * origin that becomes known late can make many lineages longer at once.
 */
export function areDecodable(incarnations: Incarnations, writer: string, ends: readonly End[]): boolean {
  const branches = ends.map(({ incarnation }) => incarnation);
  return ends.length <= 1 || countSteps(incarnations, writer, branches) <= POSITION_LIMITS.incarnations;
}

/**
 * Counts the incarnations along the lineages of a writer's branches. Comparing positions walks these lineages, and a
 * few bytes could describe very many long lineages, so callers limit this count.
 */
function countSteps(incarnations: Incarnations, writer: string, branches: Iterable<string>): number {
  let steps = 0;
  for (const incarnation of branches)
    for (const _ of incarnations.line(writer, incarnation)) if (++steps > POSITION_LIMITS.incarnations) return steps;
  return steps;
}

function readGaps(reader: Reader, count: number, n: number): Range[] {
  const gaps: Range[] = [];
  let after = 0;
  for (let left = count; left > 0; left--) {
    const first = after + reader.positive();
    after = first + reader.number();
    if (after > n) throw new DecodeError("a gap after the end", reader.at);
    gaps.push([first, after]);
  }
  return gaps;
}

/** Reads a lineage into `incarnations`, and returns its latest incarnation. */
function readLineage(
  reader: Reader,
  incarnations: Incarnations,
  writer: string,
  count: number,
  hasEarlier: boolean,
): string {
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
  if (!hasEarlier && incarnations.originOf(writer, incarnation) === undefined)
    incarnations.learn(writer, incarnation, { from: 1, previous: undefined });
  return latest;
}

function pushHex(bytes: number[], hex: string): void {
  for (let at = 0; at < hex.length; at += 2) bytes.push(digitAt(hex, at) * 16 + digitAt(hex, at + 1));
}

/** Returns the value of a hex digit. The codes of letters have bit 6 set, and their low four bits count from 1. */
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
