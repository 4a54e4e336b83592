/** Special cases for deriving from a table. They make the derived table end up with the same values as its source. */
import { type ChangeStamp, isLaterChange, setNewest } from "@meshwork/protocol";
import type { ReadEvent } from "../topics/reading/read-event.js";
import { eventBody } from "../values/arguments.js";

const MAX_KEYS = 10_000;

const isTableChange = ({ key, labels }: ReadEvent): boolean => key !== undefined && labels?.changedAtMs !== undefined;

/**
 * Encodes a result as an event body. A string is normally encoded as plain text, but a table expects JSON. If the
 * result is an unchanged string or null from a table, the source event's body is therefore reused.
 */
export function bodyOfResult(source: ReadEvent, value: unknown): Uint8Array {
  const isUnchanged =
    (typeof value === "string" || value === null) && isTableChange(source) && JSON.stringify(value) === source.text();
  return isUnchanged ? source.body : eventBody(value);
}

/**
 * Breaks ties between changes of a key that have the same time. The source table decides by the writers' ids, but the
 * derived table would take whichever result was appended last. So the result of a losing change that arrives late is
 * dated 1 ms earlier.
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
