/**
 * Joins the open problems of the members, of the leaves and of the console into one list. The API, the health summary
 * and the alerts all read this list. A site that is offline within its allowance keeps its last problems.
 *
 * `ConsoleModel` owns this object. The lists of members are held in their statuses.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { byUrgency, type ProblemList, problemListOf } from "@meshwork/base";
import type { MeshNode } from "@meshwork/node";
import { LEAF_OPERATIONS } from "@meshwork/protocol";
import type { AlertTracker } from "../alerts/alert-tracker.js";
import type { Verdict } from "../alerts/verdict.js";
import { isWell } from "../live/deaths.js";
import type { LiveState } from "../live/live-state.js";
import type { ConsoleClock } from "../ports/clock.js";
import type { MeshProblems } from "../schemas/api-types.js";
import { ReportedProblems } from "../schemas/problem-schemas.js";
import type { Rosters } from "../sites/rosters.js";
import { sumOf } from "../status/figures.js";
import { ownStatsOf } from "../status/own-stats.js";
import { LeafLists } from "./leaf-lists.js";
import { type Hearing, type NodeProblems, ProblemAlerts, type Trouble } from "./problem-alerts.js";

const LEAF_TIMEOUT_MS = 20_000;
/** A client waits at most this long for the answers of leaves. */
const HURRIED_MS = 1_500;

interface Sources {
  readonly node: MeshNode;
  readonly clock: ConsoleClock;
  readonly live: LiveState;
  readonly rosters: Rosters;
  readonly alerts: AlertTracker;
  readonly outages: { mayBeOffline(id: string): boolean };
}

export class ProblemWatch {
  readonly leaves: LeafLists = new LeafLists((id) => this.#askLeaf(id));
  readonly #sources: Sources;
  readonly #alerts = new ProblemAlerts();
  readonly #closed = new AbortController();

  constructor(sources: Sources) {
    this.#sources = sources;
  }

  get size(): number {
    return this.leaves.size + this.#alerts.size;
  }

  /** Reads the console's own problems, and asks the leaves whose problems have changed. */
  #refresh(): Promise<void> {
    const { node, live, rosters, clock } = this.#sources;
    live.rowOf(node.id)?.status.takeProblems(ownStatsOf(node).problems, clock.nowMs());
    const leaves = rosters.copies.flatMap(({ mesh, sites }) =>
      sites
        .filter(({ id, problemsDigest }) => problemsDigest || this.leaves.has(id))
        .map((site) => ({ ...site, mesh })),
    );
    return this.leaves.follow(leaves, clock.nowMs());
  }

  async hurry(): Promise<void> {
    await this.#sources.rosters.firstAnswers();
    await Promise.race([this.#refresh(), sleep(HURRIED_MS, 0, { ref: false })]);
  }

  async #askLeaf(id: string): Promise<ProblemList | undefined> {
    try {
      const limits = { timeoutMs: LEAF_TIMEOUT_MS, signal: this.#closed.signal };
      const reply = await this.#sources.node.request(id, LEAF_OPERATIONS.usage, "", limits);
      return ReportedProblems.parse(reply.json<{ problems?: unknown }>().problems ?? problemListOf([])) as ProblemList;
    } catch {
      // The health summary names a leaf that has not answered.
      return undefined;
    }
  }

  #nodes(): NodeProblems[] {
    const { live, outages, rosters } = this.#sources;
    const members = [...live.rows()].flatMap((row) => {
      const { key, name, mesh, status } = row;
      const isListed = isWell(row) || (outages.mayBeOffline(key) && !rosters.isRetired(key));
      return status.problems && isListed ? { name: name ?? key, mesh, list: status.problems.value } : [];
    });
    return [...members, ...this.leaves.known];
  }

  /** Lists the `limit` most urgent problems, and counts all. */
  view(limit: number): MeshProblems {
    const nodes = this.#nodes();
    const total = (severity: "error" | "warning") =>
      sumOf(nodes.flatMap(({ list }) => Object.values(list.counts[severity])));
    const [errors, warnings] = [total("error"), total("warning")];
    const open = nodes
      .flatMap(({ name, mesh, list }) => list.open.map((problem) => ({ node: name, mesh, ...problem })))
      .sort(byUrgency)
      .slice(0, limit);
    return { errors, warnings, open, leftOut: Math.max(0, errors + warnings - open.length) };
  }

  troubles(): Trouble[] {
    const { alerts, clock } = this.#sources;
    return this.#alerts.troubles(this.#nodes(), alerts.standing, clock.nowMs());
  }

  /** Call this at each check of the alert rules. */
  judge(): Verdict[] {
    const { alerts, clock } = this.#sources;
    void this.#refresh();
    return this.#alerts.judge(this.#nodes(), alerts.standing, (name) => this.#hearingOf(name), clock.nowMs());
  }

  #hearingOf(name: string): Hearing {
    const { rosters, live, outages } = this.#sources;
    const site = rosters.siteOf(name);
    if (site?.state === "retired") return "gone";
    if (site?.isLeaf) {
      const isHealthy = site.state === "present" && site.problemsDigest === undefined;
      return isHealthy || this.leaves.known.some(({ id }) => id === site.id) ? "heard" : "awaited";
    }
    const { row } = live.find(name);
    if (row === undefined || !isWell(row)) return outages.mayBeOffline(name) ? "awaited" : "gone";
    return row.status.problems === undefined ? "awaited" : "heard";
  }

  close(): void {
    this.#closed.abort();
  }
}
