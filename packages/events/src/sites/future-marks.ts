/**
 * Withdraws the watermarks that lie in the future when the keeper starts, or when its time is set back. To ignore them
 * meanwhile is not enough: once the time has caught up, they would cover events that their writers have appended since.
 *
 * 1. A withdrawn watermark has the time 0, so its writer has to be asked again.
 * 2. The keeper's own clock may be the wrong one. A step forward that explains a watermark therefore brings it back.
 * 3. Without such a step, the withdrawal is stored, unless another keeper runs and judges by its own clock.
 *
 * `RosterKeeper` owns this object, which has at most one entry for each watermark of the roster.
 */
import { SITES_TOPIC } from "@meshwork/protocol";
import { CLOSE_MS, isPlausible } from "../time/mesh-clock.js";
import type { Topics } from "../topics/topics.js";
import type { RosterRecord, Watermark } from "./records.js";
import type { RosterStore } from "./roster-store.js";

/** A time server has this long to set a clock that is behind. */
const PATIENCE_MS = 600_000;

interface Withdrawal {
  readonly record: Extract<RosterRecord, { kind: "mark" }>;
  readonly original: Watermark;
  readonly storeAtMs: number;
  leadMs: number;
}

export class FutureMarks {
  readonly #topics: Topics;
  readonly #store: RosterStore;
  #withdrawals: Withdrawal[] = [];

  constructor(topics: Topics, store: RosterStore) {
    this.#topics = topics;
    this.#store = store;
    this.onStep(0);
  }

  get size(): number {
    return this.#withdrawals.length;
  }

  onStep(stepMs: number): void {
    const { clock } = this.#topics.host;
    const [nowMs, { sites }] = [clock.wallMs(), this.#store.roster];
    for (const each of this.#current()) {
      each.leadMs -= stepMs;
      if (each.leadMs <= CLOSE_MS) sites.get(each.record.site)!.marks.set(each.record.topic, each.original);
    }
    for (const [site, { marks }] of sites)
      for (const [topic, original] of marks) {
        const leadMs = original.untilMs - nowMs;
        if (leadMs <= CLOSE_MS) continue;
        const value = { untilMs: 0, end: original.end, undated: original.undated };
        const storeAtMs = clock.nowMs() + Math.min(leadMs, PATIENCE_MS);
        marks.set(topic, value);
        this.#withdrawals.push({ record: { kind: "mark", site, topic, value }, original, storeAtMs, leadMs });
      }
  }

  /** Call this every few seconds. */
  async storeDue(): Promise<void> {
    const { host, keepers, realms } = this.#topics;
    const due = this.#current().filter(({ storeAtMs }) => storeAtMs <= host.clock.nowMs());
    if (due.length > 0 && isPlausible(host.clock.wallMs()) && keepers.of(realms.keyOf(SITES_TOPIC)).length === 0)
      await this.#store.write(due.map(({ record }) => record));
  }

  /** Forgets the withdrawals whose place in the roster another watermark has taken, and returns the rest. */
  #current(): Withdrawal[] {
    const { sites } = this.#store.roster;
    this.#withdrawals = this.#withdrawals.filter(
      ({ record: { site, topic, value } }) => sites.get(site)?.marks.get(topic) === value,
    );
    return this.#withdrawals;
  }
}
