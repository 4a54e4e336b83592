import { describe, expect, test } from "vitest";
import { testHash } from "../membership/testing/records.js";
import { idOf as peer } from "../testing/ids.js";
import { Random } from "../testing/random.js";
import type { TopicMessage } from "../wire/gossip-codec.js";
import type { GossipInput, RoutedOutput } from "./events.js";
import { GossipRouter } from "./router.js";

const ME = peer(0xffff);
const A = "aa".repeat(32);
const B = "bb".repeat(32);

function makeRouter() {
  const router = new GossipRouter({ self: ME, random: new Random(1).next, hash: testHash });
  const feed = (topic: string, input: GossipInput) => router.handle(topic, input, 0);
  const from = (topic: string, sender: number, message: TopicMessage) =>
    feed(topic, { kind: "message", from: peer(sender), message });
  return { router, feed, from };
}

const kinds = (outputs: readonly RoutedOutput[]) => outputs.map(({ output }) => output.kind);
const NEIGHBOR: TopicMessage = { kind: "neighbor", priority: "high", data: undefined };
const JOIN: GossipInput = { kind: "join", peers: [] };
const EMPTY_REPLY: TopicMessage = { kind: "shuffle-reply", nodes: [] };

test("unknown topics are ignored without a reply, and a join creates the topic even without peers", () => {
  const { router, feed, from } = makeRouter();
  expect(from(A, 1, { kind: "join", data: undefined })).toEqual([]);
  expect(feed(A, { kind: "timer", timer: { kind: "shuffle" } })).toEqual([]);
  expect(feed(A, { kind: "broadcast", content: Uint8Array.of(1), scope: "swarm" })).toEqual([]);
  expect(router.sizes()).toMatchObject({ topics: 0, peerTopics: 0 });
  feed(A, JOIN);
  expect([router.sizes().topics, router.activeView(A)]).toEqual([1, []]);
  from(A, 1, { kind: "join", data: undefined });
  expect(router.activeView(A)).toEqual([peer(1)]);
});

test("HyParView's neighbours are Plumtree's peers", () => {
  const { router, feed, from } = makeRouter();
  feed(A, JOIN);
  from(A, 1, NEIGHBOR);
  from(A, 2, NEIGHBOR);
  expect(router.eagerPeers(A)).toEqual([peer(1), peer(2)]);
  from(A, 1, { kind: "prune" });
  expect([router.eagerPeers(A), router.lazyPeers(A)]).toEqual([[peer(2)], [peer(1)]]);
  router.peerLost(peer(1), 0);
  from(A, 2, { kind: "disconnect", alive: true });
  expect([router.eagerPeers(A), router.lazyPeers(A), router.activeView(A)]).toEqual([[], [], []]);
});

describe("closing a connection", () => {
  test("keeps the connection while another topic has the peer as a neighbour", () => {
    const { feed, from } = makeRouter();
    feed(A, JOIN);
    feed(B, JOIN);
    from(A, 1, NEIGHBOR);
    from(B, 1, NEIGHBOR);
    expect(kinds(from(A, 1, { kind: "disconnect", alive: true }))).not.toContain("disconnect-peer");
    expect(kinds(from(B, 1, { kind: "disconnect", alive: true }))).toContain("disconnect-peer");
  });

  test("keeps the connection while another topic has received messages from the peer", () => {
    const { feed, from } = makeRouter();
    feed(A, JOIN);
    feed(B, JOIN);
    from(B, 1, { kind: "prune" }); // Plumtree's messages do not end the connection
    expect(kinds(from(A, 1, EMPTY_REPLY))).not.toContain("disconnect-peer");
    expect(kinds(from(B, 1, EMPTY_REPLY))).toContain("disconnect-peer");
  });

  test("keeps the connection while another topic awaits the peer's answer", () => {
    const { feed, from } = makeRouter();
    feed(A, JOIN);
    feed(B, JOIN);
    // In swarm B, peer 2 forwards a Join of peer 1. The node therefore asks peer 1 to become its neighbour, although
    // peer 1 has not sent it anything in that swarm yet.
    expect(from(B, 2, { kind: "forward-join", peer: { id: peer(1), data: undefined }, ttl: 0 })).toContainEqual({
      topic: B,
      output: { kind: "send", to: peer(1), message: NEIGHBOR },
    });
    expect(kinds(from(A, 1, EMPTY_REPLY))).not.toContain("disconnect-peer");
    expect(kinds(from(A, 3, EMPTY_REPLY))).toContain("disconnect-peer");
  });

  test("asks for the close only once, even if several rules do", () => {
    const { feed, from } = makeRouter();
    feed(A, { ...JOIN, options: { activeViewCapacity: 1 } });
    from(A, 1, NEIGHBOR);
    const refused = from(A, 2, { kind: "neighbor", priority: "low", data: undefined });
    expect(kinds(refused)).toEqual(["send", "send", "disconnect-peer"]);
  });

  test("the end of a connection that the router closed is no loss, but a later end is", () => {
    const { router, feed, from } = makeRouter();
    feed(A, { ...JOIN, options: { activeViewCapacity: 1 } });
    from(A, 1, NEIGHBOR);
    from(A, 1, { kind: "shuffle-reply", nodes: [{ id: peer(2), data: undefined }] });
    from(A, 2, EMPTY_REPLY); // peer 2 is not a neighbour, so it is disconnected
    router.peerLost(peer(2), 0);
    expect(router.passiveView(A)).toEqual([peer(2)]);
    router.peerLost(peer(2), 0); // e.g. a failed dial
    expect(router.passiveView(A)).toEqual([]);
  });

  test("an idle close forgets the connection but keeps the peer in its view", () => {
    const { router, feed, from } = makeRouter();
    feed(A, { ...JOIN, options: { activeViewCapacity: 1 } });
    from(A, 1, NEIGHBOR);
    from(A, 1, { kind: "shuffle-reply", nodes: [{ id: peer(2), data: undefined }] });
    from(A, 2, { kind: "prune" });
    from(A, 3, EMPTY_REPLY);
    expect(router.sizes()).toMatchObject({ peerTopics: 2, closing: 1 });
    for (const idle of [2, 3]) router.peerIdle(peer(idle));
    expect(router.sizes()).toMatchObject({ peerTopics: 1, closing: 0 });
    expect(router.passiveView(A)).toContain(peer(2));
  });

  test("sending after a close opens a new connection, and its end counts as a loss", () => {
    const { router, feed, from } = makeRouter();
    feed(A, JOIN);
    from(A, 1, { kind: "shuffle-reply", nodes: [{ id: peer(2), data: undefined }] }); // swarm A asks peer 2
    from(A, 2, EMPTY_REPLY); // peer 2 is still not a neighbour, so it is disconnected
    from(A, 3, { kind: "shuffle", origin: peer(2), nodes: [], ttl: 0 }); // the router sends a ShuffleReply to peer 2
    router.peerLost(peer(2), 0);
    expect(router.passiveView(A)).toEqual([]);
  });
});

