/**
 * Replaces damaged and missing objects in the middle of an archive (rule 11 of docs/reference/archive-format.md). The
 * objects before and after a hole tell which events it held. If the keeper has deleted some of these events from its
 * disk, it asks other keepers and the writers for them. Once all of them are on its disk, it uploads one replacement
 * for each number of the hole. A hole at the end of the archive needs no replacement, because the `Uploader` repeats
 * its events.
 *
 * Once the operator has accepted the loss, the keeper uploads those of the events that it has, under the hole's last
 * numbers. The first object of such a partial replacement names no parent.
 *
 * An `Archive` owns this class. It holds the batches of one object at a time, and two names for each hole.
 */
import { Serial, within } from "@meshwork/base";
import { addSpan, type Batch, Incarnations, Position } from "@meshwork/log";
import { learnArchivedPasses } from "./archived-passes.js";
import type { Catalog, View } from "./catalog.js";
import type { ArchiveContext } from "./context.js";
import { roomFor } from "./downloads.js";
import { markLost } from "./lost-markers.js";
import { NO_PARENT } from "./names.js";
import { addIfNew } from "./new-batches.js";
import { encodeObject, OBJECT_BYTES } from "./object-format.js";
import { nextPrefix } from "./replacements.js";

const PASSES_MS = 2_000;
/** A keeper replaces a hole at most this often in a row, so that a store which damages every upload does not fill up. */
const MAX_ATTEMPTS = 3;

type Loss = View["losses"][number];

const nameOf = ({ previous, next }: Loss): string => `${previous?.name} ${next?.name}`;

export class Repair {
  readonly #context: ArchiveContext;
  readonly #catalog: Catalog;
  readonly #runs = new Serial(() => this.#run());
  /** The holes whose deleted events this keeper has asked for. An entry is removed when its hole is gone. */
  readonly #asked = new Set<string>();
  /** Counts the attempts to replace each hole. An entry is removed when its hole is gone. */
  readonly #attempts = new Map<string, number>();
  /** The number of objects that this process has replaced. */
  replaced = 0;

  constructor(context: ArchiveContext, catalog: Catalog) {
    this.#context = context;
    this.#catalog = catalog;
  }

  isDue(): boolean {
    const { view } = this.#catalog;
    return view !== undefined && (this.#uploadsFor(view).length > 0 || view.losses.some((loss) => this.#canAsk(loss)));
  }

  /** Returns the holes for which this keeper can upload replacements now, each with the events to upload. */
  #uploadsFor({ losses, accepted }: View): (readonly [Loss, Position])[] {
    const { held } = this.#context.log;
    const uploads = losses.filter((loss) => this.canReplace(loss)).map((loss) => [loss, loss.events] as const);
    for (const loss of accepted) {
      const { saved = new Position() } = loss;
      const events = this.#copyOf(loss.events.sharedWith(held));
      if (events.count === 0 || !held.contains(saved) || !this.#mayTry(loss)) continue;
      events.merge(saved);
      uploads.push([loss, events]);
    }
    return uploads;
  }

  /** Whether this keeper has all events of the hole on its disk, and will upload them. */
  canReplace(loss: Loss): boolean {
    return this.#isKnown(loss) && this.#mayTry(loss) && this.#context.log.held.contains(loss.events);
  }

  #mayTry(loss: Loss): boolean {
    return (this.#attempts.get(nameOf(loss)) ?? 0) < MAX_ATTEMPTS;
  }

  #canAsk(loss: Loss): boolean {
    const mayAsk = this.#isKnown(loss) && !this.#asked.has(nameOf(loss));
    return mayAsk && !this.canReplace(loss) && loss.events.sharedWith(this.#context.log.deleted).count > 0;
  }

  #isKnown({ next, events, unknown, hasExpired }: Loss): boolean {
    return next !== undefined && unknown === undefined && events.count > 0 && !hasExpired;
  }

  run(): Promise<void> {
    return this.#runs.request();
  }

  idle(): Promise<void> {
    return this.#runs.idle();
  }

