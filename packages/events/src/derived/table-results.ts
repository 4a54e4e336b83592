/** Special cases for deriving from a table. They make the derived table end up with the same values as its source. */
import { setNewest } from "@meshwork/base";
import { type ChangeStamp, isLaterChange } from "@meshwork/protocol";
import type { ReadEvent } from "../topics/reading/read-event.js";
import { eventBody } from "../values/arguments.js";

const MAX_KEYS = 10_000;

const isTableChange = ({ key, labels }: ReadEvent): boolean => key !== undefined && labels?.changedAtMs !== undefined;

/**
 * Encodes a result as an event body. A table stores its values as JSON, but strings and null are normally not encoded
 * as JSON. So if the program's function returns a table's string or null unchanged, this function reuses the source
 * event's JSON body.
 */
export function bodyOfResult(source: ReadEvent, value: unknown): Uint8Array {
  const isUnchanged =
    (typeof value === "string" || value === null) && isTableChange(source) && JSON.stringify(value) === source.text();
  return isUnchanged ? source.body : eventBody(value);
}

/**
 * Makes a derived table agree with its source table when two changes of a key have the same time. The source table
 * picks the winner by the writers' ids, but the derived table would take whichever result was appended last. So if the
 * losing change arrives after the winner, this class gives its result a timestamp that is 1 ms earlier.
 *
 * A `Derivation` owns this class, which remembers the `MAX_KEYS` most recently changed keys.
 */
export class Ties {
  readonly #latest = new Map<string, ChangeStamp>();

  timeOfResult(event: ReadEvent): number {
    const { key, changedAtMs } = event;
    if (!isTableChange(event)) return changedAtMs;
    const change = { changedAtMs, id: event.id };
    const known = this.#latest.get(key!);
    if (known === undefined || !isLaterChange(known, change)) setNewest(this.#latest, key!, change, MAX_KEYS);
    else if (known.changedAtMs === changedAtMs) return Math.max(0, changedAtMs - 1);
    return changedAtMs;
  }
}
