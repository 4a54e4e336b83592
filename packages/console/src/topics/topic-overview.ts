/** Builds the list of topics and its totals from the answers in the nodes' statuses. `ConsoleModel` owns this object. */
import { MAX_FIGURES } from "@meshwork/protocol";
import type { LiveState } from "../live/live-state.js";
import type { NodePoller } from "../live/node-poller.js";
import type { NodeRow } from "../live/node-row.js";
import type { ConsoleClock } from "../ports/clock.js";
import type * as api from "../schemas/api-types.js";
import { isLive } from "../schemas/node-states.js";
import type { Rosters } from "../sites/rosters.js";
import { currentOf } from "../status/node-status.js";
import { topicTotals } from "./topic-totals.js";
import { type TopicsOfNode, topicViews } from "./topic-views.js";

/** All clients share the totals for this long, because adding them up is expensive in a large mesh. */
const SHARED_MS = 2_000;

interface ModelParts {
  readonly clock: ConsoleClock;
  readonly live: LiveState;
  readonly poller: NodePoller;
  readonly rosters: Pick<Rosters, "leafNameOf">;
}

export class TopicOverview {
  readonly #model: ModelParts;
  #totals: { readonly atMs: number; readonly value: api.ClusterSummary["topics"] } | undefined;

  constructor(model: ModelParts) {
    this.#model = model;
  }

  /** Asks the poller to hurry, and lists the topics of the nodes that have answered in time. */
  async list(): Promise<api.TopicList> {
    const { live, poller, rosters } = this.#model;
    live.sync();
    const { answered, silent, unasked } = await poller.hurry();
    this.#totals = undefined;
    const answers = this.#answersOf(answered.flatMap((id) => live.rowOf(id) ?? []));
    const nameOf = (id: string) => live.find(id).row?.name ?? rosters.leafNameOf(id);
    const cutAt = answers.filter(({ topics }) => topics.length >= MAX_FIGURES.topics).map(({ name }) => name);
    const gaps = { ...(cutAt.length > 0 && { cutAt: cutAt.sort() }), ...(unasked > 0 && { unasked }) };
    return { topics: topicViews(answers, nameOf), silent, ...gaps };
  }

  /** Adds up the current answers of all live nodes, without asking any node. */
  totals(): api.ClusterSummary["topics"] {
    const nowMs = this.#model.clock.nowMs();
    if (this.#totals === undefined || nowMs - this.#totals.atMs > SHARED_MS)
      this.#totals = { atMs: nowMs, value: topicTotals(this.#answersOf([...this.#model.live.rows()])) };
    return this.#totals.value;
  }

  #answersOf(rows: readonly NodeRow[]): TopicsOfNode[] {
    const nowMs = this.#model.clock.nowMs();
    return rows.flatMap(({ id, name, mesh, state, status }) => {
      const topics = currentOf(status.answer, nowMs);
      return id === null || name === null || topics === undefined || !isLive(state) ? [] : { id, name, mesh, topics };
    });
  }
}
