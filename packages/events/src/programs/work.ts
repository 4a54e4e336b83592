/**
 * Implements `work`, which makes a program a worker of a group. It checks the options, joins the group, and runs the
 * handler for each job.
 */
import { setMaxListeners } from "node:events";
import { isDate } from "node:util/types";
import { MeshError, unlessAborted, within } from "@meshwork/base";
import type { Clock } from "@meshwork/log";
import { type Backoff, backoffOf, type GroupJob, type GroupResult, WORK_LIMITS } from "@meshwork/protocol";
import type { GroupWork, WorkHandler, WorkOptions } from "../api/types.js";
import type { Groups } from "../groups/groups.js";
import type { EventsHost } from "../host.js";
import type { Topics } from "../topics/topics.js";
import { badOption, checkedFilter, checkGroupName, reportUnknown } from "../values/arguments.js";
import { describe, textOf } from "../values/user-values.js";
import { markCalls } from "./call-marker.js";

const DEFAULT_PARALLEL = 16;
const DEFAULT_RETRIES = 10;
const MAX_RETRIES = 1_000;
const MAX_TIMEOUT_MS = 86_400_000;
const MAX_ERROR_CHARS = 1_000;
/** A handler that has called `close` gets this long to end by itself. After that, it is assumed to await `close`. */
const OWN_CLOSE_MS = 250;
const OPTIONS = ["group", "key", "parallel", "retries", "backoff", "from", "timeoutMs", "graceMs", "mesh"];

/** A handler throws this error to decide what happens to its job. */
class Verdict extends Error {
  override readonly name = "JobVerdict";
  readonly result: Pick<GroupResult, "pauseMs" | "isDeferred" | "isFinal">;

  constructor(message: string, result: Verdict["result"]) {
    super(message);
    this.result = result;
  }
}

function retryAfter(ms: number): Error {
  // A time that is computed from a date can have a fraction, and can already be over.
  if (typeof ms === "number" && ms <= WORK_LIMITS.pauseMs) {
    const pauseMs = Math.max(0, Math.ceil(ms));
    return new Verdict(`the handler has asked for a retry after ${pauseMs} ms`, { pauseMs, isDeferred: true });
  }
  const wanted = `a number of ms up to ${WORK_LIMITS.pauseMs}`;
  throw new MeshError("MESH_E_BAD_ARGUMENT", `the time of retryAfter is ${describe(ms)}; it must be ${wanted}`);
}

const giveUp = (reason: unknown = "the handler has given up"): Error => new Verdict(textOf(reason), { isFinal: true });

export async function work<T>(
  { topics, groups }: { readonly topics: Topics; readonly groups: Groups },
  name: string,
  options: WorkOptions,
  handler: WorkHandler<T>,
): Promise<GroupWork> {
  const joining = checkedWork(topics.host, options);
  if (typeof handler !== "function")
    throw new MeshError("MESH_E_BAD_ARGUMENT", `the handler is ${describe(handler)}; it must be a function`);
  const topic = topics.get(name, options.mesh);
  const { host } = topics;
  const { group, timeoutMs } = joining;
  const abandoned = new AbortController();
  setMaxListeners(0, abandoned.signal);
  const attempt = (job: GroupJob, signal: AbortSignal) =>
    handler(Object.assign(groups.eventOf<T>(topic, job), { signal, retryAfter, giveUp }));
  const run = async (job: GroupJob): Promise<Omit<GroupResult, "id">> => {
    try {
      if (timeoutMs === undefined) await attempt(job, abandoned.signal);
      else await inTime(host.clock, timeoutMs, abandoned.signal, async (signal) => attempt(job, signal));
      return {};
    } catch (error) {
      const verdict = error instanceof Verdict ? error : undefined;
      if (!abandoned.signal.aborted && verdict === undefined)
        host.report({ kind: "job-failed", topic: topic.key, group, id: job.id, attempt: job.attempt, error });
      const text = (verdict?.message ?? textOf(error)).slice(0, MAX_ERROR_CHARS);
      return { error: text || "no message", ...verdict?.result };
    }
  };
  const { timeoutMs: _, ...worker } = joining;
  const membership = groups.join(topic, {
    ...worker,
    prefetches: true,
    onJob: (job, answer) => void run(job).then(answer),
    onLeft: () => abandoned.abort(new MeshError("MESH_E_CLOSED", "the program has left its group")),
  });
  await membership.joined;
  const isInHandler = markCalls(run);
  let closingHandlers = 0;
  /** Lets a handler wait for the other handlers only, because it would wait for itself for ever. */
  const closeInHandler = async (leaving: Promise<void>) => {
    closingHandlers++;
    do await within(host.clock, OWN_CLOSE_MS, leaving);
    while (membership.worker.running > closingHandlers && !abandoned.signal.aborted);
    if (membership.worker.running === 0) await leaving;
  };
  return {
    topic: name,
    group,
    get running() {
      return membership.worker.running;
    },
    close: () => {
      const leaving = membership.leave(Number.POSITIVE_INFINITY);
      return isInHandler() ? closeInHandler(leaving) : leaving;
    },
  };
}

