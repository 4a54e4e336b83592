/**
 * Tests a gossip swarm of Rust and TypeScript peers. Peers of each implementation join through the other
 * implementation, broadcast, and maintain the broadcast tree and their lists of peers.
 */
import { randomBytes } from "node:crypto";
import { afterEach, expect, test } from "vitest";
import {
  broadcastAndWait,
  hex,
  newTopic,
  type PeerProcess,
  type PeerReport,
  startPeer,
  stopAll,
  untilAllNeighbors,
  untilNeighbor,
  untilReceived,
} from "./peer-process.js";

const SHUFFLE_MS = 1_000;

afterEach(stopAll);

test("a TypeScript peer joins a Rust swarm through one of its members", async () => {
  const topic = newTopic();
  const first = await startPeer("rust", { topic });
  const second = await startPeer("rust", { topic, bootstrap: [first] });
  await untilAllNeighbors(first, second);
  const ours = await startPeer("ts", { topic, bootstrap: [first] });
  // The second Rust peer learns about the TypeScript peer only when the first peer passes on the join request
  // (ForwardJoin). The second peer then dials the addresses in that message.
  await untilAllNeighbors(first, second, ours);
  await broadcastAndWait(ours, hex("from TypeScript"), [first, second]);
  await broadcastAndWait(second, hex("from Rust"), [first, ours]);
  const report = await ours.report();
  expect(report.peers.every(({ alpn }) => alpn === "/iroh-gossip/1")).toBe(true);
  expect(report.violations).toEqual([]);
});

test("a Rust peer joins a TypeScript swarm through one of its members", async () => {
  const topic = newTopic();
  const first = await startPeer("ts", { topic });
  const second = await startPeer("ts", { topic, bootstrap: [first] });
  await untilAllNeighbors(first, second);
  const theirs = await startPeer("rust", { topic, bootstrap: [first] });
  await untilAllNeighbors(first, second, theirs);
  await broadcastAndWait(theirs, hex("from Rust"), [first, second]);
  await broadcastAndWait(second, hex("from TypeScript"), [first, theirs]);
  for (const peer of [first, second]) {
    const { peers, violations } = await peer.report();
    expect(violations).toEqual([]);
    for (const { id, alpn } of peers) expect(alpn).toBe(id === theirs.id ? "/iroh-gossip/1" : "/meshwork/1");
  }
});

/**
 * Starts six peers, each of which joins through the previous peer. Rust and TypeScript peers alternate, so every join
 * involves both implementations.
 */
async function mixedSwarm(topic: string): Promise<PeerProcess[]> {
  const peers: PeerProcess[] = [];
  for (const kind of ["rust", "ts", "rust", "ts", "rust", "ts"] as const) {
    const bootstrap = peers.slice(-1);
    const peer = await startPeer(kind, { topic, bootstrap, shuffleMs: SHUFFLE_MS });
    peers.push(peer);
    for (const other of bootstrap) await untilNeighbor(peer, other);
  }
  return peers;
}

/** Makes all peers broadcast at the same time. Resolves when every peer has received every broadcast. */
const wave = (peers: readonly PeerProcess[], contentOf: (index: number) => string) =>
  Promise.all(peers.map((peer, index) => broadcastAndWait(peer, contentOf(index), peers)));

function sum(reports: readonly PeerReport[], direction: "sent" | "received"): Record<string, number> {
  const total: Record<string, number> = {};
  for (const { foreign } of reports) {
    for (const [kind, count] of Object.entries(foreign[direction])) total[kind] = (total[kind] ?? 0) + count;
  }
  return total;
}

test("among 3 + 3 peers, every broadcast arrives once and unchanged, and both implementations maintain tree and views", async () => {
  const peers = await mixedSwarm(newTopic());
  const rounds = 50;
  const contents: string[] = [];
  for (let round = 0; round < rounds; round++) {
    await wave(peers, (index) => {
      // 4,056 bytes is the largest gossip payload that every peer can forward.
      const bytes = round === 0 && index < 2 ? 4_056 : [20, 100, 1_000, 4_000][round % 4]!;
      contents.push(randomBytes(bytes).toString("hex"));
      return contents.at(-1)!;
    });
  }
  for (const peer of peers) {
    const heard = peer.received.map((event) => event.content as string);
    expect(heard).toHaveLength(rounds * (peers.length - 1));
    expect(new Set(heard).size).toBe(heard.length);
    expect(heard.every((content) => contents.includes(content))).toBe(true);
  }

  // Wait until the two implementations have exchanged every kind of gossip message in both directions. That includes
  // shuffles (exchanges of peer lists), which happen once a second here.
  const ours = peers.filter(({ kind }) => kind === "ts");
  const wanted = ["prune", "graft", "ihave", "shuffle", "shuffle-reply", "forward-join", "neighbor", "gossip"];
  let sent: Record<string, number> = {};
  let received: Record<string, number> = {};
  const missing = () => wanted.filter((kind) => !(sent[kind] && received[kind]));
  // A peer requests a message (Graft) only if it hears of the message (IHave) before the message itself arrives.
  // Without packet loss that is rare, so it may take many rounds of broadcasts until a Graft is sent.
  for (let look = 0; look < 400; look++) {
    const reports = await Promise.all(ours.map((peer) => peer.report()));
    for (const { violations, droppedFrames } of reports) {
      expect(violations).toEqual([]);
      expect(droppedFrames).toBe(0);
    }
    sent = sum(reports, "sent");
    received = sum(reports, "received");
    if (missing().length === 0) break;
    // Some kinds of gossip message have not been exchanged yet. Let every peer broadcast once more, because only
    // broadcasts trigger the kinds Prune and Graft.
    await wave(peers, () => randomBytes(look % 2 === 0 ? 40 : 4_000).toString("hex"));
    if (look % 10 > 0) continue;
    await new Promise((resolve) => setTimeout(resolve, SHUFFLE_MS / 4));
  }
  console.log(`between TypeScript and Rust: sent ${JSON.stringify(sent)}, received ${JSON.stringify(received)}`);
  expect(missing()).toEqual([]);

  // Each connection uses the ALPN that belongs to the peer's implementation.
  for (const peer of ours) {
    for (const { id, alpn } of (await peer.report()).peers) {
      const kind = peers.find((other) => other.id === id)?.kind;
      expect(alpn).toBe(kind === "rust" ? "/iroh-gossip/1" : "/meshwork/1");
    }
  }
});

test("broadcasts to neighbours reach neighbours of the other implementation", async () => {
  const topic = newTopic();
  const theirs = await startPeer("rust", { topic });
  const ours = await startPeer("ts", { topic, bootstrap: [theirs] });
  await untilAllNeighbors(ours, theirs);
  ours.command(`broadcast-neighbors ${hex("a")}`);
  theirs.command(`broadcast-neighbors ${hex("b")}`);
  expect(await untilReceived(theirs, hex("a"))).toMatchObject({ scope: "neighbors", from: ours.id });
  expect(await untilReceived(ours, hex("b"))).toMatchObject({ scope: "neighbors", from: theirs.id });
});
