/**
 * Records the last 24 hours as a list of changes to members and to their gossip connections. The list also holds the
 * annotations of the dashboard's timeline (`HistoryMark`). A base state describes the meshes before the oldest change.
 * To rebuild the state at a past moment, the changes up to that moment are applied to the base state.
 *
 * Timestamps never jump, because each is the wall-clock time of the console's start plus the elapsed monotonic time.
 * Nodes report their gossip connections only while a client watches the console. For all other times, the history uses
 * the neighbours listed in the nodes' records.
 *
 * `ConsoleModel` owns the history. The oldest entry is removed after `WINDOW_MS`, or earlier if the history exceeds
 * `maxEntries` or `maxBytes`. The entry's change is then applied to the base state. The base state does not grow with
 * the history, because it describes only one moment.
 */

import type { ConsoleClock } from "../ports/clock.js";
import type { HistoryMark, HistoryState, HistoryStore, HistoryView } from "../schemas/api-types.js";
import type { VersionClock } from "../store/version-clock.js";
import type { EventInput } from "./event-log.js";
import { type Change, type Link, type Member, PastState } from "./past-state.js";

export const WINDOW_MS = 86_400_000;
/**
 * A member is written to the history again after this time, even if it has not changed. The history on disk holds only
 * 24 hours, so the member's only entry would otherwise be deleted.
 */
export const RECORDED_AGAIN_MS = 12 * 3_600_000;
export const HISTORY_LIMITS: HistoryLimits = { maxEntries: 20_000, maxBytes: 8 * 1024 * 1024 };
/**
 * The heap size of an entry, as measured with Node.js 20. It excludes the strings of names and keys, which the entry
 * shares with the console's other data structures.
 */
const ENTRY_BYTES = 440;
const MARK_BYTES = 200;
/**
 * The heap size of a neighbour's id. Each id counts towards the size of its history entry, because entries do not share
 * these strings: they are allocated anew for each member record that arrives.
 */
const ID_BYTES = 88;

type Mark = Omit<HistoryMark, "ageMs" | "atMs">;

interface Entry {
  readonly atMs: number;
  readonly version: number;
  readonly bytes: number;
  readonly mark: Mark | undefined;
  readonly change: Change | undefined;
}

export interface HistoryLimits {
  readonly maxEntries: number;
  readonly maxBytes: number;
}

/** An entry of the history, in the form in which the console's journal stores it on disk. */
export interface PastEntry {
  readonly mark: Omit<Mark, "id"> | undefined;
  readonly change: Change | undefined;
  /**
   * The names of the nodes that reported what this entry describes. Entries that an earlier version of the console
   * saved on disk lack this field.
   */
  readonly by?: readonly string[];
}

type NameOf = (id: string) => string | null;

export class History {
  readonly #clock: ConsoleClock;
  readonly #versions: VersionClock;
  readonly #limits: HistoryLimits;
  readonly #originMs: number;
  /** The members and their gossip connections as they were before the history's oldest entry. */
  readonly #base = new PastState();
  readonly #now = new PastState();
  #entries: Entry[] = [];
  /**
   * The index of the oldest valid entry in `#entries`. The entries before this index are evicted, and are removed from
   * the array later, many at a time.
   */
  #first = 0;
  #bytes = 0;
  #evicted = 0;
  #nextMarkId = 1;
  #reachesMs: number;
  /** Called with each new entry of the history, so that the console can save the entry to disk. */
  onAdded: (entry: PastEntry) => void = () => {};

  constructor(versions: VersionClock, clock: ConsoleClock, limits: HistoryLimits = HISTORY_LIMITS) {
    this.#versions = versions;
    this.#clock = clock;
    this.#limits = limits;
    this.#originMs = clock.wallMs() - clock.nowMs();
    this.#reachesMs = this.#nowMs();
  }

  get size(): number {
    return this.#entries.length - this.#first;
  }

