/**
 * Tracks which objects a topic has in the bucket, which events they contain, and which objects are damaged.
 *
 * Each refresh of the catalog (`look`) downloads the newest object to verify it, even if this keeper has uploaded it. A
 * keeper thus notices a damaged object before it uploads the next object, and before it deletes the local file with the
 * same events.
 *
 * An `Archive` owns the catalog. The catalog's memory use is a few positions, plus one position for each range of lost
 * objects.
 */

import { MeshError, Serial } from "@meshwork/base";
import { Incarnations, Position } from "@meshwork/log";
import { parseTopicKey } from "@meshwork/protocol";
import { Chain, type Hole, isIn } from "./chain.js";
import type { ArchiveContext } from "./context.js";
import { Downloads, type Requester, roomFor } from "./downloads.js";
import { removeLostMarker } from "./lost-markers.js";
import { type ArchiveObject, NO_PARENT, numberText } from "./names.js";
import { batchesIn } from "./object-format.js";
import { Ownership } from "./ownership.js";
import { Repetition } from "./repetition.js";
import { isPartial } from "./replacements.js";

/**
 * Two keepers may upload objects with the same number, and only one of those objects stays valid. A keeper has to list
 * the bucket twice to be sure that an object can no longer be replaced in this way. At startup, the second listing
 * covers only this many of the newest objects.
 */
const RECENT_OBJECTS = 100;

interface Loss extends Hole {
  /**
   * The events of the damaged or missing objects. The keeper works them out from the header of the next intact object.
   * If no intact object follows, this position is empty.
   */
  readonly events: Position;
  /** Whether `events` also has expired events, because only the lost object told which events have expired. */
  readonly hasExpired?: boolean;
  /** Set if a partial replacement has the hole's number. It holds these events, and `events` are the other ones. */
  readonly saved?: Position;
  /**
   * Set if the keeper cannot tell which events the lost objects held. It then knows only two things about those events:
   * they are not in the position `before`, and none is newer than `newestMs`.
   */
  readonly unknown: { readonly before: Position; readonly newestMs: number } | undefined;
}

/**
 * An immutable snapshot of the topic's objects in the bucket. Each refresh of the catalog (`Catalog.look`) makes a new
 * snapshot.
 */
export interface View {
  /**
   * The archive's valid sequence of objects, oldest first, without the objects that this keeper has found to be
   * damaged.
   */
  readonly objects: readonly ArchiveObject[];
  /** The events that were ever uploaded. */
  readonly uploaded: Position;
  /** The uploaded events that have not expired and are not lost. */
  readonly readable: Position;
  /** The events of the objects that have expired. */
  readonly expired: Position;
  /**
   * The events of all objects up to the last settled object. An object is settled once it can no longer be replaced by
   * another upload with the same object number.
   */
  readonly settled: Position;
  /**
   * Each entry is a range of damaged or missing objects whose events are lost. A loss is no longer listed once the
   * operator has accepted it.
   */
  readonly losses: readonly Loss[];
  /** The losses that the operator has accepted. A keeper that still has their events uploads them again. */
  readonly accepted: readonly Loss[];
  /** The id of the keeper that has uploaded the last object. */
  readonly keeper: string | undefined;
  readonly next: { readonly number: number; readonly parent: string };
}

