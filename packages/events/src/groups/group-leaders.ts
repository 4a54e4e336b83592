/**
 * Manages the groups that this keeper leads. A `GroupLeader` starts when the group's first worker joins. It ends a
 * while after the last worker has left, or when another keeper takes over.
 *
 * `Groups` owns this class. The pools `groups` and `groupMembers` limit the number of groups and workers. Of the groups
 * that one peer or client has started, at most `MAX_IDLE` keep their `GroupLeader` while they have no workers.
 */
import { MeshError, type Share } from "@meshwork/base";
import { type DirectoryChange, decodeJoinGroup, type JoinGroup } from "@meshwork/protocol";
import type { Channel } from "@meshwork/replicator";
import type { SharedCall } from "../topics/peer-share.js";
import type { Topics } from "../topics/topics.js";
import { leaderOf } from "./election.js";
import type { Goodbyes } from "./goodbyes.js";
import { GroupLeader, type GroupLeaderOptions } from "./group-leader.js";
import { LeaseSource } from "./lease-source.js";
import { TopicSource } from "./topic-source.js";
import { rightToJoin } from "./webhook-name.js";

/** The approximate memory of one job id in a worker's join message. */
const ID_BYTES = 150;
const IDLE_MS = 60_000;
/**
 * A group's leader normally keeps running for a while after the last worker has left. The groups that one peer or
 * client has started may have at most this many such idle leaders. Beyond this number, the oldest idle leader ends at
 * once.
 */
const MAX_IDLE = 8;
/** A keeper leads no group for this long after its start, so that keepers that start together first find each other. */
const SETTLE_MS = 1_000;
/** If a keeper cannot store a group's state, it lets other keepers lead all groups for this long. */
const STEP_BACK_MS = 60_000;
/** When an uplink returns, the time server often answers before the keeper. Groups then wait this long for the keeper. */
const CORRECTION_MS = 60_000;
const DISK_ERRORS: readonly string[] = ["MESH_E_DATA_DIR", "MESH_E_TOPIC_FULL"];

interface Led {
  /** The topic, as `<mesh>/<topic>`. */
  readonly key: string;
  readonly leader: GroupLeader;
  readonly isAlone: boolean;
  /** The name of the peer or client that started the group. */
  readonly user: string;
  /** The number of workers that are connected or joining. */
  workers: number;
  /** Cancels the timer that ends an idle leader. Undefined while the group has workers. */
  cancelIdleEnd: (() => void) | undefined;
}

export class GroupLeaders {
  readonly #topics: Topics;
  readonly #goodbyes: Goodbyes;
  readonly #led = new Map<string, Led>();
  readonly #stops: readonly (() => void)[];
  readonly #startedAtMs: number;
  #cancelReturn = () => {};
  #jumpedAtMs = Number.NEGATIVE_INFINITY;
  #isClosing = false;

