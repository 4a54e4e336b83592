/**
 * Reads a whole archive for the command `mesh archive`, without a running node. It checks hashes, signatures, and that
 * no object or event is missing. It cannot verify the writers' passes, because it does not know the mesh's authority.
 *
 * The check's memory is bounded. It holds the list of the bucket's objects, at most two faults for each object, and the
 * content of at most two objects.
 */
import { addSpan, type Batch, encodeFileHead, isSigned, Position } from "@meshwork/log";
import { DecodeError } from "@meshwork/protocol";
import type { EventsHost } from "../host.js";
import type { Bucket } from "./bucket.js";
import { type ArchiveObject, chainOf, losersOf, markedUpTo, markerName } from "./names.js";
import { batchesIn, type ObjectHead, openObject } from "./object-format.js";
import { Repetition } from "./repetition.js";
import { withReplacements } from "./replacements.js";

interface ArchivePlace {
  readonly bucket: Bucket;
  /** The topic, as `<mesh>/<topic>`. This is also the name of the topic's folder in the bucket. */
  readonly key: string;
  readonly signal: AbortSignal;
}

interface CheckOptions extends ArchivePlace {
  /** The topic's name in the form that writers use when they sign their batches. */
  readonly signedName: string;
  readonly verify: EventsHost["self"]["verify"];
  readonly onProgress: (done: number, total: number) => void;
  readonly onObject?: ((object: RestoredObject) => Promise<void>) | undefined;
}

export interface RestoredObject {
  /** Whether events are missing between the previous object and this object. */
  readonly followsGap: boolean;
  /** A log file with those batches of the object whose signatures are right. */
  readonly file: Uint8Array;
  /** The writers' passes, as lines for the file `.passes` that a keeper stores beside its logs. */
  readonly passes: readonly string[];
}

interface Fault {
  readonly kind: "missing" | "damaged" | "signature" | "gap" | "twin";
  /** The fault concerns the objects from `number` to `lastNumber`. */
  readonly number: number;
  readonly lastNumber: number;
  readonly message: string;
  /** Whether the operator has marked the faulty objects as lost for good. */
  readonly isAccepted: boolean;
}

export interface ArchiveReport {
  readonly objects: number;
  /** The size of the objects in the bucket. */
  readonly bytes: number;
  /** The size of the log files that a restore writes. */
  readonly logBytes: number;
  /** The number of intact events. */
  readonly events: number;
  readonly writers: number;
  readonly expiredObjects: number;
  readonly faults: readonly Fault[];
}

interface Content extends ObjectHead {
  readonly batches: readonly Batch[];
  readonly passes: readonly string[];
}

/**
 * Checks the objects of a topic's archive, and resolves with a report of the faults. Rejects with MESH_E_ARCHIVE if a
 * request to the bucket fails.
 */
