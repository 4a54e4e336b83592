/**
 * The console's event log holds the latest things that happened in the mesh, for the dashboard and `GET /api/events`.
 * Events from before the console's last restart have no valid ids, and are listed only if the caller passes `maxAgeMs`.
 * `ConsoleModel` owns the log. When the log is full, the oldest events are dropped.
 */

import { dropOldest } from "@meshwork/base";
import type { ConsoleClock } from "../ports/clock.js";
import type { EventView } from "../schemas/api-types.js";
import type { VersionClock } from "../store/version-clock.js";

export interface EventInput {
  readonly severity: EventView["severity"];
  readonly kind: string;
  readonly node: string | null;
  readonly mesh: string | null;
  /** Names of the nodes that reported the event. */
  readonly by?: readonly string[];
  readonly message: string;
}

interface Row extends Omit<EventInput, "by"> {
  readonly by: readonly string[];
  readonly id: number;
  readonly atMs: number;
  readonly seenMs: number;
  readonly version: number;
}

export interface EventFilter {
  readonly mesh?: string | undefined;
  /** Selects the events about the node with this name, and the events that it reported about other nodes. */
  readonly node?: string | undefined;
  readonly maxAgeMs?: number | undefined;
}

export const MAX_EVENTS = 5_000;
/**
 * The event log also keeps a short list of recent events for each node. The maximum number of these lists is the event
 * log's capacity divided by this number.
 */
const EVENTS_PER_NODE = 5;

export class EventLog {
  readonly #versions: VersionClock;
  readonly #clock: ConsoleClock;
  readonly #onEvent: (event: EventInput) => void;
  readonly #max: number;
  readonly #ofNodes: NodeEvents<Row>;
  #rows: Row[] = [];
  /** The events from before the console's last restart, oldest first. */
  #past: readonly Row[] = [];
  #nextId = 1;

  constructor(
    versions: VersionClock,
    clock: ConsoleClock,
    onEvent: (event: EventInput) => void = () => {},
    max = MAX_EVENTS,
  ) {
    this.#versions = versions;
    this.#clock = clock;
    this.#onEvent = onEvent;
    this.#max = max;
    this.#ofNodes = new NodeEvents(max / EVENTS_PER_NODE);
  }

  get size(): number {
    return this.#rows.length;
  }

  /**
   * The total number of events in the separate lists that hold each node's last events. The newest of these events are
   * in the main log too.
   */
  get nodeEvents(): number {
    return this.#ofNodes.size;
  }

  add(event: EventInput, agoMs = 0): void {
    const { nowMs, wallMs } = this.#clock;
    const { by = [] } = event;
    const times = { atMs: wallMs() - agoMs, seenMs: nowMs() - agoMs };
    const row = { ...event, by, id: this.#nextId, ...times, version: this.#versions.next() };
    this.#rows.push(row);
    this.#ofNodes.add(row, new Set(event.node === null ? by : [event.node, ...by]));
    this.#nextId += 1;
    this.#onEvent(event);
    // Trim in blocks, because removing events one by one would move the whole array each time.
    if (this.#rows.length > this.#max * 1.25) this.#rows = this.#rows.slice(-this.#max);
  }

  /** Restores events of earlier runs, which must be sorted oldest first. `atMs` is wall-clock time. */
  restore(events: readonly (EventInput & { readonly atMs: number })[]): void {
    const version = this.#versions.next();
    const originMs = this.#clock.wallMs() - this.#clock.nowMs();
    this.#past = events
      .slice(-this.#max)
      .map(({ by = [], atMs, ...event }) => ({ ...event, by, id: 0, atMs, seenMs: atMs - originMs, version }));
  }

  newestFirst(limit: number, sinceVersion = 0, filter: EventFilter = {}): EventView[] {
    const nowMs = this.#clock.nowMs();
    const ofRun = filter.node === undefined ? this.#rows : this.#rowsOf(filter.node);
    const rows = filter.maxAgeMs === undefined ? ofRun : [...this.#pastOf(filter.node), ...ofRun];
    const views: EventView[] = [];
    for (let i = rows.length - 1; i >= 0 && views.length < limit; i -= 1) {
      const { seenMs, version, by, ...row } = rows[i]!;
      const ageMs = Math.max(0, nowMs - seenMs);
      if (version <= sinceVersion || ageMs > (filter.maxAgeMs ?? ageMs)) break;
      if (filter.mesh === undefined || filter.mesh === row.mesh) views.push({ ...row, by: [...by], ageMs });
    }
    return views;
  }

  /**
   * Returns the full node name that begins with `prefix`, or undefined if there is no unique match. It searches the
   * nodes that have events in this log, including nodes that departed before the console's last restart.
   */
  nameOf(prefix: string): string | undefined {
    const names = new Set([...this.#past, ...this.#rows].map(({ node }) => node));
    if (names.has(prefix)) return prefix;
    const [name, ...others] = [...names].filter((each) => each?.startsWith(prefix));
    return others.length === 0 ? (name ?? undefined) : undefined;
  }

  /**
   * Returns a node's events, oldest first. Most come from `#rows`, the log of all nodes' events. Events that this log
   * has already dropped come from `#ofNodes`, which keeps the last few events of each node.
   */
  #rowsOf(name: string): readonly Row[] {
    const oldestId = this.#rows[0]?.id ?? 0;
    const older = this.#ofNodes.of(name).filter(({ id }) => id < oldestId);
    return [...older, ...this.#rows.filter((row) => isAbout(row, name))];
  }

  #pastOf(name: string | undefined): readonly Row[] {
    return name === undefined ? this.#past : this.#past.filter((row) => isAbout(row, name));
  }
}

function isAbout({ node, by }: Row, name: string): boolean {
  return node === name || by.includes(name);
}

/**
 * Keeps the last `PER_NODE` events of each node, even if events of busier nodes have pushed them out of the console's
 * event log. `EventLog` owns this object. If more than `maxNodes` nodes have events here, the node that has gone
 * longest without an event is evicted.
 */
const PER_NODE = 10;

export class NodeEvents<Event> {
  readonly #maxNodes: number;
  /** Each node's events, oldest first, by node name. The map is ordered by the time of each node's last event. */
  readonly #byNode = new Map<string, readonly Event[]>();

  constructor(maxNodes: number) {
    this.#maxNodes = maxNodes;
  }

  get size(): number {
    let size = 0;
    for (const events of this.#byNode.values()) size += events.length;
    return size;
  }

  of(name: string): readonly Event[] {
    return this.#byNode.get(name) ?? [];
  }

  add(event: Event, names: ReadonlySet<string>): void {
    for (const name of names) {
      const events = [...this.of(name).slice(1 - PER_NODE), event];
      this.#byNode.delete(name);
      this.#byNode.set(name, events);
    }
    dropOldest(this.#byNode, this.#maxNodes);
  }
}
