/**
 * Remembers the events that one read or one pull has dropped as unproven. An event is unproven if the keeper that sent
 * it could not show the writer's pass or a valid signature. A non-live read fails if it still lacks any of these events
 * at its end. The program would otherwise believe that it has read the whole topic.
 *
 * Only the last unproven batch of each incarnation is remembered. If another keeper later sends that batch with valid
 * proof, earlier unproven events no longer make the read fail. If they are still missing, the reader sees them in the
 * field `missed`.
 *
 * Each read owns one `Unproven`. The replicator owns the `Unproven` of a pull, and keeps it until the next pull from
 * the same keeper. An `Unproven` holds the metadata of at most `MAX_WRITERS` batches.
 */

import { MESH_ERRORS, MeshError } from "@meshwork/base";
import { type Batch, MAX_WRITERS, type Position } from "@meshwork/log";

const CODE = "MESH_E_UNPROVEN_EVENTS";

export interface UnprovenOptions {
  /** The topic's name as it appears in error messages. */
  readonly name: string;
  /**
   * Returns what a refused batch lacks: its writer's pass or a valid signature. Returns undefined if the batch was
   * refused on purpose, for example because its writer is revoked.
   */
  readonly lackingProofOf?: ((batch: Batch) => string | undefined) | undefined;
}

interface Entry extends Pick<Batch, "id" | "writer" | "incarnation" | "first" | "last"> {
  readonly keeper: string;
  readonly lacks: string;
}

export class Unproven {
  readonly #options: UnprovenOptions;
  readonly #entries = new Map<string, Entry>();
  /**
   * A batch that could not be proven authentic, and that did not fit into the full map `#entries`. If this field is
   * set, `check` always throws, because it can no longer tell whether all such batches have arrived with a proof later.
   */
  #overflow: Entry | undefined;

  constructor(options: UnprovenOptions) {
    this.#options = options;
  }

  get size(): number {
    return this.#entries.size;
  }

  /** The ids of the writers for which a keeper could show no pass. */
  get withoutPass(): string[] {
    return [...this.#entries.values()].flatMap(({ id, lacks }) => (lacks === "pass" ? id : []));
  }

  /**
   * Records the batches that could not be proven authentic, which are those missing from `proven`. `keeper` is the name
   * of the keeper that has sent them.
   */
  add(keeper: string, batches: readonly Batch[], proven: readonly Batch[]): void {
    const isProven = new Set(proven);
    for (const batch of batches) {
      const lacks = isProven.has(batch) ? undefined : this.#options.lackingProofOf?.(batch);
      if (lacks === undefined) continue;
      const { id, writer, incarnation, first, last } = batch;
      const entry = { id, writer, incarnation, first, last, keeper, lacks };
      const key = `${id} ${incarnation}`;
      const known = this.#entries.get(key);
      if (known === undefined && this.#entries.size >= MAX_WRITERS) this.#overflow = entry;
      else if (last > (known?.last ?? 0)) this.#entries.set(key, entry);
    }
  }

  /**
   * Throws if a batch that could not be proven authentic is still missing, that is, if none of `positions` includes its
   * events.
   */
  check(...positions: readonly Position[]): void {
    const lacking = [...this.#entries.values()].filter(({ writer, incarnation, first, last }) =>
      positions.every((each) => each.missing(writer, incarnation, first, last).length > 0),
    );
    const entry = lacking[0] ?? this.#overflow;
    if (entry === undefined) return;
    const writers = new Set(lacking.map(({ id }) => id)).size;
    const why = `${entry.keeper} has events of ${this.#options.name} by ${entry.id} and no ${entry.lacks} of that node`;
    throw new MeshError(CODE, writers > 1 ? `${why}; ${writers} writers are affected` : why);
  }
}

/**
 * A keeper can end a leaf's read with MESH_E_UNPROVEN_EVENTS. The leaf receives that code inside another error, in the
 * field `handlerCode`. In that case, this function returns the keeper's original error. For any other error, it returns
 * undefined.
 */
export function unprovenIn(error: unknown): MeshError | undefined {
  const { handlerCode, detail = "" } = (error ?? {}) as Partial<MeshError>;
  return handlerCode === CODE ? new MeshError(CODE, detail.split(`${MESH_ERRORS[CODE].what}: `).at(-1)!) : undefined;
}
