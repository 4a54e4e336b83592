/** Defines the reply to the operation `mesh.profile`, which takes a CPU profile of a node. */

import type { NodeStats } from "./stats-types.js";

/**
 * The statistics of one measuring period. CPU time and threads cover the whole process, while connections and frames
 * cover only the node.
 */
export interface ProfileWindow {
  readonly durationMs: number;
  /** User and system time of all threads. */
  readonly cpuMs: number;
  /** The threads, sorted by CPU time with the highest first. Null on platforms other than Linux. */
  readonly threads: readonly ThreadShare[] | null;
  /**
   * The number of connections between the profiled node and its peers that were opened during the measured period, by
   * either side.
   */
  readonly connectionsOpened: number;
  readonly frames: NodeStats["frames"];
}

/**
 * A CPU profile with the statistics of two periods. Sampling uses more CPU than an idle node does, so the node is first
 * measured without sampling.
 * - `quiet` is the period before sampling. It shows the node's own load.
 * - `sampled` is the period of sampling. Its difference from `quiet` is the sampler's overhead.
 */
export interface NodeProfile {
  /** Full name of the node that answered. */
  readonly node: string;
  /** If `shared` is true, several nodes run in the process. The profile, the CPU time and the threads then cover all of them. */
  readonly process: { readonly pid: number; readonly shared: boolean };
  readonly samplingIntervalUs: number;
  readonly quiet: ProfileWindow;
  readonly sampled: ProfileWindow;
  readonly profile: CpuProfile;
}

/**
 * The role of a thread. `main` runs the JavaScript that a profile shows. `profiler` is V8's sampler thread, which
 * exists only while it samples.
 */
export type ThreadRole = "main" | "profiler" | "other";

export interface ThreadShare {
  readonly name: string;
  readonly role: ThreadRole;
  readonly cpuMs: number;
  readonly wakeUps: number;
}

export interface CallFrame {
  readonly functionName: string;
  readonly scriptId: string;
  readonly url: string;
  /** The zero-based line number, as V8 reports it. */
  readonly lineNumber: number;
  readonly columnNumber: number;
}

export interface ProfileNode {
  readonly id: number;
  readonly callFrame: CallFrame;
  readonly hitCount: number;
  readonly children: readonly number[];
}

/**
 * A CPU profile in V8's format. The first entry of `nodes` is the root of the call tree. Times are in µs, by the clock
 * of the profiled process.
 */
export interface CpuProfile {
  readonly nodes: readonly ProfileNode[];
  readonly startTime: number;
  readonly endTime: number;
  readonly samples: readonly number[];
  readonly timeDeltas: readonly number[];
}
