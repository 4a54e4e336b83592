/**
 * Provides the addresses that this node publishes. They come from the option `advertise` if it is set, and are
 * otherwise the addresses on which the node listens.
 *
 * Records contain only IP addresses, so a host name in `advertise` is looked up at startup and then every minute. If a
 * lookup fails, the previous addresses stay in use. The node's seed contains the host name itself. The node owns this
 * object, and calls `stop` to end the lookups.
 */
import { allSettled, isSocketAddress } from "@meshwork/base";
import { advertisedAddresses, MAX_ADDRESSES } from "./advertised-addresses.js";
import { type LookUp, lookUpHost, lookUpSockets } from "./host-lookup.js";

/** In `advertise`, this word stands for the addresses on which the node listens. */
export const BOUND = "bound";
const LOOK_UP_INTERVAL_MS = 60_000;

export class OwnAddresses {
  readonly #bound: () => readonly string[];
  readonly #advertise: readonly string[];
  readonly #lookUp: LookUp;
  readonly #found = new Map<string, readonly string[]>();
  #timer: NodeJS.Timeout | undefined;
  #stopped = false;

  constructor(bound: () => readonly string[], advertise: readonly string[], lookUp: LookUp = lookUpHost) {
    this.#bound = bound;
    this.#advertise = advertise.length > 0 ? advertise : [BOUND];
    this.#lookUp = lookUp;
  }

  list(): readonly string[] {
    const listed = this.#advertise.flatMap((entry) => {
      if (entry === BOUND) return advertisedAddresses(this.#bound());
      return isSocketAddress(entry) ? [entry] : (this.#found.get(entry) ?? []);
    });
    return [...new Set(listed)].slice(0, MAX_ADDRESSES);
  }

  /**
   * The address to print in a seed. On a machine without a network it is the loopback address. Returns undefined if the
   * node listens nowhere.
   */
  forSeed(): string | undefined {
    const first = this.#advertise[0];
    if (first !== undefined && first !== BOUND) return first;
    return (
      this.list()[0] ??
      this.#bound()[0]
        ?.replace(/^0\.0\.0\.0:/, "127.0.0.1:")
        .replace("[::]:", "[::1]:")
    );
  }

  /** Starts to resolve the advertised host names regularly, and calls `changed` whenever their addresses change. */
  start(changed: () => void): void {
    const names = this.#advertise.filter((entry) => entry !== BOUND && !isSocketAddress(entry));
    if (names.length === 0) return;
    const refresh = async () => {
      const before = this.list().join();
      await allSettled(names.map(async (name) => this.#found.set(name, await lookUpSockets(name, this.#lookUp))));
      if (this.#stopped) return;
      if (this.list().join() !== before) changed();
      this.#timer = setTimeout(refresh, LOOK_UP_INTERVAL_MS).unref();
    };
    void refresh();
  }

  stop(): void {
    this.#stopped = true;
    clearTimeout(this.#timer);
  }
}
