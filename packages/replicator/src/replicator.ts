/**
 * Does what a `TopicCore` decides for one topic, with a log, a clock and streams. Nodes and the simulator give it real and simulated ones.
 *
 * Two more things hold here. A keeper confirms only what is on its disk. And each answer is checked for names that this process gives twice, because its machine
 * was copied with its memory.
 *
 * Owner: whoever uses the topic, and ends it with `close` or `stop`. Bound: three lanes for each keeper.
 */

import { createHash } from "node:crypto";
import {
  type Appended,
  type Batch,
  type Clock,
  countIn,
  type EventName,
  encodePosition,
  Incarnations,
  type Log,
  type PackedEvents,
  Position,
  writerOf,
} from "@meshwork/log";
import {
  encodeTopicCompare,
  encodeTopicGive,
  encodeTopicRead,
  MeshError,
  TOPIC_OPERATIONS,
  type TopicSeen,
} from "@meshwork/protocol";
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
import { Copies, type CopyGroup, end, named } from "./copies.js";
import type { Invariant } from "./invariants.js";
import { Refusals } from "./refusals.js";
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

const IDLE_MS = 30_000;
/** How long a node without any events of its own waits for a keeper that may have some. */
const REMEMBER_MS = 1_000;
const MAX_REQUEST_BYTES = 256 * 1024;
/** A writer begins to delete at the first share, so that it need not wait. Above the second one, events go that every keeper has deleted, too. */
const TRIMMED_SHARE = 0.8;
const FULL_SHARE = 0.9;

/** Checks events of another node, and hands those that may be stored to `store`. Rejects to refuse them all. */
export type Receiver = (
  batches: readonly Batch[],
  store: (admitted: readonly Batch[]) => Promise<void>,
) => Promise<void>;

export interface ReplicatorOptions {
  /** As messages name it. */
  readonly topic: string;
  /** As people name it, together with its mesh. */
  readonly name: string;
  /** This node. */
  readonly id: string;
  readonly log: Log;
  readonly keeps: boolean;
  /** The keepers are in a linked mesh. */
  readonly isRemote: boolean;
  /** What a node that does not keep the topic may store of it. */
  readonly maxOwnBytes: number;
  readonly network: Network;
  readonly clock: Clock;
  /** From 0 to 1. */
  readonly random: () => number;
  /** For events that another keeper has. */
  readonly receiverOf: (keeper: string) => Receiver;
  /** This keeper has new events. */
  readonly onStored: () => void;
  /** Whether keepers may be there that this node has not heard of yet. */
  readonly mayFindKeepers: () => boolean;
  /** Names of the keepers that are there, or else of the last one that was. */
  readonly lastSeen: () => readonly string[];
  /** Should find keepers in the linked mesh, and call `keepersAre`. */
  readonly search: () => void;
  readonly onFailed: (keeper: string, error: unknown) => void;
  /** The id of a writer whose name stands in positions. Undefined if it is not there. */
  readonly writerAt: (writer: string) => string | undefined;
  /** This machine was copied with its memory, and the copy writes, too. */
  readonly onCopied: () => void;
  /** For the simulator: an invariant that does not hold, and what the core decides. */
  readonly omit?: Invariant | undefined;
  readonly trace?: ((event: CoreEvent, decisions: readonly Decision[]) => void) | undefined;
}

interface Lane {
  readonly end: AbortController;
  channel?: Channel;
  outbox?: Outbox;
}

interface Answer {
  readonly isMet: boolean;
  readonly keeper: string | undefined;
}

export interface AppendHooks {
  /** The event is on this disk, and will arrive even if too few copies are confirmed in time. */
  readonly onStored?: ((name: EventName) => void) | undefined;
  /** No keeper gets the event before this disk has it. */
  readonly staysUntilStored?: boolean | undefined;
}

export interface Appending {
  readonly copies: number;
  readonly timeoutMs: number;
  readonly hooks?: AppendHooks | undefined;
}

export class Replicator {
  readonly options: ReplicatorOptions;
  readonly #writer: string;
  readonly #core: TopicCore;
  /** By kind and keeper. */
  readonly #lanes = new Map<string, Lane>();
  readonly #waits = new Map<Wait, (answer: Answer) => void>();
  readonly refusals = new Refusals();
  #keepers: readonly Keeper[] = [];
  #cancelTick = () => {};
  #tickAtMs = Number.POSITIVE_INFINITY;
  /** One deletion at a time: two could delete the file that is in use. */
  #trimming: Promise<void> = Promise.resolve();
  /** Whether the log knows what this node has written before. */
  #remembering: Promise<void> | undefined;
  readonly #copies = new Copies();
  /** Events that may not be appended yet. */
  #preparing = 0;
  #isStopped = false;

