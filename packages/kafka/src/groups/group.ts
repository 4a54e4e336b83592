/**
 * One group of Kafka's classic protocol, as a state machine without I/O. The caller passes the time in, and calls `tick`
 * at `deadlineMs`. One member, the leader, computes the assignment, and the group only passes that on.
 *
 *     Empty → PreparingRebalance → CompletingRebalance → Stable → PreparingRebalance → …
 *             (members join)       (the leader assigns)
 *
 * 1. A JoinGroup waits only in PreparingRebalance, and a SyncGroup only in CompletingRebalance. Each is answered once.
 * 2. A member sends no heartbeats while it waits for such an answer, so its session does not expire meanwhile.
 * 3. An instance id belongs to one member. A new member with that id fences the earlier member.
 * 4. Each `Joiner` is released when the group no longer refers to it.
 */
import { invariant } from "@meshwork/base";
import { ErrorCode } from "../wire/error-codes.js";
import type { RequestOf, ResponseOf } from "../wire/messages.js";
import { chooseProtocol, commonProtocols, isSameOffer, type Protocol } from "./protocols.js";

/**
 * An empty group waits this long after each new member, so that consumers which start together need one rebalance.
 * Kafka's 3 s would delay every start of a single consumer.
 */
export const INITIAL_DELAY_MS = 500;
export const MAX_MEMBERS = 1_000;
const MAX_GENERATION = 2 ** 31 - 1;
const NO_BYTES: Buffer = Buffer.alloc(0);

type JoinAnswer = ResponseOf<"JoinGroup">;
type SyncAnswer = ResponseOf<"SyncGroup">;
type Identity = Pick<RequestOf<"Heartbeat">, "memberId" | "groupInstanceId">;

/** What a member has said about itself in its last JoinGroup. */
export interface Joiner extends Identity {
  /** The member gets this id if `memberId` is empty. */
  readonly newId: string;
  /** From version 4 on, a new member first gets its id, and then joins again. A lost answer so leaves no ghost. */
  readonly needsKnownId: boolean;
  /** From version 9 on, a leader can be told to keep the current assignment (KIP-814). */
  readonly canSkipAssignment: boolean;
  readonly user: string;
  readonly clientId: string;
  readonly address: string;
  readonly protocolType: string;
  readonly protocols: readonly Protocol[];
  readonly topics: readonly string[];
  readonly sessionTimeoutMs: number;
  readonly rebalanceTimeoutMs: number;
  readonly release: () => void;
}

interface Member {
  readonly id: string;
  joiner: Joiner;
  expiresAtMs: number;
  assignment: Buffer;
  /** The member is removed unless it sends SyncGroup by this time. */
  syncByMs: number;
  onJoined?: ((answer: JoinAnswer) => void) | undefined;
  onSynced?: ((answer: SyncAnswer) => void) | undefined;
}

const isWaiting = ({ onJoined, onSynced }: Member): boolean => onJoined !== undefined || onSynced !== undefined;
const deadlineOf = (member: Member): number =>
  isWaiting(member) ? Number.POSITIVE_INFINITY : Math.min(member.expiresAtMs, member.syncByMs);

export class Group {
  state: "Empty" | "PreparingRebalance" | "CompletingRebalance" | "Stable" = "Empty";
  generation: number;
  /** Grows whenever `joiners` changes. */
  revision = 0;
  readonly #members = new Map<string, Member>();
  /** The clients that have got an id, and have not joined with it yet. */
  readonly #invited = new Map<string, { readonly joiner: Joiner; readonly expiresAtMs: number }>();
  #protocolName = "";
  #leader = "";
  /** A rebalance ends between these two times, as soon as all members have joined. */
  #rebalance = { earliestMs: 0, latestMs: 0, isFirst: false };

  /** The group's first generation follows `generation`. */
  constructor(generation: number) {
    this.generation = generation;
  }

