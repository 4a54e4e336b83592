/**
 * Simulates a slow CPU, which one or several hosts use. The CPU handles their work in order of arrival. If work arrives
 * faster than the CPU can handle it, everything on these hosts is delayed.
 *
 * A simulation scenario creates the CPU and assigns it to hosts. The queue of waiting work has no limit of its own: it
 * holds at most the timers and messages that the simulation creates.
 */
import type { Scheduler, Task } from "./task.js";

export type WorkKind = "timer" | "input" | "connection" | "datagram";

export class Processor {
  readonly #world: Scheduler;
  readonly #workMs: Readonly<Record<WorkKind, number>>;
  /** The tasks for which CPU time has been reserved, and which are waiting for that time to come. */
  readonly #admitted = new Set<Task>();
  #freeAtMs = 0;
  longestBacklogMs = 0;
  readonly done: Record<WorkKind, number> = { timer: 0, input: 0, connection: 0, datagram: 0 };

  constructor(world: Scheduler, workMs: Readonly<Record<WorkKind, number>>) {
    this.#world = world;
    this.#workMs = workMs;
  }

  /** How long new work would have to wait. */
  get backlogMs(): number {
    return Math.max(0, this.#freeAtMs - this.#world.nowMs);
  }

  /**
   * Returns true if the task may run now. Otherwise it schedules the task for the time at which the simulated CPU
   * becomes free, and returns false.
   */
  admits(task: Task, kind: WorkKind): boolean {
    if (this.#admitted.delete(task)) return true;
    if (this.#workMs[kind] === 0) return true;
    const { nowMs } = this.#world;
    const startMs = Math.max(nowMs, this.#freeAtMs);
    this.#freeAtMs = startMs + this.#workMs[kind];
    this.longestBacklogMs = Math.max(this.longestBacklogMs, this.backlogMs);
    this.done[kind]++;
    if (startMs === nowMs) return true;
    this.#admitted.add(task);
    this.#world.schedule(startMs, task);
    return false;
  }
}
