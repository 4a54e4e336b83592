/**
 * Decides whether this node may write wide batches (docs/internals/wide-batches.md). A wrong answer costs bytes or time,
 * but never an event.
 *
 * 1. No node of the mesh may run a version that reads no excerpts. Members do not see leaves, and leaves see only keepers,
 *    so each keeper says in its record whether it knows such a node.
 * 2. The topic must have a keeper, and no keeper may compact it, because compaction deletes only whole batches.
 * 3. A node that has gone still counts for some time. Nothing is forgotten while no keeper runs.
 *
 * Receipts also use this memory of keepers, to wait for a keeper that is away. They wait longer, because a device
 * forgets its events once the shop's node takes itself for the only keeper.
 *
 * `Topics` owns this class. It holds at most one entry for each member and leaf, and `MAX_REMEMBERED` more.
 */
import { SmallFile } from "@meshwork/log";
import { type DirectoryEntry, isLocalTopic, keepsTopic, parseTopicKey, patternOf } from "@meshwork/protocol";
import type { EventsHost } from "../host.js";
import type { KeptSet } from "./kept-set.js";

const MAX_REMEMBERED = 64;
const HOUR_MS = 3_600_000;
/** Receipts wait this long for a keeper. Without a limit, a keeper that nobody retires would fill the devices. */
const AWAITED_MS = 30 * 24 * HOUR_MS;
/** Keepers and leaves count this long after they have gone, because a leaf may connect only once a day. */
const LONG_MS = 25 * HOUR_MS;
/** A member of an earlier version counts this long after it has gone, which covers its restart. */
const SHORT_MS = 10 * 60_000;

/** A keeper, or a node of an earlier version. */
interface Known {
  readonly mesh: string;
  readonly keeps: readonly string[];
  readonly compacts: readonly string[];
  readonly isEarlier: boolean;
  readonly knowsEarlier: boolean;
  readonly lastsMs: number;
  /** The Unix time since which the node has been gone. */
  goneAtMs?: number;
  /** The running time of this node since `lastsMs` ended. If it is set, the keeper counts only for receipts. */
  lapsedMs?: number;
}

export class BatchWidths {
  readonly stop: () => void;
  readonly #host: EventsHost;
  readonly #kept: KeptSet;
  readonly #file: SmallFile;
  readonly #known: Map<string, Known>;
  #tickedAtMs: number;
  #isStored = true;
  #announcesEarlier = false;

  constructor(host: EventsHost, kept: KeptSet) {
    this.#host = host;
    this.#kept = kept;
    this.#tickedAtMs = host.clock.nowMs();
    this.#file = new SmallFile(host.diskAt(""), "batch-widths", "batch-widths");
    this.#known = this.#file.read(parseKnown) ?? new Map();
    for (const entry of host.members.entries()) this.#learn(entry);
    this.stop = host.members.onChange(({ kind, entry }) => {
      if (kind === "lagged") for (const each of host.members.entries()) this.#learn(each);
      else if (kind === "joined" || kind === "updated") this.#learn(entry);
    });
  }

  get size(): number {
    return this.#known.size;
  }

  mayWiden(key: string): boolean {
    const own = this.#kept.limitsOf(key);
    if (own?.compact) return false;
    // No other node reads or keeps a local topic.
    if (isLocalTopic(key)) return true;
    const { mesh, name } = parseTopicKey(key);
    let hasKeeper = own !== undefined;
    for (const known of this.#known.values()) {
      if (known.mesh !== mesh || known.lapsedMs !== undefined) continue;
      const listed = known.keeps.includes(name) ? name : patternOf(name);
      if (known.isEarlier || known.knowsEarlier || known.compacts.includes(listed)) return false;
      hasKeeper ||= known.keeps.includes(listed);
    }
    return hasKeeper;
  }

