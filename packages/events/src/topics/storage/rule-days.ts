/**
 * Applies the `days` of a signed rule to one replica (docs/topic-logs.md). Without such a rule, it does nothing.
 *
 * 1. A keeper expires events through its `Retention`, which asks for `days`.
 * 2. A writer asks a keeper what it has, and then expires the files that the keeper has confirmed.
 * 3. A new keeper counts as deleted what other keepers have deleted and none of them holds. Writers wait meanwhile,
 *    because they would push these events again.
 * 4. The records of groups, retained messages and sessions never expire.
 *
 * Owner: a Replica, which ends it with `close`. Bound: one check at a time, and one round of questions.
 */

import { Position, writerOf } from "@meshwork/log";
import { groupOfFailed } from "@meshwork/protocol";
import { askKeeper, type KeeperHas, type Replicator } from "@meshwork/replicator";
import type { EventsHost } from "../../host.js";
import { sleep } from "../../timers.js";
import type { TopicRules } from "../access/topic-rules.js";
import { holdsFailedEvents } from "./failed-events.js";
import { ownRuleOf } from "./own-rule.js";
import { DAY_MS, expireEveryMs } from "./retention.js";

/** A new keeper lets writers wait this long for keepers that do not answer. A dead keeper is unlisted by then. */
const NEW_KEEPER_MS = 20_000;
const ASK_AGAIN_MS = 250;

/** Returns the days of a topic. `isFailed` says whether the topic holds the failed events of a group. */
export function ruleDaysOf(host: EventsHost, rules: TopicRules, key: string, isFailed: boolean): number | undefined {
  if (rules.ownerOf(key) === undefined) return rules.of(key)?.days;
  if (groupOfFailed(key) === undefined) return undefined;
  return (isFailed ? rules.of(key) : ownRuleOf(host, key))?.days;
}

export interface RuleDaysOptions {
  readonly host: EventsHost;
  readonly rules: TopicRules;
  readonly key: string;
  readonly replicator: Replicator;
  readonly isCompacted: boolean;
  /** Lets a keeper apply its limits. */
  readonly applyLimits: () => void;
}

export class RuleDays {
  /** Undefined if no rule limits the age of the topic's events. */
  days: number | undefined;
  readonly replicator: Replicator;
  readonly #options: RuleDaysOptions;
  readonly #stop = new AbortController();
  /** Undefined until the log of a topic with such a name has an event. */
  #holdsFailedEvents: boolean | undefined;
  #isNewKeeper: boolean;
  #expiredAtMs = Number.NEGATIVE_INFINITY;
  #checking: Promise<void> | undefined;
  #joining: Promise<void> | undefined;

  constructor(options: RuleDaysOptions) {
    const { log, keeps } = options.replicator.options;
    this.replicator = options.replicator;
    this.#options = options;
    // A compacting keeper wants the newest value of each key, even if other keepers have deleted it.
    this.#isNewKeeper = keeps && !options.isCompacted && !this.#hasOthers(log.seen);
  }

  /** Resolves when this keeper knows which events it does not want. Undefined if there is nothing to wait for. */
  get joining(): Promise<void> | undefined {
    return this.#joining;
  }

  /** Call this when the replica has opened, when the rules have changed, and every few seconds. */
  check(): void {
    const { host, rules, key } = this.#options;
    if (this.#stop.signal.aborted) return;
    this.#updateDays();
    if (this.days === undefined && rules.of(key)?.days === undefined) return;
    if (this.#isNewKeeper && ruleDaysOf(host, rules, key, true) !== undefined) {
      this.#isNewKeeper = false;
      this.#joining = this.#attempt(this.#forgoDeleted(), () => (this.#joining = undefined));
    }
    this.#checking ??= this.#attempt(this.#expire(), () => (this.#checking = undefined));
  }

  /** The disk may be full. A later check deletes what has expired. */
  #attempt(work: Promise<void>, onEnd: () => void): Promise<void> {
    return work.catch(() => {}).finally(onEnd);
  }

  #updateDays(): void {
    const { host, rules, key } = this.#options;
    const days = ruleDaysOf(host, rules, key, this.#holdsFailedEvents === true);
    if (days !== this.days) this.#expiredAtMs = Number.NEGATIVE_INFINITY;
    this.days = days;
  }

  async #expire(): Promise<void> {
    const { host, key, replicator, applyLimits } = this.#options;
    const { log, keeps } = replicator.options;
    if (groupOfFailed(key) !== undefined) this.#holdsFailedEvents ??= await holdsFailedEvents(log);
    this.#updateDays();
    if (this.days === undefined || this.#stop.signal.aborted) return;
    if (keeps) return applyLimits();
    if (host.clock.nowMs() - this.#expiredAtMs < expireEveryMs(this.days) || log.held.count === 0) return;
    const answers = (await Promise.all(replicator.keepers.map(({ id }) => this.#confirmedBy(id)))).flat();
    if (answers.length > 0) this.#expiredAtMs = host.clock.nowMs();
    // The rule may change while the node waits for keepers or for its disk.
    for (const has of answers) if (this.days !== undefined) await log.expireConfirmed(this.days * DAY_MS, has);
  }

  /** A former keeper also has events of other writers, and a former writer may be allowed only to read. */
  async #confirmedBy(keeper: string): Promise<KeeperHas[]> {
    const { replicator } = this.#options;
    const questions = ["own events", "all events"] as const;
    for (const about of this.#hasOthers(replicator.options.log.seen) ? questions.toReversed() : questions) {
      const has = this.#stop.signal.aborted ? undefined : await askKeeper(replicator, keeper, about);
      if (has !== undefined) return [has];
    }
    return [];
  }

  #hasOthers({ writers }: Position): boolean {
    const own = writerOf(this.#options.host.self.id);
    return [...writers].some((writer) => writer !== own);
  }

  /** Gives up nothing unless all listed keepers answer, because a silent keeper may still hold the events. */
  async #forgoDeleted(): Promise<void> {
    const { replicator } = this;
    const { log, clock, mayFindKeepers } = replicator.options;
    const { signal } = this.#stop;
    for (const untilMs = clock.nowMs() + NEW_KEEPER_MS; !signal.aborted && clock.nowMs() < untilMs; ) {
      const { keepers } = replicator;
      const isListComplete = !mayFindKeepers();
      const answers = await Promise.all(keepers.map(({ id }) => askKeeper(replicator, id, "all events")));
      if (isListComplete && keepers === replicator.keepers && answers.every((has) => has !== undefined)) {
        const deleted = new Position();
        for (const { seen } of answers) deleted.merge(seen);
        for (const { held } of answers) deleted.removeAll(held);
        await log.forgo(deleted);
        return replicator.handle({ kind: "changed" });
      }
      await sleep(clock, ASK_AGAIN_MS, signal);
    }
  }

  /** Stop the replicator first, which ends the questions to keepers. */
  async close(): Promise<void> {
    this.#stop.abort();
    await Promise.all([this.#checking, this.#joining]);
  }
}
