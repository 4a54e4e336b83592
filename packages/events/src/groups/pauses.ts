/**
 * Times the pauses of a group's failed jobs, and encodes them for the group's record, so that the next leader continues
 * each pause and each count of attempts.
 *
 * A timer and a row for each job would be too much in an outage. So the end of a pause is rounded up by at most 1/32 of
 * its length, and jobs with the same end and the same counts form a cohort. A cohort has one timer, and lists its jobs
 * as ranges of event numbers. Rounding never shortens a pause.
 *
 * A `GroupLeader` owns this object and ends it with `close`. A job stays here from its first failure until it ends. Of
 * the jobs that the leader has only heard of, at most `MAX_UNCLAIMED` are kept.
 */
import { Gaps } from "@meshwork/log";
import { WORK_LIMITS } from "@meshwork/protocol";
import type { HostClock } from "../host.js";
import { RECORD_LIMITS } from "../state/record-format.js";
import type { FailureCounts } from "./core-types.js";

const GRAINS_OF_PAUSE = 32;
const MAX_UNCLAIMED = 200_000;
const OVER = Number.NEGATIVE_INFINITY;
const RADIX = 36;
/** A job that has not been encoded yet is assumed to take this many characters. */
const JOB_CHARS = 8;

interface Cohort extends FailureCounts {
  readonly name: string;
  /** The end of the pause on the monotonic clock, or `OVER`. */
  readonly untilMs: number;
  /** The rest of the pause when the cohort began. It limits the wait of a next leader whose clock is behind. */
  readonly lengthMs: number;
  /** The event numbers of the jobs, for each prefix `<writer>/<incarnation>/` of their ids. */
  readonly numbers: Map<string, Gaps>;
  readonly cancel: (() => void) | undefined;
}

/** A row holds a cohort. Each item of `jobs` is an index into the list of prefixes, and the encoded ranges. */
type Row = [
  untilMs: number,
  failures: number,
  deferrals: number,
  jobs: [prefix: number, ranges: string][],
  lengthMs?: number,
];

export class Pauses {
  readonly #clock: HostClock;
  readonly #onDue: (ids: readonly string[]) => void;
  readonly #cohorts = new Map<string, Cohort>();
  readonly #ofJob = new Map<string, Cohort>();
  /** An earlier leader or a worker has reported these jobs, but this leader has not read them from the topic yet. */
  readonly #unclaimed = new Set<string>();
  /** The size of the last encoding, and the number of its jobs. */
  #encoded = { chars: 0, jobs: 0 };

  constructor(clock: HostClock, onDue: (ids: readonly string[]) => void) {
    this.#clock = clock;
    this.#onDue = onDue;
  }

  get size(): number {
    return this.#ofJob.size;
  }

  /** Whether the group's record has no room for the pauses of further events. */
  get isFull(): boolean {
    const { chars, jobs } = this.#encoded;
    return chars + JOB_CHARS * (this.size - jobs) >= RECORD_LIMITS.usualPausesChars;
  }

  get hasUnclaimed(): boolean {
    return this.#unclaimed.size > 0;
  }