  #nowMs(): number {
    return this.#originMs + this.#clock.nowMs();
  }

  /**
   * Adds an entry of the console's event log to the timeline as an annotation. The recorded members and gossip
   * connections stay unchanged.
   */
  event({ kind, severity, node, mesh, message, by }: EventInput): void {
    this.#add({ kind, severity, node, mesh, peer: null, message }, undefined, by);
  }

  /** Records a member's state if it has changed. */
  member({ key, id, name, mesh, type, state }: Omit<Member, "sinceMs" | "recordedMs">): void {
    const held = this.#now.members.get(key);
    const nowMs = this.#nowMs();
    const isSame =
      held?.state === state && held.name === name && held.id === id && held.mesh === mesh && held.type === type;
    if (isSame && nowMs < (held.recordedMs ?? 0) + RECORDED_AGAIN_MS) return;
    const sinceMs = held?.state === state ? held.sinceMs : nowMs;
    this.#add(undefined, { kind: "member", member: { key, id, name, mesh, type, state, sinceMs, recordedMs: nowMs } });
    const ids = isSame ? this.#now.neighbors.get(key) : undefined;
    if (ids !== undefined) this.#add(undefined, { kind: "neighbors", key, ids });
  }

  /** Records the departure of every member that `listed` no longer contains. */
  onlyMembers(listed: { readonly size: number; has(key: string): boolean }): void {
    if (listed.size === this.#now.members.size) return;
    for (const key of this.#now.members.keys())
      if (!listed.has(key)) this.#add(undefined, { kind: "member-gone", key });
  }

  /**
   * Stores the neighbours that are listed in a member's record. Nodes report their gossip connections only while a
   * client watches the console. For all other periods, the history derives the connections from these neighbours.
   */
  neighbors(key: string, ids: readonly string[]): void {
    const held = this.#now.neighbors.get(key);
    if (held === ids) return;
    const change = { kind: "neighbors", key, ids } as const;
    // If the member's new record names the same neighbours, add no entry to the history. Still keep the new array, so
    // that the fast check `held === ids` succeeds next time.
    if (held?.length === ids.length && ids.every((id) => held.includes(id))) this.#now.apply(change);
    else this.#add(undefined, change);
  }

  /** Records which of the two nodes of a gossip connection currently report that connection. */
  link(link: Link, nameOf: NameOf): void {
    const held = this.#now.links.get(link.key);
    if (held?.aReports === link.aReports && held.bReports === link.bReports) return;
    this.#add(held === undefined ? linkMark("up", link, nameOf) : undefined, { kind: "link", link });
  }

  linkGone(key: string, nameOf: NameOf): void {
    const held = this.#now.links.get(key);
    if (held !== undefined) this.#add(linkMark("down", held, nameOf), { kind: "link-gone", key });
  }

  /**
   * Records whether a client is watching the console. Nodes report their gossip connections only while a client
   * watches.
   */
  watched(on: boolean): void {
    if (on !== this.#now.watched) this.#add(undefined, { kind: "watched", on });
  }

  /** Restores an entry of an earlier run. Entries must be restored oldest first, and before any new entry is added. */
  restore({ mark, change }: PastEntry, atMs: number): void {
    this.#reachesMs = Math.min(this.#reachesMs, atMs);
    this.#push(mark, change, atMs);
  }

  /**
   * Call this after all entries of the console's earlier run have been restored. It records that the gossip connections
   * of that run have ended, because no node has reported them in the current run.
   */
  restored(): void {
    for (const key of [...this.#now.links.keys()]) this.#add(undefined, { kind: "link-gone", key });
    this.watched(false);
  }

  #add(mark: Omit<Mark, "id"> | undefined, change: Change | undefined, by?: readonly string[]): void {
    this.#push(mark, change, this.#nowMs());
    this.onAdded({ mark, change, ...(by && { by }) });
  }

  #push(mark: Omit<Mark, "id"> | undefined, change: Change | undefined, atMs: number): void {
    if (change !== undefined) this.#now.apply(change);
    const markBytes = mark === undefined ? 0 : MARK_BYTES + 2 * mark.message.length;
    const idBytes = change?.kind === "neighbors" ? ID_BYTES * change.ids.length : 0;
    const bytes = ENTRY_BYTES + markBytes + idBytes;
    const numbered = mark === undefined ? undefined : { ...mark, id: this.#nextMarkId++ };
    const times = { atMs, version: this.#versions.next() };
    this.#entries.push({ ...times, bytes, mark: numbered, change });
    this.#bytes += bytes;
    this.sweep();
  }

  /** Removes expired entries, and then the oldest entries until the history fits its size limits. */
  sweep(): void {
    const { maxEntries, maxBytes } = this.#limits;
    const oldestMs = this.#nowMs() - WINDOW_MS;
    for (let entry = this.#entries[this.#first]; entry !== undefined; entry = this.#entries[this.#first]) {
      const tooOld = entry.atMs < oldestMs;
      if (!tooOld && this.size <= maxEntries && this.#bytes <= maxBytes) break;
      if (!tooOld) this.#evicted += 1;
      if (entry.change !== undefined) this.#base.apply(entry.change);
      this.#reachesMs = entry.atMs;
      this.#bytes -= entry.bytes;
      this.#first += 1;
    }
    if (this.#first > 1_024 && this.#first * 8 > this.#entries.length) {
      this.#entries = this.#entries.slice(this.#first);
      this.#first = 0;
    }
  }

  store(): HistoryStore {
    const { maxEntries, maxBytes } = this.#limits;
    return { entries: this.size, bytes: this.#bytes, maxEntries, maxBytes, evictedEntries: this.#evicted };
  }

  /**
   * Returns the newest `limit` annotations of the timeline, oldest first. Each annotation gets a rising version number
   * when it is added. Annotations up to `sinceVersion` are left out.
   */
  marks(limit: number, sinceVersion = 0): HistoryMark[] {
    const nowMs = this.#nowMs();
    const marks: HistoryMark[] = [];
    for (let at = this.#entries.length - 1; at >= this.#first && marks.length < limit; at -= 1) {
      const { atMs, version, mark } = this.#entries[at]!;
      if (version <= sinceVersion) break;
      if (mark !== undefined) marks.push({ ...mark, atMs, ageMs: Math.max(0, nowMs - atMs) });
    }
    return marks.reverse();
  }

  view(limit: number): HistoryView {
    this.sweep();
    const nowMs = this.#nowMs();
    const fromMs = Math.max(this.#reachesMs, nowMs - WINDOW_MS);
    return { atMs: nowMs, windowMs: WINDOW_MS, reachesAtMs: fromMs, store: this.store(), marks: this.marks(limit) };
  }

  /**
   * Returns the members and their gossip connections as they were at `momentMs`, or undefined if the history does not
   * reach back that far. For a moment in the future, it returns the present state.
   */
  at(momentMs: number): HistoryState | undefined {
    this.sweep();
    const nowMs = this.#nowMs();
    if (momentMs < Math.max(this.#reachesMs, nowMs - WINDOW_MS)) return undefined;
    const state = this.#base.copy();
    for (let at = this.#first; at < this.#entries.length; at += 1) {
      const { atMs, change } = this.#entries[at]!;
      if (atMs > momentMs) break;
      if (change !== undefined) state.apply(change);
    }
    const atMs = Math.min(momentMs, nowMs);
    return { atMs, ageMs: nowMs - atMs, ...state.view(atMs) };
  }
}

function linkMark(way: "up" | "down", { mesh, a, b }: Link, nameOf: NameOf): Omit<Mark, "id"> {
  const [node, peer] = [nameOf(a) ?? a, nameOf(b) ?? b];
  const message = way === "up" ? `${node} – ${peer}: link reported` : `${node} – ${peer}: link no longer reported`;
  return { kind: `link.${way}`, severity: "info", node, mesh, peer, message };
}
