/**
 * Deliberate bugs that the simulator injects into this package, to prove that its checks detect them. Each bug is named
 * after the rule that it breaks. Its function replaces a method, and returns a function that restores the original.
 */

import { intersect, LogRetention, Position } from "@meshwork/log";
import { Admission, HomeChoice } from "@meshwork/protocol";
import { OwnLosses, Replicator, TopicCore } from "@meshwork/replicator";
import { Progress } from "../derived/progress.js";
import type { CoreJob } from "../groups/core-types.js";
import { GroupCore } from "../groups/group-core.js";
import { GroupLeader } from "../groups/group-leader.js";
import { GroupMemory } from "../groups/group-memory.js";
import { PrefetchWindow } from "../groups/prefetch-window.js";
import { TopicSource } from "../groups/topic-source.js";
import { WaitingJobs } from "../groups/waiting-jobs.js";
import { Watermarks } from "../sites/watermarks.js";
import { Cursor } from "../state/cursor.js";
import { IncrementBudget } from "../state/increments.js";
import { LatestValues } from "../state/latest-values.js";
import { Following } from "../tables/following.js";
import { KeeperContact } from "../tables/keeper-contact.js";
import { Losses } from "../topics/losses/losses.js";
import { PassCheck } from "../topics/scrub/pass-check.js";
import { Scrub } from "../topics/scrub/scrub.js";
import { Appends } from "../topics/storage/appends.js";
import { Removals } from "../topics/storage/removals.js";
import { Replicas } from "../topics/storage/replicas.js";
import { RuleDays } from "../topics/storage/rule-days.js";
import { TopicFolders } from "../topics/storage/topic-folders.js";
import { TopicGuard } from "../topics/storage/topic-guard.js";

export type Restore = () => void;

/**
 * Replaces a method of a class with the result of `make`. `make` receives the original method, bound to the instance.
 */
export function replace<Owner extends object, Name extends keyof Owner>(
  { prototype }: { readonly prototype: Owner },
  name: Name,
  make: (real: Owner[Name], owner: Owner) => Owner[Name],
): Restore {
  type Method = (...parameters: unknown[]) => unknown;
  const real = prototype[name] as Method;
  const set = (method: Method) => void Reflect.set(prototype, name, method);
  set(function (this: Owner, ...parameters) {
    return (make(real.bind(this) as Owner[Name], this) as Method)(...parameters);
  });
  return () => set(real);
}

/**
 * Applies `change` to each job that a group's leader reads from the topic. A job for which `change` returns undefined
 * is lost.
 */
const changeJobs = (change: <Job extends CoreJob>(job: Job) => Job | undefined): Restore =>
  replace(GroupCore, "handle", (handle) => (event) => {
    if (event.kind !== "found") return handle(event);
    const job = change(event.job);
    return job === undefined ? [] : handle({ ...event, job });
  });

/**
 * A cursor is stored either in full or as an incremental update. This function forces `count` incremental updates after
 * each full write. Simulated topics have so few writers that their cursors would otherwise always be written in full.
 */
export function forceIncrements(count: number): Restore {
  const restores = [
    replace(IncrementBudget, "hasRoom", (_, budget) => () => budget.count < count),
    replace(IncrementBudget, "spend", (_, budget) => () => ++budget.count > 0),
  ];
  return () => {
    for (const restore of restores) restore();
  };
}

/** Lets prefetched jobs wait at their worker for an hour. */
const postponeDeadlines = (): Restore =>
  replace(WaitingJobs, "add", (add) => (jobs, stampMs) => add(jobs, (stampMs ?? 0) + 3_600_000));

