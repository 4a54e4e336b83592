/**
 * Decides which node boots next.
 *
 * 1. Only a few nodes boot at the same time. Booting is limited by the CPU, so more parallel boots would only delay
 * them all.
 * 2. The first node of a mesh boots before the other nodes of that mesh, so that they have a seed.
 * 3. A node that calls another mesh waits until that mesh has a ready node, provided that a node of that mesh is
 * booting or queued.
 * 4. If these rules let no node boot, the first node in the queue boots anyway.
 *
 * The supervisor owns the queue. A queued node already counts towards `maxNodes`, so the queue cannot grow beyond that
 * number.
 */
export interface BootJob {
  readonly mesh: string;
  /** The other meshes that the node calls. The node needs a seed from each of them. */
  readonly needs: readonly string[];
}

export class BootQueue {
  readonly #limit: number;
  readonly #meshHasSeed: (mesh: string) => boolean;
  readonly #queued: { readonly job: BootJob; readonly start: () => Promise<void> }[] = [];
  readonly #running = new Set<BootJob>();
  #pumpPlanned = false;

  constructor(limit: number, meshHasSeed: (mesh: string) => boolean) {
    this.#limit = limit;
    this.#meshHasSeed = meshHasSeed;
  }

  run<T>(job: BootJob, work: () => Promise<T>): Promise<T> {
    return new Promise<T>((resolve, reject) => {
      this.#queued.push({ job, start: () => work().then(resolve, reject) });
      this.#plan();
    });
  }

  get queued(): number {
    return this.#queued.length;
  }

  get running(): number {
    return this.#running.size;
  }

  /**
   * Chooses the next node to start, but only in the next turn of the event loop. If several starts are requested
   * together, all of them are thus queued before the choice is made.
   */
  #plan(): void {
    if (this.#pumpPlanned) return;
    this.#pumpPlanned = true;
    setImmediate(() => {
      this.#pumpPlanned = false;
      this.#pump();
    });
  }

  #pump(): void {
    while (this.#queued.length > 0 && this.#running.size < this.#limit) {
      const index = this.#queued.findIndex(({ job }) => this.#findsSeeds(job));
      if (index < 0 && this.#running.size > 0) return;
      const [next] = this.#queued.splice(Math.max(index, 0), 1);
      if (next === undefined) return;
      this.#running.add(next.job);
      void next.start().finally(() => {
        this.#running.delete(next.job);
        this.#plan();
      });
    }
  }

  #findsSeeds(job: BootJob): boolean {
    const running = [...this.#running];
    if (!this.#meshHasSeed(job.mesh) && running.some((other) => other.mesh === job.mesh)) return false;
    return job.needs.every((mesh) => {
      if (this.#meshHasSeed(mesh)) return true;
      const coming =
        running.some((other) => other.mesh === mesh) || this.#queued.some((other) => other.job.mesh === mesh);
      return !coming;
    });
  }
}