  constructor(options: ReplicatorOptions) {
    this.options = options;
    options.log.onTake = () => this.#copies.seal();
    options.log.onAppended = () => this.#changed();
    this.#writer = writerOf(options.id);
    this.#core = new TopicCore({ ...options, self: this.#writer });
    this.handle({ kind: "tick" });
  }

  handle(event: CoreEvent): void {
    if (this.#isStopped) return;
    const { clock, trace } = this.options;
    const { decisions, nextAtMs } = this.#core.handle(event, clock.nowMs());
    trace?.(event, decisions);
    // One that comes too early does no harm, and a new timer for each event would cost more.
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

  get keepers(): readonly Keeper[] {
    return this.#keepers;
  }

  get states(): readonly KeeperState[] {
    return this.#core.states;
  }

  /** What this keeper has said last. */
  toldBy(keeper: string): Position | undefined {
    return this.#core.toldBy(keeper);
  }

  /** Lanes and waits, for metrics. */
  get size(): number {
    return this.#lanes.size + this.#waits.size;
  }

  /** All that there are now, without this node. */
  keepersAre(keepers: readonly Keeper[]): void {
    this.refusals.keepersChange(this.#keepers, keepers);
    this.#keepers = keepers;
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
    const { kind, keeper, isTold } = decision;
    const name = `${kind} ${keeper}`;
    const lane: Lane = { end: new AbortController() };
    this.#lanes.set(name, lane);
    const isOpen = () => this.#lanes.get(name) === lane;
    const said = (theirs: KeeperHas) => {
      this.refusals.note(kind, keeper);
      if (isOpen()) this.handle({ kind: "said", keeper, lane: kind, has: theirs });
    };
    const open = async (operation: string, body: Uint8Array) => {
      const channel = await this.options.network.open(keeper, operation, body);
      lane.channel = channel;
      if (!isOpen()) channel.destroy();
      return channel;
    };
    let failure: { readonly cause: unknown } | undefined;
    try {
      if (kind === "push") await this.#push(decision, lane, open, said);
      else if (kind === "query") said(await this.#query(open));
      else await this.#pull(keeper, isTold, open, said);
    } catch (cause) {
      failure = { cause };
    }
    lane.outbox?.stop();
    lane.channel?.destroy();
    if (!isOpen()) return;
    this.#lanes.delete(name);
    if (failure !== undefined) {
      if (this.refusals.note(kind, keeper, failure.cause)) this.#refused();
      this.options.onFailed(keeper, failure.cause);
    }
    const error = failure === undefined ? undefined : String((failure.cause as Error)?.message ?? failure.cause);
    this.handle({ kind: "ended", keeper, lane: kind, error });
  }

  /** Nobody waits for copies that no keeper takes. */
  #refused(): void {
    if (this.refusals.ofAll("push", this.#keepers) === undefined) return;
    for (const [wait, end] of this.#waits) {
      if (wait.kind !== "copies") continue;
      this.#waits.delete(wait);
      this.handle({ kind: "gave-up", wait });
      end({ isMet: false, keeper: undefined });
    }
  }

  /** Sends what a keeper lacks, also while this disk still syncs. This node's own events go on until there are none for a while. */
  async #push(
    { keeper, has, wasRefused }: OpenLane,
    lane: Lane,
    open: Open,
    said: (theirs: KeeperHas) => void,
  ): Promise<void> {
    const { topic, id, log, clock } = this.options;
    const pushesAll = has !== undefined;
    const offered = pushesAll ? log.seen : log.seen.onlyWriter(this.#writer);
    const incarnations = encodeForRequest(offered);
    const channel = await open(TOPIC_OPERATIONS.give, encodeTopicGive({ topic, starts: incarnations }));
    let own: Position | undefined;
    let mayWaitMs = 0;
    let onAnswer = () => {};
    const answered = new Promise<void>((resolve) => {
      onAnswer = resolve;
    });
    const { end } = lane;
    const outbox = new Outbox({
      channel,
      clock,
      mayWaitMs: () => (this.#core.isAwaited ? 0 : mayWaitMs),
      onSend: () => this.handle({ kind: "sent", keeper }),
    });
    const ended = readSeen(channel, (seen: TopicSeen) => {
      const theirs = decodeHas(seen, log.seen.incarnations);
      // An old backup does not know its writer's later starts. Only the first answer names them all.
      if (own === undefined) adoptIncarnations(log, theirs.seen);
      own = theirs.seen;
      mayWaitMs = seen.mayWaitMs ?? 0;
      // Somebody has begun to read live.
      if (mayWaitMs === 0) void outbox.flush()?.catch(() => {});
      if (log.leaveCopiedIncarnation(own)) this.options.onCopied();
      said(theirs);
      onAnswer();
    }).then(() => {
      if (own === undefined) throw new Error("the keeper did not answer");
    });
    // Whoever waits below gets the error, too.
    ended.catch(() => end.abort());
    await Promise.race([answered, ended]);
    lane.outbox = outbox;
    const position = (has ?? log.seen)
      .rebasedOn(new Incarnations(log.seen.incarnations))
      .withWriter(this.#writer, own!);
    let cancelIdle = clock.after(IDLE_MS, () => end.abort());
    try {
      for await (const batches of log.read(position, { live: !pushesAll, unsynced: true, signal: end.signal })) {
        const offers = pushesAll ? batches : batches.filter((batch) => batch.id === id);
        if (offers.length === 0) continue;
        // The disk may have damaged a signature unnoticed.
        const given = wasRefused ? offers.map((batch) => log.signedAgain(batch)) : offers;
        const isFull = outbox.add(given);
        cancelIdle();
        cancelIdle = clock.after(IDLE_MS, () => end.abort());
        if (isFull !== undefined) await isFull;
      }
    } finally {
      cancelIdle();
    }
    await outbox.flush();
    channel.end();
    await ended;
  }

  /** What a keeper has of all writers. */
  async #query(open: Open): Promise<KeeperHas> {
    const { topic, log } = this.options;
    const request = { topic, after: encodeForRequest(log.seen), live: false, isKeeper: true };
    const channel = await open(TOPIC_OPERATIONS.read, encodeTopicRead(request));
    return readHas(channel, log.seen.incarnations);
  }

  async #pull(keeper: string, isTold: boolean, open: Open, said: (theirs: KeeperHas) => void): Promise<void> {
    const { topic, log, network, receiverOf } = this.options;
    if (!isTold) {
      const seen = log.seen.copy();
      const digest = digestOf(seen);
      const theirs = await network.request(keeper, TOPIC_OPERATIONS.compare, encodeTopicCompare({ topic, digest }));
      // What it has deleted since stays unknown.
      if (digest.equals(theirs)) return said({ seen, held: new Position() });
    }
    const request = { topic, after: encodePosition(log.seen), live: false, isKeeper: true };
    const channel = await open(TOPIC_OPERATIONS.read, encodeTopicRead(request));
    channel.end();
    const receive = receiverOf(keeper);
    let theirs = new Position();
    let refusal: MeshError | undefined;
    await readAnswer(channel, {
      seen: (seen) => {
        const has = decodeHas(seen, new Incarnations());
        theirs = has.seen;
        adoptIncarnations(log, theirs);
        said(has);
        return undefined;
      },
      take: (batches) =>
        receive(batches, async (admitted) => {
          adoptIncarnationsOf(log, theirs, admitted);
          const why = await this.store(admitted);
          refusal ??= why;
        }),
    });
    // What came behind it is stored.
    if (refusal !== undefined) throw refusal;
  }

  /** Stores events of others. `isUrgent`: somebody waits for them. Returns why some were left out. */
  store(batches: readonly Batch[], isUrgent = true): Promise<MeshError | undefined> {
    if (batches.length === 0) return Promise.resolve(undefined);
    return this.options.log.take(batches, isUrgent).then((refusal) => {
      this.options.onStored();
      this.handle({ kind: "changed" });
      return refusal;
    });
  }

  /** Resolves when it is over. With the keeper, if it was for one. */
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
    });
  }

  /** Resolves when the event is on this disk and at so many keepers. */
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
   * The same without promises, because programs append hundreds of thousands of events a second. `done` gets the name of the last event.
   */
  add(events: Uint8Array | PackedEvents, how: Appending, done: Appended): void {
    const { log, keeps, maxOwnBytes } = this.options;
    const hasSpace = keeps || log.bytes <= TRIMMED_SHARE * maxOwnBytes;
    const isRefused = !keeps && this.refusals.ofAll("push", this.#keepers) !== undefined;
    // Events stay in order: what comes while others wait here waits, too.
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

  /** Rejects if no event can be appended now. */
  async #prepare(timeoutMs: number): Promise<void> {
    const { log, keeps } = this.options;
    if (!log.hasWritten) {
      this.#remembering ??= this.#remember();
      await this.#remembering;
    }
    if (keeps) return;
    const refusal = this.refusals.ofAll("push", this.#keepers);
    // The next event asks again.
    if (refusal !== undefined) this.#remembering = undefined;
    if (refusal !== undefined) throw refusal;
    await this.#makeSpace(timeoutMs);
  }

  #store(events: Uint8Array | PackedEvents, { copies, timeoutMs, hooks }: Appending, done: Appended): void {
    const { log, clock } = this.options;
    // Most events. Every further object for each would show.
    if (copies === 0 && hooks === undefined) return void log.add(events, false, done);
    // The keepers are asked together with the event, which goes out before it has a name.
    const group =
      copies === 0 ? undefined : this.#copies.of(copies, timeoutMs, clock.nowMs(), (begun) => this.#await(begun));
    log.add(events, hooks?.staysUntilStored === true, (error, incarnation, n) => {
      if (error === undefined) hooks?.onStored?.({ incarnation, n });
      if (group === undefined) return done(error, incarnation, n);
      group.unnamed--;
      if (error !== undefined) done(error, incarnation, n);
      else {
        const name = { incarnation, n };
        const end = (isMet: boolean) => done(isMet ? undefined : this.#withoutCopies(name, copies), incarnation, n);
        named(group, name, n - countIn(events) + 1, end);
      }
      if (group.unnamed > 0) return;
      if (group.names === undefined) this.#giveUp(group.wait);
      else this.handle({ kind: "named", wait: group.wait });
    });
  }

  #await(group: CopyGroup): void {
    void this.wait(group.wait).then(({ isMet }) => end(group, isMet));
  }

  #giveUp(wait: Wait): void {
    this.#waits.delete(wait);
    this.handle({ kind: "gave-up", wait });
  }

  #changed(): void {
    if (this.options.keeps) this.options.onStored();
    this.handle({ kind: "changed" });
  }

  #withoutCopies(name: EventName, copies: number): MeshError {
    const refusal = this.refusals.ofAll("push", this.#keepers);
    if (refusal !== undefined) {
      const why = `${refusal.detail}; event ${name.n} of ${this.options.name} stays on this disk, and arrives if that changes`;
      return new MeshError(refusal.code, why);
    }
    const why = `event ${name.n} of ${this.options.name} is on this disk and at ${this.#copiesOf(name)} of ${copies} keepers; it still arrives, so do not append it again`;
    return new MeshError("MESH_E_TIMEOUT", why);
  }

  /** A node that has lost its disk, such as a container without a volume, goes on after its last event that a keeper has. */
  async #remember(): Promise<void> {
    const { log, clock, mayFindKeepers } = this.options;
    const untilMs = clock.nowMs() + REMEMBER_MS;
    const not = new Set<string>();
    const isOver = () => clock.nowMs() >= untilMs || log.hasWritten;
    let cancel = () => {};
    const end = new Promise<undefined>((resolve) => {
      cancel = clock.after(REMEMBER_MS, () => resolve(undefined));
    });
    while (!isOver() && (mayFindKeepers() || this.#keepers.some(({ id }) => !not.has(id)))) {
      const { keeper } = await this.wait({ kind: "keeper", having: new Position(), not, untilMs });
      if (keeper === undefined) break;
      not.add(keeper);
      // Without an answer, another one may have it.
      const kept = await Promise.race([this.#ownAt(keeper), end]);
      if (kept === undefined) continue;
      log.goOnAfter(kept);
      break;
    }
    cancel();
  }

  /** What a keeper has of this node. Undefined without an answer. */
  async #ownAt(keeper: string): Promise<Position | undefined> {
    const { topic, network } = this.options;
    const body = encodeTopicGive({ topic, starts: encodePosition(new Position()) });
    let channel: Channel | undefined;
    try {
      channel = await network.open(keeper, TOPIC_OPERATIONS.give, body);
      const { seen } = await readHas(channel, new Incarnations());
      this.refusals.note("push", keeper);
      return seen;
    } catch (error) {
      this.refusals.note("push", keeper, error);
      return undefined;
    } finally {
      channel?.destroy();
    }
  }

  #copiesOf({ incarnation, n }: EventName): number {
    return this.#keepers.filter(
      ({ id }) => this.#core.toldBy(id)?.missing(this.#writer, incarnation, n, n).length === 0,
    ).length;
  }

