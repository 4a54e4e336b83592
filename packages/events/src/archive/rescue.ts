/**
 * Uploads again the events that exist only in stray objects (rule 3 of docs/archive-format.md). An object is a stray if
 * another object with the same number was chosen instead. It is also a stray if it went missing while it was the newest
 * object, and has since been restored.
 *
 * If two keepers merely upload at once, the losing keeper's disk still has the events. But a keeper that starts on an
 * incomplete copy of a bucket builds a second chain of objects. The events of the losing chain may be on no disk.
 *
 * An `Archive` owns this class, which holds only the names of the stray objects.
 */
import type { Catalog } from "./catalog.js";
import type { ArchiveContext } from "./context.js";
import type { ArchiveObject } from "./names.js";
import type { Uploader } from "./uploader.js";

export class Rescue {
  readonly #context: ArchiveContext;
  readonly #catalog: Catalog;
  readonly #uploader: Uploader;
  /**
   * The names of the stray objects that need no more work: they were checked, and their events were uploaded again if
   * necessary.
   */
  #done = new Set<string>();
  /**
   * `Catalog.repairs` counts how often a damaged or missing archive object was restored. This field holds its value at
   * the start of the last `run`. If the counter has grown since, all stray objects are checked again, because a damaged
   * object may now be intact.
   */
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

  /**
   * Uploads again the events that exist only in stray objects, such as the loser of two uploads with the same number.
   * Call this only after the catalog has listed the bucket, which sets `Catalog.view`.
   */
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
   * Selects the objects whose events must be uploaded again. An object's header also lists the events of its ancestors.
   * So if an object needs no upload, its ancestors need not even be downloaded.
   */
  async #neededOf(strays: readonly ArchiveObject[]): Promise<ArchiveObject[]> {
    const { downloads, own, view } = this.#catalog;
    const needed: ArchiveObject[] = [];
    const [parentsOfNeeded, parentsOfSafe] = [new Set<string>(), new Set<string>()];
    for (const stray of strays.toReversed()) {
      // Events must reach the archive in order. So if an object is uploaded again, the events of the previous object
      // (its parent) must be in the archive first. If the archive lacks any of them, the parent is uploaded again too,
      // even if this keeper's disk has those events.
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
