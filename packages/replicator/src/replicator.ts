/**
 * Replicates one topic. A `TopicCore` decides what to push and pull, and this class carries out these decisions. A node
 * passes in a real log, clock and network, and the simulator passes in simulated ones.
 *
 * | to see how a node | read |
 * |---|---|
 * | decides | `topic-core.ts` |
 * | appends its own events | `appender.ts` |
 * | sends events to a keeper | `push-lane.ts` |
 * | asks what a keeper has | `query-lane.ts` |
 * | gets events from another keeper | `pull-lane.ts` |
 * | reads for a program | `topic-reader.ts` |
 * | answers as a keeper | `topic-server.ts` |
 *
 * The code that opens the topic owns the replicator, and ends it with `close` or `stop`. A replicator has at most three
 * streams (query, push and pull) to each keeper.
 */

import { LazyMap, MeshError } from "@meshwork/base";
import { type Batch, type MayGrow, type Position, writerOf } from "@meshwork/log";
import { encodeTopicCompare, TOPIC_OPERATIONS } from "@meshwork/protocol";
import { Appender } from "./appender.js";
import { CatchUp } from "./catch-up.js";
import type { CoreEvent, Decision, Keeper, KeeperState, OpenLane, Wait } from "./core-types.js";
import { Deadlines } from "./deadlines.js";
import { digestOf } from "./digest.js";
import type { FrameCounts } from "./frames.js";
import type { KeeperArchive } from "./keeper-archive.js";
import type { Lane } from "./lane.js";
import { LeafKeepers } from "./leaf-keepers.js";
import { LeafPush } from "./leaf-push.js";
import { OwnLosses } from "./own-losses.js";
import { PullLane, Unpulled } from "./pull-lane.js";
import { PushLane } from "./push-lane.js";
import { MemberPush } from "./push-policy.js";
import { IDLE_MS } from "./push-watch.js";
import { QueryLane } from "./query-lane.js";
import { Refusals } from "./refusals.js";
import type { Answer, Replication, ReplicatorOptions } from "./replication.js";
import { TopicCore } from "./topic-core.js";

export class Replicator implements Replication {
  readonly options: ReplicatorOptions;
  readonly #core: TopicCore;
  /** The running queries, pushes and pulls, keyed by kind and keeper. */
  readonly #lanes = new LazyMap<string, Lane>();
  readonly #waits = new LazyMap<Wait, (answer: Answer) => void>();
  readonly appender: Appender;
  readonly unpulled: Unpulled;
  readonly refusals = new Refusals();
  readonly frameCounts: FrameCounts = { plainBytes: 0, framedBytes: 0 };
  readonly deadlines: Deadlines;
  readonly catchUp: CatchUp;
  readonly losses: OwnLosses;
  /** Chooses the keepers that a leaf uses. Undefined unless this node is a leaf. */
  readonly leafKeepers: LeafKeepers | undefined;
  /** Set if this keeper archives the topic. */
  archive: KeeperArchive | undefined;
  /** Called when a leaf has chosen its keepers anew. */
  onChosen = () => {};
  /** Called when new rules may allow what a keeper has refused. */
  onRetry = () => {};
  #keepers: readonly Keeper[] = [];
  #cancelTick = () => {};
  #tickAtMs = Number.POSITIVE_INFINITY;
  #pushEndedAtMs = Number.NEGATIVE_INFINITY;
  #isStopped = false;

