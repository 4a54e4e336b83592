/**
 * Collects watermarks in advance, because a site may be offline when a program asks whether a topic is complete. The
 * keeper asks a site for its watermarks when the site reconnects. The keeper asks again at the start of each hour, but
 * only for the topics that the site's roster entry lists under `writes`. A stopping site sends its last watermarks
 * without being asked.
 *
 * `RosterKeeper` owns this class, which holds at most two timestamps for each site of the roster.
 */

import type { Share } from "@meshwork/base";
import { memoryOf, writerOf } from "@meshwork/log";
import { SITES_TOPIC } from "@meshwork/protocol";
import { nameOf } from "../topic-keys.js";
import type { Topics } from "../topics/topics.js";
import type { RosterParts } from "./completeness.js";
import { isOfPrograms, storedEventsOf } from "./holdings.js";
import { endIn } from "./log-end.js";
import { devicesIn, undatedIn } from "./records.js";
import { OVERHEAD_BYTES } from "./roster.js";
import { MIN_CHANGE_GAP_MS } from "./witness.js";

const HOUR_MS = 3_600_000;
/**
 * For this long after the start of each hour, the keeper keeps asking the sites that have no watermark for that hour.
 * The first query may have failed, or the site's clock may be behind.
 */
const HOURLY_TRIES_MS = 15 * 60_000;
/**
 * Each witness regularly stores a heartbeat in the roster. If its last heartbeat is older than this, the witness
 * evidently cannot write to the roster. Other witnesses then no longer rely on it to collect watermarks.
 */
const FRESH_HEARTBEAT_MS = 80 * 60_000;
/**
 * The delay before a returning site is asked for its watermarks. The site needs this time to connect to the keepers and
 * push its events.
 */
const AFTER_RETURN_MS = 5_000;
/** The maximum number of topics for which one site's watermarks are collected at a time. */
export const MAX_TOPICS = 100;
/**
 * A stopping site sends, for each topic, the position at which its log ends. Each position may have at most this many
 * characters, so that all positions fit into one request.
 */
export const MAX_LAST_END_CHARS = 500;

/** Returns the names of the non-internal topics in which this node has events of the writer. */
function topicsWrittenBy(topics: Topics, id: string): string[] {
  const written = topics.replicas.opened.filter(
    (replica) => isOfPrograms(topics.host.self.mesh, replica.key) && replica.hasEventsOf(id),
  );
  return written.map(({ key }) => nameOf(key));
}

export type LastEnd = readonly [topic: string, end: string, undated?: unknown, devices?: unknown];

/** The message that a stopping site sends after it has closed its logs. */
export interface LastWords {
  /** The Unix time at which the site sent this message, by the site's clock. */
  readonly nowMs: number;
  /** For each topic, a position that lists the events that the site has written, and `Watermark.undated`. */
  readonly ends: readonly LastEnd[];
  /** Whether `ends` lists all topics in which the site has events. */
  readonly isAll: boolean;
  /**
   * The topics to which devices write. They stand apart, because keepers of earlier versions would take them as complete
   * up to `nowMs`. Its `isAll` covers both lists.
   */
  readonly withDevices?: Pick<LastWords, "ends" | "isAll">;
}

export class Rounds {
  readonly #parts: RosterParts;
  /** Maps the id of each site that has come back online to the time at which it will be asked for its watermarks. */
  readonly #returned = new Map<string, number>();
  readonly #askedAtMs = new Map<string, number>();
  /** The minute, counted since 1970, in which `askDue` last ran. */
  #minute = 0;

  constructor(parts: RosterParts) {
    this.#parts = parts;
  }

