/**
 * Runs the discovery methods that are configured for a node. It publishes the node's addresses with each method, and
 * looks up the addresses of peers. A method's code is loaded only if it is needed.
 *
 * A node may publish its addresses beyond this machine only if its mesh is closed, and it then leaves out loopback
 * addresses. Running a relay also requires a closed mesh (see own-relay.ts).
 *
 * `NodeNetwork` owns this object and ends it with `stop`. The object runs at most `MAX_LOOK_UPS` lookups at a time,
 * remembers at most `MAX_MISSES` failed lookups, and has one timer of its own.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { allSettled, isLoopback, type Problems, setNewest, timeLimit } from "@meshwork/base";
import { textOf } from "@meshwork/events/values";
import { type DiscoverySetting, staysOnMachine } from "../config/discovery-settings.js";
import { isLocalNode } from "../config/network-options.js";
import { NODE_PROBLEMS } from "../problem-table.js";
import { DISCOVERY_CLOSE_MS } from "../timers/stop-time.js";
import type { Discovery, Member, Reach } from "./discovery.js";
import { isMeshToken, meshToken, type TokenKey } from "./mesh-token.js";
import { Publisher } from "./publisher.js";
import type { NodeKey } from "./signed-packet.js";

const LOOK_MS = 2_000;
/**
 * The timeout of a lookup. In the mainline distributed hash table (DHT), a lookup takes several round trips, and some
 * DHT nodes do not answer.
 */
const LOOK_UP_MS = 8_000;
const MAX_LOOK_UPS = 32;
/** An id that was not found is not looked up again for this time. */
const MISS_MS = 30_000;
const MAX_MISSES = 256;

export interface NodeDiscoveryOptions extends NodeKey {
  /** CA certificates (PEM) to trust in addition to the public CAs. */
  readonly certificates: readonly string[];
  readonly problems: Problems;
  readonly settings: readonly DiscoverySetting[];
  /** The node's option `bind`: the addresses on which it listens. */
  readonly bind: string | undefined;
  /** The node's own mesh, followed by the meshes that it observes. */
  readonly meshes: readonly TokenKey[];
  /** Whether the node is currently allowed to publish its addresses outside this machine. */
  readonly isAllowed: () => boolean;
}

interface Running {
  readonly discovery: Discovery;
  readonly publisher: Publisher;
  readonly isLocal: boolean;
  readonly kind: DiscoverySetting["kind"];
}

export class NodeDiscovery {
  readonly #options: NodeDiscoveryOptions;
  readonly #running: Running[] = [];
  readonly #lookUps = new Map<string, Promise<readonly string[]>>();
  /** The time of each id's last failed lookup. */
  readonly #misses = new Map<string, number>();
  readonly #stopping = new AbortController();
  #timer: NodeJS.Timeout | undefined;

  constructor(options: NodeDiscoveryOptions) {
    this.#options = options;
  }