  constructor(options: ReplicatorOptions) {
    this.options = options;
    this.deadlines = new Deadlines(options.clock);
    this.losses = new OwnLosses(options, this.deadlines);
    this.appender = new Appender(this);
    this.unpulled = new Unpulled(options.log);
    options.log.onAppended = () => this.#changed();
    const self = writerOf(options.id);
    // An object literal that begins with a spread and then adds fields gets a hidden class of its own, which would cost
    // each topic 650 bytes. So the spreads come last.
    this.#core = new TopicCore({ self, isLeaf: options.leaf !== undefined, ...options });
    this.leafKeepers =
      options.leaf &&
      new LeafKeepers({
        clock: options.clock,
        awaitedCopies: () =>
          [...this.#waits.keys()].reduce((most, wait) => Math.max(most, wait.kind === "copies" ? wait.count : 0), 0),
        onChosen: (keepers) => {
          this.#use(keepers);
          this.onChosen();
        },
      });
    this.catchUp = new CatchUp({ self, onAdopted: () => this.handle({ kind: "changed" }), ...options });
    this.handle({ kind: "tick" });
  }

  handle(event: CoreEvent): void {
    if (this.#isStopped) return;
    const { clock, trace } = this.options;
    const { decisions, nextAtMs } = this.#core.handle(event, clock.nowMs());
    trace?.(event, decisions);
    // The timer is only ever moved to an earlier time. If it then fires too early, the extra tick is harmless, and
    // cheaper than resetting the timer for each event.
    if (nextAtMs < this.#tickAtMs) {
      this.#cancelTick();
      this.#tickAtMs = nextAtMs;
      this.#cancelTick = clock.after(Math.max(0, nextAtMs - clock.nowMs()), () => {
        this.#tickAtMs = Number.POSITIVE_INFINITY;
        this.handle({ kind: "tick" });
      });
    }
    for (const decision of decisions) this.#do(decision);
  }

  /**
   * The keepers that this node uses. A leaf uses only some of the keepers that it knows, and every other node uses all
   * of them.
   */
  get keepers(): readonly Keeper[] {
    return this.#keepers;
  }

  /**
   * The keepers that a non-live read has to ask. A leaf asks only its first keeper if that keeper supports leaves,
   * because the keeper then pulls from the other keepers before it answers.
   */
  get keepersToRead(): readonly Keeper[] {
    if (this.leafKeepers === undefined) return this.#keepers;
    return this.#keepers[0]?.takesLeaves ? this.#keepers.slice(0, 1) : this.leafKeepers.listed;
  }

  get states(): readonly KeeperState[] {
    return this.#core.states;
  }

  /** The number of the query, push or pull that has started last. */
  get lanesOpened(): number {
    return this.#core.lanesOpened;
  }

  /**
   * Returns the position that the keeper last reported. It lists all events that the keeper has seen, including events
   * that it has since deleted.
   */
  toldBy(keeper: string): Position | undefined {
    return this.#core.toldBy(keeper);
  }

  /**
   * The total number of entries that this replicator holds, for metrics. It counts open streams, pending calls of
   * `wait`, and the batches that pulls have skipped because they could not be proven authentic.
   */
  get size(): number {
    return this.#lanes.size + this.#waits.size + this.unpulled.size;
  }

  /** Sets the list of all current keepers. The list does not include this node. */
  keepersAre(keepers: readonly Keeper[]): void {
    if (this.leafKeepers === undefined) this.#use(keepers);
    else this.leafKeepers.keepersAre(keepers);
  }

  /** Call this when the mesh has new rules. If a keeper has refused this node, the node tries again at once. */
  rulesChanged(): void {
    if (!this.refusals.clear()) return;
    this.handle({ kind: "rules-changed" });
    this.onRetry();
  }

  #use(keepers: readonly Keeper[]): void {
    this.refusals.keepersChange(this.#keepers, keepers);
    this.#keepers = keepers;
    this.unpulled.keepersAre(keepers);
    this.catchUp.keepersAre(keepers);
    this.handle({ kind: "keepers", keepers });
  }

