/**
 * Finds the delayed job that is due next, without an entry for each job. The jobs stay in the topic's log. The index
 * divides them into sections, and remembers only each section's event numbers and its earliest job. Shortly before that
 * job is due, the section is read again, and the jobs that are due soon are loaded into memory.
 *
 * 1. Each job is loaded, or lies in a section whose `next` is not after the job.
 * 2. A loaded job is handed out only if no section has an earlier `next`. So the jobs come in order.
 *
 * `DelayedJobs` owns the index. The loaded jobs take at most `maxBytes`, and `DELAY_LIMITS` limits the sections.
 */
import { compareDue, type DuePoint } from "../state/delay-progress.js";
import type { ReadEvent } from "../topics/reading/read-event.js";
import { DELAY_LIMITS as LIMITS } from "./delay-limits.js";
import { DelayedJob } from "./delayed-job.js";
import type { FarJobs } from "./far-jobs.js";
import { rangeOf, type WriterRange } from "./writer-ranges.js";

/** The estimated size of an event in the log, without its body. */
const EVENT_BYTES = 64;
/** The estimated memory of a section with one range. */
const RANGE_BYTES = 500;

class Section {
  /** These ranges enclose the section's jobs that are not loaded. */
  ranges = new Map<string, WriterRange>();
  /** The earliest of these jobs. */
  next: DuePoint | undefined;
  isListed = false;

  add(next: DuePoint, ranges: Iterable<WriterRange>): void {
    for (const { writer, first, last } of ranges) {
      const range = this.ranges.get(writer);
      if (range === undefined) this.ranges.set(writer, { writer, first, last });
      else {
        range.first = Math.min(range.first, first);
        range.last = Math.max(range.last, last);
      }
    }
    if (this.next === undefined || compareDue(next, this.next) < 0) this.next = next;
  }
}

/** Reads the events in these ranges, and passes each job that is still held back to `onJob` or to `onFar`. */
export type ReadRanges = (
  ranges: readonly WriterRange[],
  onJob: (event: ReadEvent, point: DuePoint) => void,
  onFar: (jobs: FarJobs) => void,
) => Promise<void>;

export class DueIndex {
  maxBytes = 0;
  /** The loaded jobs are sorted so that the earliest job is last. */
  readonly #loaded: { readonly job: DelayedJob; readonly section: Section }[] = [];
  #loadedBytes = 0;
  /** The sections are in the order of the log. */
  #sections: Section[] = [];
  #rangeCount = 0;
  #maxRanges = LIMITS.ranges;
  #sectionBytes = LIMITS.sectionBytes;
  /** The section with the earliest `next`. */
  #earliest: Section | undefined;
  /** New jobs join this section. `numbers` holds the number of each writer's last job in it. */
  #filling = { section: new Section(), bytes: 0, numbers: new Map<string, number>() };
  /** The former content of the section that is being read. */
  #reading: { readonly next: DuePoint; readonly ranges: readonly WriterRange[] } | undefined;
  /** Set when the memory was full. The jobs from `from` on then stay on the disk, until most loaded jobs have left. */
  #limit: { readonly from: DuePoint; hasJobLeft: boolean } | undefined;

  get bytes(): number {
    return this.#loadedBytes + RANGE_BYTES * this.#rangeCount;
  }