  /** The members, and the clients that are about to become members. */
  get joiners(): Joiner[] {
    return [...this.#members.values(), ...this.#invited.values()].map(({ joiner }) => joiner);
  }

  get isVacant(): boolean {
    return this.#members.size + this.#invited.size === 0;
  }

  get protocolType(): string {
    return this.#members.values().next().value?.joiner.protocolType ?? "";
  }

  get deadlineMs(): number {
    const { earliestMs, latestMs } = this.#rebalance;
    const rebalanceMs = this.#haveAllJoined() ? earliestMs : latestMs;
    let deadlineMs = this.state === "PreparingRebalance" ? rebalanceMs : Number.POSITIVE_INFINITY;
    for (const member of this.#members.values()) deadlineMs = Math.min(deadlineMs, deadlineOf(member));
    for (const { expiresAtMs } of this.#invited.values()) deadlineMs = Math.min(deadlineMs, expiresAtMs);
    return deadlineMs;
  }

  join(joiner: Joiner, nowMs: number, answer: (answer: JoinAnswer) => void): void {
    const { memberId, newId, groupInstanceId } = joiner;
    const known = this.#members.get(memberId) ?? this.#holderOf(groupInstanceId);
    const errorCode = this.#refusalOf(joiner, known);
    if (errorCode !== ErrorCode.NONE) {
      joiner.release();
      return void answer({ errorCode, memberId });
    }
    this.revision++;
    if (memberId === "" && groupInstanceId === null && joiner.needsKnownId) {
      this.#invited.set(newId, { joiner, expiresAtMs: nowMs + joiner.sessionTimeoutMs });
      return void answer({ errorCode: ErrorCode.MEMBER_ID_REQUIRED, memberId: newId });
    }
    const [id, leader] = [memberId || newId, this.#leader];
    const member: Member = {
      assignment: NO_BYTES,
      syncByMs: Number.POSITIVE_INFINITY,
      ...known,
      id,
      joiner,
      expiresAtMs: 0,
    };
    if (known !== undefined)
      this.#drop(known, id === known.id ? ErrorCode.REBALANCE_IN_PROGRESS : ErrorCode.FENCED_INSTANCE_ID);
    member.onJoined = member.onSynced = undefined;
    if (known?.id === leader) this.#leader = id;
    this.#uninvite(id);
    this.#members.set(id, member);
    this.#touch(member, nowMs);
    if (known !== undefined && this.#changesNothing(known, member)) {
      // A static leader that has restarted must know that it leads, because only the leader watches for new topics.
      // An older client would then assign the partitions again, so it is told the id of its former self.
      const skipAssignment = joiner.canSkipAssignment && this.state === "Stable" && id === this.#leader;
      return void answer({ ...this.#joinAnswerOf(member, skipAssignment ? id : leader), skipAssignment });
    }
    member.onJoined = answer;
    this.#prepareRebalance(nowMs);
    if (known === undefined && this.#rebalance.isFirst)
      this.#rebalance.earliestMs = Math.min(nowMs + INITIAL_DELAY_MS, this.#rebalance.latestMs);
    this.tick(nowMs);
  }

  #refusalOf(joiner: Joiner, known: Member | undefined): ErrorCode {
    const others = [...this.#members.values()].filter((member) => member !== known).map((member) => member.joiner);
    const isCommon = commonProtocols([joiner, ...others].map(({ protocols }) => protocols)).length > 0;
    if (!isCommon || joiner.protocolType === "" || others.some((other) => other.protocolType !== joiner.protocolType))
      return ErrorCode.INCONSISTENT_GROUP_PROTOCOL;
    if (this.#invited.has(joiner.memberId) && joiner.groupInstanceId === null) return ErrorCode.NONE;
    if (joiner.memberId !== "") return this.#identify(joiner);
    const isFull = known === undefined && this.#members.size + this.#invited.size >= MAX_MEMBERS;
    return isFull ? ErrorCode.GROUP_MAX_SIZE_REACHED : ErrorCode.NONE;
  }

  /** Whether a member that joins again can go on in the current generation. */
  #changesNothing(before: Member, now: Member): boolean {
    if (this.state === "PreparingRebalance") return false;
    if (before.id === now.id) {
      // The leader of a stable group joins again to ask for a rebalance, for example because a topic has appeared.
      const asksForRebalance = this.state === "Stable" && now.id === this.#leader;
      return !asksForRebalance && isSameOffer(before.joiner.protocols, now.joiner.protocols);
    }
    // A static member has restarted. Its metadata may differ, because it no longer owns any partitions.
    const hasSameTopics = before.joiner.topics.join() === now.joiner.topics.join();
    return this.state === "Stable" && hasSameTopics && this.#chooseProtocol() === this.#protocolName;
  }

  sync(request: Omit<RequestOf<"SyncGroup">, "groupId">, nowMs: number, answer: (answer: SyncAnswer) => void): void {
    const { memberId, generationId, protocolType, protocolName, assignments } = request;
    const isOther =
      (protocolType ?? this.protocolType) !== this.protocolType ||
      (protocolName ?? this.#protocolName) !== this.#protocolName;
    const errorCode =
      this.heartbeat(request, generationId, nowMs) || (isOther ? ErrorCode.INCONSISTENT_GROUP_PROTOCOL : 0);
    if (errorCode !== ErrorCode.NONE) return void answer({ errorCode });
    const member = this.#members.get(memberId)!;
    this.#answerSync(member, { errorCode: ErrorCode.REBALANCE_IN_PROGRESS }, nowMs);
    member.onSynced = answer;
    member.syncByMs = Number.POSITIVE_INFINITY;
    if (this.awaitsAssignmentOf(memberId, generationId)) {
      const given = new Map(assignments.map((each) => [each.memberId, each.assignment]));
      for (const each of this.#members.values()) each.assignment = given.get(each.id) ?? NO_BYTES;
      this.state = "Stable";
    }
    if (this.state !== "Stable") return;
    const protocol = { protocolType: this.protocolType, protocolName: this.#protocolName };
    for (const each of this.#members.values())
      this.#answerSync(each, { ...protocol, assignment: each.assignment }, nowMs);
  }

  awaitsAssignmentOf(memberId: string, generation: number): boolean {
    return this.state === "CompletingRebalance" && memberId === this.#leader && generation === this.generation;
  }

  heartbeat(who: Identity, generation: number, nowMs: number): ErrorCode {
    const isRebalancing = this.state === "PreparingRebalance";
    return this.#check(who, generation, nowMs) || (isRebalancing ? ErrorCode.REBALANCE_IN_PROGRESS : ErrorCode.NONE);
  }

  /**
   * Members may commit while a rebalance is being prepared, because that is how they hand their partitions over. A
   * client that is not a member, with the generation -1, may commit only while the group has no members.
   */
  checkCommit(who: Identity, generation: number, nowMs: number): ErrorCode {
    if (generation < 0 && this.state === "Empty") return ErrorCode.NONE;
    const isAssigning = this.state === "CompletingRebalance";
    return this.#check(who, generation, nowMs) || (isAssigning ? ErrorCode.REBALANCE_IN_PROGRESS : ErrorCode.NONE);
  }

  /** An operator's tool can remove a static member by its instance id alone. */
  leave(who: Identity, nowMs: number): ErrorCode {
    const memberId = who.memberId || (this.#holderOf(who.groupInstanceId)?.id ?? "");
    if (!this.#uninvite(memberId)) {
      const errorCode = this.#identify({ ...who, memberId });
      if (errorCode !== ErrorCode.NONE) return errorCode;
      this.#remove(this.#members.get(memberId)!, nowMs);
    }
    this.tick(nowMs);
    return ErrorCode.NONE;
  }

  /** Removes all members. Those that wait for an answer get this error. */
  clear(errorCode: ErrorCode): void {
    for (const member of this.#members.values()) this.#drop(member, errorCode);
    for (const id of this.#invited.keys()) this.#uninvite(id);
    this.state = "Empty";
  }

  /** Removes the members whose time is up, and ends a rebalance that is due. */
  tick(nowMs: number): void {
    for (const [id, { expiresAtMs }] of this.#invited) if (expiresAtMs <= nowMs) this.#uninvite(id);
    for (const member of this.#members.values()) if (deadlineOf(member) <= nowMs) this.#remove(member, nowMs);
    const { earliestMs, latestMs } = this.#rebalance;
    const isDue = this.#members.size === 0 || nowMs >= (this.#haveAllJoined() ? earliestMs : latestMs);
    if (this.state === "PreparingRebalance" && isDue) this.#completeJoins(nowMs);
    invariant(this.deadlineMs > nowMs, "a tick leaves no work that is due");
    invariant((this.state === "Empty") === (this.#members.size === 0), "a group is empty if it has no members");
  }

  /** As in Kafka, the protocol and the assignments are shown only while they are valid. */
  describe() {
    const isStable = this.state === "Stable";
    const members = [...this.#members.values()].map((member) => ({
      memberId: member.id,
      groupInstanceId: member.joiner.groupInstanceId,
      clientId: member.joiner.clientId,
      clientHost: `/${member.joiner.address}`,
      ...(isStable && { memberMetadata: this.#metadataOf(member), memberAssignment: member.assignment }),
    }));
    return { protocolData: isStable ? this.#protocolName : "", members };
  }

  #prepareRebalance(nowMs: number): void {
    if (this.state === "PreparingRebalance") return;
    this.#rebalance = { earliestMs: nowMs, latestMs: this.#rebalanceEndMs(nowMs), isFirst: this.state === "Empty" };
    this.state = "PreparingRebalance";
    for (const member of this.#members.values()) {
      member.syncByMs = Number.POSITIVE_INFINITY;
      this.#answerSync(member, { errorCode: ErrorCode.REBALANCE_IN_PROGRESS }, nowMs);
    }
  }

  #completeJoins(nowMs: number): void {
    // A static member that has not joined keeps its place until its session expires.
    for (const member of this.#members.values())
      if (!isWaiting(member) && member.joiner.groupInstanceId === null) this.#drop(member, ErrorCode.UNKNOWN_MEMBER_ID);
    if (this.#members.size === 0) this.state = "Empty";
    const joined = [...this.#members.values()].filter(isWaiting);
    const latestMs = this.#rebalanceEndMs(nowMs);
    this.#rebalance = { earliestMs: nowMs, latestMs, isFirst: false };
    if (joined.length === 0) return;
    if (!joined.some(({ id }) => id === this.#leader)) this.#leader = joined[0]!.id;
    this.generation = (this.generation % MAX_GENERATION) + 1;
    this.#protocolName = this.#chooseProtocol()!;
    this.state = "CompletingRebalance";
    for (const member of this.#members.values()) {
      member.assignment = NO_BYTES;
      member.syncByMs = latestMs;
    }
    for (const member of joined) {
      member.onJoined!(this.#joinAnswerOf(member, this.#leader));
      member.onJoined = undefined;
      this.#touch(member, nowMs);
    }
  }

  #joinAnswerOf({ id: memberId }: Member, leader: string): JoinAnswer {
    const members = [...(memberId === leader ? this.#members.values() : [])].map((member) => ({
      memberId: member.id,
      groupInstanceId: member.joiner.groupInstanceId,
      metadata: this.#metadataOf(member),
    }));
    const { generation: generationId, protocolType } = this;
    return { generationId, protocolType, protocolName: this.#protocolName, leader, memberId, members };
  }

  #answerSync(member: Member, answer: SyncAnswer, nowMs: number): void {
    if (member.onSynced === undefined) return;
    member.onSynced(answer);
    member.onSynced = undefined;
    this.#touch(member, nowMs);
  }

  #check(who: Identity, generation: number, nowMs: number): ErrorCode {
    const errorCode = this.#identify(who) || (generation === this.generation ? 0 : ErrorCode.ILLEGAL_GENERATION);
    if (errorCode === ErrorCode.NONE) this.#touch(this.#members.get(who.memberId)!, nowMs);
    return errorCode;
  }

  #identify({ memberId, groupInstanceId }: Identity): ErrorCode {
    const member = groupInstanceId === null ? this.#members.get(memberId) : this.#holderOf(groupInstanceId);
    if (member === undefined) return ErrorCode.UNKNOWN_MEMBER_ID;
    return member.id === memberId ? ErrorCode.NONE : ErrorCode.FENCED_INSTANCE_ID;
  }

  #remove(member: Member, nowMs: number): void {
    this.#drop(member, ErrorCode.UNKNOWN_MEMBER_ID);
    this.#prepareRebalance(nowMs);
  }

  #drop(member: Member, errorCode: ErrorCode): void {
    this.#members.delete(member.id);
    this.revision++;
    member.joiner.release();
    member.onJoined?.({ errorCode, memberId: member.id });
    member.onSynced?.({ errorCode });
  }

  #uninvite(id: string): boolean {
    this.#invited.get(id)?.joiner.release();
    if (this.#invited.has(id)) this.revision++;
    return this.#invited.delete(id);
  }

  #touch(member: Member, nowMs: number): void {
    member.expiresAtMs = nowMs + member.joiner.sessionTimeoutMs;
  }

  #haveAllJoined(): boolean {
    return this.#invited.size === 0 && [...this.#members.values()].every(isWaiting);
  }

  #rebalanceEndMs(nowMs: number): number {
    return nowMs + Math.max(INITIAL_DELAY_MS, ...this.joiners.map((joiner) => joiner.rebalanceTimeoutMs));
  }

  #holderOf(instanceId: string | null): Member | undefined {
    if (instanceId === null) return undefined;
    return [...this.#members.values()].find(({ joiner }) => joiner.groupInstanceId === instanceId);
  }

  #chooseProtocol(): string | undefined {
    return chooseProtocol([...this.#members.values()].map(({ joiner }) => joiner.protocols));
  }

  #metadataOf({ joiner }: Member): Buffer {
    return joiner.protocols.find(({ name }) => name === this.#protocolName)!.metadata;
  }
}
