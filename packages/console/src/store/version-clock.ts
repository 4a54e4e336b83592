/**
 * One version counter for all rows of data that the console streams to its clients. Each row stores the version of its
 * last change. An update for a client contains all rows that have changed since the last version sent to that client. A
 * slow client therefore costs no memory: it receives the current rows instead of every change that it missed.
 */
export class VersionClock {
  value = 0;

  next(): number {
    this.value += 1;
    return this.value;
  }
}

const MAX_REMOVALS = 1_024;

/**
 * Remembers the keys of removed rows, so that the console can list them in the updates that it streams to its clients.
 * Beyond `MAX_REMOVALS`, the oldest removals are forgotten. A client that may have missed a forgotten removal receives
 * a full snapshot instead of an update.
 */
export class Removals {
  readonly #versions: VersionClock;
  readonly #present: ReadonlyMap<string, unknown>;
  #rows: { key: string; version: number }[] = [];
  /**
   * Removals up to this version have been forgotten. A client whose data is older than this version needs a full
   * snapshot instead of only the changes.
   */
  horizon = 0;

  /**
   * `present` holds the rows that exist now. A row that was removed and then added again must not be reported as
   * removed.
   */
  constructor(versions: VersionClock, present: ReadonlyMap<string, unknown> = new Map()) {
    this.#versions = versions;
    this.#present = present;
  }

  get size(): number {
    return this.#rows.length;
  }

  add(key: string): void {
    this.#rows.push({ key, version: this.#versions.next() });
    if (this.#rows.length > MAX_REMOVALS) {
      const dropped = this.#rows.length - MAX_REMOVALS / 2;
      this.horizon = this.#rows[dropped - 1]!.version;
      this.#rows = this.#rows.slice(dropped);
    }
  }

  since(version: number): string[] {
    const keys = new Set<string>();
    for (let i = this.#rows.length - 1; i >= 0 && this.#rows[i]!.version > version; i -= 1)
      keys.add(this.#rows[i]!.key);
    return [...keys].filter((key) => !this.#present.has(key));
  }
}
