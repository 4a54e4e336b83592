/**
 * Notices that several machines run copies of one leaf's disk. Each process has its own boot nonce, and the processes of
 * one machine follow each other. Two processes that are both connected over a long period are therefore copies, whether
 * they have different homes or displace each other at one home.
 *
 * Time is counted in ticks of a minute, so that a pause of this process does not count. `MemberLeaves` owns this object
 * and ends it with `stop`. A process is forgotten when it has not been connected for `FORGET_TICKS`.
 */
import { MeshError, type Problems, setNewest } from "@meshwork/base";
import { type DirectoryEntry, SITE_LIMITS } from "@meshwork/protocol";
import { NODE_PROBLEMS } from "../problem-table.js";
import type { KnownLeaves } from "./known-leaves.js";

const TICK_MS = 60_000;
/** A home lists a dead leaf for three keep-alives, which is 30 minutes with the highest `keepAliveMs`. */
const OVERLAP_TICKS = 35;
const FORGET_TICKS = 60;
const MAX_PROCESSES_PER_LEAF = 32;

interface Sightings {
  /** The first and the last tick at which each process was connected, by its boot nonce. */
  readonly processes: Map<string, { readonly first: number; readonly last: number }>;
  readonly name: string;
}

export class CloneWatch {
  readonly #known: KnownLeaves;
  readonly #problems: Problems;
  readonly #leaves = new Map<string, Sightings>();
  readonly #stopListening: () => void;
  #ticks = 0;
  #timer: NodeJS.Timeout | undefined;

  constructor(known: KnownLeaves, problems: Problems) {
    this.#known = known;
    this.#problems = problems;
    this.#stopListening = known.onChange(({ kind, entry }) => {
      if (kind === "joined" || kind === "updated") this.#see(entry);
    });
  }

  get size(): number {
    return this.#leaves.size;
  }

  #see(leaf: DirectoryEntry): void {
    const { bootNonce } = leaf.record;
    const sightings = this.#leaves.get(leaf.id) ?? { processes: new Map(), name: leaf.name };
    const { processes } = sightings;
    const first = processes.get(bootNonce)?.first ?? this.#ticks;
    setNewest(this.#leaves, leaf.id, sightings, SITE_LIMITS.sites);
    setNewest(processes, bootNonce, { first, last: this.#ticks }, MAX_PROCESSES_PER_LEAF);
    this.#timer ??= setInterval(() => this.#tick(), TICK_MS).unref();
  }

  #tick(): void {
    this.#ticks++;
    for (const leaf of this.#known.entriesAtAllHomes()) this.#see(leaf);
    const cloned = new Set<string>();
    for (const [id, { name, processes }] of this.#leaves) {
      for (const [nonce, { last }] of processes) if (this.#ticks - last > FORGET_TICKS) processes.delete(nonce);
      if (processes.size === 0) this.#leaves.delete(id);
      else if (haveOverlapped(processes)) cloned.add(name);
    }
    for (const name of cloned) this.#problems.raise(NODE_PROBLEMS["cloned-leaf"], name, cloneError(name));
    this.#problems.clearWhere((kind, name) => kind === NODE_PROBLEMS["cloned-leaf"] && !cloned.has(name));
    if (this.#leaves.size > 0) return;
    clearInterval(this.#timer);
    this.#timer = undefined;
  }

  stop(): void {
    this.#stopListening();
    clearInterval(this.#timer);
  }
}

function haveOverlapped(processes: Sightings["processes"]): boolean {
  const all = [...processes.values()];
  return all.some((one) =>
    all.some(
      (other) => one !== other && Math.min(one.last, other.last) - Math.max(one.first, other.first) >= OVERLAP_TICKS,
    ),
  );
}

function cloneError(name: string): MeshError {
  const why = `several machines run copies of the disk of the leaf ${name}; they count as one site, so \`mesh complete\` can overlook their events; let each copy deliver its events, and then give it an empty data directory and its own ticket`;
  return new MeshError("MESH_E_DUPLICATE_IDENTITY", why);
}
