/**
 * Delays retained values that arrive before their events. A retained message from another hub arrives twice: as an
 * event in the main topic, and as a value in `<topic>.retained`. Only the event is ordered among the other messages, so
 * a value that arrives first waits for its event.
 *
 * The event may never come, for example because retention has deleted it during a long outage. The value is then sent
 * to subscribers instead. An event that is only late would repeat the value, so this object first pulls the events of
 * the other hubs. While the value's hub does not answer, the value waits up to `MAX_WAIT_MS`.
 *
 * `RetainedMessages` owns this object and calls `close`. If the waiting values exceed `MAX_VALUES` or `MAX_BYTES`, the
 * oldest values are sent at once.
 */
import { every } from "@meshwork/base";
import type { HostClock } from "@meshwork/events";
import { writerOfId } from "@meshwork/protocol";
import type { Value } from "../topics/stored-values.js";

const WAIT_MS = 5_000;
const MAX_WAIT_MS = 60_000;
/** The pull begins when a value has waited this long, so that it normally ends within `WAIT_MS`. */
const PULL_MS = 2_000;
const CHECK_MS = 1_000;
const MAX_VALUES = 50_000;
const MAX_BYTES = 32 * 2 ** 20;

export class EarlyValues {
  readonly #clock: HostClock;
  readonly #onDue: (topic: string, value: Value) => void;
  readonly #pull: () => Promise<readonly string[]>;
  readonly #values = new Map<string, { readonly value: Value; readonly atMs: number }>();
  /** For each hub, the time at which its latest event arrived here, and the time at which that hub wrote the event. */
  readonly #progress = new Map<string, { readonly atMs: number; readonly writtenMs: number }>();
  /** The last successful pull. It has dispatched all events that `nodes` had at `begunMs`. */
  #pulled = { nodes: [] as readonly string[], begunMs: 0 };
  #isPulling = false;
  #bytes = 0;
  #stopChecks: (() => void) | undefined;

  /** `pull` fetches and dispatches the events of all keepers. It resolves with the ids of the nodes that were reachable. */
  constructor(clock: HostClock, pull: () => Promise<readonly string[]>, onDue: (topic: string, value: Value) => void) {
    this.#clock = clock;
    this.#pull = pull;
    this.#onDue = onDue;
  }

  get size(): number {
    return this.#values.size;
  }

  get(topic: string): Value | undefined {
    return this.#values.get(topic)?.value;
  }

  /**
   * Adds a retained value that has to wait for its event. If the value replaces a waiting value of the same topic, the
   * timeout does not restart.
   */
  set(topic: string, value: Value): void {
    const known = this.#values.get(topic);
    this.#bytes += (value.body?.length ?? 0) - (known?.value.body?.length ?? 0);
    this.#values.set(topic, { value, atMs: known?.atMs ?? this.#clock.nowMs() });
    this.#stopChecks ??= every(this.#clock, CHECK_MS, () => this.#check());
    if (this.#values.size <= MAX_VALUES && this.#bytes <= MAX_BYTES) return;
    for (const oldest of this.#values.keys()) {
      if (this.#values.size <= MAX_VALUES / 2 && this.#bytes <= MAX_BYTES / 2) return;
      this.release(oldest);
    }
  }

  delete(topic: string): void {
    this.#bytes -= this.get(topic)?.body?.length ?? 0;
    this.#values.delete(topic);
  }

  /**
   * Call this for each event from another node. A retained message arrives both as a retained value and as an event,
   * and the value waits for the event. That wait does not time out while older events from the same hub are still
   * arriving.
   */
  eventArrived(node: string, writtenMs: number): void {
    if (this.#values.size > 0) this.#progress.set(node, { atMs: this.#clock.nowMs(), writtenMs });
  }

  #check(): void {
    const nowMs = this.#clock.nowMs();
    const sinceMs = nowMs - WAIT_MS;
    const { nodes, begunMs } = this.#pulled;
    for (const [topic, { value, atMs }] of this.#values) {
      const node = writerOfId(value.id);
      const isPulled = begunMs > atMs && nodes.includes(node);
      if (!isPulled && atMs <= nowMs - PULL_MS) void this.#pullOnce();
      if (!isPulled && atMs > nowMs - MAX_WAIT_MS) continue;
      const progress = this.#progress.get(node);
      const isComing = progress !== undefined && progress.atMs > sinceMs && progress.writtenMs <= value.changedAtMs;
      if (atMs <= sinceMs && !isComing) this.release(topic);
    }
    if (this.#values.size === 0) this.close();
  }

  async #pullOnce(): Promise<void> {
    if (this.#isPulling) return;
    const begunMs = this.#clock.nowMs();
    this.#isPulling = true;
    // A pull fails if a keeper does not answer. The next check then pulls again.
    const nodes = await this.#pull().catch(() => undefined);
    if (nodes !== undefined) this.#pulled = { nodes, begunMs };
    this.#isPulling = false;
  }

  /** Ends the wait of a value, which is then sent to subscribers. */
  release(topic: string): void {
    const value = this.get(topic)!;
    this.delete(topic);
    this.#onDue(topic, value);
  }

  close(): void {
    this.#stopChecks?.();
    this.#stopChecks = undefined;
    this.#progress.clear();
  }
}
