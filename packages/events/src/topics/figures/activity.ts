/**
 * Records the last week's activity of a kept topic: its growth, when each writer last wrote, and each reader's
 * progress. Disconnected readers are included. The data is stored in the file `activity` next to the log, so that it
 * survives a restart of the keeper. If the file is missing, the keeper starts with empty statistics.
 *
 * A `Replica` owns this class, and `Topics` calls `sample` every ten seconds. Beyond `MAX_READERS` readers or
 * `MAX_WRITERS` writers, the least recently active entries are evicted.
 */
import { createHash } from "node:crypto";
import { dropOldest, LazyMap, setNewest } from "@meshwork/base";
import { type Folder, type Log, type Position, SmallFile } from "@meshwork/log";
import { type CountAt, type TopicActivity as Figures, readerName, type TopicReaderFigures } from "@meshwork/protocol";
import type { ReaderHooks } from "@meshwork/replicator";
import type { HostClock } from "../../host.js";
import { isPlausible } from "../../time/mesh-clock.js";
import { Growth, KEPT_MS } from "./growth.js";

const fileIn = (folder: Folder) => new SmallFile(folder, "activity", "activity");
const MAX_READERS = 100;
const MAX_WRITERS = 1_000;
const SHOWN_WRITERS = 100;
const STORE_MS = 60_000;
const [LEAST_RATE_MS, RATE_MS] = [60_000, 300_000];
/**
 * A program whose live read has lasted this long counts as a permanent reader. Such a reader is expected to stay
 * connected and to keep up.
 */
const CONSTANT_MS = 60_000;

/**
 * A node, or a client of a node, that reads the topic or has read it. If it has several open streams, `trackedOf`
 * chooses the stream that stands for it.
 */
interface Reader {
  readonly id: string;
  name: string | undefined;
  readonly client?: string | undefined;
  readonly taken: Growth;
  /** The Unix time at which the reader left. Undefined while it is connected. */
  leftAtMs: number | undefined;
  /**
   * Whether the reader has kept a live read open for at least `CONSTANT_MS`. Such a reader is expected to keep up with
   * new events. Other readers, such as a nightly script, are expected to lag.
   */
  isConstant: boolean;
}

export interface TrackedReader {
  readonly id: string;
  readonly name: string | undefined;
  /** The name of the client on whose behalf the node reads, such as an HTTP client. */
  readonly client?: string | undefined;
  /** Whether the reader waits for further events. */
  readonly isLive: boolean;
  /**
   * Counts the events that a reader on this node has received but not yet processed. A reader on another node reports
   * its progress itself.
   */
  readonly untaken?: (() => number) | undefined;
}

export interface Tracker extends ReaderHooks {
  readonly onStart: (position: Position) => void;
  readonly onEnd: () => void;
}

interface Session {
  readonly reader: Reader;
  readonly sinceMs: number;
  readonly isLive: boolean;
  /** Returns the reader's lag: the number of the topic's events that its program has not processed yet. */
  readonly behind: () => number;
  /** The log file that is currently being read. */
  file: string;
  /** The timestamp of the last event that was sent to the reader. */
  timeMs: number;
}

/** Returns the newest live stream of a reader, or its newest stream if none is live. */
const trackedOf = (sessions: readonly Session[] = []): Session | undefined =>
  sessions.findLast(({ isLive }) => isLive) ?? sessions.at(-1);

/** How far a reader has got. */
export interface ReaderProgress extends Omit<TopicReaderFigures, "isLate"> {
  readonly file: string;
  readonly timeMs: number;
}

interface Writer {
  events: number;
  atMs: number | undefined;
}

interface Stored {
  readonly events: readonly CountAt[];
  readonly writers: readonly (readonly [id: string, writer: Writer])[];
  readonly readers: readonly (Omit<Reader, "taken"> & { readonly taken: readonly CountAt[] })[];
}

export class TopicActivity {
  readonly #log: Log;
  readonly #folder: Folder;
  readonly #clock: HostClock;
  readonly #events: Growth;
  readonly #writers: Map<string, Writer>;
  readonly #readers = new Map<string, Reader>();
  /** The open streams of each connected reader, the oldest first. */
  readonly #sessions = new LazyMap<Reader, Session[]>();
  #hasChanged = false;
  #storedAtMs: number;
  /** No time in these figures is later than this Unix time. */
  #latestMs = Number.POSITIVE_INFINITY;

