/**
 * Decides which messages were published before this hub first ran with its current disk. Such messages are called
 * history here, and are not delivered to the hub's clients.
 *
 * A session can be older than the disk, because a hub that has lost its logs gets its sessions back from other nodes.
 * Nothing is history for such a session, whose position says what it has missed. Each session therefore stores the
 * `disk` on which it began.
 *
 * At first, the decision is based on timestamps. But another hub's clock may be far behind, and its new messages must
 * not be mistaken for history. So when this hub completes its first pull from a node, it records which of that node's
 * events it now holds. Events of that node that arrive later are never history.
 *
 * Before that pull, nothing but the clocks can tell the two kinds apart. So the hub warns if it skips a message to which
 * a client has already subscribed.
 *
 * `Broker` owns this object and calls `close`. It holds one position and a set of at most `MAX_MET` node ids.
 */
import { CallTime, type HostClock, isPlausible, type ReadEvent, type Topic } from "@meshwork/events";
import { Incarnations, Position, positionFromText, positionToText, writerOf } from "@meshwork/log";
import type { NodeDirectory } from "@meshwork/node";
import { keepsTopic } from "@meshwork/protocol";
import type { HubProblems } from "../hub-problems.js";
import { isPosition } from "./session-record.js";
import type { SessionStore } from "./session-store.js";

const BEGUN = "begun";
/** The tolerated difference between the clocks of two hubs. */
const CLOCKS_MS = 10_000;
const RETRY_MS = 1_000;
const MAX_MET = 1_000;

interface Note {
  readonly version: 1;
  readonly begunMs: number;
  readonly disk?: number | undefined;
  readonly history?: string | undefined;
  /**
   * The ids of the nodes whose existing events the hub has recorded in the position `history`. Any other event of these
   * nodes counts as published after the hub's first start, whatever its timestamp.
   */
  readonly met?: readonly string[];
}

export interface HistoryOptions {
  readonly topic: Topic;
  readonly clock: HostClock;
  readonly store: Pick<SessionStore, "readNote" | "writeNote" | "isOfThisDisk" | "count">;
  readonly self: string;
  readonly directory: Pick<NodeDirectory, "entries" | "onChange">;
  readonly problems: HubProblems;
}

export class History {
  /** Identifies this disk by the time of the hub's first start with it. Undefined if that was before version 0.7.0. */
  disk: number | undefined;
  readonly #options: HistoryOptions;
  readonly #end = new AbortController();
  readonly #start: CallTime;
  #isFirstStart = false;
  #begunMs = 0;
  #events = new Position();
  /** The events that were on the local disk at startup. */
  #stored = new Position();
  #isRestored = false;
  #met = new Set<string>();
  #isPulling = false;
  #stopListening = () => {};
  #cancelRetry = () => {};

  constructor(options: HistoryOptions) {
    this.#options = options;
    this.#start = new CallTime(options.clock);
  }

  /** `stored` holds the events that were on the local disk at startup, before any replication. */
  start(stored: Position): void {
    const { topic, clock, store, self, directory } = this.#options;
    const note = store.readNote<Note>(BEGUN);
    // The hub has run before if it finds any of these: the stored time of its first start (`note`), stored sessions, or
    // events that it wrote. Checking only `note` would miss a hub that ran an earlier version or was killed during its
    // first start.
    const hasServed = note !== undefined || store.count > 0 || stored.endsOf(writerOf(self)).length > 0;
    const isKnown = hasServed && (stored.count > 0 || (note !== undefined && store.isOfThisDisk));
    this.#events = new Position(new Incarnations(stored.incarnations));
    this.#isFirstStart = !isKnown;
    this.disk = isKnown ? note?.disk : clock.wallMs();
    if (isKnown) this.#begunMs = note?.begunMs ?? 0;
    else this.#begin(clock.wallMs() - CLOCKS_MS);
    if (isKnown && note?.history !== undefined && isPosition(note.history)) {
      this.#events.merge(positionFromText(note.history));
      this.#met = new Set(Array.isArray(note.met) ? note.met : []);
    }
    this.#stored = stored;
    const stopRestores = topic.onOwnEventsRestored(() => {
      this.#isRestored = true;
    });
    const stopChanges = directory.onChange(() => void this.#meetKeepers());
    this.#stopListening = () => {
      stopRestores();
      stopChanges();
    };
    void this.#meetKeepers();
  }

