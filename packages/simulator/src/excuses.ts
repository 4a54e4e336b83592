/**
 * Decides whether an exception of docs/reference/guarantees.md excuses a case, and counts how often that happens. A
 * case is one occasion on which a promise can be broken, such as one finished job. Each simulation keeps its rows in the
 * file `excuses.ts` of its own folder.
 */

interface Excuse<Case> {
  /** The id of the exception in the manual. It may be an exception of another promise. */
  readonly exception: `${string}/${string}`;
  /** Whether the cause that the exception names has happened to this case. */
  readonly applies: (subject: Case) => boolean;
  /** If the manual says that a node warns, the excuse holds only after a node has raised this kind of problem. */
  readonly problem?: string;
  /** Names the machine that must have raised the problem. By default, any machine may have raised it. */
  readonly raisedBy?: (subject: Case) => string;
}

export interface Guarantee<Case> {
  /** The id of the promise in the manual. */
  readonly promise: string;
  /** Tells several checks of one promise apart, so that each check has its own counts. */
  readonly aspect?: string;
  /** The first row that applies to a case excuses it. */
  readonly excuses: readonly Excuse<Case>[];
}

interface Counts {
  /** The number of cases in which a violation would have failed the run. */
  judged: number;
  /** For each exception, the number of cases that it has excused, and how many of them did break the promise. */
  readonly excused: Record<string, { cases: number; broken: number }>;
}

/** The counts of each promise. A simulation returns them in the field `promises` of its result. */
export type PromiseCounts = Record<string, Counts>;

/** The cases of one run. */
export class Cases {
  readonly counts: PromiseCounts = {};
  /** For each kind of problem, the machines that have raised it. */
  readonly #raised = new Map<string, Set<string>>();

  raised(machine: string, problem: string): void {
    this.#raised.set(problem, (this.#raised.get(problem) ?? new Set<string>()).add(machine));
  }

  /**
   * Counts one case, and returns whether it breaks the promise without an excuse. Call this also for the cases that keep
   * the promise, because the counts have to show how often a violation would have gone unnoticed.
   */
  violates<Case>({ promise, aspect, excuses }: Guarantee<Case>, subject: Case, isBroken: boolean): boolean {
    const name = aspect === undefined ? promise : `${promise} (${aspect})`;
    this.counts[name] ??= {
      judged: 0,
      excused: Object.fromEntries(excuses.map(({ exception }) => [exception, { cases: 0, broken: 0 }])),
    };
    const counts = this.counts[name];
    const excuse = this.excuseOf({ excuses }, subject);
    if (excuse === undefined) {
      counts.judged++;
      return isBroken;
    }
    const excused = counts.excused[excuse.exception]!;
    excused.cases++;
    if (isBroken) excused.broken++;
    return false;
  }

  /** Returns the row that would excuse the case, and counts nothing. */
  excuseOf<Case>({ excuses }: Pick<Guarantee<Case>, "excuses">, subject: Case): Excuse<Case> | undefined {
    return excuses.find((each) => each.applies(subject) && this.#hasWarned(each, subject));
  }

  #hasWarned<Case>({ problem, raisedBy }: Excuse<Case>, subject: Case): boolean {
    if (problem === undefined) return true;
    const machines = this.#raised.get(problem);
    return machines !== undefined && (raisedBy === undefined || machines.has(raisedBy(subject)));
  }
}

interface RunResult {
  readonly promises?: PromiseCounts;
  readonly faults: Readonly<Record<string, number>>;
}

/** Adds up the counts of many runs. */
export class PromiseSummary {
  readonly all: PromiseCounts = {};
  readonly withFaults: PromiseCounts = {};

  add({ promises = {}, faults }: RunResult): void {
    addCounts(this.all, promises);
    if (Object.values(faults).some((count) => count > 0)) addCounts(this.withFaults, promises);
  }

  /** The fraction of a promise's cases that were judged in the runs with faults. It is 0 if there was no case. */
  judgedShare(name: string): number {
    const counts = this.withFaults[name];
    return counts === undefined ? 0 : counts.judged / casesOf(counts);
  }

  lines(): string[] {
    return Object.keys(this.all)
      .sort()
      .flatMap((name) => {
        const [all, withFaults] = [this.all[name]!, this.withFaults[name]];
        const excuses = Object.entries(all.excused).map(([exception, { cases, broken }]) => {
          const inFaults = withFaults?.excused[exception]?.cases ?? 0;
          return `  excused by ${exception}: ${cases} (${inFaults} in runs with faults), of which ${broken} broke the promise`;
        });
        return [`${name}: judged ${shareOf(all)}; in runs with faults ${shareOf(withFaults)}`, ...excuses];
      });
  }
}

function addCounts(sums: PromiseCounts, promises: PromiseCounts): void {
  for (const [name, { judged, excused }] of Object.entries(promises)) {
    sums[name] ??= { judged: 0, excused: {} };
    const sum = sums[name];
    sum.judged += judged;
    for (const [exception, { cases, broken }] of Object.entries(excused)) {
      const before = sum.excused[exception] ?? { cases: 0, broken: 0 };
      sum.excused[exception] = { cases: before.cases + cases, broken: before.broken + broken };
    }
  }
}

const casesOf = ({ judged, excused }: Counts): number =>
  Object.values(excused).reduce((sum, { cases }) => sum + cases, judged);

function shareOf(counts: Counts | undefined): string {
  if (counts === undefined) return "0 of 0";
  return `${counts.judged} of ${casesOf(counts)} (${Math.floor((100 * counts.judged) / casesOf(counts))} %)`;
}
