/**
 * Converts socket addresses between text (`192.168.1.7:4433`, `[2001:db8::1]:443`) and bytes (4 or 16 octets and a
 * port). The text has the form that Rust's `SocketAddr` prints (RFC 5952). Zones (`%eth0`) are dropped, because the
 * wire format has none.
 */
import { octetsOfIpv4, octetsOfIpv6 } from "@meshwork/base";

export interface SocketAddress {
  /** The IP address, as 4 octets for IPv4 or 16 octets for IPv6. */
  readonly octets: Uint8Array;
  readonly port: number;
}

/** Parses `<ip>:<port>`. Returns undefined for any other string. */
export function parseSocketAddress(text: string): SocketAddress | undefined {
  const [, v6, v4 = "", port] = /^(?:\[([^\]%]*)(?:%[^\]]*)?\]|([^:]*)):(\d{1,5})$/.exec(text) ?? [];
  const octets = v6 === undefined ? octetsOfIpv4(v4) : octetsOfIpv6(v6);
  if (octets === undefined || Number(port) > 0xffff) return undefined;
  return { octets: Uint8Array.from(octets), port: Number(port) };
}

export function formatSocketAddress(address: SocketAddress): string {
  const { octets, port } = address;
  return octets.length === 4 ? `${octets.join(".")}:${port}` : `[${formatV6(octets)}]:${port}`;
}

/** The order of Rust's `BTreeSet<SocketAddr>`: IPv4 before IPv6, then octets, then port. */
export function compareSocketAddresses(a: SocketAddress, b: SocketAddress): number {
  if (a.octets.length !== b.octets.length) return a.octets.length - b.octets.length;
  for (let index = 0; index < a.octets.length; index++) {
    const difference = a.octets[index]! - b.octets[index]!;
    if (difference !== 0) return difference;
  }
  return a.port - b.port;
}

function formatV6(octets: Uint8Array): string {
  const isMapped = octets.subarray(0, 12).every((octet, index) => octet === (index < 10 ? 0 : 0xff));
  if (isMapped) return `::ffff:${octets.subarray(12).join(".")}`;
  const groups = Array.from({ length: 8 }, (_, index) => (octets[2 * index]! << 8) | octets[2 * index + 1]!);
  const text = groups.map((group) => group.toString(16)).join(":");
  // RFC 5952 replaces the longest run of zero groups with `::`, and picks the first run if there is a tie. A single
  // zero group is never replaced.
  const [longest] = (text.match(/\b0(?::0)+\b/g) ?? []).sort((a, b) => b.length - a.length);
  return longest === undefined ? text : text.replace(new RegExp(`:?\\b${longest}\\b:?`), "::");
}