export class Catalog {
  readonly chain: Chain;
  readonly downloads: Downloads;
  readonly ownership: Ownership;
  /**
   * Identifies the keeper itself, rather than a reader, as the requester of a download from the bucket. Such downloads
   * are charged to the node's own share.
   */
  readonly own: Requester;
  /** The latest snapshot of the bucket. Undefined until the bucket has answered. */
  view: View | undefined;
  /** How often a refresh of `view` has found that a damaged or missing object was restored. */
  repairs = 0;
  readonly #context: ArchiveContext;
  readonly #onLooked: (isRepaired: boolean) => void;
  readonly #looks = new Serial(() => this.#look());
  /**
   * For each range of lost objects, caches a position that lists their events. The map's key consists of the names of
   * the intact objects before and after the range.
   */
  #holes = new Map<string, Position>();
  /** For each damaged object, by name, tracks whether its events also exist on the disk or in later objects. */
  readonly #repetitions = new Map<string, Repetition>();
  /** The ranges of damaged or missing objects in the current `view`. */
  #open: readonly Hole[] = [];
  /** The expired objects and their events, as of the last snapshot in which the oldest object was intact. */
  #expired = { number: 0, events: new Position() };
  /** The names of the intact objects whose marker `lost` this keeper has tried to delete, while the marker exists. */
  #unmarked: ReadonlySet<string> = new Set();
  #listsAll = true;
  #clockOffsetMs = 0;

  constructor(context: ArchiveContext, highest: number, onLooked: (isRepaired: boolean) => void) {
    this.#context = context;
    this.#onLooked = onLooked;
    this.chain = new Chain(highest);
    this.downloads = new Downloads(context);
    this.ownership = new Ownership({ ...context, hasUsed: highest > 0 });
    this.own = { share: context.host.shares.own, signal: context.signal };
  }

  /** Converts a time of the bucket's clock into one of this node's monotonic clock. */
  localMs(bucketMs: number): number {
    return bucketMs - this.#clockOffsetMs;
  }

  /** Lists the newest objects of the bucket, and resolves with an updated snapshot of the archive. */
  async look(): Promise<View> {
    await this.#looks.request();
    return this.view!;
  }

  /** Finds out whether somebody has put damaged or missing objects back. */
  async review(): Promise<void> {
    const { downloads, own } = this;
    for (const object of this.chain.objects.filter(({ name }) => downloads.damaged.has(name))) {
      const hold = await roomFor(own, object.bytes + object.size);
      const body = await downloads.read(object, own.signal, (open) => open.body()).finally(() => hold.release());
      if (body !== undefined) downloads.damaged.delete(object.name);
    }
    this.#listsAll = true;
    await this.look();
  }

  idle(): Promise<void> {
    return this.#looks.idle();
  }

  async #look(): Promise<void> {
    const { chain } = this;
    const { damaged } = this.downloads;
    // While the archive has another owner, list only its markers, because a full listing can take many requests.
    if (this.ownership.refusal !== undefined) await this.ownership.check();
    for (let view: View | undefined; view === undefined; this.view = view ?? this.view) {
      const { highest } = chain;
      await this.#list(this.#listsAll ? 0 : chain.settled);
      // If new objects have appeared, list the bucket again. Two keepers may upload objects with the same number, of
      // which only one stays valid. Only a second listing can prove that an object can no longer be replaced in this
      // way.
      if (chain.highest > highest) await this.#list(chain.settled || Math.max(0, chain.highest - RECENT_OBJECTS));
      const names = new Set(damaged.size === 0 ? [] : chain.objects.map(({ name }) => name));
      for (const name of damaged) if (!names.has(name)) damaged.delete(name);
      for (const name of this.#repetitions.keys()) if (!damaged.has(name)) this.#repetitions.delete(name);
      await this.#removeStaleMarkers();
      // `#survey` builds a snapshot from the listed objects. If it cannot read an object, it returns undefined. The
      // loop then lists the bucket again, because the object may merely have expired since the last listing.
      view = await this.#survey();
    }
    const { objects } = this.view!;
    // Record the owner of an archive that has no marker. Reads must also work with a key that may not upload, so a
    // failure is ignored here. The next upload repeats the request.
    if (objects.length > 0) await this.ownership.claim().catch(() => {});
    const isRepaired = this.#open.some((hole) => objects.some((object) => isIn(hole, object)));
    this.#open = chain.holesBetween(objects);
    if (isRepaired) this.repairs++;
    this.#onLooked(isRepaired);
  }

