/**
 * Examines members that may be dead. Each suspect has its own state machine (examination.ts). An examination begins for
 * one of these reasons:
 *
 * - A neighbour, or a peer that gossip has just dropped as a neighbour, is silent (link-watch.ts).
 * - A regular check is due. Every two minutes, each node examines one unwatched member. A member counts as unwatched if
 *   at least half of the neighbours in its record are gone. If no member is unwatched, the node sometimes examines a
 *   random member.
 * - A member has died within the last minute, so the network may have split. Each unwatched member is then examined
 *   every ten seconds, by three nodes on average. Members on this side of a split soon publish new neighbours, and then
 *   no longer count as unwatched. If an unwatched member's record lists this node as a neighbour, this node always
 *   examines that member. The other nodes assume that this node is watching it.
 * - This node has lost all neighbours. It examines eight members each second, because all members may have left, and
 *   this node may have missed their announcements.
 * - A suspect answers after 5 s in which no other member confirmed its death. Either this node was cut off, or the
 *   whole mesh has restarted. The node examines the other members, because some may have left in the meantime.
 * - An obituary has arrived that is old, or whose signers this node does not know as members. The node verifies such an
 *   obituary by examining the accused.
 *
 * An observer signs no obituaries. It drops silent neighbours, and verifies obituaries like a member. If it has no
 * neighbours, it removes silent members from its directory.
 *
 * `Membership` owns the instance. At most 64 examinations that this node began by itself run at a time. Examinations
 * that verify obituaries have a separate limit of 64, because a member can send any number of obituaries. Further
 * suspects are ignored until the next check or sync finds them again.
 */

import { invariant } from "@meshwork/base";
import { HELPER_BUDGET_MS, STALL_MS, TICK_MS } from "../detection-times.js";
import type { Accusation, Obituary } from "../wire/obituary.js";
import type { IndirectReply } from "../wire/probe.js";
import type { Directory } from "./directory.js";
import { Examination, type Witness } from "./examination.js";
import { jittered } from "./jitter.js";
import type { MembershipOutput } from "./membership-events.js";

/**
 * The maximum number of possibly dead members that this node examines at once. The limit applies separately to
 * examinations caused by obituaries and to those caused by this node's own observations.
 */
export const MAX_EXAMINATIONS = 64;
const HELPERS_PER_ROUND = 3;
const REREAD_MS = 50;
const CHECK_EVERY_MS = 120_000;
const CHECK_AFTER_DEATH_MS = 10_000;
const AFTER_DEATH_MS = 60_000;
const CHECKERS_AFTER_DEATH = 3;
const CHECK_ALONE_MS = 1_000;
const CHECKED_ALONE = 8;
/**
 * Each node regularly looks for a member that has lost at least half of its neighbours, and probes it. If there is no
 * such member, the node probes a random member with this probability. The probability is low, because each probe costs
 * a connection.
 */
const ANY_MEMBER_SHARE = 0.2;
const JITTER = 0.2;

export type ExaminationOutput =
  | Extract<MembershipOutput, { readonly kind: "ping" | "ask" | "tell" | "drop" }>
  /** `lost` means that this node is an observer, and no member answers it any more. */
  | { readonly kind: "suspect" | "clear" | "lost"; readonly peer: string }
  /**
   * The suspected member is dead. If `report` holds an obituary, the caller applies that obituary to the directory.
   * Otherwise the caller issues a new obituary.
   */
  | {
      readonly kind: "dead";
      readonly accusation: Accusation;
      readonly witness: Witness | undefined;
      readonly report: Obituary | undefined;
    };

export interface ExaminationsOptions {
  readonly members: Directory;
  readonly role: "member" | "observer";
  /** Returns a random number from 0 to 1. */
  readonly random: () => number;
  readonly lastHeardMs: (peer: string) => number | undefined;
  readonly neighbors: ReadonlySet<string>;
}

export class Examinations {
  readonly #options: ExaminationsOptions;
  readonly #open = new Map<string, Examination>();
  #tickAtMs = Number.POSITIVE_INFINITY;
  /**
   * True while the examinations of possibly dead members pause for `REREAD_MS`, because their timer has fired late. The
   * pause lets this node read the answers to its probes that arrived while it was busy.
   */
  #isRereading = false;
  #checkAtMs = Number.POSITIVE_INFINITY;
  #deathAtMs = Number.NEGATIVE_INFINITY;

  constructor(options: ExaminationsOptions) {
    this.#options = options;
  }

  get size(): number {
    return this.#open.size;
  }

