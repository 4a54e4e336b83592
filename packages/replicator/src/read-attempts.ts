/**
 * Decides which keeper a read that is not live asks next, how long a read pauses after a failure, and when it gives up.
 * Each `TopicReader` owns one instance. A pause is removed when it ends.
 */
import { backOffMs, LazySet, MeshError } from "@meshwork/base";
import type { Keeper, KeeperState } from "./core-types.js";
import type { DiskReader } from "./disk-reader.js";
import { IdleTimeout } from "./idle-timeout.js";
import { archiveErrorIn } from "./keeper-archive.js";
import { isLostConnection } from "./leaf-keepers.js";
import {
  KeeperHasDeleted,
  MAX_LEAF_PAUSE_MS,
  NO_KEEPER_MS,
  PAUSE_MS,
  type Reading,
  readsAsKeeper,
  type TopicReaderOptions,
} from "./reading.js";
import { readerRefusalIn } from "./refusals.js";
import type { Replicator } from "./replicator.js";
import { unprovenIn } from "./unproven.js";

/**
 * A read that is not live waits at most this long for a keeper to confirm this node's own events. The limit lets a node
 * read while it uploads a long backlog. It is below the 3 s for which opening a table waits for progress.
 */
const HAND_OVER_MS = 2_000;

export class ReadAttempts<T> {
  readonly #options: TopicReaderOptions<T>;
  readonly #replicator: Replicator;
  readonly #disk: DiskReader<T>;
  /**
   * Holds one function for each read that is pausing before a retry. Calling the function ends the pause and removes
   * the function from this set.
   */
  readonly #pauses = new LazySet<() => void>();

  constructor(options: TopicReaderOptions<T>, disk: DiskReader<T>) {
    this.#options = options;
    this.#replicator = options.replicator;
    this.#disk = disk;
  }

