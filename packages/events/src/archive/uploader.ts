/**
 * Uploads a keeper's local events to the bucket, and decides when to do so (rules 1 and 2 of
 * docs/reference/archive-format.md).
 *
 * The keeper that uploaded the last object normally uploads the next object too. It does so when the new events fill an
 * object, or have waited for a set time. Any other keeper waits for twice as many bytes or twice as long. After that,
 * the other keeper also waits until no new object has appeared for a while, because the usual uploader may be alive and
 * merely slow.
 *
 * An `Archive` owns the uploader. The uploader holds one object at a time, whose memory is charged to the node's own
 * share.
 */

import { MeshError, within } from "@meshwork/base";
import { addSpan, Incarnations, joined, type Position } from "@meshwork/log";
import { learnArchivedPasses } from "./archived-passes.js";
import type { Catalog, View } from "./catalog.js";
import type { ArchiveContext } from "./context.js";
import { roomFor } from "./downloads.js";
import type { ArchiveObject } from "./names.js";
import { addIfNew } from "./new-batches.js";
import { batchesIn, encodeObject, packBatches } from "./object-format.js";
import { rulesMarkerOf, storeRulesMarker } from "./rules-marker.js";

const NEVER = Number.POSITIVE_INFINITY;
/**
 * If the keeper that usually uploads fails, the other keepers take over in a fixed order. Each keeper waits one
 * interval longer than the keeper before it. The interval is this constant, or three times the duration of the waiting
 * keeper's last upload, whichever is longer.
 */
const TAKE_OVER_MS = 3_000;
const PASSES_MS = 2_000;

interface Packed {
  readonly name: string;
  readonly bytes: Buffer;
  /** The ids of the writers whose passes the object lacks. */
  readonly withoutPass?: readonly string[];
}

export class Uploader {
  readonly #context: ArchiveContext;
  readonly #catalog: Catalog;
  /** An estimate of how many of the log's `writtenBytes` are already in the bucket. */
  #uploadedBytes = 0;
  /** The time since which the oldest event has been waiting for its upload. */
  #waitingSinceMs = NEVER;
  /** The number of the next object to be uploaded. `measure` updates this value. */
  #number = 0;
  /** The time since which this keeper has been ready to upload the next object. */
  #readySinceMs = NEVER;
  #uploadMs = 0;
  /**
   * A rules marker is an empty object in the bucket. Its name records which version of the mesh's rules a keeper had
   * when it uploaded. This field holds the last name that this keeper has passed to `storeRulesMarker`. That call need
   * not be repeated, because the bucket now has this marker or a newer marker.
   */
  #rulesMarker: string | undefined;
  /**
   * This keeper's rank in the order in which keepers take over the uploads. The keeper that uploaded the last object
   * has rank 0.
   */
  place = 0;

  constructor(context: ArchiveContext, catalog: Catalog) {
    this.#context = context;
    this.#catalog = catalog;
  }

