/**
 * Tests that our implementation tolerates the known bugs of iroh-gossip 0.101. A Rust peer:
 * - never closes idle connections
 * - does not answer a Join for a gossip swarm to which it does not belong
 * - never repeats its own Join
 * - keeps sending to peers that have left
 * - stops sending after a message that was too large
 */
import { afterEach, expect, test } from "vitest";
import {
  broadcastAndWait,
  hex,
  newTopic,
  type PeerProcess,
  startPeer,
  stopAll,
  untilAllNeighbors,
  untilNeighbor,
  untilNotNeighbor,
} from "./peer-process.js";

afterEach(stopAll);

async function connectionsWith(peer: PeerProcess, other: PeerProcess): Promise<number> {
  return (await peer.report()).peers.find(({ id }) => id === other.id)?.connections ?? 0;
}

test("after a Rust peer has left, we close its idle connection, and open a new one when it returns", async () => {
  const topic = newTopic();
  const theirs = await startPeer("rust", { topic });
  const ours = await startPeer("ts", { topic, bootstrap: [theirs], idleMs: 2_000 });
  await untilNeighbor(ours, theirs);
  const since = ours.events.length;
  theirs.command("leave");
  await untilNotNeighbor(ours, theirs);
  const isIt = ({ event, peer }: { event: string; peer?: string }) =>
    event === "connection-closed" && peer === theirs.id;
  await ours.waitFor("the connection's end", isIt, since);
  const report = await ours.report();
  expect(report.closed.idle).toBe(1);
  expect(report.sizes).toMatchObject({ connections: 0, peers: 0, gossipStreamsIn: 0, gossipStreamsOut: 0 });
  theirs.command("subscribe");
  ours.command(`join ${theirs.seed}`);
  await untilAllNeighbors(ours, theirs);
});

test("connections of a restarted Rust peer do not accumulate", async () => {
  const topic = newTopic();
  const secret = newTopic();
  const ours = await startPeer("ts", { topic, idleMs: 2_000 });
  // The loop kills the Rust peer again and again, so the peer cannot close its connection. Each time, a new Rust peer
  // with the same identity dials our peer.
  let theirs = await startPeer("rust", { topic, secret, bootstrap: [ours] });
  await untilNeighbor(ours, theirs);
  for (let life = 0; life < 5; life++) {
    await theirs.kill();
    theirs = await startPeer("rust", { topic, secret, bootstrap: [ours] });
    await untilNeighbor(theirs, ours);
    expect(await connectionsWith(ours, theirs)).toBeLessThanOrEqual(4);
  }
  await broadcastAndWait(theirs, hex("sixth life"), [ours]);
  await broadcastAndWait(ours, hex("we hear you"), [theirs]);
});

test("we repeat an unanswered Join until the Rust peer has the topic", async () => {
  const topic = newTopic();
  const theirs = await startPeer("rust", { topic });
  theirs.command("leave");
  await theirs.waitFor("the topic left", ({ event }) => event === "left");
  const ours = await startPeer("ts", { topic, bootstrap: [theirs], joinRetryMs: 300 });
  await expect.poll(async () => connectionsWith(ours, theirs)).toBe(1);
  expect(ours.neighbors.size).toBe(0);
  theirs.command("subscribe");
  await untilAllNeighbors(ours, theirs);
});

test("a Rust peer whose only Join was lost enters the swarm once the missing peer dials it", async () => {
  const topic = newTopic();
  const secret = newTopic();
  const early = await startPeer("ts", { topic, secret });
  await early.kill();
  const theirs = await startPeer("rust", { topic, bootstrap: [early] });
  const ours = await startPeer("ts", { topic, secret, bootstrap: [theirs] });
  await untilAllNeighbors(ours, theirs);
});

test("after we have left a topic, we drop what Rust peers still send, and keep no state for the topic", async () => {
  const topic = newTopic();
  const theirs = await startPeer("rust", { topic });
  const further = await startPeer("rust", { topic, bootstrap: [theirs], shuffleMs: 500 });
  const ours = await startPeer("ts", { topic, bootstrap: [theirs], idleMs: 2_000, shuffleMs: 500 });
  await Promise.all([untilNeighbor(ours, theirs), untilNeighbor(further, theirs)]);
  ours.command("leave");
  await untilNotNeighbor(theirs, ours);
  // Our peer has left, but is still in the Rust peers' passive views (their lists of spare peers). When a Rust peer
  // loses a neighbour, it asks our peer to become the replacement, and gets no answer.
  further.command("leave");
  await untilNotNeighbor(theirs, further);
  theirs.command(`broadcast ${hex("to nobody")}`);
  await expect.poll(async () => (await ours.report()).sizes.connections, { timeout: 15_000 }).toBe(0);
  const report = await ours.report();
  expect(report.violations).toEqual([]);
  expect(ours.received).toEqual([]);
  expect(report.sizes).toMatchObject({ topics: 0, peerTopics: 0, holds: 0 });
});

test("we refuse to send an oversized broadcast, and one from a Rust peer harms only that peer", async () => {
  const topic = newTopic();
  const rust = await startPeer("rust", { topic });
  const other = await startPeer("rust", { topic, bootstrap: [rust] });
  await untilNeighbor(other, rust);
  // Each peer joins through all earlier peers, so that all become neighbours. With a single seed, gossip would choose
  // the further neighbours at random.
  const ours = await startPeer("ts", { topic, bootstrap: [rust, other] });
  const more = await startPeer("ts", { topic, bootstrap: [rust, other, ours] });
  await untilAllNeighbors(rust, other, ours, more);

  ours.command(`broadcast ${"00".repeat(4_057)}`);
  const refused = await ours.waitFor("the refusal", ({ event }) => event === "error");
  expect(refused.message).toContain("4056");
  // A broadcast of 4,090 bytes exceeds the Rust peer's own frame limit. The error ends that peer's send loops, so it
  // sends nothing more to anybody.
  rust.command(`broadcast ${"11".repeat(4_090)}`);
  rust.command(`broadcast ${hex("unheard, perhaps")}`);
  for (const peer of [other, ours, more])
    await broadcastAndWait(peer, hex(`after it, ${peer.name}`), [other, ours, more]);
  for (const peer of [ours, more]) {
    expect((await peer.report()).violations).toEqual([]);
    expect(peer.received.every(({ content }) => content.length <= 2 * 4_056)).toBe(true);
  }
});
