/** Creates transports: on iroh for real processes, on a memory network for tests. */
import { bindIrohEndpoint } from "./bind-iroh.js";
import type { BindingName } from "./iroh/backend.js";
import type { MemoryNetwork } from "./memory/network.js";
import { Transport, type TransportOptions } from "./transport.js";
import { ALPN_GOSSIP, ALPN_MESHWORK } from "./types.js";

export interface IrohTransportOptions extends Pick<TransportOptions, "hello" | "clock" | "limits" | "accepting"> {
  /** Ed25519 seed, 32 bytes. The node id derives from it. */
  readonly secretKey: Uint8Array;
  /**
   * The address to bind as `ip:port`, or an IPv4 and an IPv6 address separated by a comma. Default: loopback of both
   * families, with free ports.
   */
  readonly bind?: string | undefined;
  readonly binding?: BindingName | undefined;
  /** The protocols to accept. Default: `/meshwork/1` and `/iroh-gossip/1`. */
  readonly alpns?: readonly string[];
}

/**
 * Binds the sockets and starts a transport on them. Rejects with MESH_E_BAD_ADDRESS, MESH_E_PORT_TAKEN, MESH_E_BIND or
 * MESH_E_DUPLICATE_IDENTITY.
 */
export async function createIrohTransport(options: IrohTransportOptions): Promise<Transport> {
  const { secretKey, bind, binding, alpns = [ALPN_MESHWORK, ALPN_GOSSIP], ...rest } = options;
  const endpoint = await bindIrohEndpoint({ secretKey, alpns, bind, binding, clock: rest.clock });
  return new Transport({ endpoint, ...rest });
}

export interface MemoryTransportOptions extends Pick<TransportOptions, "hello" | "gate" | "limits" | "accepting"> {
  /** The node id, as 64 lower-case hex digits. */
  readonly id: string;
  readonly alpns?: readonly string[];
}

/** Creates a transport on an in-memory network. The transport uses that network's clock. */
export function createMemoryTransport(network: MemoryNetwork, options: MemoryTransportOptions): Transport {
  const { id, alpns = [ALPN_MESHWORK, ALPN_GOSSIP], ...rest } = options;
  const endpoint = network.bind({ id, alpns });
  return new Transport({ endpoint, clock: network.clock, ...rest });
}
