/**
 * Warns when a site that is new to the roster belonged to the mesh before the roster began. The roster may then lack
 * other sites too, as after the loss of its only disk, and the completeness check does not wait for those sites.
 *
 * `RosterKeeper` owns one instance, which remembers one site.
 */
import type { DirectoryEntry, Pass } from "@meshwork/protocol";
import type { EventsHost } from "../host.js";
import type { RosterStore } from "./roster-store.js";
import { EARLIEST_MS } from "./witness.js";

/** The nodes of a new mesh start in any order, so a site may have run for this long before the roster's first keeper. */
const SET_UP_MS = 3_600_000;
/** An issuer that has just started may sign a pass before it has opened its roster. */
const LISTING_MS = 60_000;

export class RosterAge {
  readonly #host: EventsHost;
  readonly #store: RosterStore;
  /** The oldest of the new sites since the last check, and the time by which a roster should have listed it. */
  #oldest: { readonly site: string; readonly dueMs: number } | undefined;

  constructor(host: EventsHost, store: RosterStore) {
    this.#host = host;
    this.#store = store;
  }

  /** Call this for each member that the roster does not list yet. */
  onNewSite({ id, name, record }: DirectoryEntry, pass: Pass | undefined): void {
    // An issuer lists a site when it signs the site's pass. The authority also signs passes while no node runs.
    const isOfIssuer = pass !== undefined && pass.issuer !== pass.root;
    const dueMs = isOfIssuer ? pass.issuedAtS * 1_000 + LISTING_MS : record.startedAtMs + SET_UP_MS;
    if (id === this.#host.self.id || dueMs < EARLIEST_MS) return;
    if (dueMs < (this.#oldest?.dueMs ?? Number.POSITIVE_INFINITY)) this.#oldest = { site: name, dueMs };
  }

  /** Compares the new sites with the roster's age. Call this again later, because another keeper may not answer. */
  async check(): Promise<void> {
    const { members, self } = this.#host;
    const oldest = this.#oldest;
    if (oldest === undefined || !members.knows(self.mesh)) return;
    // Another keeper may have older records than this disk.
    if (oldest.dueMs < this.#beganMs() && !(await this.#store.readMesh())) return;
    if (oldest !== this.#oldest) return;
    this.#oldest = undefined;
    if (oldest.dueMs < this.#beganMs()) this.#host.report({ kind: "young-roster", site: oldest.site });
  }

  #beganMs(): number {
    const { members, self, clock } = this.#host;
    let beganMs = members.byId(self.id)?.record.startedAtMs ?? clock.wallMs();
    for (const { contacts } of this.#store.roster.sites.values())
      for (const { firstMs } of contacts.values()) beganMs = Math.min(beganMs, firstMs);
    return beganMs;
  }
}
