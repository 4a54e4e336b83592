/**
 * Reads a group's jobs, also past the jobs that no present worker takes.
 *
 * Normally a group has only its main lane: one `Backlog` that reads all keys. If the workers have key filters, jobs of
 * other keys can fill the group's memory, and the main lane stops. Each filter whose workers are idle then gets a lane
 * of its own. That lane begins with a copy of the group's position, and counts the events of other keys as done.
 *
 * 1. A job is done if the main lane has finished it, or a lane whose filter matches its key.
 * 2. Each lane offers the jobs of a key in order. The core keeps a job while any lane holds it, so that order remains.
 * 3. The end of a job is recorded in the lanes that hold the job. Other lanes learn of it when they read the job. So no
 *    position gets a gap for each job that another lane has run ahead.
 * 4. A filter's lane is removed when the main lane has finished all events that this lane has passed.
 * 5. The group's record must hold all lanes. When it is full, no lane is added, and only the main lane reads on.
 *
 * A `GroupLeader` owns the lanes and ends them through the abort signal. A group has at most `WORK_LIMITS.filters`
 * further lanes, each with up to `LANE_LIMITS` in memory.
 */
import type { Share } from "@meshwork/base";
import { WEIGHT_MARGIN, weightOf } from "@meshwork/log";
import { keyMatcher, WORK_LIMITS } from "@meshwork/protocol";
import type { GroupPosition } from "../state/group-position.js";
import { type GroupLanes, RECORD_LIMITS } from "../state/record-format.js";
import { Backlog, type BacklogOptions } from "./backlog.js";
import type { GroupCore } from "./group-core.js";
import type { DoneElsewhere, LeaderJob } from "./source.js";

/** While the group's share of memory is tight, a lane holds only `leastJobs`. */
const LANE_LIMITS = { leastJobs: 16, jobs: WORK_LIMITS.parallel, bytes: 4 * 1024 * 1024 } as const;
/** This is the weight of 50,000 gaps. */
const MAX_WEIGHT_OF_GAPS = WEIGHT_MARGIN / 2;

export interface LanesOptions extends Omit<BacklogOptions, "core"> {
  readonly core: GroupCore<LeaderJob>;
  readonly lanes: GroupLanes | undefined;
  readonly share: Share;
  /** Whether so many jobs wait in memory that the main lane may be unable to deliver others. */
  readonly isCrowded: () => boolean;
  /** Called when a filter's workers have to wait, because the group's record has no room for their lane. */
  readonly onFull: () => void;
}

class Lane {
  readonly filter: string | undefined;
  readonly position: GroupPosition;
  readonly takes: (key: string | undefined) => boolean;
  /** The unfinished jobs that this lane has offered, as its own reads have found them. */
  readonly held = new Map<string, LeaderJob>();
  readonly end = new AbortController();
  /** Undefined until a worker needs this lane. */
  backlog: Backlog | undefined;
  /** The number and the size of the held jobs that are not shelved. */
  size = 0;
  bytes = 0;
  /** The number of writers that the weight of all lanes counts for this lane. */
  weighedWriters: number;

  constructor(filter: string | undefined, position: GroupPosition) {
    this.filter = filter;
    this.position = position;
    this.weighedWriters = position.rest.writerCount;
    this.takes = filter === undefined ? () => true : keyMatcher(filter);
  }

  /** Estimates the size of the lane in the group's record, which also holds intersections of its positions. */
  get weight(): number {
    const { rest, parked, delays } = this.position;
    const others = [...[...parked.values()].map(({ done }) => done), ...(delays?.positions ?? [])];
    return others.reduce((sum, each) => sum + weightOf(each), (others.length > 0 ? 2 : 1) * weightOf(rest));
  }

  hold(job: LeaderJob): void {
    this.release(job.id);
    this.held.set(job.id, job);
    this.size += job.isShelved ? 0 : 1;
    this.bytes += job.bytes;
  }

  release(id: string): LeaderJob | undefined {
    const job = this.held.get(id);
    if (job === undefined) return undefined;
    this.held.delete(id);
    this.size -= job.isShelved ? 0 : 1;
    this.bytes -= job.bytes;
    return job;
  }

  hasDone(job: LeaderJob): boolean {
    return this.takes(job.key) && (this.backlog?.hasDone(job) ?? this.position.has(job));
  }
}

