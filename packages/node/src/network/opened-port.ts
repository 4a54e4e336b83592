/**
 * Keeps strangers on the internet out of an open mesh that runs behind a home router.
 *
 * The npm package `@number0/iroh` asks the router by UPnP to forward a public port to the node, and has no option to
 * turn that off. The native library does not use UPnP. A stranger who finds the forwarded port could join an open mesh.
 * If all IPv4 addresses of a node are private, the node therefore refuses strangers that connect from a public address.
 * The option `advertise` or MESH_ALLOW_OPEN turns this protection off.
 */
import { BlockList, isIPv4 } from "node:net";
import { networkInterfaces } from "node:os";
import type { LinkEndpoint } from "@meshwork/transport";
import { splitAddress } from "../addresses/host-lookup.js";
import type { ResolvedOptions } from "../config/options.js";

/** The private IPv4 ranges: RFC 1918, loopback, link-local, and carrier-grade NAT, which VPNs use as well. */
const PRIVATE = new BlockList();
for (const [network, prefix] of [
  ["10.0.0.0", 8],
  ["100.64.0.0", 10],
  ["127.0.0.0", 8],
  ["169.254.0.0", 16],
  ["172.16.0.0", 12],
  ["192.168.0.0", 16],
] as const)
  PRIVATE.addSubnet(network, prefix);

const isPublic = (ip: string) => isIPv4(ip) && !PRIVATE.check(ip);

/**
 * Whether to accept a connection that a stranger has opened from this socket address. A stranger is a peer that none of
 * this node's directories lists.
 */
export function mayStrangerCall(
  from: string,
  binding: LinkEndpoint["binding"],
  options: ResolvedOptions,
  isClosed: () => boolean,
  interfaces: typeof networkInterfaces = networkInterfaces,
): boolean {
  if (binding !== "npm" || options.network.allowOpen || options.advertise.length > 0 || isClosed()) return true;
  if (!isPublic(splitAddress(from).host)) return true;
  return Object.values(interfaces()).some((entries) => entries?.some(({ address }) => isPublic(address)));
}
