/**
 * Tests that one peer cannot use up a node's streams for probing suspected members and for syncing directories. Other
 * peers must still be able to open such streams.
 */
import { describe, expect, test } from "vitest";
import { Directory } from "../membership/directory.js";
import type { MembershipEvent } from "../membership/membership-events.js";
import { testHash, testId } from "../membership/testing/records.js";
import { encodeSyncFrame } from "../wire/sync.js";
import type { MeshPeerOptions, PeerPort } from "./peer-port.js";
import { ProbeLanes } from "./probe-lanes.js";
import { SyncLanes } from "./sync-lanes.js";

const [SELF, ACCUSED] = [testId(0), testId(1)];

/** Returns a fake `PeerPort`. `ended` lists the peers whose streams this node has ended. */
function port() {
  const ended: string[] = [];
  const refusing = (peer: string) => void ended.push(peer);
  const stub: Partial<PeerPort> = {
    now: () => 0,
    timer: () => ({ cancel: () => {} }),
    answer: (peer, _, { kind }) => void (kind === "sync-end" && refusing(peer)),
    endLane: refusing,
  };
  return { ended, port: stub as PeerPort };
}

const countOf = (peers: readonly string[], peer: string) => peers.filter((other) => other === peer).length;

describe("One peer cannot use up the places for", () => {
  test("questions about suspects", () => {
    const { ended, port: given } = port();
    const asked: string[] = [];
    const lanes = new ProbeLanes(given, (event: MembershipEvent) => event.kind === "asked" && asked.push(event.from));
    const accusation = { mesh: "mesh1", accused: ACCUSED, generation: 1, sequence: 1 };
    const ask = (from: string, lane: number) =>
      lanes.onFrame(from, lane, { kind: "indirect-request", accusation, budgetMs: 1_000 });
    for (let lane = 0; lane < 100; lane++) ask("greedy", lane);
    expect([countOf(asked, "greedy"), countOf(ended, "greedy")]).toEqual([64, 36]);
    for (let lane = 0; lane < 40; lane++) ask("other", lane);
    // The node serves at most 64 probe requests at once, and each of the two peers gets half of these slots.
    expect([countOf(asked, "other"), countOf(ended, "other")]).toEqual([32, 8]);
    expect(lanes.sizes().probeStreamsUnanswered).toBe(64);
  });

  test("syncs", () => {
    const { ended, port: given } = port();
    const options: Partial<MeshPeerOptions> = { port: given, report: () => {}, linkSerials: () => undefined };
    const directory = new Directory({ mesh: "mesh1", self: SELF, hash: testHash });
    const lanes = new SyncLanes(options as MeshPeerOptions, directory, () => []);
    const root = encodeSyncFrame({ kind: "root", mesh: "mesh1", live: 1, digest: new Uint8Array(8).fill(1) });
    for (let lane = 0; lane < 100; lane++) lanes.onFrame("greedy", lane, root, true);
    expect(lanes.sizes()).toEqual({ syncSessions: 32, syncRefused: 68 });
    ended.length = 0;
    lanes.onFrame("other", 1, root, true);
    expect([ended, lanes.sizes().syncSessions]).toEqual([["greedy"], 32]);
  });
});
