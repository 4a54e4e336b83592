/** The exceptions of the manual that excuse a group in the simulation `events`. */
import type { VirtualNode } from "@meshwork/events/testing";
import type { Guarantee } from "../excuses.js";
import { type Disturbance, isBlocked, isOutage } from "./history.js";
import { isKeeper, TOPICS, type World } from "./world.js";
import type { Offered } from "./writers.js";

/** One run of a job. */
export interface JobCase {
  readonly node: VirtualNode;
  readonly isRunning: boolean;
  /** Whether the worker has left its group or stopped before the mesh had recovered from these faults. */
  readonly hasLeft: boolean;
  /** The faults of the keepers and of the worker from the job's start until all keepers could have its result. */
  readonly faults: readonly Disturbance[];
  /** Whether a keeper was already failing when the worker joined, and has had no time to learn of the worker since. */
  readonly mayBeUnknown: boolean;
  /** Like `faults`, for the earlier attempts of the job that have failed. Each of them may have left a dead letter. */
  readonly faultsOfFailures: readonly Disturbance[];
}

const hasWorkerDied = ({ node, faults }: JobCase): boolean =>
  // A worker whose handlers compute has a `graceMs` that outlasts them.
  faults.some(({ kind, machine }) => machine === node.name && (kind === "crashed" || kind === "frozen"));

/** A keeper that stands still for this long is declared dead, so the mesh treats it as cut off. */
const isDeclaredDead = (fault: Disturbance): boolean => isBlocked(fault) && fault.toMs - fault.fromMs > 5_000;

const isSplit = ({ faults }: Pick<JobCase, "faults">): boolean =>
  faults.some((fault) => fault.kind === "split" || (isDeclaredDead(fault) && isKeeper(fault.machine)));

const isKeepersOutage = (fault: Disturbance): boolean => isOutage(fault) && isKeeper(fault.machine);

const isUnreported = ({ faults, hasLeft, mayBeUnknown }: JobCase): boolean =>
  (hasLeft || mayBeUnknown) && faults.some(isKeepersOutage);

const mayHaveStaleLetter = ({ faultsOfFailures: faults }: JobCase): boolean =>
  isSplit({ faults }) || faults.some(isKeepersOutage);

function isUnconfirmed({ node, isRunning, hasLeft, faults }: JobCase): boolean {
  if (isRunning) return node.hasLeft;
  const isHasty =
    node.drainMs < 1_000 && faults.some(({ kind, machine }) => kind === "stopped" && machine === node.name);
  return isHasty || (hasLeft && faults.some(({ kind }) => kind === "disconnected"));
}

export const JOB_ONCE: Guarantee<JobCase> = {
  promise: "job-once",
  excuses: [
    { exception: "job-once/worker-died", applies: hasWorkerDied },
    { exception: "job-once/split", applies: isSplit },
    { exception: "job-once/unreported", applies: isUnreported },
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
    { exception: "job-order/repeated", applies: (job) => isSplit(job) || isUnreported(job) },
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
    { exception: "job-order/two-beginnings", applies: ({ offered, begunAgainMs }) => offered.atMs < begunAgainMs },
  ],
};