  #begin(begunMs: number): void {
    this.#begunMs = begunMs;
    const { disk } = this;
    const note: Note = { version: 1, begunMs, disk, history: positionToText(this.#events), met: [...this.#met] };
    this.#options.store.writeNote(BEGUN, note);
  }

  /** Fetches the events of all keepers. Resolves with the ids of the nodes that were members all the time. */
  async pull(): Promise<readonly string[]> {
    const { topic, directory } = this.#options;
    const members = () => directory.entries({ mesh: topic.mesh }).map(({ id }) => id);
    const before = new Set(members());
    for await (const _ of topic.read({ last: 0, viaDisk: true, signal: this.#end.signal }));
    return members().filter((id) => before.has(id));
  }

  async #meetKeepers(): Promise<void> {
    const { topic, clock } = this.#options;
    const { signal } = this.#end;
    if (this.#met.size >= MAX_MET || this.#isPulling || signal.aborted) return;
    const { others, hasKeeper } = this.#unmet();
    if (!hasKeeper) return;
    this.#isPulling = true;
    this.#cancelRetry();
    try {
      const members = new Set(await this.pull());
      this.#meet(others.filter(({ id }) => members.has(id)).slice(0, MAX_MET), await topic.position());
    } catch {
      // The pull fails if a keeper does not answer. The timer below retries it.
    }
    this.#isPulling = false;
    // Look for new keepers again even after a successful pull, because one may have joined during the pull.
    if (!signal.aborted) this.#cancelRetry = clock.inBackground(RETRY_MS, () => void this.#meetKeepers());
  }

  #unmet() {
    const { topic, self, directory } = this.#options;
    const others = directory.entries({ mesh: topic.mesh }).filter(({ id }) => id !== self && !this.#met.has(id));
    return { others, hasKeeper: others.some(({ record }) => keepsTopic(record.keeps, topic.name)) };
  }

  /**
   * Registers a newly seen node that is not a keeper. All of that node's events then count as published after this
   * hub's first start, so the hub delivers them to its clients. The method does nothing until the hub has pulled from
   * every keeper, because a keeper may hold events that the node published before that start.
   */
  #meetIfProgram(id: string): void {
    if (this.#met.size === 0 || this.#met.size >= MAX_MET) return;
    const { others, hasKeeper } = this.#unmet();
    if (hasKeeper || !others.some((other) => other.id === id)) return;
    this.#met.add(id);
    this.#begin(this.#begunMs);
  }

  #meet(nodes: readonly { readonly id: string }[], stored: Position): void {
    this.#events = this.#events.rebasedOn(new Incarnations(stored.incarnations));
    for (const { id } of nodes) {
      this.#met.add(id);
      this.#events.merge(stored.onlyWriter(writerOf(id)));
    }
    this.#begin(this.#begunMs);
  }

  /** Whether an event that arrives now is history, if the node `id` has written it at `timeMs`. */
  covers(id: string, timeMs: number): boolean {
    return !this.#met.has(id) && this.#isBefore(timeMs);
  }

  /** Whether this time is before the hub's first start. */
  #isBefore(timeMs: number): boolean {
    const { clock } = this.#options;
    if (this.#isFirstStart && !isPlausible(this.#begunMs) && isPlausible(this.#start.wallMs - CLOCKS_MS))
      this.#begin(this.#start.wallMs - CLOCKS_MS);
    if (timeMs >= this.#begunMs) return false;
    // The hub's first start cannot be later than the start of this process. If the stored time of the first start is
    // later, the clock was ahead when that time was stored, so correct it.
    const latestMs = clock.wallMs() - this.#start.agoMs - CLOCKS_MS;
    if (latestMs < this.#begunMs - CLOCKS_MS) this.#begin(latestMs);
    return timeMs < this.#begunMs;
  }

  has(event: ReadEvent): boolean {
    const { id } = event.from;
    if (!this.#isBefore(event.time)) return false;
    // Unless other nodes have sent this node's events back, the hub has written the event while its clock was behind.
    if (id === this.#options.self && !this.#isRestored) return event.isIn(this.#stored);
    if (!this.#met.has(id)) this.#meetIfProgram(id);
    return !this.#met.has(id) || event.isIn(this.#events);
  }

  /** Call this if the event is history, and a client has subscribed to its MQTT topic. Warns once for each node. */
  warnOfSkipping({ from, time }: ReadEvent): void {
    const { self, problems } = this.#options;
    if (from.id === self) return;
    const seconds = Math.round((this.#begunMs + CLOCKS_MS - time) / 1_000);
    problems.raise(
      "mqtt-history-skipped",
      from.id,
      `subscribers do not get the messages that ${from.name ?? from.id} published before this hub's first start. ` +
        `The first of them is dated ${seconds} s before that start. If it is newer, check the clocks of both machines`,
    );
  }

  close(): void {
    this.#end.abort();
    this.#stopListening();
    this.#cancelRetry();
  }
}
