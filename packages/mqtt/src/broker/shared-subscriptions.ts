/**
 * Implements shared subscriptions: `$share/checks/home/#` delivers each message to only one subscriber across all
 * sites. Each pair of a name (here `checks`) and a filter (here `home/#`) is a meshwork group, and each message is a
 * job of that group. If a client does not acknowledge a message, the group gives the message to another client. While
 * no client is connected, messages wait in the log. `UnusedGroups` deletes the group when no session has the
 * subscription any more.
 *
 * `Broker` owns this object, whose size is bounded by the hub's limit on shared subscriptions. The hub leaves a group
 * when the group's last subscriber at this hub has gone.
 */

import { type Hold, type Share, sleep, withTimeout } from "@meshwork/base";
import type { Groups, HostClock, Joining, Membership, Topic } from "@meshwork/events";
import type { Position } from "@meshwork/log";
import { type GroupJob, type GroupResult, headersForHub, LARGE_KEY, WORK_LIMITS } from "@meshwork/protocol";
import { LimitError, noRoom } from "../limits.js";
import { topicMatcher } from "../packets/filters.js";
import { Reason } from "../packets/packet.js";
import { deliveryOf, hasEvent } from "../sessions/delivery.js";
import type { Session } from "../sessions/session.js";
import type { Subscribed } from "../sessions/subscription-set.js";
import { loadLarge, PART_BYTES, readHead } from "../topics/large-events.js";
import { type KeyedEvent, type Message, messageOf } from "../topics/message.js";
import type { Beginning, SharedBacklog } from "./shared-backlog.js";
import { earliest, groupOf } from "./shared-groups.js";

/**
 * The maximum number of times that the group retries a message. The number is very high, because MQTT itself sets no
 * limit on how often an unacknowledged message is delivered again.
 */
const RETRIES = 1_000;
/**
 * When a shared subscription's last subscriber at this hub has gone, the hub tries for this long to tell the group's
 * leader that it is leaving. If the leader is not told, the leader waits 30 s for the hub to return.
 */
const LEAVING_MS = 1_000;
/**
 * A large MQTT message is stored as several events, its parts. A hub can get the message's job from the group before
 * all parts have reached the hub. The hub then waits up to this long for the parts.
 */
const PARTS_MS = 60_000;
/**
 * While the send queues of all subscribers are full, a large message stays on disk, and the hub checks again at this
 * interval.
 */
const FULL_QUEUES_MS = 100;
/**
 * While the MQTT user's share is short of memory, the hub pauses before it loads a large message. It pauses at most
 * this many times, for `FULL_QUEUES_MS` each time.
 */
const TIGHT_WAITS = 20;
const JOIN_AGAIN_MS = 1_000;
/** When a shared subscription's group starts, it reads from the log. These reads take about this much memory. */
const BEGINNING_BYTES = 64 * 1024;

type Answer = (result: Omit<GroupResult, "id">) => void;

export interface SharedSubscriptionsOptions {
  readonly groups: Groups;
  readonly topic: Topic;
  readonly clock: HostClock;
  readonly signal: AbortSignal;
  /**
   * Returns the message as clients get it. Returns undefined if the message is too old, or if a newer retained message
   * has replaced it.
   */
  readonly checked: (message: Message, job: GroupJob) => Message | undefined;
  readonly backlog: SharedBacklog;
  /** Returns the earliest time at which a stored session of this hub has made the subscription. */
  readonly subscribedAtMs: (filter: string) => number | undefined;
  readonly onError: (error: unknown) => void;
}

interface Group {
  /** The whole filter, with `$share/…/`. */
  readonly filter: string;
  /**
   * The share to which the group's use of this node's resources is charged. The share belongs to the MQTT user who
   * subscribed first, and outlives that user's connection.
   */
  readonly account: Share;
  readonly slot: Hold;
  readonly isWanted: (topic: string | undefined) => boolean;
  readonly members: Map<Session, Subscribed>;
  /** The subscribers that have been sent their SUBACK, in the order in which they take turns to receive messages. */
  readonly ready: Set<Session>;
  /** The jobs that arrived while no subscriber was ready. */
  readonly early: (() => void)[];
  /**
   * This position lists the events that the hub does not deliver, because the group had queued them for sessions that
   * have since ended.
   */
  unwanted?: Position | undefined;
  /** Resolves when the other hubs have been asked whether their sessions want the events in `unwanted`. */
  asking?: Promise<void> | undefined;
  membership?: Membership;
  begun?: Promise<unknown>;
}