  /** Returns the topic's keepers that have gone, but still count. */
  awayKeepersOf(key: string): string[] {
    const { mesh, name } = parseTopicKey(key);
    const keepsIt = (known: Known) => known.mesh === mesh && !isLocalTopic(key) && keepsTopic(known.keeps, name);
    return [...this.#known].flatMap(([id, known]) => (keepsIt(known) && !this.#host.members.byId(id) ? id : []));
  }

  #learn({ id, mesh, record }: DirectoryEntry): void {
    const { self, members } = this.#host;
    const { keeps = [], compacts = [], readsExcerpts, knowsEarlierReaders: knowsEarlier = false } = record;
    const isEarlier = !readsExcerpts;
    const matters = isEarlier || keeps.length > 0;
    if (id === self.id || !(matters || this.#known.has(id))) return;
    const lastsMs = isEarlier && members.homeOf?.(id) === undefined ? SHORT_MS : LONG_MS;
    const known = { mesh, keeps, compacts, isEarlier, knowsEarlier, lastsMs };
    if (JSON.stringify(known) === JSON.stringify(this.#known.get(id))) return;
    if (matters) this.#known.set(id, known);
    else this.#known.delete(id);
    this.#isStored = false;
    this.#announce();
  }

  #announce(): void {
    const { self, members } = this.#host;
    if (this.#kept.names.length === 0) return;
    const knowsEarlier = [...this.#known.values()].some(
      ({ mesh, isEarlier, lapsedMs }) => isEarlier && mesh === self.mesh && lapsedMs === undefined,
    );
    if (knowsEarlier === this.#announcesEarlier) return;
    this.#announcesEarlier = knowsEarlier;
    members.setKnowsEarlierReaders?.(knowsEarlier);
  }

  /** Forgets the nodes that have been gone for long. Only a node that writes or keeps events stores what it knows. */
  tick(isWriter: boolean): void {
    const { members, clock } = this.#host;
    const all = byImportance(this.#known);
    const passedMs = clock.nowMs() - this.#tickedAtMs;
    this.#tickedAtMs += passedMs;
    const isHere = (id: string) => members.byId(id) !== undefined;
    const hasKeeper = this.#kept.names.length > 0 || all.some(([id, { keeps }]) => keeps.length > 0 && isHere(id));
    for (const [index, [id, known]] of all.filter(([id]) => !isHere(id)).entries()) {
      if (hasKeeper && known.goneAtMs === undefined) {
        known.goneAtMs = clock.wallMs();
        this.#isStored = false;
      }
      const { lapsedMs, goneAtMs = 0, lastsMs, keeps } = known;
      if (hasKeeper && (lapsedMs !== undefined || Math.abs(clock.wallMs() - goneAtMs) > lastsMs)) {
        known.lapsedMs = lapsedMs === undefined ? 0 : lapsedMs + passedMs;
        this.#isStored &&= Math.floor(known.lapsedMs / HOUR_MS) === Math.floor((lapsedMs ?? -1) / HOUR_MS);
      }
      if (index >= MAX_REMEMBERED || (known.lapsedMs ?? -1) >= (keeps.length > 0 ? AWAITED_MS : 0)) {
        this.#known.delete(id);
        this.#isStored = false;
      }
    }
    this.#announce();
    if (this.#isStored || !(isWriter || this.#kept.names.length > 0)) return;
    try {
      this.#file.write(all.filter(([id]) => this.#known.has(id)).slice(0, MAX_REMEMBERED));
      this.#isStored = true;
    } catch {
      // The disk may be full. The next tick tries again.
    }
  }
}

/**
 * Sorts the nodes for the case that not all can be remembered. One node of each kind comes first, so that the hubs of
 * many shops do not displace the office.
 */
function byImportance(nodes: ReadonlyMap<string, Known>): [string, Known][] {
  const counts = new Map<string, number>();
  const ranked = Array.from(nodes, ([id, known]) => {
    const weight = weightOf(known);
    const kind = `${known.mesh} ${known.keeps} ${known.compacts} ${weight}`;
    const rank = counts.get(kind) ?? 0;
    counts.set(kind, rank + 1);
    return { id, known, rank, weight };
  });
  return ranked
    .sort((one, other) => one.rank - other.rank || other.weight - one.weight)
    .map(({ id, known }) => [id, known]);
}

/** The nodes that forbid wide batches weigh most. */
function weightOf({ isEarlier, knowsEarlier, compacts, lapsedMs }: Known): number {
  if (lapsedMs !== undefined) return -1;
  return isEarlier || knowsEarlier ? 2 : Math.sign(compacts.length);
}

function parseKnown(content: unknown): Map<string, Known> {
  const known = new Map(content as [string, Known][]);
  for (const { keeps, compacts } of known.values())
    if (!Array.isArray(keeps) || !Array.isArray(compacts)) throw new Error("a node has no lists of topics");
  return known;
}
