/**
 * Derives the schedule of a soak test from its random seed. The schedule refers to a `Place` instead of a node. A place
 * has a mesh, a type and an index, and several nodes may occupy it over time.
 *
 * Half of the places of each type are "mortal", which means that faults may end and replace their processes. The
 * console, the launcher and the nodes in all other places run from start to end, so their memory growth can be
 * measured.
 */
import { Random } from "@meshwork/protocol/testing";

/**
 * The length of a soak test's first phase, in which nodes are replaced five times as often as later. Some bounded
 * collections, such as the list of departed nodes, reach their limit only after hundreds of replacements, and their
 * growth would look like a leak. The faster pace fills these collections before minute 15, when the measurement of
 * memory growth begins. A soak that is resumed with `--continue` repeats this phase, because its processes are new.
 */
const FILLING_MS = 600_000;
const FILLING_FACTOR = 5;
const SLOPES_FROM_MS = 900_000;

export interface Place {
  readonly index: number;
  readonly mesh: string;
  readonly type: string;
  /** Whether faults may end this node's process. */
  readonly mortal: boolean;
}

export interface SoakPlan {
  readonly seed: number;
  readonly durationMs: number;
  /** Time between two faults. */
  readonly intervalMs: number;
  /** The interval at which one node is replaced by a node with a new identity. Null turns these replacements off. */
  readonly churnMs: number | null;
  readonly faults: readonly PlannedFault[];
  /** Whether each process runs on its own virtual host in a test network, the "lab". */
  readonly lab?: boolean;
}

export interface PlannedFault {
  readonly name: string;
  /**
   * True if the fault ends its target's process. The target is then chosen only among the nodes that the soak test may
   * kill (`Place.mortal`).
   */
  readonly endsProcess: boolean;
  /** The number of nodes that the fault strikes. They are all in one mesh. Default 1. */
  readonly strikes?: number;
}

export type SoakEvent = {
  readonly atMs: number;
  readonly place: number;
  /** The seed for the random choices during this fault or node replacement. */
  readonly seed: number;
} & (
  | { readonly kind: "fault"; readonly fault: string; readonly others?: readonly number[] }
  | { readonly kind: "churn"; readonly how: "kill" | "leave" }
);

/**
 * Lists the slots for nodes in the order in which `mesh up` fills them: by type, then by mesh. Half of the slots of
 * each type and of each mesh are `mortal`, which means that faults may kill their process.
 */
export function makePlaces(meshes: readonly string[], types: ReadonlyMap<string, number>): Place[] {
  const places: Place[] = [];
  for (const [type, count] of types) {
    for (let number = 0; number < count; number++)
      for (const mesh of meshes) {
        const index = places.length;
        places.push({ index, mesh, type, mortal: index % 4 === 1 || index % 4 === 2 });
      }
  }
  return places;
}

/**
 * Returns the scheduled faults and node replacements from `fromMs` on. `fromMs` is the time at which an interrupted
 * soak test resumes. The schedule is always generated from time 0 and then trimmed. A resumed test thus draws the same
 * random numbers as an uninterrupted test.
 */
export function makeSchedule(plan: SoakPlan, places: readonly Place[], fromMs = 0): SoakEvent[] {
  const faultRandom = new Random(plan.seed, "faults");
  const churnRandom = new Random(plan.seed, "churn");
  const mortal = places.filter((place) => place.mortal);
  const drawSeed = (random: Random) => random.int(2 ** 32);
  const events: SoakEvent[] = [];
  for (let atMs = plan.intervalMs; plan.faults.length > 0 && atMs < plan.durationMs; atMs += plan.intervalMs) {
    const fault = faultRandom.pick(plan.faults);
    const first = faultRandom.pick(fault.endsProcess ? mortal : places);
    const seed = drawSeed(faultRandom);
    const others = othersOf(first, fault, places, seed);
    events.push({ kind: "fault", atMs, fault: fault.name, place: first.index, ...others, seed });
  }
  const toCome = () => events.filter(({ atMs }) => atMs >= fromMs).sort((a, b) => a.atMs - b.atMs);
  if (plan.churnMs === null) return toCome();
  // Node replacements are shifted by half of `churnMs`, so that they do not always coincide with faults.
  for (let atMs = plan.churnMs / 2; atMs < plan.durationMs; atMs += plan.churnMs) {
    const how = churnRandom.chance(0.5) ? "kill" : "leave";
    events.push({ kind: "churn", atMs, how, place: churnRandom.pick(mortal).index, seed: drawSeed(churnRandom) });
  }
  const fillRandom = new Random(plan.seed, "filling");
  const fillEveryMs = plan.churnMs / FILLING_FACTOR;
  for (let count = 1; plan.durationMs - fromMs > SLOPES_FROM_MS && count * fillEveryMs < FILLING_MS; count++) {
    if (count % FILLING_FACTOR === 0) continue;
    const place = fillRandom.pick(mortal).index;
    const atMs = fromMs + count * fillEveryMs;
    events.push({ kind: "churn", atMs, how: "leave", place, seed: drawSeed(fillRandom) });
  }
  return toCome();
}

/**
 * Picks the additional targets of a fault. It uses a random seed that belongs to this fault alone, so that these draws
 * do not change the rest of the schedule.
 */
function othersOf(first: Place, { strikes = 1 }: PlannedFault, places: readonly Place[], seed: number) {
  const neighbours = places.filter(({ mesh, index }) => mesh === first.mesh && index !== first.index);
  const random = new Random(seed, "others");
  const others: number[] = [];
  while (others.length < strikes - 1 && neighbours.length > 0) {
    const [other] = neighbours.splice(random.int(neighbours.length), 1);
    if (other !== undefined) others.push(other.index);
  }
  return strikes > 1 ? { others } : {};
}
