/**
 * Uploads again the events that exist only in stray objects (rule 3 of docs/archive-format.md). A stray has lost
 * against a twin with the same number, or was the last object, went missing, and has returned.
 *
 * After an ordinary race, the losing keeper's disk still has those events. But a keeper that starts on an incomplete
 * copy of a bucket builds a second chain, and the events of the losing chain may be on no disk.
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
  /** The names of the stray objects that have already been checked or rescued. */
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

  /**
   * Returns the strays that must be uploaded again. An object's position includes its ancestors' events, so one
   * download can rule out a whole branch.
   */
  async #neededOf(strays: readonly ArchiveObject[]): Promise<ArchiveObject[]> {
    const { downloads, own, view } = this.#catalog;
    const needed: ArchiveObject[] = [];
    const [parentsOfNeeded, parentsOfSafe] = [new Set<string>(), new Set<string>()];
    for (const stray of strays.toReversed()) {
      // The events of a needed object's parent must be uploaded first, even if this disk has them.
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