export class SharedSubscriptions {
  readonly #options: SharedSubscriptionsOptions;
  readonly #joined = new Map<string, Group>();

  constructor(options: SharedSubscriptionsOptions) {
    this.#options = options;
  }

  get size(): number {
    return this.#joined.size;
  }

  /**
   * Adds a session to a shared subscription. `filter` is the subscription's filter without `$share/…/`. Resolves when
   * this node has joined the subscription's group. Throws a LimitError if the MQTT user has too many shared
   * subscriptions.
   */
  add(session: Session, subscription: Subscribed, filter: string, isNew: boolean): Promise<unknown> {
    const group = this.#joined.get(subscription.filter) ?? this.#join(session, subscription, filter, isNew);
    group.members.set(session, subscription);
    return group.begun!;
  }

  #join(session: Session, subscription: Subscribed, filter: string, isNew: boolean): Group {
    const { groups, topic, clock, backlog, subscribedAtMs } = this.#options;
    const { account } = session.share;
    // Check the MQTT user's memory as well as its number of shared subscriptions. The number alone is not enough,
    // because a client can subscribe and unsubscribe in quick succession. The subscription then no longer counts,
    // although its group is still starting and using memory.
    if (isNew && !account.hasRoom("overhead", BEGINNING_BYTES)) throw noRoom(account, "overhead", BEGINNING_BYTES);
    const slot = account.tryHold("mqttSharedSubscriptions");
    if (slot === undefined)
      throw new LimitError(Reason.quotaExceeded, "its user has too many shared subscriptions", "sharedSubscriptions");
    const group: Group = {
      filter: subscription.filter,
      account,
      slot,
      isWanted: topicMatcher(filter),
      members: new Map(),
      ready: new Set(),
      early: [],
    };
    const joining: Joining = {
      ...{ group: groupOf(subscription.filter), parallel: WORK_LIMITS.parallel, retries: RETRIES, isUnordered: true },
      // When a session resumes, the keeper may have no stored progress for the subscription's group. The group must
      // then begin with the messages from the time at which the oldest session subscribed, even if a new client
      // joins first. Otherwise that session would miss the messages since then.
      ...{ fromNow: true, fromMs: subscribedAtMs(subscription.filter) ?? (isNew ? undefined : subscription.sinceMs) },
      user: account.user,
      subscription: subscription.filter,
      onJob: (job, answer) => this.#run(group, job, answer),
      onLeft: () => void this.#joinAgain(subscription.filter, group, { ...joining, fromMs: clock.wallMs() }),
    };
    this.#joined.set(subscription.filter, group);
    const begin = async () => {
      let beginning: Beginning = {};
      try {
        if (isNew) beginning = await backlog.beginningOf(group.filter, account);
      } finally {
        // Join even if the sessions could not be read, because other clients may have become members meanwhile.
        const fromMs = earliest(joining.fromMs, beginning.sinceMs);
        if (this.#joined.get(group.filter) === group) group.membership = groups.join(topic, { ...joining, fromMs });
      }
      group.unwanted = beginning.unwanted;
      const hasJoined = await group.membership?.joined;
      if (!hasJoined && isNew && session.isLasting && this.#joined.get(group.filter) === group)
        backlog.warnOfLateStart(group.filter);
    };
    const memory = account.count("overhead", BEGINNING_BYTES);
    group.begun = begin().finally(() => memory.release());
    return group;
  }

  /**
   * Rejoins a group that has ended because a rule deleted the topic. The clients stay subscribed, so the hub retries
   * until the rule is cleared.
   */
  async #joinAgain(filter: string, group: Group, joining: Joining): Promise<void> {
    const { groups, topic, signal } = this.#options;
    const isWanted = () => this.#joined.get(filter) === group && !signal.aborted;
    while (isWanted()) {
      await this.#pause(JOIN_AGAIN_MS);
      try {
        if (isWanted()) group.membership = groups.join(topic, joining);
        return;
      } catch {
        // `join` throws while the topic is still deleted, so the loop tries again.
      }
    }
  }

