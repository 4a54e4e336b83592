/** Builds the list of topics and its totals from the answers in the nodes' statuses. `ConsoleModel` owns this object. */
import type { MeshNode } from "@meshwork/node";
import { MAX_FIGURES } from "@meshwork/protocol";
import type { LiveState } from "../live/live-state.js";
import type { NodePoller } from "../live/node-poller.js";
import type { NodeRow } from "../live/node-row.js";
import type { ConsoleClock } from "../ports/clock.js";
import type * as api from "../schemas/api-types.js";
import { isLive } from "../schemas/node-states.js";
import type { Rosters } from "../sites/rosters.js";
import { currentOf } from "../status/node-status.js";
import { ruleOf } from "./topic-terms.js";
import { topicTotals } from "./topic-totals.js";
import { type TopicsOfNode, topicViews } from "./topic-views.js";

/** All clients share the known topics for this long, because merging the answers is expensive in a large mesh. */
const SHARED_MS = 2_000;

interface ModelParts {
  readonly node: MeshNode;
  readonly clock: ConsoleClock;
  readonly live: LiveState;
  readonly poller: NodePoller;
  readonly rosters: Pick<Rosters, "leafNameOf">;
}

const isCut = ({ topics }: TopicsOfNode): boolean => topics.length >= MAX_FIGURES.topics;

export class TopicOverview {
  readonly #model: ModelParts;
  #shared: { readonly atMs: number; readonly views: readonly api.TopicView[] | undefined } | undefined;

  constructor(model: ModelParts) {
    this.#model = model;
  }

  /** Asks the poller to hurry, and lists the topics of the nodes that have answered in time. */
  async list(): Promise<api.TopicList> {
    const { node, live, poller, rosters } = this.#model;
    live.sync();
    const { answered, silent, unasked } = await poller.hurry();
    this.#shared = undefined;
    const answers = this.#answersOf(answered.flatMap((id) => live.rowOf(id) ?? []));
    const nameOf = (id: string) => live.find(id).row?.name ?? rosters.leafNameOf(id);
    const cutAt = answers.filter(isCut).map(({ name }) => name);
    const gaps = { ...(cutAt.length > 0 && { cutAt: cutAt.sort() }), ...(unasked > 0 && { unasked }) };
    const topics = topicViews(answers, nameOf).map((view) => ({ ...view, rule: ruleOf(node, view) }));
    return { topics, silent, ...gaps };
  }

  /** Lists the topics in the current answers of all live nodes, without asking any node. Undefined without an answer. */
  known(): readonly api.TopicView[] | undefined {
    const nowMs = this.#model.clock.nowMs();
    if (this.#shared?.views === undefined || nowMs - this.#shared.atMs > SHARED_MS) {
      const answers = this.#answersOf([...this.#model.live.rows()]);
      this.#shared = { atMs: nowMs, views: answers.length === 0 ? undefined : topicViews(answers, () => undefined) };
    }
    return this.#shared.views;
  }

  /** Maps each mesh to the names and patterns that its nodes keep, counting only the nodes with a current answer. */
  answeredKeeps(): Map<string, string[]> {
    const { live } = this.#model;
    const keeps = new Map<string, Set<string>>();
    for (const { id, mesh } of this.#answersOf([...live.rows()]))
      for (const name of live.rowOf(id)?.entry?.record.keeps ?? [])
        keeps.set(mesh, (keeps.get(mesh) ?? new Set<string>()).add(name));
    return new Map([...keeps].map(([mesh, names]) => [mesh, [...names]]));
  }

  /** Says what sums over the result of `known` leave out. */
  gaps(): api.Overview["gaps"] {
    const { live, poller } = this.#model;
    return {
      unansweredMembers: poller.unanswered,
      areTopicsCut: this.#answersOf([...live.rows()]).some(isCut),
      areGroupsCut: this.known()?.some(({ areGroupsCut }) => areGroupsCut) === true,
    };
  }

  totals(): api.ClusterSummary["topics"] {
    return topicTotals(this.known());
  }

  #answersOf(rows: readonly NodeRow[]): TopicsOfNode[] {
    const nowMs = this.#model.clock.nowMs();
    return rows.flatMap(({ id, name, mesh, state, status }) => {
      const topics = currentOf(status.answer, nowMs);
      return id === null || name === null || topics === undefined || !isLive(state) ? [] : { id, name, mesh, topics };
    });
  }
}
