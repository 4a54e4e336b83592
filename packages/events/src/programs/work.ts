/**
 * Implements `work`, which makes a program a worker of a group. It checks the options, joins the group, and runs the
 * handler for each job.
 */
import { setMaxListeners } from "node:events";
import { isDate } from "node:util/types";
import { MeshError } from "@meshwork/base";
import type { Clock } from "@meshwork/log";
import { type GroupJob, type GroupResult, WORK_LIMITS } from "@meshwork/protocol";
import type { GroupWork, WorkHandler, WorkOptions } from "../api/types.js";
import type { Groups } from "../groups/groups.js";
import type { EventsHost } from "../host.js";
import { unlessAborted } from "../timers.js";
import type { Topics } from "../topics/topics.js";
import { badOption, checkGroupName, reportUnknown } from "../values/arguments.js";
import { describe, textOf } from "../values/user-values.js";

const DEFAULT_PARALLEL = 16;
const DEFAULT_RETRIES = 10;
const MAX_RETRIES = 1_000;
const MAX_TIMEOUT_MS = 86_400_000;
const MAX_ERROR_CHARS = 1_000;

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
    handler(Object.assign(groups.eventOf<T>(topic, job), { signal }));
  const run = async (job: GroupJob): Promise<Omit<GroupResult, "id">> => {
    try {
      if (timeoutMs === undefined) await attempt(job, abandoned.signal);
      else await inTime(host.clock, timeoutMs, abandoned.signal, async (signal) => attempt(job, signal));
      return {};
    } catch (error) {
      if (!abandoned.signal.aborted)
        host.report({ kind: "job-failed", topic: topic.key, group, id: job.id, attempt: job.attempt, error });
      return { error: textOf(error).slice(0, MAX_ERROR_CHARS) || "no message" };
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
  return {
    topic: name,
    group,
    get running() {
      return membership.worker.running;
    },
    close: () => membership.leave(Number.POSITIVE_INFINITY),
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
  reportUnknown(host, "work", options, ["group", "parallel", "retries", "from", "timeoutMs", "graceMs", "mesh"]);
  const { group, parallel = DEFAULT_PARALLEL, retries = DEFAULT_RETRIES, from, timeoutMs, graceMs } = options;
  checkGroupName("group", group);
  checkWhole("parallel", parallel, 1, WORK_LIMITS.parallel);
  checkWhole("retries", retries, 0, MAX_RETRIES);
  if (timeoutMs !== undefined) checkWhole("timeoutMs", timeoutMs, 1, MAX_TIMEOUT_MS);
  if (graceMs !== undefined) checkWhole("graceMs", graceMs, 0, WORK_LIMITS.graceMs);
  const fromMs = isDate(from) ? from.getTime() : undefined;
  if (from !== undefined && from !== "now" && !(fromMs !== undefined && fromMs >= 0))
    throw badOption("from", from, '"now" or a Date');
  return { group, parallel, retries, fromNow: from === "now", fromMs, timeoutMs, graceMs };
}

function checkWhole(name: string, value: unknown, least: number, most: number): void {
  if (Number.isInteger(value) && (value as number) >= least && (value as number) <= most) return;
  throw badOption(name, value, `a whole number from ${least} to ${most}`);
}
