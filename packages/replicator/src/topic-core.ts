/**
 * What a node does for one topic: whom it asks, what it gives, fetches and deletes, and whose wait is over. Events and the time go in, decisions come out.
 * Nodes and the simulator run the same code.
 *
 * Writers, readers and keepers follow the same rules. They differ in what they offer to keepers, and in what they want from them:
 *
 * | the node | offers | wants |
 * |---|---|---|
 * | writes or reads | what it wrote | what its programs read |
 * | keeps the topic | what it wrote | everything |
 * | closes, or has stopped keeping the topic | everything | nothing |
 *
 * Suppose a keeper loses its disk. It starts again, so its boot nonce is another one, and nobody knows any more what it has (1). Each writer opens a lane to
 * it, hears that it has nothing, and gives what it still has itself (2). It also compares itself with the other keepers, and fetches the rest (3).
 *
 * Invariants. They hold after each event:
 *
 * 1. **Words, not memory.** What a keeper has is known only from its own answers, since it appeared and since its last failure.
 * 2. **Debts have a date.** If a keeper may lack something that is on this disk and on offer, a lane to it is open or has a time.
 * 3. **So have differences.** The same holds if a keeper may have something that this one lacks.
 * 4. **Gone is gone.** Nobody is owed what was deleted here, and no reader waits for it.
 * 5. **Failures stay where they are.** One delays only its own lane, and only until that keeper appears again.
 * 6. **Ask, then delete.** A node deletes its events only after a keeper has said, when asked for that, that it has them. Events that every keeper has
 *    deleted because of its own limits go last.
 * 7. **What is certain is answered at once,** also a no. Nobody waits for a keeper that is not there.
 * 8. **While somebody waits,** each keeper was asked after the last event that it was sent.
 * 9. **Without a change, no lane opens.**
 */

import type { EventName, Position } from "@meshwork/log";
import { invariant } from "@meshwork/protocol";
import type { Invariant } from "./invariants.js";

export interface Keeper {
  readonly id: string;
  /** Another one after each start. Undefined in linked meshes, whose directory this node does not have. */
  readonly boot?: string | undefined;
  /** For messages to people. */
  readonly name?: string | undefined;
}

export interface KeeperHas {
  /** What it has or had. It takes none of these again. */
  readonly seen: Position;
  /** What is on its disk now. */
  readonly held: Position;
}

/** A conversation with a keeper. `query`: what does it have? `push`: sends what it lacks. `pull`: compares, and gets what this node lacks. */
export type LaneKind = "query" | "push" | "pull";
const LANES = ["query", "push", "pull"] as const;

/** Events that were written together, up to `n`. */
export interface EventNames extends EventName {
  readonly first: number;
}

export type Wait = { readonly untilMs: number } /** `of`: undefined until the events have their names. */ & (
  | { readonly kind: "copies"; readonly count: number; readonly of: () => EventNames | undefined }
  /** For a keeper that has everything that this node offers. */
  | { readonly kind: "handed-over" }
  /** For a keeper with these events, to read from it. `not`: those that have failed. */
  | { readonly kind: "keeper"; readonly having: Position; readonly not: ReadonlySet<string> }
  /** For what all keepers had when the wait began. */
  | { readonly kind: "everything" }
  /** For space in the log. */
  | { readonly kind: "space" }
);

export type CoreEvent =
  /** All that there are, without this node. */
  | { readonly kind: "keepers"; readonly keepers: readonly Keeper[] }
  /** The log has new events. */
  | { readonly kind: "changed" }
  /** The log has lost events. */
  | { readonly kind: "lost" }
  /** Another keeper tells that it has something else. */
  | { readonly kind: "differs"; readonly keeper: string }
  | { readonly kind: "said"; readonly keeper: string; readonly lane: LaneKind; readonly has: KeeperHas }
  | { readonly kind: "sent"; readonly keeper: string }
  | { readonly kind: "ended"; readonly keeper: string; readonly lane: LaneKind; readonly error?: string | undefined }
  | { readonly kind: "wait"; readonly wait: Wait }
  /** The event of a wait for copies has its name. */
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
  /** With it, the node also gives what others wrote. */
  readonly has: Position | undefined;
  /** The keeper has told that they differ, so there is nothing to compare. */
  readonly isTold: boolean;
  /** It has left out events that it was given. */
  readonly wasRefused: boolean;
}

