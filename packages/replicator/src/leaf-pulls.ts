/**
 * Makes a keeper pull from all other keepers before it answers a leaf's non-live read. A leaf asks only one keeper, and
 * would otherwise miss events that only the other keepers have. Thousands of leaves can ask at once, so the keeper does
 * not pull separately for each read. All reads that arrive during one round of pulls wait together for the next round.
 *
 * Each `TopicServer` owns one instance. At most one round runs and one round waits, and both end when the replicator
 * stops.
 */
import { MeshError, Serial } from "@meshwork/base";
import type { Replicator } from "./replicator.js";

/**
 * Before a keeper answers a leaf's read, it pulls from all other keepers. This is the timeout for those pulls. It is
 * long enough to detect a dead keeper, and short enough that the leaf still has time to ask another keeper.
 */
const ROUND_MS = 10_000;
/**
 * A keeper that has just started must receive the mesh's member list before it can pull from the other keepers. It
 * checks for the list at this interval.
 */
const CHECK_MS = 250;

export class LeafPulls {
  readonly #replicator: Replicator;
  readonly #rounds = new Serial(() => this.#round());

  constructor(replicator: Replicator) {
    this.#replicator = replicator;
  }

  /** Resolves when this keeper has all events that the other keepers have now. */
  pull(): Promise<void> {
    return this.#rounds.request();
  }

  async #round(): Promise<void> {
    const replicator = this.#replicator;
    const { clock, name, mayFindKeepers } = replicator.options;
    for (const untilMs = clock.nowMs() + ROUND_MS; clock.nowMs() < untilMs; ) {
      const knowsKeepers = !mayFindKeepers();
      if (!(await replicator.wait({ kind: "everything", untilMs })).isMet) break;
      if (knowsKeepers) return;
      await new Promise<void>((resolve) => replicator.deadlines.after(CHECK_MS, resolve));
    }
    throw new MeshError(
      "MESH_E_OVERLOADED",
      `this keeper has not got all events of ${name} from the other keepers yet`,
    );
  }
}
