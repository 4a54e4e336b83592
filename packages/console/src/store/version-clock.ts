/**
 * One version counter for all data of the live stream. Each row stores the version of its last change, and an update
 * for a client contains all rows above that client's version. A slow client therefore costs no memory: it receives the
 * current state instead of the messages that it missed.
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
 * Remembers the keys of removed rows, so that updates of the live stream can list them. Beyond `MAX_REMOVALS`, the
 * oldest removals are forgotten. A client whose version is below `horizon` may have missed a forgotten removal, so it
 * receives a new snapshot.
 */
export class Removals {
  readonly #versions: VersionClock;
  readonly #present: ReadonlyMap<string, unknown>;
  #rows: { key: string; version: number }[] = [];
  /**
   * The oldest version from which a stream client can catch up with a delta. Removals before this version are
   * forgotten.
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
