/**
 * Manages both sides of groups (docs/how-to/share-work.md). This node's programs join groups as workers, and this node
 * can lead the groups of the topics that it keeps.
 *
 * `Events` owns this class and ends it with `close`. The pool `memberships` limits the number of local workers.
 */
import { MeshError, type User } from "@meshwork/base";
import {
  type Backoff,
  decodeJoinGroup,
  type GroupFigures,
  type GroupJob,
  type GroupResult,
  hasRoomForGroup,
  madeAtOf,
  TOPIC_OPERATIONS,
  WORK_LIMITS,
  writerOfId,
} from "@meshwork/protocol";
import { type Channel, refusalIn } from "@meshwork/replicator";
import type { WorkEvent } from "../api/types.js";
import { CallTime } from "../time/call-time.js";
import { tenantOf } from "../topic-keys.js";
import type { Topic } from "../topics/topic.js";
import type { Topics } from "../topics/topics.js";
import { readersOf } from "../values/user-values.js";
import { leaderOf, newWorkerName } from "./election.js";
import { Goodbyes } from "./goodbyes.js";
import { GroupLeaders } from "./group-leaders.js";
import { GroupProgress } from "./group-progress.js";
import { GroupWorker } from "./group-worker.js";
import { LocalChannel } from "./local-channel.js";
import { rightToJoin } from "./webhook-name.js";

/** If no leader has accepted a new worker within this time, the worker's promise `joined` resolves with false. */
const JOINING_MS = 5_000;
const LONGEST_TIMER_MS = 2 ** 31 - 1;
/** One worker prefetches at most this part of the pool `prefetchedJobs`, which is smaller on a small machine. */
const PART_OF_POOL = 1 / 8;

export interface Joining {
  /** The client whose limits the worker counts against. Default: the node's own programs. */
  readonly user?: User;
  readonly group: string;
  readonly parallel: number;
  readonly retries: number;
  readonly backoff?: Backoff | undefined;
  /** Set if the worker takes only the events whose keys match this filter. */
  readonly key?: string | undefined;
  /** The name of the client to which the worker passes its jobs. `mesh topics` shows it if the worker is broken. */
  readonly client?: string | undefined;
  /**
   * If true, a new group begins with the events that are appended after this worker has joined (when the promise
   * `joined` resolves).
   */
  readonly fromNow?: boolean;
  /** A new group begins with the events from this Unix time on, by the clocks of their writers. */
  readonly fromMs?: number | undefined;
  /**
   * If the worker disappears, the leader waits at least this long before it reassigns the worker's jobs. It waits even
   * if the mesh declares the worker's node dead.
   */
  readonly graceMs?: number | undefined;
  /** Whether the group implements a lease, which only one worker can hold at a time (see lease.ts). */
  readonly isAlone?: boolean;
  /** Whether events with the same key may run at the same time. All workers of the group must use the same value. */
  readonly isUnordered?: boolean;
  /** The whole filter of the MQTT shared subscription that the group serves. */
  readonly subscription?: string;
  /**
   * Whether a distant leader may send jobs in advance. Set this only if `onJob` itself starts the job. A worker that
   * passes its jobs on to a client cannot tell when they start, and cannot take them back from a slow client.
   */
  readonly prefetches?: boolean;
  /** The ids of jobs that are already done. The worker reports them to the leader when it joins. */
  readonly finished?: readonly string[];
  readonly onJob: (job: GroupJob, answer: (result: Omit<GroupResult, "id">) => void) => void;
  /** Called each time that a leader has accepted the worker. */
  readonly onJoined?: () => void;
  /** Called each time that the worker has lost its leader, or has found none. */
  readonly onLost?: () => void;
  /** Called when the worker has left the group, even if jobs are still running. */
  readonly onLeft?: () => void;
}

export interface Membership {
  readonly worker: GroupWorker;
  /**
   * Resolves with true when a leader has accepted the worker, and with false if no leader answers for a while. Rejects
   * if this node may not join.
   */
  readonly joined: Promise<boolean>;
  /** Leaves the group, after waiting up to `timeoutMs` for the worker's running jobs. */
  readonly leave: (timeoutMs: number) => Promise<void>;
}

export class Groups {
  readonly goodbyes: Goodbyes;
  readonly leaders: GroupLeaders;
  readonly progress: GroupProgress;
  readonly #topics: Topics;
  readonly #memberships = new Map<Membership, { readonly key: string; readonly fail: (error: MeshError) => void }>();
  #isClosing = false;

