/**
 * Finds the keepers that their topics miss, and the topics that have no keeper left. A keeper is lost if it is not
 * live, or if it runs without a topic that it has kept before.
 *
 * 1. A keeper that the roster lists is missed until it is back or retired.
 * 2. In the other cases, a topic misses a keeper until it has as many keepers as it had at most.
 * 3. A shop is missed only by a topic that other sites go on writing, and that has no second keeper without the shop.
 *    All hubs keep and write the topic of MQTT, so a further copy must not count.
 *
 * `FactsCollector` owns this object, which holds at most `MAX_KEEPERS` keepers. It forgets a departed keeper when no
 * topic misses that keeper any more.
 */
import { classifyName, keepsTopic, patternOf } from "@meshwork/protocol";
import type { Facts, KeptTopicFacts, LostKeeperFacts } from "../alerts/facts.js";
import { keptTopicOf } from "../alerts/keeper-rules.js";
import { CONSOLE_TYPE, type NodeRow } from "../live/node-row.js";
import type { ConsoleModel } from "../model/model.js";

const MAX_KEEPERS = 4_000;
/** One check judges at most this many topics, besides the topics that already have an alert. */
const MAX_TOPICS = 1_000;
/** A node's record lists at most this many topics. */
const MAX_DROPPED = 64;
/** A topic with this many keepers survives the loss of a disk. */
const ENOUGH_KEEPERS = 2;

interface Keeper {
  readonly id: string;
  readonly name: string;
  readonly mesh: string;
  /** The topics and patterns that the keeper has last announced. */
  keeps: readonly string[];
  /** The keeper has announced these topics earlier, and other keepers have not made up for them. */
  dropped: readonly string[];
  /** The last time at which the keeper has dropped a topic. */
  droppedAtMs?: number;
  /** The time since which the keeper is not live. */
  goneAtMs: number | undefined;
}

/** Whether a site that is online writes `mesh/topic`. */
type IsWritten = (key: string) => boolean;

export class LostKeepers {
  readonly #model: ConsoleModel;
  readonly #keepers = new Map<string, Keeper>();
  /** The highest number of keepers that each topic has had, by `mesh/topic`. */
  #most = new Map<string, number>();