  constructor(topics: Topics, goodbyes: Goodbyes) {
    this.#goodbyes = goodbyes;
    this.#topics = topics;
    this.#startedAtMs = topics.host.clock.nowMs();
    const { host, replicas } = topics;
    this.#stops = [
      host.members.onChange((change) => this.#membersChanged(change)),
      // Between a step and the correction of the jobs, a leader would let jobs expire or run early.
      host.time.onChange((stepMs) => {
        if (stepMs > CORRECTION_MS && topics.clocks.awaitsKeeper) this.#jumpedAtMs = host.clock.nowMs();
        else if (stepMs === 0 || !host.time.isConfirmed) return;
        this.#readAgain((key) => replicas.ready(key)?.stamps?.mayCorrect);
      }),
      replicas.onTimesCorrected((corrected) => this.#readAgain((key) => key === corrected)),
    ];
    topics.removals.addUser(() => {
      for (const led of [...this.#led.values()]) if (topics.removals.refusalOf(led.key)) void this.#end(led);
    });
    topics.rules.onChange(() => this.#endThoseOfOthers());
  }

  sizes(): Record<string, number> {
    const leaders = [...this.#led.values()].map(({ leader }) => leader);
    const groupEvents = leaders.reduce((sum, { size }) => sum + size, 0);
    return {
      groupsLed: leaders.length,
      groupEvents,
      groupBytes: this.#topics.host.shares.pool("groupJobs").taken,
      groupRetries: leaders.reduce((sum, { counts }) => sum + counts.retrying, 0),
      groupLanes: leaders.reduce((sum, { counts }) => sum + counts.lanes, 0),
    };
  }

  /** Serves a worker that runs on another node. */
  async serve(channel: Channel, { body, from, signal, share }: SharedCall): Promise<void> {
    const { realms, rights } = this.#topics;
    if (from.guest !== undefined) throw new MeshError("MESH_E_REFUSED", "groups are for members of the mesh");
    const join = decodeJoinGroup(body);
    const [key, right] = [realms.keyOf(join.topic), rightToJoin(join)] as const;
    rights.check(key, from, right);
    const stopWatching = rights.watch(key, from, right, (refusal) => channel.reset(refusal));
    const stop = () => channel.destroy();
    signal.addEventListener("abort", stop);
    try {
      await this.accept(channel, join, from.id, share);
    } catch (error) {
      // A leader can stop while a worker is joining. This is not a failure, because the worker then joins the next
      // leader. So reset the channel instead of throwing an error that would be logged.
      if (error instanceof MeshError && error.code === "MESH_E_CLOSED") channel.reset(error);
      else throw error;
    } finally {
      stopWatching();
      signal.removeEventListener("abort", stop);
    }
  }

  /** Serves a worker until it leaves. */
  async accept(channel: Channel, join: JoinGroup, node: string, share: Share): Promise<void> {
    const { running, finished } = join;
    share.hold("groupMembers");
    share.hold("overhead", ID_BYTES * (running.length + finished.length));
    const led = this.#ledFor(this.#topics.realms.keyOf(join.topic), join, share);
    led.cancelIdleEnd?.();
    led.cancelIdleEnd = undefined;
    led.workers++;
    try {
      await led.leader.accept(channel, join, node, share);
    } finally {
      if (--led.workers === 0 && !led.leader.isOver) this.#becomeIdle(led);
    }
  }

  #becomeIdle(led: Led): void {
    const idle = [...this.#led.values()].filter(({ user, workers }) => user === led.user && workers === 0);
    led.cancelIdleEnd = this.#topics.host.clock.inBackground(IDLE_MS, () => void this.#end(led));
    if (idle.length > MAX_IDLE) void this.#end(idle[0]!);
  }

  /** Whether a worker of the group is connected to this keeper, or is joining. */
  isBusy(key: string, group: string): boolean {
    const led = this.#led.get(`${key} ${group}`);
    return led !== undefined && led.cancelIdleEnd === undefined;
  }

  #leads(key: string): boolean {
    return leaderOf(this.#topics, key) === this.#topics.host.self.id;
  }

  #ledFor(
    key: string,
    { group, isAlone = false, fromNow = false, fromMs, isUnordered, subscription }: JoinGroup,
    { user }: Share,
  ): Led {
    const topics = this.#topics;
    const { clock } = topics.host;
    topics.removals.check(key);
    if (this.#isClosing || !this.#leads(key))
      throw new MeshError("MESH_E_REFUSED", `another keeper hands out the work of ${key}`);
    if (clock.nowMs() - this.#startedAtMs < SETTLE_MS)
      throw new MeshError("MESH_E_REFUSED", "this keeper has just started");
    const name = `${key} ${isAlone ? "alone " : ""}${group}`;
    const known = this.#led.get(name);
    if (known !== undefined) return known;
    const hasJumped = clock.nowMs() - this.#jumpedAtMs < CORRECTION_MS && topics.clocks.awaitsKeeper;
    if (hasJumped && !isAlone && topics.replicas.ready(key)?.stamps?.mayCorrect)
      throw new MeshError("MESH_E_REFUSED", "this keeper's clock has just been set");
    const share = topics.host.shares.open(user);
    share.hold("groups");
    const source = new (isAlone ? LeaseSource : TopicSource)({
      topics,
      key,
      group,
      share,
      fromNow,
      fromMs,
      subscription,
    });
    const onFailed = (error: unknown) => {
      void this.#end(led);
      this.#leaderFailed(key, group, error);
    };
    const askAbout: GroupLeaderOptions["askAbout"] = (workers, onEnded) =>
      this.#goodbyes.ask(key, rightToJoin({ group, isAlone }), workers, onEnded);
    const leader = new GroupLeader({ clock, share, source, isUnordered, onFailed, askAbout });
    const led: Led = { key, leader, isAlone, user: user.name, workers: 0, cancelIdleEnd: undefined };
    this.#led.set(name, led);
    return led;
  }

  #leaderFailed(topic: string, group: string, error: unknown): void {
    const { host, reserve } = this.#topics;
    const stepsBack = error instanceof MeshError && DISK_ERRORS.includes(error.code);
    host.report({ kind: "leader-failed", topic, group, error, stepsBack });
    if (!stepsBack) return;
    host.members.setServesGroups(false);
    this.#cancelReturn();
    this.#cancelReturn = host.clock.inBackground(STEP_BACK_MS, () => host.members.setServesGroups(!reserve.isShort));
  }

  #membersChanged(change: DirectoryChange): void {
    if (this.#led.size === 0 || change.kind === "lagged") return;
    const { kind, entry } = change;
    const before = kind === "updated" ? change.previous.record : undefined;
    if (before?.bootNonce === entry.record.bootNonce && before.servesGroups === entry.record.servesGroups) return;
    for (const { leader } of this.#led.values()) leader.checkAbsent();
    this.#endThoseOfOthers();
  }

  /**
   * Stops leading the groups that this keeper should no longer lead. Low disk space is one reason to give up a group,
   * but only once another keeper can take over.
   */
  #endThoseOfOthers(): void {
    const { id } = this.#topics.host.self;
    for (const led of [...this.#led.values()])
      if ((leaderOf(this.#topics, led.key) ?? id) !== id || !this.#topics.rights.isKeeper(led.key)) void this.#end(led);
  }

  /** Ends the leaders of these topics. The workers join new leaders, which read the jobs with their true times. */
  #readAgain(isAffected: (key: string) => boolean | undefined): void {
    for (const led of [...this.#led.values()]) if (!led.isAlone && isAffected(led.key)) void this.#end(led);
  }

  async #end(led: Led): Promise<void> {
    for (const [name, each] of this.#led) if (each === led) this.#led.delete(name);
    led.cancelIdleEnd?.();
    await led.leader.stop();
  }

  /** Stores the state of each group, so that another keeper can take over. */
  async close(): Promise<void> {
    this.#isClosing = true;
    for (const stop of this.#stops) stop();
    this.#cancelReturn();
    await Promise.all([...this.#led.values()].map((led) => this.#end(led)));
  }
}