  /** Deletes the marker `lost` of each object that is back or replaced, because it would hide later damage. */
  async #removeStaleMarkers(): Promise<void> {
    const { bucket, key, signal } = this.#context;
    const { chain, downloads, own } = this;
    const marked = chain.objects.filter(
      ({ number, name }) => chain.lostMarkers.has(number) && !downloads.damaged.has(name),
    );
    for (const object of marked.filter(({ name }) => !this.#unmarked.has(name))) {
      const hold = await roomFor(own, object.bytes + object.size);
      if (!(await downloads.read(object, signal, (open) => open.body()).finally(() => hold.release()))) continue;
      // Reads must work with a key that may not write, so a failure is ignored.
      await removeLostMarker(bucket, key, object.number, signal).catch(() => {});
    }
    this.#unmarked = new Set(marked.map(({ name }) => name));
  }

  async #list(from: number): Promise<void> {
    const { bucket, key, signal, host } = this.#context;
    const { chain } = this;
    const nameAtStart = () => chain.objects.findLast(({ number }) => number === from)?.name;
    const known = nameAtStart();
    signal.throwIfAborted();
    const { objects, nowMs } = await bucket.list(key, from === 0 ? "" : numberText(from), signal);
    this.#clockOffsetMs = nowMs - host.clock.nowMs();
    // The objects of another owner never enter the chain, so that this keeper neither reads nor deletes them.
    await this.ownership.check({ objects, nowMs }, from === 0);
    chain.update(objects, from);
    // This listing began at object number `from`. If that object has been deleted or replaced since the previous
    // listing, the same may have happened to earlier objects, so list all of the topic's objects.
    this.#listsAll = from > 0 && (this.#listsAll || nameAtStart() !== known);
    if (this.#listsAll) await this.#list(0);
  }

