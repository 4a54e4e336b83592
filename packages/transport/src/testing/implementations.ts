/**
 * Lists the implementations of the transport, for tests that all of them must pass. Transports that are created from
 * the same entry can reach each other. Their ids are random.
 */
import { idOf } from "@meshwork/protocol/testing";
import type { Clock } from "../clock.js";
import { createIrohTransport, createMemoryTransport } from "../create.js";
import type { TransportLimits } from "../limits.js";
import { MemoryNetwork } from "../memory/network.js";
import type { Transport } from "../transport.js";
import { testedBindings } from "./bindings.js";
import { helloOf } from "./kit.js";
import { SteadyClock } from "./steady-clock.js";

export interface Implementation {
  readonly name: string;
  /** `n` becomes the transport's boot nonce, the number by which peers tell a restart from a reconnect. */
  create(n: number, limits?: Partial<TransportLimits>, more?: { accepting?: boolean }): Promise<Transport>;
}

export function implementations(clock: Clock = new SteadyClock()): Implementation[] {
  const network = new MemoryNetwork({ clock });
  return [
    {
      name: "memory",
      create: async (n, limits = {}, more = {}) => {
        const id = idOf(Math.floor(Math.random() * 2 ** 48));
        return createMemoryTransport(network, { id, hello: helloOf(n), limits, ...more });
      },
    },
    ...testedBindings().map(
      (binding): Implementation => ({
        name: `iroh, ${binding}`,
        create: (n, limits = {}, more = {}) => {
          const secretKey = crypto.getRandomValues(new Uint8Array(32));
          return createIrohTransport({ secretKey, hello: helloOf(n), clock, limits, binding, ...more });
        },
      }),
    ),
  ];
}
