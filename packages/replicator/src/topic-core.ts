/**
 * Decides what a node does for one topic: which keepers it queries, what it pushes, pulls and deletes, and which waits
 * are over. It is a state machine without I/O, which turns `CoreEvent`s and the time into decisions. A lane is one
 * query, push or pull with one keeper. Real nodes and the simulator run the same code.
 *
 * Writers, readers and keepers follow the same rules. They differ in what they offer to keepers, and in what they want
 * from keepers:
 *
 * | the node | offers | wants |
 * |---|---|---|
 * | writes or reads | what it wrote | what its programs read |
 * | keeps the topic | what it wrote | everything |
 * | closes, or has stopped keeping the topic | everything | nothing |
 *
 * Suppose a keeper loses its disk. It restarts with a new boot nonce, so the other nodes forget what it had
 * (invariant 1). The keeper compares its log with those of the other keepers, and pulls what they have (3). Each writer
 * opens a push lane to the keeper (2), and waits until these pulls are over (`hold-back.ts`). It then pushes the events
 * that the keeper still lacks.
 *
 * These invariants hold after each event. Their names are the entries of `INVARIANTS` in invariants.ts.
 *
 * 1. `trust-only-answers`: This node knows what a keeper has only from that keeper's own answers. It forgets the
 *    answers when the keeper leaves or restarts, and when a lane to the keeper ends with an error.
 * 2. `retry-after-failure`: If a keeper may lack an event that this node has on its disk and offers, a lane to that
 *    keeper is open or scheduled.
 * 3. `pull-after-failure`: If this node is a keeper and another keeper may have an event that this node lacks, a pull
 *    lane to that keeper is open or scheduled.
 * 4. `remember-deleted`: This node does not try to push events that it has deleted, and no reader waits for them.
 * 5. `isolate-failures`: A failure delays only the lane that failed. The delay ends early if that lane's keeper
 *    restarts or appears again.
 * 6. `ask-before-deleting`: A node deletes its events only after it has queried a keeper for that purpose, and the
 *    keeper has confirmed them. Events that the keeper has already deleted because of its own limits are deleted last.
 * 7. `answer-at-once`: A wait ends as soon as its result is certain, even if the result is a failure. A wait for a
 *    handover or for space fails at once if there is no keeper.
 * 8. `ask-while-awaited`: While a program waits, each keeper has been asked to confirm the last event that was sent to
 *    it.
 * 9. `rest-without-change`: No lane opens unless something has changed.
 */

import type { EventName, Position } from "@meshwork/log";
import { invariant } from "@meshwork/protocol";
import { HoldBack, type Need } from "./hold-back.js";
import type { Invariant } from "./invariants.js";

export interface Keeper {
  readonly id: string;
  /**
   * A value that changes whenever the keeper restarts. This node learns it from the directory. It is undefined for a
   * keeper in a linked mesh, because this node does not have that mesh's directory.
   */
  readonly boot?: string | undefined;
  /** The keeper's name, for use in messages to people. */
  readonly name?: string | undefined;
  /**
   * Whether the keeper pulls from the other keepers before it answers a leaf's read. Keepers of earlier versions do
   * not.
   */
  readonly takesLeaves?: boolean | undefined;
}

export interface KeeperHas {
  /**
   * The events that the keeper has or once had. If the keeper receives one of these events again, it does not store it.
   */
  readonly seen: Position;
  /** The events that are on the keeper's disk now. */
  readonly held: Position;
  /** Whether the keeper is still pulling from other keepers. The keeper reports this only on a push stream. */
  readonly isCatchingUp?: boolean | undefined;
}

/**
 * A lane is one conversation with a keeper. A `query` lane asks what the keeper has. A `push` lane sends the events
 * that the keeper lacks. A `pull` lane compares the two logs and receives the events that this node lacks.
 */
export type LaneKind = "query" | "push" | "pull";
const LANES = ["query", "push", "pull"] as const;

/** A range of events that were written together, numbered from `first` to `n`. */
export interface EventNames extends EventName {
  readonly first: number;
}

/**
 * A condition that a program waits for, until `untilMs` at the latest. A `copies` wait lasts until `count` keepers have
 * the events that the program has appended. The function `of` returns the numbers of those events, or undefined until
 * they are written to this node's log.
 */
export type Wait = { readonly untilMs: number } & (
  | { readonly kind: "copies"; readonly count: number; readonly of: () => EventNames | undefined }
  /** Waits until some keeper has all events that this node has to push. */
  | { readonly kind: "handed-over" }
  /**
   * Waits for a keeper that has the events in `having`, so that this node can read from it. The keepers in `not` are
   * excluded, because they have already been tried.
   */
  | { readonly kind: "keeper"; readonly having: Position; readonly not: ReadonlySet<string> }
  /**
   * Waits until this node has pulled everything that the keepers had when the wait began. To continue an earlier wait,
   * set `above` to the value that `lanesOpened` had when the earlier wait began.
   */
  | { readonly kind: "everything"; readonly above?: number }
  /** Waits for space in the log. */
  | { readonly kind: "space" }
);