  /**
   * Builds a snapshot of the archive from the objects' headers. Resolves with undefined if it discovers a damaged
   * object that was not yet marked as damaged.
   */
  async #survey(): Promise<View | undefined> {
    const { chain, downloads } = this;
    const damagedBefore = downloads.damaged.size;
    const objects = chain.objects.filter(({ name }) => !downloads.damaged.has(name));
    const headOf = async (object: ArchiveObject | undefined) => object && downloads.head(object, this.own);
    const none = new Position();
    const { after: uploaded = none, keeper } = (await headOf(objects.at(-1))) ?? {};
    const { after: settled = none } = (await headOf(objects.findLast(({ number }) => number <= chain.settled))) ?? {};
    const { before: expired = none } = (await headOf(chain.expired > 0 ? objects[0] : undefined)) ?? {};
    const readable = uploaded.without(expired);
    const holes = new Map<string, Position>();
    const losses: Loss[] = [];
    const accepted: Loss[] = [];
    for (const hole of chain.holesBetween(objects)) {
      const { previous, next } = hole;
      const name = `${previous?.name ?? chain.expired} ${next?.name}`;
      const hasExpired = previous === undefined && this.#expired.number !== chain.expired;
      const earlier = async () => (previous ? (await headOf(previous))?.after : this.#expired.events) ?? none;
      const events = this.#holes.get(name) ?? (await headOf(next))?.before.without(await earlier()) ?? none;
      holes.set(name, events);
      readable.removeAll(events);
      if (chain.isAccepted(hole)) {
        accepted.push({ ...hole, events, unknown: undefined });
        continue;
      }
      const newestMs = events.count > 0 ? undefined : await this.#newestUnrepeated(hole, objects, uploaded);
      const unknown =
        newestMs === undefined ? undefined : { newestMs, before: (await headOf(next))?.before ?? uploaded };
      if (unknown !== undefined || !this.#isHealed(hole, events, uploaded))
        losses.push({ ...hole, events, unknown, hasExpired });
    }
    for (const [at, next] of objects.entries()) {
      const [previous, { number }] = [objects[at - 1], next];
      if (previous?.number !== number - 1 || !isPartial(next)) continue;
      const { before = none, after = none } = (await headOf(next)) ?? {};
      const events = before.without((await headOf(previous))?.after ?? none);
      readable.removeAll(events);
      accepted.push({
        first: number,
        last: number,
        previous,
        next,
        events,
        unknown: undefined,
        saved: after.without(before),
      });
    }
    if (downloads.damaged.size !== damagedBefore) return undefined;
    this.#holes = holes;
    if (objects[0]?.number === chain.expired + 1) this.#expired = { number: chain.expired, events: expired };
    // Each archive object names the previous object as its parent. If the previous object is damaged, the next object
    // normally names no parent.
    //
    // There is one exception. Two keepers may upload objects with the same number, and the parent references of later
    // objects decide which of the two is valid. While such a decision may still be open, the next object names its
    // parent even if that parent is damaged.
    const last = (chain.settled >= chain.highest - 1 ? objects : chain.objects).at(-1);
    const next = { number: chain.highest + 1, parent: last?.number === chain.highest ? last.hash : NO_PARENT };
    const positions = { uploaded, readable, expired, settled: settled.sharedWith(uploaded) };
    return { objects, ...positions, losses, accepted, keeper, next };
  }

  /**
   * Resolves with the newest event time in the damaged objects of the range `hole`. A damaged object is ignored if its
   * events also exist on this keeper's disk or in later objects.
   */
  async #newestUnrepeated(
    hole: Hole,
    intact: readonly ArchiveObject[],
    uploaded: Position,
  ): Promise<number | undefined> {
    const { log, signal } = this.#context;
    let newestMs: number | undefined;
    for (const damaged of this.chain.objects.filter((object) => isIn(hole, object))) {
      const repetition = this.#repetitions.get(damaged.name) ?? new Repetition(damaged);
      this.#repetitions.set(damaged.name, repetition);
      for (const object of intact) {
        if (!repetition.needs(object)) continue;
        const hold = await roomFor(this.own, object.bytes + object.size);
        await this.downloads
          .read(object, signal, async (open) => repetition.addObject(object, batchesIn((await open.body()).batches)))
          .finally(() => hold.release());
      }
      if (repetition.isWhole) continue;
      for await (const batches of log.read(uploaded.rebasedOn(new Incarnations(log.seen.incarnations)), { signal })) {
        repetition.add(batches);
        if (repetition.isWhole) break;
      }
      if (!repetition.isWhole) newestMs = Math.max(newestMs ?? 0, damaged.newestMs);
    }
    return newestMs;
  }

  /**
   * Whether a later object holds the events of these lost objects, so that no event is missing. An upload includes the
   * events on the keeper's disk that are newer than the last intact object. If the archive's newest objects are lost,
   * the next upload therefore repeats their events.
   */
  #isHealed({ first, last, next }: Hole, events: Position, uploaded: Position): boolean {
    if (next === undefined || events.count > 0) return false;
    // A keeper keeps the events of the archive's newest object on its disk. If only one object was lost (`first ===
    // last`), its events were therefore still on the disk, and the next upload included them.
    return first === last || uploaded.contains(this.#context.log.deleted);
  }

  /**
   * Returns an error that tells the operator which archive objects are lost. Returns undefined if no object is lost.
   */
  get lossError(): MeshError | undefined {
    const { bucket, key } = this.#context;
    const { losses = [] } = this.view ?? {};
    if (losses.length === 0) return undefined;
    const numbers = losses.slice(0, 5).map(({ first, last }) => (first === last ? first : `${first} to ${last}`));
    const why = `objects of ${key} in ${bucket.url} are damaged or missing (number ${numbers.join(", ")}), so the keeper deletes no more files`;
    const hint = `Put the objects back from a copy. To accept the loss instead, run mesh archive check ${parseTopicKey(key).name} --accept-loss.`;
    return new MeshError("MESH_E_ARCHIVE", why, { hint });
  }
}
