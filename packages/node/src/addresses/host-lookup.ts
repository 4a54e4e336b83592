/** Resolves the host names that appear in the operator's settings. The names never come from other nodes. */
import { lookup } from "node:dns/promises";

/** Returns the IP addresses of a host, or throws. */
export type LookUp = (host: string) => Promise<readonly string[]>;

/**
 * Resolves a host name with the system's resolver, which also uses /etc/hosts and the search domains of a container.
 */
export const lookUpHost: LookUp = async (host) => {
  const found = await lookup(host, { all: true, verbatim: true });
  return found.map(({ address }) => address).filter((address) => !address.includes("%"));
};

/** The parts of `<host>:<port>`. An IPv6 address comes without its brackets. */
export function splitAddress(address: string): { readonly host: string; readonly port: string } {
  const colon = address.lastIndexOf(":");
  return { host: address.slice(0, colon).replace(/^\[|\]$/g, ""), port: address.slice(colon + 1) };
}

/** Returns the socket addresses of `<host name>:<port>`, or throws. */
export async function lookUpSockets(named: string, lookUp: LookUp): Promise<string[]> {
  const { host, port } = splitAddress(named);
  return (await lookUp(host)).map((ip) => (ip.includes(":") ? `[${ip}]:${port}` : `${ip}:${port}`));
}