test("quit disconnects neighbours and other peers and drops the state, and a later join starts afresh", () => {
  const { router, feed, from } = makeRouter();
  feed(A, JOIN);
  from(A, 1, NEIGHBOR);
  from(A, 2, { kind: "disconnect", alive: true }); // peer 2 is not a neighbour
  const outputs = feed(A, { kind: "quit" });
  expect(outputs.filter(({ output }) => output.kind === "disconnect-peer").map(({ output }) => output)).toEqual([
    { kind: "disconnect-peer", peer: peer(1) },
    { kind: "disconnect-peer", peer: peer(2) },
  ]);
  expect(router.sizes()).toEqual({ topics: 0, peerTopics: 0, closing: 2 });
  feed(A, { kind: "join", peers: [peer(3)] });
  expect(router.activeView(A)).toEqual([]);
  expect(router.handle(A, { kind: "timer", timer: { kind: "shuffle" } }, 10_000)).toEqual([]); // the timer belongs to the dropped state
});

test("the own id is ignored as contact, sender, joiner and origin", () => {
  const { router, feed, from } = makeRouter();
  expect(kinds(feed(A, { kind: "join", peers: [ME] }))).toEqual([]);
  expect(feed(A, { kind: "contacts", peers: [ME] })).toEqual([]);
  expect(feed(A, { kind: "message", from: ME, message: NEIGHBOR })).toEqual([]);
  from(A, 1, NEIGHBOR);
  const joiner = from(A, 1, { kind: "forward-join", peer: { id: ME, data: undefined }, ttl: 0 });
  expect(kinds(joiner)).toEqual([]);
  expect(from(A, 1, { kind: "shuffle", origin: ME, nodes: [{ id: ME, data: undefined }], ttl: 0 })).toEqual([]);
  expect([router.activeView(A), router.passiveView(A)]).toEqual([[peer(1)], []]);
});

test("Joins carry the node's own data, also in topics that are joined later", () => {
  const { router, feed } = makeRouter();
  feed(A, JOIN);
  const data = Uint8Array.of(1);
  router.setOwnData(data, 0);
  for (const topic of [A, B]) {
    const [first] = feed(topic, { kind: "join", peers: [peer(1)] });
    expect(first?.output).toEqual({ kind: "send", to: peer(1), message: { kind: "join", data } });
  }
});

test("each topic has its own options: an observer keeps two neighbours", () => {
  const { router, feed, from } = makeRouter();
  feed(A, JOIN);
  feed(B, { ...JOIN, options: { activeViewCapacity: 2 } });
  for (const topic of [A, B]) for (let each = 1; each <= 7; each++) from(topic, each, NEIGHBOR);
  expect([router.activeView(A).length, router.activeView(B).length]).toEqual([5, 2]);
});

test("the number of tracked peers is bounded even if their loss is never reported", () => {
  const { router, feed, from } = makeRouter();
  feed(A, JOIN);
  for (let each = 1; each <= 5_000; each++) from(A, each, { kind: "disconnect", alive: true });
  for (let each = 1; each <= 200; each++) from(A, each, EMPTY_REPLY);
  expect(router.sizes().peerTopics).toBeLessThanOrEqual(4_096);
  expect(router.sizes().closing).toBeLessThanOrEqual(64);
});
