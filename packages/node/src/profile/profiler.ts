/**
 * Takes a CPU profile of this process. It first measures the normal load without sampling, and then starts V8's sampler
 * through an inspector session inside the process. No port is opened.
 *
 * Sampling at 1 kHz takes 3 % of a core, mostly on a thread of its own (docs/how-to/monitoring.md#profile-a-node). To limit that cost, a
 * process takes one profile at a time, for 60 s at most. After a profile, the process refuses new profiles for as long
 * as that profile took, so it samples at most half of the time. All nodes in the process share these limits. The
 * inspector module is loaded only when the first profile is requested. No session or profile data is kept after a
 * profile.
 */
import type { Profiler } from "node:inspector";
import type { Session } from "node:inspector/promises";
import { setTimeout as sleep } from "node:timers/promises";
import { MeshError } from "@meshwork/base";
import type { NodeProfile, ProfileWindow } from "../api/profile-types.js";
import type { NodeStats } from "../api/types.js";
import { type CpuProfile, profileTakesMs } from "./cpu-profile.js";
import { readThreads, threadShares } from "./thread-shares.js";

const SAMPLING_INTERVAL_US = 1_000;
const MIN_PAUSE_MS = 2_000;

export interface ProfileRequest {
  readonly durationMs: number;
  /** Ends the profile early. `takeProfile` then rejects with the signal's reason. */
  readonly signal: AbortSignal;
  readonly stats: () => NodeStats;
}

let running = false;
let nextAtMs = Number.NEGATIVE_INFINITY;

/**
 * Throws MESH_E_OVERLOADED while another profile of this process is running, and during the pause that must follow each
 * profile. If `signal` is aborted, throws the signal's reason.
 */
export async function takeProfile({ durationMs, signal, stats }: ProfileRequest): Promise<NodeProfile> {
  if (running) throw new MeshError("MESH_E_OVERLOADED", "another profile of this process is being taken");
  const startedAtMs = performance.now();
  if (startedAtMs < nextAtMs) {
    const waitMs = Math.ceil(nextAtMs - startedAtMs);
    throw new MeshError(
      "MESH_E_OVERLOADED",
      `this process was profiled just now; the next profile may begin in ${waitMs} ms`,
    );
  }
  running = true;
  try {
    const { name, process: host } = stats();
    const quiet = await measureWindow(stats, profileTakesMs(durationMs) - durationMs, signal);
    const { window: sampled, profile } = await whileSampling(() => measureWindow(stats, durationMs, signal));
    return {
      node: name,
      process: { pid: host.pid, shared: host.shared },
      samplingIntervalUs: SAMPLING_INTERVAL_US,
      quiet,
      sampled,
      profile,
    };
  } finally {
    running = false;
    nextAtMs = performance.now() + Math.max(MIN_PAUSE_MS, performance.now() - startedAtMs);
  }
}

/**
 * Measures CPU time, opened connections and frames for `waitMs`, by reading their counters before and after the wait.
 * The reported CPU time excludes the work of reading the counters.
 */
async function measureWindow(stats: () => NodeStats, waitMs: number, signal: AbortSignal): Promise<ProfileWindow> {
  const before = readProfileCounters(stats);
  const cpu = process.cpuUsage();
  const startedAtMs = performance.now();
  await pause(waitMs, signal);
  const durationMs = performance.now() - startedAtMs;
  const { user, system } = process.cpuUsage(cpu);
  const after = readProfileCounters(stats);
  return {
    durationMs,
    cpuMs: (user + system) / 1_000,
    threads: before.threads && after.threads ? threadShares(before.threads, after.threads) : null,
    connectionsOpened: after.stats.connectionsOpened - before.stats.connectionsOpened,
    frames: framesBetween(before.stats.frames, after.stats.frames),
  };
}

/** cpu-profile.ts recognises this function by its name, and counts its time as the profiler's own. */
function readProfileCounters(stats: () => NodeStats) {
  return { stats: stats(), threads: readThreads() };
}

function framesBetween(before: NodeStats["frames"], after: NodeStats["frames"]): NodeStats["frames"] {
  const none = { sent: 0, received: 0, sentBytes: 0, receivedBytes: 0 };
  return Object.fromEntries(
    Object.entries(after).map(([kind, end]) => {
      const start = before[kind] ?? none;
      const between = {
        sent: end.sent - start.sent,
        received: end.received - start.received,
        sentBytes: end.sentBytes - start.sentBytes,
        receivedBytes: end.receivedBytes - start.receivedBytes,
      };
      return [kind, between];
    }),
  );
}

/**
 * Runs `work` while the sampling profiler is on. `work` reads the CPU use of each thread when it starts and when it
 * ends. The profiler is running at both times, so its own thread is measured too.
 */
async function whileSampling(
  work: () => Promise<ProfileWindow>,
): Promise<{ readonly window: ProfileWindow; readonly profile: CpuProfile }> {
  const session = await openSession();
  try {
    await session.post("Profiler.enable");
    await session.post("Profiler.setSamplingInterval", { interval: SAMPLING_INTERVAL_US });
    await session.post("Profiler.start");
    const window = await work();
    const { profile } = await session.post("Profiler.stop");
    return { window, profile: withoutLineTicks(profile) };
  } finally {
    // Disconnecting the session stops V8's sampler if it is still running.
    session.disconnect();
  }
}

/** Removes V8's sample counts for each source line, which would double the profile's size. */
function withoutLineTicks({ nodes, startTime, endTime, samples = [], timeDeltas = [] }: Profiler.Profile): CpuProfile {
  const sites = nodes.map(({ id, callFrame, hitCount = 0, children = [] }) => ({ id, callFrame, hitCount, children }));
  return { nodes: sites, startTime, endTime, samples, timeDeltas };
}

/** Throws MESH_E_REFUSED if Node.js was built without its inspector, or if its permission model forbids it. */
async function openSession(): Promise<Session> {
  try {
    const { Session } = await import("node:inspector/promises");
    const session = new Session();
    session.connect();
    return session;
  } catch (error) {
    throw new MeshError("MESH_E_REFUSED", `the node cannot use the inspector: ${(error as Error).message}`, {
      cause: error,
    });
  }
}

async function pause(ms: number, signal: AbortSignal): Promise<void> {
  try {
    await sleep(ms, undefined, { signal });
  } catch {
    throw signal.reason;
  }
}
