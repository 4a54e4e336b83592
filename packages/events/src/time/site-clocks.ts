/**
 * What a keeper knows about the clocks of the nodes that have compared with it.
 *
 * 1. Only present sites vote, each with its machine's clock. An unset clock has no vote.
 * 2. A site that has agreed, and then boots with an earlier time, keeps its vote. A regional power cut therefore does
 *    not outvote a keeper that has run on.
 * 3. A node whose time may depend on an outdated answer is told to compare again.
 * 4. After a jump of the keeper's clock, the time that the keeper has carried on is a second vote beside its only site.
 *    That does not hold for a short jump forward, by which a time server may end a power cut that has hit both.
 *
 * `Clocks` owns this object. Above `SITE_LIMITS.sites` nodes, it forgets the node that has asked least recently.
 */
import { dropOldest } from "@meshwork/base";
import { SITE_LIMITS, SITE_TAG, TOPIC_OPERATIONS } from "@meshwork/protocol";
import type { EventsHost } from "../host.js";
import { ANSWER_MS, type Answer, type Question } from "./exchange.js";
import { agrees, type Offer, type Tally, tallyOf } from "./judgement.js";
import { CLOSE_MS, isPlausible } from "./mesh-clock.js";

/** With more nodes than this, one vote matters little, and the votes are counted only at each tick. */
const FEW_NODES = 100;
const PARALLEL_CALLS = 16;
const SHORT_JUMP_MS = 7 * 86_400_000;

type Standing = "invalid" | "alone" | "supported";

interface SiteClock {
  readonly generation: number;
  readonly votes: boolean;
  aheadMs: number;
  voteMs: number | undefined;
  /** The keeper's standing in its last answer. Undefined once the node has been told to compare again. */
  told: Standing | "outdated" | undefined;
}

const standingOf = ({ isValid, supporters }: Offer): Standing =>
  !isValid ? "invalid" : supporters > 0 ? "supported" : "alone";

export class SiteClocks {
  tally: Tally = tallyOf([]);
  readonly #host: EventsHost;
  readonly #isFollowing: () => boolean;
  readonly #clocks = new Map<string, SiteClock>();
  readonly #toCall = new Set<string>();
  #calls = 0;

  constructor(host: EventsHost, isFollowing: () => boolean) {
    this.#isFollowing = isFollowing;
    this.#host = host;
  }

  get size(): number {
    return this.#clocks.size;
  }

  get areFew(): boolean {
    return this.size <= FEW_NODES;
  }

  get ids(): Iterable<string> {
    return this.#clocks.keys();
  }

  get offer(): Offer {
    return this.#offerBy(this.tally);
  }

  #offerBy({ supporters, majorityMs }: Tally): Offer {
    const isInUse = supporters > 0 || !this.#isFollowing();
    const isValid = isInUse && majorityMs === undefined && isPlausible(this.#host.time.machineMs());
    return { aheadMs: 0, uncertaintyMs: 0, supporters, isValid, isOwn: true };
  }

  /** Whether the node is a present member or leaf of this mesh, and not the node of a command. */
  isSite(id: string): boolean {
    const entry = this.#host.members.byId(id);
    return entry?.mesh === this.#host.self.mesh && entry.record.tags?.[SITE_TAG.temporary] === undefined;
  }

  /** Returns how far a present site's clock is ahead of this machine's clock, unless the site has restarted since. */
  aheadMsOf(id: string): number | undefined {
    const clock = this.#clocks.get(id);
    const isCurrent = clock && this.isSite(id) && this.#host.members.byId(id)!.record.generation <= clock.generation;
    return isCurrent ? clock.aheadMs : undefined;
  }

  answer(id: string, question: Question): Omit<Answer, "trustedMs"> {
    const { aheadMs, generation, votes } = question;
    const machineMs = this.#host.time.machineMs();
    const isRecorded = Math.abs(question.machineMs - aheadMs - machineMs) <= CLOSE_MS;
    const clock: SiteClock = {
      aheadMs,
      generation,
      votes,
      voteMs: voteOf(question, this.#clocks.get(id)),
      told: undefined,
    };
    if (isRecorded) {
      this.#clocks.delete(id);
      dropOldest(this.#clocks.set(id, clock), SITE_LIMITS.sites);
    }
    // The directory may not list a new site yet. Until it does, the site's vote counts only in its own answer.
    const tally = this.areFew ? this.#tallyWith(id) : this.tally;
    const offer = this.#offerBy(tally);
    const isInMajority = tally.majorityMs !== undefined && agrees(aheadMs - tally.majorityMs);
    clock.told = standingOf(offer);
    return { machineMs, supporters: offer.supporters, isValid: offer.isValid, isInMajority, isRecorded };
  }

  #tallyWith(asker?: string): Tally {
    const votesMs: number[] = [];
    for (const [id, { voteMs }] of this.#clocks)
      if (voteMs !== undefined && (id === asker || this.aheadMsOf(id) !== undefined)) votesMs.push(voteMs);
    const carriedMs = this.#isFollowing() ? 0 : this.#host.time.correctionMs;
    if (votesMs.length === 1 && !agrees(carriedMs) && (carriedMs > 0 || carriedMs < -SHORT_JUMP_MS))
      votesMs.push(carriedMs);
    return tallyOf(votesMs);
  }

  /** Call this when this machine's clock has jumped. */
  shift(jumpMs: number): void {
    for (const clock of this.#clocks.values()) {
      clock.aheadMs -= jumpMs;
      if (clock.voteMs !== undefined) clock.voteMs -= jumpMs;
      clock.told = "outdated";
    }
  }

  /** Forgets the nodes of commands and other observers, which would otherwise displace the sites. */
  forgetVisitors(): void {
    for (const [id, { votes }] of this.#clocks) if (!votes && !this.isSite(id)) this.#clocks.delete(id);
  }

  /** Counts the votes, and applies rule 3. */
  count(): void {
    this.tally = this.#tallyWith();
    const standing = standingOf(this.offer);
    for (const [id, clock] of this.#clocks) {
      const { told = standing, aheadMs } = clock;
      const isContent = (told === "alone" || told === "supported") && Math.abs(aheadMs) <= CLOSE_MS;
      if (told === standing || isContent || !this.isSite(id)) continue;
      clock.told = undefined;
      this.#toCall.add(id);
      if (this.#calls < PARALLEL_CALLS) void this.#call();
    }
  }

  async #call(): Promise<void> {
    this.#calls++;
    for (const id of this.#toCall) {
      this.#toCall.delete(id);
      // A node that misses the call learns the news at its next regular comparison.
      await this.#host.network.request(id, TOPIC_OPERATIONS.time, new Uint8Array(0), ANSWER_MS).catch(() => {});
    }
    this.#calls--;
  }

  close(): void {
    this.#toCall.clear();
  }
}

function voteOf({ machineMs, aheadMs, votes, isConfirmed }: Question, last: SiteClock | undefined): number | undefined {
  if (!votes) return undefined;
  const hasAgreed = last?.voteMs !== undefined && agrees(last.voteMs);
  if (hasAgreed && aheadMs < 0 && !agrees(aheadMs)) {
    const isStillBehind = last.voteMs !== last.aheadMs;
    if (!isConfirmed || isStillBehind) return last.voteMs;
  }
  return isPlausible(machineMs) ? aheadMs : undefined;
}