/**
 * Runs `work` with a timeout of `ms`. On a timeout it rejects and aborts the signal that it passed to `work`, although
 * `work` may go on.
 */
async function inTime(clock: Clock, ms: number, outer: AbortSignal, work: (signal: AbortSignal) => Promise<unknown>) {
  const limit = new AbortController();
  const passOn = () => limit.abort(outer.reason);
  const cancel = clock.after(ms, () => limit.abort(new MeshError("MESH_E_TIMEOUT", `the handler took over ${ms} ms`)));
  outer.addEventListener("abort", passOn);
  try {
    await unlessAborted(work(limit.signal), limit.signal);
  } finally {
    cancel();
    outer.removeEventListener("abort", passOn);
  }
}

function checkedWork(host: EventsHost, options: WorkOptions) {
  if (typeof options !== "object" || options === null)
    throw new MeshError("MESH_E_BAD_OPTION", `the options are ${describe(options)}; { group } is needed`);
  reportUnknown(host, "work", options, OPTIONS);
  const { group, parallel = DEFAULT_PARALLEL, retries = DEFAULT_RETRIES, from, timeoutMs, graceMs } = options;
  checkGroupName("group", group);
  const key = checkedFilter(options.key);
  checkWhole("parallel", parallel, 1, WORK_LIMITS.parallel);
  checkWhole("retries", retries, 0, MAX_RETRIES);
  if (timeoutMs !== undefined) checkWhole("timeoutMs", timeoutMs, 1, MAX_TIMEOUT_MS);
  if (graceMs !== undefined) checkWhole("graceMs", graceMs, 0, WORK_LIMITS.graceMs);
  const fromMs = isDate(from) ? from.getTime() : undefined;
  if (from !== undefined && from !== "now" && !(fromMs !== undefined && fromMs >= 0))
    throw badOption("from", from, '"now" or a Date');
  const backoff = checkedBackoff(host, options.backoff);
  return { group, key, parallel, retries, backoff, fromNow: from === "now", fromMs, timeoutMs, graceMs };
}

function checkedBackoff(host: EventsHost, backoff: WorkOptions["backoff"]): Backoff | undefined {
  if (backoff === undefined) return undefined;
  if (typeof backoff !== "object" || backoff === null) throw badOption("backoff", backoff, "{ firstMs, maxMs }");
  reportUnknown(host, "the backoff of work", backoff, ["firstMs", "maxMs"]);
  const { firstMs, maxMs } = backoff;
  if (firstMs !== undefined) checkWhole("backoff.firstMs", firstMs, 1, WORK_LIMITS.pauseMs);
  if (maxMs !== undefined) checkWhole("backoff.maxMs", maxMs, firstMs ?? 1, WORK_LIMITS.pauseMs);
  return backoffOf(firstMs, maxMs);
}

function checkWhole(name: string, value: unknown, least: number, most: number): void {
  if (Number.isInteger(value) && (value as number) >= least && (value as number) <= most) return;
  throw badOption(name, value, `a whole number from ${least} to ${most}`);
}
