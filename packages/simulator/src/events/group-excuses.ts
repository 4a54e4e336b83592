/** The exceptions of the manual that excuse a group in the simulation `events`. */
import type { VirtualNode } from "@meshwork/events/testing";
import { WORK_LIMITS } from "@meshwork/protocol";
import type { Guarantee } from "../excuses.js";
import { type Disturbance, isBlocked, isOutage } from "./history.js";
import { isKeeper, TOPICS, type World } from "./world.js";
import type { Offered } from "./writers.js";

/** One run of a job. */
export interface JobCase {
  readonly node: VirtualNode;
  readonly fromMs: number;
  /** When the job ended. For a running job, this is the present time. */
  readonly toMs: number;
  readonly isRunning: boolean;
  /** Whether the job was already running or done when this run began. */
  readonly isRepeat: boolean;
  /** Whether the group has had a further worker before the mesh had recovered from `faults`. */
  readonly hasOtherWorker: boolean;
  /** Whether two keepers have served the group's workers in that time. */
  readonly hasOtherLeader: boolean;
  /** Whether the worker has since run more jobs than it reports to a leader. */
  readonly isBeyondReport: boolean;
  /** Whether the worker has left its group or stopped before the mesh had recovered from these faults. */
  readonly hasLeft: boolean;
  /** The faults of the keepers and of the worker from the job's start until all keepers could have its result. */
  readonly faults: readonly Disturbance[];
  /** Whether a keeper was already failing when the worker joined, and has had no time to learn of the worker since. */
  readonly mayBeUnknown: boolean;
  /** Like `faults`, for the earlier attempts of the job that have failed. Each of them may have left a dead letter. */
  readonly faultsOfFailures: readonly Disturbance[];
}

/** Without a fault, a result reaches the leader within this time. */
const RESULT_MS = 500;
/** A worker that is cut off from its leader starts prefetched jobs for at most this long. */
const PREFETCHED_MS = WORK_LIMITS.startWithinMs + RESULT_MS;
/** This long after a split or a freeze, all nodes list each other again, and a second leader has ended. */
const REUNION_MS = 1_500;

/** A node that stands still for this long is declared dead, so the mesh treats it as cut off. */
const isDeclaredDead = (fault: Disturbance): boolean => isBlocked(fault) && fault.toMs - fault.fromMs > 5_000;

const separates = (fault: Disturbance): boolean =>
  fault.kind === "split" || (isDeclaredDead(fault) && isKeeper(fault.machine));

/** Whether the fault may have kept the job's result from the leader. Another fault can have delayed the result. */
const hitsResult = ({ fromMs, toMs, faults }: JobCase, fault: Disturbance): boolean =>
  fault.toMs + REUNION_MS > fromMs && (fault.fromMs < toMs + RESULT_MS || faults.length > 1);

const hasWorkerDied = (job: JobCase): boolean =>
  job.faults.some((fault) => {
    if (fault.machine !== job.node.name) return false;
    if (fault.kind === "crashed") return fault.toMs > job.fromMs && (isKeeper(fault.machine) || hitsResult(job, fault));
    // A worker whose handlers compute has a `graceMs` that outlasts them.
    return fault.kind === "frozen" && isDeclaredDead(fault) && hitsResult(job, fault);
  });

function isSplit(job: JobCase): boolean {
  const { faults, fromMs, hasOtherWorker, hasOtherLeader, hasLeft } = job;
  // A group's only worker tells each leader what it has done.
  if (!hasOtherWorker && !hasLeft) return false;
  const splits = faults.filter((fault) => separates(fault) && fault.toMs + REUNION_MS > fromMs);
  // A job that begins well after the start of a split comes from a leader on the worker's side.
  return splits.some((fault) => hasOtherLeader || (fromMs < fault.fromMs + PREFETCHED_MS && hitsResult(job, fault)));
}

const isKeepersOutage = (fault: Disturbance): boolean => isOutage(fault) && isKeeper(fault.machine);

const isUnreported = ({ faults, fromMs, hasLeft, mayBeUnknown, hasOtherWorker, hasOtherLeader }: JobCase): boolean =>
  (hasLeft || (mayBeUnknown && hasOtherWorker && hasOtherLeader)) &&
  faults.some((fault) => isKeepersOutage(fault) && (hasOtherLeader || fault.toMs > fromMs));

/** A leader ends if it misses its ticks for 2.5 s, and does not read the results that have arrived meanwhile. */
const hasLeftStalledLeader = (job: JobCase): boolean =>
  job.hasLeft &&
  job.faults.some(
    (fault) =>
      isBlocked(fault) && isKeeper(fault.machine) && fault.toMs - fault.fromMs > 2_000 && hitsResult(job, fault),
  );

const mayHaveStaleLetter = ({ faultsOfFailures: faults }: JobCase): boolean =>
  faults.some(separates) || faults.some(isKeepersOutage);

function isUnconfirmed(job: JobCase): boolean {
  const { node, fromMs, isRunning, hasLeft, faults } = job;
  if (isRunning) return node.hasLeft;
  const stop = faults.find(({ kind, machine, toMs }) => kind === "stopped" && machine === node.name && toMs > fromMs);
  const isHasty = node.drainMs < 1_000 && stop !== undefined && hitsResult(job, stop);
  return isHasty || (hasLeft && faults.some(({ kind }) => kind === "disconnected"));
}

export const JOB_ONCE: Guarantee<JobCase> = {
  promise: "job-once",
  excuses: [
    { exception: "job-once/worker-died", applies: hasWorkerDied },
    { exception: "job-once/split", applies: isSplit },
    { exception: "job-once/unreported", applies: (job) => isUnreported(job) || hasLeftStalledLeader(job) },
    { exception: "job-once/report-limit", applies: (job) => job.isBeyondReport && job.hasOtherLeader },
    { exception: "job-once/stale-letter", applies: mayHaveStaleLetter },
    { exception: "graceful-stop/unconfirmed", applies: isUnconfirmed },
  ],
};

/** The case is the job that began before, and that must have ended. */
export const ONE_JOB_OF_KEY: Guarantee<JobCase> = {
  promise: "job-order",
  aspect: "one at a time",
  excuses: [
    { exception: "job-order/handler-runs-on", applies: hasWorkerDied },
    { exception: "job-order/repeated", applies: (job) => job.isRepeat || isSplit(job) || isUnreported(job) },
  ],
};

/** The first start of a job that has a key. */
interface OrderCase {
  readonly world: World;
  readonly offered: Offered;
  /** Until this time, a second keeper may have begun the group with `from`, without knowing of the first beginning. */
  readonly begunAgainMs: number;
}

const wasUnreadable = ({ world, offered }: OrderCase): boolean =>
  world.casualtiesOf(TOPICS.events).damaged.has(offered.serial) ||
  world.faultsSince(offered.atMs, offered.writer).some(({ kind }) => kind === "unreadable" || kind === "lost-file");

export const JOB_ORDER: Guarantee<OrderCase> = {
  promise: "job-order",
  excuses: [
    { exception: "job-order/came-back", applies: wasUnreadable, problem: "events-lost" },
    {
      exception: "job-order/came-back",
      applies: (order) => !isKeeper(order.offered.writer.name) && wasUnreadable(order),
      problem: "damaged-file",
      raisedBy: ({ offered }) => offered.writer.name,
    },
    { exception: "job-order/two-beginnings", applies: ({ offered, begunAgainMs }) => offered.atMs < begunAgainMs },
  ],
};
