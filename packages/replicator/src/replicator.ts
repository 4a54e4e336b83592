/**
 * Replicates one topic. A `TopicCore` decides what to push and pull, and this class carries out these decisions. A node
 * passes in a real log, clock and network, and the simulator passes in simulated ones.
 *
 * Two invariants hold in addition to those of `TopicCore`. First, a keeper confirms only what is on its disk
 * (`TopicServer` enforces that). Second, a writer checks each answer of a keeper for signs that another machine uses
 * the writer's event ids. Two machines use the same ids if one was cloned from the other together with its memory.
 *
 * The code that opens the topic owns the replicator, and ends it with `close` or `stop`. A replicator has at most three
 * streams (query, push and pull) to each keeper.
 */

import { createHash } from "node:crypto";
import {
  type Appended,
  type Batch,
  type Beginning,
  type Clock,
  countIn,
  type EventName,
  encodePosition,
  Incarnations,
  type Log,
  type MayGrow,
  type PackedEvents,
  Position,
  type Series,
  writerOf,
} from "@meshwork/log";
import {
  encodeTopicCompare,
  encodeTopicGive,
  encodeTopicRead,
  encodeTopicStarts,
  MeshError,
  TOPIC_OPERATIONS,
  type TopicLimits,
  type TopicSeen,
} from "@meshwork/protocol";
import { CatchUp } from "./catch-up.js";
import {
  adoptIncarnations,
  adoptIncarnationsOf,
  type Channel,
  decodeHas,
  NAMED_INCARNATIONS,
  type Network,
  Outbox,
  readAnswer,
  readHas,
  readSeen,
} from "./channel.js";
import { offerOf } from "./compression.js";
import { addStored, Copies, type CopyGroup, endWait } from "./copies.js";
import { Deadlines } from "./deadlines.js";
import { type FrameCounts, FrameEncoder } from "./frames.js";
import type { Invariant } from "./invariants.js";
import type { KeeperArchive } from "./keeper-archive.js";
import { LeafKeepers } from "./leaf-keepers.js";
import { decodeLimits } from "./limits.js";
import { withChannel } from "./opening.js";
import { OwnLosses } from "./own-losses.js";
import { UNCONFIRMED_MS, whenIdle, whenUnconfirmed } from "./push-watch.js";
import { Refusals, refusalIn } from "./refusals.js";
import { SyncedWrites } from "./synced-writes.js";
import {
  type CoreEvent,
  type Decision,
  type Keeper,
  type KeeperHas,
  type KeeperState,
  type OpenLane,
  TopicCore,
  type Wait,
} from "./topic-core.js";
import { Unproven, type UnprovenOptions } from "./unproven.js";

/**
 * A leaf waits this long for its keeper to catch up with the other keepers, and then switches to another keeper. If a
 * program on the leaf is waiting for a keeper to confirm an event, the leaf switches after only `HELD_CHECK_MS`.
 */
const HELD_MS = 30_000;
const HELD_CHECK_MS = 1_000;
/** Before its first append, a node waits up to this long to learn whether a keeper has earlier events of this node. */
const RESUME_WAIT_MS = 1_000;
const MAX_REQUEST_BYTES = 256 * 1024;
/**
 * The request that opens a push stream normally lists the writer's incarnations that the keeper lacks. Until the keeper
 * has reported which events it has, this node cannot tell which incarnations those are. The request then lists up to
 * this many of the newest incarnations of each branch.
 */
const FIRST_NAMED = 100;
/**
 * Both numbers are fractions of `maxOwnBytes`, the size limit of a writer's own log. When the log grows beyond
 * `TRIMMED_SHARE`, the writer begins to delete events that a keeper holds, so that appends need not wait for space.
 * Beyond `FULL_SHARE`, the writer also deletes events that a keeper has received but no longer holds.
 */
const TRIMMED_SHARE = 0.8;
const FULL_SHARE = 0.9;

/**
 * Checks batches from another node, and calls `store` with the batches that may be stored. If the returned promise
 * rejects, all batches are refused.
 */
export type Receiver = (
  batches: readonly Batch[],
  store: (admitted: readonly Batch[]) => Promise<void>,
) => Promise<void>;