export type Decision =
  | OpenLane
  | { readonly kind: "cancel"; readonly keeper: string; readonly lane: LaneKind }
  /** On the open lane `push`: what does it have by now? */
  | { readonly kind: "ask"; readonly keeper: string }
  | { readonly kind: "trim"; readonly kept: KeeperHas }
  /** For keepers in the linked mesh. */
  | { readonly kind: "search" }
  /** `keeper`: the one for which it waited, if it waited for one. */
  | { readonly kind: "answer"; readonly wait: Wait; readonly isMet: boolean; readonly keeper: string | undefined };

/** What the core reads of the log. It changes nothing there. */
export interface LogView {
  readonly seen: Position;
  readonly held: Position;
  heldOf(writer: string): Position;
}

export interface TopicCoreOptions {
  /** This node's name in positions. */
  readonly self: string;
  readonly log: LogView;
  readonly keeps: boolean;
  /** The keepers are in a linked mesh, and have to be searched. */
  readonly isRemote: boolean;
  /** From 0 to 1. */
  readonly random: () => number;
  /** For the simulator: an invariant that does not hold. */
  readonly omit?: Invariant | undefined;
}

interface Lane {
  isOpen: boolean;
  /** Counts all lanes that this core has opened. */
  number: number;
  failures: number;
  /** It does not open earlier. */
  notBeforeMs: number;
  lastError: string | undefined;
}

/** What this node knows of one keeper. */
interface View {
  readonly keeper: Keeper;
  /** In its own words. Undefined: unknown. */
  has: KeeperHas | undefined;
  /** Its last words, for people. After a failure, they may no longer be true. */
  told: Position | undefined;
  /** Whether `has` speaks of all writers. Otherwise only of this node. */
  knowsAll: boolean;
  /** Whether the open lane `push` also brings what others wrote. */
  pushesAll: boolean;
  /** Both had the same, or are about to, and nothing has changed since. */
  isEven: boolean;
  /** It has told that they differ. If each answered by comparing, two keepers that never become equal would not come to rest. */
  isTold: boolean;
  /** After the last event that it was sent. */
  isAsked: boolean;
  askedAtMs: number;
  queriedAtMs: number;
  readonly lanes: Readonly<Record<LaneKind, Lane>>;
}

/** What `mesh topics NAME` shows of a keeper. */
export interface KeeperState {
  readonly keeper: string;
  /** Events on offer that it has not confirmed. Undefined if it has not answered yet. */
  readonly lacks: number | undefined;
  readonly error: string | undefined;
  /** When the failed lane opens again. */
  readonly nextAtMs: number | undefined;
}

const NEVER = Number.POSITIVE_INFINITY;
const FIRST_PAUSE_MS = 500;
const MAX_PAUSE_MS = 30_000;
/** Keepers compare what they have so long after a change. */
const COMPARE_MS = 10_000;
/** A keeper confirms so often, also if nobody waits for it. */
const ASK_MS = 10_000;
/** How often a full log looks for keepers that have more by now: while a program waits for space, and otherwise. */
const SPACE_MS = 1_000;
const NO_SPACE_MS = 5_000;
const SEARCH_MS = 1_000;
/** While a linked mesh gets events, its keepers are searched again so often. */
const SEARCH_AGAIN_MS = 60_000;

export class TopicCore {
  readonly #options: TopicCoreOptions;
  readonly #views = new Map<string, View>();
  readonly #waits = new Set<Wait>();
  /** For each wait for everything: the keepers that have not answered on a lane with a higher number. */
  readonly #unasked = new Map<Wait, { readonly above: number; readonly keepers: Set<string> }>();
  #lanes = 0;
  /** Since when the log needs space. */
  #fullAtMs = NEVER;
  /** Until then, only a program that waits for space makes the node look for it. */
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