export async function checkArchive(options: CheckOptions): Promise<ArchiveReport> {
  const { bucket, key, signal, signedName, verify, onProgress, onObject } = options;
  const { objects: listed } = await bucket.list(key, "", signal);
  const names = new Set(listed.map(({ name }) => name));
  const chain = withReplacements(chainOf(listed), listed);
  const totals = { objects: chain.length, bytes: 0, logBytes: 0, events: 0, writers: 0 };
  const faults: Fault[] = [];
  const report = (kind: Fault["kind"], number: number, what: string, lastNumber: number = number): void => {
    const subject = lastNumber > number ? `each object from ${number} to ${lastNumber}` : `object ${number}`;
    const isAccepted = markersOf({ number, lastNumber }).every((name) => names.has(name));
    faults.push({ kind, number, lastNumber, message: `${subject} ${what}`, isAccepted });
  };
  let expiredObjects = markedUpTo("expired", listed);
  let previous = expiredObjects;
  /** The last object that could be opened, and the number of faults that had been found by then. */
  let opened = { number: 0, after: new Position(), faults: 0 };
  const restored = new Position();
  /**
   * Has one entry for each damaged object since the last object that could be opened. Each entry finds out whether
   * later objects repeat the events of its damaged object.
   */
  let repetitions: Repetition[] = [];
  /**
   * The ranges of damaged or missing objects whose events a keeper may have uploaded again. If later objects turn out
   * to contain all those events, the range is not reported as a fault.
   */
  const bypassed: { readonly faults: readonly Fault[]; readonly repetitions: readonly Repetition[] }[] = [];
  let done = 0;
  for await (const [object, content] of contentsOf(options, chain)) {
    const { number } = object;
    if (number > previous + 1) report("missing", previous + 1, "is missing", number - 1);
    previous = number;
    totals.bytes += object.bytes;
    if (content === undefined) {
      // The object may have expired after this check listed the bucket, so look up again which objects have expired.
      if (number > expiredObjects) expiredObjects = await expiredNow(options);
      if (number > expiredObjects) report("missing", number, "is missing");
    } else if (content instanceof DecodeError) {
      repetitions.push(new Repetition(object));
      report("damaged", number, `(${object.name}) is damaged: ${content.message}`);
    } else {
      const { before, after, batches, passes } = content;
      const followsGap = !opened.after.contains(before);
      // If a keeper finds the archive's newest object damaged, it uploads that object's events again, provided that it
      // still has them on disk. So the current object and later objects may contain the events of the faulty objects
      // just before them.
      if (!followsGap && faults.length > opened.faults)
        bypassed.push({ faults: faults.slice(opened.faults), repetitions });
      repetitions = [];
      for (const each of bypassed.flatMap((hole) => hole.repetitions)) if (each.needs(object)) each.add(batches);
      const signed = batches.filter((batch) => isSigned(signedName, batch, verify));
      const found = withBatches(before, signed);
      if (signed.length < batches.length) report("signature", number, "has events with a wrong signature");
      else if (!found.contains(after) || (followsGap && number === opened.number + 1))
        report("gap", number, "names events that neither it nor the previous object has");
      const earlier = before.copy();
      earlier.merge(restored);
      // Skip duplicates, because later objects can repeat the batches of an object that was temporarily lost.
      const fresh = signed.filter((batch) => addIfNew(restored, batch));
      const isRepeat = fresh.length === 0 && signed.length > 0 && !followsGap;
      const parts = isRepeat ? [] : [encodeFileHead(earlier), ...fresh.map(({ bytes }) => bytes)];
      totals.logBytes += parts.reduce((sum, { length }) => sum + length, 0);
      totals.events = restored.distinctCount;
      totals.writers = found.writerCount;
      opened = { number, after, faults: faults.length };
      if (totals.events > 0 && !isRepeat) await onObject?.({ followsGap, file: Buffer.concat(parts), passes });
    }
    onProgress(++done, chain.length);
  }
  // If several uploaded objects have the same number, the archive uses only one of them. Keepers upload the events of
  // the unused objects again in later objects. Check that this has happened. Skip unused objects with the archive's
  // highest number, because keepers may not have had time for that upload yet.
  const losers = losersOf(listed, chainOf(listed)).filter(({ number }) => number < opened.number);
  for await (const [{ number }, content] of contentsOf(options, losers)) {
    if (content === undefined || content instanceof DecodeError) continue;
    if (!opened.after.contains(content.after.without(content.before)))
      report(
        "twin",
        number,
        "has a twin with events that the archive lacks; restart a keeper, which uploads them again",
      );
  }
  const healed = new Set(
    bypassed.flatMap((hole) => (hole.repetitions.every(({ isWhole }) => isWhole) ? hole.faults : [])),
  );
  return { ...totals, expiredObjects, faults: faults.filter((fault) => !healed.has(fault)) };
}

/**
 * Writes markers to the bucket, which tell keepers and later checks that the faulty objects are lost for good. Resolves
 * with the faults, marked as accepted.
 */
export async function acceptLoss({ bucket, key, signal }: ArchivePlace, faults: readonly Fault[]): Promise<Fault[]> {
  for (const name of new Set(faults.filter(({ isAccepted }) => !isAccepted).flatMap(markersOf)))
    await bucket.put(key, name, new Uint8Array(0), signal);
  return faults.map((fault) => ({ ...fault, isAccepted: true }));
}

/**
 * Returns the names of the marker objects which record that the operator has accepted this fault as a permanent loss.
 * Each fault has its own markers, so that accepting one fault does not hide new damage in earlier objects.
 */
const markersOf = ({ number, lastNumber }: Pick<Fault, "number" | "lastNumber">): string[] =>
  [number, lastNumber].map((end) => markerName("lost", end));

async function expiredNow({ bucket, key, signal }: ArchivePlace): Promise<number> {
  return markedUpTo("expired", (await bucket.list(key, markerName("expired", 0), signal)).objects);
}

/**
 * Yields each object with its content. While the caller processes one object, the next object is already being loaded.
 */
async function* contentsOf(
  place: ArchivePlace,
  chain: readonly ArchiveObject[],
): AsyncGenerator<[ArchiveObject, Content | DecodeError | undefined]> {
  let ahead: ReturnType<typeof load> | undefined;
  for (const [index, object] of chain.entries()) {
    const content = await (ahead ?? load(place, object));
    place.signal.throwIfAborted();
    const next = chain[index + 1];
    ahead = next && load(place, next);
    // Avoid an unhandled rejection. The next iteration awaits this promise, and throws its error.
    ahead?.catch(() => {});
    yield [object, content];
  }
}

/** Resolves with undefined if the object is gone. */
async function load(
  { bucket, key, signal }: ArchivePlace,
  object: ArchiveObject,
): Promise<Content | DecodeError | undefined> {
  const bytes = await bucket.get(key, object.name, signal);
  if (bytes === undefined) return undefined;
  try {
    const opened = await openObject(object, bytes);
    const { batches, passes } = await opened.body();
    return { ...(await opened.head()), batches: [...batchesIn(batches)], passes: passes.split("\n").filter(Boolean) };
  } catch (error) {
    if (error instanceof DecodeError) return error;
    throw error;
  }
}

function addIfNew(position: Position, batch: Batch): boolean {
  const isNew = position.missing(batch.writer, batch.incarnation, batch.first, batch.last).length > 0;
  addSpan(position, batch);
  return isNew;
}

function withBatches(before: Position, batches: readonly Batch[]): Position {
  const position = before.copy();
  for (const batch of batches) addSpan(position, batch);
  return position;
}