export const PLANTED_FAULTS = {
  "hand-out-every-job": () => changeJobs((job) => (job.id.endsWith("/7") ? undefined : job)),
  "ask-writers": () => replace(Watermarks, "markOf", () => () => ({ untilMs: Number.MAX_SAFE_INTEGER, end: "" })),
  "store-watermarks": () => replace(Watermarks, "settle", () => async () => {}),
  // The check takes the missing events as accounted for, and does not hold them against their writer.
  "count-losses": () =>
    replace(Losses, "inquire", (inquire) => async (...question) => {
      const { coming, gone, atWriter, ...rest } = await inquire(...question);
      return { ...rest, coming: [], gone: [], atWriter: [], accepted: [...coming, ...gone, ...atWriter] };
    }),
  "one-job-per-key": () => changeJobs((job) => ({ ...job, key: undefined })),
  "await-previous-members": () =>
    replace(TopicSource, "load", (load) => async (signal) => ({ ...(await load(signal)), members: [] })),
  "report-finished-jobs": () =>
    replace(
      GroupLeader,
      "accept",
      (accept) =>
        (channel, join, ...rest) =>
          accept(channel, { ...join, finished: [] }, ...rest),
    ),
  "wait-for-lost-member": () => replace(TopicSource, "fateOf", () => () => "ended"),
  "read-ahead": () => replace(GroupMemory, "hasRoomFor", () => (group) => group.size < 2),
  "give-back-waiting-jobs": postponeDeadlines,
  "drop-waiting-jobs": () => {
    const restores = [postponeDeadlines(), replace(WaitingJobs, "clear", () => () => [])];
    return () => {
      for (const restore of restores) restore();
    };
  },
  "spare-waiting-jobs": () => replace(PrefetchWindow, "waiting", () => () => []),
  "follow-tables": () => replace(Following, "wants", () => () => false),
  "hear-keepers": () => replace(KeeperContact, "sample", () => () => Number.POSITIVE_INFINITY),
  "later-time-wins": () =>
    replace(LatestValues, "apply", (apply, values) => (key, change) => {
      values.drop(key);
      return apply(key, change);
    }),
  "store-confirmations": () => replace(Cursor, "confirm", () => async () => {}),
  "confirm-only-what-was-read": () =>
    replace(Cursor, "confirm", (confirm) => (position) => {
      for (const writer of position.writers)
        for (const { incarnation, n } of position.endsOf(writer)) position.add(writer, incarnation, n + 1);
      return confirm(position);
    }),
  "load-progress": () => replace(Progress, "load", () => async () => {}),
  "store-before-confirming": () => {
    let count = 0;
    return replace(Appends, "add", (add) => (key, events, how, done) => {
      if (++count % 20 === 0) done(undefined, "", 0);
      else add(key, events, how, done);
    });
  },
  "close-logs": () => replace(Replicas, "close", () => async () => {}),
  "keepers-expire": () => replace(LogRetention, "expire", () => async () => {}),
  "writers-expire": () => replace(LogRetention, "expireConfirmed", () => async () => {}),
  "expire-only-old": () =>
    replace(LogRetention, "expire", (_, retention) => async () => void (await retention.trim(0))),
  "doubt-clock": () => replace(TopicGuard, "heldMs", () => () => Number.POSITIVE_INFINITY),
  "expire-only-confirmed": () =>
    replace(RuleDays, "check", (check, days) => () => {
      check();
      const { log, keeps } = days.replicator.options;
      if (!keeps && days.days !== undefined) log.retention.expire(days.days * 86_400_000).catch(() => {});
    }),
  "forgo-deleted": () => {
    // This bug makes a keeper accept deleted events when they are sent again. It disables `forgo`, which marks events
    // as deleted so that the log refuses them. The keeper would still reject those events as too old, so the bug also
    // makes `ageOf` return 0.
    const restores = [
      replace(LogRetention, "forgo", () => async () => {}),
      replace(LogRetention, "ageOf", () => () => 0),
    ];
    return () => {
      for (const restore of restores) restore();
    };
  },
  "hold-back-confirmed": () => replace(TopicCore, "holdsBack", () => () => false),
  "answer-with-losses": () => replace(OwnLosses, "answerFor", () => () => ({})),
  "move-home": () => replace(HomeChoice, "lostHome", () => () => {}),
  "refuse-revoked": () => replace(Admission, "isRevoked", () => () => false),
  "push-again-after-move": () => {
    const confirmed = new WeakSet<Replicator>();
    return replace(Replicator, "keepersAre", (keepersAre, replicator) => (keepers) => {
      if (replicator.options.leaf && replicator.states.some(({ lacks }) => lacks === 0)) confirmed.add(replicator);
      keepersAre(confirmed.has(replicator) ? [] : keepers);
    });
  },
  "remove-files": () => replace(TopicFolders, "remove", () => async () => {}),
  "refuse-deleted": () => replace(Removals, "refusalOf", () => () => undefined),
  "spare-lookalikes": () => replace(Removals, "isDeadLetterTopic", () => async () => true),
  "scrub-logs": () => replace(Scrub, "checkFile", () => async () => {}),
  "scrub-passes": () => {
    const restores = (["run", "restoreFile"] as const).map((name) => replace(PassCheck, name, () => async () => {}));
    return () => {
      for (const restore of restores) restore();
    };
  },
  "search-gaps": () =>
    replace(Position, "missing", (missing, position) => (writer, ...range) => {
      for (const { gaps } of position.endsOf(writer)) intersect(gaps.ranges(), gaps.ranges());
      return missing(writer, ...range);
    }),
} satisfies Record<string, () => Restore>;

export type PlantedFault = keyof typeof PLANTED_FAULTS;
