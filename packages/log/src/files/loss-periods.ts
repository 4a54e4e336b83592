/**
 * Finds out when lost events were appended, and which keys they may have. The events themselves cannot be read, so two
 * other sources are used:
 *
 * 1. The index of the damaged file still lists the times and the keys of each block.
 * 2. The lost events are not older than their writer's previous event, and not newer than its next event.
 */
import type { Block } from "../indexes/file-index.js";
import { addSpan, spanDecoder } from "../indexes/spans.js";
import { Incarnations } from "../positions/incarnations.js";
import { Position } from "../positions/position.js";
import { type Loss, MAX_LOSS_KEY_BYTES, MAX_LOSSES, type Period } from "./loss-format.js";
import { readLog } from "./read-log.js";
import type { IndexedLog } from "./seek.js";

interface SearchedLog extends IndexedLog {
  /** The events in the log's files. The lost events may still be among them. */
  readonly held: Position;
  readonly nowMs: number;
}

/**
 * Returns one loss for each writer, or a single loss if there are many writers. `name` is the file that held the
 * events. A source that cannot be read only makes the periods wider.
 */
export async function describeLosses(log: SearchedLog, events: Position, name?: string): Promise<Loss[]> {
  const parts = [...events.writers].map((writer) => events.onlyWriter(writer).trimmed()).filter(({ count }) => count);
  if (parts.length === 0) return [];
  const blocks = await blocksOf(log, name).catch(() => []);
  if (parts.length > MAX_LOSSES / 2) return [{ events, fromMs: 0, toMs: log.nowMs, ...inIndex(blocks, events) }];
  const neighbours = await neighboursOf(log, parts).catch(() => []);
  return parts.map((part, at) => {
    const indexed = inIndex(blocks, part);
    const { fromMs = 0, toMs = indexed?.toMs ?? Math.max(fromMs, log.nowMs) } = neighbours[at] ?? {};
    const period = { fromMs: Math.max(fromMs, indexed?.fromMs ?? 0), toMs: Math.min(toMs, indexed?.toMs ?? toMs) };
    // The neighbours say nothing if the writer's clock was set back between them.
    return { events: part, fromMs: 0, toMs: log.nowMs, ...indexed, ...(period.fromMs <= period.toMs && period) };
  });
}

type ListedBlock = Block & { readonly events: Position };

async function blocksOf({ files, indexes }: IndexedLog, name: string | undefined): Promise<ListedBlock[]> {
  const file = files.find((each) => each.name === name);
  const index = file && (await indexes.known(file));
  if (index === undefined) return [];
  const { authors, blocks } = await index.blocks();
  const spansOf = spanDecoder(authors);
  return blocks.map((block) => {
    const events = new Position();
    for (const span of spansOf(block.spans)) addSpan(events, span);
    return { ...block, events };
  });
}

/** Returns undefined unless the blocks list all of the events. An index that was built after the damage does not. */
function inIndex(blocks: readonly ListedBlock[], events: Position): Omit<Loss, "events"> | undefined {
  const holding = blocks.filter((block) => events.without(block.events).count < events.count);
  if (holding.reduce((rest, block) => rest.without(block.events), events).count > 0) return undefined;
  const keys = holding.map((block) => block.keys);
  const keyBytes = keys.reduce((sum, each) => sum + (each?.length ?? Number.POSITIVE_INFINITY), 0);
  return {
    fromMs: Math.min(...holding.map(({ oldestMs }) => oldestMs)),
    toMs: Math.max(...holding.map(({ newestMs }) => newestMs)),
    keys: keyBytes <= MAX_LOSS_KEY_BYTES ? Buffer.concat(keys as Buffer[]) : undefined,
  };
}

/** Each part holds the lost events of one writer. Reads the times of the event before them and the event after them. */
async function neighboursOf(log: SearchedLog, parts: readonly Position[]): Promise<Partial<Period>[]> {
  const { disk, files, indexes, held } = log;
  const periods = parts.map((): { fromMs?: number; toMs?: number } => ({}));
  const wanted = new Map<string, { readonly at: number; readonly before: number; readonly after: number }>();
  const position = held.rebasedOn(new Incarnations(held.incarnations));
  for (const [at, part] of parts.entries()) {
    const [writer = ""] = part.writers;
    const [lost, ...forks] = part.endsOf(writer);
    const [end, ...heldForks] = held.endsOf(writer);
    // The numbers of different branches say nothing about the order of their events.
    if (lost === undefined || end === undefined || forks.length + heldForks.length > 0) continue;
    const shared = held.incarnations.shared(
      writer,
      end.incarnation,
      end.n,
      lost.incarnation,
      lost.n,
      part.incarnations,
    );
    const [before, after] = [lost.gaps.around(1)?.[1] ?? 0, lost.n + 1];
    wanted.set(writer, { at, before, after });
    if (before > 0 && before <= shared) position.remove(writer, end.incarnation, before, before);
    if (after <= end.n && shared === lost.n) position.remove(writer, end.incarnation, after, after);
  }
  if (position.contains(held)) return periods;
  const source = {
    ...{ disk: () => disk, files: () => files, indexes: () => indexes, held: () => held, isClosed: () => false },
    ...{ listeners: new Set<() => void>(), report: () => {}, checkFiles: async () => {} },
  };
  for await (const batches of readLog(source, position, {})) {
    for (const { writer, first, last, timeMs } of batches) {
      const { at = -1, before, after } = wanted.get(writer) ?? {};
      if (last === before) periods[at]!.fromMs = timeMs;
      if (first === after) periods[at]!.toMs = timeMs;
    }
    if (position.contains(held)) break;
  }
  return periods;
}
