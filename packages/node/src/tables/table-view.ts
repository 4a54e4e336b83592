/**
 * The newest value of each key of a topic, the same on every node: the change with the latest time wins, and the higher event id if two have the same one.
 * A change gets a later time than all that its node knew of the key, so it wins against these whatever the clocks say.
 *
 * Owner: Tables. Bound: `maxKeys` and `maxBytes`; deleted keys count by themselves, and the oldest are forgotten.
 */
import { isLaterChange, MAX_TIME_MS, MeshError, setNewest } from "@meshwork/protocol";
import { type Change, TableFile } from "./table-file.js";

export interface TableLimits {
  readonly maxKeys: number;
  readonly maxBytes: number;
}

/** The clocks of machines differ. */
export type WallClock = () => number;

/** What an entry takes on the disk besides its value, about. */
const KEY_BYTES = 200;

export type Listener = (key: string, value: unknown) => void;

interface Entry extends Change {
  readonly bytes: number;
}

export class TableView {
  readonly #name: string;
  readonly #limits: TableLimits;
  readonly #now: WallClock;
  readonly #values = new Map<string, Entry>();
  /** They still win against older events, which may come late. */
  readonly #deleted = new Map<string, Entry>();
  /** Times of changes that are being stored. */
  readonly #changing = new Map<string, number>();
  readonly #listeners = new Set<Listener>();
  readonly file: TableFile;
  #bytes = 0;
  #error: MeshError | undefined;

  constructor(name: string, path: string, limits: TableLimits, now: WallClock = Date.now) {
    this.#name = name;
    this.#now = now;
    this.#limits = limits;
    this.file = new TableFile(path, {
      bytes: () => this.#bytes + KEY_BYTES * this.size,
      changes: () => [...this.#values.values(), ...this.#deleted.values()].map(withoutBytes),
    });
  }

  /** Throws once the table has exceeded a limit. */
  get values(): ReadonlyMap<string, Change> {
    this.check();
    return this.#values;
  }

  /** A table above a limit forgets everything, because it would lack values from then on. */
  check(): void {
    if (this.#error !== undefined) throw this.#error;
  }

  get hasFailed(): boolean {
    return this.#error !== undefined;
  }

  get size(): number {
    return this.#values.size + this.#deleted.size;
  }

  /** Returns whether the change wins. `bytes`: the size of its value. */
  apply(change: Change, bytes: number): boolean {
    const { key, changedAtMs } = change;
    const known = this.#values.get(key) ?? this.#deleted.get(key);
    if (this.#error !== undefined) return false;
    if (changedAtMs > MAX_TIME_MS || (known !== undefined && !isLaterChange(change, known))) return false;
    this.#bytes += bytes - (this.#values.get(key)?.bytes ?? 0);
    const entry = { ...change, bytes };
    const isDeletion = change.value === undefined;
    if (isDeletion) this.#values.delete(key);
    else this.#values.set(key, entry);
    if (isDeletion) setNewest(this.#deleted, key, entry, this.#limits.maxKeys);
    else this.#deleted.delete(key);
    const { maxKeys, maxBytes } = this.#limits;
    if (this.#values.size > maxKeys) this.#exceeds(`${maxKeys} keys`);
    if (this.#bytes > maxBytes) this.#exceeds(`${maxBytes} bytes`);
    return this.#error === undefined;
  }

  #exceeds(limit: string): void {
    this.fail(new MeshError("MESH_E_OVERLOADED", `the table ${this.#name} has more than ${limit}, its limit`));
  }

  /** From now on, every use of the table throws this. */
  fail(error: MeshError): void {
    this.#error ??= error;
    this.#values.clear();
    this.#deleted.clear();
    this.file.discard();
  }

  /** Tells the program's listeners. One that throws does not keep the others from hearing of it. */
  tell({ key, value }: Change): void {
    for (const listener of [...this.#listeners]) {
      try {
        listener(key, value);
      } catch (error) {
        // As an error in any other callback: the program sees it, and decides.
        process.nextTick(() => {
          throw error;
        });
      }
    }
  }

  listen(listener: Listener): () => void {
    const own: Listener = (key, value) => listener(key, value);
    this.#listeners.add(own);
    return () => this.#listeners.delete(own);
  }

  /** Runs `work` with a time that wins against all that is known of the key, and against changes that are on their way. */
  async change<T>(key: string, work: (changedAtMs: number) => Promise<T>): Promise<T> {
    this.check();
    const known = this.#values.get(key) ?? this.#deleted.get(key);
    const changedAtMs = Math.max(this.#now(), (known?.changedAtMs ?? 0) + 1, (this.#changing.get(key) ?? 0) + 1);
    if (changedAtMs > MAX_TIME_MS)
      throw new MeshError("MESH_E_REFUSED", `${key} of ${this.#name} was changed in the year 9999; nothing is later`);
    this.#changing.set(key, changedAtMs);
    try {
      return await work(changedAtMs);
    } finally {
      if (this.#changing.get(key) === changedAtMs) this.#changing.delete(key);
    }
  }
}

const withoutBytes = ({ bytes: _, ...change }: Entry): Change => change;
