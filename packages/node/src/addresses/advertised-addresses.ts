/**
 * The addresses at which other nodes can reach this one, derived from the bound sockets.
 *
 * - A wildcard is replaced by the addresses of the machine's interfaces.
 * - Loopback addresses are advertised only if the node listens on nothing else.
 * - Bridges for containers and virtual machines are advertised only if there is no other interface. Many hosts use the
 *   same addresses for them, so a peer would reach a node on its own host.
 * - A record holds only a few addresses. IPv4 and IPv6 each get half of these slots, plus any slots that the other
 *   family leaves free.
 */
import { isLoopback } from "@meshwork/base";
import { knownInterfaces } from "../values/last-known.js";
import { splitAddress } from "./host-lookup.js";

export const MAX_ADDRESSES = 8;

const HOST_ONLY =
  /^(?:docker|podman|veth|br-[0-9a-f]{12}$|virbr|vnet|vmnet|vboxnet|bridge1\d\d$|vEthernet|cni|flannel|cali|cilium|kube-|nodelocaldns|lxcbr|lxdbr|incusbr)/;

export interface InterfaceAddress {
  readonly name: string;
  readonly address: string;
  readonly family: "IPv4" | "IPv6";
  readonly internal: boolean;
}

export function advertisedAddresses(
  bound: readonly string[],
  interfaces: readonly InterfaceAddress[] = localInterfaces(),
): string[] {
  const expanded = bound.flatMap((socket) => {
    const { host, port } = splitAddress(socket);
    if (host === "0.0.0.0") return addressesOf(interfaces, "IPv4").map((address) => `${address}:${port}`);
    if (host === "::") return addressesOf(interfaces, "IPv6").map((address) => `[${address}]:${port}`);
    return [socket];
  });
  const reachable = expanded.filter((socket) => !isLoopback(socket));
  return balanced(reachable.length > 0 ? reachable : expanded);
}

function addressesOf(interfaces: readonly InterfaceAddress[], family: "IPv4" | "IPv6"): string[] {
  // Skip link-local addresses, which refer to a different machine on each network. In IPv6 they also need a zone id,
  // for which the wire format has no field.
  const usable = interfaces.filter(
    (entry) => entry.family === family && !entry.internal && !/^(?:fe80:|169\.254\.)/.test(entry.address),
  );
  const outward = usable.filter(({ name }) => !HOST_ONLY.test(name));
  return (outward.length > 0 ? outward : usable).map(({ address }) => address);
}

function balanced(sockets: readonly string[]): string[] {
  const v4 = sockets.filter((socket) => !socket.startsWith("["));
  const v6 = sockets.filter((socket) => socket.startsWith("["));
  const kept = v6.slice(0, MAX_ADDRESSES - Math.min(v4.length, MAX_ADDRESSES / 2));
  return [...v4.slice(0, MAX_ADDRESSES - kept.length), ...kept];
}

function localInterfaces(): InterfaceAddress[] {
  return Object.entries(knownInterfaces()).flatMap(([name, entries]) =>
    (entries ?? []).map(({ address, family, internal }) => ({ name, address, family, internal })),
  );
}
