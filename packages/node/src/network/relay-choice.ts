/**
 * Chooses up to `MAX_RELAYS` relays for a node. They come from the node's settings, or else from its seeds and the
 * members' records. iroh measures the latency to these relays and picks a home relay, through which other nodes reach
 * this node. The node publishes the home relay's URL.
 *
 * `NodeNetwork` owns this object, and regularly calls `look` to update the choice.
 */

import type { Problems } from "@meshwork/base";
import { textOf } from "@meshwork/events/values";
import { relayUrl } from "@meshwork/protocol";
import type { LinkNetwork } from "@meshwork/transport";
import { log } from "../logging/log.js";
import { NODE_PROBLEMS } from "../problem-table.js";
import { RelayHealth } from "./relay-health.js";

/** A node uses at most three relays: its home relay, through which peers reach it, and two fallbacks. */
const MAX_RELAYS = 3;

export interface RelayChoiceOptions {
  readonly node: string;
  readonly problems: Problems;
  readonly network: LinkNetwork;
  /** The relays in the node's settings. If undefined, the node uses the relays of seeds and members. */
  readonly configured: readonly string[] | undefined;
  /**
   * Returns the relays that run on this machine. Each key is a relay's URL as published to other nodes. The value is
   * the URL at which this node itself reaches that relay.
   */
  readonly own: () => ReadonlyMap<string, string>;
  readonly ofSeeds: () => readonly string[];
  /** Returns the relay in each live member's record. A relay appears once for each member that uses it. */
  readonly ofMembers: () => readonly string[];
  /** Returns the relays that carry this node's current connections, including relays that the peer has chosen. */
  readonly ofPeers: () => readonly string[];
  /** Whether the node may use relays now, which normally requires a closed mesh. */
  readonly isAllowed: () => boolean;
  /** Pings a relay, and resolves with whether it answered. */
  readonly answers: (url: string) => Promise<boolean>;
  /** Called after each round of pings in which some relays did not answer, with the URLs of these relays. */
  readonly onSilent: (urls: ReadonlySet<string>) => void;
  readonly onHomeChanged: () => void;
}

export class RelayChoice {
  readonly #options: RelayChoiceOptions;
  readonly #health: RelayHealth;
  #isStopped = false;
  #used = "";
  #home: string | undefined;

  constructor(options: RelayChoiceOptions) {
    this.#options = options;
    this.#health = new RelayHealth(options.answers);
  }

  get home(): string | undefined {
    return this.#home;
  }

  /**
   * False while iroh has yet to choose the relay through which peers reach this node (the home relay). True if the node
   * uses no relay.
   */
  get isSettled(): boolean {
    return this.#used === "" || this.#home !== undefined;
  }

  look(): void {
    this.#update();
    if (this.#health.unanswered.size > 0) this.check();
  }

  stop(): void {
    this.#isStopped = true;
  }

  /**
   * Pings the relays in use, and stops using those that do not answer. Call this when a member stops answering, because
   * a failed relay may be the cause.
   */
  check(): void {
    const { own, ofPeers, onSilent, network } = this.#options;
    const others = [...this.#used.split(","), ...ofPeers()].filter((url) => url !== "" && !own().has(url));
    const { unanswered } = this.#health;
    if (others.length === 0 && unanswered.size === 0) return;
    void this.#health.check(others).then(() => {
      if (this.#isStopped) return;
      network.avoidRelays(this.#health.unanswered);
      if (this.#health.unanswered.size > 0) onSilent(this.#health.unanswered);
      this.#update();
    });
  }

  #update(): void {
    const { network, own, isAllowed, onHomeChanged, node, problems } = this.#options;
    const relays = isAllowed() ? this.#choose() : [];
    const used = relays.join();
    if (used === "") problems.clear(NODE_PROBLEMS["relays-not-set"], "");
    if (used !== this.#used) {
      this.#used = used;
      log("info", node, () => (used === "" ? "uses no relay" : `uses ${relays.length} relays: ${relays.join(", ")}`));
      network.setRelays(relays, own()).then(
        () => problems.clear(NODE_PROBLEMS["relays-not-set"], ""),
        (error) => {
          this.#used = "";
          if (!this.#isStopped)
            problems.raise(NODE_PROBLEMS["relays-not-set"], "", `the relays could not be set: ${textOf(error)}`);
        },
      );
    }
    // The node publishes the URL of its home relay, through which peers reach it. Normally, iroh chooses that relay. A
    // node that runs a relay itself always uses its own relay, so it need not wait for iroh's choice.
    const url = relays.length === 0 ? undefined : (network.homeRelay() ?? own().keys().next().value);
    const home = url === undefined ? undefined : relayUrl(url);
    if (home === this.#home) return;
    this.#home = home;
    onHomeChanged();
  }

  /**
   * Returns the relays to use. The node keeps a current relay as long as the relay answers and appears in a seed or a
   * member's record. The choice therefore stays stable while members come and go.
   */
  #choose(): string[] {
    const { configured, own, ofSeeds, ofMembers } = this.#options;
    const isAlive = (url: string) => !this.#health.isSilent(url);
    if (configured !== undefined) return configured.filter(isAlive).slice(0, MAX_RELAYS);
    // A node that runs a relay uses only that relay. Its record then always names the relay, which is how other members
    // learn that the relay exists.
    const ownUrls = [...own().keys()];
    if (ownUrls.length > 0) return ownUrls.slice(0, MAX_RELAYS);
    const counts = new Map<string, number>();
    for (const url of ofMembers()) counts.set(url, (counts.get(url) ?? 0) + 1);
    const byUse = [...counts].sort(([a, users], [b, others]) => others - users || (a < b ? -1 : 1)).map(([url]) => url);
    const candidates = [...new Set([...ofSeeds(), ...byUse])].filter(isAlive);
    const kept = this.#used.split(",").filter((url) => candidates.includes(url));
    return [...new Set([...kept, ...candidates])].slice(0, MAX_RELAYS);
  }
}