export type CoreEvent =
  /** Lists all current keepers, except this node. */
  | { readonly kind: "keepers"; readonly keepers: readonly Keeper[] }
  /** The log has new events. */
  | { readonly kind: "changed" }
  /** This node must pull from all keepers immediately, for example because its log has lost events. */
  | { readonly kind: "lost" }
  /** A keeper has sent a digest that differs from the digest of this node's log. */
  | { readonly kind: "digest-mismatch"; readonly keeper: string }
  /** A keeper has reported which events it has. */
  | { readonly kind: "reported"; readonly keeper: string; readonly lane: LaneKind; readonly has: KeeperHas }
  | { readonly kind: "sent"; readonly keeper: string; readonly endsBacklog?: boolean }
  /** A pull has stored events. */
  | { readonly kind: "pulled"; readonly keeper: string }
  | { readonly kind: "ended"; readonly keeper: string; readonly lane: LaneKind; readonly error?: string | undefined }
  | { readonly kind: "wait"; readonly wait: Wait }
  /**
   * A program waits for keepers to confirm some events. Those events have now been written to this node's log, which
   * has given them their numbers.
   */
  | { readonly kind: "named"; readonly wait: Wait }
  | { readonly kind: "gave-up"; readonly wait: Wait }
  /** The log needs space. */
  | { readonly kind: "full" }
  | { readonly kind: "trimmed"; readonly isEnough: boolean }
  | { readonly kind: "closing" }
  | { readonly kind: "tick" };

export interface OpenLane {
  readonly kind: LaneKind;
  readonly keeper: string;
  /**
   * A push normally sends only this node's own events, and this field is then undefined. If a push must send the events
   * of all writers, this position lists the events that the keeper has or once had.
   */
  readonly has: Position | undefined;
  /**
   * True if the keeper has already sent a digest that differs from this log's digest. A pull then skips the comparison
   * of digests.
   */
  readonly isMismatchKnown: boolean;
  /** True if the keeper did not store some of the events that the previous push sent. */
  readonly wasRefused: boolean;
  /**
   * True if a leaf's previous push has ended with an error. The leaf then sends only one batch, and sends further
   * batches once the keeper has confirmed it.
   */
  readonly needsProbe?: boolean;
}

export type Decision =
  | OpenLane
  | { readonly kind: "cancel"; readonly keeper: string; readonly lane: LaneKind }
  /** Asks the keeper, on the open push stream, to confirm the events that it has stored so far. */
  | { readonly kind: "ask"; readonly keeper: string }
  | { readonly kind: "trim"; readonly kept: KeeperHas }
  /** Searches the linked mesh for keepers. */
  | { readonly kind: "search" }
  /** Ends a wait. `keeper` is the keeper that satisfied the wait, if the wait was for a keeper. */
  | { readonly kind: "answer"; readonly wait: Wait; readonly isMet: boolean; readonly keeper: string | undefined };

/** The properties and methods of the log that `TopicCore` uses. `TopicCore` never changes the log. */
export interface LogView {
  readonly seen: Position;
  readonly held: Position;
  heldOf(writer: string): Position;
}

export interface TopicCoreOptions {
  /** The prefix of this node's id that identifies it as a writer in positions. */
  readonly self: string;
  readonly log: LogView;
  readonly keeps: boolean;
  /** The keepers are in a linked mesh, so this node has to search for them. */
  readonly isRemote: boolean;
  /**
   * True if this node is a leaf, which minimizes its traffic. On a leaf, `TopicCore` is not told about all keepers, but
   * only about those that the leaf has chosen to use (`LeafKeepers`).
   */
  readonly isLeaf?: boolean;
  /** Returns a random number from 0 to 1. */
  readonly random: () => number;
  /**
   * The simulator sets this to make the node violate one invariant of replication, and then checks that a test notices
   * the violation.
   */
  readonly omit?: Invariant | undefined;
}

interface Lane {
  isOpen: boolean;
  /**
   * The sequence number of this query, push or pull. `TopicCore` uses one counter for all three kinds, and numbers them
   * in the order in which they start.
   */
  number: number;
  failures: number;
  /** The earliest time at which this query, push or pull may start again. */
  notBeforeMs: number;
  lastError: string | undefined;
}