  /** Throws MESH_E_TOPIC_FULL if no keeper takes the events. */
  async #makeSpace(timeoutMs: number): Promise<void> {
    const { log, name, maxOwnBytes, lastSeen, clock } = this.options;
    if (log.bytes <= TRIMMED_SHARE * maxOwnBytes) return;
    this.handle({ kind: "full" });
    if (log.bytes <= maxOwnBytes) return;
    await this.wait({ kind: "space", untilMs: clock.nowMs() + timeoutMs });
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
      // The next event tries again.
    }
    this.handle({ kind: "trimmed", isEnough: log.bytes <= FULL_SHARE * maxOwnBytes });
  }

  /** The disk has lost events. Other keepers have them, or their writers, who think that this one does. */
  lost(events: Position): void {
    const { topic, log, keeps, network, writerAt } = this.options;
    this.handle({ kind: "lost" });
    if (!keeps) return;
    const body = encodeTopicCompare({ topic, digest: digestOf(log.seen) });
    for (const writer of events.writers) {
      const id = writerAt(writer);
      // Earlier versions refuse the question. They give the events again after their next one.
      if (id !== undefined) network.request(id, TOPIC_OPERATIONS.compare, body).catch(() => {});
    }
  }

  /**
   * Asks all keepers how the starts in a reader's position relate to others of this writer. Without an answer, the reader would get events twice. So a keeper
   * that cannot be reached is asked again, until the mesh holds it for dead, and so are those that this node does not know yet.
   */
  async clarify(position: Position, writer: string, signal: AbortSignal): Promise<void> {
    if (this.options.omit === "clarify-incarnations") return;
    const { topic, network, clock, mayFindKeepers } = this.options;
    const untilMs = clock.nowMs() + CLARIFY_MS;
    const answered = new Set<string>();
    const ask = async ({ id }: Keeper) => {
      const body = encodeTopicGive({ topic, starts: encodePosition(position.onlyWriter(writer)) });
      try {
        const has = { position: await network.request(id, TOPIC_OPERATIONS.starts, body) };
        const known = decodeHas(has, new Incarnations()).seen;
        for (const { incarnation } of known.endsOf(writer))
          position.incarnations.adopt(known.incarnations, writer, incarnation);
      } catch (error) {
        if (SILENCE.includes((error as MeshError).code)) return;
      }
      answered.add(id);
    };
    for (;;) {
      const left = this.#keepers.filter(({ id }) => !answered.has(id));
      if (left.length === 0 && !mayFindKeepers()) return;
      await Promise.all(left.map(ask));
      if (position.isClear(writer) || this.#isStopped || signal.aborted || clock.nowMs() >= untilMs) return;
      await new Promise<void>((resolve) => clock.after(CLARIFY_AGAIN_MS, resolve));
    }
  }

  /** Passes on what others lack, but no longer than this. Resolves with whether a keeper has everything. */
  async close(timeoutMs: number): Promise<boolean> {
    this.handle({ kind: "closing" });
    const { isMet } = await this.wait({ kind: "handed-over", untilMs: this.options.clock.nowMs() + timeoutMs });
    return isMet;
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancelTick();
    for (const name of [...this.#lanes.keys()]) this.#cancel(name);
    for (const end of this.#waits.values()) end({ isMet: false, keeper: undefined });
    this.#waits.clear();
  }
}

/** An unreachable node is no member any more after this time. */
const CLARIFY_MS = 20_000;
const CLARIFY_AGAIN_MS = 500;
/** Codes of a node that did not answer. */
const SILENCE: readonly (string | undefined)[] = [
  "MESH_E_UNREACHABLE",
  "MESH_E_TIMEOUT",
  "MESH_E_PEER_LOST",
  undefined,
];

type Open = (operation: string, body: Uint8Array) => Promise<Channel>;

/** Names as many starts as a request can carry. The keeper answers with all that it knows. */
function encodeForRequest(position: Position): Uint8Array {
  const bytes = encodePosition(position, NAMED_INCARNATIONS);
  return bytes.length <= MAX_REQUEST_BYTES ? bytes : encodePosition(position);
}

/** Equal for logs that have seen the same events. */
export function digestOf(position: Position): Buffer {
  return createHash("sha256").update(encodePosition(position, 1)).digest().subarray(0, 16);
}
