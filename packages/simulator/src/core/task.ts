/** A simulation consists of tasks that run at virtual times. */

export interface Task {
  run(): void;
}

/** The virtual clock and its queue of tasks. `World` provides them. */
export interface Scheduler {
  readonly nowMs: number;
  schedule(atMs: number, task: Task): void;
}