  constructor(topics: Topics) {
    this.#topics = topics;
    this.goodbyes = new Goodbyes(topics);
    this.leaders = new GroupLeaders(topics, this.goodbyes);
    this.progress = new GroupProgress(topics);
    topics.removals.addUser(() => {
      for (const { key, fail } of [...this.#memberships.values()]) {
        const refusal = topics.removals.refusalOf(key);
        if (refusal !== undefined) fail(refusal);
      }
    });
  }

  sizes(): Record<string, number> {
    const prefetchedJobs = [...this.#memberships.keys()].reduce((sum, { worker }) => sum + worker.waiting, 0);
    return {
      ...this.leaders.sizes(),
      groupMembers: this.#memberships.size,
      groupsKnown: this.progress.size,
      prefetchedJobs,
    };
  }

  /** Returns the groups without workers, if this node leads the topic's groups. */
  async idle({ key }: Topic): Promise<readonly Pick<GroupFigures, "name" | "idleMs">[]> {
    if (leaderOf(this.#topics, key) !== this.#topics.host.self.id) return [];
    return (await this.progress.idle(key)).filter(({ name }) => !this.leaders.isBusy(key, name));
  }

  /**
   * Deletes a group at all keepers, unless it has workers. A worker that later uses the same group name starts a new
   * group.
   */
  async forget({ key }: Topic, group: string): Promise<void> {
    if (!this.leaders.isBusy(key, group)) await this.progress.forget(key, group);
  }

  /** Turns a job into the event that a program gets. */
  eventOf<T>(
    { name: topic }: Topic,
    { id, key, timeMs: time, attempt, body, isDeletion = false, headers: pairs, ...times }: GroupJob,
  ): Omit<WorkEvent<T>, "signal" | "retryAfter" | "giveUp"> {
    const { text, json } = readersOf(body);
    const writer = writerOfId(id);
    const from = { id: writer, name: this.#topics.host.members.byId(writer)?.name };
    const headers = Object.fromEntries(pairs);
    const n = Number(id.slice(id.lastIndexOf("/") + 1));
    const { expiresAtMs: expires, notBeforeMs: notBefore } = times;
    const at = madeAtOf(topic, time, headers);
    return { topic, key, headers, isDeletion, from, n, id, time, at, expires, notBefore, attempt, body, text, json };
  }

  join(topic: Topic, { onJob, onJoined, onLost, onLeft, finished, user, prefetches, ...join }: Joining): Membership {
    const { host } = this.#topics;
    const { clock } = host;
    if (host.leaf !== undefined)
      throw new MeshError("MESH_E_LEAF", "it joins no groups, because a group's leader has to watch its members");
    checkGroupOf(this.#topics, topic, join.group);
    this.#topics.removals.check(topic.key);
    if (this.#isClosing) throw new MeshError("MESH_E_CLOSED", "the node is closing");
    this.#topics.rights.checkOwn(topic.key, rightToJoin(join));
    const share = host.shares.open(user ?? host.shares.own.user);
    share.hold("memberships");
    let [settle, reject] = [(_: boolean) => {}, (_: unknown) => {}];
    const joined = new Promise<boolean>((...settlers) => {
      [settle, reject] = settlers;
    });
    // With `fromNow`, a new group normally begins with the events appended after the worker has reached the leader. But
    // the promise `joined` also resolves after a timeout, before the worker has reached a leader. The program may then
    // append events, which the group must not skip. So once `joined` has resolved, each further attempt to join asks
    // for the events since the call.
    const call = new CallTime(clock);
    let isSettled = false;
    const fromMs = () => join.fromMs ?? (join.fromNow && isSettled ? call.wallMs : undefined);
    const resolve = (hasJoined: boolean) => {
      isSettled = true;
      settle(hasJoined);
    };
    const name = newWorkerName(host);
    const stopWaiting = clock.inBackground(JOINING_MS, () => resolve(false));
    let leaderlessSinceMs: number | undefined;
    /** The name of the leader, if it runs a version from before key filters, pauses and delays. */
    let oldLeader: string | undefined;
    const isMember = (): boolean => this.#memberships.has(membership);
    const reportOld = (leader: string, lacks: "filters" | "pauses"): void =>
      host.report(
        { kind: "old-leader", topic: topic.key, group: join.group, leader, lacks },
        () => isMember() && oldLeader !== undefined,
      );
    const prefetchBytes = prefetches ? this.#prefetchBytesOf(join) : undefined;
    const worker = new GroupWorker({
      clock,
      soon: clock.soon,
      join: () => ({ ...join, fromMs: fromMs(), topic: topic.name, member: name, prefetchBytes }),
      backoff: join.backoff,
      share,
      finished,
      prefetch: prefetches ? { parallel: join.parallel, share } : undefined,
      open: async (body) => {
        const leader = leaderOf(this.#topics, topic.key);
        const { name = "", record } = (leader === undefined ? undefined : host.members.byId(leader)) ?? {};
        oldLeader = record === undefined || record.holdsDelays ? undefined : name;
        if (oldLeader === undefined || join.key === undefined)
          return this.#openToLeader(topic.key, leader, body, share.user);
        // Such a leader would send jobs of all keys, so the worker waits for another leader.
        reportOld(oldLeader, "filters");
        throw new MeshError("MESH_E_UNREACHABLE", `${oldLeader} knows no key filters`);
      },
      onJob: (job, answer) =>
        onJob(job, (result) => {
          const { error, pauseMs = join.backoff, isFinal } = result;
          if (oldLeader !== undefined && error !== undefined && (pauseMs !== undefined || isFinal))
            reportOld(oldLeader, "pauses");
          answer(result);
        }),
      onJoined: () => {
        leaderlessSinceMs = undefined;
        stopWaiting();
        resolve(true);
        onJoined?.();
      },
      onFailed: (error) => {
        onLost?.();
        const refusal = refusalIn(error);
        if (refusal !== undefined) reject(refusal);
        // Report a missing leader only after `JOINING_MS`. A shorter absence is normal after a node starts, and while
        // another keeper takes over.
        leaderlessSinceMs ??= clock.nowMs();
        if (clock.nowMs() - leaderlessSinceMs >= JOINING_MS)
          host.report(
            { kind: "no-leader", topic: topic.key, group: join.isAlone ? undefined : join.group, error },
            () => isMember() && leaderlessSinceMs !== undefined,
          );
      },
    });
    const leave = async (timeoutMs: number) => {
      await worker.close(Math.min(timeoutMs, LONGEST_TIMER_MS));
      if (worker.running === 0) this.goodbyes.add(name);
      this.#memberships.delete(membership);
      share.close();
      stopWaiting();
      resolve(false);
      onLeft?.();
    };
    const membership = { worker, joined, leave };
    const fail = (error: MeshError) => {
      this.#memberships.delete(membership);
      reject(error);
      worker.stop();
      onLost?.();
      if (!join.isAlone)
        host.report({ kind: "ended-by-deletion", topic: topic.key, what: `the group ${join.group}`, error });
      void leave(0);
    };
    this.#memberships.set(membership, { key: topic.key, fail });
    joined.catch(() => leave(0));
    return membership;
  }

  #prefetchBytesOf({ graceMs }: Pick<Joining, "graceMs">): number {
    // A worker with a grace period expects its process to block. It could not give waiting jobs back meanwhile.
    if (graceMs) return 0;
    const { total } = this.#topics.host.shares.pool("prefetchedJobs").limits;
    return Math.min(WORK_LIMITS.prefetchBytes, Math.floor(total * PART_OF_POOL));
  }

  async #openToLeader(key: string, leader: string | undefined, join: Uint8Array, user: User): Promise<Channel> {
    const { self, network, shares } = this.#topics.host;
    if (leader === undefined) throw new MeshError("MESH_E_NO_CANDIDATE", `no node keeps ${key} and hands out work`);
    if (leader !== self.id) return network.open(leader, TOPIC_OPERATIONS.work, join);
    const [near, far] = LocalChannel.pair();
    const share = shares.open(user);
    const joining = decodeJoinGroup(join);
    // A worker in the leader's own process prefetches nothing, although a busy process can make the leader seem distant.
    const served = this.leaders.accept(far, { ...joining, prefetchBytes: joining.prefetchBytes && 0 }, self.id, share);
    void served.catch((error) => far.reset(error)).then(() => share.close());
    return near;
  }

  /** Waits for the jobs that run on this node, but no longer than `timeoutMs`. */
  async close(timeoutMs: number): Promise<void> {
    this.#isClosing = true;
    await Promise.all([...this.#memberships.keys()].map(({ leave }) => leave(timeoutMs)));
    await this.leaders.close();
    this.progress.close();
  }
}

/** Throws if the topic cannot have a group or named reader of this name. */
export function checkGroupOf(topics: Topics, { key, name }: Topic, group: string): void {
  if (tenantOf(key) !== undefined || topics.realms.isRemote(key)) {
    const why = "groups and named readers do not work across a link between meshes";
    throw new MeshError("MESH_E_BAD_OPERATION", `${name}: ${why}`);
  }
  if (!hasRoomForGroup(name, group))
    throw new MeshError("MESH_E_BAD_OPERATION", `the names ${name} and ${group} are too long together`);
}
