/**
 * What happened with a kept topic within the last week: how it grew, when each writer wrote last, and how far each reader has got, also one that is away.
 * It stands beside the log, in the file `activity`, so that a keeper that starts again still knows it. Without the file, the keeper begins to watch anew.
 *
 * Owner: KeptTopic, whose node calls `note` every ten seconds, and at the end `store`. Bounds: `MAX_READERS` and `MAX_WRITERS`; those that were there longest ago leave first.
 */
import { createHash } from "node:crypto";
import { readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Log, Position } from "@meshwork/log";
import {
  type CountAt,
  dropOldest,
  type TopicActivity as Figures,
  readerName,
  setNewest,
  type TopicReaderFigures,
} from "@meshwork/protocol";
import type { ReaderHooks } from "@meshwork/replicator";

const FILE = "activity";
const MAX_READERS = 100;
const MAX_WRITERS = 1_000;
const SHOWN_WRITERS = 100;
const STORE_MS = 60_000;
const [LEAST_RATE_MS, RATE_MS] = [60_000, 300_000];
/** Programs that read live for so long are missed when they are away. */
const CONSTANT_MS = 60_000;

/** A node that reads this topic, or did, or a program beside it. It may do so several times at once: then its newest stream counts. */
interface Reader {
  readonly id: string;
  name: string | undefined;
  readonly client?: string | undefined;
  readonly taken: Growth;
  /** Unix time. Undefined while it is connected. */
  leftAtMs: number | undefined;
  /** It read live for a while. Others, such as a script that runs at night, may well be behind. */
  isConstant: boolean;
}

export interface Follower {
  readonly id: string;
  readonly name: string | undefined;
  /** The program beside this node that reads. */
  readonly client?: string | undefined;
  /** Whether it waits for further events. */
  readonly isLive: boolean;
  readonly untaken?: (() => number) | undefined;
}

export interface Followed extends ReaderHooks {
  readonly onStart: (position: Position) => void;
  readonly onEnd: () => void;
}

