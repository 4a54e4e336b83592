/**
 * The relays and the public addresses of an iroh endpoint.
 *
 * A relay makes the endpoint reachable for everybody who knows the endpoint's id, even if the endpoint listens only on
 * loopback. The endpoint therefore uses no relay until its owner calls `setRelays`. An endpoint that may need relays
 * later starts with an empty list of relays. It cannot use iroh's `RelayMode.disabled()`, because that setting is
 * permanent.
 */
import type { LinkNetwork } from "../link/link.js";

/** A function of the native iroh binding that adds or removes one of an endpoint's relays or addresses. */
type Call = (target: string) => Promise<unknown>;

export interface NetworkCalls {
  readonly insertRelay: Call;
  readonly removeRelay: Call;
  readonly addAddress: Call;
  readonly removeAddress: Call;
  homeRelay(): string | null;
}

export class IrohNetwork implements LinkNetwork {
  readonly #native: NetworkCalls;
  readonly #isLeaf: boolean;
  readonly #relays = new Set<string>();
  readonly #external = new Set<string>();
  #aliases: ReadonlyMap<string, string> = new Map();
  #avoided: ReadonlySet<string> = new Set();

  /** A leaf has no relay of its own, but may still dial through the relays of other nodes. */
  constructor(native: NetworkCalls, isLeaf = false) {
    this.#isLeaf = isLeaf;
    this.#native = native;
  }

  async setRelays(urls: readonly string[], aliases: ReadonlyMap<string, string> = new Map()): Promise<void> {
    this.#aliases = aliases;
    const wanted = new Set(urls.map((url) => this.localUrl(url)));
    const { insertRelay, removeRelay } = this.#native;
    await change(this.#relays, wanted, insertRelay, removeRelay);
  }

  avoidRelays(urls: ReadonlySet<string>): void {
    this.#avoided = urls;
  }

  isAvoided(url: string): boolean {
    return this.#avoided.has(url);
  }

  /**
   * Returns the URL through which to dial a peer's relay. Returns undefined if this endpoint uses no relays, because it
   * then ignores the relays of peers too.
   */
  dialUrl(url: string | undefined): string | undefined {
    const usesRelays = this.#isLeaf || this.#relays.size > 0;
    return url === undefined || !usesRelays || this.isAvoided(url) ? undefined : this.localUrl(url);
  }

  /**
   * Converts a relay's public URL to the URL by which this endpoint reaches the relay. The two URLs differ only for a
   * relay on this machine.
   */
  localUrl(url: string): string {
    return this.#aliases.get(url) ?? url;
  }

  homeRelay(): string | undefined {
    // Do not ask iroh if all relays have been removed, because iroh would still report the last one.
    if (this.#relays.size === 0) return undefined;
    const url = this.#native.homeRelay();
    return url === null ? undefined : this.publishedUrl(url);
  }

  publishedUrl(url: string): string {
    for (const [published, local] of this.#aliases) if (local === url) return published;
    return url;
  }

  async setExternalAddresses(addresses: readonly string[]): Promise<void> {
    const { addAddress, removeAddress } = this.#native;
    await change(this.#external, new Set(addresses), addAddress, removeAddress);
  }
}

/** Makes `current` equal to `wanted`, by calling `add` or `remove` for each difference. */
async function change(current: Set<string>, wanted: ReadonlySet<string>, add: Call, remove: Call): Promise<void> {
  for (const one of [...current]) {
    if (wanted.has(one)) continue;
    current.delete(one);
    await remove(one);
  }
  for (const one of wanted) {
    if (current.has(one)) continue;
    current.add(one);
    await add(one);
  }
}
