/** Reads the files in which members record the events that they have appended or read. */
import { closeSync, existsSync, fstatSync, openSync, readFileSync, readSync } from "node:fs";
import { EventSet, type Events } from "./events.js";

/** Yields each complete line of a growing file once. */
class Lines {
  readonly #file: string;
  #at = 0;

  constructor(file: string) {
    this.#file = file;
  }

  next(): string[] {
    if (!existsSync(this.#file)) return [];
    const descriptor = openSync(this.#file, "r");
    try {
      const bytes = Buffer.alloc(Math.max(0, fstatSync(descriptor).size - this.#at));
      readSync(descriptor, bytes, 0, bytes.length, this.#at);
      const end = bytes.lastIndexOf("\n") + 1;
      this.#at += end;
      return bytes.toString("utf8", 0, end).split("\n").slice(0, -1);
    } finally {
      closeSync(descriptor);
    }
  }
}

/** An event whose `append` has ended. */
export interface Appended {
  readonly life: string;
  readonly n: number;
  readonly askedAtMs: number;
  readonly atMs: number;
  /**
   * How many keepers have confirmed the event. Undefined if `append` has failed, in which case the event may or may not
   * be stored.
   */
  readonly copies?: number;
  readonly error?: string;
}

export class AppendedEvents {
  readonly #file: string;
  readonly #lines: Lines;
  readonly #promised = new EventSet();

  constructor(file: string) {
    this.#file = file;
    this.#lines = new Lines(file);
  }

  /** Returns the appends that were recorded since the last call. */
  next(): Appended[] {
    const appended = this.#lines.next().map((line): Appended => JSON.parse(line));
    for (const { life, n, copies } of appended) if (copies !== undefined) this.#promised.add(life, n);
    return appended;
  }

  get promised(): Events {
    return this.#promised.events;
  }

  find(life: string, n: number): Appended | undefined {
    if (!existsSync(this.#file)) return undefined;
    const line = readFileSync(this.#file, "utf8")
      .split("\n")
      .find((each) => each.startsWith(`{"life":"${life}","n":${n},`));
    return line === undefined ? undefined : JSON.parse(line);
  }
}

export class ReadEvents {
  readonly #lines: Lines;
  readonly #got = new EventSet();

  constructor(file: string) {
    this.#lines = new Lines(file);
  }

  /**
   * Reads the new lines of the file in which a reader records its events. Returns the events that the reader received
   * twice.
   */
  next(): Events {
    const again = new EventSet();
    for (const line of this.#lines.next())
      for (const name of JSON.parse(line).names) if (!this.#got.addNamed(name)) again.addNamed(name);
    return again.events;
  }

  get got(): Events {
    return this.#got.events;
  }
}
