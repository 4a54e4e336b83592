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
    /** `main` runs the profiled JavaScript. `profiler` is the sampler's thread, which exists only while it samples. */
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

/** Wall-clock times of the main thread. `functions` has at most 20 entries, highest self time first. */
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
     * The baseline, which is measured before the sampler starts. Use these figures to assess a node's load, because the
     * sampler itself needs more CPU than an idle node.
     */
    quiet: ProfileWindow,
    /** The figures that were measured while the sampler ran. */
    sampled: ProfileWindow,
    summary: ProfileSummary,
    /**
     * The share of the process's CPU time that was spent outside JavaScript and garbage collection, so the profile
     * cannot explain it. The total CPU time is taken from the baseline (`quiet`). This assumes that the process did the
     * same work during the baseline and the sampling. Null if the process used no CPU.
     */
    unseenCpuShare: unknownOr(z.number().min(0).max(1)),
    profile: CpuProfile,
  })
  .openapi("ProfileResult");
