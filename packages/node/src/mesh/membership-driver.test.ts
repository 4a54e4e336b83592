import type { Directory } from "@meshwork/protocol";
import type { PeerInfo, Transport } from "@meshwork/transport";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import type { CharterKeeper } from "../admission/charter-keeper.js";
import type { MeshAdmissions } from "../admission/mesh-admissions.js";
import type { Swarm } from "../config/meshes.js";
import type { NodeReports } from "../telemetry/node-reports.js";
import { declareDead, idOf, signedRecord } from "../testing/directory.js";
import type { GossipDriver } from "./gossip-driver.js";
import { MembershipDriver } from "./membership-driver.js";
import type { SeedAddresses } from "./seed-addresses.js";

const SEED = { id: idOf(3), address: "127.0.0.1:4711" };
const topic = (mesh: string, role: Swarm["role"]): Swarm => ({
  mesh,
  role,
  topic: mesh.padEnd(64, "0"),
  topicBytes: new Uint8Array(32),
});
const swarms = [topic("mesh1", "member"), topic("mesh2", "observer")];

beforeEach(() => vi.useFakeTimers());
afterEach(() => vi.useRealTimers());

/**
 * Simulates a node that is a member of one mesh and observes another. The node's seed was unreachable and now answers.
 * The node dials the seed for both meshes, but the seed is a member only of `mesh`.
 */
async function healed(mesh: string, prepare: (directory: Directory) => void = () => {}) {
  const peer = { id: SEED.id, hello: { mesh, topics: [topic(mesh, "member").topic] } } as unknown as PeerInfo;
  const transport = {
    handleStreams: () => {},
    learnAddresses: () => {},
    forgetAddresses: () => {},
    knownPeers: () => [],
    connect: async () => peer,
    peer: () => peer,
    openBi: () => Promise.reject(new Error("no streams")),
    isConnected: () => false,
    mayUse: () => true,
    lastHeardMs: () => undefined,
  };
  const handle = vi.fn<GossipDriver["handle"]>();
  const mismatch = vi.fn<NodeReports["contactMismatch"]>();
  const driver = new MembershipDriver({
    swarms,
    membershipOf: (of) => ({
      mesh: of.mesh,
      self: idOf(0),
      role: "observer",
      hash: () => new Uint8Array(32),
      lastHeardMs: () => undefined,
      toldEveryMs: 1_000,
      verify: () => true,
      random: () => 0.5,
    }),
    transport: transport as unknown as Transport,
    addresses: { connect: transport.connect } as unknown as SeedAddresses,
    admissions: {
      of: () => undefined,
      rulesVersionOf: () => undefined,
      links: { of: () => undefined },
    } as unknown as MeshAdmissions,
    charters: () => ({}) as unknown as CharterKeeper,
    gossip: () => ({ handle, neighbors: () => [] }) as unknown as GossipDriver,
    reports: () => ({ contactMismatch: mismatch, synced: () => {} }) as unknown as NodeReports,
    onChange: () => {},
    events: { rtt: () => {}, duplicate: () => {} },
  });
  prepare(driver.directories().get("mesh1") as Directory);
  for (const of of swarms) driver.remember(of, SEED);
  await vi.advanceTimersByTimeAsync(20_000);
  driver.stop();
  return {
    joined: handle.mock.calls.filter(([, { kind }]) => kind === "join").map(([of]) => of.mesh),
    mismatched: mismatch.mock.calls.map(([of]) => of.mesh),
  };
}

test("a seed that was given up and is of an observed mesh joins that, and is no stranger to the own", async () => {
  const { joined, mismatched } = await healed("mesh2");
  expect([...new Set(joined)]).toEqual(["mesh2"]);
  expect(mismatched).toEqual([]);
});

test("one of a mesh that this node has no part in is said to be", async () => {
  expect(await healed("mesh9")).toEqual({ joined: [], mismatched: ["mesh1", "mesh2"] });
});

test("so is a lost member that is of the observed mesh now", async () => {
  const { mismatched } = await healed("mesh2", (directory) => {
    for (const member of [3, 4, 5]) directory.apply(signedRecord(member), {}, 0);
    declareDead(directory, 3, [4, 5], 0);
  });
  expect(mismatched).toEqual(["mesh1"]);
});
