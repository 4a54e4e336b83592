/**
 * What this node knows of one keeper, and the state of its three lanes to that keeper. `TopicCore` owns one view for
 * each current keeper, and replaces the view when the keeper restarts.
 */
import type { Position } from "@meshwork/log";
import type { Keeper, KeeperHas, KeeperState, LaneKind, OpenLane } from "./core-types.js";
import { HoldBack } from "./hold-back.js";

export const LANES = ["query", "push", "pull"] as const;
/** A leaf adds a confirmation request to the events that it sends, if its last such request is at least this old. */
const LEAF_ASK_MS = 55_000;
/**
 * A leaf normally waits until it sends further events before it asks a keeper to confirm the earlier events. If it
 * sends no further events within this time, it sends the confirmation request alone.
 */
const LONE_ASK_MS = 80_000;

interface LaneState {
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

export class KeeperView {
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
  knowsAll = false;
  /** Whether the open push stream sends the events of all writers, rather than only this node's events. */
  pushesAll = false;
  /**
   * True if this node has begun a pull from the keeper, and nothing has happened since then that requires another pull.
   */
  isInSync = false;
  /** The sequence number of the last successful pull from the keeper, or 0 if no pull has succeeded. */
  lastPulled = 0;
  /** How often pulls from the keeper have stored events. */
  pulledChunks = 0;
  /**
   * True if the keeper has sent a digest of its log that differs from the digest of this node's log. A pull normally
   * sends this node's digest, and the keeper pulls in return if the digests differ. If this flag is set, the next pull
   * sends no digest. Two keepers whose logs never become equal would otherwise trigger each other's pulls for ever.
   */
  isMismatchKnown = false;
  /** Whether this node has asked the keeper for a confirmation since it last sent the keeper an event. */
  isAsked = true;
  askedAtMs: number;
  /**
   * The time at which a leaf next asks this keeper to confirm the leaf's events. The leaf skips the request if it has
   * sent no events since its previous request.
   */
  askAtMs: number;
  queriedAtMs = Number.NEGATIVE_INFINITY;
  lanes: Readonly<Record<LaneKind, LaneState>>;
  readonly holdBack = new HoldBack();

  constructor(keeper: Keeper, nowMs: number) {
    const lane = (): LaneState => ({ isOpen: false, number: 0, failures: 0, notBeforeMs: nowMs, lastError: undefined });
    this.keeper = keeper;
    this.askedAtMs = nowMs;
    this.askAtMs = nowMs;
    this.lanes = { query: lane(), push: lane(), pull: lane() };
  }

  /** `offered` holds the events that this node has to push. */
  stateFor(offered: Position): KeeperState {
    const failed = LANES.map((kind) => this.lanes[kind]).filter(({ failures }) => failures > 0);
    return {
      keeper: this.keeper.id,
      lacks: this.lastReported?.countLacking(offered),
      error: failed.find(({ lastError }) => lastError !== undefined)?.lastError,
      nextAtMs: failed.length === 0 ? undefined : Math.min(...failed.map(({ notBeforeMs }) => notBeforeMs)),
    };
  }

  /** Whether the keeper may lack some of these events. */
  mayLack(events: Position): boolean {
    return events.writerCount > 0 && !(this.has?.seen.contains(events) ?? false);
  }

  /** Marks a lane as open, and returns the decision that starts it. With `offersAll`, a push sends all writers' events. */
  open(kind: LaneKind, number: number, offersAll: boolean, isLeaf: boolean, nowMs: number): OpenLane {
    const lane = this.lanes[kind];
    lane.isOpen = true;
    lane.number = number;
    const { keeper, isMismatchKnown } = this;
    if (kind === "query") this.queriedAtMs = nowMs;
    else if (kind === "pull") Object.assign(this, { isInSync: true, isMismatchKnown: false });
    // A new push needs no confirmation request yet, because the keeper begins each push stream by reporting which
    // events it has.
    else Object.assign(this, { pushesAll: offersAll, isAsked: true, askedAtMs: nowMs });
    const has = offersAll ? this.has?.seen : undefined;
    const wasRefused = lane.failures > 0 && lane.lastError === undefined;
    const needsProbe = isLeaf && kind === "push" && lane.failures > 0 && !wasRefused;
    const decision = { kind, keeper: keeper.id, has, isMismatchKnown, wasRefused };
    return needsProbe ? { ...decision, needsProbe } : decision;
  }

  /** Records the keeper's answer. `self` identifies this node as a writer. */
  reported(lane: LaneKind, has: KeeperHas, self: string): void {
    const known = this.has;
    // On the stream through which this node pushes, the keeper reports only which of this node's events it has. Keep
    // its earlier report for all other writers.
    const isPartial = lane === "push" && known !== undefined;
    this.has = isPartial ? withWriterReplaced(known, self, has) : has;
    this.lastReported = this.has.seen;
    this.knowsAll ||= lane !== "push";
  }

  /** Ends the back-off of all lanes, and schedules a pull. */
  retryNow(nowMs: number): void {
    for (const kind of LANES)
      Object.assign(this.lanes[kind], { failures: 0, notBeforeMs: nowMs, lastError: undefined });
    this.isInSync = false;
  }

  /** Forgets which events the keeper has. */
  forget(): void {
    this.has = undefined;
    this.knowsAll = false;
  }

  /** Records that a push has sent events, which the keeper has not been asked to confirm yet. */
  sent(endsBacklog: boolean, nowMs: number): void {
    if (endsBacklog || nowMs >= this.askedAtMs + LEAF_ASK_MS) this.askAtMs = nowMs;
    else if (this.isAsked) this.askAtMs = nowMs + LONE_ASK_MS;
    this.isAsked = false;
  }

  /**
   * Schedules a pull for `atMs`, which compares this node's log with the keeper's log. If a pull is already scheduled for
   * an earlier time, that time stays. If the last pull has failed, the time of its retry stays too.
   */
  compareAt(atMs: number): void {
    const lane = this.lanes.pull;
    if (this.isInSync) lane.notBeforeMs = atMs;
    else if (lane.failures === 0) lane.notBeforeMs = Math.min(lane.notBeforeMs, atMs);
    this.isInSync = false;
  }
}

/** Returns `known`, with the events of one writer replaced by what the keeper now reports in `has`. */
function withWriterReplaced(known: KeeperHas, writer: string, has: KeeperHas): KeeperHas {
  const seen = known.seen.withWriter(writer, has.seen);
  const hasDeleted = known.held !== known.seen || has.held !== has.seen;
  return { seen, held: hasDeleted ? known.held.withWriter(writer, has.held) : seen };
}
