/**
 * Tests that Rust peers and nodes find each other through mDNS, and through a pkarr (address lookup) server over HTTP
 * and DNS. The server runs in this process. The mDNS test uses two network namespaces as hosts.
 */
import { blake3 } from "hash-wasm";
import { afterEach, expect, test } from "vitest";
import { DOMAIN, type PkarrServer, startPkarrServer } from "../../packages/node/src/testing/pkarr-server.js";
import { cable, ip, namespaceProblem } from "../kit/namespaces.mjs";
import { Hosts } from "../kit/node-hosts.mjs";
import { eventually } from "../kit/wait.mjs";
import { startPeer, stopAll, untilNeighbor } from "./peer-process.js";

const hosts = new Hosts();
let server: PkarrServer | undefined;
afterEach(async () => {
  await Promise.all([stopAll(), hosts.stop()]);
  await server?.close();
  server = undefined;
});

const NOWHERE = "127.0.0.1:9";

test.each(["pkarr", "dns"] as const)("a Rust peer finds a node by its id alone (%s)", async (way) => {
  server = await startPkarrServer();
  const { url, dns, packets } = server;
  const mesh = `interop-${way}-${process.pid}`;
  const node = await hosts.node({ mesh, discovery: [`pkarr:${url}`] });
  await eventually("the node has published its addresses", async () => packets.size === 1);
  const found = way === "pkarr" ? { pkarr: url } : { dns: `${DOMAIN}@${dns}` };
  const peer = await startPeer("rust", { topic: await blake3(mesh), bootstrap: [{ seed: node.id }], ...found });
  await untilNeighbor(peer, node);
  expect(await node.neighbors()).toContain(peer.id);
});

test.each(["pkarr", "dns"] as const)("a node finds a Rust peer whose address it does not know (%s)", async (way) => {
  server = await startPkarrServer();
  const { url, dns, packets } = server;
  const mesh = `interop-${way}-${process.pid}`;
  const peer = await startPeer("rust", { topic: await blake3(mesh), pkarr: url });
  await eventually("the peer has published its addresses", async () => packets.size === 1);
  const discovery = [way === "pkarr" ? `pkarr:${url}` : `dns:${DOMAIN}@${dns}`];
  const node = await hosts.node({ mesh, discovery, seeds: [`${peer.id}@${NOWHERE}`] });
  await untilNeighbor(peer, node);
});

test("a Rust peer and a node on one network find each other by mDNS", async ({ skip }) => {
  const problem = namespaceProblem();
  if (problem !== undefined) skip(problem);
  const line = cable("mwd", "10.96.0");
  try {
    const [first, second] = line.names;
    // iroh sends mDNS only on the interface of the default route.
    for (const [end, name] of line.names.entries()) ip("-n", name, "route", "add", "default", "dev", `mwd${end}`);
    const mesh = `interop-mdns-${process.pid}`;
    const topic = await blake3(mesh);
    const host = await hosts.spawn({ MESH_ALLOW_OPEN: "1" }, first);
    const node = await host.start({ mesh, bind: "0.0.0.0:0", discovery: ["mdns"] });
    const peer = await startPeer("rust", { topic, bootstrap: [{ seed: node.id }], mdns: "yes" }, second);
    await untilNeighbor(peer, node);
    const other = await host.start({ mesh, bind: "0.0.0.0:0", discovery: ["mdns"], seeds: [`${peer.id}@${NOWHERE}`] });
    await untilNeighbor(peer, other);
  } finally {
    await Promise.all([stopAll(), hosts.stop()]);
    line.remove();
  }
});
