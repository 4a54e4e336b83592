/**
 * Downloads objects to prove that the bucket still has them intact, and has damaged ones repaired. A keeper does so
 * before it deletes the local copy of an object's events, and during its scrub.
 *
 * An `Archive` owns this class, which holds one object at a time.
 */
import type { Log, Position } from "@meshwork/log";
import type { Catalog } from "./catalog.js";
import { roomFor } from "./downloads.js";
import type { ArchiveObject } from "./names.js";
import type { Repair } from "./repair.js";
import { isPartial, isReplacement } from "./replacements.js";
import { seek } from "./walk.js";

export class ReadBack {
  readonly #catalog: Catalog;
  readonly #repair: Repair;
  readonly #log: Log;
  /** The last object that `events` has read. Files are deleted in order, so the next call usually begins there. */
  #last: { readonly name: string; readonly before: Position } | undefined;

  constructor(catalog: Catalog, repair: Repair, log: Log) {
    this.#log = log;
    this.#catalog = catalog;
    this.#repair = repair;
  }

  /**
   * Reads back all objects that hold these events, and repairs the damaged ones. Resolves with true if each event is
   * in an object that was intact just now, has expired, or was given up by the operator and is not on the disk.
   * Rejects if the bucket fails.
   */
  async events(events: Position): Promise<boolean> {
    const catalog = this.#catalog;
    let left = events;
    for (let view = catalog.view ?? (await catalog.look()), after = 0; ; ) {
      const isLost =
        view.losses.some((loss) => loss.events.sharedWith(left).count > 0) ||
        view.accepted.some((loss) => loss.events.sharedWith(left).sharedWith(this.#log.held).count > 0);
      if (isLost || !view.uploaded.contains(left)) return false;
      left = left.sharedWith(view.readable);
      if (left.count === 0) return true;
      const later = view.objects.filter(({ number }) => number > after);
      if (later.length === 0) return false;
      const object = later[await this.#startIn(later, left)]!;
      const found = await this.object(object);
      if (found === undefined) [view, after] = [catalog.view!, 0];
      else {
        this.#last = { name: object.name, before: found.before };
        [left, after] = [left.without(found.after.without(found.before)), object.number];
        // The search for the next object begins right after this one.
        const next = later[later.indexOf(object) + 1];
        if (next !== undefined && left.count > 0) this.#last = { name: next.name, before: found.after };
      }
    }
  }

  /** Returns the index of an object, before which no object has any of the events. */
  async #startIn(objects: readonly ArchiveObject[], events: Position): Promise<number> {
    const at = objects.findIndex(({ name }) => name === this.#last?.name);
    if (at >= 0 && events.sharedWith(this.#last!.before).count === 0) return at;
    return seek(this.#catalog, objects, events, this.#catalog.own);
  }

  /**
   * Reads back one object, and resolves with the positions before and after it. If the object is damaged or missing,
   * this method starts its repair, and resolves with undefined. Rejects if the bucket fails.
   */
  async object(object: ArchiveObject): Promise<{ readonly before: Position; readonly after: Position } | undefined> {
    const { downloads, own } = this.#catalog;
    const hold = await roomFor(own, object.bytes + object.size);
    const head = await downloads
      .read(object, own.signal, (open) => open.body().then(() => open.head()))
      .finally(() => hold.release());
    const misfit = head && (await this.#misfitAt(object, head.before));
    if (head !== undefined && misfit === undefined) return head;
    if (misfit !== undefined) downloads.damaged.add(misfit.name);
    await this.#catalog.look();
    await this.#repair.run();
    return undefined;
  }

  /**
   * Two keepers that replace the same hole at once may divide its events differently, and one of them may die halfway.
   * Events can then be missing between a replacement and its neighbour. Returns such a replacement.
   */
  async #misfitAt(object: ArchiveObject, before: Position): Promise<ArchiveObject | undefined> {
    const { chain, downloads, own } = this.#catalog;
    const previous = chain.objects.findLast(({ number }) => number === object.number - 1);
    const replacement =
      previous === undefined || isPartial(object) ? undefined : [previous, object].find(isReplacement);
    const head = replacement && (await downloads.head(previous!, own));
    return head === undefined || head.after.contains(before) ? undefined : replacement;
  }
}
