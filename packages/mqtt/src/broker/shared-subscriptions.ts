/**
 * Shared subscriptions: `$share/checks/home/#` gives each message to one client of all sites. Each name and filter is a group of the mesh, so what nobody has
 * confirmed goes to another client, and waits in the log while there is none. `UnusedGroups` ends it when no session has it any more.
 *
 * Owner: the broker. Bound: `MAX_GROUPS`; a group without a client here is left.
 */
import type { Groups, Joining, Membership, Topic } from "@meshwork/events";
import { type GroupJob, type GroupResult, keyMatcher, MeshError } from "@meshwork/protocol";
import { Shares } from "../listeners/shares.js";
import type { Qos } from "../packets/packet.js";
import { userOf } from "../sessions/client-id.js";
import type { Session, Subscribed } from "../sessions/session.js";
import type { Message } from "../topics/message.js";
import { groupOf } from "./shared-groups.js";

const MAX_GROUPS = 200;
/** Messages that this node has at the same time, for each of its clients in a group. */
const PARALLEL = 100;
/** The client decides how often it tries. */
const RETRIES = 1_000;
/** For telling the keeper that the last client here has left. Otherwise it would wait for this node for 30 s. */
const LEAVING_MS = 1_000;

interface Group {
  /** Of the first member. */
  readonly user: string;
  readonly members: Map<Session, Subscribed>;
  readonly joined: Membership;
  /** Members that have got their SUBACK. */
  readonly ready: Set<Session>;
  /** Jobs that have come before. At most `PARALLEL`. */
  early: (() => void)[];
  next: number;
}

export class SharedSubscriptions {
  readonly #groups: Groups;
  readonly #topic: Topic;
  readonly #messageIn: (job: GroupJob) => Message | undefined;
  readonly #joined = new Map<string, Group>();
  readonly #shares = new Shares(MAX_GROUPS);

  constructor(groups: Groups, topic: Topic, messageIn: (job: GroupJob) => Message | undefined) {
    this.#groups = groups;
    this.#topic = topic;
    this.#messageIn = messageIn;
  }

  get size(): number {
    return this.#joined.size;
  }

  /** `filter`: without `$share/…/`. Resolves when the group has a place for this node. Throws MESH_E_OVERLOADED. */
  add(session: Session, subscription: Subscribed, filter: string): Promise<unknown> {
    const known = this.#joined.get(subscription.filter);
    if (known !== undefined) {
      known.members.set(session, subscription);
      return known.joined.joined;
    }
    const user = userOf(session.clientId);
    if (!this.#shares.take(user))
      throw new MeshError("MESH_E_OVERLOADED", `the clients of this node take part in ${this.#joined.size} groups`);
    const isWanted = keyMatcher(filter);
    const run = (job: GroupJob, answer: (result: Omit<GroupResult, "id">) => void): void => {
      const message = isWanted(job.key) ? this.#messageIn(job) : undefined;
      const [member, wanted] = this.#choose(group) ?? [];
      if (message === undefined) answer({});
      else if (member !== undefined && wanted !== undefined)
        member.offer({
          message,
          qos: Math.min(message.qos, wanted.qos) as Qos,
          retain: false,
          identifiers: wanted.identifier === undefined ? undefined : [wanted.identifier],
          event: undefined,
          onEnd: (isDone) => answer(isDone ? {} : { isBack: true }),
        });
      else if (group.members.size > 0) group.early.push(() => run(job, answer));
      else answer({ isBack: true });
    };
    const joined = this.#join(user, {
      group: groupOf(subscription.filter),
      parallel: PARALLEL,
      retries: RETRIES,
      fromNow: true,
      onJob: run,
    });
    const members = new Map([[session, subscription]]);
    const group: Group = { user, members, ready: new Set(), early: [], joined, next: 0 };
    this.#joined.set(subscription.filter, group);
    return joined.joined;
  }

  #join(user: string, options: Joining): Membership {
    try {
      return this.#groups.join(this.#topic, options);
    } catch (error) {
      this.#shares.giveBack(user);
      throw error;
    }
  }

  /** The client has got its SUBACK, or its CONNACK. */
  begin(session: Session, filter: string): void {
    const group = this.#joined.get(filter);
    if (!group?.members.has(session)) return;
    group.ready.add(session);
    for (const run of group.early.splice(0)) run();
  }

  /** In turn, but clients with room first. */
  #choose(group: Group): readonly [Session, Subscribed] | undefined {
    const all = [...group.members].filter(([session]) => group.ready.has(session));
    const first = group.next++ % Math.max(1, all.length);
    const inTurn = [...all.slice(first), ...all.slice(0, first)];
    return inTurn.find(([{ outbox }]) => outbox.isHalfEmpty) ?? inTurn[0];
  }

  remove(session: Session, filter: string): void {
    const group = this.#joined.get(filter);
    if (!group?.members.delete(session)) return;
    group.ready.delete(session);
    if (group.members.size > 0) return;
    this.#joined.delete(filter);
    this.#shares.giveBack(group.user);
    for (const run of group.early.splice(0)) run();
    void group.joined.leave(LEAVING_MS);
  }

  close(): void {
    for (const { joined } of this.#joined.values()) void joined.leave(0);
    this.#joined.clear();
  }
}
