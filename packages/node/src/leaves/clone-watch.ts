/**
 * Notices that several machines run copies of one leaf's disk. Each process has its own boot nonce, and the processes of
 * one machine follow each other. Two processes that are both connected over a long period are therefore copies, whether
 * they have different homes or displace each other at one home.
 *
 * Time is counted in ticks of a minute, so that a pause of this process does not count. `MemberLeaves` owns this object
 * and ends it with `stop`. A process is forgotten when it has not been connected for `FORGET_TICKS`.
 */
import { setNewest } from "@meshwork/base";
import { type DirectoryEntry, SITE_LIMITS } from "@meshwork/protocol";
import type { KnownLeaves } from "./known-leaves.js";

const TICK_MS = 60_000;
/** A home lists a dead leaf for three keep-alives, which is 30 minutes with the highest `keepAliveMs`. */
const OVERLAP_TICKS = 35;
const FORGET_TICKS = 60;
const MAX_PROCESSES_PER_LEAF = 32;

interface Sightings {
  /** The first and the last tick at which each process was connected, by its boot nonce. */
  readonly processes: Map<string, { readonly first: number; readonly last: number }>;
  isReported: boolean;
}

export class CloneWatch {
  readonly #known: KnownLeaves;
  readonly #onClone: (leaf: DirectoryEntry) => void;
  readonly #leaves = new Map<string, Sightings>();
  readonly #stopListening: () => void;
  #ticks = 0;
  #timer: NodeJS.Timeout | undefined;

  constructor(known: KnownLeaves, onClone: (leaf: DirectoryEntry) => void) {
    this.#known = known;
    this.#onClone = onClone;
    this.#stopListening = known.onChange(({ kind, entry }) => {
      if (kind === "joined" || kind === "updated") this.#see(entry);
    });
  }

  get size(): number {
    return this.#leaves.size;
  }

  #see(leaf: DirectoryEntry): void {
    const { bootNonce } = leaf.record;
    const sightings = this.#leaves.get(leaf.id) ?? { processes: new Map(), isReported: false };
    const { processes } = sightings;
    const first = processes.get(bootNonce)?.first ?? this.#ticks;
    setNewest(this.#leaves, leaf.id, sightings, SITE_LIMITS.sites);
    setNewest(processes, bootNonce, { first, last: this.#ticks }, MAX_PROCESSES_PER_LEAF);
    this.#timer ??= setInterval(() => this.#tick(), TICK_MS).unref();
    for (const [nonce, other] of processes) {
      if (sightings.isReported || nonce === bootNonce) continue;
      sightings.isReported = other.last - Math.max(first, other.first) >= OVERLAP_TICKS;
      if (sightings.isReported) this.#onClone(leaf);
    }
  }

  #tick(): void {
    this.#ticks++;
    for (const leaf of this.#known.entriesAtAllHomes()) this.#see(leaf);
    for (const [id, { processes }] of this.#leaves) {
      for (const [nonce, { last }] of processes) if (this.#ticks - last > FORGET_TICKS) processes.delete(nonce);
      if (processes.size === 0) this.#leaves.delete(id);
    }
    if (this.#leaves.size > 0) return;
    clearInterval(this.#timer);
    this.#timer = undefined;
  }

  stop(): void {
    this.#stopListening();
    clearInterval(this.#timer);
  }
}
