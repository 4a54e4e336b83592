/**
 * Tests that nodes find each other without seeds. Their connections run inside this process, and discovery uses only
 * the loopback interface.
 */
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { createServer as createHttpServer } from "node:http";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { MemoryNetwork } from "@meshwork/transport";
import { afterEach, expect, test } from "vitest";
import type { MeshNode, NodeOptions } from "../api/types.js";
import { bootNode } from "../runtime/boot.js";
import { startPkarrServer } from "../testing/pkarr-server.js";

const cleanUp: (() => unknown)[] = [];
afterEach(async () => {
  for (const work of cleanUp.splice(0).reverse()) await work();
});

function places() {
  const network = new MemoryNetwork();
  const directory = mkdtempSync(join(tmpdir(), "meshwork-discovery-"));
  cleanUp.push(() => rmSync(directory, { recursive: true, force: true }));
  let count = 0;
  return async (options: NodeOptions): Promise<MeshNode> => {
    const dataDir = join(directory, String(count++));
    const bindEndpoint = (id: string) => network.bind({ id, alpns: [] });
    const node = await bootNode({ type: "t", dataDir, sharedProcess: true, ...options }, { env: {}, bindEndpoint });
    cleanUp.push(() => node.close());
    return node;
  };
}

const listed = (node: MeshNode) =>
  node.directory
    .entries()
    .map(({ id }) => id)
    .sort();

test("nodes of one mesh on one machine find each other by mDNS, and not those of another mesh", async () => {
  const start = places();
  const mesh = `mdns-${process.pid}`;
  const nodes = await Promise.all([1, 2, 3].map(() => start({ mesh, discovery: ["mdns"] })));
  const other = await start({ mesh: `${mesh}-other`, discovery: ["mdns"] });
  const ids = nodes.map(({ id }) => id).sort();
  for (const node of nodes) await expect.poll(() => listed(node)).toEqual(ids);
  await expect.poll(() => other.stats().sizes.mdnsNodes).toBeGreaterThanOrEqual(3);
  expect(listed(other)).toEqual([other.id]);
});

test("a node looks up a peer that does not answer at its known address", async () => {
  const server = await startPkarrServer();
  cleanUp.push(() => server.close());
  const start = places();
  const discovery = [`pkarr:${server.url}`];
  const moved = await start({ mesh: "m", discovery });
  await expect.poll(() => server.packets.size).toBe(1);
  const node = await start({ mesh: "m", discovery, seeds: [`${moved.id}@127.0.0.1:9`] });
  await expect.poll(() => listed(node)).toEqual([moved.id, node.id].sort());
});

test("the log names a service that fails, once", async () => {
  const server = createHttpServer((_, response) => response.writeHead(500).end()).listen(0, "127.0.0.1");
  cleanUp.push(() => server.close());
  await once(server, "listening");
  const warnings: string[] = [];
  const ignore = () => {};
  const logger = { error: ignore, warn: (text: string) => void warnings.push(text), info: ignore, debug: ignore };
  const discovery = [`pkarr:http://127.0.0.1:${(server.address() as AddressInfo).port}`];
  const seeds = ["ab", "cd"].map((byte) => `${byte.repeat(32)}@127.0.0.1:9`);
  const node = await places()({ mesh: "m", discovery, seeds, logger });
  await expect.poll(() => node.stats().sizes.lookUpMisses).toBe(2);
  expect(warnings.filter((text) => text.includes("looked up by pkarr"))).toHaveLength(1);
});

test("a pkarr server may have a certificate of the user's own authority", async () => {
  const pem = (name: string) => readFileSync(join(import.meta.dirname, "../../../../tests/native", name), "utf8");
  const server = createServer({ key: pem("relay.pem"), cert: pem("relay.pem") }, (_, response) => response.end());
  cleanUp.push(() => server.close());
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const published = once(server, "request");
  const discovery = [`pkarr:https://localhost:${(server.address() as AddressInfo).port}`];
  await places()({ mesh: "m", discovery, relayCertificates: [pem("authority.pem")] });
  const [{ method }] = await published;
  expect(method).toBe("PUT");
});

test("what leaves the machine needs a closed mesh", async () => {
  const start = places();
  const refused = { code: "MESH_E_OPEN_MESH" };
  await expect(start({ mesh: "m", discovery: ["mdns"], bind: "0.0.0.0:0" })).rejects.toMatchObject(refused);
  await expect(start({ mesh: "m", discovery: ["dht"] })).rejects.toMatchObject(refused);
  await expect(start({ mesh: "m", discovery: ["pkarr:https://example.org"] })).rejects.toMatchObject(refused);
  await expect(start({ mesh: "m", discovery: ["smoke"] })).rejects.toMatchObject({ code: "MESH_E_BAD_OPTION" });
  const silent = await start({ mesh: "m" });
  expect(Object.keys(silent.stats().sizes)).not.toContain("discoveries");
});