  /** The due time of the earliest job, or infinity if the index is empty. */
  get nextMs(): number {
    const points = [this.#loaded.at(-1)?.job.point, this.#earliest?.next, this.#reading?.next];
    return Math.min(...points.map((point) => point?.dueMs ?? Number.POSITIVE_INFINITY));
  }

  /** These ranges enclose the jobs that are not loaded. */
  get rangesOnDisk(): WriterRange[] {
    return [...this.#sections.flatMap(({ ranges }) => [...ranges.values()]), ...(this.#reading?.ranges ?? [])];
  }

  get loaded(): DelayedJob[] {
    return this.#loaded.map(({ job }) => job);
  }

  /** The jobs that are due from this time on stay on the disk for now. */
  farFromMs(nowMs: number): number {
    return Math.min(nowMs + 2 * LIMITS.aheadMs, (this.#limit?.from.dueMs ?? Number.POSITIVE_INFINITY) + 1);
  }

  add(event: ReadEvent, point: DuePoint, nowMs: number): void {
    this.#place(event, point, this.#sectionFor(point.writer, point.n, event.body.length), nowMs);
  }

  /** Adds jobs that are not due before `farFromMs`. */
  addFar({ range, earliest, bytes }: FarJobs): void {
    this.#leaveOnDisk(this.#sectionFor(range.writer, range.last, bytes), earliest, [range]);
  }

  /** Returns the section for new jobs of this size, the last of which has the number `n`. */
  #sectionFor(writer: string, n: number, bytes: number): Section {
    this.#filling.bytes += EVENT_BYTES * Math.abs(n - (this.#filling.numbers.get(writer) ?? n - 1));
    if (this.#filling.bytes > this.#sectionBytes) {
      this.#filling = { section: new Section(), bytes: 0, numbers: new Map() };
      this.#limitSections();
    }
    this.#filling.bytes += bytes;
    this.#filling.numbers.set(writer, n);
    return this.#filling.section;
  }

  /** Removes and returns the earliest job, if it is due and loaded. */
  shift(nowMs: number): DelayedJob | undefined {
    const job = this.#loaded.at(-1)?.job;
    if (job === undefined || job.point.dueMs > nowMs) return undefined;
    if (isBefore(this.#earliest?.next, job.point) || isBefore(this.#reading?.next, job.point)) return undefined;
    this.#loaded.pop();
    this.#loadedBytes -= job.bytes;
    if (this.#limit !== undefined) this.#limit.hasJobLeft = true;
    return job;
  }

  /** Whether `load` should be called now. */
  needsLoad(nowMs: number): boolean {
    const next = this.#earliest?.next;
    if (next === undefined || next.dueMs >= nowMs + LIMITS.aheadMs) return false;
    if (this.#limit === undefined || isBefore(next, this.#limit.from)) return true;
    if (!this.#limit.hasJobLeft || this.#loadedBytes > this.maxBytes / 4) return false;
    this.#limit = undefined;
    return true;
  }

  /** Reads the section with the earliest job. Only one call may run at a time. */
  async load(read: ReadRanges, nowMs: number): Promise<void> {
    const section = this.#earliest!;
    const reading = { next: section.next!, ranges: [...section.ranges.values()] };
    this.#reading = reading;
    [section.next, section.ranges] = [undefined, new Map()];
    this.#findEarliest();
    try {
      await read(
        reading.ranges,
        (event, point) => this.#place(event, point, section, nowMs),
        ({ earliest, range }) => this.#leaveOnDisk(section, earliest, [range]),
      );
    } catch (error) {
      this.#leaveOnDisk(section, reading.next, reading.ranges);
      throw error;
    } finally {
      this.#reading = undefined;
      this.#limitSections();
    }
  }

  #place(event: ReadEvent, point: DuePoint, section: Section, nowMs: number): void {
    if (point.dueMs >= nowMs + 2 * LIMITS.aheadMs || (this.#limit !== undefined && !isBefore(point, this.#limit.from)))
      return void this.#leaveOnDisk(section, point, [rangeOf(point)]);
    const loaded = this.#loaded;
    let low = 0;
    for (let high = loaded.length; low < high; ) {
      const middle = (low + high) >>> 1;
      const order = compareDue(loaded[middle]!.job.point, point);
      // A section's ranges can enclose jobs that are loaded already.
      if (order === 0) return;
      if (order > 0) low = middle + 1;
      else high = middle;
    }
    const job = new DelayedJob(event, point);
    loaded.splice(low, 0, { job, section });
    this.#loadedBytes += job.bytes;
    if (this.#loadedBytes > this.maxBytes) this.#unloadLatest();
  }

  /** Frees a quarter of the memory. The earliest job stays loaded, however large it is. */
  #unloadLatest(): void {
    let count = 0;
    for (; count < this.#loaded.length - 1 && this.#loadedBytes > 0.75 * this.maxBytes; count++) {
      const { job, section } = this.#loaded[count]!;
      this.#loadedBytes -= job.bytes;
      this.#limit = { from: job.point, hasJobLeft: false };
      this.#leaveOnDisk(section, job.point, [rangeOf(job.point)]);
    }
    this.#loaded.splice(0, count);
  }

  #leaveOnDisk(section: Section, next: DuePoint, ranges: readonly WriterRange[]): void {
    section.add(next, ranges);
    if (!section.isListed) this.#sections.push(section);
    section.isListed = true;
    if (this.#earliest === undefined || isBefore(next, this.#earliest.next!)) this.#earliest = section;
  }

  #findEarliest(): void {
    this.#earliest = undefined;
    for (const section of this.#sections)
      if (section.next !== undefined && !isBefore(this.#earliest?.next, section.next)) this.#earliest = section;
  }

  /** Removes the empty sections. If the other sections have too many ranges, it joins them in pairs. */
  #limitSections(): void {
    const countRanges = () => this.#sections.reduce((sum, { ranges }) => sum + ranges.size, 0);
    for (const section of this.#sections) section.isListed = section.next !== undefined;
    this.#sections = this.#sections.filter(({ isListed }) => isListed);
    this.#rangeCount = countRanges();
    if (this.#rangeCount <= this.#maxRanges) return;
    this.#sections = this.#sections.filter((section, at, all) => {
      if (at % 2 === 0) return true;
      all[at - 1]!.add(section.next!, section.ranges.values());
      [section.next, section.ranges, section.isListed] = [undefined, new Map(), false];
      return false;
    });
    this.#sectionBytes *= 2;
    this.#rangeCount = countRanges();
    // Each writer needs one range, so a topic with very many writers needs a higher limit.
    if (this.#sections.length === 1) this.#maxRanges = Math.max(LIMITS.ranges, 2 * this.#rangeCount);
    this.#findEarliest();
  }
}

const isBefore = (one: DuePoint | undefined, other: DuePoint): boolean =>
  one !== undefined && compareDue(one, other) < 0;
