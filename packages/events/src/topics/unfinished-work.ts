/**
 * Tracks what a closing node has to wait for: the appends and confirmations that its programs have called, and the
 * named readers that have not confirmed their last event.
 *
 * 1. `finish` waits only for the calls that began before it. A program that goes on appending cannot delay it.
 * 2. It does not wait for copies while too few keepers run. Such events stay on the disk, and are sent at the next start.
 *
 * `Topics` owns this object. An entry ends with its call or its reader.
 */
import { pollUntil } from "@meshwork/base";
import type { Clock } from "@meshwork/log";
import type { Replicas } from "./storage/replicas.js";

export interface StoppableReader {
  readonly isLive: boolean;
  /** Whether the program may still confirm an event that it has got. */
  readonly isBusy: boolean;
  /** The program gets no further events. */
  stop(): void;
}

/** Counts calls that wait for the same thing, so that a plain append needs no entry of its own. */
class Calls {
  count = 0;
  readonly end = (): void => void this.count--;
}

interface CopiedCall {
  readonly key: string;
  readonly copies: number;
}

export class UnfinishedWork {
  readonly readers = new Set<StoppableReader>();
  readonly #clock: Clock;
  readonly #replicas: Replicas;
  /** The calls that wait only for this node's disk. */
  #local = new Calls();
  readonly #copied = new Set<CopiedCall>();

  constructor(clock: Clock, replicas: Replicas) {
    this.#clock = clock;
    this.#replicas = replicas;
  }

  get size(): number {
    return this.#local.count + this.#copied.size + this.readers.size;
  }

  /** Registers a call that waits for `copies` keepers of a topic. Call the returned function once, when the call ends. */
  begin(key: string, copies = 0): () => void {
    if (copies === 0) {
      this.#local.count++;
      return this.#local.end;
    }
    const call = { key, copies };
    this.#copied.add(call);
    return () => this.#copied.delete(call);
  }

  /** Like `begin`, for a call that ends when its promise settles. */
  track<T>(key: string, copies: number, call: Promise<T>): Promise<T> {
    return call.finally(this.begin(key, copies));
  }

  /** Stops the live readers or all readers, and waits up to `timeoutMs` until they have confirmed their events. */
  async stopReaders(which: "live" | "all", timeoutMs: number): Promise<void> {
    const stopped = [...this.readers].filter(({ isLive }) => isLive || which === "all");
    for (const reader of stopped) reader.stop();
    await pollUntil(this.#clock, timeoutMs, () => stopped.every((each) => !each.isBusy || !this.readers.has(each)));
  }

  /** Waits up to `timeoutMs` for the calls that have begun so far. */
  async finish(timeoutMs: number): Promise<void> {
    const [local, copied] = [this.#local, [...this.#copied]];
    this.#local = new Calls();
    const isOver = (call: CopiedCall) => !this.#copied.has(call) || this.#lacksKeepers(call);
    await pollUntil(this.#clock, timeoutMs, () => local.count === 0 && copied.every(isOver));
  }

  #lacksKeepers({ key, copies }: CopiedCall): boolean {
    const replicator = this.#replicas.ready(key)?.replicator;
    return replicator !== undefined && replicator.keepers.length < copies && !replicator.options.mayFindKeepers();
  }
}
