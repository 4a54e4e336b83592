/**
 * Tests a relay behind TLS whose certificate comes from a private CA. `relay.pem` holds the certificate and its key,
 * which serve only this test.
 */
import { readFileSync } from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";
import { createServer } from "node:tls";
import { bindIrohEndpoint, type LinkEndpoint } from "@meshwork/transport";
import { afterEach, expect, test } from "vitest";
import { startRelay } from "../../packages/node/src/relay/relay-server.js";

const ALPN = "/test/1";
const pem = (name: string) => readFileSync(join(import.meta.dirname, name), "utf8");
const closing: (() => unknown)[] = [];

afterEach(async () => {
  for (const close of closing.splice(0).reverse()) await close();
});

async function startRelayWithTls() {
  const relay = await startRelay({ host: "127.0.0.1", port: 0, standingOf: () => "member" });
  closing.push(() => relay.close());
  const proxy = createServer({ key: pem("relay.pem"), cert: pem("relay.pem") }, (outer) => {
    const inner = connect(relay.port, "127.0.0.1");
    for (const socket of [outer, inner]) socket.on("error", () => {});
    outer.pipe(inner).pipe(outer);
  });
  await new Promise<void>((resolve) => proxy.listen(0, "127.0.0.1", resolve));
  closing.push(() => proxy.close());
  const refused = new Promise((resolve) => proxy.once("tlsClientError", resolve));
  return { url: `https://localhost:${(proxy.address() as { port: number }).port}/`, refused };
}

async function bind(url: string, relayCertificates: string[]): Promise<LinkEndpoint> {
  const secretKey = crypto.getRandomValues(new Uint8Array(32));
  const endpoint = await bindIrohEndpoint({ secretKey, alpns: [ALPN], relays: true, relayCertificates });
  closing.push(() => endpoint.close(0, "test"));
  await endpoint.network?.setRelays([url]);
  return endpoint;
}

test("peers reach each other through a relay with an own certificate, if they know its authority", async () => {
  const { url, refused } = await startRelayWithTls();
  await bind(url, []);
  await refused;
  const [a, b] = [await bind(url, [pem("authority.pem")]), await bind(url, [pem("authority.pem")])];
  await expect.poll(() => [a.network?.homeRelay(), b.network?.homeRelay()]).toEqual([url, url]);
  const link = await a.connect(b.id, [url], ALPN, { timeoutMs: 100_000 });
  expect(link.remoteId).toBe(b.id);
  // Relays and addresses can be removed while the endpoint runs.
  await a.network?.setExternalAddresses(a.boundAddresses());
  await a.network?.setExternalAddresses([]);
  await a.network?.setRelays([]);
  expect(a.network?.homeRelay()).toBeUndefined();
});

test("a text without a certificate is refused", async () => {
  await expect(bind("https://localhost/", ["no certificate"])).rejects.toMatchObject({ code: "MESH_E_BAD_OPTION" });
});
