/**
 * A child process of dial.full.test.ts, which runs on a host of the network lab. It opens transports when the test
 * tells it to, and ends when the test's process ends.
 */

import { createIrohTransport } from "@meshwork/transport";
import { serve } from "./orders.mjs";

const transports = [];
const orders = {
  /** Opens `count` transports with different identities. Resolves with their ids and addresses. */
  open: async ({ count, bind }) => {
    for (let n = 0; n < count; n++) {
      const nonce = crypto.getRandomValues(new Uint32Array(1))[0].toString(16).padStart(16, "0");
      const hello = { protocolVersion: 1, bootNonce: nonce, mesh: "dial", topics: [], role: "member", name: `${n}` };
      const secretKey = crypto.getRandomValues(new Uint8Array(32));
      transports.push(await createIrohTransport({ secretKey, bind, hello }));
    }
    return transports.map((transport) => ({ id: transport.id, addresses: transport.boundAddresses() }));
  },
  /**
   * Connects the first of this process's transports to all peers at the same time. Resolves with the duration or the
   * error code of each dial.
   */
  dial: ({ peers }) =>
    Promise.all(
      peers.map(async ({ id, addresses }) => {
        const startedAtMs = performance.now();
        transports[0].learnAddresses(id, addresses);
        try {
          await transports[0].connect(id);
          return { tookMs: performance.now() - startedAtMs };
        } catch ({ code }) {
          return { code };
        }
      }),
    ),
};
serve(orders);