  /** `nextAtMs`: when to call again with a `tick`, if nothing happens before. */
  handle(event: CoreEvent, nowMs: number): { readonly decisions: readonly Decision[]; readonly nextAtMs: number } {
    this.#nextAtMs = NEVER;
    this.#note(event, nowMs);
    for (const view of this.#views.values()) this.#decide(view, nowMs);
    for (const wait of this.#waits)
      if (mayEnd(event, wait) || nowMs >= wait.untilMs) this.#answer(wait, nowMs);
      else this.#isDue(wait.untilMs, nowMs);
    if (this.#isDue(this.#searchAtMs, nowMs)) this.#search(nowMs);
    const decisions = this.#decisions;
    this.#decisions = [];
    return { decisions, nextAtMs: this.#nextAtMs };
  }

  /** Whether a program waits for a keeper. Events then travel at once. */
  get isAwaited(): boolean {
    return this.#waits.size > 0;
  }

  get states(): readonly KeeperState[] {
    return [...this.#views.values()].map((view) => {
      const failed = LANES.map((kind) => view.lanes[kind]).filter(({ failures }) => failures > 0);
      return {
        keeper: view.keeper.id,
        lacks: view.told?.countLacking(this.#offered),
        error: failed.find(({ lastError }) => lastError !== undefined)?.lastError,
        nextAtMs: failed.length === 0 ? undefined : Math.min(...failed.map(({ notBeforeMs }) => notBeforeMs)),
      };
    });
  }

  /** What this keeper has said last. */
  toldBy(keeper: string): Position | undefined {
    return this.#views.get(keeper)?.told;
  }

  #note(event: CoreEvent, nowMs: number): void {
    if ("keeper" in event) this.#noteOf(event, nowMs);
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
    for (const view of this.#views.values()) compareAt(view, nowMs + COMPARE_MS);
    // Others may keep the topic there by now.
    if (this.#options.isRemote) this.#searchAtMs = Math.min(this.#searchAtMs, this.#searchedAtMs + SEARCH_AGAIN_MS);
  }

  /** What concerns one keeper. It may be gone by now. */
  #noteOf(event: Extract<CoreEvent, { readonly keeper: string }>, nowMs: number): void {
    const view = this.#views.get(event.keeper);
    if (view === undefined) return;
    if (event.kind === "differs") this.#differs(view, nowMs);
    else if (event.kind === "said") this.#said(view, event.lane, event.has);
    else if (event.kind === "sent") view.isAsked = false;
    else this.#ended(view, event.lane, event.error, nowMs);
  }

  #differs(view: View, nowMs: number): void {
    view.isTold = true;
    compareAt(view, nowMs);
    if (this.#options.keeps) return;
    // It has lost events of this node. An open lane is already behind them.
    if (view.lanes.push.isOpen) this.#decisions.push({ kind: "cancel", keeper: view.keeper.id, lane: "push" });
    view.lanes.push.isOpen = false;
    Object.assign(view, { has: undefined, knowsAll: false });
  }

  #replace(keepers: readonly Keeper[], nowMs: number): void {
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

  /** Another process has another disk, perhaps. */
  #restarted(known: View, keeper: Keeper, nowMs: number): void {
    const view = newView(keeper, nowMs);
    // Streams to the process before end by themselves. An open one may already be with the new process, whose first answer came before this news.
    for (const lane of LANES) view.lanes[lane].isOpen = known.lanes[lane].isOpen;
    view.isAsked = false;
    if (this.#omits("trust-only-answers")) Object.assign(view, { has: known.has, knowsAll: known.knowsAll });
    this.#views.set(keeper.id, this.#omits("isolate-failures") ? { ...view, lanes: known.lanes } : view);
  }

  #begin(wait: Wait, nowMs: number): void {
    this.#waits.add(wait);
    if (wait.kind === "space") this.#fullAtMs = Math.min(this.#fullAtMs, nowMs);
    if (wait.kind !== "everything") return;
    this.#unasked.set(wait, { above: this.#lanes, keepers: new Set(this.#views.keys()) });
    for (const view of this.#views.values()) {
      view.isEven = false;
      view.lanes.pull.notBeforeMs = nowMs;
    }
  }

  #end(wait: Wait): void {
    this.#waits.delete(wait);
    this.#unasked.delete(wait);
  }

  #full(nowMs: number): void {
    if (nowMs >= this.#noSpaceUntilMs) this.#fullAtMs = Math.min(this.#fullAtMs, nowMs);
    if (!this.#omits("ask-before-deleting")) return;
    for (const { has } of this.#views.values())
      if (has !== undefined) this.#decisions.push({ kind: "trim", kept: has });
  }

  #trimmed(isEnough: boolean, nowMs: number): void {
    const isAwaited = [...this.#waits].some(({ kind }) => kind === "space");
    // Keepers may have more soon.
    this.#fullAtMs = isAwaited && !isEnough ? nowMs + SPACE_MS : NEVER;
    this.#noSpaceUntilMs = isEnough ? nowMs : nowMs + NO_SPACE_MS;
  }

  #said(view: View, lane: LaneKind, has: KeeperHas): void {
    const { self } = this.#options;
    const known = view.has;
    // On the lane `push`, it speaks of this node's events only.
    const isPart = lane === "push" && known !== undefined;
    view.has = isPart ? withOwn(known, self, has) : has;
    view.told = view.has.seen;
    view.knowsAll ||= lane !== "push";
    if (view.lanes.push.failures > 0 && !this.#owes(view)) view.lanes.push.failures = 0;
    // It was asked after the log had become full.
    if (lane === "query" && this.#fullAtMs <= view.queriedAtMs) this.#trim(view, has);
  }

  #trim({ lanes }: View, kept: KeeperHas): void {
    invariant(lanes.query.isOpen, "a writer deletes only events that a keeper confirms in answer to its query");
    this.#decisions.push({ kind: "trim", kept });
  }

  #ended(view: View, kind: LaneKind, error: string | undefined, nowMs: number): void {
    const lane = view.lanes[kind];
    lane.isOpen = false;
    // Its last answers told only what it has of this node.
    if (kind === "push" && view.pushesAll) view.knowsAll = false;
    // A keeper leaves out what it does not accept. To give it again at once would not help.
    const hasFailed = error !== undefined || (kind === "push" && this.#owes(view));
    if (!hasFailed) {
      lane.failures = 0;
      lane.lastError = undefined;
      if (kind !== "pull") return;
      if (this.#omits("rest-without-change")) compareAt(view, nowMs + SEARCH_MS);
      for (const { above, keepers } of this.#unasked.values()) if (lane.number > above) keepers.delete(view.keeper.id);
      return;
    }
    lane.failures++;
    lane.lastError = error;
    const pauseMs = Math.min(FIRST_PAUSE_MS * 2 ** (lane.failures - 1), MAX_PAUSE_MS);
    lane.notBeforeMs =
      this.#omits("retry-after-failure") && kind === "push"
        ? NEVER
        : nowMs + pauseMs * (0.5 + this.#options.random() / 2);
    if (kind === "pull") view.isEven = this.#omits("pull-after-failure");
    if (error === undefined) return;
    if (kind === "query") view.queriedAtMs = Number.NEGATIVE_INFINITY;
    if (!this.#omits("trust-only-answers")) Object.assign(view, { has: undefined, knowsAll: false });
    if (this.#options.isRemote) this.#searchAtMs = Math.min(this.#searchAtMs, nowMs + SEARCH_MS);
  }

  /** The one place where lanes open. */
  #decide(view: View, nowMs: number): void {
    const { lanes, keeper } = view;
    const offersAll = this.#offersAll;
    if (lanes.push.isOpen && offersAll && !view.pushesAll) {
      this.#decisions.push({ kind: "cancel", keeper: keeper.id, lane: "push" });
      lanes.push.isOpen = false;
    }
    const isFull = this.#fullAtMs > view.queriedAtMs && this.#fullAtMs !== NEVER && this.#isDue(this.#fullAtMs, nowMs);
    if (isFull || (offersAll && !view.knowsAll)) this.#open(view, "query", nowMs);
    if (!lanes.push.isOpen && (!offersAll || view.knowsAll) && this.#owes(view)) this.#open(view, "push", nowMs);
    const wantsAll = this.#options.keeps && !this.#isClosing;
    if (wantsAll && !view.isEven) this.#open(view, "pull", nowMs);
    if (!view.isAsked && lanes.push.isOpen) this.#ask(view, nowMs);
  }

  #open(view: View, kind: LaneKind, nowMs: number): void {
    const lane = view.lanes[kind];
    if (lane.isOpen || !this.#isDue(lane.notBeforeMs, nowMs)) return;
    lane.isOpen = true;
    lane.number = ++this.#lanes;
    const { keeper, isTold } = view;
    if (kind === "query") view.queriedAtMs = nowMs;
    else if (kind === "pull") Object.assign(view, { isEven: true, isTold: false });
    // It answers first with what it has.
    else {
      Object.assign(view, { pushesAll: this.#offersAll, isAsked: true, askedAtMs: nowMs });
    }
    const has = this.#offersAll ? view.has?.seen : undefined;
    const wasRefused = lane.failures > 0 && lane.lastError === undefined;
    this.#decisions.push({ kind, keeper: keeper.id, has, isTold, wasRefused });
  }

  #ask(view: View, nowMs: number): void {
    const isUrgent = (this.isAwaited || view.has === undefined) && !this.#omits("ask-while-awaited");
    if (!isUrgent && nowMs < view.askedAtMs + ASK_MS) return;
    view.isAsked = true;
    view.askedAtMs = nowMs;
    this.#decisions.push({ kind: "ask", keeper: view.keeper.id });
  }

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
    // Nearly all nodes that write have only their own events, and need not look further.
    return hasOthers(log.seen) && hasOthers(log.held);
  }

  /** What keepers should have. */
  get #offered(): Position {
    const { log, self } = this.#options;
    return this.#offersAll ? log.held : log.heldOf(self);
  }

  #owes({ has }: View): boolean {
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

  /** Undefined: it goes on. */
  #metBy(wait: Wait): { readonly keeper?: string } | undefined {
    const views = [...this.#views.values()];
    const first = (found: readonly View[]) => found[0] && { keeper: found[0].keeper.id };
    switch (wait.kind) {
      case "handed-over":
        return first(views.filter((view) => (view.knowsAll || !this.#offersAll) && !this.#owes(view)));
      case "space":
        return this.#fullAtMs === NEVER ? {} : undefined;
      case "everything":
        return [...this.#unasked.get(wait)!.keepers].some((id) => this.#views.has(id)) ? undefined : {};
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
        const complete = views.filter((view) => !wait.not.has(view.keeper.id) && has(view));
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

/** What a keeper had, but of one writer what it says now. */
function withOwn(known: KeeperHas, writer: string, has: KeeperHas): KeeperHas {
  const seen = known.seen.withWriter(writer, has.seen);
  const hasDeleted = known.held !== known.seen || has.held !== has.seen;
  return { seen, held: hasDeleted ? known.held.withWriter(writer, has.held) : seen };
}

/** With many waits, a look at each of them after each event would take most of a writer's time. */
function mayEnd(event: CoreEvent, wait: Wait): boolean {
  if (event.kind === "wait" || event.kind === "named") return event.wait === wait;
  return event.kind !== "sent" && event.kind !== "changed";
}

function newView(keeper: Keeper, nowMs: number): View {
  const lane = (): Lane => ({ isOpen: false, number: 0, failures: 0, notBeforeMs: nowMs, lastError: undefined });
  return {
    keeper,
    has: undefined,
    told: undefined,
    knowsAll: false,
    pushesAll: false,
    isEven: false,
    isTold: false,
    isAsked: true,
    askedAtMs: nowMs,
    queriedAtMs: Number.NEGATIVE_INFINITY,
    lanes: { query: lane(), push: lane(), pull: lane() },
  };
}

/** They compare what they have at this time, or earlier if that was planned. After a failure, the lane keeps its pause. */
function compareAt(view: View, atMs: number): void {
  const lane = view.lanes.pull;
  if (view.isEven) lane.notBeforeMs = atMs;
  else if (lane.failures === 0) lane.notBeforeMs = Math.min(lane.notBeforeMs, atMs);
  view.isEven = false;
}