  /**
   * Hands this node's own events over, and then calls `ask` for each keeper until that keeper has answered or is gone.
   * Yields whatever `ask` yields. A keeper is not asked until all keepers with a lower number in `ranks` have answered.
   */
  async *askEach<Found>(
    { timeoutMs, signal }: Reading,
    ask: (keeper: string, signal: AbortSignal) => AsyncGenerator<Found>,
    ranks?: ReadonlyMap<string, number>,
  ): AsyncGenerator<Found> {
    const idleTimeout = new IdleTimeout(this.#replicator.options.clock, timeoutMs, signal);
    const asked = new Set<string>();
    const failed = new Map<string, unknown>();
    const rankOf = ({ id }: Keeper) => ranks?.get(id) ?? 0;
    let leafPauses = 0;
    let mustHandOver = true;
    // Remember the errors that keepers report about their archive. The read's last attempt usually just times out, and
    // reporting that timeout would hide the real cause.
    const archiveErrors = new Map<string | undefined, MeshError>();
    const unanswered = () => archiveErrors.get([...failed.keys()][0]) ?? this.#unanswered(timeoutMs, failed);
    for (let progress = 0; ; ) {
      const left = this.#replicator.keepersToRead.filter(({ id }) => !asked.has(id));
      const least = Math.min(...left.map(rankOf));
      const keeper = left.find((each) => rankOf(each) === least && !failed.has(each.id))?.id;
      if (keeper === undefined) {
        const { isKnown, isAlone } = this.#options.mesh();
        const isOnlyKeeper = readsAsKeeper(this.#options) && asked.size === 0;
        if (failed.size === 0 && (asked.size > 0 || isOnlyKeeper) && isKnown) return;
        const isHopeless = asked.size === 0 && isAlone && idleTimeout.silentMs > NO_KEEPER_MS;
        if (isHopeless || idleTimeout.isOver(progress)) throw unanswered();
        // Try again after a pause. By then, this node may have learned of more keepers, or a keeper that does not
        // answer may have been removed from the directory.
        const backsOff = this.#replicator.leafKeepers !== undefined && failed.size > 0;
        const leftMs = timeoutMs - idleTimeout.silentMs;
        await this.pause(
          signal,
          backsOff ? Math.min(backOffMs(PAUSE_MS, MAX_LEAF_PAUSE_MS, leafPauses++), leftMs) : PAUSE_MS,
        );
        signal.throwIfAborted();
        if (backsOff && idleTimeout.isOver(progress)) throw unanswered();
        failed.clear();
        continue;
      }
      if (mustHandOver) {
        mustHandOver = false;
        // Leave half of the remaining time for the keeper's answer.
        await this.#handOver(Math.min(HAND_OVER_MS, (timeoutMs - idleTimeout.silentMs) / 2), signal);
        continue;
      }
      const limit = idleTimeout.limit();
      try {
        for await (const found of ask(keeper, limit.signal)) {
          limit.stop();
          yield found;
          idleTimeout.isOver(++progress);
          limit.renew();
        }
        limit.signal.throwIfAborted();
        asked.add(keeper);
        idleTimeout.isOver(++progress);
      } catch (error) {
        signal.throwIfAborted();
        if (error instanceof KeeperHasDeleted) throw error;
        const refusal = readerRefusalIn(error) ?? unprovenIn(error);
        if (refusal !== undefined) throw refusal;
        failed.set(keeper, error);
        const ofArchive = archiveErrorIn(error, this.#replicator.nameOf(keeper));
        // Archived events have expired before this read reached them. Do not retry, because a new attempt would skip
        // those events and end without an error.
        if (ofArchive?.code === "MESH_E_OVERTAKEN") throw ofArchive;
        if (ofArchive !== undefined) archiveErrors.set(keeper, ofArchive);
        if (!limit.signal.aborted) this.avoidOnLeaf(keeper, error);
      } finally {
        limit.stop();
      }
    }
  }

  /**
   * Sends this node's buffered events, and waits until a keeper has confirmed them. Once a program has read its own
   * events back, a read on any other node therefore finds them too. The wait ends early if sending has failed at every
   * keeper, because a node must still be able to read while the keepers refuse its events.
   */
  async #handOver(withinMs: number, signal: AbortSignal): Promise<void> {
    const { clock, keeps } = this.#replicator.options;
    const having = this.#disk.own;
    if (keeps || having.writerCount === 0) return;
    const startedAtMs = clock.nowMs();
    const endMs = startedAtMs + withinMs;
    // A keeper's state keeps its error during the next attempt. That attempt counts until it has failed too.
    const isTried = ({ error, nextAtMs = 0 }: KeeperState) => error === undefined || nextAtMs <= startedAtMs;
    while (clock.nowMs() < endMs && this.#replicator.states.some(isTried)) {
      const untilMs = Math.min(endMs, clock.nowMs() + PAUSE_MS);
      const { isMet } = await this.#replicator.wait({ kind: "keeper", having, not: new Set(), untilMs }, signal);
      signal.throwIfAborted();
      // A wait that fails before its deadline means that the replicator has stopped.
      if (isMet || clock.nowMs() < untilMs) return;
    }
  }

  /** Resolves when this keeper has all events that the other keepers had. */
  async pullAll({ timeoutMs, signal }: Reading): Promise<void> {
    const { clock } = this.#replicator.options;
    const idleTimeout = new IdleTimeout(clock, timeoutMs, signal);
    // A pull can take longer than one wait, so each wait accepts all pulls that have started since this point.
    const above = this.#replicator.lanesOpened;
    for (;;) {
      const untilMs = clock.nowMs() + PAUSE_MS;
      // A wait covers only the keepers that are known when it begins.
      const { isKnown } = this.#options.mesh();
      const { isMet } = await this.#replicator.wait({ kind: "everything", above, untilMs }, signal);
      if (isMet && isKnown) return;
      signal.throwIfAborted();
      const refusal = this.#replicator.refusals.ofAny("pull", this.#replicator.keepers);
      if (refusal !== undefined) throw refusal;
      if (idleTimeout.isOver(this.#replicator.progressOfPulls(above))) throw this.#unanswered(timeoutMs);
      if (isMet) await this.pause(signal);
    }
  }

  /** Like `askEach`, but calls `ask` for one keeper, and only once. Fails if it yields nothing for `timeoutMs`. */
  async *askOne<Found>(
    keeper: string,
    { timeoutMs, signal }: Reading,
    ask: (signal: AbortSignal) => AsyncGenerator<Found>,
  ): AsyncGenerator<Found> {
    const limit = new IdleTimeout(this.#replicator.options.clock, timeoutMs, signal).limit();
    try {
      for await (const found of ask(limit.signal)) {
        limit.stop();
        yield found;
        limit.renew();
      }
      limit.signal.throwIfAborted();
    } catch (error) {
      throw limit.signal.aborted && !signal.aborted ? this.#unanswered(timeoutMs, new Map([[keeper, error]])) : error;
    } finally {
      limit.stop();
    }
  }

  /**
   * On a leaf, switches to the next keeper after a failed read. Returns false, and does nothing, if this node is not a
   * leaf, or if the read failed because the connection was lost.
   */
  avoidOnLeaf(keeper: string, error: unknown): boolean {
    const { leafKeepers } = this.#replicator;
    if (leafKeepers === undefined || isLostConnection(error)) return false;
    leafKeepers.avoid(keeper);
    return true;
  }

  #unanswered(timeoutMs: number, failed: ReadonlyMap<string, unknown> = new Map()): MeshError {
    const { name: topic } = this.#replicator.options;
    const hint = '{ from: "disk" } reads what this node stores';
    const [state] = this.#replicator.states.filter(({ error }) => error !== undefined);
    const [keeper, error] = [...failed][0] ?? (state === undefined ? [] : [state.keeper, state.error]);
    const { isKnown } = this.#options.mesh();
    if (keeper !== undefined) {
      const why = `a keeper may have events of ${topic} that others lack, but does not send them: ${(error as Error)?.message ?? error}`;
      return new MeshError("MESH_E_TIMEOUT", `${why}; ${hint}`);
    }
    // This node cannot tell a topic without a keeper from a topic whose keepers are away.
    if (isKnown) return new MeshError("MESH_E_NO_CANDIDATE", hint, { summary: `no keeper of ${topic} can be reached` });
    const why = `no other node has answered for ${timeoutMs} ms, so nobody knows all events of ${topic}`;
    return new MeshError("MESH_E_UNREACHABLE", `${why}; ${hint}`);
  }

  pause(signal: AbortSignal, ms = PAUSE_MS): Promise<void> {
    return new Promise((resolve) => {
      const end = () => {
        cancel();
        this.#pauses.delete(end);
        signal.removeEventListener("abort", end);
        resolve();
      };
      const cancel = this.#replicator.options.clock.after(ms, end);
      this.#pauses.add(end);
      signal.addEventListener("abort", end);
    });
  }

  /** Makes all paused reads retry at once. */
  endPauses(): void {
    for (const end of this.#pauses) end();
  }
}
