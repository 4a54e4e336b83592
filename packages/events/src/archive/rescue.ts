/**
 * Appends the events that only losing twins have (rule 3), or a last object that was lost and is back.
 *
 * After a race, the loser's disk still has those events. But a keeper that starts on half a copy of a bucket builds a
 * second chain, and no disk may have the events of the chain that loses.
 *
 * Owner: an Archive. Bound: the names of the chain's strays.
 */
import type { Catalog } from "./catalog.js";
import type { ArchiveContext } from "./context.js";
import type { ArchiveObject } from "./names.js";
import type { Uploader } from "./uploader.js";

export class Rescue {
  readonly #context: ArchiveContext;
  readonly #catalog: Catalog;
  readonly #uploader: Uploader;
  /** Holds the names of the strays that need nothing more. */
  #done = new Set<string>();
  /** The catalog's count of repairs when the last run began. A stray that was damaged may be intact after a repair. */
  #repairs = 0;

  constructor(context: ArchiveContext, catalog: Catalog, uploader: Uploader) {
    this.#context = context;
    this.#catalog = catalog;
    this.#uploader = uploader;
  }

  isDue(): boolean {
    return this.#waiting.length > 0;
  }

  get #waiting(): ArchiveObject[] {
    const { chain, repairs } = this.#catalog;
    return chain.strays.filter(({ name }) => repairs !== this.#repairs || !this.#done.has(name));
  }

  /** The catalog must have a view. */
  async run(): Promise<void> {
    const { chain, downloads, repairs } = this.#catalog;
    const { strays } = chain;
    const needed = await this.#neededOf(this.#waiting);
    if (this.#catalog.view!.objects.some(({ name }) => downloads.damaged.has(name))) await this.#catalog.look();
    for (const stray of needed) await this.#uploader.upload(this.#catalog.view!, stray);
    this.#done = new Set(strays.map(({ name }) => name));
    this.#repairs = repairs;
    if (needed.length > 0) this.#context.log.interruptReads();
  }

  /** The position of an object includes its ancestors, so a branch that needs nothing costs one download. */
  async #neededOf(strays: readonly ArchiveObject[]): Promise<ArchiveObject[]> {
    const { downloads, own, view } = this.#catalog;
    const needed: ArchiveObject[] = [];
    const [parentsOfNeeded, parentsOfSafe] = [new Set<string>(), new Set<string>()];
    for (const stray of strays.toReversed()) {
      // The events of a parent have to go first, even if this disk has them.
      const goesFirst = parentsOfNeeded.has(stray.hash);
      let isNeeded = false;
      if (goesFirst || !parentsOfSafe.has(stray.hash)) {
        const lacking = (await downloads.head(stray, own))?.after.without(view!.uploaded);
        if (lacking === undefined) continue;
        isNeeded = goesFirst ? lacking.count > 0 : !this.#context.log.held.contains(lacking);
      }
      (isNeeded ? parentsOfNeeded : parentsOfSafe).add(stray.parent);
      if (isNeeded) needed.push(stray);
    }
    return needed.reverse();
  }
}
