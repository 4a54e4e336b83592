/** Resolves the settings of relays and discovery. */
import { X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import { isLoopback, MeshError, parseListenAddress, withLoopback } from "@meshwork/base";
import { decodeText } from "@meshwork/base/system";
import { textOf } from "@meshwork/events/values";
import { isRelayUrl, parseSeedList, relayUrl, type Ticket } from "@meshwork/protocol";
import { readMembership } from "../identity/stored-membership.js";
import { DISCOVERY_FORMS, type DiscoverySetting, parseDiscovery } from "./discovery-settings.js";
import type { Settings } from "./settings.js";
import { type Environment, type NodeVariable, readVariable } from "./variables.js";

export type NetworkOptions = Readonly<ReturnType<typeof networkOptions>>;

/** The bind address for a free port on all IPv4 and IPv6 interfaces. */
const EVERYWHERE = "0.0.0.0:0,[::]:0";

export function networkOptions(settings: Settings) {
  const { relay, relayUrl: publicUrl, relayCertificates: certificates = [] } = settings;
  if (relay !== undefined && "why" in parseListenAddress(relay))
    throw bad("MESH_RELAY_LISTEN", relay, "an address such as 0.0.0.0:3340");
  const discovery = [...(settings.discovery ?? []), ...(settings.MESH_MDNS_ENABLE ? ["mdns"] : [])];
  return {
    /** `ip:port` at which this node serves as a relay. */
    relay: relay === undefined ? undefined : withLoopback(relay),
    /**
     * The URL at which other nodes reach this node's relay. If undefined, it is derived from the published addresses.
     */
    relayUrl: publicUrl === undefined ? undefined : normalUrl("MESH_RELAY_PUBLIC_URL", publicUrl),
    /**
     * The relays to use. If undefined, the node uses the relays that are listed in its seeds and in members' records.
     * An empty list disables relays.
     */
    relays: relays(settings.relays ?? []),
    /** Additional CA certificates (PEM) to trust for relays and pkarr servers. */
    relayCertificates: typeof certificates === "string" ? certificatesIn(certificates) : certificates,
    discovery: [...new Set(discovery)].map(discoverySetting),
    /**
     * Whether a node of an open mesh may use relays, and may announce its addresses to other machines through
     * discovery.
     */
    allowOpen: settings.MESH_ALLOW_OPEN ?? false,
  };
}

function discoverySetting(text: string): DiscoverySetting {
  const setting = parseDiscovery(text);
  if (setting === undefined) throw bad("MESH_DISCOVERY", text, DISCOVERY_FORMS);
  return setting;
}

function relays(list: readonly string[]): readonly string[] | undefined {
  if (list.length === 0) return undefined;
  if (list.length === 1 && list[0]?.toLowerCase() === "off") return [];
  return list.map((url) => normalUrl("MESH_RELAY_URLS", url));
}

function normalUrl(name: NodeVariable, text: string): string {
  const url = relayUrl(text);
  if (url === undefined) throw bad(name, text, "a URL such as https://relay.example.org");
  return url;
}

function bad(name: NodeVariable, given: string, wanted: string): MeshError {
  return new MeshError(
    "MESH_E_BAD_OPTION",
    `${name} (or its option) is ${JSON.stringify(given)}; it must be ${wanted}`,
  );
}

/**
 * Chooses a node's default bind address from the seeds in its tickets and in its `membership.json`. If a seed is on
 * another machine, the node listens on all interfaces, because a loopback socket could not reach that seed. Otherwise
 * returns undefined, which means loopback.
 */
export function bindOfTicket(tickets: readonly Ticket[], dataDir: string): string | undefined {
  const stored = [...(readMembership(dataDir)?.meshes.values() ?? [])].flatMap(({ seeds }) =>
    parseSeedList(seeds.join(",")),
  );
  const seeds = [...tickets.flatMap((ticket) => ticket.seeds), ...stored];
  const isElsewhere = seeds.some(
    ({ address, relay }) => !isLocal(address) || (relay !== undefined && isRelayUrl(relay) && !isLocalRelay(relay)),
  );
  return isElsewhere ? EVERYWHERE : undefined;
}

const isLocal = (address: string) => isLoopback(address) || address.startsWith("localhost:");
const isLocalRelay = (url: string) => isLocal(`${new URL(url).hostname}:`);

/**
 * Whether this node may need relays. A node that listens only on loopback uses relays only if a relay is configured
 * explicitly.
 */
export function usesRelays(bind: string | undefined, network: NetworkOptions): boolean {
  return network.relay !== undefined || (network.relays?.length ?? (isLocalNode(bind) ? 0 : 1)) > 0;
}

/** Whether a node with this bind address can be reached only from its own machine. */
export function isLocalNode(bind: string | undefined): boolean {
  return bind === undefined || bind.split(",").every(isLoopback);
}

/** The first byte of each certificate in DER. */
const DER_SEQUENCE = 0x30;

/**
 * Returns the user's own CA certificates as PEM. Their file may be in PEM format, or in the binary DER format that
 * Windows exports.
 */
export function relayCertificates(env: Environment): readonly string[] {
  const path = readVariable(env, "MESH_RELAY_CA_FILE");
  return path === undefined ? [] : certificatesIn(path);
}

function certificatesIn(path: string): readonly string[] {
  try {
    const bytes = readFileSync(path);
    return [checkedPem(bytes[0] === DER_SEQUENCE ? new X509Certificate(bytes).toString() : decodeText(bytes))];
  } catch (error) {
    throw new MeshError("MESH_E_BAD_OPTION", `MESH_RELAY_CA_FILE: ${path}: ${textOf(error)}`, { cause: error });
  }
}

function checkedPem(text: string): string {
  if (text.includes("-----BEGIN ")) return text;
  throw new Error("it contains no certificate in PEM or DER format");
}
