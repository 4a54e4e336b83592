/**
 * Tracks the leaves that a member knows. A home knows its own leaves. Homes also stream reports about their leaves to
 * the keepers of the roster, so these keepers know the leaves of other homes too. If two homes list a leaf, the more
 * recent entry is used.
 *
 * `MemberLeaves` owns this object. An entry is removed when the leaf disconnects from its home, or when that home's
 * stream of reports ends.
 */
import { type DirectoryChange, type DirectoryEntry, type LeafReport, NameIndex } from "@meshwork/protocol";

interface Stay {
  readonly entry: DirectoryEntry;
  readonly home: string;
}

export type Departure = Pick<LeafReport, "hasStopped" | "silentMs">;

export class KnownLeaves {
  readonly names = new NameIndex<DirectoryEntry>();
  /** The homes that list each leaf, by the leaf's id. The most recent home comes last. */
  readonly #stays = new Map<string, readonly Stay[]>();
  readonly #listeners = new Set<(change: DirectoryChange) => void>();

  get size(): number {
    return this.#stays.size;
  }

  get(id: string): Stay | undefined {
    return this.#stays.get(id)?.at(-1);
  }

  /** Yields each leaf once for each home that lists it. */
  *entriesAtAllHomes(): Generator<DirectoryEntry> {
    for (const stays of this.#stays.values()) for (const { entry } of stays) yield entry;
  }

  onChange(listener: (change: DirectoryChange) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /**
   * Records that the leaf is connected to `home`. The new entry replaces any earlier entry for the same leaf and home.
   * Returns a function that removes the new entry; the function does nothing once that entry has been replaced.
   */
  add(entry: DirectoryEntry, home: string): (departure: Departure) => void {
    const stay = { entry, home };
    const previous = this.get(entry.id)?.entry;
    const others = this.#stays.get(entry.id)?.filter((each) => each.home !== home) ?? [];
    this.#stays.set(entry.id, [...others, stay]);
    this.names.add(entry);
    const atMs = performance.now();
    this.#notify(previous === undefined ? { kind: "joined", entry, atMs } : { kind: "updated", entry, previous, atMs });
    return (departure) => this.#remove(stay, departure);
  }

  #remove(stay: Stay, { hasStopped, silentMs = 0 }: Departure): void {
    const { id, mesh } = stay.entry;
    const stays = this.#stays.get(id);
    if (!stays?.includes(stay)) return;
    if (stays.length > 1)
      return void this.#stays.set(
        id,
        stays.filter((each) => each !== stay),
      );
    this.#stays.delete(id);
    this.names.remove(mesh, id);
    const atMs = performance.now();
    this.#notify({
      kind: hasStopped ? "left" : "expired",
      entry: { ...stay.entry, receivedAtMs: atMs - silentMs },
      atMs,
    });
  }

  #notify(change: DirectoryChange): void {
    for (const listener of this.#listeners) listener(change);
  }
}
