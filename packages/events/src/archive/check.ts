/**
 * Reads a whole archive for the command `mesh archive`, without a running node. It checks the owner, hashes, signatures,
 * the writers' passes and rights, and that no object or event is missing.
 *
 * The check's memory is bounded. It holds the list of the bucket's objects, a few faults for each object, the
 * writers' passes, and the content of at most four objects.
 */

import { DecodeError, isNodeId } from "@meshwork/base";
import { addSpan, type Batch, encodeFileHead, isSigned, Position } from "@meshwork/log";
import { Admission } from "@meshwork/protocol";
import type { EventsHost } from "../host.js";
import { meshOf, tenantOf } from "../topic-keys.js";
import { type ArchivePlace, contentsOf } from "./archive-objects.js";
import { ArchivedWriters } from "./archived-writers.js";
import { Holes } from "./holes.js";
import { isGivenUp, lostMarkersIn, markLost } from "./lost-markers.js";
import { chainOf, losersOf, markedUpTo, markerName } from "./names.js";
import { shownOwner } from "./offline-owner.js";
import { describeOwner, isSameOwner, OPEN, type Owner } from "./owner-marker.js";
import { Repetition } from "./repetition.js";
import { withReplacements } from "./replacements.js";

/** What the files on this machine say about the mesh whose archive is expected. */
export interface KnownMesh {
  readonly owner: Owner;
  /** The authority, charter and rules of the topic's writers. Undefined if they have no authority, or it is unknown. */
  readonly writers: Admission | undefined;
  /** Passes from the local disk, as lines of the file `.passes`. */
  readonly passes: readonly string[];
}

interface CheckOptions extends ArchivePlace {
  /** Without this option, the check trusts the authority that the archive names, and knows no rules. */
  readonly known?: KnownMesh | undefined;
  /** The highest object number that a keeper had seen before the check. The bucket alone does not show its end. */
  readonly highest?: number | undefined;
  /** The topic's name in the form that writers use when they sign their batches. */
  readonly signedName: string;
  readonly verify: EventsHost["self"]["verify"];
  readonly onProgress: (done: number, total: number) => void;
  readonly onObject?: ((object: RestoredObject) => Promise<void>) | undefined;
}

export interface RestoredObject {
  /** Whether events are missing between the previous object and this object. */
  readonly followsGap: boolean;
  /** A log file with those batches of the object whose signatures, passes and rights are valid. */
  readonly file: Uint8Array;
  /** The writers' passes, as lines for the file `.passes` that a keeper stores beside its logs. */
  readonly passes: readonly string[];
}

interface Fault {
  readonly kind: "missing" | "damaged" | "signature" | "gap" | "twin" | "hole" | "pass" | "right" | "owner";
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
  /** The owner that the archive shows. Undefined if it shows none. */
  readonly owner: Owner | undefined;
  /** What the check has verified of the writers, besides their signatures. */
  readonly verified: "nothing" | "passes" | "passes and rules";
  readonly faults: readonly Fault[];
}

/**
 * Checks the objects of a topic's archive, and resolves with a report of the faults. Rejects with MESH_E_ARCHIVE if a
 * request to the bucket fails.
 */
