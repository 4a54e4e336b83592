/**
 * Compares the events in a log's files with the events that the log should have, without changing a file. The heads of
 * the files list what the log has stored, and the files `deleted` and `forgone` list what it has given up on purpose.
 *
 * Each check of a log has its own instance, which holds one position, and the id of each writer.
 */
import type { Batch } from "../batches/batch.js";
import { type Disk, withFile } from "../disk/disk.js";
import { Position } from "../positions/position.js";
import { missingAtEnd } from "./absences.js";
import { logNames } from "./file-names.js";
import { readFileHead } from "./log-file.js";
import { joinLosses } from "./loss-format.js";
import { LossRecords } from "./loss-records.js";
import { recordBatch } from "./recovery.js";

export interface Audited {
  /** The number of events that the log should have, and that are in none of its files. */
  readonly missing: number;
  /** The log files that should hold missing events. A file that no longer exists is not listed. */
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

  /** Call this for each intact batch of the log. */
  readonly add = (batch: Batch): void => {
    recordBatch(this.#found, batch);
    this.ids.add(batch.id);
  };

  async finish(disk: Disk): Promise<Audited> {
    const headOf = (name: string): Promise<Position | undefined> =>
      withFile(disk, name, async (file) => (await readFileHead(file))?.before).catch(() => undefined);
    const [names, { current: files }] = [await disk.list(), await logNames(disk)];
    const damagedRecords: string[] = [];
    const recordOf = async (name: string): Promise<Position | undefined> => {
      const events = await headOf(name);
      if (events === undefined && names.includes(name)) damagedRecords.push(name);
      return events;
    };
    const [deleted, forgone, lost] = [await recordOf("deleted"), await recordOf("forgone"), await recordOf("lost")];
    const records = new LossRecords(disk, this.#found);
    const hasRecords = await records.load(names).catch(() => false);
    if (!hasRecords && names.includes("missing")) damagedRecords.push("missing");
    // A log of an earlier version has no file `deleted`. All events before its oldest file then count as deleted.
    const givenUp = union(forgone, joinLosses(records.accepted).events);
    const excused = union(givenUp, deleted ?? (files[0] === undefined ? undefined : await headOf(files[0])));
    const [listed, incomplete, accounted] = [new Position(), [] as string[], [] as string[]];
    let previous: { readonly name: string; readonly head: Position | undefined } | undefined;
    for (const name of files) {
      const head = await headOf(name);
      if (head !== undefined) listed.merge(head);
      if (head !== undefined && previous?.head !== undefined) {
        const absent = head.without(previous.head).without(this.#found).without(excused);
        (absent.count > 0 ? incomplete : accounted).push(previous.name);
      }
      previous = { name, head };
    }
    // The file `lost` also lists deleted events that a keeper merely wants back, and the file `missing` tells which.
    const recorded = records.unlisted(lost ?? new Position());
    const missing = union(records.unlisted(listed), recorded).without(excused);
    missing.merge(joinLosses(records.missing).events);
    if (deleted !== undefined) missing.merge(missingAtEnd(deleted, union(listed, this.#found, givenUp, lost)));
    const { distinctCount } = missing.without(this.#found).without(givenUp);
    return { missing: distinctCount, incomplete, accounted, damagedRecords };
  }
}

function union(...positions: readonly (Position | undefined)[]): Position {
  const all = new Position();
  for (const position of positions) if (position !== undefined) all.merge(position);
  return all;
}
