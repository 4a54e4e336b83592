/**
 * Selects the network interfaces for mDNS, identified by their IPv4 addresses. A node uses only the interfaces on which
 * it listens, so that it is not announced on other networks.
 */
import type { NetworkInterfaceInfo } from "node:os";
import { splitAddress } from "../addresses/host-lookup.js";
import { isLocalNode } from "../config/network-options.js";
import { knownInterfaces } from "../values/last-known.js";

export const LOOPBACK = "127.0.0.1";
const MAX_INTERFACES = 16;

/**
 * Returns the addresses of the interfaces to use for mDNS. `bind` is the node's option that lists the addresses to
 * listen on. A result of undefined selects all interfaces, including those that appear later.
 */
export function mdnsInterfaces(bind: string | undefined): readonly string[] | undefined {
  if (bind === undefined || isLocalNode(bind)) return [LOOPBACK];
  const bound = bind.split(",").map((socket) => splitAddress(socket).host);
  if (bound.includes("0.0.0.0") || bound.includes("::")) return undefined;
  return addressesOf((entries) => entries.some(({ address }) => bound.includes(address)));
}

/**
 * Returns one address of each network interface. Loopback is included, so that local nodes that listen only on loopback
 * are found too.
 */
export function allInterfaces(): readonly string[] {
  return addressesOf(() => true);
}

function addressesOf(isWanted: (entries: readonly NetworkInterfaceInfo[]) => boolean): readonly string[] {
  return Object.values(knownInterfaces())
    .flatMap((entries = []) =>
      isWanted(entries) ? (entries.find(({ family }) => family === "IPv4")?.address ?? []) : [],
    )
    .slice(0, MAX_INTERFACES);
}
