/**
 * Lets one node at a time fill a topic from a source. Derivations and imports both run in this loop, which acquires the
 * lease, opens a writer that fences off the earlier holders, and begins again after each failure.
 */
import { backOffMs, sleep, unlessAborted } from "@meshwork/base";
import type { Groups } from "../groups/groups.js";
import { acquireLease } from "../groups/lease.js";
import type { Topic } from "../topics/topic.js";
import type { Topics } from "../topics/topics.js";
import { LostResults } from "./lost-results.js";
import { KeepersChanged, ResultWriter } from "./result-writer.js";

/** A writer that stops waits this long for keepers to confirm its last events. Its successor makes the rest again. */
const CLOSE_MS = 2_000;

interface FencedOptions {
  readonly topics: Topics;
  readonly groups: Groups;
  readonly from: { readonly key: string };
  readonly to: Topic;
  readonly stopped: AbortSignal;
  /**
   * The pauses grow from `firstMs` to `maxMs`, and start over after an attempt that has lasted for `steadyMs`. A change
   * of the keepers is normal, unless `quietRetries` attempts have failed before it.
   */
  readonly pauses: Readonly<{ firstMs: number; maxMs: number; quietRetries: number; steadyMs?: number }>;
  /** Throws if an attempt must not begin. */
  readonly check?: () => void;
  readonly isFatal?: (error: unknown) => boolean | undefined;
  /** Called shortly after a keeper has received the request for the lease. */
  readonly onAsked: (hasLease: boolean) => void;
  readonly onFailed: (error: unknown) => void;
  /** Called before a long pause, which begins if keepers have lost the events again and again. */
  readonly onLongPause: (error: unknown, pauseMs: number) => void;
}

export interface FencedWriter {
  readonly lease: AbortSignal;
  /** Aborts when events can no longer be stored. */
  readonly failure: AbortSignal;
  /** Aborts when `lease`, `failure` or `stopped` aborts. */
  readonly signal: AbortSignal;
  /** Loads the progress once the keepers refuse the earlier holders. Call this before `store`. */
  readonly load: (progress: { load(signal: AbortSignal): Promise<unknown> }, signal: AbortSignal) => Promise<void>;
  readonly store: ResultWriter["store"];
  readonly fail: (error: unknown) => void;
}

/** Calls `work` whenever this node has acquired the lease. Resolves when `stopped` aborts, and rejects on a fatal error. */
export async function withFencedWriter(
  options: FencedOptions,
  work: (writer: FencedWriter, resetPauses: () => void) => Promise<void>,
): Promise<void> {
  const { topics, groups, from, to, stopped } = options;
  const { firstMs, maxMs, quietRetries, steadyMs = Number.POSITIVE_INFINITY } = options.pauses;
  const { clock } = topics.host;
  const losses = new LostResults();
  let retries = 0;
  const resetPauses = () => {
    retries = 0;
  };
  while (!stopped.aborted) {
    const startedAtMs = clock.nowMs();
    const finished = new AbortController();
    let lease: AbortSignal | undefined;
    const onBusy = () => options.onAsked(lease !== undefined);
    try {
      options.check?.();
      const leasing = { groups, clock, topic: to, purpose: from.key, onBusy, signal: finished.signal };
      lease = await unlessAborted(acquireLease(leasing), stopped);
      await withWriter(options, lease, losses, (writer) => work(writer, resetPauses));
    } catch (error) {
      if (stopped.aborted) return;
      if (options.isFatal?.(error)) throw error;
      const isNormal = lease?.aborted || (error instanceof KeepersChanged && retries < quietRetries);
      if (!isNormal) options.onFailed(error);
    } finally {
      // Release the lease. Otherwise the next attempt would wait for a lease that this node still holds.
      finished.abort();
    }
    if (clock.nowMs() - startedAtMs >= steadyMs) resetPauses();
    const longPause = stopped.aborted ? undefined : losses.takePause();
    if (longPause !== undefined) options.onLongPause(longPause.error, longPause.ms);
    await sleep(clock, longPause?.ms ?? backOffMs(firstMs, maxMs, retries++), stopped);
  }
}

async function withWriter(
  { topics, from, to, stopped }: FencedOptions,
  lease: AbortSignal,
  losses: LostResults,
  work: (writer: FencedWriter) => Promise<void>,
): Promise<void> {
  const failure = new AbortController();
  const fail = (error: unknown) => failure.abort(error);
  const signal = AbortSignal.any([lease, stopped, failure.signal]);
  const replica = await topics.replicas.open(to.key);
  signal.throwIfAborted();
  const writer = new ResultWriter({ topics, from, replica, losses, onFailed: fail });
  let cancel = () => {};
  const closeSoon = () => {
    cancel = topics.host.clock.after(CLOSE_MS, () => writer.close());
  };
  signal.addEventListener("abort", closeSoon);
  const load: FencedWriter["load"] = async (progress, ended) => {
    // `claimed` also resolves if a keeper is unreachable, and `check` then throws. Load before that check, because the
    // load waits for the unreachable keeper and fails with a clearer error.
    await unlessAborted(writer.claimed(), ended);
    await progress.load(ended);
    writer.check();
  };
  try {
    await work({ lease, failure: failure.signal, signal, load, store: (events) => writer.store(events), fail });
  } finally {
    signal.removeEventListener("abort", closeSoon);
    cancel();
    writer.close();
  }
}
