/**
 * Writes QoS 0 messages to disk in batches, because even the smallest write makes an SD card write about 18 kB.
 *
 * A quiet hub writes at once, so that a light switch's message reaches a lamp at another site without delay. A busy hub
 * writes once every `batchMs`.
 *
 * `MessageIntake` owns this object, and flushes it before any other write and on close. A batch is also flushed when it
 * reaches `MAX_EVENTS` or `MAX_BYTES`.
 */
import type { HostClock } from "@meshwork/events";

const MAX_EVENTS = 1_000;
const MAX_BYTES = 256 * 1024;
/** After a period without messages, the hub may write this many batches without pausing between them. */
const BURST = 5;

export class WriteBatches {
  readonly #clock: HostClock;
  readonly #batchMs: number;
  #writes: (() => void)[] = [];
  #bytes = 0;
  /**
   * This time implements the rate limit of one batch per `batchMs`. Each batch moves the time forward by `batchMs`, and
   * the next batch has to wait if the time is too far in the future. While the hub is quiet, the time lies in the past.
   */
  #paidUntilMs = Number.NEGATIVE_INFINITY;
  #cancel: (() => void) | undefined;

  constructor(clock: HostClock, batchMs: number) {
    this.#clock = clock;
    this.#batchMs = batchMs;
  }

  get size(): number {
    return this.#writes.length;
  }

  add(bytes: number, write: () => void): void {
    this.#writes.push(write);
    this.#bytes += bytes;
    if (this.#writes.length >= MAX_EVENTS || this.#bytes >= MAX_BYTES) this.flush();
    else this.#cancel ??= this.#schedule();
  }

  #schedule(): () => void {
    const clock = this.#clock;
    const pay = () => {
      this.#paidUntilMs = Math.max(this.#paidUntilMs, clock.nowMs()) + this.#batchMs;
      this.flush();
    };
    return clock.after(Math.max(0, this.#paidUntilMs - (BURST - 1) * this.#batchMs - clock.nowMs()), pay);
  }

  flush(): void {
    if (this.#writes.length === 0) return;
    const writes = this.#writes;
    this.#cancel?.();
    this.#cancel = undefined;
    this.#writes = [];
    this.#bytes = 0;
    for (const write of writes) write();
  }
}
