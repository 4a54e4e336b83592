/**
 * Checks whether a given node answers at a given address. This is needed if a host name resolves to the addresses of
 * several nodes.
 *
 * iroh sends to all addresses that it has for a peer at once, and takes the first answer. If another node answers
 * first, the dial fails with `wrong-id`, and the dialling endpoint remembers the wrong address for another minute. To
 * keep wrong addresses away from this node's real endpoint, each check uses a temporary endpoint with its own key. The
 * caller then dials from the real endpoint, using only the address that passed the check. Eight checks at once take 0.2
 * to 1 s.
 */

import { bindIrohEndpoint } from "./bind-iroh.js";
import { onFreePorts } from "./iroh/addresses.js";
import { LinkError } from "./link/link.js";
import { ALPN_GOSSIP, ALPN_MESHWORK, CloseCode } from "./types.js";

const CHECK_TIMEOUT_MS = 3_000;

/** Pass the node's own `bind` setting, so that the check uses the same network interface as the node. */
export async function answersAt(peerId: string, address: string, bind: string | undefined): Promise<boolean> {
  const secretKey = globalThis.crypto.getRandomValues(new Uint8Array(32));
  const endpoint = await bindIrohEndpoint({ secretKey, alpns: [], bind: bind && onFreePorts(bind) });
  try {
    for (const alpn of [ALPN_MESHWORK, ALPN_GOSSIP]) {
      try {
        await endpoint.connect(peerId, [address], alpn, { timeoutMs: CHECK_TIMEOUT_MS });
        return true;
      } catch (error) {
        if (!(error instanceof LinkError) || error.code !== "refused-alpn") return false;
      }
    }
    return false;
  } finally {
    await endpoint.close(CloseCode.shutdown, "shutdown");
  }
}
