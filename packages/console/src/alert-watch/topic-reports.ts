/**
 * Facts about kept topics, from the reports that nodes push once a minute, or else from their answers.
 *
 * Reports come at different times, and a busy topic grows between them. So a keeper is behind only if it lacks events that another one had in an earlier report.
 *
 * Owner: FactsCollector. Bound: the last two reports of each live node.
 */
import { type GroupReport, knowsMore, type ReaderReport, reportOfFigures } from "@meshwork/protocol";
import type { GroupFacts, ReaderFacts, TopicFacts } from "../alerts/facts.js";
import type { NodeRow } from "../live/node-row.js";
import type { TopicAnswer } from "../live/topic-checks.js";
import type { NodeReport } from "../metrics/report.js";

/** Keepers compare what they have every 10 s after a change. */
const SETTLED_MS = 30_000;
/** Two reports of the same node. */
const FRESH_MS = 150_000;

const NOTHING_DONE = { done: 0, running: 0, waiting: 0, failed: 0, programs: 0, standstillSeconds: 0 };

interface AgedReport {
  readonly report: Pick<NodeReport, "mesh" | "topics">;
  readonly atMs: number;
}

interface Pair {
  readonly newest: AgedReport;
  readonly before: AgedReport | undefined;
}

export class TopicReports {
  readonly #pairs = new Map<string, Pair>();
  readonly #answerOf: (id: string) => TopicAnswer | undefined;

  /** `answerOf` returns only recent answers. */
  constructor(answerOf: (id: string) => TopicAnswer | undefined = () => undefined) {
    this.#answerOf = answerOf;
  }

  collect(rows: readonly NodeRow[], reports: ReadonlyMap<string, AgedReport>, nowMs: number): TopicFacts[] {
    const live = rows.filter((row) => this.#take(row, reports, nowMs));
    const ids = new Set(live.map(({ id }) => id));
    for (const id of this.#pairs.keys()) if (!ids.has(id)) this.#pairs.delete(id);
    return live.flatMap((row) => this.#factsOf(row, nowMs));
  }

  /** False if the node has no topics, or has not reported lately. */
  #take({ id, mesh }: NodeRow, reports: ReadonlyMap<string, AgedReport>, nowMs: number): boolean {
    const [answer, pushed, known] = [this.#answerOf(id!), reports.get(id!), this.#pairs.get(id!)];
    const isFresh = pushed !== undefined && pushed.report.topics.size > 0 && nowMs - pushed.atMs <= FRESH_MS;
    const isKnown = answer !== undefined && answer.atMs === known?.newest.atMs;
    // A node that pushes reports is judged by them alone, so that its two reports are a minute apart.
    const newest = isFresh ? pushed : isKnown ? known.newest : answer && reportOf(mesh, answer);
    if (newest === undefined || newest.report.topics.size === 0) return false;
    if (known?.newest !== newest) this.#pairs.set(id!, { newest, before: known?.newest });
    return true;
  }

  #factsOf({ id, name, key, mesh }: NodeRow, nowMs: number): TopicFacts[] {
    const { report, atMs } = this.#pairs.get(id!)!.newest;
    return [...report.topics].map(([topic, said]) => ({
      node: name ?? key,
      mesh,
      topic,
      ageMs: Math.max(0, nowMs - atMs),
      waiting: said.waiting ?? 0,
      waitingMs: 1_000 * (said.waitingSeconds ?? 0),
      ownShare: said.ownShare ?? 0,
      lacks:
        said.events === undefined ? 0 : Math.max(0, this.#eventsBefore(mesh, topic, atMs - SETTLED_MS) - said.events),
      lateReaders: said.lateReaders ?? 0,
      damagedFiles: said.damagedFiles ?? 0,
      readers: this.#readersOf(id!, mesh, topic),
      groups: this.#groupsOf(id!, mesh, topic),
    }));
  }

  /** A reader can use one keeper after the other. Earlier ones have not seen since what it takes. */
  #readersOf(id: string, mesh: string, topic: string): ReaderFacts[] {
    const others = [...this.#pairs].filter(([other, { newest }]) => other !== id && newest.report.mesh === mesh);
    const own = this.#pairs.get(id)!.newest.report.topics.get(topic)?.readers ?? new Map<string, ReaderReport>();
    return [...own].flatMap(([name, { behind = 0, delaySeconds = 0 }]) => {
      const isKnownBetter = others.some(([other, { newest }]) => {
        const theirs = newest.report.topics.get(topic)?.readers?.get(name)?.behind ?? Number.POSITIVE_INFINITY;
        return theirs < behind || (theirs === behind && other < id);
      });
      return isKnownBetter ? [] : [{ name, behind, delayMs: 1_000 * delaySeconds }];
    });
  }

  /** All keepers tell of the same groups. */
  #groupsOf(id: string, mesh: string, topic: string): GroupFacts[] {
    const others = [...this.#pairs].filter(([other, { newest }]) => other !== id && newest.report.mesh === mesh);
    const own = this.#pairs.get(id)!.newest.report.topics.get(topic)?.groups ?? new Map<string, GroupReport>();
    return [...own].flatMap(([name, report]) => {
      const said = { ...NOTHING_DONE, ...report };
      const isKnownBetter = others.some(([other, { newest }]) => {
        const report = newest.report.topics.get(topic)?.groups?.get(name);
        const theirs = { ...NOTHING_DONE, ...report };
        return report !== undefined && (knowsMore(theirs, said) || (!knowsMore(said, theirs) && other < id));
      });
      const { done: _, standstillSeconds, ...figures } = said;
      return isKnownBetter ? [] : [{ name, ...figures, standstillMs: 1_000 * standstillSeconds }];
    });
  }

  /** What any keeper had before this time. */
  #eventsBefore(mesh: string, topic: string, atMs: number): number {
    let events = 0;
    for (const { newest, before } of this.#pairs.values()) {
      const earlier = newest.atMs <= atMs ? newest : before;
      if (earlier === undefined || earlier.atMs > atMs || earlier.report.mesh !== mesh) continue;
      events = Math.max(events, earlier.report.topics.get(topic)?.events ?? 0);
    }
    return events;
  }
}

function reportOf(mesh: string, { topics, atMs }: TopicAnswer): AgedReport {
  return {
    atMs,
    report: { mesh, topics: new Map(topics.map((figures) => [figures.topic, reportOfFigures(figures)])) },
  };
}
