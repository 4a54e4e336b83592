import { sign } from "node:crypto";
import { Client } from "bittorrent-dht";
import { privateKeyOf } from "../identity/secret-key.js";
import { Verifier } from "../identity/verifier.js";
import { runDiscoveryAcceptance, type TestIdentity } from "../testing/discovery-acceptance.js";
import { MemoryDiscovery, MemoryPlace } from "../testing/memory-discovery.js";
import { DOMAIN, startPkarrServer } from "../testing/pkarr-server.js";
import { DhtDiscovery } from "./dht-discovery.js";
import type { Reach } from "./discovery.js";
import { DnsDiscovery } from "./dns-discovery.js";
import { MdnsDiscovery } from "./mdns-discovery.js";
import { LOOPBACK } from "./mdns-interfaces.js";
import { PkarrDiscovery } from "./pkarr-discovery.js";

const verifier = new Verifier();
const keysOf = ({ id, secretKey }: TestIdentity) => ({
  id,
  sign: (message: Uint8Array) => sign(null, message, privateKeyOf(secretKey)),
  verify: (other: string, message: Uint8Array, signature: Uint8Array) => verifier.verify(other, message, signature),
});

runDiscoveryAcceptance("memory", true, async () => {
  const place = new MemoryPlace();
  return { open: async ({ id }, options) => new MemoryDiscovery({ id, place, ...options }) };
});

// The tests send mDNS only on loopback, and use a separate port so that the machine's mDNS service does not receive
// their packets.
let port = 20_000 + (process.pid % 20_000);
const mdns = { interfaces: [LOOPBACK], onOutcome: (_: string, why?: string) => expect(why).toBeUndefined() };
for (const [name, bind] of [["", {}] as const, [", bound as on macOS and Windows", { bind: "0.0.0.0" }] as const])
  runDiscoveryAcceptance(`mDNS${name}`, true, async () => {
    const own = { port: ++port, ...bind, ...mdns };
    return { open: ({ id }, options) => MdnsDiscovery.start({ id, ...own, ...options }) };
  });

runDiscoveryAcceptance("pkarr over HTTP", false, async () => {
  const server = await startPkarrServer();
  return {
    open: async (identity) => new PkarrDiscovery({ url: server.url, certificates: [], ...keysOf(identity) }),
    close: () => server.close(),
  };
});

runDiscoveryAcceptance("pkarr over DNS", false, async () => {
  const server = await startPkarrServer();
  return {
    open: async (identity) => {
      // DNS discovery can look addresses up, but cannot publish them. So publish the node's addresses over HTTP to the
      // pkarr server, which also answers the DNS queries.
      const publisher = new PkarrDiscovery({ url: server.url, certificates: [], ...keysOf(identity) });
      const publish = (reach: Reach) => publisher.publish(reach);
      return Object.assign(new DnsDiscovery(DOMAIN, server.dns), { publish });
    },
    close: () => server.close(),
  };
});

runDiscoveryAcceptance("mainline DHT", false, async () => {
  const verify = (signature: Buffer, message: Buffer, key: Buffer) =>
    verifier.verify(key.toString("hex"), message, signature);
  const nodes: Client[] = [];
  for (let count = 0; count < 4; count++) {
    const bootstrap = nodes.map((node) => `127.0.0.1:${node.address().port}`);
    const node = new Client({ bootstrap: bootstrap.length === 0 ? false : bootstrap, verify });
    await new Promise<void>((resolve) => node.listen(0, "127.0.0.1", resolve));
    nodes.push(node);
  }
  const bootstrap = nodes.map((node) => `127.0.0.1:${node.address().port}`);
  return {
    open: (identity) => DhtDiscovery.start({ bootstrap, bind: "127.0.0.1", onWarning: () => {}, ...keysOf(identity) }),
    close: async () => void (await Promise.all(nodes.map((node) => new Promise<void>((done) => node.destroy(done))))),
  };
});