  #run(group: Group, job: GroupJob, answer: Answer): void {
    const { signal, onError } = this.#options;
    const headers = headersForHub({ headers: Object.fromEntries(job.headers), isOfProgram: job.isOfProgram });
    const head = job.key === LARGE_KEY ? readHead(headers) : undefined;
    const offer = (content: Omit<KeyedEvent, "expiresAtMs">) => this.#offer(group, job, content, answer);
    if (!group.isWanted(head?.key ?? job.key)) answer({});
    else if (head === undefined) offer({ key: job.key, body: job.body, headers });
    else
      this.#loadLarge(group, job.id, headers, head.count).then(
        (large) => offer(large!),
        (error) => {
          if (!signal.aborted) onError(error);
          answer({ isBack: signal.aborted });
        },
      );
  }

  /**
   * Loads a large message from the log. It first waits until it can reserve the memory in `account`, the share to which
   * the group is charged. The memory must be limited because a group hands out 1,000 jobs at once, and each job can
   * refer to megabytes of data.
   */
  async #loadLarge({ account, members }: Group, id: string, headers: Record<string, string>, parts: number) {
    const { topic, clock, signal } = this.#options;
    const room = await account.queue("mqttLargeJobs", 2 * parts * PART_BYTES, signal);
    try {
      // While memory is short, delay loading this message, so that messages arriving from clients get the memory first.
      // This message can wait, because it is already on disk.
      for (let left = TIGHT_WAITS; left > 0 && !signal.aborted && account.isTight("memory"); left--)
        await this.#pause(FULL_QUEUES_MS);
      while (members.size > 0 && !signal.aborted && [...members.keys()].every(({ outbox }) => !outbox.queue.hasRoom))
        await this.#pause(FULL_QUEUES_MS);
      const load = (timeout: AbortSignal) =>
        loadLarge(topic, { id, headers }, AbortSignal.any([signal, timeout]), true);
      return await withTimeout(clock, PARTS_MS, load);
    } finally {
      room.release();
    }
  }

  /** Waits, but not beyond the hub's end. */
  #pause(ms: number): Promise<void> {
    return sleep(this.#options.clock, ms, this.#options.signal);
  }

  #offer(group: Group, job: GroupJob, content: Omit<KeyedEvent, "expiresAtMs">, answer: Answer): void {
    if (group.members.size === 0) return void answer({ isBack: true });
    if (group.ready.size === 0) return void group.early.push(() => this.#offer(group, job, content, answer));
    const found = messageOf({ ...content, expiresAtMs: job.expiresAtMs });
    const message = found && this.#options.checked(found, job);
    if (message === undefined) return void answer({});
    if (group.unwanted && hasEvent(group.unwanted, job.id)) {
      group.asking ??= this.#askOtherHubs(group);
      return void group.asking.then(() => (group.unwanted ? answer({}) : this.#offer(group, job, content, answer)));
    }
    const session = chooseIn(group);
    const share = { onEnd: (isDone: boolean) => answer(isDone ? {} : { isBack: true }) };
    session.offer({ ...deliveryOf(message, [group.members.get(session)!], undefined), share });
  }

  /** A session of another hub may have waited for the earlier messages, although this hub had not heard of it. */
  async #askOtherHubs(group: Group): Promise<void> {
    const { backlog, signal } = this.#options;
    const isWanted = await backlog.isWantedElsewhere(group.filter, group.account);
    group.asking = undefined;
    // If the hub has left the group meanwhile, the jobs go back to the group.
    if (isWanted || group.members.size === 0 || signal.aborted) group.unwanted = undefined;
    else {
      const what = `the new subscription ${JSON.stringify(group.filter)} skips earlier messages`;
      backlog.warnOfSkipping(what, isWanted === false);
    }
  }

  /** Starts delivering the group's messages to the session. Call this after its SUBACK or CONNACK. */
  begin(session: Session, filter: string): void {
    const group = this.#joined.get(filter);
    if (!group?.members.has(session)) return;
    group.ready.add(session);
    for (const run of group.early.splice(0)) run();
  }

  remove(session: Session, filter: string): void {
    const group = this.#joined.get(filter);
    if (!group?.members.delete(session)) return;
    group.ready.delete(session);
    if (group.members.size > 0) return;
    this.#joined.delete(filter);
    group.slot.release();
    for (const run of group.early.splice(0)) run();
    void group.membership?.leave(LEAVING_MS);
  }

  close(): void {
    for (const { membership } of this.#joined.values()) void membership?.leave(0);
    this.#joined.clear();
  }
}

/** Chooses the subscriber with the fewest unacknowledged messages. Subscribers with equal numbers take turns. */
function chooseIn({ ready }: Group): Session {
  let chosen: Session | undefined;
  for (const session of ready) {
    // Without this comparison, a subscriber that acknowledges nothing would end up holding all of the group's jobs.
    if (chosen === undefined || session.outbox.size < chosen.outbox.size) chosen = session;
    if (chosen.outbox.size === 0) break;
  }
  ready.delete(chosen!);
  ready.add(chosen!);
  return chosen!;
}
