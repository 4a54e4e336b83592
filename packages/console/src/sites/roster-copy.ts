/**
 * Holds the console's copy of one mesh's roster, and decides when to query the roster again.
 *
 * 1. The roster is queried once a minute, and every ten seconds while a client watches the console.
 * 2. It is queried sooner when members have joined or left, when a site becomes overdue, and after a failure.
 * 3. A large roster is queried less often, which limits the traffic per second.
 *
 * `Rosters` owns each copy. A copy holds only the latest answer, so it is no larger than a full roster.
 */
import type { Site, SiteList } from "@meshwork/node";

const PERIOD_MS = 60_000;
const WATCHED_PERIOD_MS = 10_000;
const MIN_GAP_MS = 1_000;
/**
 * The minimum time between two queries is this value times the number of sites. A site takes about 300 bytes in an
 * answer, so queries cost at most 60 kB a second.
 */
const GAP_MS_PER_SITE = 5;
/** While nothing changes, the minimum time between two queries is multiplied by this factor. */
const QUIET_GAPS = 4;
/**
 * For this long after the mesh's list of members has changed, the console queries the roster more often. One query is
 * not enough, because the roster's keeper may learn of the change later than the console.
 */
const SPREAD_MS = 5_000;
/** If a roster has had no keeper for this long, the console assumes that the mesh no longer has a roster. */
const REMEMBERED_MS = 7 * 86_400_000;

export interface RosterAnswer {
  readonly list: SiteList;
  /** When the answer arrived, by the console's monotonic clock. */
  readonly atMs: number;
}

export class RosterCopy {
  readonly mesh: string;
  answer: RosterAnswer | undefined;
  /** Says why the console has no current copy of the roster. Undefined while the last answer from a keeper is valid. */
  why: string | undefined = "no keeper has answered yet";
  /** The time since which the console has had no current copy of the roster. */
  unknownSinceMs: number;
  /** The last time at which the console had evidence that the mesh has a roster. */
  existedAtMs = Number.NEGATIVE_INFINITY;
  membersChangedAtMs = Number.NEGATIVE_INFINITY;
  #askedAtMs = Number.NEGATIVE_INFINITY;
  /**
   * The next time at which an offline site becomes overdue, which means that it has been out of contact for longer than
   * allowed.
   */
  #deadlineMs = Number.POSITIVE_INFINITY;
  /** The sites that were changed since the last query began. That query's answer may lack these changes. */
  readonly #changed = new Map<string, Site>();

  constructor(mesh: string, nowMs: number) {
    this.mesh = mesh;
    this.unknownSinceMs = nowMs;
  }

  get sites(): readonly Site[] {
    return this.answer?.list.sites ?? [];
  }

  stateAt(nowMs: number): "known" | "unknown" | "none" {
    if (this.why === undefined) return "known";
    return nowMs - this.existedAtMs < REMEMBERED_MS ? "unknown" : "none";
  }

  /**
   * Returns how long ago the site's last contact was. The result is the sum of two durations: from the contact until a
   * keeper sent the roster, and from the roster's arrival until now. The keeper's clock is never compared with the
   * console's clock, so the two may differ.
   */
  contactAgeMs({ lastContactMs }: Site, nowMs: number): number {
    const { list, atMs } = this.answer!;
    return Math.max(0, Math.round(list.atMs - lastContactMs + nowMs - atMs));
  }

  isDue(nowMs: number, isWatched: boolean): boolean {
    const gapMs = Math.max(MIN_GAP_MS, GAP_MS_PER_SITE * this.sites.length);
    const sinceMs = nowMs - this.#askedAtMs;
    const hasNews = this.#askedAtMs < this.membersChangedAtMs + SPREAD_MS || nowMs > this.#deadlineMs;
    if (hasNews || this.stateAt(nowMs) === "unknown") return sinceMs >= gapMs;
    return sinceMs >= Math.max(isWatched ? WATCHED_PERIOD_MS : PERIOD_MS, QUIET_GAPS * gapMs);
  }

  beginQuestion(nowMs: number): void {
    this.#askedAtMs = nowMs;
    this.#deadlineMs = Number.POSITIVE_INFINITY;
    this.#changed.clear();
  }

  take(list: SiteList, nowMs: number): void {
    this.why = undefined;
    this.existedAtMs = nowMs;
    this.#store({ list, atMs: nowMs });
  }

  /** Updates one site that a keeper has just changed, without querying the whole roster. */
  change(site: Site): void {
    if (this.answer === undefined) return;
    this.#changed.set(site.id, site);
    this.#store(this.answer);
  }

  fail(why: string, nowMs: number): void {
    if (this.why === undefined) this.unknownSinceMs = nowMs;
    this.why = why;
    if (this.stateAt(nowMs) === "none") this.answer = undefined;
  }

  #store({ list, atMs }: RosterAnswer): void {
    // The roster reports a leaf's disk only while the leaf is connected. Keep the last report while the leaf is away, or
    // each lost connection would end the alert and raise it anew.
    const lowDisks = new Map(this.sites.filter(({ isDiskLow }) => isDiskLow).map((site) => [site.id, site]));
    const withLastDisk = (site: Site): Site => {
      const last = site.state === "present" || site.state === "retired" ? undefined : lowDisks.get(site.id);
      return last ? { ...site, isDiskLow: true, ...(last.isDiskReadOnly && { isDiskReadOnly: true }) } : site;
    };
    const sites = list.sites.map((site) => withLastDisk(this.#changed.get(site.id) ?? site));
    this.answer = { list: { ...list, sites }, atMs };
    this.#deadlineMs = Number.POSITIVE_INFINITY;
    for (const { state, isOverdue, expectMs, lastContactMs } of sites)
      if (state !== "present" && state !== "retired" && !isOverdue && expectMs !== undefined)
        this.#deadlineMs = Math.min(this.#deadlineMs, atMs + lastContactMs + expectMs - list.atMs);
  }
}