interface Session {
  readonly reader: Reader;
  readonly sinceMs: number;
  readonly isLive: boolean;
  /** How many events of the topic its program has not taken yet. */
  readonly behind: () => number;
  /** The file that it reads. */
  file: string;
  /** When the last event that it got was appended. */
  timeMs: number;
}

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
  readonly #directory: string;
  readonly #events: Growth;
  readonly #writers: Map<string, Writer>;
  readonly #readers = new Map<string, Reader>();
  readonly #sessions = new Map<string, Session>();
  #hasChanged = false;
  #storedAtMs = Date.now();

  constructor(log: Log, directory: string) {
    this.#log = log;
    this.#directory = directory;
    const { events, writers, readers } = read(directory);
    this.#events = new Growth(events);
    this.#writers = new Map(writers);
    // This keeper has ended without their farewell.
    for (const { taken, ...reader } of readers)
      this.#readers.set(reader.id, { ...reader, leftAtMs: reader.leftAtMs ?? Date.now(), taken: new Growth(taken) });
    this.#update();
  }

  get size(): number {
    return this.#readers.size;
  }

  /** `untaken`: events that the program was given and has not finished. Default: as the reader tells. Call `onEnd` when it has left. */
  follow({ isLive, untaken, ...who }: Follower): Followed {
    let [sent, taken]: [number, number | undefined] = [0, undefined];
    let session: Session | undefined;
    // Earlier versions do not tell.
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

  #begin({ id: node, name, client }: Omit<Follower, "isLive">, how: Pick<Session, "isLive" | "behind">): Session {
    const id = client === undefined ? node : createHash("sha256").update(`${node} ${client}`).digest("hex");
    const known = this.#readers.get(id);
    const reader = known ?? { id, name, client, taken: new Growth(), leftAtMs: undefined, isConstant: false };
    Object.assign(reader, { name: name ?? reader.name, leftAtMs: undefined });
    // The newest comes last.
    setNewest(this.#readers, id, reader, MAX_READERS);
    const session = { ...how, reader, sinceMs: Date.now(), file: "", timeMs: 0 };
    this.#sessions.set(id, session);
    return session;
  }

  #end(session: Session): void {
    const { reader } = session;
    // It may already read again.
    if (this.#sessions.get(reader.id) !== session) return;
    this.#sessions.delete(reader.id);
    this.#look(session);
    reader.leftAtMs = Date.now();
    this.#hasChanged = true;
  }

  /** New events within the last minutes. Undefined while that is not known. */
  get eventsPerMinute(): number | undefined {
    this.#update();
    const nowMs = Date.now();
    const sinceMs = Math.max(nowMs - RATE_MS, this.#events.points[0]![0]);
    if (nowMs - sinceMs < LEAST_RATE_MS) return undefined;
    return ((this.#events.last![1] - this.#events.at(sinceMs)!) / (nowMs - sinceMs)) * 60_000;
  }

  get readers(): readonly ReaderProgress[] {
    this.#update();
    const [nowMs, events] = [Date.now(), this.#events.last?.[1] ?? 0];
    return [...this.#readers.values()].map((reader) => {
      const { id, name, client, leftAtMs, isConstant } = reader;
      const session = this.#sessions.get(id);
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

  #look({ reader, behind, isLive, sinceMs }: Session): void {
    const nowMs = Date.now();
    reader.taken.add(nowMs, Math.max(0, this.#log.seen.distinctCount - behind()));
    reader.isConstant ||= isLive && nowMs - sinceMs >= CONSTANT_MS;
  }

  /** Looks what has changed. */
  #update(): void {
    const nowMs = Date.now();
    const { seen } = this.#log;
    for (const session of this.#sessions.values()) this.#look(session);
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

  note(): void {
    this.#update();
    if (Date.now() - this.#storedAtMs >= STORE_MS) this.store();
  }

  store(): void {
    this.#update();
    this.#storedAtMs = Date.now();
    if (!this.#hasChanged) return;
    const stored: Stored = {
      events: this.#events.points,
      writers: [...this.#writers],
      readers: [...this.#readers.values()].map((reader) => ({ ...reader, taken: reader.taken.points })),
    };
    try {
      const file = join(this.#directory, FILE);
      writeFileSync(`${file}.new`, JSON.stringify(stored), { mode: 0o600 });
      renameSync(`${file}.new`, file);
      this.#hasChanged = false;
    } catch {
      // The disk may be full. It is tried again.
    }
  }
}

function read(directory: string): Stored {
  try {
    const { events, writers, readers } = JSON.parse(readFileSync(join(directory, FILE), "utf8")) as Stored;
    return { events: [...events], writers: [...writers], readers: [...readers] };
  } catch {
    return { events: [], writers: [], readers: [] };
  }
}

const MAX_POINTS = 300;
const KEPT_MS = 8 * 86_400_000;
/** Points this close together are equally precise, however new they are. */
const PRECISE_MS = 3_600_000;

/** A count over the last week. It grows, and may fall when a disk has lost events. Recent times are precise, earlier ones ever coarser. Bound: `MAX_POINTS`. */
export class Growth {
  readonly #points: CountAt[];

  constructor(points: readonly CountAt[] = []) {
    this.#points = [...points];
  }

  get points(): readonly CountAt[] {
    return this.#points;
  }

  get last(): CountAt | undefined {
    return this.#points.at(-1);
  }

  add(atMs: number, count: number): void {
    if (count === this.last?.[1]) return;
    this.#points.push([atMs, count]);
    while (this.#points.length > 2 && this.#points[1]![0] < atMs - KEPT_MS) this.#points.shift();
    if (this.#points.length > MAX_POINTS) this.#points.splice(this.#leastUseful(atMs), 1);
  }

  /** Undefined before the first point. */
  at(atMs: number): number | undefined {
    return this.#points.findLast((point) => point[0] <= atMs)?.[1];
  }

  /** When there first were more than this. */
  firstAbove(count: number): number | undefined {
    return this.#points.find((point) => point[1] > count)?.[0];
  }

  /** The point whose neighbours are closest, compared with its age. */
  #leastUseful(nowMs: number): number {
    let [least, found] = [Number.POSITIVE_INFINITY, 1];
    for (let at = 1; at < this.#points.length - 1; at++) {
      const [before, [atMs], after] = [this.#points[at - 1]!, this.#points[at]!, this.#points[at + 1]!];
      const use = (after[0] - before[0]) / (nowMs - atMs + PRECISE_MS);
      if (use < least) [least, found] = [use, at];
    }
    return found;
  }
}
