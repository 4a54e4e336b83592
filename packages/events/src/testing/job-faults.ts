/** Changes that the simulator's scenario `jobs` makes to a group's leader: smaller limits, crashes, and planted bugs. */
import { DeadLetters } from "../groups/dead-letters.js";
import { DELAY_LIMITS } from "../groups/delay-limits.js";
import { DueIndex } from "../groups/due-index.js";
import { GroupCore } from "../groups/group-core.js";
import { GroupLeader } from "../groups/group-leader.js";
import { GroupMemory } from "../groups/group-memory.js";
import { Groups } from "../groups/groups.js";
import { Lanes } from "../groups/lanes.js";
import { Pauses } from "../groups/pauses.js";
import { TopicSource } from "../groups/topic-source.js";
import { Trials } from "../groups/worker-health.js";
import { DelayProgress } from "../state/delay-progress.js";
import { type Restore, replace } from "./planted-faults.js";
import { VirtualMembers } from "./virtual-members.js";

/** Lets each group hold only this many jobs in memory, so that a few jobs are enough to fill it. */
export const limitGroupMemory = (jobs: number): Restore =>
  replace(GroupMemory, "hasRoomFor", (hasRoomFor) => (group) => hasRoomFor(group) && group.size < jobs);

/** Lowers the limits for delayed jobs, so that a few jobs fill several sections and a leader's memory. */
export function limitDelays(): Restore {
  const real = { ...DELAY_LIMITS };
  const [released, leastReleased] = [8, 4].map((jobs) => ({ jobs, bytes: real.released.bytes }));
  Object.assign(DELAY_LIMITS, {
    released,
    leastReleased,
    loadedBytes: [5_000],
    aheadMs: 1_000,
    sectionBytes: 200,
    ranges: 4,
  });
  return () => void Object.assign(DELAY_LIMITS, real);
}

/** Calls `run` when a dead letter is stored, and the group's position does not reflect it yet. */
export const onDeadLetter = (run: () => void): Restore =>
  replace(DeadLetters, "store", (store) => async (...letter) => {
    const id = await store(...letter);
    run();
    return id;
  });

/** Calls `run` right before each handler, with the number of the job's earlier attempts that have used up no retry. */
export const beforeHandler = (run: (deferrals: number) => void): Restore =>
  replace(Groups, "eventOf", (eventOf) => (topic, job) => {
    run(job.deferrals ?? 0);
    return eventOf(topic, job);
  });

/** Each bug is named after the rule that it breaks, as in `PLANTED_FAULTS`. */
export const JOB_FAULTS = {
  "inherit-pauses": () => replace(Pauses, "inherit", () => () => {}),
  "report-pauses": () =>
    replace(
      GroupLeader,
      "accept",
      (accept) =>
        (channel, join, ...rest) =>
          accept(channel, { ...join, pausing: [] }, ...rest),
    ),
  "keep-shelved-jobs-open": () => replace(Lanes, "shelve", (_, lanes) => (job) => lanes.markDone(job)),
  "ask-healthy-worker": () => replace(Trials, "wants", () => () => false),
  "check-letters": () => replace(DeadLetters, "check", () => async () => false),
  "read-past-other-keys": () => replace(GroupCore, "isStarved", () => () => false),
  "store-lanes": () => replace(Lanes, "settle", (settle) => () => void settle()),
  "hear-goodbye": () => replace(VirtualMembers, "goodbyeOf", () => () => undefined),
  "wait-until-due": () => replace(DueIndex, "shift", (shift) => (nowMs) => shift(nowMs + 500)),
  "keep-released-jobs-open": () => replace(DelayProgress, "add", (add) => (step) => add({ ...step, done: step.seen })),
  "inherit-delays": () =>
    replace(TopicSource, "load", (load) => async (signal) => {
      const state = await load(signal);
      state.position.delays = undefined;
      return state;
    }),
} satisfies Record<string, () => Restore>;

export type JobFault = keyof typeof JOB_FAULTS;
