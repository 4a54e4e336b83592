/**
 * Lets the office change prices all the time, and asks a shop for them whenever its uplink is cut. Otherwise nobody
 * reads the prices at a hub, so its node has them only because it follows the table.
 */
import type { LabHost } from "meshwork/chaos";
import { sleep } from "../../kit/wait.mjs";
import type { Chain } from "./chain.js";
import type { Journal } from "./journal.js";
import type { OfflineAnswer, Write } from "./judges.js";
import type { Site } from "./site.js";

const PAUSE_MS = 3_000;
const OFFERS = 5;
/** A node counts as online this long after its start, or after a fault that has hit it. */
const RECOVERY_MS = 20_000;

export class Prices {
  /** The office's changes. A change counts as confirmed when both keepers have it. */
  readonly writes: Write[] = [];
  readonly #chain: Chain;
  readonly #journal: Journal;
  readonly #answers: Promise<OfflineAnswer>[] = [];
  /** When the last fault ended at each node. */
  readonly #troubledAtMs = new Map<Site, number>();
  #changing: Promise<void> | undefined;
  #isStopped = false;

  constructor(chain: Chain, journal: Journal) {
    this.#chain = chain;
    this.#journal = journal;
    chain.ground.network.onCut = (host, isCut) => this.#onCut(host, isCut);
  }

  start(): void {
    this.#changing = this.#change();
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#changing;
  }

  answers(): Promise<OfflineAnswer[]> {
    return Promise.all(this.#answers);
  }

  /** Call this when a fault has ended. `target` contains the names of the nodes that it has hit. */
  repaired(target: string): void {
    const names = target.split(" ");
    for (const site of this.#chain.sites) if (names.includes(site.name)) this.#troubledAtMs.set(site, Date.now());
  }

  async #change(): Promise<void> {
    for (let n = 0; !this.#isStopped; n++) {
      const write: Write = { id: `offer-${n}`, key: `offer${n % OFFERS}`, sentMs: Date.now() };
      this.writes.push(write);
      const path = `/tables/prices/${write.key}?copies=1`;
      const response = await this.#chain.office.http.open("PUT", path, write.id).catch(() => undefined);
      if (response?.resume().statusCode === 204) write.confirmedMs = Date.now();
      this.#journal.record("offers", write);
      await sleep(PAUSE_MS);
    }
  }

  #onCut(host: LabHost, isCut: boolean): void {
    const { hubs, tills } = this.#chain;
    const nowMs = Date.now();
    for (const site of [...hubs, ...tills].filter((each) => each.host.router === host.router)) {
      const sinceMs = Math.max(site.node.runsSinceMs, this.#troubledAtMs.get(site) ?? 0);
      // A node that has not recovered from its last outage did not go offline now, but earlier.
      if (isCut && nowMs - sinceMs > RECOVERY_MS) this.#answers.push(this.#ask(site, nowMs));
      this.#troubledAtMs.set(site, isCut ? Infinity : nowMs);
    }
  }

  async #ask(site: Site, offlineMs: number): Promise<OfflineAnswer> {
    const answer: OfflineAnswer = { site: site.name, offlineMs };
    try {
      answer.values = JSON.parse(await site.http.call("GET", "/tables/prices"));
    } catch (error) {
      // Only the hubs are told to follow the prices. A till may never have used them.
      if (this.#chain.hubs.includes(site) || !String(error).includes("MESH_E_NO_COPY")) answer.error = String(error);
    }
    this.#journal.record("offline-prices", answer);
    return answer;
  }
}