export interface ReplicatorOptions {
  /** The name of the topic in protocol messages. */
  readonly topic: string;
  /** The name of the topic that people see, which includes its mesh. */
  readonly name: string;
  /** The id of this node. */
  readonly id: string;
  readonly log: Log;
  readonly keeps: boolean;
  /** Returns this keeper's current retention limits for the topic, or undefined if there are none. */
  readonly limits?: (() => TopicLimits | undefined) | undefined;
  /** True if the keepers are in a linked mesh. */
  readonly isRemote: boolean;
  /** Set if this node is a leaf. A leaf buffers its events for `sendEveryMs` before it sends them. */
  readonly leaf?: { readonly sendEveryMs: number } | undefined;
  /** How many bytes of the topic this node may store if it is not a keeper. */
  readonly maxOwnBytes: number;
  readonly network: Network;
  readonly clock: Clock;
  /** Returns a random number from 0 to 1. */
  readonly random: () => number;
  /** Returns the function that checks the events that this node pulls from the given keeper. */
  readonly receiverOf: (keeper: string) => Receiver;
  readonly lackingProofOf?: UnprovenOptions["lackingProofOf"];
  /** Called when this node, as a keeper, has stored new events. */
  readonly onStored: () => void;
  /** Whether there may be keepers that this node has not heard of yet. */
  readonly mayFindKeepers: () => boolean;
  /** Returns the names of the current keepers. If there are none, it returns the name of the last keeper seen. */
  readonly lastSeen: () => readonly string[];
  /**
   * If the topic's keepers are in a linked mesh, the replicator calls this function to search for them. The function
   * should pass the keepers that it finds to `Replicator.keepersAre`.
   */
  readonly search: () => void;
  readonly onFailed: (keeper: string, error: unknown) => void;
  /**
   * Converts the id prefixes that identify writers in positions to full node ids. Writers that are not in the mesh now
   * are omitted.
   */
  readonly idsOf: (writers: readonly string[]) => readonly string[];
  /**
   * Called when this node detects that a clone of it is writing to the topic too. That happens if a running machine is
   * copied together with its memory.
   */
  readonly onCopied: () => void;
  /**
   * These two options are for simulation tests. `omit` switches off the code that enforces the given invariant. `trace`
   * receives each decision of the replicator's state machine (`TopicCore`).
   */
  readonly omit?: Invariant | undefined;
  readonly trace?: ((event: CoreEvent, decisions: readonly Decision[]) => void) | undefined;
}

interface Lane {
  readonly end: AbortController;
  channel?: Channel;
  outbox?: Outbox;
  /** Makes a leaf's push stream send all events that the log has now. */
  sendNow?: () => void;
}

interface Answer {
  readonly isMet: boolean;
  readonly keeper: string | undefined;
}

export interface AppendHooks {
  /**
   * Called when the event is on the local disk. From then on, the event will reach the keepers sooner or later, even if
   * the append times out while it waits for `copies` confirmations.
   */
  readonly onStored?: ((name: EventName) => void) | undefined;
  /** If true, no keeper gets the event before it is on the local disk. */
  readonly staysUntilStored?: boolean | undefined;
}

export interface Appending {
  readonly copies: number;
  readonly timeoutMs: number;
  readonly hooks?: AppendHooks | undefined;
  readonly series?: Series | undefined;
}

export class Replicator {
  readonly options: ReplicatorOptions;
  readonly #writer: string;
  readonly #core: TopicCore;
  /** The running queries, pushes and pulls, keyed by kind and keeper. */
  readonly #lanes = new Map<string, Lane>();
  readonly #waits = new Map<Wait, (answer: Answer) => void>();
  /**
   * For each current keeper, the events that the last pull skipped because the keeper could not prove them authentic.
   */
  readonly #unproven = new Map<string, Unproven>();
  readonly refusals = new Refusals();
  readonly frameCounts: FrameCounts = { plainBytes: 0, framedBytes: 0 };
  readonly deadlines: Deadlines;
  readonly catchUp: CatchUp;
  readonly losses: OwnLosses;
  /** Chooses the keepers that a leaf uses. Undefined unless this node is a leaf. */
  readonly leafKeepers: LeafKeepers | undefined;
  /** Set if this keeper archives the topic. */
  archive: KeeperArchive | undefined;
  /**
   * The keepers that reported events in the last pull but did not send them, because the events are only in their
   * archives. Each keeper is stored with these events.
   */
  readonly #withholding = new Map<string, Position>();
  /** Called when a leaf has chosen its keepers anew. */
  onChosen = () => {};
  #keepers: readonly Keeper[] = [];
  #cancelTick = () => {};
  #tickAtMs = Number.POSITIVE_INFINITY;
  /**
   * Queues the trims, which delete old log files to free space. Trims run one at a time, because two concurrent trims
   * could delete the file that is in use.
   */
  #trimming: Promise<void> = Promise.resolve();
  /**
   * Before its first append, this node asks the keepers which of its events they already have. This promise resolves
   * when that query has ended. Undefined until an append starts the query.
   */
  #resuming: Promise<void> | undefined;
  #askingAgain: Promise<void> | undefined;
  readonly #copies = new Copies();
  /** The number of appends that are waiting in `#prepare` for a keeper's answer or for free space. */
  #preparing = 0;
  #isStopped = false;
  /** The error that was passed to `stop`, if any. Pending appends fail with this error. */
  #stoppedBy: MeshError | undefined;