  /**
   * Starts the discovery methods in the background. If a method cannot start, the error is logged, and the node works
   * without that method.
   */
  start(reach: () => Reach, onMember: (member: Member) => void): void {
    const { settings, problems } = this.#options;
    if (settings.length === 0) return;
    for (const setting of settings) {
      this.#start(setting, onMember).then(
        () => this.#publish(reach()),
        (error) =>
          problems.raise(
            NODE_PROBLEMS["discovery-not-started"],
            setting.kind,
            `discovery by ${setting.kind} does not work: ${textOf(error)}`,
          ),
      );
    }
    this.#timer = setInterval(() => this.#publish(reach()), LOOK_MS).unref();
  }

  /**
   * Looks up the addresses and the relay of a peer. Resolves with an empty list if discovery finds nothing beyond
   * `known`. Never rejects.
   */
  lookUp(id: string, known: readonly string[]): Promise<readonly string[]> {
    const running = this.#lookUps.get(id);
    if (running !== undefined) return running;
    const missedAtMs = this.#misses.get(id) ?? Number.NEGATIVE_INFINITY;
    const isTooSoon = performance.now() - missedAtMs < MISS_MS;
    if (this.#running.length === 0 || isTooSoon || this.#lookUps.size >= MAX_LOOK_UPS || this.#stopping.signal.aborted)
      return Promise.resolve([]);
    const lookUp = this.#lookUp(id, known).then((found) => {
      this.#lookUps.delete(id);
      this.#misses.delete(id);
      if (found.length === 0) setNewest(this.#misses, id, performance.now(), MAX_MISSES);
      return found;
    });
    this.#lookUps.set(id, lookUp);
    return lookUp;
  }

  get isUsed(): boolean {
    return this.#options.settings.length > 0;
  }

  sizes(): Record<string, number> {
    if (this.#options.settings.length === 0) return {};
    const own = { discoveries: this.#running.length, lookUps: this.#lookUps.size, lookUpMisses: this.#misses.size };
    return Object.assign(own, ...this.#running.map(({ discovery }) => discovery.sizes()));
  }

  async stop(): Promise<void> {
    clearInterval(this.#timer);
    this.#stopping.abort();
    for (const { publisher } of this.#running) publisher.stop();
    const closed = allSettled(this.#running.map(({ discovery }) => discovery.close()));
    await Promise.race([closed, sleep(DISCOVERY_CLOSE_MS, undefined, { ref: false })]);
  }

  async #start(setting: DiscoverySetting, onMember: (member: Member) => void): Promise<void> {
    const { bind } = this.#options;
    const discovery = await this.#open(setting, onMember);
    if (this.#stopping.signal.aborted) return discovery.close();
    const publisher = new Publisher(discovery, (why) =>
      this.#report(`publishing by ${setting.kind}`, `the addresses could not be published by ${setting.kind}`, why),
    );
    const isLocal = staysOnMachine(setting, isLocalNode(bind));
    this.#running.push({ discovery, publisher, isLocal, kind: setting.kind });
  }

  async #open(setting: DiscoverySetting, onMember: (member: Member) => void): Promise<Discovery> {
    const { id, bind, meshes, sign, verify, problems } = this.#options;
    switch (setting.kind) {
      case "mdns": {
        const [{ MdnsDiscovery }, { mdnsInterfaces }] = await Promise.all([
          import("./mdns-discovery.js"),
          import("./mdns-interfaces.js"),
        ]);
        return MdnsDiscovery.start({
          id,
          interfaces: mdnsInterfaces(bind),
          onMember,
          userData: meshes[0] === undefined ? undefined : meshToken(meshes[0], id),
          isMember: (other, text) => isMeshToken(text, meshes, other),
          onOutcome: (step, why) => this.#report(`mDNS ${step}`, "mDNS", why),
        });
      }
      case "pkarr": {
        const { PkarrDiscovery } = await import("./pkarr-discovery.js");
        return new PkarrDiscovery({ ...this.#options, url: setting.url });
      }
      case "dns": {
        const { DnsDiscovery } = await import("./dns-discovery.js");
        return new DnsDiscovery(setting.domain, setting.server);
      }
      case "dht": {
        const { DhtDiscovery } = await import("./dht-discovery.js");
        const listenOn = staysOnMachine(setting, isLocalNode(bind)) ? "127.0.0.1" : undefined;
        const onWarning = (error: Error) => problems.raise(NODE_PROBLEMS["dht-error"], "", `DHT: ${error.message}`);
        return DhtDiscovery.start({ id, bootstrap: setting.bootstrap, bind: listenOn, sign, verify, onWarning });
      }
    }
  }

  #publish({ addresses, relayUrl }: Reach): void {
    const isAllowed = this.#options.isAllowed();
    for (const { publisher, isLocal } of this.#running) {
      if (!isLocal && !isAllowed) continue;
      const useful = isLocal ? addresses : addresses.filter((address) => !isLoopback(address));
      if (useful.length > 0 || relayUrl !== undefined) publisher.publish({ addresses: useful, relayUrl });
    }
  }

  /**
   * Looks up a node with all discovery methods at once. Returns the first result that contains an address or relay that
   * is not in `known`.
   */
  async #lookUp(id: string, known: readonly string[]): Promise<readonly string[]> {
    const signal = timeLimit(LOOK_UP_MS, this.#stopping.signal);
    const news = this.#running.map(async (running) => {
      const found = await this.#ask(running, id, signal);
      const ways = [...(found?.addresses ?? []), found?.relayUrl ?? []].flat();
      if (ways.every((way) => known.includes(way))) throw new Error("nothing new");
      return ways;
    });
    return Promise.any(news).catch(() => []);
  }

  /** Records the outcome of one step of a method. `why` is undefined if the step has succeeded. */
  #report(step: string, failure: string, why: string | undefined): void {
    if (this.#stopping.signal.aborted) return;
    if (why === undefined) this.#options.problems.clear(NODE_PROBLEMS["discovery-fails"], step);
    else this.#options.problems.raise(NODE_PROBLEMS["discovery-fails"], step, `${failure}: ${why}`);
  }

  /** Looks up an id with one discovery method. */
  async #ask(running: Running, id: string, signal: AbortSignal): Promise<Reach | undefined> {
    const { kind, discovery } = running;
    const report = (why?: string) => this.#report(`lookups by ${kind}`, `nodes cannot be looked up by ${kind}`, why);
    try {
      const found = await discovery.lookUp(id, signal);
      if (!signal.aborted) report();
      return found;
    } catch (error) {
      report(textOf(error));
      throw error;
    }
  }
}
