/** Notes what ran where, and says what was wrong. */
import type { Life, VirtualClock } from "@meshwork/log/testing";

export interface Run {
  readonly id: string;
  readonly member: string;
  readonly life: Life;
  readonly fromMs: number;
  toMs: number | undefined;
  hasFailed: boolean;
}

export class GroupJudge {
  readonly #clock: VirtualClock;
  readonly runs: Run[] = [];
  readonly #last = new Map<string, Run>();
  readonly #done = new Set<string>();
  /** Whether a keeper that runs now knows that the event is done. */
  isStored: (id: string) => boolean = () => false;
  /** Each event that ran again without a reason. */
  readonly doubled: string[] = [];

  constructor(clock: VirtualClock) {
    this.#clock = clock;
  }

  begins(id: string, member: string, life: Life): Run {
    const run: Run = { id, member, life, fromMs: this.#clock.nowMs(), toMs: undefined, hasFailed: false };
    const before = this.#last.get(id);
    this.#last.set(id, run);
    this.runs.push(run);
    if (before !== undefined && !before.hasFailed && (before.life.isAlive || this.isStored(id))) {
      const end = before.toMs === undefined ? "still runs" : `ended at ${before.toMs}`;
      this.doubled.push(`${id} runs at ${member} from ${run.fromMs}, and at ${before.member}, where it ${end}`);
    }
    return run;
  }

  ends(run: Run, hasFailed: boolean): void {
    run.toMs = this.#clock.nowMs();
    run.hasFailed = hasFailed;
    if (!hasFailed) this.#done.add(run.id);
  }

  isDone(id: string): boolean {
    return this.#done.has(id);
  }

  /** An event begins after all before it with the same key have ended well. `order`: ids by key. */
  disordered(order: ReadonlyMap<string, readonly string[]>): string | undefined {
    const [begun, done] = [new Map<string, number>(), new Map<string, number>()];
    for (const { id, fromMs, toMs, hasFailed } of this.runs) {
      if (!begun.has(id)) begun.set(id, fromMs);
      if (toMs !== undefined && !hasFailed && !done.has(id)) done.set(id, toMs);
    }
    for (const [key, ids] of order)
      for (const [index, id] of ids.slice(1).entries()) {
        const before = ids[index]!;
        if (begun.get(id)! < done.get(before)!) return `${id} of ${key} began before ${before} was done`;
      }
    return undefined;
  }
}
