/**
 * Encodes positions as strings, which programs store together with their results, and as bytes for the files of a log.
 *
 * The format is the version, the number of branches, and then for each branch:
 *   writer (8 bytes) | last number | shape | gaps | incarnations (6 bytes each, latest first)
 *
 * Each incarnation except the last one listed is followed by the number of its first event. Numbers are varints.
 * `shape` is 4 × the number of listed incarnations, plus 2 if the branch may have earlier incarnations than those,
 * plus 1 if there are gaps.
 *
 * A string names the last three incarnations of each branch. A keeper must know one of them to tell which events the
 * reader has read. If a string named only two, a keeper that has lost its disk would more often know neither.
 */
import { DecodeError } from "@meshwork/base";
import { Gaps } from "./gaps.js";
import { Incarnations, incarnationOf, type Lineage } from "./incarnations.js";
import { type End, Position } from "./position.js";
import type { Range } from "./ranges.js";

/** Positions name a writer by this many leading bytes of its node id. */
export const WRITER_BYTES = 8;
export const INCARNATION_BYTES = 6;
/** A batch stores an event number in six bytes. */
export const MAX_NUMBER = 2 ** 48 - 1;
const NAMED_INCARNATIONS = 3;
const COMPARED_BRANCHES = 32;
const VERSION = 1;
/** The maximum length of a position as a string. A position of 10,000 writers takes only 0.5 MB. */
const MAX_TEXT_LENGTH = 16 * 1024 * 1024;
/** These limits apply to positions that do not come from this node's own disk. */
export const POSITION_LIMITS = {
  /** The maximum number of branches of all writers together. */
  ends: 40_000,
  /**
   * The maximum number of branches of one writer. A writer gets a new branch each time that it is restored from a
   * backup. With an earlier version of meshwork, it also gets a new branch each time that it restarts after losing its
   * disk.
   */
  branches: 10_000,
  /**
   * The maximum number of incarnations of one writer. The same limit applies to the sum of the incarnations of all the
   * writer's branches. In that sum, a shared incarnation counts once for each branch.
   */
  incarnations: 100_000,
} as const;
const TEXT = /^[A-Za-z0-9_-]*$/;

/** Encodes a position as a string. An empty position becomes "". */
export function positionToText(position: Position): string {
  return position.writerCount === 0 ? "" : Buffer.from(encodePosition(position)).toString("base64url");
}

/**
 * Decodes a position from its string. Throws only `DecodeError`. `known` holds the incarnations of the log that the
 * position is used with.
 */
export function positionFromText(text: string, known?: Incarnations): Position {
  return decodePosition(bytesOfPosition(text), known);
}

/** Returns the bytes of a position that is given as bytes or as a string. Throws only `DecodeError`. */
export function bytesOfPosition(given: Uint8Array | string): Uint8Array {
  if (typeof given !== "string") return given;
  if (given === "") return Uint8Array.of(VERSION, 0);
  if (given.length > MAX_TEXT_LENGTH || !TEXT.test(given)) throw new DecodeError("not a position");
  return Buffer.from(given, "base64url");
}

/**
 * Encodes a position as bytes. For each branch, it lists at most `namedIncarnations` incarnations, newest first. From
 * its third entry on, a list ends at the first incarnation that the receiving node already knows. An incarnation counts
 * as known to the receiver if it is in `receiverHas`, or has already been listed for another branch.
 */
export function encodePosition(
  position: Position,
  namedIncarnations: number = NAMED_INCARNATIONS,
  receiverHas?: Position,
): Uint8Array {
  const bytes: number[] = [VERSION];
  const writers = [...position.writers].sort();
  pushNumber(
    bytes,
    writers.reduce((sum, writer) => sum + position.endsOf(writer).length, 0),
  );
  for (const writer of writers) {
    const ends = position.endsOf(writer);
    const listed = ends.length > 1 ? new Set<number>() : undefined;
    for (const end of listed ? ends.toSorted((one, other) => (one.incarnation < other.incarnation ? -1 : 1)) : ends) {
      const knownN = receiverHas === undefined ? 0 : lastSharedWith(receiverHas, position, writer, end);
      let count = 0;
      const isWanted = (name: number, from: number) => {
        if (++count >= namedIncarnations && from > 1) return false;
        if (count < NAMED_INCARNATIONS || from === 1) return true;
        if (from <= knownN || listed?.has(name)) return false;
        listed?.add(name);
        return true;
      };
      pushEnd(bytes, writer, end, position.incarnations.lineageOf(writer, end.incarnation, isWanted));
    }
  }
  return new Uint8Array(bytes);
}

/**
 * Returns the number of the last event that lies both on the branch of `end` and on a branch of `receiver`. `receiver`
 * lists the events that the receiving node already has. The encoder uses the result to omit incarnations that this node
 * need not send. At most `COMPARED_BRANCHES` branches of `receiver` are compared, so the result may be too low. The
 * encoder then lists more incarnations than necessary, which is harmless.
 */
