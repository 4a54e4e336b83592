import type { Seed } from "@meshwork/protocol";
import type { PeerInfo } from "@meshwork/transport";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import type { Swarm } from "../config/meshes.js";
import { SEED_MAX_ATTEMPTS, SeedDialer, type SeedDialerOptions, seedDelayMs } from "./seeds.js";

const SEED: Seed = { id: "ab".repeat(32), address: "127.0.0.1:4711" };
const topic = (mesh: string, role: Swarm["role"]): Swarm => ({
  mesh,
  role,
  topic: mesh.padEnd(64, "0"),
  topicBytes: new Uint8Array(32),
});
const peerOf = (mesh: string) =>
  ({ id: SEED.id, hello: { mesh, topics: [topic(mesh, "member").topic] } }) as unknown as PeerInfo;

beforeEach(() => vi.useFakeTimers());
afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

function dial(connect: () => Promise<PeerInfo>, isRevoked = () => false) {
  const reports = { seedFound: vi.fn(), seedRetry: vi.fn(), seedGivenUp: vi.fn(), seedMismatch: vi.fn() };
  const membership = { remember: vi.fn() };
  const gossip = { handle: vi.fn() };
  const addresses = { add: vi.fn(), connect: vi.fn(connect) };
  const swarms = [topic("mesh1", "member"), topic("mesh2", "observer")];
  vi.spyOn(Math, "random").mockReturnValue(0.5);
  const dialer = new SeedDialer({
    self: "00".repeat(32),
    addresses,
    swarms,
    isRevoked,
    reports,
    membership,
    gossip,
  } as unknown as SeedDialerOptions);
  dialer.start([SEED]);
  return { dialer, reports, membership, gossip, addresses };
}

test("the delays are 1, 2, 4, 8, 16 and then 30 s", () => {
  expect([1, 2, 3, 4, 5, 6, 9].map((attempt) => seedDelayMs(attempt, 0.5))).toEqual([
    1e3, 2e3, 4e3, 8e3, 16e3, 30e3, 30e3,
  ]);
});

test("a seed that is down at boot is tried again until it answers", async () => {
  let up = false;
  const { reports, membership, gossip } = dial(async () => {
    if (!up) throw new Error("down");
    return peerOf("mesh1");
  });
  await vi.advanceTimersByTimeAsync(3_500);
  expect(reports.seedRetry.mock.calls.map(([, attempt, delayMs]) => [attempt, delayMs])).toEqual([
    [1, 1_000],
    [2, 2_000],
    [3, 4_000],
  ]);
  expect(reports.seedFound).not.toHaveBeenCalled();
  up = true;
  await vi.advanceTimersByTimeAsync(4_000);
  expect(reports.seedFound).toHaveBeenCalledTimes(1);
  for (const told of [membership.remember, gossip.handle])
    expect(told.mock.calls.map(([shared]) => shared.mesh)).toEqual(["mesh1"]);
});

test("a seed is given up after ten attempts", async () => {
  const { dialer, reports, membership, addresses } = dial(() => Promise.reject(new Error("down")));
  await vi.advanceTimersByTimeAsync(600_000);
  expect(addresses.connect).toHaveBeenCalledTimes(SEED_MAX_ATTEMPTS);
  expect(reports.seedGivenUp).toHaveBeenCalledTimes(1);
  expect(membership.remember.mock.calls.map(([topic]) => topic.mesh)).toEqual(["mesh1", "mesh2"]);
  expect(dialer.pending).toBe(0);
});

test("a seed of another mesh is reported with the names of both meshes", async () => {
  const { reports } = dial(async () => peerOf("mesh9"));
  await vi.advanceTimersByTimeAsync(0);
  const [, error] = reports.seedMismatch.mock.calls[0] ?? [];
  expect(error.code).toBe("MESH_E_MESH_MISMATCH");
  expect(error.message).toContain("mesh9");
  expect(error.message).toContain("mesh1");
});

test("a seed with two addresses is one seed, and the dial knows both", async () => {
  const { dialer, addresses } = dial(() => Promise.reject(new Error("down")));
  dialer.start([{ ...SEED, address: "broker.example:4711" }]);
  expect(dialer.pending).toBe(1);
  expect(addresses.add.mock.calls.map(([seed]) => seed.address)).toEqual([SEED.address, "broker.example:4711"]);
});

test("stop cancels all retries", async () => {
  const { dialer, addresses } = dial(() => Promise.reject(new Error("down")));
  await vi.advanceTimersByTimeAsync(100);
  dialer.stop();
  await vi.advanceTimersByTimeAsync(600_000);
  expect(addresses.connect).toHaveBeenCalledTimes(1);
});

test("a seed that was removed from the mesh is forgotten without a warning", async () => {
  let isRevoked = false;
  const { dialer, reports, addresses } = dial(
    () => Promise.reject(new Error("down")),
    () => isRevoked,
  );
  await vi.advanceTimersByTimeAsync(500);
  isRevoked = true;
  await vi.advanceTimersByTimeAsync(600_000);
  dialer.start([SEED]);
  await vi.advanceTimersByTimeAsync(600_000);
  expect(addresses.connect).toHaveBeenCalledTimes(1);
  expect([reports.seedRetry.mock.calls.length, reports.seedGivenUp.mock.calls.length, dialer.pending]).toEqual([
    1, 0, 0,
  ]);
});
