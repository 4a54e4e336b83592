/**
 * Answers other members that ask whether this node can reach a suspect.
 *
 * - If this node heard from the suspect within the last 1.5 s, it answers `reached`.
 * - If this node knows that the suspect has died or left, it informs the asking member.
 * - Otherwise it pings the suspect for the time that the question allows. If the suspect does not answer, this node
 *   supplies the second signature for an obituary.
 * - This node declines if it stalled meanwhile, does not know the suspect, or gets too many questions.
 *
 * `Membership` owns the instance. It runs at most 64 attempts to reach a suspect, each for at most 5 s. It accepts 16
 * questions per second from each member.
 */

import { TokenBuckets } from "@meshwork/base";
import { LIFE_SIGN_MS } from "../detection-times.js";
import { type Accusation, decodeObituary, obituarySignatureInput } from "../wire/obituary.js";
import type { IndirectReply } from "../wire/probe.js";
import { compareVersions } from "../wire/version-order.js";
import type { Directory } from "./directory.js";
import type { MembershipEvent, MembershipOutput } from "./membership-events.js";
import { buries } from "./tombstones.js";

const MAX_ATTEMPTS = 64;
const MAX_BUDGET_MS = 5_000;
/**
 * If an attempt to reach a suspect ends this much later than planned, this node's own process has stalled. The
 * attempt's failure then says nothing about the suspect.
 */
const LATE_MS = 500;
const QUESTIONS_BURST = 32;
const QUESTIONS_PER_SECOND = 16;

export interface TestimonyOptions {
  readonly directory: Directory;
  readonly sign: (message: Uint8Array) => Uint8Array;
  readonly lastHeardMs: (peer: string) => number | undefined;
  /** Estimates how long connecting to this peer takes. Returns 0 if the peer is connected. */
  readonly connectMs: (peer: string) => number;
}

export class Testimony {
  readonly #options: TestimonyOptions;
  readonly #attempts = new Map<number, { readonly accusation: Accusation; readonly untilMs: number }>();
  readonly #questions = new TokenBuckets(QUESTIONS_BURST, QUESTIONS_PER_SECOND);

  constructor(options: TestimonyOptions) {
    this.#options = options;
  }

  get size(): number {
    return this.#attempts.size;
  }

  asked(event: Extract<MembershipEvent, { readonly kind: "asked" }>, nowMs: number): MembershipOutput[] {
    const { directory, lastHeardMs, connectMs } = this.#options;
    const { ask, from, accusation } = event;
    const { mesh, accused } = accusation;
    const isKnown = mesh === directory.mesh && directory.versionOf(from) !== undefined;
    if (!isKnown || !this.#questions.take(from, nowMs)) return [reply(ask, { outcome: "declined" })];
    if (accused === directory.self) return [reply(ask, { outcome: "reached", heardAgoMs: 0 })];
    const tombstone = directory.tombstoneOf(accused);
    if (tombstone !== undefined && buries(tombstone, accusation)) {
      const { obituary } = tombstone;
      // The node `from` asks about a member that this node knows to have died or left. Send `from` the member's
      // obituary. If there is no obituary, sync directories with `from` instead.
      const news: MembershipOutput =
        obituary === undefined
          ? { kind: "sync", peer: from }
          : { kind: "tell", peer: from, obituary: decodeObituary(obituary) };
      return [reply(ask, { outcome: "declined" }), news];
    }
    const heardAgoMs = nowMs - (lastHeardMs(accused) ?? Number.NEGATIVE_INFINITY);
    if (heardAgoMs <= LIFE_SIGN_MS) return [reply(ask, { outcome: "reached", heardAgoMs: Math.max(0, heardAgoMs) })];
    const budgetMs = Math.min(event.budgetMs, MAX_BUDGET_MS);
    const isPossible = directory.versionOf(accused) !== undefined && connectMs(accused) < budgetMs;
    if (!isPossible || this.#attempts.size >= MAX_ATTEMPTS) return [reply(ask, { outcome: "declined" })];
    this.#attempts.set(ask, { accusation, untilMs: nowMs + budgetMs });
    return [{ kind: "try", ask, peer: accused, budgetMs }];
  }

  tried(ask: number, heardAgoMs: number | undefined, nowMs: number): MembershipOutput[] {
    const attempt = this.#attempts.get(ask);
    if (attempt === undefined) return [];
    this.#attempts.delete(ask);
    if (heardAgoMs !== undefined) return [reply(ask, { outcome: "reached", heardAgoMs })];
    const { accusation, untilMs } = attempt;
    const held = this.#options.directory.versionOf(accusation.accused);
    if (held === undefined || nowMs > untilMs + LATE_MS) return [reply(ask, { outcome: "declined" })];
    const { generation, sequence } = compareVersions(held, accusation) > 0 ? held : accusation;
    const input = obituarySignatureInput({ ...accusation, generation, sequence }, "witness");
    const signature = Uint8Array.from(this.#options.sign(input));
    return [reply(ask, { outcome: "unreached", generation, sequence, signature })];
  }
}

function reply(ask: number, answer: IndirectReply): MembershipOutput {
  return { kind: "reply", ask, reply: answer };
}
