/** The store of Node.js, Bun and Deno. It holds the entries in memory, and records each change in a journal. */
import { checksumOf, Journal } from "./journal.js";
import { admits, damagedEntry, type Entry, type NewEntry, randomId, type Shelf, type Store } from "./store.js";

/** `ref` names the entry in the file. Each process counts `seq` by itself. */
type Filed = Entry & { readonly ref: string; readonly shelf: Shelf };
type Added = Omit<Filed, "seq">;
type Change =
  | { readonly add: Added }
  | { readonly move: Pick<Filed, "ref" | "receipt" | "reason">[]; readonly from: Shelf; readonly to: Shelf | undefined }
  | { readonly save: string; readonly text: string };

/** Returns a store in the file at `path`. Several processes may share the file. */
export function fileStore(path: string): Store {
  let entries = new Map<string, Filed>();
  /** The entries of the file before its last compaction, which keep their `seq`. */
  let earlier = entries;
  let lastSeq = 0;
  const copies = new Map<string, string>();

  function add(entry: Added): void {
    if (!entries.has(entry.ref)) entries.set(entry.ref, { ...entry, seq: earlier.get(entry.ref)?.seq ?? ++lastSeq });
  }

  const journal = new Journal<Change>(path, {
    clear() {
      [earlier, entries] = [entries, new Map()];
      copies.clear();
    },
    apply(change) {
      if ("add" in change) return add(change.add);
      if ("save" in change) return void copies.set(change.save, change.text);
      for (const moved of change.move) {
        const entry = entries.get(moved.ref);
        if (entry?.shelf !== change.from) continue;
        if (change.to === undefined) entries.delete(moved.ref);
        else entries.set(moved.ref, { ...entry, ...moved, shelf: change.to });
      }
    },
    damaged(line) {
      const [id, reason] = [checksumOf(line), `this line of ${path} is damaged, and may have held an event`];
      add({ ref: id, shelf: "refused", ...damagedEntry(id, line, reason) });
    },
    changes: () => [
      ...Array.from(entries.values(), (entry) => ({ add: entry })),
      ...Array.from(copies, ([save, text]) => ({ save, text })),
    ],
  });

  function list(shelf: Shelf, afterSeq: number): Filed[] {
    journal.catchUp();
    return [...entries.values()].filter((entry) => entry.shelf === shelf && entry.seq > afterSeq);
  }

  return {
    async add(entry: NewEntry) {
      journal.catchUp();
      if (admits(entry, entries.values(), entries.size))
        journal.append({ add: { ...entry, ref: randomId(), shelf: "waiting" } }, true);
      // The process that has added the same event may have died before its sync.
      else journal.append({ move: [], from: "waiting", to: undefined }, true);
    },
    list: async (shelf, afterSeq, count) =>
      list(shelf, afterSeq)
        .sort((one, other) => one.seq - other.seq)
        .slice(0, count),
    count: async (shelf) => list(shelf, 0).length,
    async move(moved, from, to) {
      const move = (moved as Filed[]).map(({ ref, receipt, reason }) => ({ ref, receipt, reason }));
      journal.append({ move, from, to });
    },
    async load(name) {
      journal.catchUp();
      return copies.get(name);
    },
    save: async (save, text) => journal.append({ save, text }),
  };
}
