/**
 * Parses socket addresses and decides which sockets to bind.
 *
 * An endpoint uses only the address that it was told to bind. A firewall rule for that address is therefore enough to
 * cut the endpoint off from other nodes.
 *
 * A container often has no IPv6, and some hosts have no IPv4. If the machine has no address of an IP family, no socket
 * is bound for that family.
 */
import { networkInterfaces } from "node:os";
import { MeshError, parseListenAddress, type SocketAddressParts } from "@meshwork/base";

export type SocketAddress = SocketAddressParts;

/** Returns undefined unless the string is a valid address to listen on. */
export function parseSocketAddress(text: string): SocketAddress | undefined {
  const parsed = parseListenAddress(text);
  return "why" in parsed ? undefined : parsed;
}

/** The address to bind for each family. Undefined if none was asked for, or if the machine has no address of that family. */
export interface BindPlan {
  readonly v4: SocketAddress | undefined;
  readonly v6: SocketAddress | undefined;
}

export type Families = ReadonlySet<4 | 6>;

const BOTH: Families = new Set([4, 6] as const);

/**
 * Returns the IP families in which this machine has an address. If the machine has no address at all, returns both
 * families, so that binding fails. With an empty result, iroh would get no address to bind, and would listen on every
 * interface.
 */
export function localFamilies(interfaces = networkInterfaces()): Families {
  const families = Object.values(interfaces).flatMap((entries) =>
    (entries ?? []).map(({ family }) => (family === "IPv4" ? 4 : 6)),
  );
  return families.length === 0 ? BOTH : new Set(families);
}

/**
 * Decides which sockets to bind. `bind` is `ip:port`, or an IPv4 and an IPv6 address separated by a comma. The default
 * is the IPv4 and IPv6 loopback addresses, with free ports. Throws MESH_E_BAD_ADDRESS if `bind` is invalid.
 */
export function planBind(bind: string | undefined, families: Families = BOTH): BindPlan {
  if (bind === undefined) return loopback(families);
  const given = bind.split(",").map((part) => parseSocketAddress(part.trim()));
  const [first, second, ...rest] = given;
  const isPair = second !== undefined && second.family !== first?.family && rest.length === 0;
  if (first === undefined || (given.length > 1 && !isPair)) throw new MeshError("MESH_E_BAD_ADDRESS", `"${bind}"`);
  // If two addresses were given, skip a family that the machine lacks. A single address is always used as given.
  const of = (family: 4 | 6) =>
    given.find((socket) => socket?.family === family && (!isPair || families.has(socket.family)));
  return { v4: of(4), v6: of(6) };
}

function loopback(families: Families): BindPlan {
  return {
    v4: families.has(4) ? { family: 4, ip: "127.0.0.1", port: 0 } : undefined,
    v6: families.has(6) ? { family: 6, ip: "::1", port: 0 } : undefined,
  };
}

/**
 * Adds a loopback address for each IP family that `sockets` lacks. The npm package of iroh always opens one IPv4 and
 * one IPv6 socket. Without the added address, the unwanted socket would listen on every interface. The added address is
 * neither published nor dialled. If the machine has no address of a family, nothing is added for that family, because
 * its socket is unreachable anyway.
 */
export function completed(sockets: readonly string[], families: Families): string[] {
  const { v4, v6 } = loopback(families);
  const hasV6 = (text: string) => text.startsWith("[");
  const missing = [sockets.some((text) => !hasV6(text)) ? undefined : v4, sockets.some(hasV6) ? undefined : v6];
  return [...sockets, ...missing.filter((socket) => socket !== undefined).map(formatSocketAddress)];
}

/**
 * Makes the node bind the same ports as in its previous run. Returns a copy of `plan` in which each port 0 (any free
 * port) is replaced by the port from `lastSockets`. Returns undefined if no port would change.
 */
export function planAgain(plan: BindPlan, lastSockets: readonly string[]): BindPlan | undefined {
  const last = lastSockets.map(parseSocketAddress);
  const again = (socket: SocketAddress | undefined) => {
    if (socket?.port !== 0) return socket;
    return { ...socket, port: last.find((each) => each?.family === socket.family)?.port ?? 0 };
  };
  const { v4, v6 } = { v4: again(plan.v4), v6: again(plan.v6) };
  return v4?.port === plan.v4?.port && v6?.port === plan.v6?.port ? undefined : { v4, v6 };
}

export function plannedSockets({ v4, v6 }: BindPlan): string[] {
  return [v4, v6].filter((socket) => socket !== undefined).map(formatSocketAddress);
}

/** Returns the sockets in `bound` whose IP family (IPv4 or IPv6) has an address in the plan. */
export function usableSockets(plan: BindPlan, bound: readonly string[]): string[] {
  return bound.filter((text) => (text.startsWith("[") ? plan.v6 : plan.v4) !== undefined);
}

function formatSocketAddress(address: SocketAddress): string {
  return address.family === 4 ? `${address.ip}:${address.port}` : `[${address.ip}]:${address.port}`;
}

/**
 * Returns the sockets in `bound` that the plan did not ask for. Port 0 in the plan matches any port. Filter `bound`
 * with `usableSockets` first.
 */
export function unexpectedSockets(plan: BindPlan, bound: readonly string[]): string[] {
  return bound.filter((text) => {
    const socket = parseSocketAddress(text);
    if (socket === undefined) return true;
    const asked = socket.family === 4 ? plan.v4 : plan.v6;
    if (asked === undefined) return true;
    const sameIp = asked.family === 4 ? asked.ip === socket.ip : canonicalV6(asked.ip) === canonicalV6(socket.ip);
    return !(sameIp && (asked.port === 0 || asked.port === socket.port));
  });
}

function canonicalV6(ip: string): string {
  return new URL(`http://[${ip}]/`).hostname;
}

/**
 * Returns the socket addresses at which this endpoint itself listens. They must not be dialled even if a peer publishes
 * one of them, as can happen with the private address of a container bridge. Such a dial would reach this endpoint and
 * fail with `wrong-id`.
 */
export function ownSockets(bound: readonly string[], interfaces = networkInterfaces): ReadonlySet<string> {
  const own = new Set(bound);
  for (const text of bound) {
    const socket = parseSocketAddress(text);
    if (socket === undefined || !(socket.ip === "0.0.0.0" || socket.ip === "::")) continue;
    const family = socket.family === 4 ? "IPv4" : "IPv6";
    for (const entry of Object.values(interfaces()).flat()) {
      if (entry?.family === family) own.add(formatSocketAddress({ ...socket, ip: entry.address }));
    }
  }
  return own;
}

/** Replaces each port with 0, so that a second endpoint can bind the same IP addresses. */
export function onFreePorts(bind: string): string {
  return bind.replace(/:\d+(?=\s*(,|$))/g, ":0");
}
