/**
 * Stores the state in which other nodes (here called observers) see each member. The console learns these states from
 * the observers' trace spans and directories, and shows them beside the state that it sees itself. They never change
 * the console's own view of a member, or its counts of nodes.
 *
 * `LiveState` owns this store, which has one entry per member and observer. An entry is removed when the observer
 * changes its view or falls silent, or when the console no longer lists the member. An entry that agrees with the
 * console is removed after a minute. If a member has more than `MAX_OBSERVERS` entries, an agreeing entry is evicted,
 * or the oldest entry if none agrees. Once the store covers `MAX_MEMBERS` members, it ignores reports about further
 * members.
 */
import type { NodeState } from "../schemas/api-types.js";
import { isDeparted } from "../schemas/node-states.js";

const AGREEING_KEPT_MS = 60_000;
const MAX_OBSERVERS = 16;
const MAX_MEMBERS = 2_048;

export interface Observation {
  readonly observerId: string;
  readonly state: string;
  /** When the reporting node (`observerId`) began to see the member in this state, by the console's clock. */
  readonly sinceMs: number;
  readonly reportedMs: number;
}

/** What the console knows about the members, and about the nodes that report on these members. */
export interface NodeLookup {
  /** Returns undefined if the member is no longer listed. */
  stateOf(memberId: string): NodeState | undefined;
  /**
   * Returns false if the reporting node has stopped or fallen silent. Its reports about other members are then
   * discarded.
   */
  isHeard(observerId: string, nowMs: number): boolean;
}

export class Observations {
  readonly #nodes: NodeLookup;
  /**
   * The states that nodes have reported for other members, in order of arrival. The outer key is the member's id, and
   * the inner key is the id of the reporting node.
   */
  readonly #byMember = new Map<string, Map<string, Observation>>();

  constructor(known: NodeLookup) {
    this.#nodes = known;
  }

  get size(): number {
    let size = 0;
    for (const views of this.#byMember.values()) size += views.size;
    return size;
  }

  /** Returns the states that other nodes have reported for this member, in order of arrival. */
  of(memberId: string): readonly Observation[] {
    return [...(this.#byMember.get(memberId)?.values() ?? [])];
  }

  /**
   * Maps each node that disagrees with the console about a member's state to the time of its latest disagreeing report.
   */
  dissenters(): ReadonlyMap<string, number> {
    const dissenters = new Map<string, number>();
    for (const [memberId, views] of this.#byMember)
      for (const { observerId, state, reportedMs } of views.values())
        if (!this.#agreesWithConsole(memberId, state))
          dissenters.set(observerId, Math.max(reportedMs, dissenters.get(observerId) ?? reportedMs));
    return dissenters;
  }

  /**
   * Stores the state in which another node sees a member. Returns whether it differs from the state that this reporter
   * gave before. If it is the same, `sinceMs` keeps the earlier time at which the state began.
   */
  store(memberId: string, told: Observation): boolean {
    let views = this.#byMember.get(memberId);
    if (views === undefined) {
      if (this.#byMember.size >= MAX_MEMBERS) return false;
      views = new Map();
      this.#byMember.set(memberId, views);
    }
    const before = views.get(told.observerId);
    const same = before?.state === told.state;
    views.delete(told.observerId);
    views.set(told.observerId, same ? { ...told, sinceMs: Math.min(before.sinceMs, told.sinceMs) } : told);
    if (views.size > MAX_OBSERVERS) {
      const [oldest] = views.values();
      const usual = [...views.values()].find(({ state }) => this.#agreesWithConsole(memberId, state));
      this.#drop(memberId, (usual ?? oldest)!.observerId);
    }
    return !same;
  }

  /** Forgets what other nodes have reported about a member. Called when that member has restarted or left. */
  forgetMember(memberId: string): void {
    this.#byMember.delete(memberId);
  }

  /**
   * Forgets the states that the node `observerId` has reported for other members. Only reports for which `fits` returns
   * true are removed. Returns the ids of the affected members.
   */
  withdraw(observerId: string, fits: (memberId: string, state: string) => boolean = () => true): readonly string[] {
    const changed: string[] = [];
    for (const [memberId, views] of this.#byMember) {
      const view = views.get(observerId);
      if (view === undefined || !fits(memberId, view.state)) continue;
      this.#drop(memberId, observerId);
      changed.push(memberId);
    }
    return changed;
  }

  /**
   * Removes outdated reports of how one node sees another member. Returns the ids of the members that these reports
   * were about.
   */
  sweep(nowMs: number): readonly string[] {
    const changed: string[] = [];
    for (const [memberId, views] of this.#byMember) {
      const before = views.size;
      const isListed = this.#nodes.stateOf(memberId) !== undefined;
      for (const { observerId, state, reportedMs } of views.values()) {
        const isOver = nowMs - reportedMs > AGREEING_KEPT_MS && this.#agreesWithConsole(memberId, state);
        if (!isListed || isOver || !this.#nodes.isHeard(observerId, nowMs)) this.#drop(memberId, observerId);
      }
      if (views.size < before) changed.push(memberId);
    }
    return changed;
  }

  /**
   * Whether `state`, which another node has reported for a member, matches the state that the console sees. Matching
   * reports are dropped after a minute. A report of `suspected` never counts as matching. It must be kept, because the
   * other node may go on suspecting the member after the console has stopped doing so.
   */
  #agreesWithConsole(memberId: string, state: string): boolean {
    const own = this.#nodes.stateOf(memberId);
    if (own === undefined || own === "suspected") return false;
    return state === own || (isDeparted(state) && isDeparted(own));
  }

  #drop(memberId: string, observerId: string): void {
    const views = this.#byMember.get(memberId);
    views?.delete(observerId);
    if (views?.size === 0) this.#byMember.delete(memberId);
  }
}