  constructor(options: ReplicatorOptions) {
    this.options = options;
    this.deadlines = new Deadlines(options.clock);
    this.losses = new OwnLosses(options, this.deadlines);
    options.log.onTake = () => this.#copies.seal();
    options.log.onAppended = () => this.#changed();
    this.#writer = writerOf(options.id);
    this.#core = new TopicCore({ ...options, self: this.#writer, isLeaf: options.leaf !== undefined });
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
    this.catchUp = new CatchUp({ ...options, self: this.#writer, onAdopted: () => this.handle({ kind: "changed" }) });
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
    return [...this.#unproven.values()].reduce((sum, { size }) => sum + size, this.#lanes.size + this.#waits.size);
  }

  /** Sets the list of all current keepers. The list does not include this node. */
  keepersAre(keepers: readonly Keeper[]): void {
    if (this.leafKeepers === undefined) this.#use(keepers);
    else this.leafKeepers.keepersAre(keepers);
  }

  #use(keepers: readonly Keeper[]): void {
    this.refusals.keepersChange(this.#keepers, keepers);
    this.#keepers = keepers;
    for (const keeper of this.#unproven.keys())
      if (!keepers.some(({ id }) => id === keeper)) this.#unproven.delete(keeper);
    for (const keeper of this.#withholding.keys())
      if (!keepers.some(({ id }) => id === keeper)) this.#withholding.delete(keeper);
    this.catchUp.keepersAre(keepers);
    this.handle({ kind: "keepers", keepers });
  }

  #do(decision: Decision): void {
    if (decision.kind === "search") this.options.search();
    else if (decision.kind === "trim") this.#trimming = this.#trimming.then(() => this.#trim(decision.kept));
    else if (decision.kind === "answer") {
      this.#waits.get(decision.wait)?.(decision);
      this.#waits.delete(decision.wait);
    } else if (decision.kind === "ask") this.#lanes.get(`push ${decision.keeper}`)?.outbox?.ask();
    else if (decision.kind === "cancel") this.#cancel(`${decision.lane} ${decision.keeper}`);
    else void this.#run(decision);
  }

  #cancel(name: string): void {
    const lane = this.#lanes.get(name);
    this.#lanes.delete(name);
    lane?.end.abort();
    lane?.outbox?.stop();
    lane?.channel?.destroy();
  }

  async #run(decision: OpenLane): Promise<void> {
    const { kind, keeper, isMismatchKnown } = decision;
    const name = `${kind} ${keeper}`;
    const lane: Lane = { end: new AbortController() };
    this.#lanes.set(name, lane);
    const isOpen = () => this.#lanes.get(name) === lane;
    const onReport = (theirs: KeeperHas) => {
      this.refusals.record(kind, keeper);
      if (isOpen()) this.handle({ kind: "reported", keeper, lane: kind, has: theirs });
    };
    const open = async (operation: string, body: Uint8Array) => {
      const channel = await this.options.network.open(keeper, operation, body);
      lane.channel = channel;
      if (!isOpen()) channel.destroy();
      return channel;
    };
    let failure: { readonly cause: unknown } | undefined;
    try {
      if (kind === "push") await this.#push(decision, lane, open, onReport);
      else if (kind === "query") onReport(await this.#query(open));
      else await this.#pull(keeper, isMismatchKnown, open, onReport);
    } catch (cause) {
      failure = { cause };
    }
    lane.outbox?.stop();
    lane.channel?.destroy();
    if (!isOpen()) return;
    this.#lanes.delete(name);
    if (failure !== undefined) {
      if (this.refusals.record(kind, keeper, failure.cause)) this.#refusedBy(keeper);
      this.options.onFailed(keeper, failure.cause);
    }
    const error = failure === undefined ? undefined : String((failure.cause as Error)?.message ?? failure.cause);
    this.handle({ kind: "ended", keeper, lane: kind, error });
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
      this.#waits.delete(wait);
      this.handle({ kind: "gave-up", wait });
      end({ isMet: false, keeper: undefined });
    }
  }

  /**
   * Sends the events that a keeper lacks, without waiting for them to be synced to the local disk. Normally only this
   * node's own events are pushed, and the stream then stays open for new events. The timers in `push-watch.ts` end the
   * stream when it is idle or stuck.
   */
  async #push(
    { keeper, has, wasRefused, needsProbe }: OpenLane,
    lane: Lane,
    open: Open,
    onReport: (theirs: KeeperHas) => void,
  ): Promise<void> {
    const { topic, id, log, clock, network, leaf } = this.options;
    const pushesAll = has !== undefined;
    const offered = pushesAll ? log.seen : log.seen.onlyWriter(this.#writer);
    const told = this.#core.toldBy(keeper);
    // List only the incarnations that the keeper may lack. The keeper has learned the older incarnations from the
    // events that it already has.
    const incarnations = told ? encodeForRequest(offered, told) : encodeForRequest(offered, undefined, FIRST_NAMED);
    const request = { topic, position: incarnations, frames: offerOf(network), isLeaf: leaf && true };
    const channel = await open(TOPIC_OPERATIONS.give, encodeTopicGive(request));
    let encoder: FrameEncoder | undefined;
    let own: Position | undefined;
    let mayWaitMs = 0;
    /**
     * The unsent events that were in a leaf's log when this stream opened, or when `sendNow` was last called. The leaf
     * sends them at once instead of buffering them for `sendEveryMs`. Undefined once they are sent.
     */
    let backlog: Position | undefined;
    let endsBacklog = false;
    let onAnswer = () => {};
    const answered = new Promise<void>((resolve) => {
      onAnswer = resolve;
    });
    const { end } = lane;
    const write = (bytes: Uint8Array) => channel.write(encoder?.encode(bytes) ?? bytes);
    const synced = leaf !== undefined && log.defersSyncs ? new SyncedWrites(log, write) : undefined;
    const outbox = new Outbox({
      write: synced?.write ?? write,
      clock,
      mayWaitMs: () => (this.#core.isAwaited || backlog !== undefined ? 0 : mayWaitMs),
      onSend: () => this.handle({ kind: "sent", keeper, endsBacklog }),
    });
    const ended = readSeen(channel, (seen: TopicSeen) => {
      const theirs = decodeHas(seen, log.seen.incarnations);
      // Learn this node's incarnations from the keeper's first answer, because later answers do not list them. A node
      // that was restored from a backup has forgotten the incarnations that it had after the backup.
      if (own === undefined) adoptIncarnations(log, theirs.seen);
      if (own === undefined && seen.isFramed && request.frames !== undefined)
        encoder = new FrameEncoder(this.frameCounts);
      own = theirs.seen;
      mayWaitMs = leaf?.sendEveryMs || (seen.mayWaitMs ?? 0);
      // The keeper's answer says how long this node may buffer events before it sends them. If that time is 0, send the
      // buffered events now. A keeper answers with 0 while it serves a live read.
      if (mayWaitMs === 0) void outbox.flush()?.catch(() => {});
      if (log.leaveCopiedIncarnation(own)) this.options.onCopied();
      onReport({ seen: theirs.seen, held: theirs.held, isCatchingUp: seen.isCatchingUp });
      onAnswer();
    }).then(() => {
      if (own === undefined) throw new Error("the keeper did not answer");
    });
    // The loop below stops when the stream fails, or when the keeper shuts down and ends the stream. The stream's error
    // is not lost here: it is thrown later, where `ended` is awaited.
    const stop = () => end.abort();
    ended.then(stop, stop);
    await Promise.race([answered, ended]);
    lane.outbox = outbox;
    const position = (has ?? log.seen)
      .rebasedOn(new Incarnations(log.seen.incarnations))
      .withWriter(this.#writer, own!);
    // This node may hold its events back while the keeper is catching up with the other keepers. The stream stays open
    // meanwhile, because the keeper uses it to report that it has caught up.
    if (this.#core.holdsBack(keeper)) return this.#whileHeld(keeper, ended);
    const ownEvents = () => log.heldOf(this.#writer);
    if (leaf !== undefined) {
      lane.sendNow = () => {
        if (!position.contains(ownEvents())) backlog = ownEvents();
        void outbox.flush()?.catch(() => {});
      };
      lane.sendNow();
    }
    let usedAtMs = clock.nowMs();
    // A leaf regularly checks that the keeper confirms the leaf's events. If the keeper does not, the leaf ends the
    // stream. This function returns a position that lists the events that must be confirmed by the next check. The
    // position is empty while a backlog is being sent, because sending it may take hours.
    const expected = () => (backlog === undefined ? ownEvents() : new Position());
    const stopWatching =
      leaf === undefined
        ? whenIdle(clock, () => usedAtMs, stop)
        : whenUnconfirmed(clock, { ...leaf, offered: expected, confirmed: () => own! }, stop);
    // After a failed push, a leaf first sends a single batch as a probe, and waits for its confirmation. That works
    // only for this node's own events, because the keeper confirms no other events on this stream.
    let mustProbe = needsProbe === true && backlog !== undefined && !pushesAll;
    /**
     * Sends one batch with a confirmation request. Resolves when the keeper has confirmed the batch, or when the stream
     * ends.
     */
    const probe = (batch: Batch) => {
      const cancel = clock.after(UNCONFIRMED_MS, stop);
      return new Promise<void>((resolve, reject) => {
        if (end.signal.aborted) return resolve();
        end.signal.addEventListener("abort", () => resolve());
        onAnswer = () => {
          if (own!.missing(batch.writer, batch.incarnation, batch.first, batch.last).length === 0) resolve();
        };
        outbox.add([batch])?.catch(reject);
        outbox.ask();
      }).finally(cancel);
    };
    try {
      for await (const batches of log.read(position, { live: !pushesAll, unsynced: true, signal: end.signal })) {
        if (this.#core.holdsBack(keeper)) break;
        const offers = pushesAll ? batches : batches.filter((batch) => batch.id === id);
        if (offers.length === 0) continue;
        // If the keeper refused events in the last push, the cause may be a signature that was corrupted on the local
        // disk. So sign the batches again.
        const toPush = wasRefused ? offers.map((batch) => log.signedAgain(batch)) : offers;
        if (mustProbe) {
          mustProbe = false;
          await probe(toPush.shift()!);
          if (end.signal.aborted) break;
        }
        // The backlog consists of the events that were already waiting in a leaf's log. It is normally finished when
        // all these events have been sent. But the log may have deleted or lost some of them. The backlog is therefore
        // also finished when the log has nothing more to send.
        endsBacklog = backlog !== undefined && (position.contains(backlog) || position.contains(ownEvents()));
        const isFull = outbox.add(toPush);
        if (endsBacklog) [backlog, endsBacklog] = [undefined, false];
        usedAtMs = clock.nowMs();
        if (isFull !== undefined) await isFull;
      }
    } finally {
      stopWatching();
    }
    await outbox.flush();
    if (synced !== undefined) await synced.written;
    if (!this.#core.holdsBack(keeper)) channel.end();
    await ended;
  }

  /**
   * This node holds its events back while `keeper` is still catching up with the other keepers. Meanwhile, this method
   * waits for the push stream to end (`ended`). A leaf may switch to another keeper during this wait, because otherwise
   * the leaf's events would reach no keeper at all.
   */
  #whileHeld(keeper: string, ended: Promise<void>): Promise<void> {
    const { leafKeepers } = this;
    if (leafKeepers === undefined) return ended;
    const { clock } = this.options;
    const untilMs = clock.nowMs() + HELD_MS;
    const check = () => {
      cancel = clock.after(HELD_CHECK_MS, check);
      if (this.#core.isAwaited || clock.nowMs() >= untilMs) leafKeepers.avoid(keeper);
    };
    let cancel = clock.after(HELD_CHECK_MS, check);
    return ended.finally(() => cancel());
  }

  /**
   * Asks a keeper which events it has, normally of all writers. A leaf, or a node that may not read the topic, asks
   * only about its own events.
   */
  async #query(open: Open): Promise<KeeperHas> {
    const { topic, log, leaf } = this.options;
    const request = { topic, after: encodePosition(log.seen), live: false, isKeeper: true };
    const ask = async (operation: string, body: Uint8Array) => {
      const channel = await open(operation, body);
      return readHas(channel, log.seen.incarnations).finally(() => channel.destroy());
    };
    const own = log.seen.onlyWriter(this.#writer);
    const askForOwn = () => ask(TOPIC_OPERATIONS.give, encodeTopicGive({ topic, position: encodeForRequest(own) }));
    // A leaf asks only about its own events. To ask about all writers, it would have to send a read request. The keeper
    // would answer with a position that lists thousands of other leaves, and would then send their events.
    if (leaf !== undefined && own.writerCount === log.seen.writerCount) return askForOwn();
    return ask(TOPIC_OPERATIONS.read, encodeTopicRead(request)).catch((error) => {
      if (refusalIn(error) === undefined) throw error;
      // The keeper does not let this node read the topic. Ask only which of this node's own events the keeper has. The
      // node needs that answer before it may delete those events from its disk.
      return askForOwn();
    });
  }

  async #pull(
    keeper: string,
    isMismatchKnown: boolean,
    open: Open,
    onReport: (theirs: KeeperHas) => void,
  ): Promise<void> {
    const { topic, log, network, clock, receiverOf } = this.options;
    const steps = this.catchUp.beginPull(keeper);
    const { archive } = this;
    if (archive !== undefined) await archive.whileBehind();
    if (!isMismatchKnown) {
      const seen = log.seen.copy();
      const digest = digestOfLog(log);
      const theirs = await network.request(keeper, TOPIC_OPERATIONS.compare, encodeTopicCompare({ topic, digest }));
      // Equal digests mean that both keepers have seen the same events. But the other keeper may have deleted some of
      // them since. `held` lists the events that it is known to still store, so report an empty `held`.
      if (digest.equals(theirs)) {
        onReport({ seen, held: new Position() });
        this.#unproven.delete(keeper);
        this.#withholding.delete(keeper);
        return steps.onEnd();
      }
    }
    const request = { topic, after: encodePosition(log.seen), live: false, isKeeper: true };
    const channel = await open(TOPIC_OPERATIONS.read, encodeTopicRead({ ...request, frames: offerOf(network) }));
    channel.end();
    const receive = receiverOf(keeper);
    const unproven = new Unproven(this.options);
    let theirs = new Position();
    let offered = theirs;
    let hasRefused = false;
    let losses: Uint8Array | undefined;
    let refusal: MeshError | undefined;
    await readAnswer(channel, {
      frames: { counts: this.frameCounts, clock },
      seen: (seen) => {
        const has = decodeHas(seen, log.seen.incarnations);
        theirs = has.seen;
        offered = has.held;
        losses = seen.losses;
        adoptIncarnations(log, theirs);
        onReport(has);
        steps.onAnswer({ ...has, limits: decodeLimits(seen) });
        return undefined;
      },
      take: (batches) =>
        receive(batches, async (admitted) => {
          if (admitted.length < batches.length) unproven.add(this.nameOf(keeper), batches, admitted);
          hasRefused ||= admitted.length < batches.length;
          adoptIncarnationsOf(log, theirs, admitted);
          if (archive !== undefined) await archive.beforeStore(admitted, "pulled");
          const why = await this.store(await this.catchUp.wantedOf(admitted, "pulled"));
          refusal ??= why;
          if (why !== undefined) return;
          steps.onStored(admitted);
          if (admitted.length > 0) this.handle({ kind: "pulled", keeper });
        }),
    });
    // If the log has refused a batch, throw that error now. Throwing it earlier would have kept the pull's later
    // batches from being stored.
    if (refusal !== undefined) throw refusal;
    if (archive !== undefined && !log.seen.contains(offered)) await archive.catchUp();
    if (losses !== undefined) await this.losses.adopt(losses);
    if (hasRefused || log.seen.contains(offered)) this.#withholding.delete(keeper);
    else this.#withholding.set(keeper, offered.without(log.seen));
    if (this.#keepers.some(({ id }) => id === keeper)) this.#unproven.set(keeper, unproven);
    steps.onEnd();
  }

  /**
   * Whether a read with these options may need events that exist only in another keeper's archive. That keeper serves
   * archived events to readers, but does not send them in a pull.
   */
  lacksArchivedFor({ last, key }: Pick<Beginning, "last" | "key">, after = new Position()): boolean {
    if (last === 0 || [...this.#withholding.values()].every((events) => after.contains(events))) return false;
    return last === undefined || key !== undefined || this.options.log.held.count < last;
  }

  /** Returns a number that changes whenever a pull advances for which a wait with this `above` still waits. */
  progressOfPulls(above: number): number {
    return this.#core.progressOfPulls(above);
  }

  /**
   * A pull skips events that cannot be proven authentic. This method throws if a reader would miss such an event,
   * because the event is neither in this node's log nor in the reader's `position`.
   */
  checkPulls(position: Position): void {
    for (const unproven of this.#unproven.values()) unproven.check(this.options.log.seen, position);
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
        this.#waits.delete(wait);
        this.handle({ kind: "gave-up", wait });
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
    for (const lane of this.#lanes.values()) lane.sendNow?.();
  }

  #hurryLeaf(keepers: LeafKeepers, wait: Wait): void {
    // A leaf normally sends its buffered events at once when a caller begins to wait. That is not needed if the caller
    // is an append that waits for copies. The append's event is about to be written and sent, and the buffered events
    // are sent along with it.
    if (wait.kind === "copies") keepers.wantCopies(wait.count);
    else if (wait.kind === "handed-over" || this.#waits.has(wait)) this.#flush();
  }

  #flush(): void {
    for (const { outbox } of this.#lanes.values()) void outbox?.flush()?.catch(() => {});
  }

  /** Resolves when the event is on the local disk and `copies` keepers have confirmed it. */
  append(
    events: Uint8Array | PackedEvents,
    copies: number,
    timeoutMs: number,
    hooks?: AppendHooks,
  ): Promise<EventName> {
    return new Promise((resolve, reject) => {
      this.add(events, { copies, timeoutMs, hooks }, (error, incarnation, n) => {
        if (error === undefined) resolve({ incarnation, n });
        else reject(error);
      });
    });
  }

  /**
   * Like `append`, but with a callback instead of a promise. A callback is cheaper, and programs append hundreds of
   * thousands of events a second. `done` receives the incarnation and the number of the last event. If the events are
   * on the local disk but too few keepers have confirmed them, `done` receives an error as well. After every other
   * error, the event number is 0.
   */
  add(events: Uint8Array | PackedEvents, how: Appending, done: Appended): void {
    const { log, keeps, maxOwnBytes } = this.options;
    const hasSpace = keeps || log.bytes <= TRIMMED_SHARE * maxOwnBytes;
    const isRefused = !keeps && this.refusals.ofAll("push", this.#keepers) !== undefined;
    // Store the events at once only if no earlier append is still waiting in `#prepare`, because events must stay in
    // order.
    if (log.hasWritten && hasSpace && !isRefused && this.#preparing === 0) return void this.#store(events, how, done);
    this.#preparing++;
    this.#prepare(how.timeoutMs)
      .finally(() => {
        this.#preparing--;
      })
      .then(
        () => this.#store(events, how, done),
        (error) => done(error, "", 0),
      );
  }

  /**
   * Passes the events to `send` as signed batches, and stores them only after `send` has resolved (`Log.appendAfter`).
   * Like any append, it first checks that this node may write and has space.
   */
  async appendAfter(
    events: readonly Uint8Array[],
    timeoutMs: number,
    send: (batches: readonly Batch[]) => Promise<void>,
  ): Promise<EventName> {
    await this.#prepare(timeoutMs);
    return this.options.log.appendAfter(events, send);
  }

  /** Rejects if no event can be appended now. */
  async #prepare(timeoutMs: number): Promise<void> {
    const { log, keeps } = this.options;
    if (!log.hasWritten) {
      this.#resuming ??= this.#resumeNumbering();
      await this.#resuming;
    } else if (this.#askingAgain !== undefined || (!keeps && this.refusals.ofAll("push", this.#keepers))) {
      this.#askingAgain ??= this.#askAgain();
      await this.#askingAgain;
    }
    if (this.#stoppedBy !== undefined) throw this.#stoppedBy;
    if (keeps) return;
    const refusal = this.refusals.ofAll("push", this.#keepers);
    // Before its first write, a node asks the keepers which of its events they already have. `#resuming` caches that
    // query. If all keepers refuse this node's pushes, clear `#resuming`. The next append then repeats the query, and
    // the answers show whether the keepers still refuse.
    if (refusal !== undefined) this.#resuming = undefined;
    if (refusal !== undefined) throw refusal;
    await this.#makeSpace(timeoutMs);
  }

  #store(events: Uint8Array | PackedEvents, { copies, timeoutMs, hooks, series }: Appending, done: Appended): void {
    const { log, clock } = this.options;
    // Fast path: most events come this way, and each further allocation per event would be measurable.
    if (copies === 0 && hooks === undefined) return void log.add(events, false, done, series);
    // Begin to wait for copies before the write, so that the confirmation request is sent together with the event. The
    // write's callback would be too late for that, because the event is pushed before the callback runs.
    const group =
      copies === 0 ? undefined : this.#copies.of(copies, timeoutMs, clock.nowMs(), (begun) => this.#awaitCopies(begun));
    // Count the events now, so that the callbacks below need not refer to `events`. A reference would keep the events
    // in memory until their copies are confirmed.
    const count = countIn(events);
    const onWritten: Appended = (error, incarnation, n) => {
      if (error === undefined) hooks?.onStored?.({ incarnation, n });
      if (group === undefined) return done(error, incarnation, n);
      group.unnamed--;
      if (error !== undefined) done(error, incarnation, n);
      else {
        const name = { incarnation, n };
        const end = (isMet: boolean) =>
          done(isMet ? undefined : this.#missingCopiesError(name, copies), incarnation, n);
        addStored(group, name, n - count + 1, end);
      }
      if (group.unnamed > 0) return;
      if (group.names !== undefined) return this.handle({ kind: "named", wait: group.wait });
      // The appends in `group` share one wait for the keepers' confirmations. All these appends have failed, so cancel
      // the wait. Also call `seal`, so that no later append joins the cancelled wait. The start of a disk write
      // normally triggers `seal`, but no write starts if the log refuses an event as too large.
      this.#copies.seal();
      this.#giveUp(group.wait);
    };
    log.add(events, hooks?.staysUntilStored === true, onWritten, series);
  }

  #awaitCopies(group: CopyGroup): void {
    void this.wait(group.wait).then(({ isMet }) => endWait(group, isMet));
  }

  #giveUp(wait: Wait): void {
    this.#waits.delete(wait);
    this.handle({ kind: "gave-up", wait });
  }

  #changed(): void {
    if (this.options.keeps) this.options.onStored();
    this.handle({ kind: "changed" });
  }

  #missingCopiesError(name: EventName, copies: number): MeshError {
    if (this.#stoppedBy !== undefined) return this.#stoppedBy;
    const refusal = this.refusals.ofAll("push", this.#keepers);
    if (refusal !== undefined) {
      const why = `${refusal.detail}; event ${name.n} of ${this.options.name} stays on this disk, and arrives if that changes`;
      return new MeshError(refusal.code, why);
    }
    const why = `event ${name.n} of ${this.options.name} is on this disk and at ${this.#copiesOf(name)} of ${copies} keepers; it still arrives, so do not append it again`;
    return new MeshError("MESH_E_TIMEOUT", why);
  }

  /**
   * Asks a keeper for this node's last event, so that the numbers of new events continue from there. This is needed if
   * the node has lost its disk, for example in a container without a volume.
   */
  async #resumeNumbering(): Promise<void> {
    const { log, clock, mayFindKeepers } = this.options;
    const untilMs = clock.nowMs() + RESUME_WAIT_MS;
    const not = new Set<string>();
    const isOver = () => clock.nowMs() >= untilMs || log.hasWritten;
    const end = new AbortController();
    const cancel = this.deadlines.after(RESUME_WAIT_MS, () => end.abort());
    while (!isOver() && (mayFindKeepers() || this.#keepers.some(({ id }) => !not.has(id)))) {
      const { keeper } = await this.wait({ kind: "keeper", having: new Position(), not, untilMs });
      if (keeper === undefined) break;
      not.add(keeper);
      // If this keeper does not answer or refuses, try the next keeper.
      const kept = await this.#queryOwnEvents(keeper, end.signal);
      if (kept === undefined) continue;
      log.goOnAfter(kept);
      break;
    }
    cancel();
  }

  /**
   * Asks the keepers whether they still refuse this node's events. The node has to ask, because a keeper does not
   * announce that its access rules have changed.
   */
  async #askAgain(): Promise<void> {
    const end = new AbortController();
    const cancel = this.deadlines.after(RESUME_WAIT_MS, () => end.abort());
    await Promise.all(this.#keepers.map(({ id }) => this.#queryOwnEvents(id, end.signal)));
    cancel();
    this.#askingAgain = undefined;
  }

  /** Asks a keeper which events of this node it has. Returns undefined if the keeper does not answer or refuses. */
  async #queryOwnEvents(keeper: string, signal: AbortSignal): Promise<Position | undefined> {
    const { topic, network } = this.options;
    const body = encodeTopicGive({ topic, position: encodePosition(new Position()) });
    try {
      const opening = network.open(keeper, TOPIC_OPERATIONS.give, body);
      const { seen } = await withChannel(opening, signal, (channel) => readHas(channel, new Incarnations()));
      this.refusals.record("push", keeper);
      return seen;
    } catch (error) {
      if (!signal.aborted) this.refusals.record("push", keeper, error);
      return undefined;
    }
  }

  #copiesOf({ incarnation, n }: EventName): number {
    return this.#keepers.filter(
      ({ id }) => this.#core.toldBy(id)?.missing(this.#writer, incarnation, n, n).length === 0,
    ).length;
  }

  /**
   * Frees space in this node's log by deleting events that a keeper has already stored. Throws MESH_E_TOPIC_FULL if the
   * log stays too large because the remaining events have not reached a keeper.
   */
  async #makeSpace(timeoutMs: number): Promise<void> {
    const { log, name, maxOwnBytes, lastSeen, clock } = this.options;
    if (log.bytes <= TRIMMED_SHARE * maxOwnBytes) return;
    this.handle({ kind: "full" });
    if (log.bytes <= maxOwnBytes) return;
    await this.wait({ kind: "space", untilMs: clock.nowMs() + timeoutMs });
    if (this.#stoppedBy !== undefined) throw this.#stoppedBy;
    if (log.bytes <= maxOwnBytes) return;
    const names = lastSeen();
    const seen = names.length === 0 ? "none was seen" : `last seen: ${names.slice(0, 5).join(", ")}`;
    throw new MeshError("MESH_E_TOPIC_FULL", `${log.bytes} bytes of ${name} wait for a keeper; ${seen}`);
  }

  async #trim({ held, seen }: KeeperHas): Promise<void> {
    const { log, maxOwnBytes } = this.options;
    try {
      await log.trim(TRIMMED_SHARE * maxOwnBytes, held);
      if (log.bytes > FULL_SHARE * maxOwnBytes) await log.trim(FULL_SHARE * maxOwnBytes, seen);
    } catch {
      // Ignore a failure to delete old events, because a later append tries again.
    }
    this.handle({ kind: "trimmed", isEnough: log.bytes <= FULL_SHARE * maxOwnBytes });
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
   * A reader's position names incarnations of `writer`, and each of them can continue an earlier incarnation. This
   * method asks all keepers for those earlier incarnations, and records them in `position`. Without them, this node
   * cannot tell that the position also covers their events, and the reader would receive those events again.
   *
   * An unreachable keeper is asked repeatedly, until the mesh declares it dead. The method also waits while this node
   * may still discover more keepers. It gives up after `CLARIFY_MS`.
   */
  async clarify(position: Position, writer: string, signal: AbortSignal): Promise<void> {
    if (this.options.omit === "clarify-incarnations") return;
    const { topic, network, clock, mayFindKeepers } = this.options;
    const untilMs = clock.nowMs() + CLARIFY_MS;
    const answered = new Set<string>();
    const ask = async ({ id }: Keeper) => {
      const body = encodeTopicStarts({ topic, position: encodePosition(position.onlyWriter(writer)) });
      try {
        const has = { position: await network.request(id, TOPIC_OPERATIONS.starts, body) };
        const known = decodeHas(has, new Incarnations()).seen;
        for (const { incarnation } of known.endsOf(writer))
          position.incarnations.adopt(known.incarnations, writer, incarnation);
      } catch (error) {
        if (NO_ANSWER_CODES.includes((error as MeshError).code)) return;
      }
      answered.add(id);
    };
    for (;;) {
      const left = this.#keepers.filter(({ id }) => !answered.has(id));
      if (this.#isStopped || (left.length === 0 && !mayFindKeepers())) return;
      await Promise.all(left.map(ask));
      if (position.isClear(writer) || this.#isStopped || signal.aborted || clock.nowMs() >= untilMs) return;
      await new Promise<void>((resolve) => this.deadlines.after(CLARIFY_AGAIN_MS, resolve));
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
    return this.#isStopped ? (this.#stoppedBy ?? new MeshError("MESH_E_CLOSED", "")) : undefined;
  }

  stop(reason?: MeshError): void {
    this.#stoppedBy ??= reason;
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

/**
 * How long `clarify` keeps asking the keepers about a writer's incarnations. The time is long enough for the mesh to
 * declare an unreachable keeper dead.
 */
const CLARIFY_MS = 20_000;
const CLARIFY_AGAIN_MS = 500;
/** These error codes mean that a node did not answer. */
const NO_ANSWER_CODES: readonly (string | undefined)[] = [
  "MESH_E_UNREACHABLE",
  "MESH_E_TIMEOUT",
  "MESH_E_PEER_LOST",
  undefined,
];

type Open = (operation: string, body: Uint8Array) => Promise<Channel>;

/**
 * Encodes a position for a request to a keeper. For each branch, it lists up to `named` incarnations, newest first. It
 * leaves out older incarnations that the keeper already knows (`keeperHas`). If the result exceeds `MAX_REQUEST_BYTES`,
 * it lists at most three incarnations of each branch instead.
 */
export function encodeForRequest(position: Position, keeperHas?: Position, named = NAMED_INCARNATIONS): Uint8Array {
  const bytes = encodePosition(position, named, keeperHas);
  return bytes.length <= MAX_REQUEST_BYTES ? bytes : encodePosition(position);
}

/**
 * Like `digestOf` for the events that the log has seen, but the hash also covers the log's missing events. Two keepers
 * that have the same events therefore still pull from each other if only one of them knows of a loss.
 */
export function digestOfLog({ seen, missing }: Log): Buffer {
  const digest = digestOf(seen);
  return missing.count === 0 ? digest : Buffer.from(digestOf(missing.trimmed()).map((byte, at) => byte ^ digest[at]!));
}

/** Returns a short hash of a position. Two logs have the same digest if they have seen the same events. */
export function digestOf(position: Position): Buffer {
  return createHash("sha256").update(encodePosition(position, 1)).digest().subarray(0, 16);
}