  async #run(): Promise<void> {
    const { log, replicator } = this.#context;
    while (this.isDue()) {
      // List the bucket first, because another keeper may have replaced the objects already.
      const view = await this.#catalog.look();
      for (const [loss, events] of this.#uploadsFor(view)) await this.#replace(loss, events);
      for (const loss of view.losses.filter((each) => this.#canAsk(each))) {
        this.#asked.add(nameOf(loss));
        await log.integrity.reclaim(loss.events);
        replicator.lost(loss.events);
      }
      const { losses, accepted } = await this.#catalog.look();
      const open = new Set([...losses, ...accepted].map(nameOf));
      for (const name of this.#asked) if (!open.has(name)) this.#asked.delete(name);
      for (const name of this.#attempts.keys()) if (!open.has(name)) this.#attempts.delete(name);
    }
  }

  async #replace(loss: Loss, events: Position): Promise<void> {
    const { last, previous, next } = loss;
    const { bucket, key, host, signal, passes } = this.#context;
    const { chain, downloads, own } = this.#catalog;
    const start = previous === undefined ? new Position() : (await downloads.head(previous, own))?.after;
    const end = (await downloads.head(next!, own))?.before;
    if (start === undefined || end === undefined) return;
    const left = { batches: 0, bytes: 0 };
    const ids = new Set<string>();
    for await (const { id, bytes } of this.#batchesOf(events)) {
      left.batches++;
      left.bytes += bytes.length;
      ids.add(id);
    }
    await within(host.clock, PASSES_MS, passes.askForMissing(ids), signal);
    await learnArchivedPasses(this.#context, this.#catalog, ids);
    const prefix = nextPrefix(chain.objects, host.self.id);
    const after = this.#copyOf(start);
    after.merge(end.without(events));
    const isWhole = events.contains(loss.events);
    const first = isWhole ? loss.first : Math.max(loss.first, last + 1 - Math.ceil(left.bytes / OBJECT_BYTES));
    if (first > loss.first && first <= last) await markLost(this.#context, first - 1, last);
    let parent = (isWhole && previous?.hash) || NO_PARENT;
    for (let number = first; number <= last; number++) {
      const hold = await roomFor(own, 2 * Math.min(OBJECT_BYTES, left.bytes));
      try {
        // Spread the batches evenly over the hole's numbers, and leave at least one batch for each later number.
        const [later, part] = [last - number, { batches: [] as Batch[], bytes: 0 }];
        for await (const batch of this.#batchesOf(events.without(after))) {
          part.batches.push(batch);
          part.bytes += batch.bytes.length;
          if (part.bytes >= left.bytes / (later + 1) || left.batches - part.batches.length <= later) break;
        }
        left.batches -= part.batches.length;
        left.bytes -= part.bytes;
        const before = after.copy();
        for (const batch of part.batches) addSpan(after, batch);
        // The disk may have lost events since they were counted. The hole then stays open until they are back.
        if (part.batches.length === 0 || (later === 0 && !after.contains(events))) break;
        const batches = Buffer.concat(inWritersOrder(part.batches).map(({ bytes }) => bytes));
        const body = { batches, passes: passes.linesOf(new Set(part.batches.map(({ id }) => id))) };
        const object = await encodeObject(
          { number, parent, keeper: host.self.id, before, after, ...body },
          host.packer,
        );
        await bucket.put(key, prefix + object.name, object.bytes, signal);
        parent = object.name.split("-")[1]!;
        downloads.damaged.delete(prefix + object.name);
      } finally {
        hold.release();
      }
    }
    this.#attempts.set(nameOf(loss), (this.#attempts.get(nameOf(loss)) ?? 0) + 1);
    await this.#readBack(prefix);
  }

  async #readBack(prefix: string): Promise<void> {
    const { bucket, key, host, signal } = this.#context;
    const { chain, downloads, own } = this.#catalog;
    await this.#catalog.look();
    for (const object of chain.objects.filter(({ name }) => name.startsWith(prefix))) {
      const hold = await roomFor(own, object.bytes + object.size);
      const body = await downloads.read(object, signal, (open) => open.body()).finally(() => hold.release());
      if (body === undefined) continue;
      this.replaced++;
      host.report({ kind: "repaired", topic: key, what: `object ${object.number} in ${bucket.url}` });
    }
  }

  /** Yields the log's batches with these events. The events that came back from other nodes are the older ones. */
  async *#batchesOf(events: Position): AsyncGenerator<Batch> {
    const { log, signal } = this.#context;
    for (const wanted of [events.sharedWith(log.lost), events.without(log.lost)]) {
      const unwanted = this.#copyOf(log.seen).without(wanted);
      const passed = this.#copyOf(unwanted);
      const isWanted = ({ writer, incarnation, first, last }: Batch) =>
        wanted.missing(writer, incarnation, first, last).length === 0;
      if (wanted.count === 0) continue;
      for await (const batches of log.read(this.#copyOf(unwanted), { signal })) {
        for (const batch of batches) if (isWanted(batch) && addIfNew(passed, batch)) yield batch;
        if (passed.contains(wanted)) break;
      }
    }
  }

  #copyOf(position: Position): Position {
    return position.rebasedOn(new Incarnations(this.#context.log.seen.incarnations));
  }
}

/** Sorts each writer's batches by their numbers, and leaves the order between different writers as it is. */
function inWritersOrder(batches: readonly Batch[]): Batch[] {
  const byWriter = new Map(batches.map(({ writer }) => [writer, [] as Batch[]]));
  for (const batch of batches.toSorted((one, other) => other.first - one.first))
    byWriter.get(batch.writer)!.push(batch);
  return batches.map(({ writer }) => byWriter.get(writer)!.pop()!);
}
