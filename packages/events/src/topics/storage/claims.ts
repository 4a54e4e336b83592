/**
 * A claim is the exclusive right to write a derived topic's results at this keeper. Each new claim replaces the
 * previous claim. The keeper thus refuses late results from a node that computed the topic earlier
 * (`derived/result-writer.ts`).
 *
 * `Topics` owns the claims. There is at most one claim for each stream on which another node sends results, and one for
 * each derivation that runs on this node.
 */
import { MeshError, Serial } from "@meshwork/base";

export class Claim {
  readonly #onReplaced: (error: MeshError) => void;
  readonly #onReleased: () => void;
  /**
   * A claim is the exclusive right to write a derived topic's results. All claims to one topic share this
   * queue of writes.
   */
  readonly #writes: Serial;
  #ended: MeshError | undefined;

  constructor(previous: Claim | undefined, onReplaced: (error: MeshError) => void, onReleased: () => void) {
    this.#onReplaced = onReplaced;
    this.#onReleased = onReleased;
    this.#writes = previous === undefined ? new Serial() : previous.#replace();
  }

  #replace(): Serial {
    if (this.#ended === undefined) {
      this.#ended = new MeshError("MESH_E_REFUSED", "another node derives this topic now");
      this.#onReplaced(this.#ended);
    }
    return this.#writes;
  }

  /** Runs the write after all earlier ones. Rejects without running it if the claim has ended by then. */
  write<T>(write: () => Promise<T>): Promise<T> {
    return this.#writes.run(() => (this.#ended === undefined ? write() : Promise.reject(this.#ended)));
  }

  /**
   * Resolves when all writes under earlier claims have ended. From then on, only the holder of this claim can add
   * results to the derived topic.
   */
  ready(): Promise<void> {
    return this.write(async () => {});
  }

  release(): void {
    this.#ended ??= new MeshError("MESH_E_CANCELLED", "the derivation has ended");
    void this.#writes.idle().then(this.#onReleased);
  }
}

export class Claims {
  readonly #latest = new Map<string, Claim>();

  get size(): number {
    return this.#latest.size;
  }

  /**
   * Claims the exclusive right to write a derived topic's results. `topic` is the derived topic and `source` is its
   * source, both as `<mesh>/<topic>`. The caller has to release the claim.
   */
  take(topic: string, source: string, onReplaced: (error: MeshError) => void): Claim {
    const name = `${topic} ${source}`;
    const claim: Claim = new Claim(this.#latest.get(name), onReplaced, () => {
      if (this.#latest.get(name) === claim) this.#latest.delete(name);
    });
    this.#latest.set(name, claim);
    return claim;
  }
}
