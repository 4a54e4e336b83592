/**
 * Pure functions for the outages that a witness stores in its record of a site. The list has only outages that have
 * ended, because the record's own state and time describe the current outage.
 */

/** The times are in seconds, which keeps the record small. `isClean` is 1 if the site shut down cleanly. */
export type PastOutage = readonly [fromUnixSeconds: number, seconds: number, isClean: 0 | 1];

/** A record keeps this many outages, which take about 400 bytes. */
const MAX_OUTAGES = 20;

export interface Outage {
  readonly fromMs: number;
  readonly toMs: number;
  readonly isClean: boolean;
}

/** What one witness knows about a site's past. */
export interface OutageHistory {
  /** The list has all outages that have ended since this Unix time. */
  readonly sinceMs: number;
  /** The oldest outage comes first. */
  readonly outages: readonly Outage[];
}

export function withOutage(past: readonly PastOutage[] = [], { fromMs, toMs, isClean }: Outage): PastOutage[] {
  const seconds = Math.max(0, Math.round((toMs - fromMs) / 1_000));
  return [...past, [Math.floor(fromMs / 1_000), seconds, isClean ? 1 : 0] as const].slice(-MAX_OUTAGES);
}

/** `firstMs` is the witness's first contact with the site. */
export function historyOf(past: readonly PastOutage[] = [], firstMs: number): OutageHistory {
  const outages = past.map(([from, seconds, isClean]) => {
    return { fromMs: from * 1_000, toMs: (from + seconds) * 1_000, isClean: isClean === 1 };
  });
  return { sinceMs: past.length < MAX_OUTAGES ? firstMs : outages[0]!.fromMs, outages };
}

/** Returns undefined unless the stored value is a valid list. */
export function outagesIn(value: unknown): readonly PastOutage[] | undefined {
  const isSeconds = (field: unknown) =>
    Number.isInteger(field) && (field as number) >= 0 && (field as number) < 2 ** 40;
  const isOutage = (each: unknown) => Array.isArray(each) && each.length === 3 && each.every(isSeconds);
  return Array.isArray(value) && value.length <= MAX_OUTAGES && value.every(isOutage) ? value : undefined;
}
