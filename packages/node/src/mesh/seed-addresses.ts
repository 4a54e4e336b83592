/**
 * Remembers the host names under which seeds were configured. The names are looked up again before each dial, so a seed
 * may change its address.
 *
 * A name can resolve to several nodes, for example with a headless service of Kubernetes. The node then checks which
 * address belongs to the seed, and dials only that address (answers-at.ts of `transport` explains why).
 *
 * The node owns this object. There are at most `MAX_SEEDS` entries, and they stay until the node closes.
 */

import { allSettled, MeshError, parseHostAddress } from "@meshwork/base";
import { textOf } from "@meshwork/events/values";
import type { Seed } from "@meshwork/protocol";
import type { ConnectOptions, PeerInfo, Transport } from "@meshwork/transport";
import { type LookUp, lookUpHost, lookUpSockets } from "../addresses/host-lookup.js";
import { sample } from "../values/sample.js";

const MAX_SEEDS = 64;
const MAX_NAMES_PER_SEED = 8;
/**
 * One attempt to connect to a seed checks at most this many addresses. If the seed's host names resolve to more
 * addresses, each attempt checks a random sample.
 */
const MAX_CHECKED = 32;
const CHECKED_AT_ONCE = 4;
const RELAY_AFTER_MS = 1_000;

export class SeedAddresses {
  readonly #transport: Transport;
  readonly #answersAt: (id: string, address: string) => Promise<boolean>;
  readonly #lookUp: LookUp;
  /** Maps each seed's id to its host names, each as `name:port`. */
  readonly #names = new Map<string, Set<string>>();
  /** Maps each seed's id to the URL of its relay. */
  readonly #relays = new Map<string, string>();
  /**
   * The configured `ip:port` addresses of each seed, by its id. They are stored here because the transport forgets the
   * addresses of nodes that have left.
   */
  readonly #fixed = new Map<string, Set<string>>();
  #stopped = false;

  /** `answersAt` checks whether the node with this id listens at the address. */
  constructor(transport: Transport, answersAt: (id: string, address: string) => Promise<boolean>, lookUp = lookUpHost) {
    this.#transport = transport;
    this.#answersAt = answersAt;
    this.#lookUp = lookUp;
  }

  get size(): number {
    return this.#names.size;
  }

  add({ id, address, relay }: Seed): void {
    if (relay !== undefined) {
      this.#transport.learnAddresses(id, [relay]);
      this.#relays.set(id, relay);
    }
    const parsed = parseHostAddress(address);
    if ("why" in parsed || !parsed.isName) {
      this.#transport.learnAddresses(id, [address]);
      const fixed = this.#fixed.get(id) ?? new Set();
      if (fixed.size < MAX_NAMES_PER_SEED && (fixed.size > 0 || this.#fixed.size < MAX_SEEDS))
        this.#fixed.set(id, fixed.add(address));
      return;
    }
    const names = this.#names.get(id) ?? new Set();
    if (names.size >= MAX_NAMES_PER_SEED || (names.size === 0 && this.#names.size >= MAX_SEEDS)) return;
    this.#names.set(id, names.add(address));
  }

  /** Stops checking addresses. A check that is already running ends within 3 s. */
  stop(): void {
    this.#stopped = true;
  }

  async connect(id: string, options?: ConnectOptions): Promise<PeerInfo> {
    const failure = await this.#refresh(id);
    // Normally, `#refresh` finds the seed's address by its host name. If the seed has no host name, or `#refresh` has
    // failed, dial the seed's configured IP addresses and its relay instead. The relay is needed because some seeds
    // cannot be reached at any IP address.
    const relay = this.#relays.get(id) ?? [];
    if (failure !== undefined || !this.#names.has(id))
      this.#transport.learnAddresses(id, [...(this.#fixed.get(id) ?? []), relay].flat());
    try {
      return await this.#transport.connect(id, options);
    } catch (error) {
      throw failure ?? error;
    }
  }

  /**
   * Looks up a seed's host names to find its current address. That address replaces the addresses that the transport
   * has stored for the seed. Returns an error if no current address is found. Seeds without a host name keep their
   * addresses.
   */
  async #refresh(id: string): Promise<MeshError | undefined> {
    const transport = this.#transport;
    const names = [...(this.#names.get(id) ?? [])];
    if (names.length === 0 || transport.isConnected(id)) return undefined;
    const found = await allSettled(names.map((name) => lookUpSockets(name, this.#lookUp)));
    const named = found.flatMap((result) => (result.status === "fulfilled" ? result.value : []));
    // Do not trust the seed's configured IP addresses, because another node may be using them by now. Treat them like
    // the addresses from the DNS lookup, and check at which address the seed answers.
    const addresses = [...new Set([...named, ...(this.#fixed.get(id) ?? [])])];
    if (named.length === 0) {
      const why = found.map((result) => (result.status === "rejected" ? textOf(result.reason) : "no address"));
      return new MeshError("MESH_E_UNREACHABLE", `${names.join(", ")}: ${why.join(", ")}`);
    }
    const relay = this.#relays.get(id);
    const address = addresses.length === 1 ? addresses[0] : await this.#findOwn(id, addresses, relay !== undefined);
    if (address === undefined) {
      const detail = `none of the ${addresses.length} addresses of ${names.join(", ")} answers as ${id}`;
      return new MeshError("MESH_E_UNREACHABLE", detail);
    }
    transport.forgetAddresses(id);
    transport.learnAddresses(id, [address, ...(relay === undefined ? [] : [relay])]);
    return undefined;
  }

  /**
   * Resolves with the first address at which the node `id` answers. It does not wait for the checks of the other
   * addresses, which may take 3 s.
   */
  #findOwn(id: string, addresses: readonly string[], hasRelay: boolean): Promise<string | undefined> {
    const rest = sample(addresses, MAX_CHECKED, Math.random).values();
    return new Promise((resolve, reject) => {
      let isFound = false;
      // If the seed has a relay, wait only `RELAY_AFTER_MS` for an address to answer. The caller then dials the seed
      // through the relay.
      if (hasRelay) setTimeout(resolve, RELAY_AFTER_MS, undefined).unref();
      const lane = async () => {
        for (const address of rest) {
          if (isFound || this.#stopped) return;
          if (!(await this.#answersAt(id, address))) continue;
          isFound = true;
          resolve(address);
        }
      };
      Promise.all(Array.from({ length: CHECKED_AT_ONCE }, lane)).then(() => resolve(undefined), reject);
    });
  }
}
