/**
 * Runs the groups that have members: it gives each `Group` its requests and its timer. Members exist only in memory, so
 * they join again after a restart.
 *
 * A group is removed with its last member. The pool `kafkaMembers` bounds the members, and with them the groups.
 */
import type { Hold } from "@meshwork/base";
import type { BrokerHost, Call } from "../call.js";
import { ErrorCode } from "../wire/error-codes.js";
import type { RequestOf, ResponseOf } from "../wire/messages.js";
import { Group, type Joiner, MAX_MEMBERS } from "./group.js";
import { CONSUMER, subscribedTopics } from "./protocols.js";

/** Kafka's minimum is 6 s, but tests of programs like shorter sessions. The maximum is Kafka's. */
const [MIN_SESSION_MS, MAX_SESSION_MS] = [1_000, 1_800_000];
/** Clients offer up to three assignors. */
const MAX_PROTOCOLS = 16;
const MAX_TOPICS = 10_000;
const TOPIC_NAME = /^[\w.-]{1,249}$/;
/** The estimated memory of a member, and of each name in its lists, apart from their characters. */
const [MEMBER_BYTES, NAME_BYTES] = [2_048, 200];
/**
 * Assignors trust the member with the highest generation. So the generations of a new group continue from the seconds
 * since 2026, and exceed those from before a restart. With a wrong clock, the random ids still tell old members apart.
 */
const GENERATIONS_SINCE_MS = 1_767_225_600_000;

interface Running {
  readonly group: Group;
  readonly sinceMs: number;
  /** Charges the assignments to the leader that has sent them. */
  assignments?: Hold;
  timer?: { readonly atMs: number; readonly cancel: () => void } | undefined;
}

/** A copy of its own does not keep the request's frame, or a slab of Node's pool, in memory. */
const copyOf = (bytes: Buffer): Buffer => Buffer.from(new Uint8Array(bytes).buffer);

export const quoted = (name: string): string => JSON.stringify(name.length > 100 ? `${name.slice(0, 100)}…` : name);

export class Coordinator {
  readonly #host: BrokerHost;
  readonly #onMembers: (id: string) => void;
  readonly #running = new Map<string, Running>();
  #lastGeneration = 0;

  /** `onMembers` is called when the members of a group or their subscriptions have changed. */
  constructor(host: BrokerHost, onMembers: (id: string) => void) {
    this.#host = host;
    this.#onMembers = onMembers;
  }

  get ids(): string[] {
    return [...this.#running.keys()];
  }

  get(id: string): Group | undefined {
    return this.#running.get(id)?.group;
  }

  /** Returns how long the group has had members without a break. */
  ageMsOf(id: string): number {
    const nowMs = this.#host.clock.nowMs();
    return nowMs - (this.#running.get(id)?.sinceMs ?? nowMs);
  }

  subscribersOf(id: string, topic: string): number {
    return this.get(id)?.joiners.filter(({ topics }) => topics.includes(topic)).length ?? 0;
  }

  /** `mayRead` checks that the client may read the topics to which it subscribes. */
  async join(
    request: RequestOf<"JoinGroup">,
    call: Call,
    mayRead: (topics: readonly string[]) => boolean,
  ): Promise<ResponseOf<"JoinGroup">> {
    const { groupId, memberId, groupInstanceId, protocolType, protocols, sessionTimeoutMs } = request;
    const refuse = (errorCode: ErrorCode, why: string) => {
      call.refused(`a consumer cannot join the group ${quoted(groupId)}: ${why}`);
      return { errorCode, memberId };
    };
    if (groupId === "") return refuse(ErrorCode.INVALID_GROUP_ID, "set group.id");
    if (sessionTimeoutMs < MIN_SESSION_MS || sessionTimeoutMs > MAX_SESSION_MS)
      return refuse(
        ErrorCode.INVALID_SESSION_TIMEOUT,
        `set session.timeout.ms between ${MIN_SESSION_MS} and ${MAX_SESSION_MS}`,
      );
    const offered = protocolType === CONSUMER && protocols.length <= MAX_PROTOCOLS ? protocols : [];
    const topics = subscribedTopics(offered, MAX_TOPICS)?.filter((name) => TOPIC_NAME.test(name));
    if (topics === undefined || protocols.length > MAX_PROTOCOLS)
      return refuse(ErrorCode.INVALID_REQUEST, `use at most ${MAX_PROTOCOLS} assignors and ${MAX_TOPICS} topics`);
    if (!mayRead(topics)) return { errorCode: ErrorCode.GROUP_AUTHORIZATION_FAILED, memberId };
    const names = [
      groupId,
      memberId,
      groupInstanceId ?? "",
      call.clientId,
      protocolType,
      ...topics,
      ...protocols.map(({ name }) => name),
    ];
    let bytes = names.reduce((sum, name) => sum + NAME_BYTES + 2 * name.length, MEMBER_BYTES);
    for (const { metadata } of protocols) bytes += metadata.length;
    const hold = this.#hold(call, bytes);
    if (hold === undefined) return { errorCode: ErrorCode.GROUP_MAX_SIZE_REACHED, memberId };
    const random = Buffer.from(this.#host.random.bytes(16)).toString("hex");
    const joiner: Joiner = {
      ...{ memberId, groupInstanceId, protocolType, topics, sessionTimeoutMs },
      ...{ user: call.user, clientId: call.clientId, address: call.address },
      // Tools show the id, so it begins with a name that people know, as in Kafka.
      newId: `${(groupInstanceId ?? call.clientId).slice(0, 249)}-${random}`,
      needsKnownId: call.version >= 4,
      canSkipAssignment: call.version >= 9,
      protocols: protocols.map(({ name, metadata }) => ({ name, metadata: copyOf(metadata) })),
      rebalanceTimeoutMs: request.rebalanceTimeoutMs < 0 ? sessionTimeoutMs : request.rebalanceTimeoutMs,
      release: () => hold.release(),
    };
    const answer = await this.#wait<ResponseOf<"JoinGroup">>(groupId, call, (group, nowMs, done) =>
      group.join(joiner, nowMs, done),
    );
    if (answer.errorCode === ErrorCode.GROUP_MAX_SIZE_REACHED)
      refuse(answer.errorCode, `it has ${MAX_MEMBERS} members; stop some of them`);
    if (answer.errorCode === ErrorCode.INCONSISTENT_GROUP_PROTOCOL)
      refuse(
        answer.errorCode,
        "its members use other assignors; set the same partition.assignment.strategy, or another group.id",
      );
    return answer;
  }

  sync(request: RequestOf<"SyncGroup">, call: Call): ResponseOf<"SyncGroup"> | Promise<ResponseOf<"SyncGroup">> {
    const running = this.#running.get(request.groupId);
    const { memberId: sender, generationId } = request;
    const assigning = running?.group.awaitsAssignmentOf(sender, generationId) ? running : undefined;
    const given = assigning === undefined ? [] : request.assignments.slice(0, MAX_MEMBERS);
    if (assigning !== undefined) {
      assigning.assignments?.release();
      const hold = this.#hold(
        call,
        given.reduce((sum, { assignment }) => sum + NAME_BYTES + assignment.length, 0),
      );
      if (hold === undefined) return { errorCode: ErrorCode.UNKNOWN_SERVER_ERROR };
      assigning.assignments = hold;
    }
    const assignments = given.map(({ memberId, assignment }) => ({ memberId, assignment: copyOf(assignment) }));
    return this.#wait<ResponseOf<"SyncGroup">>(request.groupId, call, (group, nowMs, done) =>
      group.sync({ ...request, assignments }, nowMs, done),
    );
  }