  constructor(model: ConsoleModel) {
    this.#model = model;
    // Only the open alerts remember the keepers that were lost before the console restarted.
    for (const { lost, node, mesh } of model.alerts.unresolvedOf("M035")) {
      if (lost === undefined) continue;
      const keeps = [...(this.#keepers.get(lost.id)?.keeps ?? []), ...lost.topics.map(({ topic }) => topic)];
      this.#add({ id: lost.id, name: node!, mesh: mesh! }, keeps, model.clock.nowMs());
      for (const { topic, before } of lost.topics) this.#raise(`${mesh}/${topic}`, before);
    }
  }

  /** `rows` are the live nodes. */
  collect(rows: readonly NodeRow[], isWritten: IsWritten, nowMs: number): Pick<Facts, "keptTopics" | "lostKeepers"> {
    const live = new Map(rows.map((row) => [row.id!, row]));
    const keepers = rows.filter(({ entry, type }) => entry?.record.keeps?.length && type !== CONSOLE_TYPE);
    for (const { id, name, mesh } of keepers)
      if (!this.#keepers.has(id!)) this.#add({ id: id!, name: name!, mesh }, []);
    const countOf = counterOf(keepers);
    this.#addAbsent(live, countOf, nowMs);
    for (const keeper of this.#keepers.values()) this.#follow(keeper, live.get(keeper.id), nowMs);
    const keptTopics = this.#topics(rows, isWritten, nowMs);
    return { keptTopics, lostKeepers: this.#lost(countOf, isWritten, nowMs) };
  }

  /** Lists the topics that have or had a keeper, except the roster, whose loss the summary reports itself. */
  #topics(rows: readonly NodeRow[], isWritten: IsWritten, nowMs: number): KeptTopicFacts[] {
    const { alerts, outages } = this.#model;
    // A mesh that has only consoles needs no keeper.
    const running = new Set(rows.filter(({ type }) => type !== CONSOLE_TYPE).map(({ mesh }) => mesh));
    const countOf = counterOf(rows.filter(({ entry }) => entry?.record.keeps?.length));
    const topics = new Map<string, KeptTopicFacts>();
    for (const { mesh, name, keeps, dropped, goneAtMs = nowMs, droppedAtMs = nowMs } of this.#keepers.values())
      for (const topic of [...keeps, ...dropped].filter((each) => classifyName(each).kind !== "roster")) {
        const lostForMs = Math.max(0, nowMs - (dropped.includes(topic) ? droppedAtMs : goneAtMs));
        const known = topics.get(`${mesh}/${topic}`);
        if (known === undefined ? topics.size < MAX_TOPICS : lostForMs < known.lostForMs!)
          topics.set(`${mesh}/${topic}`, { mesh, topic, lastKeeper: name, lostForMs });
      }
    // Only its alert remembers a topic whose last keeper is retired, or was lost before the console restarted.
    for (const last of alerts.standing)
      if (last.code === "M028" && running.has(last.mesh!) && !topics.has(last.subject))
        topics.set(last.subject, keptTopicOf(last));
    return [...topics].map(([key, facts]) => {
      const { mesh, lastKeeper } = facts;
      if (countOf(key) > 0 || !running.has(mesh)) return { ...facts, lostForMs: undefined };
      const isOfflineShop = outages.isShop(lastKeeper) && !rows.some(({ name }) => name === lastKeeper);
      return { ...facts, isExcused: isOfflineShop && !isWritten(key) };
    });
  }

  /** The result has two entries for each keeper: one for its absence, and one for its topics. */
  #lost(countOf: Counter, isWritten: IsWritten, nowMs: number): LostKeeperFacts[] {
    const earlier = this.#most;
    this.#most = new Map();
    return [...this.#keepers.values()].flatMap((keeper) => {
      const { id, name, mesh } = keeper;
      for (const key of [...keeper.keeps, ...keeper.dropped].map((topic) => `${mesh}/${topic}`))
        this.#raise(key, Math.max(earlier.get(key) ?? 0, countOf(key)));
      const missing = (topics: readonly string[], isListed: boolean) =>
        topics.flatMap((topic) => {
          const [left, most] = [countOf(`${mesh}/${topic}`), this.#most.get(`${mesh}/${topic}`)!];
          return isListed || left < most ? { topic, left, before: Math.max(most, left + 1) } : [];
        });
      const site = this.#model.rosters.siteOf(id);
      const isGone = keeper.goneAtMs !== undefined;
      const isShop = this.#model.outages.isShop(id);
      const isNeededFor = (topic: string) =>
        site?.state !== "retired" &&
        (!isShop || (countOf(`${mesh}/${topic}`) < ENOUGH_KEEPERS && isWritten(`${mesh}/${topic}`)));
      const ofAbsence = isGone ? missing(keeper.keeps.filter(isNeededFor), site !== undefined) : [];
      const ofDrop = missing(isGone ? keeper.dropped.filter(isNeededFor) : keeper.dropped, false);
      keeper.dropped = ofDrop.map(({ topic }) => topic);
      if (isGone && ofAbsence.length + ofDrop.length === 0) this.#keepers.delete(id);
      return [
        { id, name, mesh, why: "offline" as const, topics: ofAbsence, forMs: nowMs - (keeper.goneAtMs ?? nowMs) },
        { id, name, mesh, why: "dropped" as const, topics: ofDrop, forMs: 0 },
      ];
    });
  }

  #follow(keeper: Keeper, row: NodeRow | undefined, nowMs: number): void {
    if (row === undefined) {
      keeper.goneAtMs ??= this.#model.live.rowOf(keeper.id)?.stateSinceMs ?? nowMs;
      return;
    }
    const keeps = row.entry?.record.keeps ?? [];
    if (keeper.keeps.some((topic) => !keepsTopic(keeps, topic))) keeper.droppedAtMs = nowMs;
    const earlier = [...new Set([...keeper.keeps, ...keeper.dropped])];
    keeper.dropped = earlier.filter((topic) => !keepsTopic(keeps, topic)).slice(0, MAX_DROPPED);
    [keeper.keeps, keeper.goneAtMs] = [keeps, undefined];
  }

  /** Adds the keepers that departed before the console saw them, from the directory and from the rosters. */
  #addAbsent(live: ReadonlyMap<string, NodeRow>, countOf: Counter, nowMs: number): void {
    const { node, rosters, outages } = this.#model;
    const isNew = ({ id, type }: { id: string; type: string }) =>
      !this.#keepers.has(id) && !live.has(id) && type !== CONSOLE_TYPE;
    for (const { entry, sinceMs } of node.directory.departed()) {
      const { keeps = [] } = entry.record;
      if (keeps.length === 0 || !isNew(entry) || rosters.isRetired(entry.id)) continue;
      this.#add(entry, keeps, sinceMs);
      // The outage of a shop must not raise the number of keepers that its topics expect.
      if (outages.isShop(entry.id)) continue;
      for (const key of keeps.map((topic) => `${entry.mesh}/${topic}`)) this.#raise(key, countOf(key, sinceMs) + 1);
    }
    for (const copy of rosters.copies)
      for (const site of copy.sites)
        if ((site.state === "away" || site.state === "stopped") && site.keeps?.length && !site.isLeaf && isNew(site))
          this.#add({ ...site, mesh: copy.mesh }, site.keeps, nowMs - copy.contactAgeMs(site, nowMs));
  }

  #add({ id, name, mesh }: Pick<Keeper, "id" | "name" | "mesh">, keeps: readonly string[], goneAtMs?: number): void {
    if (this.#keepers.size < MAX_KEEPERS) this.#keepers.set(id, { id, name, mesh, keeps, dropped: [], goneAtMs });
  }

  #raise(key: string, count: number): void {
    this.#most.set(key, Math.max(this.#most.get(key) ?? 0, count));
  }
}

/** Counts the live keepers of `mesh/topic`. With `byMs`, it counts only those that the console had seen by that time. */
type Counter = (key: string, byMs?: number) => number;

function counterOf(keepers: readonly NodeRow[]): Counter {
  /** The times at which the keepers of each topic were first seen, in ascending order. */
  const times = new Map<string, number[]>();
  for (const { mesh, entry } of keepers.toSorted((a, b) => a.entry!.firstSeenAtMs - b.entry!.firstSeenAtMs)) {
    const keys = new Set(entry!.record.keeps!.map((topic) => `${mesh}/${topic}`));
    // A keeper that names both a topic and its pattern counts only once.
    for (const key of keys) {
      if (key !== patternOf(key) && keys.has(patternOf(key))) continue;
      if (times.get(key)?.push(entry!.firstSeenAtMs) === undefined) times.set(key, [entry!.firstSeenAtMs]);
    }
  }
  return (key, byMs = Number.POSITIVE_INFINITY) => {
    const count = (each: string) => 1 + (times.get(each)?.findLastIndex((atMs) => atMs <= byMs) ?? -1);
    return count(key) + (key === patternOf(key) ? 0 : count(patternOf(key)));
  };
}
