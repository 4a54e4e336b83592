/**
 * Lists the tests of `mesh test` in the order in which they run, with quick tests first. Each test loads its modules
 * only when it runs.
 */
import type { MeshTest } from "./mesh-test.js";

const MINUTE_MS = 60_000;

export const MESH_TESTS: readonly MeshTest[] = [
  {
    name: "framer-round-trip",
    checks: "frames survive a stream that is cut into chunks at any place",
    expectedMs: 500,
    run: async (stage) => (await import("./frames.js")).framerRoundTrip(stage),
  },
  {
    name: "framer-truncation",
    checks: "a stream that ends inside a frame is reported as truncated, by the decoder and on a real connection",
    expectedMs: 500,
    run: async (stage) => (await import("./frames.js")).framerTruncation(stage),
  },
  {
    name: "traced-frame",
    checks:
      "frames carry their trace: the spans that two nodes export show the server's span as a child of the client's",
    expectedMs: 1_500,
    run: async (stage) => (await import("./traced-frame.js")).tracedFrame(stage),
  },
  {
    name: "unknown-tag",
    checks: "a stream with an unknown tag is rejected with a code and counted; its connection keeps working",
    expectedMs: 1_000,
    run: async () => (await import("./streams.js")).unknownTag(),
  },
  {
    name: "bi-stream-echo",
    checks: "an echo between two endpoints returns every byte unchanged, in both directions",
    expectedMs: 1_000,
    run: async (stage) => (await import("./streams.js")).biStreamEcho(stage),
  },
  {
    name: "stream-flood",
    checks:
      "32 workers send requests for 10 s on one connection without an error; an unread stream blocks only its own writer",
    expectedMs: 14_000,
    run: async (stage) => (await import("./flood.js")).streamFlood(stage),
  },
  {
    name: "all-types-present",
    checks: "in two meshes, every node finds and reaches a member of each type by name",
    expectedMs: 8_000,
    run: async (stage) => (await import("./meshes.js")).allTypesPresent(stage),
  },
  {
    name: "half-removed",
    checks:
      "after half of ten nodes are killed, all survivors drop them from their directories and still answer each other",
    expectedMs: 15_000,
    run: async (stage) => (await import("./meshes.js")).halfRemoved(stage),
  },
  {
    name: "swarm-forms",
    checks: "twelve nodes form a single overlay of two-way links, and gossip reaches all of them",
    expectedMs: 6_000,
    run: async (stage) => (await import("./meshes.js")).swarmForms(stage),
  },
  {
    name: "mesh-to-mesh",
    checks: "gateways call the other mesh by name; all other nodes cannot, and no node lists it",
    expectedMs: 14_000,
    run: async (stage) => (await import("./meshes.js")).meshToMesh(stage),
  },
  {
    name: "soak-1m",
    checks: "a minute of faults and traffic on 18 nodes: no lost messages, no false deaths, no leaked resources",
    expectedMs: 4 * MINUTE_MS,
    run: async (stage) => (await import("./meshes.js")).shortSoak({ durationMs: MINUTE_MS, intervalMs: 8_000 }, stage),
  },
  {
    name: "soak-5m",
    checks: "the same as soak-1m, for five minutes",
    expectedMs: 8 * MINUTE_MS,
    run: async (stage) =>
      (await import("./meshes.js")).shortSoak({ durationMs: 5 * MINUTE_MS, intervalMs: 10_000 }, stage),
  },
];