/** What this node knows of one keeper. */
interface View {
  readonly keeper: Keeper;
  /** The events that the keeper has, according to its own answers. Undefined if they are unknown. */
  has: KeeperHas | undefined;
  /**
   * The events that the keeper has or once had, according to its last report. This position is kept so that the node
   * can show the keeper's status. It may be outdated after a query, push or pull has failed.
   */
  lastReported: Position | undefined;
  /**
   * Whether this node knows, for every writer, which events the keeper has. If false, the field `has` covers only the
   * events that this node has written.
   */
  knowsAll: boolean;
  /** Whether the open push stream sends the events of all writers, rather than only this node's events. */
  pushesAll: boolean;
  /**
   * True if this node has begun a pull from the keeper, and nothing has happened since then that requires another pull.
   */
  isInSync: boolean;
  /** The sequence number of the last successful pull from the keeper, or 0 if no pull has succeeded. */
  lastPulled: number;
  /** How often pulls from the keeper have stored events. */
  pulledChunks: number;
  /**
   * True if the keeper has sent a digest of its log that differs from the digest of this node's log. A pull normally
   * sends this node's digest, and the keeper pulls in return if the digests differ. If this flag is set, the next pull
   * sends no digest. Two keepers whose logs never become equal would otherwise trigger each other's pulls for ever.
   */
  isMismatchKnown: boolean;
  /** Whether this node has asked the keeper for a confirmation since it last sent the keeper an event. */
  isAsked: boolean;
  askedAtMs: number;
  /**
   * The time at which a leaf next asks this keeper to confirm the leaf's events. The leaf skips the request if it has
   * sent no events since its previous request.
   */
  askAtMs: number;
  queriedAtMs: number;
  readonly lanes: Readonly<Record<LaneKind, Lane>>;
  readonly holdBack: HoldBack;
}

/** What `mesh topics NAME` shows of a keeper. */
export interface KeeperState {
  readonly keeper: string;
  /**
   * The number of events that this node has to push and that the keeper has not confirmed. Undefined if the keeper has
   * not answered yet.
   */
  readonly lacks: number | undefined;
  readonly error: string | undefined;
  /** The time at which the failed query, push or pull is retried. */
  readonly nextAtMs: number | undefined;
}

const NEVER = Number.POSITIVE_INFINITY;
const FIRST_PAUSE_MS = 500;
const MAX_PAUSE_MS = 30_000;
/** A leaf backs off for longer than other nodes, because each failed attempt can waste the upload of a batch. */
const MAX_LEAF_PAUSE_MS = 300_000;
/**
 * A leaf shortens its back-off when a program begins to wait for a confirmation. A failed push is then retried within
 * this time, counted from the leaf's last confirmation request.
 */
const AWAITED_PAUSE_MS = 3_000;
/** After its log has changed, a keeper waits this long before it compares the log with those of the other keepers. */
const COMPARE_MS = 10_000;
/** While no program waits, a push stream asks the keeper to confirm new events at most this often. */
const ASK_MS = 10_000;
/** A leaf adds a confirmation request to the events that it sends, if its last such request is at least this old. */
const LEAF_ASK_MS = 55_000;
/**
 * A leaf normally waits until it sends further events before it asks a keeper to confirm the earlier events. If it
 * sends no further events within this time, it sends the confirmation request alone.
 */
const LONE_ASK_MS = 80_000;
/**
 * If deleting confirmed events frees too little space, the node queries the keepers again, because they may have stored
 * more events by then. It waits `SPACE_MS` before that query if a program is waiting for space, and otherwise at least
 * `NO_SPACE_MS`.
 */
const SPACE_MS = 1_000;
const NO_SPACE_MS = 5_000;
const SEARCH_MS = 1_000;
/** While events are written for a linked mesh, the node searches for that mesh's keepers again at this interval. */
const SEARCH_AGAIN_MS = 60_000;

export class TopicCore {
  readonly #options: TopicCoreOptions;
  readonly #views = new Map<string, View>();
  /** Holds each wait with the time at which it began. */
  readonly #waits = new Map<Wait, number>();
  /**
   * A wait of kind `everything` lasts until this node has pulled from every keeper. For each such wait, this map holds
   * the keepers from which this node still has to pull. A pull counts only if it started after the wait began. Pulls
   * are numbered in the order in which they start, and `above` is the last number that was assigned before the wait.
   */
  readonly #pendingPulls = new Map<Wait, { readonly above: number; readonly keepers: Set<string> }>();
  #lanesOpened = 0;
  /**
   * The id of the first keeper in the list of keepers that `TopicCore` last received. A leaf reads only from this
   * keeper.
   */
  #first: string | undefined;
  /** The time from which the node should try to free space in its log, or `NEVER` if the log has enough space. */
  #fullAtMs = NEVER;
  /** Until this time, the node tries to free space only if a program waits for space. */
  #noSpaceUntilMs = 0;
  #isClosing = false;
  #searchAtMs = NEVER;
  #searches = 0;
  #searchedAtMs = 0;
  #decisions: Decision[] = [];
  #nextAtMs = NEVER;

