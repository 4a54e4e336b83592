/**
 * Decides which problems are only the ordinary outage of a site, and need no person. A site has an allowance if it may
 * be offline for some time (`mesh sites expect`).
 *
 * 1. A site with an allowance is offline, and not dead. The alert M027 reports the site when its allowance is over.
 * 2. The problems that an outage causes raise no alert while the site is offline, or while it catches up afterwards.
 * 3. A keeper is missed in spite of its allowance, unless it is a shop (see `LostKeepers`).
 *
 * `ConsoleModel` owns this object. It holds one entry for each site of the rosters that is offline or catches up.
 */
import type { Site } from "@meshwork/node";
import { ALERT_RULES } from "../alerts/catalogue.js";
import type { Verdict } from "../alerts/verdict.js";
import { type DeathFacts, isWell } from "../live/deaths.js";
import type { LiveState } from "../live/live-state.js";
import type { ConsoleClock } from "../ports/clock.js";
import type { Rosters } from "../sites/rosters.js";
import { hasAllowance } from "../sites/site-views.js";

/**
 * A site gets this long to catch up after an outage. Its events may wait as long at any other time, and the counters
 * of lost spans and full queues reach back five minutes.
 */
const CATCH_UP_MS = 600_000;

interface Outage {
  /** The last time at which the site was known to be offline. */
  offlineAtMs: number;
  /** The time at which the site was first back. Further outages while the site catches up do not change it. */
  backAtMs: number | undefined;
}

export class Outages {
  readonly #rosters: Rosters;
  readonly #live: LiveState;
  readonly #clock: ConsoleClock;
  /** The outages by the names of their sites. */
  readonly #outages = new Map<string, Outage>();
  /** Caches the absent sites that have an allowance, because each summary of the cluster needs them. */
  #absent: { readonly sites: readonly Site[]; readonly rosters: readonly (readonly Site[] | undefined)[] } | undefined;

  constructor(rosters: Rosters, live: LiveState, clock: ConsoleClock) {
    this.#rosters = rosters;
    this.#live = live;
    this.#clock = clock;
  }

  get size(): number {
    return this.#outages.size;
  }

  /** Records that a node is out of contact now. A short outage can begin and end between two calls of `update`. */
  note(name: string): void {
    if (!this.mayBeOffline(name)) return;
    this.#absent = undefined;
    this.#record(name);
  }

  #record(name: string): void {
    this.#outages.set(name, { offlineAtMs: this.#clock.nowMs(), backAtMs: this.#outages.get(name)?.backAtMs });
  }

  /** Call this before each check of the alert rules. */
  update(): void {
    const nowMs = this.#clock.nowMs();
    this.#absent = undefined;
    for (const { name } of this.#absentSites()) this.#record(name);
    for (const [name, outage] of this.#outages) {
      if (nowMs - outage.offlineAtMs > CATCH_UP_MS) this.#outages.delete(name);
      else if (!this.#isAbsent(this.#rosters.siteOf(name))) outage.backAtMs ??= nowMs;
    }
  }

  /** The directory learns of a change before the roster's copy does, but it lists no leaves. */
  #isAbsent(site: Site | undefined): boolean {
    if (site === undefined || site.state === "retired") return false;
    const row = site.isLeaf ? undefined : this.#live.rowOf(site.id);
    return row === undefined ? site.state !== "present" && site.state !== "invited" : !isWell(row);
  }

  /** Walks the rosters only after `update` or `note`, or when a roster's copy has been replaced. */
  #absentSites(): readonly Site[] {
    const rosters = this.#rosters.copies.map(({ answer }) => answer?.list.sites);
    const known = this.#absent;
    if (known?.rosters.length === rosters.length && rosters.every((sites, at) => sites === known.rosters[at]))
      return known.sites;
    const sites = rosters
      .flatMap((all = []) => all.filter((site) => hasAllowance(site) && this.#isAbsent(site)))
      .sort((one, other) => one.lastContactMs - other.lastContactMs);
    this.#absent = { sites, rosters };
    return sites;
  }

  /** Lists the sites that are offline within their allowance, beginning with the longest outage. */
  get offline(): Site[] {
    return this.#absentSites().filter((site) => !site.isOverdue && this.#isAbsent(site));
  }

  isOffline(idOrName: string): boolean {
    return this.#isAbsent(this.#rosters.siteOf(idOrName));
  }

  /** Whether the roster lists the site, and the site is neither out of contact nor catching up. */
  isOnline(idOrName: string): boolean {
    const site = this.#rosters.siteOf(idOrName);
    return site?.state === "present" && !this.#isAbsent(site) && !this.affects(site.name);
  }

  mayBeOffline(idOrName: string): boolean {
    const site = this.#rosters.siteOf(idOrName);
    return site !== undefined && hasAllowance(site);
  }

  /**
   * Whether a keeper is a shop, whose topics can do without it while other sites do not depend on its copy. Somebody
   * must have set its allowance, because the default allowance of a label says nothing about topics.
   */
  isShop(idOrName: string): boolean {
    return this.#rosters.siteOf(idOrName)?.isExpectSet === true && !this.#isServer(idOrName);
  }

  /** The types that keep the roster are the mesh's servers. */
  #isServer(idOrName: string): boolean {
    const site = this.#rosters.siteOf(idOrName);
    return site !== undefined && this.#rosters.isKeeperType(site.type);
  }

  /** Whether the roster accounts for a dead node. A roster that does not answer can report no site as silent. */
  explains({ id, mesh, forMs }: Pick<DeathFacts, "id" | "mesh" | "forMs">): boolean {
    const site = this.#rosters.siteOf(id);
    if (site === undefined) return false;
    if (site.state === "retired") return true;
    const isKnown = this.#rosters.copies.some((copy) => copy.mesh === mesh && copy.why === undefined);
    return hasAllowance(site) && (isKnown || forMs <= (site.expectMs ?? Number.POSITIVE_INFINITY));
  }

  /** Whether the site is offline or catches up. A site that keeps dropping out has only its allowance to catch up. */
  affects(idOrName: string): boolean {
    const site = this.#rosters.siteOf(idOrName);
    const outage = site && this.#outages.get(site.name);
    if (outage === undefined || site === undefined) return false;
    const backForMs = this.#clock.nowMs() - (outage.backAtMs ?? Number.POSITIVE_INFINITY);
    return this.#isAbsent(site) || backForMs <= CATCH_UP_MS + (site.expectMs ?? Number.POSITIVE_INFINITY);
  }

  /** Keeps a verdict from raising an alert if an outage causes it, or may cause it. An open alert stays open. */
  excuse({ parts, ...verdict }: Verdict): Verdict {
    const { code, node, mesh, judgement, badForMs } = verdict;
    if (judgement !== "bad") return verdict;
    const { outage } = ALERT_RULES[code];
    const excuses = (name: string) =>
      this.affects(name) && !(outage === "excuses-target" && this.#isServer(name) && !this.isOffline(name));
    const isExplained = (nodes: readonly string[]) => nodes.some(excuses);
    const isExcused =
      outage === "asks-roster"
        ? badForMs !== undefined && this.#rosters.awaitsAnswer(mesh ?? "", this.#clock.nowMs() - badForMs)
        : outage !== "no-excuse" && (parts?.length ? parts : [[node ?? ""]]).every(isExplained);
    return isExcused ? { ...verdict, judgement: "between" } : verdict;
  }
}
