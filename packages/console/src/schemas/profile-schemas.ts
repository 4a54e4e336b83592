/** Request and result of `POST /api/nodes/{name}/profile`. The request schema is strict: unknown fields are refused. */
import { z } from "@hono/zod-openapi";
import { count, unknownOr } from "./schema-parts.js";
import { FrameCounts } from "./schemas.js";

const amount = z.number().nonnegative();

export const ProfileRequest = z
  .strictObject({
    /**
     * How long the node's CPU profiler runs. The answer takes up to 20 s longer, because the node first measures a
     * baseline without the profiler.
     */
    durationMs: z.number().int().min(100).max(60_000).default(10_000),
  })
  .openapi("ProfileRequest");

const ThreadShare = z
  .object({
    name: z.string(),
    /**
     * The `main` thread runs the profiled JavaScript. The `profiler` thread takes the samples, and exists only during
     * sampling.
     */
    role: z.enum(["main", "profiler", "other"]),
    cpuMs: amount,
    /** Voluntary context switches: how often the thread slept and was woken. */
    wakeUps: count,
  })
  .openapi("ThreadShare");

/**
 * The resource use during one phase of profiling. CPU and threads cover the whole process, while connections and frames
 * cover only the node.
 */
export const ProfileWindow = z
  .object({
    durationMs: amount,
    cpuMs: amount,
    /** The threads, sorted by CPU time with the highest first. Null if the platform does not report threads. */
    threads: unknownOr(z.array(ThreadShare).readonly()),
    connectionsOpened: count,
    frames: z.record(z.string(), FrameCounts),
  })
  .openapi("ProfileWindow");

/** The format of `.cpuprofile` files, which DevTools and flame-graph tools read. Times in µs. */
const CpuProfile = z
  .object({
    nodes: z
      .array(
        z.object({
          id: count,
          callFrame: z.object({
            functionName: z.string(),
            scriptId: z.string(),
            url: z.string(),
            lineNumber: z.number().int(),
            columnNumber: z.number().int(),
          }),
          hitCount: count,
          children: z.array(count).readonly(),
        }),
      )
      .readonly(),
    startTime: z.number(),
    endTime: z.number(),
    samples: z.array(count).readonly(),
    timeDeltas: z.array(z.number()).readonly(),
  })
  .openapi("CpuProfile");

/**
 * Shows how the main thread spent its wall-clock time. `functions` lists at most 20 functions, starting with the one
 * that spent the most time in its own code.
 */
const ProfileSummary = z
  .object({
    durationMs: amount,
    samples: count,
    jsMs: z.number(),
    gcMs: z.number(),
    profilerMs: z.number(),
    programMs: z.number(),
    idleMs: z.number(),
    functions: z
      .array(z.object({ name: z.string(), location: z.string(), selfMs: z.number(), totalMs: z.number() }))
      .readonly(),
  })
  .openapi("ProfileSummary");

export const ProfileResult = z
  .object({
    node: z.string(),
    /**
     * `shared` is true if several nodes share the process. The profile, the CPU time and the threads then cover all
     * these nodes.
     */
    process: z.object({ pid: count, shared: z.boolean() }),
    samplingIntervalUs: count,
    /**
     * The node's resource use before the CPU profiler starts. Use these figures to assess a node's load, because the
     * profiler itself needs more CPU than an idle node.
     */
    quiet: ProfileWindow,
    /** The node's resource use while the CPU profiler was sampling. */
    sampled: ProfileWindow,
    summary: ProfileSummary,
    /**
     * The fraction of the process's CPU time that the profile cannot explain, because it was spent neither in
     * JavaScript nor in garbage collection. The total CPU time comes from `quiet`, which is measured before sampling
     * starts. The calculation assumes that the process did the same work before and during sampling. Null if the
     * process used no CPU.
     */
    unseenCpuShare: unknownOr(z.number().min(0).max(1)),
    profile: CpuProfile,
  })
  .openapi("ProfileResult");
