/**
 * Tests that a node's relay speaks iroh's protocol: a Rust peer without UDP sockets exchanges data with a node through
 * it.
 */
import { blake3 } from "hash-wasm";
import { afterEach, expect, test } from "vitest";
import { Hosts } from "../kit/node-hosts.mjs";
import { eventually } from "../kit/wait.mjs";
import { broadcastAndWait, hex, startPeer, stopAll, untilNeighbor } from "./peer-process.js";

const hosts = new Hosts();
afterEach(() => Promise.all([stopAll(), hosts.stop()]));

test("a Rust peer and a node are neighbours through our relay, and broadcasts pass in both directions", async () => {
  const mesh = `interop-relay-${process.pid}`;
  const topic = await blake3(mesh);
  const env = { MESH_ALLOW_OPEN: "1" };
  const node = await hosts.node({ mesh, relay: "127.0.0.1:0" }, env);
  const [, relay] = await eventually("the seed names the relay", async () =>
    /\+(http.*)$/.exec(await node.call("seed")),
  );
  const first = await startPeer("rust", { topic, relay, bootstrap: [{ seed: `${node.id}+${relay}` }] });
  await untilNeighbor(first, node);
  expect(await node.neighbors()).toContain(first.id);
  // Check that the first peer can both send and receive through the relay. The node must forward that peer's broadcast,
  // and that peer must receive the record of a newly joined node.
  const second = await startPeer("rust", { topic, relay, bootstrap: [{ seed: `${node.id}+${relay}` }] });
  await untilNeighbor(second, node);
  await broadcastAndWait(first, hex("by relay"), [first, second]);
  const received = first.received.length;
  await hosts.node({ mesh, seeds: [node.seed] }, env);
  await first.waitFor("the record of the new node", ({ event }) => event === "received", received);
});
