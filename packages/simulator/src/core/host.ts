/**
 * A simulated host runs one process with its own clock. The process can be frozen (SIGSTOP), slowed, killed and
 * restarted.
 *
 * - The host's clock can start at any value, and advances by `clockRate` ms per ms of true time. The host's timers use
 *   this clock.
 * - A frozen host runs no timers. When it resumes, overdue timers fire first. Then the inputs that arrived meanwhile
 *   are handled in order.
 * - On a slow host, work takes time on a `processor`, which several hosts may share.
 * - A killed process loses all its state, and its peers are not notified. `life` counts how often the host has started.
 *
 * `World` owns the hosts. The backlog of a frozen host is bounded by the timers and messages that the simulation
 * creates.
 */

import type { Random } from "@meshwork/protocol/testing";
import type { Processor, WorkKind } from "./processor.js";
import type { Scheduler, Task } from "./task.js";

/** What a host needs from the simulation (`World`) in which it runs. */
interface HostWorld extends Scheduler {
  readonly trace: { fold(atMs: number, where: number, what: number): void };
}

const FOLD_TIMER = 1;

export class Host {
  readonly world: HostWorld;
  readonly index: number;
  readonly random: Random;
  up = false;
  frozen = false;
  /** How often the host has been started. Each run of the host is called a "life". */
  life = 0;
  clockRate = 1;
  clockOffsetMs = 0;
  /** The processor that does the host's work. If it is undefined, the work takes no time. */
  processor: Processor | undefined;
  frozenSinceMs = 0;
  /**
   * The time since which the host has been running without a freeze, by the simulation's global clock. The value is
   * meaningless while the host is down or frozen.
   */
  runningSinceMs = 0;
  #lateTimers: Task[] = [];
  #lateInputs: Task[] = [];

  constructor(world: HostWorld, index: number, random: Random) {
    this.world = world;
    this.index = index;
    this.random = random;
  }

  /** The host's own monotonic clock. */
  now = (): number => this.clockOffsetMs + this.world.nowMs * this.clockRate;

  start(): void {
    this.up = true;
    this.frozen = false;
    this.life++;
    this.runningSinceMs = this.world.nowMs;
    this.#forget();
  }

  kill(): void {
    this.up = false;
    this.frozen = false;
    this.#forget();
  }

  freeze(): void {
    if (!this.up || this.frozen) return;
    this.frozen = true;
    this.frozenSinceMs = this.world.nowMs;
  }

  /**
   * Resumes a frozen host. Overdue timers run before pending inputs, because a real event loop also runs its timers
   * before it reads its sockets.
   */
  thaw(): void {
    if (!this.frozen) return;
    this.frozen = false;
    this.runningSinceMs = this.world.nowMs;
    const late = [...this.#lateTimers, ...this.#lateInputs];
    this.#forget();
    for (const task of late) this.world.schedule(this.world.nowMs, task);
  }

  /** Runs `work` after `afterMs` of the host's own time, unless the timer is cancelled or the host is killed. */
  timer(afterMs: number, work: () => void): HostTimer {
    const timer = new HostTimer(this, work);
    timer.life = this.life;
    this.world.schedule(this.world.nowMs + Math.max(0, afterMs) / this.clockRate, timer);
    return timer;
  }

  /** Returns true if `task` may run now. Otherwise the task is scheduled again for later. */
  admits(task: Task, kind: WorkKind): boolean {
    if (this.frozen) {
      (kind === "timer" ? this.#lateTimers : this.#lateInputs).push(task);
      return false;
    }
    return this.processor?.admits(task, kind) !== false;
  }

  #forget(): void {
    this.#lateTimers = [];
    this.#lateInputs = [];
  }
}

export class HostTimer implements Task {
  readonly #host: Host;
  readonly #work: () => void;
  life = 0;
  cancelled = false;

  constructor(host: Host, work: () => void) {
    this.#host = host;
    this.#work = work;
  }

  cancel(): void {
    this.cancelled = true;
  }

  run(): void {
    const host = this.#host;
    if (this.cancelled || host.life !== this.life || !host.up || !host.admits(this, "timer")) return;
    host.world.trace.fold(host.world.nowMs, host.index, FOLD_TIMER);
    this.#work();
  }
}

/**
 * A network event that is on its way to a host. It can be a frame, an opened or closed connection, or a failed dial.
 * The event is handled as soon as the host has CPU time for it. It is dropped if the host is down by then, or if the
 * process that it was meant for has been restarted.
 */
export class Delivery implements Task {
  readonly #host: Host;
  readonly #kind: WorkKind | "quic";
  readonly #work: () => void;
  readonly #life: number | undefined;

  /**
   * `kind` is "quic" for a packet that the QUIC layer handles without the host's program. A slow program does not delay
   * such a packet, but a frozen process does.
   */
  constructor(host: Host, kind: WorkKind | "quic", work: () => void, life?: number) {
    this.#host = host;
    this.#kind = kind;
    this.#work = work;
    this.#life = life;
  }

  run(): void {
    const host = this.#host;
    if (!host.up || (this.#life !== undefined && host.life !== this.#life)) return;
    const isAdmitted =
      this.#kind === "quic" ? !host.frozen || host.admits(this, "datagram") : host.admits(this, this.#kind);
    if (isAdmitted) this.#work();
  }
}
