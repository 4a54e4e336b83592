/**
 * Finds out whether one member, the suspect, is alive.
 *
 *   listening → asking → alive | dead
 *
 * | tick | what happens |
 * | --- | --- |
 * | 0 | The node pings the suspect, and connects first if necessary. It repeats the ping at every tick. |
 * | 3 | The member counts as suspected. The node asks three other members (helpers) to reach it. |
 * | 7 | The node asks new helpers, and any helpers that have reached the suspect. |
 * | 11 | The suspect is dead if nobody had a sign of life, and a helper has signed that it failed to reach it. |
 *
 * Time is counted in this node's ticks. A stalled node does not tick, so its own stall never counts as silence of the
 * suspect.
 *
 * If a helper has reached the suspect meanwhile, the node asks once more at tick 11 before it decides.
 *
 * The class does no I/O. `Examinations` owns one instance for each suspect.
 */
import { ASK_AT_TICKS, DEAD_AFTER_TICKS, LIFE_SIGN_MS, TICK_MS } from "../detection-times.js";
import type { Obituary, ObituarySigner } from "../wire/obituary.js";
import type { IndirectReply } from "../wire/probe.js";
import { compareVersions, type RecordVersion } from "../wire/version-order.js";

/**
 * The number of ticks for which a node probes a member to verify an old obituary. This check lasts longer than the
 * check of a suspected member, because the result is not urgent, and connecting over a lossy network takes time.
 */
const REPORT_CHECKED_TICKS = 22;
/**
 * The number of ticks between probes of a suspected member, once the usual time to declare it dead has passed. 20 ticks
 * are 5 s. A member stays suspected for that long if no other member confirms its death, which may mean that this node
 * itself is cut off.
 */
const LATE_ROUND_TICKS = 20;
/**
 * If another member reached the suspect within the last six ticks (1.5 s), the suspect is alive, and only this node's
 * connection to it is broken.
 */
const REACHED_TICKS = 6;

export interface Witness extends ObituarySigner, RecordVersion {}

export type Verdict = "alive" | "link-broken" | "dead";

export class Examination {
  readonly peer: string;
  /** A sign of life from the suspected member counts as proof that it is alive only if it arrives after this time. */
  readonly sinceMs: number;
  /**
   * The obituary that declares the suspected member dead, if this node has received one. This node is checking whether
   * the obituary is true.
   */
  report: Obituary | undefined;
  /**
   * True if this node began to check the member because it received an obituary, and not because it noticed the
   * member's silence itself.
   */
  readonly isByReport: boolean;
  readonly asked = new Set<string>();
  witness: Witness | undefined;
  #ticks = 0;
  /**
   * The timer tick at which the suspected member last showed a sign of life on any network path. Ticks are counted from
   * when this node began to check the member.
   */
  #lifeTick = 0;

  constructor(peer: string, sinceMs: number, report?: Obituary, isByReport = report !== undefined) {
    this.peer = peer;
    this.sinceMs = sinceMs;
    this.report = report;
    this.isByReport = isByReport;
  }

  get isSuspected(): boolean {
    return this.#ticks > Math.min(...ASK_AT_TICKS);
  }

  /** Whether this node has checked the suspected member for more than 5 s without deciding whether it is alive. */
  get isLate(): boolean {
    return this.#ticks > LATE_ROUND_TICKS;
  }

  /**
   * Call this at each timer tick. Returns whether to ping the suspected member now, and whether to ask other members to
   * probe it.
   */
  tick(): { readonly pings: boolean; readonly asks: boolean } {
    const tick = this.#ticks++;
    const wasReached = this.#lifeTick > 0 && tick === DEAD_AFTER_TICKS;
    if (tick <= DEAD_AFTER_TICKS) return { pings: true, asks: wasReached || ASK_AT_TICKS.includes(tick) };
    const isRound = tick % LATE_ROUND_TICKS === 0;
    return { pings: isRound, asks: isRound };
  }

  /** Records that another member had a sign of life from the suspect `agoMs` ago. */
  livesElsewhere(agoMs: number): void {
    const tick = this.#ticks - Math.ceil(agoMs / TICK_MS);
    if (tick <= this.#lifeTick) return;
    this.#lifeTick = tick;
    this.witness = undefined;
  }

  answered(helper: string, reply: IndirectReply, held: RecordVersion): void {
    if (reply.outcome === "reached") {
      // `helper` is a member that this node asked to probe the suspected member. If `helper` heard from it within
      // `LIFE_SIGN_MS`, round that time down to 0, because such a short silence is normal.
      this.livesElsewhere(reply.heardAgoMs <= LIFE_SIGN_MS ? 0 : reply.heardAgoMs);
      // The member `helper` has just reached the suspect, so allow the next round of probes to ask `helper` again.
      this.asked.delete(helper);
    } else if (
      reply.outcome === "unreached" &&
      reply.generation === held.generation &&
      compareVersions(reply, held) >= 0
    ) {
      const { generation, sequence, signature } = reply;
      this.witness = { id: helper, generation, sequence, signature };
    }
  }

  /**
   * Decides whether the suspected member is alive, dead, or only unreachable from this node. Returns undefined if it is
   * too early to tell. `isHeard` means that this node has heard from the member. `isProven` means that the member can
   * be declared dead without another member's confirmation.
   */
  verdict(isHeard: boolean, isProven: boolean): Verdict | undefined {
    if (isHeard) return "alive";
    if (this.#ticks <= (this.isByReport ? REPORT_CHECKED_TICKS : DEAD_AFTER_TICKS)) return undefined;
    const silentTicks = this.#ticks - this.#lifeTick;
    if (this.#lifeTick > 0 && silentTicks <= REACHED_TICKS) return "link-broken";
    const mayEnd = isProven || this.witness !== undefined;
    return silentTicks > DEAD_AFTER_TICKS && mayEnd ? "dead" : undefined;
  }
}