  constructor(options: TopicCoreOptions) {
    this.#options = options;
    if (options.isRemote) this.#searchAtMs = 0;
  }

  /**
   * Handles one input of the state machine, and returns the resulting decisions. The caller must call this method with
   * a `tick` at the returned time `nextAtMs`, unless another input comes first.
   */
  handle(event: CoreEvent, nowMs: number): { readonly decisions: readonly Decision[]; readonly nextAtMs: number } {
    this.#nextAtMs = NEVER;
    this.#record(event, nowMs);
    for (const view of this.#views.values()) this.#decide(view, nowMs);
    for (const wait of this.#waits.keys())
      if (mayEnd(event, wait) || nowMs >= wait.untilMs) this.#answer(wait, nowMs);
      else this.#isDue(wait.untilMs, nowMs);
    // A writer holds its events back from a keeper that is catching up, but a waiting program can force a push. Decide
    // this only after the loop above has removed the finished waits, so that a finished wait forces no push.
    for (const view of this.#views.values()) if (view.holdBack.isActive) this.#holdBack(view, nowMs);
    if (this.#isDue(this.#searchAtMs, nowMs)) this.#search(nowMs);
    const decisions = this.#decisions;
    this.#decisions = [];
    return { decisions, nextAtMs: this.#nextAtMs };
  }

  /** The number of the query, push or pull that has started last. */
  get lanesOpened(): number {
    return this.#lanesOpened;
  }

  /** Counts how often events have come from the keepers that have finished no pull with a number above `above`. */
  progressOfPulls(above: number): number {
    return [...this.#views.values()].reduce((sum, view) => sum + (view.lastPulled > above ? 0 : view.pulledChunks), 0);
  }

  /** Whether a program waits for a keeper. If so, events are sent without delay. */
  get isAwaited(): boolean {
    return this.#waits.size > 0;
  }

  /**
   * Whether the open push stream must hold its events back, because the keeper is still pulling from other keepers.
   * When the result of this method changes, `TopicCore` replaces the stream with a new one.
   */
  holdsBack(keeper: string): boolean {
    return this.#views.get(keeper)?.holdBack.isHolding === true;
  }

  get states(): readonly KeeperState[] {
    return [...this.#views.values()].map((view) => {
      const failed = LANES.map((kind) => view.lanes[kind]).filter(({ failures }) => failures > 0);
      return {
        keeper: view.keeper.id,
        lacks: view.lastReported?.countLacking(this.#offered),
        error: failed.find(({ lastError }) => lastError !== undefined)?.lastError,
        nextAtMs: failed.length === 0 ? undefined : Math.min(...failed.map(({ notBeforeMs }) => notBeforeMs)),
      };
    });
  }

  /** Returns a position that lists the events that the keeper has or once had, according to its last report. */
  toldBy(keeper: string): Position | undefined {
    return this.#views.get(keeper)?.lastReported;
  }

  #record(event: CoreEvent, nowMs: number): void {
    if ("keeper" in event) this.#recordForKeeper(event, nowMs);
    else if (event.kind === "keepers") this.#replace(event.keepers, nowMs);
    else if (event.kind === "changed") this.#changed(nowMs);
    else if (event.kind === "lost") for (const view of this.#views.values()) compareAt(view, nowMs);
    else if (event.kind === "wait") this.#begin(event.wait, nowMs);
    else if (event.kind === "gave-up") this.#end(event.wait);
    else if (event.kind === "full") this.#full(nowMs);
    else if (event.kind === "trimmed") this.#trimmed(event.isEnough, nowMs);
    else if (event.kind === "closing") this.#isClosing = true;
    else event satisfies { readonly kind: "tick" | "named" };
  }

  #changed(nowMs: number): void {
    for (const view of this.#views.values()) {
      // The next pull must send a digest again, because only that tells the other keeper of the new events.
      view.isMismatchKnown = false;
      compareAt(view, nowMs + COMPARE_MS);
    }
    // If the keepers are in a linked mesh, search for them again, because other nodes of that mesh may keep the topic
    // by now.
    if (this.#options.isRemote) this.#searchAtMs = Math.min(this.#searchAtMs, this.#searchedAtMs + SEARCH_AGAIN_MS);
  }

  /**
   * Applies an input of the state machine that concerns one keeper. The input is ignored if that node is no longer in
   * the list of keepers.
   */
  #recordForKeeper(event: Extract<CoreEvent, { readonly keeper: string }>, nowMs: number): void {
    const view = this.#views.get(event.keeper);
    if (view === undefined) return;
    if (event.kind === "digest-mismatch") this.#digestMismatch(view, nowMs);
    else if (event.kind === "reported") this.#reported(view, event.lane, event.has, nowMs);
    else if (event.kind === "sent") this.#sent(view, event.endsBacklog === true, nowMs);
    else if (event.kind === "pulled") view.pulledChunks++;
    else this.#ended(view, event.lane, event.error, nowMs);
  }

  #sent(view: View, endsBacklog: boolean, nowMs: number): void {
    if (endsBacklog || nowMs >= view.askedAtMs + LEAF_ASK_MS) view.askAtMs = nowMs;
    else if (view.isAsked) view.askAtMs = nowMs + LONE_ASK_MS;
    view.isAsked = false;
  }

  #digestMismatch(view: View, nowMs: number): void {
    view.isMismatchKnown = true;
    compareAt(view, nowMs);
    if (this.#options.keeps) return;
    // A keeper sends the digest of its log to a writer only when the keeper has lost events of that writer. An open
    // push stream would not send those events a second time, so restart the push.
    if (view.lanes.push.isOpen) this.#decisions.push({ kind: "cancel", keeper: view.keeper.id, lane: "push" });
    view.lanes.push.isOpen = false;
    view.holdBack.ended();
    Object.assign(view, { has: undefined, knowsAll: false });
  }

  #replace(keepers: readonly Keeper[], nowMs: number): void {
    this.#first = keepers[0]?.id;
    const ids = new Set(keepers.map(({ id }) => id));
    for (const [id, { lanes }] of this.#views) {
      if (ids.has(id)) continue;
      for (const lane of LANES) if (lanes[lane].isOpen) this.#decisions.push({ kind: "cancel", keeper: id, lane });
      this.#views.delete(id);
    }
    for (const keeper of keepers) {
      const known = this.#views.get(keeper.id);
      if (known === undefined) this.#views.set(keeper.id, newView(keeper, nowMs));
      else if (known.keeper.boot !== keeper.boot) this.#restarted(known, keeper, nowMs);
    }
    if (keepers.length > 0) this.#searches = 0;
  }

  /** Forgets what a restarted keeper had, because its new process may have a different disk. */
  #restarted(known: View, keeper: Keeper, nowMs: number): void {
    const view = newView(keeper, nowMs);
    // Do not cancel the open streams. A stream to the keeper's old process ends by itself. A stream may also lead to
    // the new process already, because that process can answer before this node learns of the restart.
    for (const lane of LANES) view.lanes[lane].isOpen = known.lanes[lane].isOpen;
    view.isAsked = false;
    // Cancel a push stream that is holding events back while the keeper catches up. Such a stream never starts sending,
    // so a new stream must replace it.
    if (known.holdBack.isHolding) this.#cancelPush(view);
    if (this.#omits("trust-only-answers")) Object.assign(view, { has: known.has, knowsAll: known.knowsAll });
    this.#views.set(keeper.id, this.#omits("isolate-failures") ? { ...view, lanes: known.lanes } : view);
  }

  #begin(wait: Wait, nowMs: number): void {
    this.#waits.set(wait, nowMs);
    if (wait.kind === "space") this.#fullAtMs = Math.min(this.#fullAtMs, nowMs);
    if (this.#options.isLeaf && (wait.kind === "copies" || wait.kind === "handed-over"))
      for (const { lanes, askedAtMs } of this.#views.values())
        lanes.push.notBeforeMs = Math.min(lanes.push.notBeforeMs, askedAtMs + AWAITED_PAUSE_MS);
    if (wait.kind !== "everything") return;
    const { above = this.#lanesOpened } = wait;
    const pending = [...this.#views.values()].filter(({ lastPulled }) => lastPulled <= above);
    this.#pendingPulls.set(wait, { above, keepers: new Set(pending.map(({ keeper }) => keeper.id)) });
    for (const view of pending) {
      const { pull } = view.lanes;
      if (pull.isOpen && pull.number > above) continue;
      view.isInSync = false;
      pull.notBeforeMs = nowMs;
    }
  }

  #end(wait: Wait): void {
    this.#waits.delete(wait);
    this.#pendingPulls.delete(wait);
  }

  #full(nowMs: number): void {
    if (nowMs >= this.#noSpaceUntilMs) this.#fullAtMs = Math.min(this.#fullAtMs, nowMs);
    if (!this.#omits("ask-before-deleting")) return;
    for (const { has } of this.#views.values())
      if (has !== undefined) this.#decisions.push({ kind: "trim", kept: has });
  }

  #trimmed(isEnough: boolean, nowMs: number): void {
    const isAwaited = [...this.#waits.keys()].some(({ kind }) => kind === "space");
    // If a program still waits for space, try again shortly. By then, the keepers may have stored more events, which
    // this node can then delete.
    this.#fullAtMs = isAwaited && !isEnough ? nowMs + SPACE_MS : NEVER;
    this.#noSpaceUntilMs = isEnough ? nowMs : nowMs + NO_SPACE_MS;
  }

  #reported(view: View, lane: LaneKind, has: KeeperHas, nowMs: number): void {
    const { self, keeps } = this.#options;
    // To save traffic, a writer holds its events back from a keeper that is still pulling from other keepers. A writer
    // that is a keeper itself does not hold back, because the other keeper would pull the same events from it anyway.
    if (lane === "push" && !keeps && !view.pushesAll && !this.#omits("hold-back-confirmed")) {
      const { isCatchingUp = false, seen } = has;
      const before = isCatchingUp ? view.lastReported?.onlyWriter(self) : undefined;
      view.holdBack.answered(isCatchingUp, before !== undefined && !seen.contains(before), nowMs);
    }
    const known = view.has;
    // On the stream through which this node pushes, the keeper reports only which of this node's events it has. Keep
    // its earlier report for all other writers.
    const isPartial = lane === "push" && known !== undefined;
    view.has = isPartial ? withWriterReplaced(known, self, has) : has;
    view.lastReported = view.has.seen;
    view.knowsAll ||= lane !== "push";
    if (view.lanes.push.failures > 0 && !this.#mayLackEvents(view)) view.lanes.push.failures = 0;
    // Free space in this node's log by deleting the events that the keeper says it has. Do so only if the keeper is
    // answering a query that was sent after the log became full. An older answer could list events that the keeper has
    // lost since.
    if (lane === "query" && this.#fullAtMs <= view.queriedAtMs) this.#trim(view, has);
  }

  #trim({ lanes }: View, kept: KeeperHas): void {
    invariant(lanes.query.isOpen, "a writer deletes only events that a keeper confirms in answer to its query");
    this.#decisions.push({ kind: "trim", kept });
  }

  #ended(view: View, kind: LaneKind, error: string | undefined, nowMs: number): void {
    const lane = view.lanes[kind];
    lane.isOpen = false;
    if (kind === "push") view.holdBack.ended();
    // A push with `pushesAll` sends the events of all writers, but the keeper confirms only this node's own events on a
    // push stream. A new query has to find out which events of other writers the keeper has stored.
    if (kind === "push" && view.pushesAll) view.knowsAll = false;
    // A push also counts as failed if it ends without an error but the keeper still lacks events. The keeper has then
    // rejected these events, so the next push should back off.
    const hasFailed = error !== undefined || (kind === "push" && this.#mayLackEvents(view));
    if (!hasFailed) {
      lane.failures = 0;
      lane.lastError = undefined;
      if (kind !== "pull") return;
      view.lastPulled = lane.number;
      if (this.#omits("rest-without-change")) compareAt(view, nowMs + SEARCH_MS);
      for (const { above, keepers } of this.#pendingPulls.values())
        if (lane.number > above) keepers.delete(view.keeper.id);
      return;
    }
    lane.failures++;
    lane.lastError = error;
    const pauseMs = Math.min(
      FIRST_PAUSE_MS * 2 ** (lane.failures - 1),
      this.#options.isLeaf && this.#needs.length === 0 ? MAX_LEAF_PAUSE_MS : MAX_PAUSE_MS,
    );
    lane.notBeforeMs =
      this.#omits("retry-after-failure") && kind === "push"
        ? NEVER
        : nowMs + pauseMs * (0.5 + this.#options.random() / 2);
    if (kind === "pull") view.isInSync = this.#omits("pull-after-failure");
    if (error === undefined) return;
    if (kind === "query") view.queriedAtMs = Number.NEGATIVE_INFINITY;
    if (!this.#omits("trust-only-answers")) Object.assign(view, { has: undefined, knowsAll: false });
    if (this.#options.isRemote) this.#searchAtMs = Math.min(this.#searchAtMs, nowMs + SEARCH_MS);
  }

  /** Decides whether to start a query, a push or a pull with this keeper. They are started nowhere else. */
  #decide(view: View, nowMs: number): void {
    const { lanes } = view;
    const offersAll = this.#offersAll;
    if (lanes.push.isOpen && offersAll && !view.pushesAll) {
      this.#cancelPush(view);
      view.holdBack.ended();
    }
    const isFull = this.#fullAtMs > view.queriedAtMs && this.#fullAtMs !== NEVER && this.#isDue(this.#fullAtMs, nowMs);
    if (isFull || (offersAll && !view.knowsAll)) this.#open(view, "query", nowMs);
    if (!lanes.push.isOpen && (!offersAll || view.knowsAll) && this.#mayLackEvents(view))
      this.#open(view, "push", nowMs);
    const wantsAll = this.#options.keeps && !this.#isClosing;
    if (wantsAll && !view.isInSync) this.#open(view, "pull", nowMs);
    if (!view.isAsked && lanes.push.isOpen) this.#ask(view, nowMs);
  }

  #cancelPush({ keeper, lanes }: View): void {
    if (lanes.push.isOpen) this.#decisions.push({ kind: "cancel", keeper: keeper.id, lane: "push" });
    lanes.push.isOpen = false;
  }

  #holdBack(view: View, nowMs: number): void {
    const { holdBack } = view;
    const wasHolding = holdBack.isHolding;
    const needs = this.#omits("release-when-needed") ? [] : this.#needs;
    const others = [...this.#views.values()]
      .filter((other) => other !== view)
      .map((other) => ({
        confirmed: other.lastReported?.onlyWriter(this.#options.self),
        isAnswering: other.has !== undefined,
        isComplete: !other.holdBack.isIncomplete,
      }));
    const untilMs = this.#options.isLeaf
      ? holdBack.decideForLeaf(needs, this.#isClosing, nowMs)
      : holdBack.decide(view.lastReported!, others, needs, nowMs);
    this.#isDue(untilMs, nowMs);
    if (!wasHolding || holdBack.isHolding) return;
    // While this node held its events back, the keeper pulled events from other keepers. Restart the push, so that it
    // sends only the events that the keeper still lacks.
    this.#cancelPush(view);
    this.#decide(view, nowMs);
  }

  /** The pending waits that can end only after a keeper has received this node's events. */
  get #needs(): Need[] {
    return [...this.#waits].flatMap(([wait, sinceMs]) => {
      if (wait.kind === "keeper" || wait.kind === "everything") return [];
      return { sinceMs, untilMs: wait.untilMs, keepers: wait.kind === "copies" ? wait.count : 1 };
    });
  }

  #open(view: View, kind: LaneKind, nowMs: number): void {
    const lane = view.lanes[kind];
    if (lane.isOpen || !this.#isDue(lane.notBeforeMs, nowMs)) return;
    lane.isOpen = true;
    lane.number = ++this.#lanesOpened;
    const { keeper, isMismatchKnown } = view;
    if (kind === "query") view.queriedAtMs = nowMs;
    else if (kind === "pull") Object.assign(view, { isInSync: true, isMismatchKnown: false });
    // A new push needs no confirmation request yet, because the keeper begins each push stream by reporting which
    // events it has.
    else {
      Object.assign(view, { pushesAll: this.#offersAll, isAsked: true, askedAtMs: nowMs });
    }
    const has = this.#offersAll ? view.has?.seen : undefined;
    const wasRefused = lane.failures > 0 && lane.lastError === undefined;
    const needsProbe = this.#options.isLeaf && kind === "push" && lane.failures > 0 && !wasRefused;
    this.#decisions.push({
      kind,
      keeper: keeper.id,
      has,
      isMismatchKnown,
      wasRefused,
      ...(needsProbe && { needsProbe }),
    });
  }

  #ask(view: View, nowMs: number): void {
    const isUrgent = (this.isAwaited || view.has === undefined) && !this.#omits("ask-while-awaited");
    const isDue = this.#options.isLeaf ? this.#isDue(view.askAtMs, nowMs) : nowMs >= view.askedAtMs + ASK_MS;
    if (!isUrgent && !isDue) return;
    view.isAsked = true;
    view.askedAtMs = nowMs;
    this.#decisions.push({ kind: "ask", keeper: view.keeper.id });
  }

  /** Whether `atMs` has come. If not, this schedules the next tick for `atMs` at the latest. */
  #isDue(atMs: number, nowMs: number): boolean {
    if (nowMs < atMs) this.#nextAtMs = Math.min(this.#nextAtMs, atMs);
    return nowMs >= atMs;
  }

  #search(nowMs: number): void {
    this.#decisions.push({ kind: "search" });
    this.#searchedAtMs = nowMs;
    const pauseMs = Math.min(SEARCH_MS * 2 ** this.#searches++, MAX_PAUSE_MS);
    this.#searchAtMs = this.#views.size > 0 ? NEVER : nowMs + pauseMs;
    this.#isDue(this.#searchAtMs, nowMs);
  }

  get #offersAll(): boolean {
    const { keeps, log, self } = this.#options;
    if (keeps && !this.#isClosing) return false;
    const hasOthers = (events: Position) => events.writerCount > (events.endsOf(self).length > 0 ? 1 : 0);
    // `log.held`, the events that the log has now, has to be computed. So first check `log.seen`, which also includes
    // deleted events. Nearly all writers have never had events of other writers, and thus skip the computation.
    return hasOthers(log.seen) && hasOthers(log.held);
  }

  /** The events that this node has to push to every keeper that lacks them. */
  get #offered(): Position {
    const { log, self } = this.#options;
    return this.#offersAll ? log.held : log.heldOf(self);
  }

  #mayLackEvents({ has }: View): boolean {
    const offered = this.#offered;
    return offered.writerCount > 0 && !(has?.seen.contains(offered) ?? false);
  }

  #answer(wait: Wait, nowMs: number): void {
    const met = this.#metBy(wait);
    const isHopeless =
      (wait.kind === "handed-over" || wait.kind === "space") &&
      this.#views.size === 0 &&
      !this.#omits("answer-at-once");
    if (met === undefined && !isHopeless && !this.#isDue(wait.untilMs, nowMs)) return;
    this.#end(wait);
    this.#decisions.push({ kind: "answer", wait, isMet: met !== undefined, keeper: met?.keeper });
  }

  /** Returns undefined if the condition of the wait is not met yet. */
  #metBy(wait: Wait): { readonly keeper?: string } | undefined {
    const views = [...this.#views.values()];
    const first = (found: readonly View[]) => found[0] && { keeper: found[0].keeper.id };
    switch (wait.kind) {
      case "handed-over":
        return first(views.filter((view) => (view.knowsAll || !this.#offersAll) && !this.#mayLackEvents(view)));
      case "space":
        return this.#fullAtMs === NEVER ? {} : undefined;
      case "everything":
        return [...this.#pendingPulls.get(wait)!.keepers].some((id) => this.#views.has(id)) ? undefined : {};
      case "copies": {
        const of = wait.of();
        if (of === undefined) return undefined;
        const { incarnation, first: from, n } = of;
        const having = views.filter(
          ({ has }) => has?.seen.missing(this.#options.self, incarnation, from, n).length === 0,
        );
        return having.length >= wait.count ? first(having) : undefined;
      }
      case "keeper": {
        const has = (view: View) => wait.having.writerCount === 0 || view.has?.seen.contains(wait.having) === true;
        const usable = this.#options.isLeaf ? views.filter(({ keeper }) => keeper.id === this.#first) : views;
        const complete = usable.filter((view) => !wait.not.has(view.keeper.id) && has(view));
        const choice = complete[Math.floor(this.#options.random() * complete.length)];
        return choice && { keeper: choice.keeper.id };
      }
      default:
        return wait satisfies never;
    }
  }

  #omits(invariant: Invariant): boolean {
    return this.#options.omit === invariant;
  }
}

/** Returns `known`, with the events of one writer replaced by what the keeper now reports in `has`. */
function withWriterReplaced(known: KeeperHas, writer: string, has: KeeperHas): KeeperHas {
  const seen = known.seen.withWriter(writer, has.seen);
  const hasDeleted = known.held !== known.seen || has.held !== has.seen;
  return { seen, held: hasDeleted ? known.held.withWriter(writer, has.held) : seen };
}

/**
 * Whether this input of the state machine can end a program's wait for keepers. Without this filter, a writer with many
 * waits would spend most of its time checking every wait after every input.
 */
function mayEnd(event: CoreEvent, wait: Wait): boolean {
  if (event.kind === "wait" || event.kind === "named") return event.wait === wait;
  return event.kind !== "sent" && event.kind !== "pulled" && event.kind !== "changed";
}

function newView(keeper: Keeper, nowMs: number): View {
  const lane = (): Lane => ({ isOpen: false, number: 0, failures: 0, notBeforeMs: nowMs, lastError: undefined });
  return {
    keeper,
    has: undefined,
    lastReported: undefined,
    knowsAll: false,
    pushesAll: false,
    isInSync: false,
    lastPulled: 0,
    pulledChunks: 0,
    isMismatchKnown: false,
    isAsked: true,
    askedAtMs: nowMs,
    askAtMs: nowMs,
    queriedAtMs: Number.NEGATIVE_INFINITY,
    lanes: { query: lane(), push: lane(), pull: lane() },
    holdBack: new HoldBack(),
  };
}

/**
 * Schedules a pull for `atMs`, which compares this node's log with the keeper's log. If a pull is already scheduled for
 * an earlier time, that time stays. If the last pull has failed, the time of its retry stays too.
 */
function compareAt(view: View, atMs: number): void {
  const lane = view.lanes.pull;
  if (view.isInSync) lane.notBeforeMs = atMs;
  else if (lane.failures === 0) lane.notBeforeMs = Math.min(lane.notBeforeMs, atMs);
  view.isInSync = false;
}