  get nextAtMs(): number {
    return Math.min(this.#tickAtMs, this.#checkAtMs);
  }

  /**
   * Starts the periodic checks of whether other members are still alive. An observer runs these checks only while it
   * has no neighbours.
   */
  start(nowMs: number): void {
    this.#checkAtMs = this.#drawCheck(nowMs);
  }

  /** Call this when the node has lost its last neighbour. */
  alone(nowMs: number): void {
    this.#checkAtMs = Math.min(this.#checkAtMs, nowMs + CHECK_ALONE_MS);
  }

  /** Call this when a member has died. The next periodic check for further dead members then runs sooner. */
  died(nowMs: number): void {
    this.#deathAtMs = nowMs;
    const checksOthers = Number.isFinite(this.#checkAtMs) && !this.#isAlone;
    if (checksOthers) this.#checkAtMs = Math.min(this.#checkAtMs, this.#drawCheck(nowMs));
  }

  stop(): void {
    this.#open.clear();
    this.#tickAtMs = Number.POSITIVE_INFINITY;
    this.#checkAtMs = Number.POSITIVE_INFINITY;
  }

  begin(peer: string, nowMs: number, report?: Obituary): void {
    const open = this.#open.get(peer);
    if (open !== undefined) open.report ??= report;
    if (open !== undefined || peer === this.#options.members.self) return;
    const isByReport = report !== undefined;
    const alike = [...this.#open.values()].filter((other) => other.isByReport === isByReport);
    if (alike.length >= MAX_EXAMINATIONS) return;
    this.#open.set(peer, new Examination(peer, nowMs, report));
    // Schedule an immediate tick only if no tick is scheduled yet. All examinations of possibly dead members share one
    // timer, and each ends after a fixed number of ticks. An extra tick would therefore shorten the examinations that
    // are already running.
    if (!Number.isFinite(this.#tickAtMs)) this.#tickAtMs = nowMs;
  }

  /** Stops checking whether a member is dead. Call this when the member is no longer in the directory. */
  end(peer: string): void {
    this.#open.delete(peer);
  }

  /** Records that the member published a record `agoMs` ago, which is a sign of life. */
  published(peer: string, agoMs: number): void {
    this.#open.get(peer)?.livesElsewhere(agoMs);
  }

  answered(peer: string, helper: string, reply: IndirectReply): void {
    const held = this.#options.members.versionOf(peer);
    if (held !== undefined) this.#open.get(peer)?.answered(helper, reply, held);
  }

  /**
   * Advances the running examinations of possibly dead members. At regular intervals, it also picks further members to
   * examine.
   */
  due(nowMs: number): ExaminationOutput[] {
    if (nowMs >= this.#checkAtMs) {
      const isAfterDeath = this.#isAfterDeath(nowMs);
      this.#checkAtMs = this.#drawCheck(nowMs);
      for (const peer of this.#nextToCheck(isAfterDeath)) this.begin(peer, nowMs);
    }
    if (nowMs < this.#tickAtMs) return [];
    const lateMs = nowMs - this.#tickAtMs;
    // A very late timer means that this node's process was stalled. The node may have lost its connections meanwhile,
    // so it restarts every running check of whether a member is dead.
    for (const { peer, report, isByReport } of lateMs > STALL_MS ? this.#open.values() : [])
      this.#open.set(peer, new Examination(peer, nowMs, report, isByReport));
    this.#isRereading = !this.#isRereading && lateMs > TICK_MS;
    if (this.#isRereading) {
      this.#tickAtMs = nowMs + REREAD_MS;
      return [];
    }
    const outputs: ExaminationOutput[] = [];
    const late = [...this.#open.values()].filter(({ isLate, isByReport }) => isLate && !isByReport);
    for (const open of [...this.#open.values()]) this.#tick(open, outputs);
    const isBack = ({ peer }: Examination) => outputs.some((output) => output.kind === "clear" && output.peer === peer);
    if (late.some(isBack)) {
      const { members, random, neighbors } = this.#options;
      for (const peer of members.sample(MAX_EXAMINATIONS, random, (id) => !neighbors.has(id))) this.begin(peer, nowMs);
    }
    this.#tickAtMs = this.#open.size === 0 ? Number.POSITIVE_INFINITY : nowMs + TICK_MS;
    return outputs;
  }

  get #isAlone(): boolean {
    const { members, neighbors, role } = this.#options;
    return neighbors.size === 0 && members.size > (role === "member" ? 1 : 0);
  }

  #isAfterDeath(nowMs: number): boolean {
    return nowMs - this.#deathAtMs <= AFTER_DEATH_MS;
  }

  #nextToCheck(isAfterDeath: boolean): readonly string[] {
    const { members, random, neighbors, role } = this.#options;
    if (this.#isAlone) return members.sample(CHECKED_ALONE, random, (id) => !this.#open.has(id));
    if (role === "observer") return [];
    // A member's record lists its neighbours. Count the neighbours that may still be monitoring the member. Leave out
    // this node, because the record may still list this node after it has disconnected from the member.
    const mayWatch = (id: string) => id !== members.self && members.versionOf(id) !== undefined;
    const isUnwatched = (id: string) => {
      const declared = members.neighborsOf(id);
      return declared.length > 0 && !neighbors.has(id) && 2 * declared.filter(mayWatch).length <= declared.length;
    };
    if (isAfterDeath) {
      const isChosen = (id: string) =>
        members.neighborsOf(id).includes(members.self) || random() * members.size < CHECKERS_AFTER_DEATH;
      return members.sample(MAX_EXAMINATIONS, random, (id) => isUnwatched(id) && isChosen(id));
    }
    const unwatched = members.sample(1, random, isUnwatched);
    if (unwatched.length > 0 || random() > ANY_MEMBER_SHARE) return unwatched;
    return members.sample(1, random, (id) => !neighbors.has(id));
  }

  #tick(open: Examination, outputs: ExaminationOutput[]): void {
    const { members, role, lastHeardMs } = this.#options;
    const { peer, report, witness } = open;
    const { pings, asks } = open.tick();
    const held = members.versionOf(peer);
    const isAlone = members.unsuspectedBeside(peer) < 2;
    const isHeard = (lastHeardMs(peer) ?? Number.NEGATIVE_INFINITY) >= open.sinceMs;
    const verdict = open.verdict(isHeard, report !== undefined || isAlone || role === "observer" || held === undefined);
    if (verdict === undefined) {
      if (open.isSuspected) outputs.push({ kind: "suspect", peer });
      if (pings) outputs.push({ kind: "ping", peer, dial: true, asNeighbor: this.#options.neighbors.has(peer) });
      if (asks) this.#ask(open, outputs);
      return;
    }
    this.#open.delete(peer);
    if (verdict === "dead" && held !== undefined && (role === "member" || report !== undefined)) {
      const isSeconded = witness !== undefined || report !== undefined || isAlone;
      invariant(isSeconded, "a member is declared dead although nobody else has failed to reach it");
      const { generation, sequence } = witness ?? held;
      const accusation = { mesh: members.mesh, accused: peer, generation, sequence };
      outputs.push({ kind: "dead", accusation, witness, report });
      return;
    }
    const isLost = verdict === "dead" && held !== undefined && this.#isAlone;
    outputs.push({ kind: isLost ? "lost" : "clear", peer });
    // Send the obituary to the accused member, so that it can refute the obituary with a newer record.
    if (report !== undefined) outputs.push({ kind: "tell", peer, obituary: report });
    if (verdict !== "alive") outputs.push({ kind: "drop", peer, cut: true });
  }

  #ask({ peer, report, asked }: Examination, outputs: ExaminationOutput[]): void {
    const { members, role, random, neighbors } = this.#options;
    const held = members.versionOf(peer);
    if (report !== undefined || held === undefined || role === "observer") return;
    const { generation, sequence } = held;
    const accusation = { mesh: members.mesh, accused: peer, generation, sequence };
    const wasAsked = (id: string) => asked.has(id);
    const helpers = pickHelpers(members, peer, HELPERS_PER_ROUND, random, { neighbors, wasAsked });
    // If every suitable member has already been asked to probe the suspect, the next round may ask them again.
    if (helpers.length === 0) asked.clear();
    for (const helper of helpers) {
      asked.add(helper);
      outputs.push({ kind: "ask", helper, accusation, budgetMs: HELPER_BUDGET_MS });
    }
  }

  #drawCheck(nowMs: number): number {
    if (this.#isAlone) return nowMs + CHECK_ALONE_MS;
    if (this.#options.role === "observer") return Number.POSITIVE_INFINITY;
    const everyMs = this.#isAfterDeath(nowMs) ? CHECK_AFTER_DEATH_MS : CHECK_EVERY_MS;
    return nowMs + jittered(everyMs, JITTER, this.#options.random);
  }
}

/**
 * Chooses the helpers, which are the members that probe the target on this node's behalf. One helper is a neighbour of
 * the target, because it already has a connection to the target. The other helpers are neighbours of this node, because
 * connecting to another member would cost more than asking it for the probe. If all neighbours of both nodes have
 * already been asked, a random member is chosen.
 */
export function pickHelpers(
  members: Directory,
  target: string,
  count: number,
  random: () => number,
  isCandidate: { readonly neighbors: Iterable<string>; readonly wasAsked: (id: string) => boolean },
): string[] {
  const { neighbors, wasAsked } = isCandidate;
  const isUsable = (id: string) =>
    id !== target &&
    id !== members.self &&
    !wasAsked(id) &&
    members.versionOf(id) !== undefined &&
    !members.isSuspected(id);
  const [theirs] = shuffled(members.neighborsOf(target).filter(isUsable), random);
  const ours = shuffled([...neighbors].filter(isUsable), random);
  const helpers = [...new Set(theirs === undefined ? ours : [theirs, ...ours])].slice(0, count);
  return helpers.length > 0 ? helpers : members.sample(1, random, isUsable);
}

function shuffled(ids: readonly string[], random: () => number): string[] {
  return ids
    .map((id) => ({ id, at: random() }))
    .sort((a, b) => a.at - b.at)
    .map(({ id }) => id);
}
