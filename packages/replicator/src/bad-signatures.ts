/**
 * Sends a live read to another keeper when its keeper has a batch with an invalid signature. A keeper cannot notice such
 * damage in a file that has no checksums, so it never repairs the batch. The read skips the batch only if it has tried
 * all keepers, or has returned to the same keeper because no other keeper answers.
 *
 * One live read owns this object, which remembers at most `MAX_COPIES` copies of batches.
 */
import { MeshError } from "@meshwork/base";
import type { Batch } from "@meshwork/log";
import type { Replicator } from "./replicator.js";

/** Each change of keepers pauses the read, so a log full of invalid signatures must not cause one for each batch. */
const MAX_COPIES = 32;

export class BadSignatures {
  readonly #replicator: Replicator;
  readonly #copies = new Set<string>();

  constructor(replicator: Replicator) {
    this.#replicator = replicator;
  }

  /** Returns the error that ends the keeper's stream, if another keeper may have one of the dropped batches intact. */
  reasonToLeave(keeper: string, batches: readonly Batch[], proven: readonly Batch[]): MeshError | undefined {
    const { options, leafKeepers, keepers } = this.#replicator;
    const isProven = new Set(proven);
    let hasUntriedCopy = false;
    for (const batch of batches) {
      if (isProven.has(batch) || this.#copies.size >= MAX_COPIES) continue;
      const copyAt = (id: string): string => `${id} ${batch.id} ${batch.incarnation} ${batch.first}`;
      if (this.#copies.has(copyAt(keeper)) || options.lackingProofOf?.(batch) !== "signature") continue;
      this.#copies.add(copyAt(keeper));
      hasUntriedCopy ||= (leafKeepers?.listed ?? keepers).some(({ id }) => !this.#copies.has(copyAt(id)));
    }
    return hasUntriedCopy ? new MeshError("MESH_E_UNPROVEN_EVENTS", "a batch has an invalid signature") : undefined;
  }
}
