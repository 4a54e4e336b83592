/**
 * Compares the events in a log's files with the events that the log should have, without changing a file. The heads of
 * the files list what the log has stored, and the files `deleted` and `forgone` list what it no longer wants.
 *
 * Each check of a log has its own instance, which holds the id of each writer, the name of each file, and a position
 * for each file that lacks events.
 */
import type { Batch } from "../batches/batch.js";
import { type Disk, withFile } from "../disk/disk.js";
import { Position } from "../positions/position.js";
import { missingAtEnd } from "./absences.js";
import { nextName, sequenceOf } from "./file-names.js";
import { readFileHead } from "./log-file.js";
import { joinLosses } from "./loss-format.js";
import { LossRecords } from "./loss-records.js";
import { recordBatch } from "./recovery.js";

/** The files in which a log lists its absent events. */
export const RECORDS: readonly string[] = ["lost", "deleted", "forgone", "missing"];

export interface Audited {
  /** The number of events that the log should have, and that are in none of its files. */
  readonly missing: number;
  /** The log files that should hold missing events. */
  readonly incomplete: readonly string[];
  /** The log files whose events are all there, perhaps in a later file. Damaged bytes in these files do no harm. */
  readonly accounted: readonly string[];
  /** The damaged files among `deleted`, `forgone`, `lost` and `missing`. */
  readonly damagedRecords: readonly string[];
}

export class LogAudit {
  /** The ids of the writers of the batches. */
  readonly ids = new Set<string>();
  readonly #found = new Position();
  /** The events that any head lists. */
  readonly #listed = new Position();
  /** Each entry has the files between two intact heads, and those of their events that were not found at first. */
  readonly #ranges: { readonly names: readonly string[]; readonly unfound: Position }[] = [];
  /** The newest intact head, and the files from that head on. */
  #open: { readonly head: Position; readonly names: string[] } = { head: new Position(), names: [] };
  #beforeOldest: Position | undefined;

  /** Call this for each intact batch of the log. */
  readonly add = (batch: Batch): void => {
    recordBatch(this.#found, batch);
    this.ids.add(batch.id);
  };

  /** Call this for each file, from the oldest to the newest. `head` is undefined if the file's head is damaged. */
  addFile(name: string, head: Position | undefined): void {
    const { names } = this.#open;
    const expected = nextName(names.at(-1));
    if (names.length === 0) this.#beforeOldest = head;
    else if (sequenceOf(expected) !== sequenceOf(name)) names.push(expected);
    if (head !== undefined) {
      const unfound = head.without(this.#open.head).without(this.#found);
      this.#ranges.push({ names, unfound: unfound.count > 0 ? unfound : new Position() });
      this.#listed.merge(head);
      this.#open = { head, names: [] };
    }
    this.#open.names.push(name);
  }

  /** `disk` has the log's `RECORDS`. */
  async finish(disk: Disk): Promise<Audited> {
    const names = await disk.list();
    const damagedRecords: string[] = [];
    const recordOf = async (name: string): Promise<Position | undefined> => {
      const events = (await withFile(disk, name, readFileHead).catch(() => undefined))?.before;
      if (events === undefined && names.includes(name)) damagedRecords.push(name);
      return events;
    };
    const [deleted, forgone, lost] = [await recordOf("deleted"), await recordOf("forgone"), await recordOf("lost")];
    const records = new LossRecords(disk, this.#found);
    const hasRecords = await records.load(names).catch(() => false);
    if (!hasRecords && names.includes("missing")) damagedRecords.push("missing");
    // A log of an earlier version has no file `deleted`. All events before its oldest file then count as deleted.
    const allForgone = union(forgone, joinLosses(records.accepted).events);
    const allDeleted = union(allForgone, deleted ?? this.#beforeOldest);
    const [listed, incomplete, accounted] = [this.#listed, [] as string[], [] as string[]];
    for (const { names, unfound } of this.#ranges)
      (unfound.without(this.#found).without(allDeleted).count > 0 ? incomplete : accounted).push(...names);
    // The file `lost` also lists reclaimed events, and the file `missing` tells which.
    const recorded = records.unlisted(lost ?? new Position());
    const missing = union(records.unlisted(listed), recorded).without(allDeleted);
    // The file `missing` goes on listing events that have come back, even after the log has deleted them.
    missing.merge(joinLosses(records.missing).events.without(allDeleted.without(lost ?? new Position())));
    if (deleted !== undefined) missing.merge(missingAtEnd(deleted, union(listed, this.#found, allForgone, lost)));
    const { distinctCount } = missing.without(this.#found).without(allForgone);
    return { missing: distinctCount, incomplete, accounted, damagedRecords };
  }
}

function union(...positions: readonly (Position | undefined)[]): Position {
  const all = new Position();
  for (const position of positions) if (position !== undefined) all.merge(position);
  return all;
}