  /**
   * Begins a job's pause. If the job already has a pause that ends later, that end stays. A pause ends when its job
   * expires, so that the later jobs of the key do not wait for a job that will never run.
   */
  set(id: string, wantedMs: number, counts: FailureCounts, expiresAtMs = Number.POSITIVE_INFINITY): void {
    const ms = Math.min(wantedMs, Math.max(0, expiresAtMs + 1 - this.#clock.wallMs()));
    const nowMs = this.#clock.nowMs();
    const grainMs = 2 ** Math.floor(Math.log2(Math.max(1, ms / GRAINS_OF_PAUSE)));
    const knownMs = this.#ofJob.get(id)?.untilMs ?? OVER;
    this.#move(id, knownMs >= nowMs + ms ? knownMs : Math.ceil((nowMs + ms) / grainMs) * grainMs, counts);
  }

  /** Like `set`, for a job that the leader has not read yet. Attempts that no leader has counted use up no retries. */
  expect(id: string, ms: number, attempts: number): void {
    if (this.#unclaimed.size >= MAX_UNCLAIMED) return;
    const { failures = 0, deferrals = 0 } = this.#ofJob.get(id) ?? {};
    this.#unclaimed.add(id);
    this.set(id, ms, { failures, deferrals: Math.max(deferrals, attempts - failures) });
  }

  /** Returns the counts and the rest of the pause of a job that the leader has just read. */
  claim(id: string): (FailureCounts & { pauseMs: number }) | undefined {
    const cohort = this.#ofJob.size === 0 ? undefined : this.#ofJob.get(id);
    if (cohort === undefined) return undefined;
    this.#unclaimed.delete(id);
    const { untilMs, failures, deferrals } = cohort;
    return { failures, deferrals, pauseMs: Math.max(0, untilMs - this.#clock.nowMs()) };
  }

  /** Forgets the unread jobs whose pauses are over. They have probably ended under an earlier leader. */
  forgetUnclaimed(): void {
    for (const id of this.#unclaimed) if (this.#ofJob.get(id)!.untilMs === OVER) this.delete(id);
  }

  delete(id: string): void {
    if (this.#ofJob.size === 0) return;
    this.#leaveCohort(id);
    this.#ofJob.delete(id);
    this.#unclaimed.delete(id);
  }

  #move(id: string, untilMs: number, { failures, deferrals }: FailureCounts): void {
    const name = `${untilMs} ${failures} ${deferrals}`;
    if (this.#ofJob.get(id)?.name === name) return;
    this.#leaveCohort(id);
    const cohort = this.#cohorts.get(name) ?? this.#begin({ name, untilMs, failures, deferrals });
    const [prefix, n] = partsOf(id);
    cohort.numbers.set(prefix, (cohort.numbers.get(prefix) ?? Gaps.NONE).with(n, n));
    this.#ofJob.set(id, cohort);
  }

  #begin(fields: Omit<Cohort, "lengthMs" | "numbers" | "cancel">): Cohort {
    const lengthMs = Math.max(0, Math.ceil(fields.untilMs - this.#clock.nowMs()));
    const cohort: Cohort = { ...fields, lengthMs, numbers: new Map(), cancel: () => cancel?.() };
    let cancel: (() => void) | undefined;
    // A timer of Node.js can fire a little early, so check the clock again.
    const wait = () => {
      cancel = this.#clock.after(Math.max(0, Math.ceil(cohort.untilMs - this.#clock.nowMs())), () =>
        this.#clock.nowMs() < cohort.untilMs ? wait() : this.#end(cohort),
      );
    };
    if (cohort.untilMs !== OVER) wait();
    this.#cohorts.set(cohort.name, cohort);
    return cohort;
  }

  #end(cohort: Cohort): void {
    const ids: string[] = [];
    for (const [prefix, numbers] of cohort.numbers)
      for (const [first, last] of numbers.ranges()) for (let n = first; n <= last; n++) ids.push(idOf(prefix, n));
    for (const id of ids) this.#move(id, OVER, cohort);
    this.#onDue(ids);
  }

  #leaveCohort(id: string): void {
    const cohort = this.#ofJob.get(id);
    if (cohort === undefined) return;
    const [prefix, n] = partsOf(id);
    const rest = cohort.numbers.get(prefix)!.without(n, n);
    if (rest.length > 0) cohort.numbers.set(prefix, rest);
    else cohort.numbers.delete(prefix);
    if (cohort.numbers.size > 0) return;
    cohort.cancel?.();
    this.#cohorts.delete(cohort.name);
  }

  /**
   * Encodes the pauses, with their ends as Unix times. If the string would be too long, it omits the pauses that end
   * first, and calls `onOmitted`. Returns undefined if no job has failed.
   */
  encode(onOmitted: () => void): string | undefined {
    this.#encoded = { chars: 0, jobs: this.size };
    if (this.#cohorts.size === 0) return undefined;
    const toWallMs = this.#clock.wallMs() - this.#clock.nowMs();
    const prefixes = new Map<string, number>();
    const rows: string[] = [];
    let chars = 0;
    const cohorts = [...this.#cohorts.values()].sort((one, other) => other.untilMs - one.untilMs || 0);
    for (const { untilMs, failures, deferrals, numbers, lengthMs } of cohorts) {
      const row: Row = [Math.max(0, Math.ceil(untilMs + toWallMs)), failures, deferrals, [], lengthMs];
      for (const [prefix, each] of numbers) {
        const ranges = encodeRanges(each);
        chars += (prefixes.has(prefix) ? 0 : prefix.length + 3) + ranges.length + 12;
        if (chars > RECORD_LIMITS.pausesChars) break;
        if (!prefixes.has(prefix)) prefixes.set(prefix, prefixes.size);
        row[3].push([prefixes.get(prefix)!, ranges]);
      }
      chars += 50;
      if (row[3].length > 0) rows.push(JSON.stringify(row));
      if (chars > RECORD_LIMITS.pausesChars) break;
    }
    if (chars > RECORD_LIMITS.pausesChars) onOmitted();
    this.#encoded.chars = chars;
    return `[${JSON.stringify([...prefixes.keys()])},[${rows}]]`;
  }

  /** Continues the pauses that an earlier leader has encoded. It stops at the first invalid part of the string. */
  inherit(encoded: string): void {
    const { wallMs, nowMs } = { wallMs: this.#clock.wallMs(), nowMs: this.#clock.nowMs() };
    try {
      const [prefixes, rows] = JSON.parse(encoded) as [string[], Row[]];
      for (const [untilMs, failures, deferrals, jobs, lengthMs = MAX_INHERITED_MS] of rows) {
        if (![untilMs, failures, deferrals, lengthMs].every((count) => Number.isSafeInteger(count) && count >= 0))
          return;
        const endMs = untilMs > wallMs ? nowMs + Math.min(untilMs - wallMs, lengthMs, MAX_INHERITED_MS) : OVER;
        for (const [prefix, ranges] of jobs)
          for (const n of numbersIn(ranges)) {
            const id = idOf(prefixes[prefix]!, n);
            this.#move(id, endMs, { failures, deferrals });
            if (this.#unclaimed.add(id).size >= MAX_UNCLAIMED) return;
          }
      }
    } catch {
      // The jobs with the remaining pauses run at once, and begin with their first attempt.
    }
  }

  close(): void {
    for (const { cancel } of this.#cohorts.values()) cancel?.();
  }
}

/** The longest pause after rounding. A longer one comes from a wrong clock. */
const MAX_INHERITED_MS = Math.ceil(WORK_LIMITS.pauseMs * (1 + 1 / GRAINS_OF_PAUSE));

/** Splits an id into its prefix and its number. An id without a number, such as that of a lease, is its own prefix. */
function partsOf(id: string): [prefix: string, n: number] {
  const [, prefix, n] = /^(.*\/)([1-9]\d{0,14})$/.exec(id) ?? [];
  return prefix === undefined ? [`${id} `, 1] : [prefix, Number(n)];
}

const idOf = (prefix: string, n: number): string => (prefix.endsWith("/") ? prefix + n : prefix.slice(0, -1));

/** Writes each range as its distance from the previous range, and adds `+` and the number of further events, if any. */
function encodeRanges(numbers: Gaps): string {
  let previous = 0;
  const parts = numbers.ranges().map(([first, last]) => {
    const distance = (first - previous).toString(RADIX);
    previous = last;
    return first === last ? distance : `${distance}+${(last - first).toString(RADIX)}`;
  });
  return parts.join();
}

function* numbersIn(ranges: string): Generator<number> {
  let n = 0;
  for (const range of ranges.split(",")) {
    const [distance = 0, further = 0] = range.split("+").map((digits) => Number.parseInt(digits, RADIX));
    if (!(distance > 0 && n + distance < 1e14)) return;
    n += distance;
    yield n;
    for (let left = further; left > 0; left--) yield ++n;
  }
}
