/**
 * The interface of a discovery method, with which nodes find each other without seeds.
 * `testing/discovery-acceptance.ts` tests what every implementation must do.
 *
 * Discovery only finds addresses. A peer proves its id with its key when it is dialled, so a wrong address costs only
 * one failed connection attempt.
 */
import { isSocketAddress } from "@meshwork/base";
import { relayUrl } from "@meshwork/protocol";
import { MAX_ADDRESSES } from "../addresses/advertised-addresses.js";

/** How a node can be reached. */
export interface Reach {
  /** The node's addresses as `ip:port`, at most `MAX_ADDRESSES`. */
  readonly addresses: readonly string[];
  readonly relayUrl: string | undefined;
}

export interface Member {
  readonly id: string;
  readonly reach: Reach;
}

export interface Discovery {
  /** How often `publish` must be repeated so that the node stays discoverable. Undefined if it need not be repeated. */
  readonly republishMs: number | undefined;
  /** Replaces what this node has published before. Rejects if that fails. */
  publish(reach: Reach): Promise<void>;
  /**
   * Looks up how to reach the node `id`. Resolves with undefined if the node is not found, or when the signal aborts.
   * Rejects if the discovery service fails.
   */
  lookUp(id: string, signal: AbortSignal): Promise<Reach | undefined>;
  /**
   * Returns the number of entries in each of this object's internal collections. The keys are the collections' names.
   */
  sizes(): Readonly<Record<string, number>>;
  /** Stops all lookups and closes all sockets within a second. Idempotent. */
  close(): Promise<void>;
}

/**
 * Parses the attributes `addr=<ip:port>` and `relay=<URL>`, in which iroh publishes a node's addresses and relay.
 * Ignores all other attributes.
 */
export function reachOf(attributes: readonly string[]): Reach | undefined {
  const valuesOf = (key: string) =>
    attributes.filter((text) => text.startsWith(`${key}=`)).map((text) => text.slice(key.length + 1));
  const addresses = valuesOf("addr").filter(isSocketAddress).slice(0, MAX_ADDRESSES);
  const relay = valuesOf("relay").flatMap((url) => relayUrl(url) ?? [])[0];
  return addresses.length === 0 && relay === undefined ? undefined : { addresses, relayUrl: relay };
}

export function attributesOf({ addresses, relayUrl: relay }: Reach): string[] {
  return [...(relay === undefined ? [] : [`relay=${relay}`]), ...addresses.map((address) => `addr=${address}`)];
}
