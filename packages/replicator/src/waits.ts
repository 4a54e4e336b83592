/**
 * The conditions that programs wait for. `TopicCore` owns one instance, and removes a wait when its condition is met,
 * when its time is over, or when the program gives up.
 */
import { LazyMap } from "@meshwork/base";
import { countOf } from "@meshwork/log";
import type { CoreEvent, TopicCoreOptions, Wait } from "./core-types.js";
import type { Need } from "./hold-back.js";
import type { KeeperView } from "./keeper-view.js";

/**
 * A leaf shortens its back-off when a program begins to wait for a confirmation. A failed push is then retried within
 * this time, counted from the leaf's last confirmation request.
 */
const AWAITED_PAUSE_MS = 3_000;

/** What the conditions depend on. */
interface WaitedFor {
  readonly views: ReadonlyMap<string, KeeperView>;
  /** Returns the id of the keeper from which a leaf reads. */
  first(): string | undefined;
  hasSpace(): boolean;
  /** Whether the keeper is known to have all events that this node has to push. */
  hasAll(view: KeeperView): boolean;
}

/** What a wait with `idleMs` knows of the keepers' progress. */
interface Progress {
  untilMs: number;
  /** For each keeper, the fewest events that it has lacked up to the wait's last event, and since when. */
  readonly keepers: Map<string, { readonly lacking: number; readonly atMs: number }>;
}

export class Waits {
  /** Holds each wait with the time at which it began. */
  readonly all = new LazyMap<Wait, number>();
  /**
   * A wait of kind `everything` lasts until this node has pulled from every keeper. For each such wait, this map holds
   * the keepers from which this node still has to pull. A pull counts only if it started after the wait began. Pulls
   * are numbered in the order in which they start, and `above` is the last number that was assigned before the wait.
   */
  readonly #pendingPulls = new LazyMap<Wait, { readonly above: number; readonly keepers: Set<string> }>();
  readonly #progress = new LazyMap<Wait, Progress>();
  readonly #options: TopicCoreOptions;
  readonly #state: WaitedFor;

  constructor(options: TopicCoreOptions, state: WaitedFor) {
    this.#options = options;
    this.#state = state;
  }

  /** Adds a wait, and moves forward the pushes and pulls that it needs. */
  begin(wait: Wait, lanesOpened: number, nowMs: number): void {
    this.all.set(wait, nowMs);
    if (this.#options.isLeaf && (wait.kind === "copies" || wait.kind === "handed-over"))
      for (const { lanes, askedAtMs } of this.#state.views.values())
        lanes.push.notBeforeMs = Math.min(lanes.push.notBeforeMs, askedAtMs + AWAITED_PAUSE_MS);
    if (wait.kind !== "everything") return;
    const { above = lanesOpened } = wait;
    const pending = [...this.#state.views.values()].filter(({ lastPulled }) => lastPulled <= above);
    this.#pendingPulls.set(wait, { above, keepers: new Set(pending.map(({ keeper }) => keeper.id)) });
    for (const view of pending) {
      const { pull } = view.lanes;
      if (pull.isOpen && pull.number > above) continue;
      view.isInSync = false;
      pull.notBeforeMs = nowMs;
    }
  }

  end(wait: Wait): void {
    this.all.delete(wait);
    this.#pendingPulls.delete(wait);
    this.#progress.delete(wait);
  }

  deadlineOf(wait: Wait): number {
    return this.#progress.get(wait)?.untilMs ?? wait.untilMs;
  }

  /**
   * Postpones the deadline of a wait with `idleMs`, if enough keepers have come closer to the wait's events. Earlier
   * events of this node count too, because they are sent first. A keeper that only repeats an answer gains no time.
   */
  renew(wait: Wait, nowMs: number): void {
    if (wait.kind !== "copies" || wait.idleMs === undefined) return;
    const progress: Progress = this.#progress.get(wait) ?? { untilMs: wait.untilMs, keepers: new Map() };
    this.#progress.set(wait, progress);
    const names = wait.of();
    // No keeper can confirm events that still wait for this node's disk.
    if (names === undefined) {
      progress.untilMs = nowMs + wait.idleMs;
      return;
    }
    const timesMs = [...this.#state.views.values()].map(({ keeper: { id }, has }) => {
      const missing = has?.seen.missing(this.#options.self, names.incarnation, 1, names.n);
      if (missing?.every(([, last]) => last < names.first)) return nowMs;
      const lacking = missing === undefined ? Number.POSITIVE_INFINITY : countOf(missing);
      if (lacking < (progress.keepers.get(id)?.lacking ?? Number.POSITIVE_INFINITY))
        progress.keepers.set(id, { lacking, atMs: nowMs });
      return progress.keepers.get(id)?.atMs ?? Number.MIN_SAFE_INTEGER;
    });
    const slowestMs = timesMs.sort((one, other) => other - one)[wait.count - 1];
    if (slowestMs !== undefined) progress.untilMs = Math.max(progress.untilMs, slowestMs + wait.idleMs);
  }

  /** Records that the pull with this sequence number has succeeded. */
  pulled(keeper: string, number: number): void {
    for (const { above, keepers } of this.#pendingPulls.values()) if (number > above) keepers.delete(keeper);
  }

  /** The pending waits that can end only after a keeper has received this node's events. */
  get needs(): Need[] {
    return [...this.all].flatMap(([wait, sinceMs]) => {
      if (wait.kind === "keeper" || wait.kind === "everything") return [];
      return { sinceMs, untilMs: wait.untilMs, keepers: wait.kind === "copies" ? wait.count : 1 };
    });
  }

  /** Returns undefined if the condition of the wait is not met yet. */
  metBy(wait: Wait): { readonly keeper?: string } | undefined {
    const views = [...this.#state.views.values()];
    const first = (found: readonly KeeperView[]) => found[0] && { keeper: found[0].keeper.id };
    switch (wait.kind) {
      case "handed-over":
        return first(views.filter((view) => this.#state.hasAll(view)));
      case "space":
        return this.#state.hasSpace() ? {} : undefined;
      case "everything":
        return [...this.#pendingPulls.get(wait)!.keepers].some((id) => this.#state.views.has(id)) ? undefined : {};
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
        const has = (view: KeeperView) =>
          wait.having.writerCount === 0 || view.has?.seen.contains(wait.having) === true;
        const usable = this.#options.isLeaf ? views.filter(({ keeper }) => keeper.id === this.#state.first()) : views;
        const complete = usable.filter((view) => !wait.not.has(view.keeper.id) && has(view));
        const choice = complete[Math.floor(this.#options.random() * complete.length)];
        return choice && { keeper: choice.keeper.id };
      }
      default:
        return wait satisfies never;
    }
  }
}

/**
 * Whether this input of the state machine can end a program's wait for keepers. Without this filter, a writer with many
 * waits would spend most of its time checking every wait after every input.
 */
export function mayEnd(event: CoreEvent, wait: Wait): boolean {
  if (event.kind === "wait" || event.kind === "named") return event.wait === wait;
  return event.kind !== "sent" && event.kind !== "pulled" && event.kind !== "changed";
}
