/** The reply to `mesh.profile`. */

import type { NodeStats } from "./stats-types.js";

/** Figures of a period of time. CPU time and threads are those of the whole process; connections and frames are those of the node. */
export interface ProfileWindow {
  readonly durationMs: number;
  /** User and system time of all threads. */
  readonly cpuMs: number;
  /** Sorted by CPU time, highest first. Null on other platforms than Linux. */
  readonly threads: readonly ThreadShare[] | null;
  /** Opened by this node or by its peers. */
  readonly connectionsOpened: number;
  readonly frames: NodeStats["frames"];
}

/**
 * A profile with two sets of figures. Sampling costs an idle node more CPU than its own work, so the node is measured without it first.
 * - `quiet` is the period before the profile. Use its figures for the node itself.
 * - `sampled` is the period of the profile. The difference shows what the sampler costs.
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

/** `main` runs the JavaScript that a profile shows. `profiler` is V8's sampler thread, which exists only while it samples. */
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
  /** Counted from 0, as V8 does. */
  readonly lineNumber: number;
  readonly columnNumber: number;
}

export interface ProfileNode {
  readonly id: number;
  readonly callFrame: CallFrame;
  readonly hitCount: number;
  readonly children: readonly number[];
}

/** The first node is the root. Times are in µs, by the clock of the profiled process. */
export interface CpuProfile {
  readonly nodes: readonly ProfileNode[];
  readonly startTime: number;
  readonly endTime: number;
  readonly samples: readonly number[];
  readonly timeDeltas: readonly number[];
}
