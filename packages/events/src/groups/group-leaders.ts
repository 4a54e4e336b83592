/**
 * The groups that this keeper leads. A leader begins with the group's first member. It ends a while after the last
 * member has left, or when another keeper takes over.
 *
 * Owner: Groups. Bounds: `MAX_GROUPS`, and `MAX_MEMBERS` in each group.
 */
import { type DirectoryChange, decodeJoinGroup, type JoinGroup, MeshError } from "@meshwork/protocol";
import type { Channel } from "@meshwork/replicator";
import type { PeerCall } from "../host.js";
import type { Topics } from "../topics/topics.js";
import { leaderOf } from "./election.js";
import { GroupLeader } from "./group-leader.js";
import { GroupMemory } from "./group-memory.js";
import { LeaseSource } from "./lease-source.js";
import { TopicSource } from "./topic-source.js";

const MAX_GROUPS = 1_000;
const MAX_MEMBERS = 1_000;
const IDLE_MS = 60_000;
/** A keeper leads no group for this long after its start, so that keepers that start together first find each other. */
const SETTLE_MS = 1_000;
/** A keeper that cannot store the state of a group leaves all groups to other keepers for this long. */
const STEP_BACK_MS = 60_000;
const DISK_ERRORS: readonly string[] = ["MESH_E_DATA_DIR", "MESH_E_TOPIC_FULL"];

interface Led {
  /** The key of the topic. */
  readonly key: string;
  readonly leader: GroupLeader;
  /** Undefined while the group has members. */
  cancelIdleEnd: (() => void) | undefined;
}

export class GroupLeaders {
  readonly #topics: Topics;
  readonly #led = new Map<string, Led>();
  readonly #memory = new GroupMemory();
  readonly #stopWatching: () => void;
  readonly #startedAtMs: number;
  #cancelReturn = () => {};
  #isClosing = false;

  constructor(topics: Topics) {
    this.#topics = topics;
    this.#startedAtMs = topics.host.clock.nowMs();
    this.#stopWatching = topics.host.members.onChange((change) => this.#membersChanged(change));
  }

  sizes(): Record<string, number> {
    const leaders = [...this.#led.values()].map(({ leader }) => leader);
    const groupEvents = leaders.reduce((sum, { size }) => sum + size, 0);
    return { groupsLed: leaders.length, groupEvents, groupBytes: this.#memory.bytes };
  }

  /** Serves a member on another node. */
  async serve(channel: Channel, { body, from, signal }: PeerCall): Promise<void> {
    const { realms, rights } = this.#topics;
    if (from.guest !== undefined) throw new MeshError("MESH_E_REFUSED", "groups are for members of the mesh");
    const join = decodeJoinGroup(body);
    // A node asks for a lease on a topic when it is about to write to that topic.
    rights.check(realms.keyOf(join.topic), from, join.isAlone ? "writers" : "readers");
    const stop = () => channel.destroy();
    signal.addEventListener("abort", stop);
    try {
      await this.accept(channel, join, from.id);
    } finally {
      signal.removeEventListener("abort", stop);
    }
  }

  /** Serves a member until it leaves. */
  async accept(channel: Channel, join: JoinGroup, node: string): Promise<void> {
    const { host, realms } = this.#topics;
    const led = this.#ledFor(realms.keyOf(join.topic), join);
    if (led.leader.members >= MAX_MEMBERS)
      throw new MeshError("MESH_E_OVERLOADED", `the group ${join.group} has ${MAX_MEMBERS} members`);
    led.cancelIdleEnd?.();
    led.cancelIdleEnd = undefined;
    try {
      await led.leader.accept(channel, join, node);
    } finally {
      if (led.leader.members === 0 && !led.leader.isOver)
        led.cancelIdleEnd ??= host.clock.inBackground(IDLE_MS, () => void this.#end(led));
    }
  }

  /** Whether this keeper serves a member of the group, or is about to. */
  isBusy(key: string, group: string): boolean {
    const led = this.#led.get(`${key} ${group}`);
    return led !== undefined && led.cancelIdleEnd === undefined;
  }

  #leads(key: string): boolean {
    return leaderOf(this.#topics, key) === this.#topics.host.self.id;
  }

  #ledFor(key: string, { group, isAlone = false, fromNow = false, fromMs, isUnordered }: JoinGroup): Led {
    const topics = this.#topics;
    const { clock } = topics.host;
    if (this.#isClosing || !this.#leads(key))
      throw new MeshError("MESH_E_REFUSED", `another keeper hands out the work of ${key}`);
    if (clock.nowMs() - this.#startedAtMs < SETTLE_MS)
      throw new MeshError("MESH_E_REFUSED", "this keeper has just started");
    const name = `${key} ${isAlone ? "alone " : ""}${group}`;
    const known = this.#led.get(name);
    if (known !== undefined) return known;
    if (this.#led.size >= MAX_GROUPS)
      throw new MeshError("MESH_E_OVERLOADED", `this keeper hands out the work of ${MAX_GROUPS} groups`);
    const source = new (isAlone ? LeaseSource : TopicSource)({ topics, key, group, fromNow, fromMs });
    const onFailed = (error: unknown) => {
      void this.#end(led);
      this.#leaderFailed(key, group, error);
    };
    const leader = new GroupLeader({ clock, memory: this.#memory, source, isUnordered, onFailed });
    const led: Led = { key, leader, cancelIdleEnd: undefined };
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
    // A keeper that is short of space goes on leading until another keeper can.
    const { id } = this.#topics.host.self;
    for (const led of [...this.#led.values()]) if ((leaderOf(this.#topics, led.key) ?? id) !== id) void this.#end(led);
  }

  async #end(led: Led): Promise<void> {
    for (const [name, each] of this.#led) if (each === led) this.#led.delete(name);
    led.cancelIdleEnd?.();
    await led.leader.stop();
  }

  /** Stores the state of each group, so that another keeper can take over. */
  async close(): Promise<void> {
    this.#isClosing = true;
    this.#stopWatching();
    this.#cancelReturn();
    await Promise.all([...this.#led.values()].map((led) => this.#end(led)));
  }
}
