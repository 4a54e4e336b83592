/**
 * Parses the entries of the option `discovery`, and determines whether an entry publishes addresses beyond this
 * machine.
 */
import { isHostName, isLoopback, parseHostAddress, parseSocketAddressParts } from "@meshwork/base";

export type DiscoverySetting =
  | { readonly kind: "mdns" }
  /**
   * A pkarr server stores each node's addresses under the node's public key. `url` is the server's base URL, to which
   * the node's id is appended.
   */
  | { readonly kind: "pkarr"; readonly url: string }
  /** `server` is the DNS server (`ip:port`). If it is undefined, the system's servers are used. */
  | { readonly kind: "dns"; readonly domain: string; readonly server: string | undefined }
  /** `bootstrap` lists nodes of the DHT (`host:port`). If it is undefined, the public bootstrap nodes are used. */
  | { readonly kind: "dht"; readonly bootstrap: readonly string[] | undefined };

export const DISCOVERY_FORMS = "mdns, pkarr:<URL>, dns:<domain>[@<ip:port>] or dht[:<host:port>+<host:port>…]";

/**
 * Parses one entry of the option `discovery`, such as `mdns` or `pkarr:<URL>`. Returns undefined if the entry is
 * invalid.
 */
export function parseDiscovery(text: string): DiscoverySetting | undefined {
  const colon = text.indexOf(":");
  const kind = (colon < 0 ? text : text.slice(0, colon)).toLowerCase();
  const value = colon < 0 ? undefined : text.slice(colon + 1);
  if (kind === "mdns") return value === undefined ? { kind } : undefined;
  if (kind === "dht") return value === undefined ? { kind, bootstrap: undefined } : dht(value);
  if (value === undefined) return undefined;
  if (kind === "pkarr") return pkarr(value);
  return kind === "dns" ? dns(value) : undefined;
}

function pkarr(text: string): DiscoverySetting | undefined {
  if (!/^https?:\/\//i.test(text) || !URL.canParse(text)) return undefined;
  const { href, search, hash, username, password } = new URL(text);
  if (search + hash + username + password !== "") return undefined;
  return { kind: "pkarr", url: href.replace(/\/+$/, "") };
}

function dns(text: string): DiscoverySetting | undefined {
  const [domain = "", server, ...rest] = text.split("@");
  if (!isHostName(domain) || rest.length > 0) return undefined;
  if (server !== undefined && "why" in parseSocketAddressParts(server)) return undefined;
  return { kind: "dns", domain: domain.toLowerCase().replace(/\.$/, ""), server };
}

function dht(text: string): DiscoverySetting | undefined {
  const bootstrap = text.split("+");
  return bootstrap.some((address) => "why" in parseHostAddress(address)) ? undefined : { kind: "dht", bootstrap };
}

/**
 * Whether this discovery method publishes nothing beyond this machine. `isLocalNode` means that the node listens only
 * on loopback. The mDNS packets of such a node stay on this machine. DNS discovery only reads, and never publishes.
 */
export function staysOnMachine(setting: DiscoverySetting, isLocalNode: boolean): boolean {
  switch (setting.kind) {
    case "mdns":
      return isLocalNode;
    case "pkarr":
      return isLocalHost(new URL(setting.url).host);
    case "dns":
      return true;
    case "dht":
      return setting.bootstrap?.every(isLocalHost) === true;
  }
}

const isLocalHost = (address: string) => isLoopback(address) || /^localhost(?::|$)/i.test(address);
