/**
 * Recovery runs when a log opens, and determines from the files which events the log has seen. Each file's header
 * (`head`) lists the events before that file. Recovery therefore begins its scan at the newest file whose header is
 * intact. Normally that is the last file. If the file has a saved index, only the batches that the index does not cover
 * have to be read.
 *
 * Recovery changes no file. If an intact batch follows a damaged batch, the missing events become a gap, so that the
 * node pulls them from other nodes. `end-check.ts` decides what the bytes after the last intact batch mean.
 */

import { type Batch, LENGTH_BYTES } from "../batches/batch.js";
import type { BadSectors } from "../disk/bad-sectors.js";
import { type Disk, withFile } from "../disk/disk.js";
import { type Span, SpanList, spanDecoder } from "../indexes/spans.js";
import { Position } from "../positions/position.js";
import { logNames, nextName, sequenceOf } from "./file-names.js";
import { type Indexes, indexHeadOf } from "./indexes.js";
import { type Damage, type LogDisk, type LogFile, OpenLogFile, withLogFile } from "./log-file.js";
import type { IndexedLog } from "./seek.js";
import { endsWhole, wholeSizeOf } from "./written-size.js";

export interface Recovered {
  readonly files: LogFile[];
  /** Whether the last file has an intact header, so that it can take further batches. */
  readonly canContinue: boolean;
  /** Whether any file has an intact header. */
  readonly hasHead: boolean;
  /** The offset in the last file at which its last whole batch ends. */
  readonly end: number;
  readonly damage: readonly Damage[];
  /** The events that a writer's next intact batch skips after `damage`. */
  readonly skipped: Position;
  /**
   * The damaged places that no batch of this node and no intact header follows, except for the end of the last file.
   * They may hide the node's last events.
   */
  readonly afterOwn: readonly Damage[];
  /**
   * The names of the log files, other than the newest, that are missing or do not end with a whole batch. Their events
   * may be lost.
   */
  readonly incomplete: readonly string[];
  /**
   * The time of the newest event in the files that recovery has read. Events with a timestamp in the future are
   * ignored.
   */
  readonly newestMs: number;
}

/**
 * Restores a log's state from its files. Adds every event that the log has ever stored to `seen`, which must be empty.
 * Also starts indexing the last file.
 */
export async function recover(
  disk: LogDisk & Pick<Disk, "list">,
  seen: Position,
  indexes: Indexes,
  { nowMs, writer, sectors }: { readonly nowMs: number; readonly writer: string; readonly sectors: BadSectors },
): Promise<Recovered> {
  const { current: names } = await logNames(disk);
  const newest = await newestHead(disk, names, seen);
  const files: LogFile[] = [];
  const damage: Damage[] = [];
  const incomplete: string[] = [];
  const canContinue = newest.head !== undefined && newest.index === names.length - 1;
  let newestMs = 0;
  let end = 0;
  const noteTime = (timeMs: number) => {
    if (timeMs <= nowMs) newestMs = Math.max(newestMs, timeMs);
  };
  const skipped = new Position(seen.incarnations);
  let [nextAt, ownAt, damagedBytes] = [0, -1, 0];
  let afterOwn: Damage[] = [];
  const take = (batch: Batch, at: number) => {
    damagedBytes += at - nextAt;
    nextAt = at + batch.bytes.length;
    if (batch.writer === writer) ownAt = at;
    const gap = recordBatch(seen, batch);
    // A gap that does not fit into the damaged bytes has another cause, such as a compaction at another keeper.
    if (gap > 0 && gap * LENGTH_BYTES < damagedBytes) {
      const incarnation = batch.origin.from < batch.first ? batch.incarnation : batch.origin.previous!;
      skipped.add(batch.writer, incarnation, batch.first - gap, batch.first - 1);
    }
    indexes.add(batch, at);
    noteTime(batch.timeMs);
  };
  /**
   * Loads the saved index of a log file. Resolves with the file offset at which the indexed part ends, or with
   * undefined if no index was saved.
   */
  const resume = async (name: string, size: number) => {
    const checkpoint = await indexes.checkpointOf(name, size);
    indexes.begin(name, newest.head!, checkpoint);
    if (checkpoint === undefined) return undefined;
    const spans = new SpanList();
    for (const block of checkpoint.blocks) {
      spans.addEncoded(block.spans);
      noteTime(block.newestMs);
    }
    for (const span of spanDecoder(checkpoint.authors)(spans.encode())) recordBatch(seen, span);
    return checkpoint.blocks.at(-1)?.end;
  };
  for (const [index, name] of names.entries()) {
    const expected = nextName(names[index - 1]);
    if (index > 0 && sequenceOf(name) !== sequenceOf(expected)) incomplete.push(expected);
    if (index < newest.index) {
      await withFile(disk, name, async (file) => {
        const size = await file.size();
        const isWhole = await endsWhole(file, size);
        // A file keeps its zeros if the disk could not cut them off. They may also be damage, which a scan finds out.
        // Unreadable sectors only look like zeros. The log must find their batches when the disk reads them again.
        files.push({ name, size: isWhole || sectors.has(name) ? size : ((await wholeSizeOf(file)) ?? size) });
        if (!isWhole) incomplete.push(name);
      });
      continue;
    }
    const file = await OpenLogFile.open(disk, name, index === newest.index ? newest.head?.firstBatchAt : undefined);
    try {
      const size = await file.size();
      ownAt = -1;
      nextAt = (canContinue ? await resume(name, size) : undefined) ?? file.firstBatchAt;
      const found = await file.readAll(size, take, nextAt);
      damagedBytes += size - found.end;
      const inFile = found.damage.map((each) => ({ ...each, file: name }));
      damage.push(...inFile);
      afterOwn = [...(ownAt < 0 ? afterOwn : []), ...inFile.filter(({ at }) => at >= ownAt)];
      files.push({ name, size });
      end = found.end;
      if (index < names.length - 1 && end < size) {
        incomplete.push(name);
        afterOwn.push({ file: name, at: end, bytes: size - end });
      }
    } finally {
      await file.close();
    }
  }
  return {
    files,
    skipped,
    afterOwn,
    canContinue,
    hasHead: newest.head !== undefined,
    end,
    damage,
    incomplete,
    newestMs,
  };
}

