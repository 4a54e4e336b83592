/**
 * Tests complete nodes that have Rust peers as gossip neighbours. The Rust peers forward gossip, but must not appear in
 * the directory.
 */
import { blake3 } from "hash-wasm";
import { afterEach, expect, test } from "vitest";
import { type HostedNode, Hosts } from "../kit/node-hosts.mjs";
import { eventually, sleep } from "../kit/wait.mjs";
import { broadcastAndWait, hex, startPeer, stopAll, untilAllNeighbors, untilNotNeighbor } from "./peer-process.js";

const hosts = new Hosts();
afterEach(() => Promise.all([stopAll(), hosts.stop()]));

const listed = async (node: HostedNode) => (await node.directory()).map(({ id }) => id).sort();

test("nodes with only Rust peers as seeds find each other, and the directory contains only nodes", async () => {
  const mesh = `interop-${process.pid}`;
  const topic = await blake3(mesh);
  const first = await startPeer("rust", { topic });
  const second = await startPeer("rust", { topic, bootstrap: [first] });
  const rust = [first, second];
  await untilAllNeighbors(...rust);
  const nodes = await Promise.all(rust.map(({ seed }) => hosts.node({ mesh, seeds: [seed] })));
  const ids = nodes.map(({ id }) => id).sort();
  for (const node of nodes) {
    await eventually("both nodes are listed", async () => (await listed(node)).join() === ids.join());
    expect((await node.neighbors()).some((id) => rust.some((peer) => peer.id === id))).toBe(true);
  }
  // The nodes' records pass through the Rust peers, which forward them without reading them.
  expect(first.received.length).toBeGreaterThan(0);

  // A peer that runs the Rust gossip implementation answers no liveness probes and sends nothing while idle. The
  // meshwork nodes must keep it as a neighbour anyway.
  const sides = rust.map((peer) => ({ peer, since: peer.events.length }));
  await sleep(12_000);
  for (const { peer, since } of sides) {
    const lost = peer.events.slice(since).filter((event) => event.event === "neighbor-down");
    expect(lost, "neighbours lost while nothing happened").toEqual([]);
  }
  await broadcastAndWait(second, hex("not a record"), rust);
  for (const node of nodes) expect(await listed(node)).toEqual(ids);

  const [stays, leaves] = nodes as [HostedNode, HostedNode];
  await leaves.close();
  await Promise.all(rust.map((peer) => untilNotNeighbor(peer, leaves)));
  await eventually("the other is gone", async () => (await listed(stays)).join() === stays.id);
});