  get #factor(): number {
    return this.place === 0 ? 1 : 2;
  }

  get #isFull(): boolean {
    const { log, objectBytes } = this.#context;
    return log.writtenBytes - this.#uploadedBytes >= this.#factor * objectBytes;
  }

  /** The time at which this keeper should next call `measure` to decide whether to upload. */
  get dueAtMs(): number {
    if (this.#readySinceMs < NEVER) return this.#readySinceMs + this.place * Math.max(TAKE_OVER_MS, 3 * this.#uploadMs);
    return this.#isFull ? 0 : this.#waitingSinceMs + this.#factor * this.#context.everyMs;
  }

  onStored(): void {
    const { log, host } = this.#context;
    if (this.#waitingSinceMs === NEVER && log.writtenBytes > this.#uploadedBytes)
      this.#waitingSinceMs = host.clock.nowMs();
  }

  /**
   * Measures how many bytes of the local log are not in the bucket yet. Resolves with true if this keeper should upload
   * now.
   */
  async measure(view: View): Promise<boolean> {
    const { log, host, objectBytes, signal } = this.#context;
    const { writtenBytes } = log;
    this.place = this.#placeAfter(view);
    let [bytes, oldestMs] = [0, NEVER];
    const options = { signal, unchecked: true, reusesBuffer: true };
    for await (const batches of log.read(this.#copyOf(view.uploaded), options)) {
      for (const batch of batches) [bytes, oldestMs] = [bytes + batch.bytes.length, Math.min(oldestMs, batch.timeMs)];
      if (bytes >= this.#factor * objectBytes) break;
    }
    const nowMs = host.clock.nowMs();
    if (bytes === 0 || view.next.number !== this.#number) [this.#waitingSinceMs, this.#readySinceMs] = [NEVER, NEVER];
    this.#number = view.next.number;
    this.#uploadedBytes = writtenBytes - bytes;
    this.onStored();
    if (bytes === 0) return false;
    // Compute the time at which events began to wait for their upload. Use the oldest waiting event's timestamp, so
    // that a restart does not reset this time. If that timestamp is before the last upload, use the time of the last
    // upload instead, because the writer's clock may be wrong.
    const lastMs = this.#catalog.localMs(view.objects.at(-1)?.storedAtMs ?? 0);
    this.#waitingSinceMs = Math.min(this.#waitingSinceMs, Math.max(lastMs, nowMs - (host.clock.wallMs() - oldestMs)));
    const isEndDamaged = view.losses.some(({ next }) => next === undefined);
    if (isEndDamaged || this.dueAtMs <= nowMs) this.#readySinceMs = Math.min(this.#readySinceMs, nowMs);
    return this.dueAtMs <= nowMs;
  }

  #placeAfter({ keeper }: View): number {
    const { host, replicator } = this.#context;
    if (keeper === host.self.id) return 0;
    const earlier = replicator.keepers.filter(({ id }) => id !== keeper && id < host.self.id).length;
    return earlier + Number(keeper !== undefined);
  }

  #copyOf(position: Position): Position {
    return position.rebasedOn(new Incarnations(this.#context.log.seen.incarnations));
  }

  /**
   * Packs events into a new archive object, uploads the object, and reads it back. The events normally come from the
   * local disk. If `stray` is set, they come from `stray`, an object that is in the bucket but not part of the
   * archive's sequence. Resolves with false if the archive already has all these events.
   */
  async upload(view: View, stray?: ArchiveObject, hasSearched = false): Promise<boolean> {
    const { bucket, key, host, objectBytes, signal } = this.#context;
    await this.#catalog.ownership.claim();
    const hold = await roomFor(this.#catalog.own, 2 * (stray?.size ?? objectBytes));
    try {
      const startedAtMs = host.clock.nowMs();
      const object = await (stray === undefined ? this.#pack(view) : this.#repack(view, stray));
      if (object === undefined) return false;
      if (object.withoutPass?.length && !hasSearched) {
        // The new object lacks the passes of some of its writers, so search earlier objects for them. The search
        // downloads objects, and may have to wait for the memory that this upload has reserved. So discard the new
        // object to release that memory, and build the object again after the search.
        const search = learnArchivedPasses(this.#context, this.#catalog, object.withoutPass);
        return search.then(() => this.upload(view, stray, true));
      }
      hold.set(object.bytes.length);
      await this.#markRules();
      await bucket.put(key, object.name, object.bytes, signal);
      this.#uploadMs = host.clock.nowMs() - startedAtMs;
    } finally {
      hold.release();
    }
    const { objects } = await this.#catalog.look();
    if ((objects.at(-1)?.number ?? 0) >= view.next.number) return true;
    const why = `${bucket.url} has confirmed object ${view.next.number} of ${key}, but does not return it intact`;
    throw new MeshError("MESH_E_ARCHIVE", why, { hint: "The keeper uploads the events again. Check the store." });
  }

  async #markRules(): Promise<void> {
    const marker = rulesMarkerOf(this.#context.host, this.#context.key);
    if (marker === undefined || marker === this.#rulesMarker) return;
    await storeRulesMarker(this.#context, marker);
    this.#rulesMarker = marker;
  }

  #positionBeforeNext({ objects, uploaded, next }: View): Position {
    const before = this.#copyOf(uploaded);
    // `before` is the position that lists the events that precede the next object. If the bucket has lost several of
    // its newest objects, this keeper may be unable to upload their events again, because it has deleted them from its
    // disk. So add the locally deleted events to `before`. Readers then see that these events are missing from the
    // archive, and can find them if the lost objects are restored.
    const lostObjects = next.number - 1 - (objects.at(-1)?.number ?? 0);
    if (lostObjects > 1) before.merge(this.#context.log.deleted);
    return before;
  }

  /**
   * Copies the batches and the writers' passes from a stray object into a new object. A stray object is in the bucket,
   * but is not part of the archive's sequence (`Chain.strays`). Readers verify the copied batches as usual.
   */
  async #repack(view: View, stray: ArchiveObject): Promise<Packed | undefined> {
    const { host, signal } = this.#context;
    const content = await this.#catalog.downloads.read(stray, signal, async (open) => {
      const { passes, batches } = await open.body();
      return { passes, batches: [...batchesIn(batches)] };
    });
    if (content === undefined) return undefined;
    const before = this.#positionBeforeNext(view);
    const after = before.copy();
    const parts = content.batches.filter((batch) => addIfNew(after, batch)).map(({ bytes }) => bytes);
    if (parts.length === 0) return undefined;
    const body = { passes: content.passes, batches: Buffer.concat(parts) };
    return encodeObject({ ...view.next, ...body, keeper: host.self.id, before, after }, host.packer);
  }

  async #pack(view: View): Promise<Packed | undefined> {
    const { host, passes, signal } = this.#context;
    const before = this.#positionBeforeNext(view);
    const after = before.copy();
    const ids = new Set<string>();
    const batches = await packBatches(this.#nextChunks(after, ids), host.packer);
    signal.throwIfAborted();
    if (batches.size === 0) return undefined;
    // An object includes the passes of its writers, and cannot be changed later. So first ask the other keepers for any
    // passes that this keeper's disk has lost.
    await within(host.clock, PASSES_MS, passes.askForMissing(ids), signal);
    const body = { passes: passes.linesOf(ids), batches };
    const withoutPass = [...ids].filter((id) => passes.lacks(id));
    const object = await encodeObject({ ...view.next, ...body, keeper: host.self.id, before, after }, host.packer);
    return { ...object, withoutPass };
  }

  /**
   * Yields the log's batches after the position `after`, until they fill one archive object. Adds their events to
   * `after`, and their writers to `ids`.
   *
   * Each chunk overwrites the previous chunk. A new buffer for each chunk would make V8 start full garbage
   * collections, during which appends wait.
   */
  async *#nextChunks(after: Position, ids: Set<string>): AsyncGenerator<Buffer> {
    const { log, objectBytes, signal } = this.#context;
    let bytes = 0;
    for await (const batches of log.read(after.copy(), { signal, reusesBuffer: true })) {
      const taken: Buffer[] = [];
      for (const batch of batches) {
        if (bytes >= objectBytes) break;
        bytes += batch.bytes.length;
        taken.push(batch.bytes);
        ids.add(batch.id);
        addSpan(after, batch);
      }
      yield joined(taken);
      if (bytes >= objectBytes) break;
    }
  }
}