export class Lanes {
  readonly #options: LanesOptions;
  readonly #main: Lane;
  /** The main lane comes first. */
  #all: Lane[];
  /** The number of jobs that are done, although the main lane has not read them. It is used only for statistics. */
  #doneAhead: number;
  /** The weight of the filters' lanes at the last `check`, plus the writers that they have met since. */
  #weight = 0;

  constructor(options: LanesOptions) {
    const { position, lanes, signal } = options;
    this.#options = options;
    this.#main = new Lane(undefined, position);
    this.#all = [this.#main, ...[...(lanes?.positions ?? [])].map(([filter, own]) => new Lane(filter, own))];
    this.#doneAhead = lanes?.doneAhead ?? 0;
    signal.addEventListener("abort", () => {
      for (const { end } of this.#all) end.abort(signal.reason);
    });
    this.#start(this.#main);
  }

  /** The number of lanes besides the main lane. */
  get size(): number {
    return this.#all.length - 1;
  }

  /** Each unfinished job can be a gap in the group's position, and keepers refuse a position with too many gaps. */
  get hasRoomForGaps(): boolean {
    return this.#all.every(({ position: { rest } }) => weightOf(rest) - rest.writerCount < MAX_WEIGHT_OF_GAPS);
  }

  get isLoading(): boolean {
    return this.#all.some(({ backlog }) => backlog?.isLoading);
  }

  /** Brings all positions up to date, and returns the filters' lanes for the group's record. */
  settle(): GroupLanes | undefined {
    for (const { backlog } of this.#all) backlog?.settle();
    if (this.size === 0) return undefined;
    const positions = new Map(this.#all.slice(1).map(({ filter, position }) => [filter!, position]));
    return { positions, doneAhead: this.#doneAhead };
  }

  hasDone(job: LeaderJob): boolean {
    return this.#all.some((lane) => lane.takes(job.key) && lane.position.has(job));
  }

  markDone(job: LeaderJob): void {
    if (this.size > 0 && !job.isAgain && !this.#main.held.has(job.id)) this.#doneAhead++;
    for (const lane of this.#all) {
      const own = lane.release(job.id);
      if (own !== undefined) lane.backlog!.markDone(own);
    }
  }

  /** Replaces a job by its shelved form. */
  shelve(job: LeaderJob): void {
    for (const lane of this.#all) if (lane.held.has(job.id)) lane.hold(job);
  }

  /** Adds the progress of another leader. */
  learn({ done, withDelays, lanes = [] }: DoneElsewhere): void {
    for (const { position } of this.#all) position.addAll(done);
    if (withDelays !== undefined) this.#main.backlog!.learn(withDelays);
    for (const [filter, passed] of lanes) this.#laneOf(filter)?.position.addAll(passed);
  }

  /** Resumes the reads that have room for more jobs. */
  onChange(): void {
    for (const lane of this.#all) if (this.#hasRoom(lane)) lane.backlog?.onRoom();
  }

  /** Begins and removes lanes, and lets all reads check whether they can continue. Call this regularly. */
  check(): void {
    const { core, isCrowded, onChange, onFull } = this.#options;
    if (this.size > 0) {
      const finished = this.#main.position.common;
      const isNeeded = (lane: Lane) =>
        lane === this.#main || lane.held.size > 0 || !finished.contains(lane.position.rest);
      const count = this.#all.length;
      for (const lane of this.#all) if (!isNeeded(lane)) lane.end.abort();
      this.#all = this.#all.filter(({ end }) => !end.signal.aborted);
      if (this.size === 0) this.#doneAhead = 0;
      if (this.#all.length < count) onChange();
    }
    this.#weight = this.#all.slice(1).reduce((sum, { weight }) => sum + weight, 0);
    for (const lane of this.#all) lane.weighedWriters = lane.position.rest.writerCount;
    if (this.#weight > RECORD_LIMITS.lanesWeight) onFull();
    for (const filter of isCrowded() || this.#main.backlog!.isCrowded ? core.filters : []) {
      const lane = core.isStarved(filter) ? this.#laneOf(filter) : undefined;
      if (lane !== undefined && lane.backlog === undefined) this.#start(lane);
    }
    for (const { backlog } of this.#all) backlog?.check();
  }

  /** Whether the group could give this filter a lane. Filters of workers that have left may still have lanes. */
  hasRoomFor(filter: string): boolean {
    const filters = new Set([filter, ...this.#options.core.filters, ...this.#all.flatMap((lane) => lane.filter ?? [])]);
    return filters.size <= WORK_LIMITS.filters;
  }

  /** Returns the filter's lane, and adds the lane if it is new. Returns undefined if the group has no room for it. */
  #laneOf(filter: string): Lane | undefined {
    const known = this.#all.find((lane) => lane.filter === filter);
    if (known !== undefined || this.size >= WORK_LIMITS.filters) return known;
    this.#main.backlog!.settle();
    const weight = this.#weight + this.#main.weight;
    if (weight > RECORD_LIMITS.lanesWeight) return void this.#options.onFull();
    this.#weight = weight;
    this.#all.push(new Lane(filter, this.#main.position.copy()));
    return this.#all.at(-1);
  }

  #hasRoom(lane: Lane): boolean {
    if (lane === this.#main) return this.#options.hasRoom();
    if (this.#weight > RECORD_LIMITS.lanesWeight) return false;
    const { share } = this.#options;
    if (lane.size < LANE_LIMITS.leastJobs) return lane.size === 0 || share.hasRoom("groupJobs");
    return lane.size < LANE_LIMITS.jobs && lane.bytes < LANE_LIMITS.bytes && !share.isTight("groupJobs");
  }

  #start(lane: Lane): void {
    const { source, core, onChange, onError } = this.#options;
    const { signal } = lane.end;
    const lanes = this;
    lane.backlog = new Backlog({
      source: lane === this.#main ? source : withFilter(source, lane),
      position: lane.position,
      signal,
      core: {
        get size() {
          return lane.size;
        },
        get isStarved() {
          return core.isStarved(lane.filter);
        },
        get keyQueues() {
          return lanes.#keyQueuesOf(lane);
        },
        drop: (key, jobs) => this.#drop(lane, key, jobs),
      },
      hasRoom: () => this.#hasRoom(lane),
      offer: (job) => this.#offer(lane, job),
      onChange,
      onError: (error) => signal.aborted || onError(error),
    });
  }

  #offer(lane: Lane, job: LeaderJob): void {
    const { core, offer, onChange } = this.#options;
    if (lane.end.signal.aborted) return;
    if (lane !== this.#main) {
      const { writerCount } = lane.position.rest;
      this.#weight += writerCount - lane.weighedWriters;
      lane.weighedWriters = writerCount;
    }
    if (this.size > 0 && (!lane.takes(job.key) || this.#all.some((other) => other !== lane && other.hasDone(job)))) {
      lane.release(job.id);
      lane.backlog!.markDone(job);
      if (lane !== this.#main) return;
      this.#doneAhead = Math.max(0, this.#doneAhead - 1);
      return void onChange();
    }
    const known = core.get(job.id);
    lane.hold(known?.isShelved ? known : job);
    if (known === undefined) offer(job);
  }

  /** Returns the core's queues of keys, with only the jobs that this lane holds. */
  #keyQueuesOf({ held }: Lane): ReadonlyMap<string, readonly { readonly job: LeaderJob }[]> {
    const queues = new Map<string, { job: LeaderJob }[]>();
    for (const [key, queue] of this.#options.core.keyQueues) {
      const own = queue.length > 1 ? queue.filter(({ job }) => held.has(job.id)) : [];
      if (own.length > 1)
        queues.set(
          key,
          own.map(({ job }) => ({ job: held.get(job.id)! })),
        );
    }
    return queues;
  }

  #drop(lane: Lane, key: string, jobs: ReadonlySet<LeaderJob>): void {
    const { core } = this.#options;
    const isShared = (id: string) => this.#all.some((other) => other !== lane && other.held.has(id));
    const ids = [...jobs].map(({ id }) => id);
    core.drop(key, new Set(ids.filter((id) => !isShared(id))));
    for (const id of ids) if (core.get(id) === undefined || isShared(id)) lane.release(id);
  }
}

/** Returns the source of a filter's lane. Only the main lane reports delayed jobs that the keeper has deleted. */
function withFilter(source: LanesOptions["source"], { takes }: Lane): LanesOptions["source"] {
  return {
    read: (...query) => source.read(...query),
    readKey: (...query) => source.readKey(...query),
    stored: () => source.stored(),
    delays: { ...source.delays, wants: takes, onLost: () => {} },
  };
}
