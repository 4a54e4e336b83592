/**
 * A loss is a set of events that once existed and that a log lacks, together with what is still known about them. The
 * same encoding is used in the log's file `missing` and in the answers of keepers. Each loss is encoded like this:
 *
 *   kind (1 byte) | fromMs (6) | toMs (6) | bytes of the position (4) | bytes of the keys (4) | position | keys
 *
 * The length of the keys is 0xffffffff if the keys are unknown.
 */
import { DecodeError } from "@meshwork/base";
import { hasHash, hashOfFilter } from "../batches/key-hashes.js";
import { Position } from "../positions/position.js";
import { decodePosition, encodePosition } from "../positions/position-text.js";

/** All events of a loss were appended between these two Unix times, by the clocks of their writers. */
export interface Period {
  /** The time is 0 if nothing says how old the events may be. */
  readonly fromMs: number;
  readonly toMs: number;
}

export interface Loss extends Period {
  readonly events: Position;
  /** The hashes of all keys that the events may have, as an index lists them. Undefined if any key is possible. */
  readonly keys?: Buffer | undefined;
}

/**
 * - `missing`: Readers are told that these events are lost.
 * - `accepted`: The operator has given these events up.
 * - `reclaimed`: The log has deleted these events on purpose, and now wants them back. Their absence is not a loss.
 */
const KINDS = ["missing", "accepted", "reclaimed"] as const;
export type LossLists = Record<(typeof KINDS)[number], readonly Loss[]>;

/** A list has at most this many losses. `capped` joins the oldest losses of a longer list. */
export const MAX_LOSSES = 64;
export const MAX_LOSS_KEY_BYTES = 4_096;
const HEAD_BYTES = 21;
const UNKNOWN_KEYS = 0xffff_ffff;
const MAX_TIME_MS = 2 ** 48 - 1;

/** Each branch is encoded with up to `named` of its incarnations. */
export function encodeLosses(lists: Partial<LossLists>, named = 100): Buffer {
  const whole = (ms: number) => Math.min(MAX_TIME_MS, Math.max(0, Math.floor(ms)));
  const parts = KINDS.flatMap((kind, code) =>
    (lists[kind] ?? []).flatMap(({ events, fromMs, toMs, keys }) => {
      const position = encodePosition(events.trimmed(), named);
      const head = Buffer.alloc(HEAD_BYTES, code);
      head.writeUIntBE(whole(fromMs), 1, 6);
      head.writeUIntBE(whole(toMs), 7, 6);
      head.writeUInt32BE(position.length, 13);
      head.writeUInt32BE(keys?.length ?? UNKNOWN_KEYS, 17);
      return keys === undefined ? [head, position] : [head, position, keys];
    }),
  );
  return Buffer.concat(parts);
}

/** Skips kinds that a later version has added. Throws `DecodeError`, and whatever `decode` throws. */
export function decodeLosses(given: Uint8Array, decode: (bytes: Uint8Array) => Position = decodePosition): LossLists {
  const bytes = Buffer.from(given.buffer, given.byteOffset, given.length);
  const lists = { missing: [] as Loss[], accepted: [] as Loss[], reclaimed: [] as Loss[] };
  for (let at = 0, end = 0; at < bytes.length; at = end) {
    if (at + HEAD_BYTES > bytes.length) throw new DecodeError("a list of losses is cut off", at);
    const keysAt = at + HEAD_BYTES + bytes.readUInt32BE(at + 13);
    const keyBytes = bytes.readUInt32BE(at + 17);
    end = keysAt + (keyBytes === UNKNOWN_KEYS ? 0 : keyBytes);
    if (end > bytes.length || end - keysAt > MAX_LOSS_KEY_BYTES) throw new DecodeError("a loss is too long", at);
    const kind = KINDS[bytes[at]!];
    if (kind === undefined) continue;
    if (lists[kind].length === MAX_LOSSES) throw new DecodeError(`more than ${MAX_LOSSES} losses`, at);
    lists[kind].push({
      events: decode(bytes.subarray(at + HEAD_BYTES, keysAt)),
      fromMs: bytes.readUIntBE(at + 1, 6),
      toMs: bytes.readUIntBE(at + 7, 6),
      keys: keyBytes === UNKNOWN_KEYS ? undefined : Buffer.from(bytes.subarray(keysAt, end)),
    });
  }
  return lists;
}

/** Returns one loss with the events of all these losses, and with a period that covers all of their periods. */
export function joinLosses(losses: readonly Loss[]): Loss {
  const events = new Position();
  for (const loss of losses) events.merge(loss.events);
  const fromMs = Math.min(...losses.map((loss) => loss.fromMs));
  return { events, fromMs, toMs: Math.max(...losses.map((loss) => loss.toMs)) };
}

export function capped(losses: readonly Loss[]): readonly Loss[] {
  const joined = losses.length - MAX_LOSSES + 1;
  return joined <= 1 ? losses : [joinLosses(losses.slice(0, joined)), ...losses.slice(joined)];
}

/** Removes these events from each loss, and drops the losses that become empty. */
export function lossesWithout(losses: readonly Loss[], events: Position): Loss[] {
  return losses.map((loss) => ({ ...loss, events: loss.events.without(events) })).filter(hasEvents);
}

export const hasEvents = ({ events }: Loss): boolean => events.count > 0;

interface Wanted {
  readonly key?: string | undefined;
  readonly sinceMs?: number | undefined;
  readonly untilMs?: number | undefined;
}

/** Whether the loss may include an event that matches the filter `key`, and lies between `sinceMs` and `untilMs`. */
export function mayConcern({ fromMs, toMs, keys }: Loss, { key, sinceMs = 0, untilMs = fromMs }: Wanted): boolean {
  if (toMs < sinceMs || fromMs > untilMs) return false;
  const hash = hashOfFilter(key);
  return hash === undefined || keys === undefined || hasHash(keys, hash);
}
