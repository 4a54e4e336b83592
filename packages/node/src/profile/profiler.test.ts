import { setTimeout as sleep } from "node:timers/promises";
import type { Transport } from "@meshwork/transport";
import { expect, test, vi } from "vitest";
import type { IncomingRequest, MeshNode, NodeStats } from "../api/types.js";
import { foldStacks, summarise } from "./cpu-profile.js";
import { profileHandler } from "./profile-operation.js";
import { decodeProfile } from "./profile-wire.js";
import { takeProfile } from "./profiler.js";
import { readThreads } from "./thread-shares.js";

let reads = 0;
/** Returns fake statistics. Each call reports one more opened connection, and one more sent frame of 10 bytes. */
const stats = () =>
  ({
    name: "mesh1.broker.aaaaaa",
    process: { pid: process.pid, shared: true },
    connectionsOpened: ++reads,
    frames: { gossip: { sent: reads, received: 0, sentBytes: 10 * reads, receivedBytes: 0 } },
  }) as unknown as NodeStats;

const TOPIC = "ab".repeat(32);
const server = (overrides: { profiling?: "mesh" | "off"; peer?: () => undefined; addresses?: string[] } = {}) => {
  const { profiling, addresses = [], ...more } = overrides;
  const transport = {
    boundAddresses: () => ["127.0.0.1:4000", "[::1]:4001"],
    peer: (id: string) => ({ hello: { topics: id === "member" ? ["cd".repeat(32), TOPIC] : ["cd".repeat(32)] } }),
    ...more,
  };
  return profileHandler(
    { stats, addresses } as unknown as MeshNode,
    TOPIC,
    transport as unknown as Transport,
    profiling,
  );
};
const orderOf = (from: string, durationMs = 300, signal = new AbortController().signal): IncomingRequest => ({
  operation: "mesh.profile",
  body: new TextEncoder().encode(JSON.stringify({ durationMs })),
  from: { id: from, name: undefined, mesh: "" },
  signal,
  remainingMs: () => 10_000,
});

/**
 * Burns CPU time by recursion instead of a loop. Newer V8 versions may optimise a loop in a way that attributes its
 * time to the calling function, so the test would not find this function in the profile.
 */
function burnInHere(n: number): number {
  return n < 2 ? n : burnInHere(n - 1) + burnInHere(n - 2);
}

test("strangers get no profile, and nobody does if profiling is off or the node listens beyond loopback", async () => {
  const refused = expect.objectContaining({ code: "MESH_E_REFUSED" });
  await expect(server()(orderOf("stranger"))).rejects.toEqual(refused);
  await expect(server({ peer: () => undefined })(orderOf("member"))).rejects.toEqual(refused);
  await expect(server({ profiling: "off" })(orderOf("member"))).rejects.toEqual(refused);
  for (const address of ["0.0.0.0:4000", "192.0.2.7:4000", "[::]:4000"])
    await expect(server({ addresses: ["127.0.0.1:1", address] })(orderOf("member"))).rejects.toEqual(refused);
  await expect(server({ profiling: "mesh" })(orderOf("member", 5))).rejects.toThrow("from 100 to 60000");
});

/** Returns the remaining time of the mandatory pause between two profiles. */
async function untilNextMs(): Promise<number> {
  const { detail } = await takeProfile({ durationMs: 100, signal: AbortSignal.abort(), stats }).catch((error) => error);
  return Number(/in (\d+) ms/.exec(detail)?.[1] ?? 0);
}

test("profiles are taken one at a time with a pause, and show the busiest function and the traffic in the meantime", async () => {
  // The profiler requires a pause between two profiles, and another test file may have just profiled this process. Find
  // out how long to wait. If no pause is running, the first call starts a pause by taking an aborted profile. The
  // second call then returns the length of that pause.
  const waitMs = (await untilNextMs()) || (await untilNextMs());
  // Sleep in a loop, because a timer can fire a little early.
  for (const atMs = performance.now() + waitMs; performance.now() < atMs; ) await sleep(atMs - performance.now());
  const burning = setInterval(() => burnInHere(30), 15);
  const controller = new AbortController();
  const taking = server({ profiling: "mesh", boundAddresses: () => ["0.0.0.0:4000"] })(orderOf("member"));
  await expect(server()(orderOf("member"))).rejects.toMatchObject({
    code: "MESH_E_OVERLOADED",
    detail: "another profile of this process is being taken",
  });
  const reply = await taking;
  clearInterval(burning);
  const taken = await decodeProfile(reply?.body as Uint8Array);
  expect(taken).toMatchObject({ node: "mesh1.broker.aaaaaa", process: { pid: process.pid, shared: true } });
  expect(summarise(taken.profile).functions[0]?.name).toBe("burnInHere");
  for (const window of [taken.quiet, taken.sampled]) {
    expect(window.durationMs).toBeGreaterThan(250);
    expect(window.cpuMs).toBeGreaterThan(0);
    expect(window).toMatchObject({ connectionsOpened: 1, frames: { gossip: { sent: 1, sentBytes: 10 } } });
    if (process.platform === "linux") expect(window.threads?.some(({ role }) => role === "main")).toBe(true);
  }
  const samplers = (window: typeof taken.quiet) => window.threads?.filter(({ role }) => role === "profiler") ?? [];
  expect(samplers(taken.quiet)).toEqual([]);
  if (process.platform === "linux") expect(samplers(taken.sampled)).toHaveLength(1);
  expect(foldStacks(taken.profile)).not.toContain("readThreads");
  const again = takeProfile({ durationMs: 100, signal: controller.signal, stats });
  await expect(again).rejects.toMatchObject({ code: "MESH_E_OVERLOADED", detail: expect.stringContaining("just now") });
});

test("aborting a profile stops the sampler, and the error for the next profile says how long to wait", async () => {
  const waitMs = await untilNextMs();
  expect(waitMs).toBeGreaterThan(0);
  const now = performance.now.bind(performance);
  const later = vi.spyOn(performance, "now").mockImplementation(() => now() + waitMs);
  const reason = new Error("gave up");
  const controller = new AbortController();
  const taking = takeProfile({ durationMs: 6_000, signal: controller.signal, stats });
  const samplers = () => [...(readThreads()?.values() ?? [])].filter(({ name }) => name === "v8:ProfEvntProc");
  if (process.platform === "linux") await expect.poll(() => samplers(), { timeout: 60_000 }).toHaveLength(1);
  controller.abort(reason);
  await expect(taking).rejects.toBe(reason);
  expect(samplers()).toEqual([]);
  expect(await untilNextMs()).toBeGreaterThan(0);
  later.mockRestore();
});