export async function checkArchive(options: CheckOptions): Promise<ArchiveReport> {
  const { bucket, key, signal, signedName, verify, known, highest = 0, onProgress, onObject } = options;
  const { objects: listed } = await bucket.list(key, "", signal);
  const names = new Set(listed.map(({ name }) => name));
  const chain = withReplacements(chainOf(listed), listed);
  const lost = lostMarkersIn(listed);
  const totals = { objects: chain.length, bytes: 0, logBytes: 0, events: 0, writers: 0 };
  const faults: Fault[] = [];
  const report = (kind: Fault["kind"], number: number, what: string, lastNumber: number = number): void => {
    const subject = lastNumber > number ? `each object from ${number} to ${lastNumber}` : `object ${number}`;
    const isAccepted =
      (!isLoss(kind) && names.has(markerName("accepted", number))) ||
      (!["hole", "pass", "right"].includes(kind) && isGivenUp(lost, chain, number, lastNumber));
    faults.push({ kind, number, lastNumber, message: `${subject} ${what}`, isAccepted });
  };
  let expiredObjects = markedUpTo("expired", listed);
  const owner = await shownOwner(options, listed, known?.owner);
  // An archive without an authority may be this mesh's, from the time before the mesh was closed.
  if (known !== undefined && owner !== undefined && owner.root !== OPEN && !isSameOwner(owner, known.owner)) {
    const message = `the archive belongs to ${describeOwner(owner)}, and not to ${describeOwner(known.owner)}`;
    const fault = { kind: "owner", number: 0, lastNumber: 0, message, isAccepted: false } as const;
    return { ...totals, expiredObjects, owner, verified: "nothing", faults: [fault] };
  }
  const admission = known?.writers ?? admissionOf(options, owner);
  // A linked mesh's writers always need a pass. Other writers need none until their mesh is closed.
  const needsPasses = admission !== undefined && (admission.mode === "closed" || tenantOf(key) !== undefined);
  const writers = needsPasses ? new ArchivedWriters(key, admission) : undefined;
  writers?.learn(known?.passes ?? []);
  /** Without a charter, only passes show that the mesh is closed. Keepers of a mesh that is not closed archive none. */
  const isClosed = () => writers !== undefined && (known?.writers !== undefined || writers.hasPasses);
  let hasSearchedPasses = false;
  /** The events of writers without a pass or right. A restored log must not wait for them. */
  const refused = new Position();
  const holes = new Holes();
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
      holes.add(object, content, batches);
      writers?.learn(passes);
      if (!hasSearchedPasses && signed.some((batch) => writers?.lackOf(batch))) {
        // A later object may have the pass, for example if the mesh was closed after this upload.
        hasSearchedPasses = true;
        for await (const [, later] of contentsOf(options, chain.slice(done + 1)))
          if (later !== undefined && !(later instanceof DecodeError)) writers?.learn(later.passes);
      }
      const lacks = signed.map((batch) => (isClosed() ? writers?.lackOf(batch) : undefined));
      const proven = signed.filter((_, at) => lacks[at] === undefined);
      for (const kind of ["pass", "right"] as const) {
        const lacking = signed.filter((_, at) => lacks[at] === kind);
        for (const batch of lacking) addSpan(refused, batch);
        if (lacking.length > 0) report(kind, number, describeRefused(kind, lacking));
      }
      const earlier = withoutRefused(before, refused);
      earlier.merge(restored);
      // Skip duplicates, because later objects can repeat the batches of an object that was temporarily lost.
      const fresh = proven.filter((batch) => addIfNew(restored, batch));
      const isRepeat = fresh.length === 0 && signed.length > 0 && !followsGap;
      const parts = isRepeat ? [] : [encodeFileHead(earlier), ...fresh.map(({ bytes }) => bytes)];
      totals.logBytes += parts.reduce((sum, { length }) => sum + length, 0);
      totals.events = restored.distinctCount;
      totals.writers = withoutRefused(found, refused).writerCount;
      opened = { number, after, faults: faults.length };
      if (totals.events > 0 && !isRepeat)
        await onObject?.({ followsGap, file: Buffer.concat(parts), passes: writers?.linesOf(fresh) ?? passes });
    }
    onProgress(++done, chain.length);
  }
  // An empty listing more likely means a wrong address than a loss, so it must not be accepted as one.
  if (chain.length > 0 && highest > previous) report("missing", previous + 1, "is missing", highest);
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
  for (const { number, events, writers } of holes.open)
    report(
      "hole",
      number,
      `follows a hole: ${plural(events, "event")} of ${plural(writers, "writer")} never reached the archive`,
    );
  const healed = new Set(
    bypassed.flatMap((hole) => (hole.repetitions.every(({ isWhole }) => isWhole) ? hole.faults : [])),
  );
  const verified = !isClosed() ? "nothing" : admission?.rules === undefined ? "passes" : "passes and rules";
  return { ...totals, expiredObjects, owner, verified, faults: faults.filter((fault) => !healed.has(fault)) };
}

/** Returns an `Admission` for the authority that the archive names for its writers, if it names the whole key. */
function admissionOf({ key, verify }: CheckOptions, owner: Owner | undefined): Admission | undefined {
  // Without the link, the name under which a linked mesh signs its passes is unknown.
  if (owner === undefined || !isNodeId(owner.root) || tenantOf(key) !== undefined) return undefined;
  return new Admission({ mesh: meshOf(key), root: owner.root, verify });
}

const plural = (count: number, noun: string): string =>
  `${count.toLocaleString("en")} ${noun}${count === 1 ? "" : "s"}`;

function describeRefused(lack: "pass" | "right", batches: readonly Batch[]): string {
  const events = plural(withBatches(new Position(), batches).count, "event");
  const who = lack === "pass" ? "without a pass of this mesh" : "that the topic's rule does not allow";
  return `has ${events} of a writer ${who}, such as ${batches[0]!.id}`;
}

/** Also removes the writers of which no event is left, so that a restored log shows no trace of a stranger. */
function withoutRefused(position: Position, refused: Position): Position {
  return refused.count === 0 ? position.copy() : position.without(refused).trimmed();
}

/**
 * Writes markers to the bucket, which tell keepers and later checks that the faulty objects are lost for good. Resolves
 * with the faults, marked as accepted. The archive of another owner is left as it is.
 */
export async function acceptLoss(place: ArchivePlace, faults: readonly Fault[]): Promise<Fault[]> {
  if (faults.some(({ kind }) => kind === "owner")) return [...faults];
  for (const { kind, number, lastNumber } of faults.filter(({ isAccepted }) => !isAccepted)) {
    if (isLoss(kind)) for (const end of new Set([number, lastNumber])) await markLost(place, end, lastNumber);
    else await place.bucket.put(place.key, markerName("accepted", number), new Uint8Array(0), place.signal);
  }
  return faults.map((fault) => ({ ...fault, isAccepted: true }));
}

/** A fault of an intact object gets no marker `lost`, which would hide later damage of that object. */
const isLoss = (kind: Fault["kind"]): boolean => kind === "missing" || kind === "damaged";

async function expiredNow({ bucket, key, signal }: ArchivePlace): Promise<number> {
  return markedUpTo("expired", (await bucket.list(key, markerName("expired", 0), signal)).objects);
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