  constructor(log: Log, folder: Folder, clock: HostClock) {
    this.#log = log;
    this.#folder = folder;
    this.#clock = clock;
    this.#storedAtMs = clock.nowMs();
    const { events, writers, readers } = read(folder);
    this.#events = new Growth(events);
    this.#writers = new Map(writers);
    // Readers that were still connected when this keeper last stopped are treated as having left now.
    for (const { taken, ...reader } of readers)
      this.#readers.set(reader.id, {
        ...reader,
        leftAtMs: reader.leftAtMs ?? this.#clock.wallMs(),
        taken: new Growth(taken),
      });
    this.#update();
  }

  get size(): number {
    return this.#readers.size;
  }

  /** Returns the hooks that record a reader's progress. Call `onEnd` when the reader has left. */
  track({ isLive, untaken, ...who }: TrackedReader): Tracker {
    let [sent, taken]: [number, number | undefined] = [0, undefined];
    let session: Session | undefined;
    // Readers of earlier versions do not report how many events they have processed, so assume that they keep up.
    const told = () => (taken === undefined ? 0 : Math.max(0, sent - taken));
    return {
      onStart: (position) => {
        const behind = () => position.countDistinctLacking(this.#log.seen) + (untaken ?? told)();
        session = this.#begin(who, { isLive, behind });
      },
      onFile: (file) => {
        if (session !== undefined) session.file = file;
      },
      onSent: (batches) => {
        for (const { first, last } of batches) sent += last - first + 1;
        if (session !== undefined) session.timeMs = batches.at(-1)!.timeMs;
      },
      onTaken: (events) => {
        taken = events;
      },
      onEnd: () => {
        if (session !== undefined) this.#end(session);
      },
    };
  }

  #begin({ id: node, name, client }: Omit<TrackedReader, "isLive">, how: Pick<Session, "isLive" | "behind">): Session {
    const id = client === undefined ? node : createHash("sha256").update(`${node} ${client}`).digest("hex");
    const known = this.#readers.get(id);
    const reader = known ?? { id, name, client, taken: new Growth(), leftAtMs: undefined, isConstant: false };
    Object.assign(reader, { name: name ?? reader.name, leftAtMs: undefined });
    setNewest(this.#readers, id, reader, MAX_READERS);
    const session = { ...how, reader, sinceMs: this.#clock.nowMs(), file: "", timeMs: 0 };
    const sessions = this.#sessions.get(reader) ?? [];
    sessions.push(session);
    this.#sessions.set(reader, sessions);
    return session;
  }

  #end(session: Session): void {
    const { reader } = session;
    const others = this.#sessions.get(reader)?.filter((other) => other !== session) ?? [];
    // The reader has left only when its last stream has ended.
    if (others.length > 0) {
      this.#sessions.set(reader, others);
      return;
    }
    this.#sessions.delete(reader);
    this.#sampleReader(session);
    reader.leftAtMs = this.#clock.wallMs();
    this.#hasChanged = true;
  }

  /** The rate of new events over the last five minutes. Undefined until the keeper has a minute of samples. */
  get eventsPerMinute(): number | undefined {
    this.#update();
    const nowMs = this.#clock.wallMs();
    const sinceMs = Math.max(nowMs - RATE_MS, this.#events.points[0]![0]);
    if (nowMs - sinceMs < LEAST_RATE_MS) return undefined;
    return ((this.#events.last![1] - this.#events.at(sinceMs)!) / (nowMs - sinceMs)) * 60_000;
  }

  get readers(): readonly ReaderProgress[] {
    this.#update();
    const [nowMs, events] = [this.#clock.wallMs(), this.#events.last?.[1] ?? 0];
    return [...this.#readers.values()].map((reader) => {
      const { id, name, client, leftAtMs, isConstant } = reader;
      const session = trackedOf(this.#sessions.get(reader));
      const taken = reader.taken.last?.[1] ?? 0;
      const behind = Math.max(0, events - taken);
      return {
        id,
        name,
        ...(client !== undefined && { client }),
        behind,
        file: session?.file ?? "",
        timeMs: session?.timeMs ?? 0,
        behindMs: behind === 0 ? 0 : Math.max(0, nowMs - (this.#events.firstAbove(taken) ?? nowMs)),
        awayMs: leftAtMs === undefined ? undefined : Math.max(0, nowMs - leftAtMs),
        isConstant: isConstant || session?.isLive === true,
      };
    });
  }

  /** The ids of the writers. The writer whose events have arrived last comes last. */
  get writerIds(): string[] {
    this.#update();
    return [...this.#writers.keys()];
  }

  get figures(): Figures {
    this.#update();
    const writers = [...this.#writers].map(([id, writer]) => ({ id, ...writer }));
    return {
      events: this.#events.points,
      readers: [...this.#readers.values()].map(({ taken, ...reader }) => ({
        id: reader.id,
        ...(reader.client !== undefined && { name: readerName(reader) }),
        taken: taken.points,
      })),
      writers: writers.sort((one, other) => (other.atMs ?? 0) - (one.atMs ?? 0)).slice(0, SHOWN_WRITERS),
    };
  }

  /** Returns the figures of one writer, even if it is not among the most recently active writers. */
  figuresOf(id: string): Figures {
    this.#update();
    const events = this.#log.seen.onlyWriter(id).count;
    return {
      events: [],
      readers: [],
      writers: events === 0 ? [] : [{ id, events, atMs: this.#writers.get(id)?.atMs }],
    };
  }

  #sampleReader({ reader, behind, isLive, sinceMs }: Session): void {
    const nowMs = this.#clock.wallMs();
    reader.taken.add(nowMs, Math.max(0, this.#log.seen.distinctCount - behind()));
    reader.isConstant ||= isLive && this.#clock.nowMs() - sinceMs >= CONSTANT_MS;
  }

  /** Moves the times from before the clock was set back to the present. */
  #notAfter(nowMs: number): void {
    const wasSetBack = nowMs < this.#latestMs;
    this.#latestMs = nowMs;
    if (!wasSetBack) return;
    this.#events.notAfter(nowMs);
    for (const reader of this.#readers.values()) {
      reader.taken.notAfter(nowMs);
      reader.leftAtMs &&= Math.min(reader.leftAtMs, nowMs);
    }
    for (const [id, { events, atMs = 0 }] of this.#writers)
      if (atMs > nowMs) this.#writers.set(id, { events, atMs: nowMs });
  }

  #update(): void {
    const nowMs = this.#clock.wallMs();
    if (isPlausible(nowMs)) this.#notAfter(nowMs);
    const { seen } = this.#log;
    for (const sessions of this.#sessions.values()) this.#sampleReader(trackedOf(sessions)!);
    for (const [id, { leftAtMs }] of this.#readers)
      if (leftAtMs !== undefined && leftAtMs < nowMs - KEPT_MS) this.#readers.delete(id);
    const events = seen.distinctCount;
    if (events === this.#events.last?.[1]) return;
    const isFirst = this.#events.last === undefined;
    this.#events.add(nowMs, events);
    this.#hasChanged = true;
    for (const writer of seen.writers) {
      const count = seen.onlyWriter(writer).count;
      const known = this.#writers.get(writer);
      if (known?.events === count) continue;
      this.#writers.delete(writer);
      this.#writers.set(writer, { events: count, atMs: isFirst ? undefined : nowMs });
    }
    dropOldest(this.#writers, MAX_WRITERS);
  }

  sample(): void {
    this.#update();
    if (this.#clock.nowMs() - this.#storedAtMs >= STORE_MS) this.store();
  }

  store(): void {
    this.#update();
    this.#storedAtMs = this.#clock.nowMs();
    if (!this.#hasChanged) return;
    const stored: Stored = {
      events: this.#events.points,
      writers: [...this.#writers],
      readers: [...this.#readers.values()].map((reader) => ({ ...reader, taken: reader.taken.points })),
    };
    try {
      fileIn(this.#folder).write(stored);
      this.#hasChanged = false;
    } catch {
      // Ignore the error, such as a full disk. The file holds only statistics, and a later sample writes it again.
    }
  }
}

function read(folder: Folder): Stored {
  const stored = fileIn(folder).read((content): Stored => {
    const { events, writers, readers } = content as unknown as Stored;
    return { events: [...events], writers: [...writers], readers: [...readers] };
  });
  return stored ?? { events: [], writers: [], readers: [] };
}