function lastSharedWith(receiver: Position, { incarnations }: Position, writer: string, end: End): number {
  const sharedBy = ({ incarnation, n }: End) =>
    incarnations.shared(writer, end.incarnation, end.n, incarnation, n, receiver.incarnations);
  return Math.max(0, ...receiver.endsOf(writer).slice(0, COMPARED_BRANCHES).map(sharedBy));
}

function pushEnd(bytes: number[], writer: string, { n, gaps }: End, { names, froms }: Lineage): void {
  pushHex(bytes, writer);
  pushNumber(bytes, n);
  pushNumber(bytes, names.length * 4 + (froms.length < names.length ? 2 : 0) + (gaps.length > 0 ? 1 : 0));
  if (gaps.length > 0) pushNumber(bytes, gaps.length);
  let after = 0;
  gaps.each((first, last) => {
    pushNumber(bytes, first - after);
    pushNumber(bytes, last - first);
    after = last;
  });
  names.forEach((name, index) => {
    const [high, low] = [Math.floor(name / 2 ** 24), name % 2 ** 24];
    bytes.push(high >> 16, (high >> 8) & 255, high & 255, low >> 16, (low >> 8) & 255, low & 255);
    if (index < names.length - 1) pushNumber(bytes, froms[index]!);
  });
}

/**
 * The numbers of gaps and incarnations in one branch of an encoded position. The decoder reads these numbers before it
 * decodes the gaps and incarnations themselves. `branches` is the number of the writer's branches that the decoder has
 * seen, including this branch.
 */
export interface EndShape {
  readonly branches: number;
  readonly gaps: number;
  readonly incarnations: number;
}

/**
 * Decodes a position. Throws a `DecodeError`, or any error from the callback `onEnd`, which is called for each branch.
 * `isOwn` means that the bytes come from this node's disk, so the size limits in `POSITION_LIMITS` do not apply. For
 * positions from requests and events, use `Log.admit` instead.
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
    const steps = Math.max(incarnations.countOf(writer), countSteps(incarnations, writer, branches.keys()));
    if (steps > POSITION_LIMITS.incarnations) throw new DecodeError("a writer with too many branches");
  }
  return new Position(
    incarnations,
    [...ends].map(([writer, branches]) => [writer, [...branches.values()]]),
  );
}

/**
 * Whether other nodes could still decode the position if this writer got one more branch. `own` lists the writer's
 * current branches. A decoder limits the numbers of branches and incarnations. This check allows only half of each
 * limit, to leave a margin for later branches.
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
 * Whether other nodes can decode a position with these branches of a writer. A decoder limits the sum of the
 * incarnations of all branches. An incarnation counts once for each branch that descends from it, so the sum can jump
 * when this node learns of one more earlier incarnation.
 */
export function areDecodable(incarnations: Incarnations, writer: string, ends: readonly End[]): boolean {
  const branches = ends.map(({ incarnation }) => incarnation);
  return ends.length <= 1 || countSteps(incarnations, writer, branches) <= POSITION_LIMITS.incarnations;
}

/**
 * Counts the steps needed to walk back through the incarnations of a writer's branches. Each comparison of positions
 * takes these steps, so callers limit the count. Otherwise a small encoded position with many long branches could cost
 * a lot of CPU time.
 */
function countSteps(incarnations: Incarnations, writer: string, branches: Iterable<string>): number {
  let steps = 0;
  for (const incarnation of branches) {
    steps += incarnations.stepsOf(writer, incarnation);
    if (steps > POSITION_LIMITS.incarnations) break;
  }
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

/** Decodes the incarnations of one branch into `incarnations`, and returns the latest of them. */
function readLineage(
  reader: Reader,
  incarnations: Incarnations,
  writer: string,
  count: number,
  hasEarlier: boolean,
): string {
  if (count === 0) throw new DecodeError("an end without a start", reader.at);
  const names = [reader.incarnation()];
  const froms: number[] = [];
  for (let left = count - 1, below = Number.POSITIVE_INFINITY; left > 0; left--) {
    const from = reader.positive();
    names.push(reader.incarnation());
    if (from === 1 || from >= below) throw new DecodeError("starts out of order", reader.at);
    froms.push(from);
    below = from;
  }
  if (!hasEarlier) froms.push(1);
  incarnations.learnLineage(writer, { names, froms });
  return incarnationOf(names[0]!);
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
    return this.#bytes.toString("hex", this.#skip(length), this.at);
  }

  incarnation(): number {
    return this.#bytes.readUIntBE(this.#skip(INCARNATION_BYTES), INCARNATION_BYTES);
  }

  /** Returns the offset of the skipped bytes. */
  #skip(length: number): number {
    if (this.at + length > this.#bytes.length) throw new DecodeError("the position is cut off", this.#bytes.length);
    this.at += length;
    return this.at - length;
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