  /**
   * Schedules a query for the watermarks of a site that has come back online. A site that reconnects often is asked at
   * most every 15 minutes.
   */
  returned(id: string): void {
    if (this.#parts.witness.viewOf(writerOf(id)) === undefined) return;
    const earliestMs = (this.#askedAtMs.get(id) ?? Number.NEGATIVE_INFINITY) + MIN_CHANGE_GAP_MS;
    this.#returned.set(id, Math.max(earliestMs, this.#parts.topics.host.clock.nowMs() + AFTER_RETURN_MS));
    for (const topic of this.#topicsOf(id)) this.#parts.watermarks.allowAsking(writerOf(id), topic);
  }

  /** Sends the watermark queries that are due, without waiting for the replies. */
  askDue(): void {
    const { topics, store, watermarks } = this.#parts;
    const { clock, members, self } = topics.host;
    const nowMs = clock.wallMs();
    const isHourly = nowMs % HOUR_MS < HOURLY_TRIES_MS && Math.floor(nowMs / 60_000) !== this.#minute;
    const due = [...this.#returned].filter(([, atMs]) => atMs <= clock.nowMs()).map(([id]) => id);
    this.#minute = Math.floor(nowMs / 60_000);
    for (const id of due) this.#returned.delete(id);
    const isAsker = this.#askerTest();
    for (const id of due.filter((each) => members.byId(each) !== undefined && isAsker(each))) {
      this.#askedAtMs.set(id, clock.nowMs());
      const expected = this.#topicsOf(id);
      // Ask the site for its watermark in each topic that it is expected to write. Also ask about topics that have
      // watermarks in the roster but are kept only by other nodes. This node lacks the events of those topics, so it
      // cannot see whether the site writes to them.
      const others = [...store.roster.markedTopics].filter((topic) => !topics.kept.has(topics.realms.keyOf(topic)));
      for (const topic of [...new Set([...expected, ...others.filter((each) => this.#hasKeeper(each))])].slice(
        0,
        MAX_TOPICS,
      ))
        void watermarks.ask({ topic, id, isExpected: expected.includes(topic) }, nowMs - AFTER_RETURN_MS);
    }
    for (const { id } of isHourly ? members.entries(self.mesh) : [])
      for (const topic of isAsker(id) ? this.#declaredOf(id) : []) {
        const hourMs = nowMs - (nowMs % HOUR_MS);
        const { devices, askedMs = 0 } = watermarks.heardOf(writerOf(id), topic)?.latest ?? {};
        // A device that has not reported within a minute is switched off, so further attempts would be wasted.
        if (devices === undefined || askedMs < hourMs + 60_000)
          void watermarks.ask({ topic, id, isExpected: true }, hourMs);
      }
  }

  /**
   * Records the last watermarks of a site that has stopped. The site has closed its logs and cannot append any more, so
   * the watermarks are valid up to now.
   */
  async stopped(id: string, words: LastWords, share: Share): Promise<void> {
    const { nowMs, withDevices } = words;
    const [ends, { isAll }] = [[...words.ends, ...(withDevices?.ends ?? [])], withDevices ?? words];
    const { topics, store, witness, watermarks } = this.#parts;
    const askedMs = Math.floor(topics.host.clock.wallMs());
    if (witness.viewOf(writerOf(id)) === undefined) {
      // No witness has seen this writer, so it is an observer or the temporary node of a `mesh` command. Mark it as
      // retired, so that topics can become complete without its watermarks.
      const isNew = !store.roster.sites.has(writerOf(id)) && !witness.isFull;
      if (isNew && ends.length > 0)
        await store.write([{ kind: "retired", site: writerOf(id), value: { atMs: askedMs } }]);
      return;
    }
    const expected = this.#topicsOf(id);
    const empty = isAll ? expected.map((topic) => [topic, ""] as const) : [];
    const texts = new Map([...empty, ...ends.map(([topic, end]) => [topic, end] as const)]);
    const site = writerOf(id);
    const take = (topic: string) => {
      const text = texts.get(topic)!;
      const end = endIn(text).onlyWriter(site);
      // A site's first watermark for a topic takes memory for as long as this node runs. Charge that memory to the
      // site's share permanently.
      if (watermarks.markOf(site, topic) === undefined)
        share.account.hold("rosterRecords", OVERHEAD_BYTES + topic.length + text.length);
      const hold = share.account.hold("rosterRecords", memoryOf(end));
      const question = { topic, id, isExpected: true };
      const [, , undated, marks] = ends.find(([name]) => name === topic) ?? [];
      const devices = devicesIn(marks, askedMs);
      const untilMs = Math.min(askedMs, nowMs, marks === undefined ? nowMs : (devices?.untilMs ?? 0));
      watermarks.take({ question, undated: undatedIn(undated), devices, askedMs, untilMs, end, isLast: true, hold });
    };
    const known = expected.filter((topic) => texts.has(topic));
    for (const topic of known) {
      await share.turn();
      take(topic);
    }
    const isKeptElsewhere = (topic: string) => !topics.kept.has(topics.realms.keyOf(topic)) && this.#hasKeeper(topic);
    const further = [...texts.keys()].filter((topic) => !known.includes(topic) && isKeptElsewhere(topic));
    const room = Math.max(0, MAX_TOPICS - (store.roster.sites.get(site)?.marks.size ?? 0));
    for (const topic of [...known, ...further.slice(0, room)]) {
      await share.turn();
      const stored = await storedEventsOf(topics, topic).catch(() => undefined);
      // Stop if the site that sent the watermarks has disconnected, because each further topic could take seconds if
      // the topic's keepers do not answer. A periodic timer of `RosterKeeper` later processes the watermarks accepted
      // so far.
      if (stored === undefined && share.isClosed) return;
      if (stored === undefined) continue;
      // A site could report arbitrary topics. If this node does not know that the site writes a topic, it accepts the
      // watermark only if a keeper has events of the site in that topic.
      if (further.includes(topic) && stored.onlyWriter(site).writerCount > 0) take(topic);
      await watermarks.settle(topic, stored);
    }
  }

  #declaredOf(id: string): readonly string[] {
    return this.#parts.witness.viewOf(writerOf(id))?.site.writes ?? [];
  }

  /**
   * Returns the topics that a site has written, and the topics that its roster entry lists under `writes`. Topics
   * without a keeper are left out, because they cannot have watermarks.
   */
  #topicsOf(id: string): string[] {
    const { topics, store } = this.#parts;
    const marked = store.roster.sites.get(writerOf(id))?.marks.keys() ?? [];
    const all = new Set([...this.#declaredOf(id), ...marked, ...topicsWrittenBy(topics, id)]);
    return [...all].filter((topic) => this.#hasKeeper(topic)).slice(0, MAX_TOPICS);
  }

  #hasKeeper(topic: string): boolean {
    const { kept, keepers, realms } = this.#parts.topics;
    return kept.has(realms.keyOf(topic)) || keepers.of(realms.keyOf(topic)).length > 0;
  }

  /**
   * Returns a function that tells whether this keeper is responsible for collecting a site's watermarks. Normally, the
   * running witness with the lowest id is responsible. For a leaf, its home is responsible if the home is a witness.
   * Otherwise the task goes to the lowest id among the witnesses that accept leaves. If two witnesses disagree about
   * who is responsible, both may query the site.
   */
  #askerTest(): (site: string) => boolean {
    const { topics, store } = this.#parts;
    const { clock, members, self } = topics.host;
    const keepers = new Set(topics.keepers.of(topics.realms.keyOf(SITES_TOPIC)).map(({ id }) => id));
    const runs = (id: string) => keepers.has(id) && members.byId(id) !== undefined;
    const others = [...store.roster.heartbeats.values()]
      .filter(({ id, atMs }) => runs(id) && clock.wallMs() - atMs < FRESH_HEARTBEAT_MS)
      .map(({ id }) => id);
    const lower = others.filter((id) => id < self.id);
    const asksLeaves = !lower.some((id) => members.byId(id)?.record.takesLeaves);
    return (site) => {
      const home = members.homeOf?.(site);
      if (home === undefined) return lower.length === 0;
      return home === self.id || (asksLeaves && !others.includes(home));
    };
  }
}
