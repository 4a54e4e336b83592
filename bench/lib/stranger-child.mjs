/**
 * Runs only the QUIC transport, without a node. With the argument `host`, the process accepts connections from all
 * peers. With `COUNT ID ADDRESS…`, it connects COUNT times in a row to such a host process, each time with a new
 * identity.
 */
import { randomBytes } from "node:crypto";
import { createIrohTransport } from "@meshwork/transport";

const hello = { protocolVersion: 1, mesh: "bench", topics: [], role: "member", name: "bench.node.000000" };
const open = () => {
  const bootNonce = String(1 + randomBytes(6).readUIntBE(0, 6));
  return createIrohTransport({ secretKey: randomBytes(32), hello: { ...hello, bootNonce } });
};

// This timer keeps the process alive. Node.js would otherwise exit while calls into the QUIC library are still pending.
setInterval(() => {}, 1_000);
const [what, id, ...addresses] = process.argv.slice(2);
if (what === "host") {
  const host = await open();
  process.send({ id: host.id, addresses: host.boundAddresses() });
  process.on("message", () => {
    globalThis.gc();
    process.send({ heapMB: process.memoryUsage().heapUsed / 1e6 });
  });
} else {
  for (let left = Number(what); left > 0; left--) {
    const transport = await open();
    transport.learnAddresses(id, addresses);
    await transport.connect(id);
    await transport.close();
  }
  process.exit(0);
}