/**
 * Finds the newest log file with an intact header (`head`). The header lists the events that the log had seen before
 * that file, and these events are added to `seen`. If no header is intact, the returned `index` is 0.
 */
async function newestHead(disk: LogDisk, names: readonly string[], seen: Position) {
  for (let index = names.length - 1; index >= 0; index--) {
    const head = await withLogFile(disk, names[index]!, async (file) => file.head);
    if (head === undefined) continue;
    seen.incarnations.takeOver(head.before.incarnations);
    seen.merge(head.before);
    return { index, head: indexHeadOf(head.before, head.length) };
  }
  return { index: 0, head: undefined };
}

/** Reads a whole file of a log, and adds its events to `found`. */
export function checkFile(
  disk: LogDisk,
  { name, size }: LogFile,
  found: Position,
  onBatch: (batch: Batch) => void = () => {},
): Promise<Damage[]> {
  return withLogFile(disk, name, async (file) => {
    if (file.head !== undefined) found.merge(file.head.before);
    const { damage, end } = await file.readAll(size, (batch) => {
      recordBatch(found, batch);
      onBatch(batch);
    });
    if (end < size) damage.push({ at: end, bytes: size - end });
    return damage.map((each) => ({ ...each, file: name }));
  });
}

/** Adds a batch's events to a position. Returns the number of events in the gap that this leaves before the batch. */
export function recordBatch(seen: Position, { writer, incarnation, origin, first, last }: Span): number {
  seen.incarnations.learn(writer, incarnation, origin);
  return seen.add(writer, incarnation, first, last);
}

/** Returns a position that lists the events that the log had seen before the oldest of `files` began. */
export async function beforeOldest(disk: LogDisk, files: readonly LogFile[]): Promise<Position> {
  const found = new Position();
  for (const file of files) {
    const before = await withLogFile(disk, file.name, async ({ head }) => head?.before);
    if (before !== undefined) return before.without(found);
    await checkFile(disk, file, found);
  }
  return new Position();
}

/**
 * Returns the times of the oldest and the newest event in a file, by their writers' clocks. Events with a timestamp in
 * the future are ignored. A file expires only as a whole, so a single such event would keep the file's other events
 * from expiring. Returns undefined if the file has no events, or only events in the future.
 */
export async function timesOf(
  { disk, indexes }: Pick<IndexedLog, "disk" | "indexes">,
  { name, size }: LogFile,
  nowMs: number,
): Promise<{ oldestMs: number; newestMs: number } | undefined> {
  const index = await indexes.of({ name, size });
  if (index.newestMs <= nowMs) return index.count > 0 ? index : undefined;
  if (index.oldestMs > nowMs) return undefined;
  return withLogFile(disk, name, async (file) => {
    let [oldestMs, newestMs] = [Number.POSITIVE_INFINITY, Number.NEGATIVE_INFINITY];
    await file.readAll(size, ({ timeMs }) => {
      if (timeMs > nowMs) return;
      oldestMs = Math.min(oldestMs, timeMs);
      newestMs = Math.max(newestMs, timeMs);
    });
    return oldestMs <= newestMs ? { oldestMs, newestMs } : undefined;
  });
}

/** Whether `kept`, the position of another node, contains all events of this file. */
export function isKept(disk: LogDisk, { name, size }: LogFile, kept: Position): Promise<boolean> {
  return withLogFile(disk, name, async (file) => {
    for (let at = file.firstBatchAt; at < size; ) {
      const { batches, next } = await file.read(at, size);
      if (
        batches.some(
          ({ writer, incarnation, first, last }) => kept.missing(writer, incarnation, first, last).length > 0,
        )
      )
        return false;
      at = next;
    }
    return true;
  });
}
