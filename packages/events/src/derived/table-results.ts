/** What a derivation has to observe if its source is a table, so that the derived table ends with the same values. */
import { type ChangeStamp, isLaterChange, setNewest } from "@meshwork/protocol";
import type { ReadEvent } from "../topics/reading/read-event.js";
import { eventBody } from "../values/arguments.js";

const MAX_KEYS = 10_000;

const isTableChange = ({ key, labels }: ReadEvent): boolean => key !== undefined && labels?.changedAtMs !== undefined;

/** An event stores a string as its text, and a table stores it as JSON. A value that passes unchanged keeps its JSON. */
export function bodyOfResult(source: ReadEvent, value: unknown): Uint8Array {
  const isUnchanged =
    (typeof value === "string" || value === null) && isTableChange(source) && JSON.stringify(value) === source.text();
  return isUnchanged ? source.body : eventBody(value);
}

/**
 * Two writers can change a key at the same time. The source table then decides by the writers' ids. The derived table
 * has only one writer and takes the later result, so a losing change that arrives late needs an earlier time.
 *
 * Owner: a Derivation. Bound: the last `MAX_KEYS` keys that have changed.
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
