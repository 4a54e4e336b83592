/**
 * Pure functions for the outages that a witness stores in its record of a site. The list has only outages that have
 * ended, because the record's own state and time describe the current outage.
 */

/** A record keeps this many outages, which take about 400 bytes. */
const MAX_OUTAGES = 20;

export interface StoredOutages {
  /** The list has all outages that have ended since this Unix time. */
  readonly sinceMs: number;
  /** The oldest outage comes first. The times are in seconds, which keeps the record small. */
  readonly list: readonly (readonly [fromUnixSeconds: number, seconds: number, isClean: 0 | 1])[];
}

/** The fields of a `Contact` that say what is known about the site's past. */
interface Past {
  readonly outages?: StoredOutages | undefined;
  readonly cameMs: number;
}

interface Outage {
  readonly fromMs: number;
  readonly toMs: number;
  /** True if the site was shut down cleanly. */
  readonly isClean: boolean;
}

export interface OutageHistory extends Pick<StoredOutages, "sinceMs"> {
  readonly outages: readonly Outage[];
}

/** A record without a list, such as one of an earlier version, tells nothing about the time before the last arrival. */
const storedIn = ({ outages, cameMs }: Past): StoredOutages => outages ?? { sinceMs: cameMs, list: [] };

export function withOutage(past: Past, { fromMs, toMs, isClean }: Outage): StoredOutages {
  const { sinceMs, list } = storedIn(past);
  const seconds = Math.max(0, Math.round((toMs - fromMs) / 1_000));
  const kept = [...list, [Math.floor(fromMs / 1_000), seconds, isClean ? 1 : 0] as const].slice(-MAX_OUTAGES);
  return { sinceMs: list.length < MAX_OUTAGES ? sinceMs : kept[0]![0] * 1_000, list: kept };
}

export function historyOf(past: Past): OutageHistory {
  const { sinceMs, list } = storedIn(past);
  const outages = list.map(([from, seconds, isClean]) => {
    return { fromMs: from * 1_000, toMs: (from + seconds) * 1_000, isClean: isClean === 1 };
  });
  return { sinceMs, outages };
}

/** Returns undefined unless the stored value is valid. */
export function outagesIn(value: unknown): StoredOutages | undefined {
  const { sinceMs, list } = (value ?? {}) as { readonly sinceMs?: unknown; readonly list?: unknown };
  const isCount = (field: unknown): field is number => Number.isSafeInteger(field) && (field as number) >= 0;
  const isOutage = (each: unknown) => Array.isArray(each) && each.length === 3 && each.every(isCount);
  const isList = Array.isArray(list) && list.length <= MAX_OUTAGES && list.every(isOutage);
  return isList && isCount(sinceMs) ? { sinceMs, list } : undefined;
}