  #do(decision: Decision): void {
    if (decision.kind === "search") this.options.search();
    else if (decision.kind === "trim") this.appender.trim(decision.kept);
    else if (decision.kind === "answer") {
      this.#waits.get(decision.wait)?.(decision);
      this.#waits.delete(decision.wait);
    } else if (decision.kind === "ask") this.#pushTo(decision.keeper)?.outbox?.ask();
    else if (decision.kind === "cancel") this.#cancel(`${decision.lane} ${decision.keeper}`);
    else void this.#run(decision);
  }

  #pushTo(keeper: string): PushLane | undefined {
    return this.#lanes.get(`push ${keeper}`) as PushLane | undefined;
  }

  #cancel(name: string): void {
    const lane = this.#lanes.get(name);
    this.#lanes.delete(name);
    lane?.cancel();
  }

  #laneFor(decision: OpenLane): Lane {
    if (decision.kind === "query") return new QueryLane(this, decision);
    if (decision.kind === "pull") return new PullLane(this, decision, this.unpulled);
    const { leaf, clock, hasManyTopics } = this.options;
    const isBrief = clock.nowMs() > this.#pushEndedAtMs + IDLE_MS && hasManyTopics?.() === true;
    const policy = leaf ? new LeafPush(this, this.#core, decision, leaf.sendEveryMs) : new MemberPush(clock, isBrief);
    return new PushLane(this, decision, this.#core, policy);
  }

  async #run(decision: OpenLane): Promise<void> {
    const { kind, keeper } = decision;
    const name = `${kind} ${keeper}`;
    const lane = this.#laneFor(decision);
    this.#lanes.set(name, lane);
    let failure: { readonly cause: unknown } | undefined;
    try {
      await lane.run();
    } catch (cause) {
      failure = { cause };
    }
    lane.close();
    if (kind === "push") this.#pushEndedAtMs = this.options.clock.nowMs();
    if (this.#lanes.get(name) !== lane) return;
    this.#lanes.delete(name);
    if (failure !== undefined) {
      if (this.refusals.record(kind, keeper, failure.cause)) this.#refusedBy(keeper);
      this.options.onFailed(keeper, failure.cause);
    }
    const error = failure === undefined ? undefined : String((failure.cause as Error)?.message ?? failure.cause);
    this.handle({ kind: "ended", keeper, lane: kind, error, isDelivered: lane.isDelivered });
    if (kind === "push") this.leafKeepers?.pushEnded(keeper, failure?.cause);
  }

  /**
   * Call this when a keeper has refused this node's events. If all keepers refuse them, every append that is waiting
   * for confirmations fails.
   */
  #refusedBy(keeper: string): void {
    this.leafKeepers?.avoid(keeper);
    if (this.refusals.ofAll("push", this.#keepers) === undefined) return;
    for (const [wait, end] of this.#waits) {
      if (wait.kind !== "copies") continue;
      this.giveUp(wait);
      end({ isMet: false, keeper: undefined });
    }
  }

  /** Returns a number that changes whenever a pull advances for which a wait with this `above` still waits. */
  progressOfPulls(above: number): number {
    return this.#core.progressOfPulls(above);
  }

  nameOf(keeper: string): string {
    return this.#keepers.find(({ id }) => id === keeper)?.name ?? keeper;
  }

  /**
   * Stores events from other nodes. `isUrgent` means that somebody is waiting for the events to reach the disk.
   * Normally the promise resolves with undefined. If the log refuses some of the batches, it resolves with an error
   * that says why.
   */
  store(batches: readonly Batch[], isUrgent = true, mayGrow?: MayGrow): Promise<MeshError | undefined> {
    if (batches.length === 0) return Promise.resolve(undefined);
    return this.options.log.take(batches, isUrgent, mayGrow).then((refusal) => {
      this.options.onStored();
      this.handle({ kind: "changed" });
      return refusal;
    });
  }

  /**
   * Resolves when the condition of `wait` is met, or its deadline has passed. If the wait was for a keeper, the result
   * includes that keeper's id.
   */
  wait(wait: Wait, signal?: AbortSignal): Promise<Answer> {
    const none = { isMet: false, keeper: undefined };
    if (this.#isStopped || signal?.aborted) return Promise.resolve(none);
    return new Promise((resolve) => {
      const giveUp = () => {
        this.giveUp(wait);
        resolve(none);
      };
      signal?.addEventListener("abort", giveUp);
      this.#waits.set(wait, (answer) => {
        signal?.removeEventListener("abort", giveUp);
        resolve(answer);
      });
      this.handle({ kind: "wait", wait });
      if (this.leafKeepers !== undefined) this.#hurryLeaf(this.leafKeepers, wait);
      else if (wait.kind === "keeper" && this.#waits.has(wait)) this.#flush();
    });
  }

  /** If this node is a leaf, sends its buffered events to the keeper now. */
  sendNow(): void {
    for (const lane of this.#lanes.values()) if (lane instanceof PushLane) lane.policy.sendNow?.();
  }

  #hurryLeaf(keepers: LeafKeepers, wait: Wait): void {
    // A leaf normally sends its buffered events at once when a caller begins to wait. That is not needed if the caller
    // is an append that waits for copies. The append's event is about to be written and sent, and the buffered events
    // are sent along with it.
    if (wait.kind === "copies") keepers.wantCopies(wait.count);
    else if (wait.kind === "handed-over" || this.#waits.has(wait)) this.#flush();
  }

  #flush(): void {
    for (const lane of this.#lanes.values()) if (lane instanceof PushLane) void lane.outbox?.flush()?.catch(() => {});
  }

  /** Ends a wait without an answer. */
  giveUp(wait: Wait): void {
    this.#waits.delete(wait);
    this.handle({ kind: "gave-up", wait });
  }

  #changed(): void {
    if (this.options.keeps) this.options.onStored();
    this.handle({ kind: "changed" });
  }

  /**
   * Makes this keeper catch up again, by pulling from all other keepers. While it catches up, it marks as deleted the
   * events that the other keepers have deleted, unless its own retention limits are higher than theirs. Call this after
   * events were lost, or after a rule has shortened the retention.
   */
  catchUpAgain(): void {
    this.catchUp.beginAgain();
    this.handle({ kind: "lost" });
  }

  /**
   * Recovers events that the local disk has lost. Other keepers may have these events, and so may the nodes that wrote
   * them. The writers believe that this keeper still has the events, so they would not push them by themselves. The
   * keeper therefore sends a hash of its own position to each writer. The writer then checks which events the keeper
   * lacks, and pushes them again.
   */
  lost(events: Position): void {
    const { topic, log, keeps, network, idsOf } = this.options;
    this.catchUpAgain();
    if (!keeps) return;
    const body = encodeTopicCompare({ topic, digest: digestOf(log.seen) });
    for (const id of idsOf([...events.writers])) {
      // Ignore a failure. A writer that runs an earlier version of meshwork refuses this request. Such a writer still
      // pushes the lost events to this keeper, but only after its next append.
      network.request(id, TOPIC_OPERATIONS.compare, body).catch(() => {});
    }
  }

  /**
   * Pushes the events that keepers lack, and waits at most `timeoutMs`. Resolves with true if some keeper has all
   * events that this node had to push.
   */
  async close(timeoutMs: number): Promise<boolean> {
    this.handle({ kind: "closing" });
    const { isMet } = await this.wait({ kind: "handed-over", untilMs: this.options.clock.nowMs() + timeoutMs });
    return isMet;
  }

  /** Why this replicator has stopped, or undefined while it runs. */
  get stopReason(): MeshError | undefined {
    return this.#isStopped ? (this.appender.stoppedBy ?? new MeshError("MESH_E_CLOSED", "")) : undefined;
  }

  stop(reason?: MeshError): void {
    this.appender.stoppedBy ??= reason;
    this.#isStopped = true;
    this.#cancelTick();
    for (const name of [...this.#lanes.keys()]) this.#cancel(name);
    for (const end of this.#waits.values()) end({ isMet: false, keeper: undefined });
    this.#waits.clear();
    this.deadlines.fireAll();
    this.catchUp.stop();
    this.leafKeepers?.stop();
  }
}
