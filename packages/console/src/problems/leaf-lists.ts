/**
 * Fetches the open problems of leaves. The roster has a digest of each leaf's problems, and a leaf is asked only when
 * its digest is new. An offline leaf keeps its last list.
 *
 * `ProblemWatch` owns this object. It holds one entry for each leaf with problems, and at most `MAX_LISTS` lists.
 */
import type { ProblemList } from "@meshwork/base";
import type { Site } from "@meshwork/node";

/** A list takes up to 16 kB. */
const MAX_LISTS = 1_000;
const MAX_ASKING = 8;
/** A leaf pays for each attempt, so a leaf that has not answered is left alone for this long. */
const AGAIN_MS = 300_000;

type Leaf = Pick<Site, "id" | "name" | "type" | "state" | "problemsDigest"> & { readonly mesh: string };

interface Entry {
  leaf: Leaf;
  readonly sinceMs: number;
  list?: ProblemList;
  /** The digest that the roster had when the leaf was asked for `list`. */
  digest?: number | undefined;
  dueAtMs: number;
}

export class LeafLists {
  readonly #ask: (id: string) => Promise<ProblemList | undefined>;
  readonly #asking = new Set<Promise<void>>();
  #entries = new Map<string, Entry>();

  /** `ask` resolves with undefined if the leaf gives no valid answer. */
  constructor(ask: (id: string) => Promise<ProblemList | undefined>) {
    this.#ask = ask;
  }

  get size(): number {
    return this.#entries.size;
  }

  has(id: string): boolean {
    return this.#entries.has(id);
  }

  /** Sends the queries that are due. Resolves when all running queries have ended. */
  async follow(leaves: readonly Leaf[], nowMs: number): Promise<void> {
    const before = this.#entries;
    this.#entries = new Map();
    for (const leaf of leaves) {
      const { id, state, problemsDigest } = leaf;
      const hasProblems = state === "present" ? problemsDigest !== undefined : state !== "retired" && before.has(id);
      if (hasProblems) this.#entries.set(id, Object.assign(before.get(id) ?? { sinceMs: nowMs, dueAtMs: 0 }, { leaf }));
    }
    const hasRoom = this.known.length + MAX_ASKING <= MAX_LISTS;
    const due = this.#outdated().filter(({ dueAtMs, list }) => dueAtMs <= nowMs && (hasRoom || list !== undefined));
    due.sort((one, other) => one.dueAtMs - other.dueAtMs);
    for (const entry of due.slice(0, MAX_ASKING - this.#asking.size)) {
      const asking = this.#fetch(entry, nowMs).finally(() => this.#asking.delete(asking));
      this.#asking.add(asking);
    }
    await Promise.all(this.#asking);
  }

  async #fetch(entry: Entry, nowMs: number): Promise<void> {
    const { id, problemsDigest: digest } = entry.leaf;
    entry.dueAtMs = nowMs + AGAIN_MS;
    const list = await this.#ask(id);
    if (list !== undefined) Object.assign(entry, { list, digest, dueAtMs: nowMs });
  }

  #outdated(): Entry[] {
    return [...this.#entries.values()].filter(
      ({ leaf, digest }) => leaf.state === "present" && leaf.problemsDigest !== digest,
    );
  }

  get known(): (Leaf & { readonly list: ProblemList })[] {
    return [...this.#entries.values()].flatMap(({ leaf, list }) => (list ? { ...leaf, list } : []));
  }

  /** Returns the online leaves that have announced problems, but have not sent the list. */
  unanswered(nowMs: number): { readonly name: string; readonly forMs: number }[] {
    return this.#outdated().map(({ leaf, sinceMs }) => ({ name: leaf.name, forMs: nowMs - sinceMs }));
  }
}
