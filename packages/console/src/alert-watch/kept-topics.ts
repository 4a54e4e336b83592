/**
 * Remembers which topics have had a keeper. This lets the console notice when a topic's last keeper leaves, dies, or
 * restarts without the topic. The class reads only the directory, and queries no node.
 *
 * `FactsCollector` owns this object, which holds at most `MAX_TOPICS` topics. At that limit, a new topic evicts a topic
 * that has no keeper.
 */
import type { MeshNode } from "@meshwork/node";
import { classifyName, patternOf } from "@meshwork/protocol";
import type { KeptTopicFacts } from "../alerts/facts.js";
import { CONSOLE_TYPE, type NodeRow } from "../live/node-row.js";

const MAX_TOPICS = 1_000;

/**
 * Filters out the internal topic that stores the roster. If that topic has no keeper, the console reports it with a
 * separate health message.
 */
const userTopics = (keeps: readonly string[] = []): string[] =>
  keeps.filter((topic) => classifyName(topic).kind !== "roster");

interface Known {
  readonly mesh: string;
  readonly topic: string;
  lastKeeper: string;
  lostAtMs: number | undefined;
}

export class KeptTopics {
  readonly #known = new Map<string, Known>();

  /**
   * Returns each topic that has or once had a keeper, and how long the topic has been without one. `rows` are the live
   * nodes. `departures` are the departed nodes, newest first. The departures are needed to find topics whose last
   * keeper departed before the console saw that keeper alive.
   */
  collect(
    rows: readonly NodeRow[],
    departures: ReturnType<MeshNode["directory"]["departed"]>,
    nowMs: number,
  ): KeptTopicFacts[] {
    const kept = new Map<string, Known>();
    for (const { mesh, name, key, entry } of rows)
      for (const topic of userTopics(entry?.record.keeps))
        kept.set(`${mesh}/${topic}`, { mesh, topic, lastKeeper: name ?? key, lostAtMs: undefined });
    for (const [key, known] of kept) if (this.#known.has(key) || this.#makeRoom()) this.#known.set(key, known);
    for (const { entry, sinceMs } of departures)
      for (const topic of userTopics(entry.record.keeps)) {
        const key = `${entry.mesh}/${topic}`;
        if (this.#known.has(key) || this.#known.size >= MAX_TOPICS) continue;
        this.#known.set(key, { mesh: entry.mesh, topic, lastKeeper: entry.name, lostAtMs: sinceMs });
      }
    // Report a lost keeper only in meshes that still have a node other than a console.
    const running = new Set(rows.filter(({ type }) => type !== CONSOLE_TYPE).map(({ mesh }) => mesh));
    return [...this.#known].map(([key, known]) => {
      const { mesh, topic, lastKeeper } = known;
      const isLost = running.has(mesh) && !kept.has(key) && !kept.has(patternOf(key));
      known.lostAtMs = isLost ? (known.lostAtMs ?? nowMs) : undefined;
      const lostForMs = known.lostAtMs === undefined ? undefined : Math.max(0, nowMs - known.lostAtMs);
      return { mesh, topic, lastKeeper, lostForMs };
    });
  }

  /**
   * Makes room for one more topic, if necessary by evicting a topic that has no keeper. Returns false if the map is
   * full and every topic in it has a keeper.
   */
  #makeRoom(): boolean {
    if (this.#known.size < MAX_TOPICS) return true;
    for (const [key, { lostAtMs }] of this.#known) if (lostAtMs !== undefined) return this.#known.delete(key);
    return false;
  }
}