  /** Passes an input to a group. A group that has no members exists only during this call. */
  run<T>(id: string, input: (group: Group, nowMs: number) => T): T {
    const { clock } = this.#host;
    const nowMs = clock.nowMs();
    const running: Running = this.#running.get(id) ?? { group: new Group(this.#firstGeneration()), sinceMs: nowMs };
    const { group } = running;
    const { revision } = group;
    const result = input(group, nowMs);
    this.#lastGeneration = Math.max(this.#lastGeneration, group.generation);
    // Heartbeats only postpone the deadline, so they leave the timer alone.
    const atMs = Math.min(group.deadlineMs, nowMs + MAX_SESSION_MS);
    if (group.isVacant) {
      running.timer?.cancel();
      running.assignments?.release();
      this.#running.delete(id);
    } else if (running.timer === undefined || atMs < running.timer.atMs) {
      running.timer?.cancel();
      running.timer = {
        atMs,
        cancel: clock.inBackground(Math.max(1, Math.ceil(atMs - nowMs)), () => this.#tick(id, running)),
      };
      this.#running.set(id, running);
    }
    if (group.revision !== revision) this.#onMembers(id);
    return result;
  }

  #tick(id: string, running: Running): void {
    running.timer = undefined;
    this.run(id, (group, nowMs) => group.tick(nowMs));
  }

  #firstGeneration(): number {
    const seconds = Math.floor((this.#host.clock.wallMs() - GENERATIONS_SINCE_MS) / 1_000);
    return Math.max(this.#lastGeneration, seconds % 2 ** 30);
  }

  /** A member whose connection ends stays in its group until its session expires, because it may reconnect. */
  #wait<T>(id: string, { signal }: Call, input: (group: Group, nowMs: number, done: (answer: T) => void) => void) {
    return new Promise<T | { readonly errorCode: ErrorCode }>((resolve) => {
      const giveUp = () => resolve({ errorCode: ErrorCode.NOT_COORDINATOR });
      signal.addEventListener("abort", giveUp);
      this.run(id, (group, nowMs) =>
        input(group, nowMs, (answer) => {
          signal.removeEventListener("abort", giveUp);
          resolve(answer);
        }),
      );
      if (signal.aborted) giveUp();
    });
  }

  #hold(call: Call, bytes: number): Hold | undefined {
    const hold = call.share.account.tryHold("kafkaMembers", bytes);
    if (hold === undefined)
      call.refused(`${call.share.refusal("kafkaMembers", bytes).detail}; stop consumers that you do not need`);
    return hold;
  }

  sizes(): Record<string, number> {
    const members = [...this.#running.values()].reduce((sum, { group }) => sum + group.joiners.length, 0);
    return { kafkaGroups: this.#running.size, kafkaMembers: members };
  }

  close(): void {
    for (const id of this.ids) this.run(id, (group) => group.clear(ErrorCode.NOT_COORDINATOR));
  }
}
