/** Checks the arguments of a dial, and finds the addresses to use. */
import { isNodeId, isSocketAddress } from "@meshwork/base";
import { isRelayUrl } from "@meshwork/protocol";
import { LinkError } from "../link/link.js";
import { ownSockets } from "./addresses.js";
import type { IrohNetwork } from "./network.js";

export function dialTarget(
  from: { readonly id: string; readonly network: IrohNetwork | undefined; boundAddresses(): readonly string[] },
  remoteId: string,
  addresses: readonly string[],
): { readonly sockets: readonly string[]; readonly relay: string | undefined } {
  if (!isNodeId(remoteId)) throw new LinkError("invalid-argument", "the peer's id is not 64 hex digits");
  if (remoteId === from.id) throw new LinkError("invalid-argument", "a node cannot dial itself");
  for (const address of addresses) {
    if (!isSocketAddress(address) && !isRelayUrl(address))
      throw new LinkError("invalid-argument", `invalid address "${address}"`);
  }
  const bound = from.boundAddresses();
  const own = ownSockets(bound);
  const isOfFamily = (address: string) => bound.some((socket) => socket.startsWith("[") === address.startsWith("["));
  return {
    sockets: addresses.filter((address) => isSocketAddress(address) && isOfFamily(address) && !own.has(address)),
    relay: from.network?.dialUrl(addresses.find(isRelayUrl)),
  };
}
