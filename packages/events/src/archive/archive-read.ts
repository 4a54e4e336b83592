/**
 * Serves a reader from the archive's bucket when the events that it needs are no longer on the keeper's disk (rule 7 of
 * docs/reference/archive-format.md).
 *
 * Each read of the log has its own `ArchiveRead`, which holds a few positions and runs one scan of the objects at a
 * time.
 */

import { MeshError, unlessAborted } from "@meshwork/base";
import { addSpan, type Batch, type HistoryOptions, type OwedEvents, Position } from "@meshwork/log";
import { Unproven } from "@meshwork/replicator";
import type { Catalog } from "./catalog.js";
import type { ArchiveContext } from "./context.js";
import { walk } from "./walk.js";

export interface ReadSource {
  readonly context: ArchiveContext;
  readonly catalog: Catalog;
  /**
   * Resolves when the keeper's log has caught up with the archive's bucket. If `needsView` is true, it also waits until
   * the keeper has a snapshot of the bucket's contents (`catalog.view`).
   */
  prepare(needsView: boolean, signal: AbortSignal | undefined): Promise<void>;
  /** Handles a failed read from the bucket. It rethrows the error, or resolves when the reader should try again. */
  afterFailure(error: unknown, options: HistoryOptions): Promise<void>;
  checkFetched(position: Position): void;
}

export class ArchiveRead implements OwedEvents {
  readonly #source: ReadSource;
  readonly #position: Position;
  readonly #options: HistoryOptions;
  readonly #unproven: Unproven;
  /**
   * The events that this read has searched for in the bucket without success. The read searches the bucket again
   * whenever the keeper deletes a log file, but leaves these events out.
   */
  readonly #givenUp = new Position();
  /**
   * The events that this read has given up on because they were missing from the bucket. The read searches for these
   * events again if their objects are restored. They are also in `#givenUp`, which holds the events of all unsuccessful
   * searches.
   */
  readonly #absent = new Position();
  /**
   * The events that were available at the keeper when the read began to deliver. The read must not silently skip them
   * if they expire in the meantime. Live reads do not use this field.
   */
  #promised: Position | undefined;
  /** The older events that a read with the option `last` skips. Undefined without `last`, and for live reads. */
  readonly #leftOut: Position | undefined;

  constructor(source: ReadSource, position: Position, options: HistoryOptions) {
    this.#source = source;
    this.#position = position;
    this.#options = options;
    this.#leftOut = !options.live && options.beginning?.last ? position.copy() : undefined;
    this.#unproven = new Unproven(source.context.replicator.options);
  }

  async *owed(): AsyncGenerator<Batch[]> {
    const { catalog, context } = this.#source;
    // If the read may need events from a lost archive object, list the bucket again. The writers may have resent those
    // events, and a keeper may have uploaded them since the last listing.
    if (this.#lacksUnknown) await unlessAborted(catalog.look(), this.#options.signal ?? context.signal);
    // Check for lost events now. That check normally runs in `checkEnd`, at the end of the log. But a read with the
    // option `last` stops once it has enough events, so it may never get there.
    if (this.#leftOut !== undefined) {
      this.#source.checkFetched(this.#position);
      if (this.#lacksUnknown) throw catalog.lossError;
    }
    while (!this.#options.signal?.aborted) {
      try {
        yield* this.#owed();
        return this.#promise();
      } catch (error) {
        if (!this.#options.signal?.aborted) await this.#source.afterFailure(error, this.#options);
      }
    }
  }

  /**
   * For some lost archive objects, the keeper cannot tell which events they held. This getter says whether this read
   * may need events from such an object. Always false for a live read.
   */
  get #lacksUnknown(): boolean {
    const { live, beginning: { last, sinceMs = 0 } = {} } = this.#options;
    if (live || last === 0) return false;
    return (this.#source.catalog.view?.losses ?? []).some(
      ({ unknown }) =>
        unknown !== undefined &&
        sinceMs <= unknown.newestMs &&
        unknown.before.contains(this.#leftOut ?? new Position()),
    );
  }

  #promise(): void {
    if (!this.#options.live) this.#promised ??= this.#source.context.log.readable.without(this.#position);
  }

  async *#owed(): AsyncGenerator<Batch[]> {
    const { context, catalog } = this.#source;
    const { share, pool, signal, clarify } = this.#options;
    const position = this.#position;
    await this.#source.prepare(!position.contains(context.log.deleted), signal);
    const returned = this.#absent.sharedWith(catalog.view?.readable ?? new Position());
    for (const events of [this.#givenUp, this.#absent]) events.removeAll(returned);
    const wanted = context.log.deleted.without(this.#givenUp);
    if (position.contains(wanted)) return;
    for (const writer of wanted.writers) if (!position.isClear(writer)) await clarify?.(writer);
    const passed = position.copy();
    passed.merge(this.#givenUp);
    const how = { share, pool, signal, passed, wanted, use: "read", unproven: this.#unproven } as const;
    for await (const batches of walk(context, catalog, how)) {
      for (const batch of batches) addSpan(position, batch);
      this.#promise();
      yield batches;
    }
    this.#givenUp.merge(wanted.without(position));
    this.#absent.merge(this.#givenUp.without(catalog.view!.readable));
  }

  /**
   * A reader normally learns of lost events from the field `missed` of the same writer's next event. This method throws
   * if the read would end with a loss that no event has reported.
   */
  checkEnd(): void {
    const { context, catalog } = this.#source;
    const position = this.#position;
    this.#unproven.check(position);
    this.#source.checkFetched(position);
    const { view } = catalog;
    if (view === undefined) return;
    // A reader normally notices skipped events by the field `missed` of the writer's next event. A read with a key
    // filter gets no `missed` counts, so its reader would not notice any loss.
    const isUnnoticed = (events: Position) =>
      this.#options.key === undefined ? lacksUnnoticed(position, events) : !position.contains(events);
    if (this.#promised !== undefined && isUnnoticed(this.#promised.sharedWith(view.expired)))
      throw new MeshError(
        "MESH_E_OVERTAKEN",
        `the archive of ${context.key} has deleted them because they passed its age limit`,
      );
    if (view.losses.length === 0) return;
    const lost = [context.log.deleted.without(view.uploaded), ...view.losses.map(({ events }) => events)];
    // If the archive's newest object is damaged, the keeper normally uploads that object's events again from its disk.
    // But if every event that this keeper has seen is in the intact objects, the keeper never had the damaged object's
    // events. Those events then count as lost.
    const lacksEnd = view.losses.at(-1)!.next === undefined && view.uploaded.contains(context.log.seen);
    if (lacksEnd || this.#lacksUnknown || lost.some(isUnnoticed)) throw catalog.lossError;
  }
}

function lacksUnnoticed(position: Position, events: Position): boolean {
  const read = position.trimmed();
  return [...read.lacks(events)].some(([writer, incarnation, [, last]]) =>
    read
      .endsOf(writer)
      .every((end) => read.incarnations.shared(writer, end.incarnation, end.n, incarnation, last) < last),
  );
}
