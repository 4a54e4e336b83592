/**
 * Tests that the Rust and the TypeScript implementation each notice when a peer of the other implementation leaves,
 * stops or is killed.
 */
import { afterEach, test } from "vitest";
import {
  broadcastAndWait,
  hex,
  newTopic,
  type PeerProcess,
  startPeer,
  stopAll,
  untilAllNeighbors,
  untilNotNeighbor,
} from "./peer-process.js";

/**
 * The time within which a peer must notice that another peer has left. It is below QUIC's idle timeout of 30 s, so the
 * test passes only if the departure was announced.
 */
const NOTIFIED_MS = 25_000;

afterEach(stopAll);

async function pair(bootstrapped: "rust" | "ts"): Promise<{ rust: PeerProcess; ts: PeerProcess }> {
  const topic = newTopic();
  const first = await startPeer(bootstrapped === "rust" ? "ts" : "rust", { topic });
  const second = await startPeer(bootstrapped, { topic, bootstrap: [first] });
  await untilAllNeighbors(first, second);
  return bootstrapped === "rust" ? { rust: second, ts: first } : { rust: first, ts: second };
}

test.each(["rust", "ts"] as const)(
  "the other implementation notices immediately when a peer leaves the topic (%s joined)",
  async (kind) => {
    const { rust, ts } = await pair(kind);
    rust.command("leave");
    await untilNotNeighbor(ts, rust, NOTIFIED_MS);
    // The Rust peer has left only the gossip topic. Its process still runs and is still connected to the TypeScript
    // peer, so it can rejoin through that peer.
    rust.command("subscribe");
    await rust.waitFor("the topic", ({ event }) => event === "left");
    rust.command(`join ${ts.seed}`);
    await untilAllNeighbors(ts, rust);
    ts.command("leave");
    await untilNotNeighbor(rust, ts, NOTIFIED_MS);
  },
);

test("the other implementation notices immediately when a peer shuts down", async () => {
  const one = await pair("ts");
  const other = await pair("rust");
  await Promise.all([one.rust.quit(), other.ts.quit()]);
  await Promise.all([
    untilNotNeighbor(one.ts, one.rust, NOTIFIED_MS),
    untilNotNeighbor(other.rust, other.ts, NOTIFIED_MS),
  ]);
});

test("both implementations notice a killed peer after QUIC's timeout, and the surviving swarm still works", async () => {
  const topic = newTopic();
  const rust = [await startPeer("rust", { topic })];
  rust.push(await startPeer("rust", { topic, bootstrap: rust }));
  // Each peer joins through all earlier peers, so that all become neighbours. With a single seed, gossip would choose
  // the further neighbours at random.
  const ts = [await startPeer("ts", { topic, bootstrap: rust })];
  ts.push(await startPeer("ts", { topic, bootstrap: [...rust, ...ts] }));
  await untilAllNeighbors(...rust, ...ts);
  const survivors = [rust[0]!, ts[0]!];
  const killed = [rust[1]!, ts[1]!];
  await Promise.all(killed.map((peer) => peer.kill()));
  await Promise.all(survivors.flatMap((peer) => killed.map((other) => untilNotNeighbor(peer, other))));
  for (const peer of survivors) await broadcastAndWait(peer, hex(`${peer.kind} is still here`), survivors);
});
