/**
 * Encodes and decodes the bucket object that backs up the progress of a topic's groups. The object has three parts:
 * 1. the SHA-256 of parts 2 and 3;
 * 2. a line of JSON with the passes and the sequence of incarnations of each node that wrote the batches in part 3;
 * 3. the batches in which the progress is stored, copied unchanged from the log.
 */
import { createHash } from "node:crypto";
// biome-ignore lint/style/noRestrictedImports: a copy counts as the answer of a keeper, and a new log has nothing to weigh it against
import { type Batch, BatchSplitter, decodePosition, eventsOf, Incarnations, type Log, Position } from "@meshwork/log";
import { decodeEvent, isLaterChange, MAX_TIME_MS } from "@meshwork/protocol";
import { encodeWithLineages } from "@meshwork/replicator";

const HASH_BYTES = 32;
/**
 * The maximum total size of the batches in one backup. A backup is stored as one object in the bucket, and must stay
 * below the limit of 64 MiB for an object.
 */
const MAX_BATCHES_BYTES = 48 * 2 ** 20;

export interface RecordsCopy {
  /**
   * Records, for each incarnation of a writer, which incarnation came before it. This cannot be derived from `batches`,
   * because the backup omits outdated batches and may therefore omit whole incarnations.
   */
  readonly lineages: Position;
  /** The passes of the batches' writers, as lines of the file `.passes`. */
  readonly passes: string;
  readonly batches: readonly Batch[];
}

interface Head {
  readonly lineages: string;
  readonly passes: string;
}

const sha256 = (content: Uint8Array | string): Buffer => createHash("sha256").update(content).digest();
const base64 = (bytes: Uint8Array): string => Buffer.from(bytes).toString("base64");

/**
 * Whether a bucket object with this name is a backup of the state of a topic's groups. Such a name consists of a
 * sequence number and the hash of the backup's batches.
 */
export const isCopyName = (name: string): boolean => /^\d{12}-[0-9a-f]{32}$/.test(name);

export const copyNameAfter = (last: string, hash: string): string =>
  `${String(Number.parseInt(last, 10) + 1).padStart(12, "0")}-${hash}`;

/**
 * Returns one hash for all the batches. It does not depend on their order, so keepers with the same batches get the
 * same hash.
 */
export function hashOfBatches(batches: readonly Batch[]): string {
  const hashes = batches.map(({ hash }) => hash).sort();
  return sha256(hashes.join()).toString("hex", 0, 16);
}

export function encodeCopy({ lineages, passes, batches }: RecordsCopy): Uint8Array {
  const head: Head = {
    lineages: base64(encodeWithLineages(lineages)),
    passes,
  };
  const rest = Buffer.concat([Buffer.from(`${JSON.stringify(head)}\n`), ...batches.map(({ bytes }) => bytes)]);
  return Buffer.concat([sha256(rest), rest]);
}

/** Returns undefined if the object is damaged. */
export function decodeCopy(object: Uint8Array): RecordsCopy | undefined {
  const rest = Buffer.from(object.subarray(HASH_BYTES));
  if (!sha256(rest).equals(object.subarray(0, HASH_BYTES))) return undefined;
  try {
    const end = rest.indexOf("\n");
    const head: Head = JSON.parse(rest.toString("utf8", 0, end));
    return {
      lineages: decodePosition(Buffer.from(head.lineages, "base64")),
      passes: String(head.passes),
      batches: new BatchSplitter({ isFromKeeper: false }).push(rest.subarray(end + 1)),
    };
  } catch {
    return undefined;
  }
}

/**
 * Resolves with every batch that holds the newest event of at least one key. The log may hold many other batches with
 * only outdated events, because it may not have been compacted for days.
 */
export async function newestBatches(log: Log, signal: AbortSignal): Promise<Batch[]> {
  const newest = new Map<string, { readonly changedAtMs: number; readonly id: string; readonly batch: Batch }>();
  /** For each batch, counts the keys whose newest event is in that batch. */
  const uses = new Map<Batch, number>();
  let bytes = 0;
  const count = (batch: Batch, change: 1 | -1) => {
    const before = uses.get(batch) ?? 0;
    if (before === 0 || before + change === 0) bytes += change * batch.bytes.length;
    if (before + change === 0) uses.delete(batch);
    else uses.set(batch, before + change);
  };
  for await (const batches of log.read(new Position(new Incarnations(log.seen.incarnations)), { signal })) {
    for (const batch of batches) {
      for (const [at, event] of eventsOf(batch).entries()) {
        const { key, changedAtMs = batch.timeMs, isOfProgram } = decodeEvent(event);
        if (key === undefined || isOfProgram || changedAtMs > MAX_TIME_MS) continue;
        const change = { changedAtMs, id: `${batch.id}/${batch.incarnation}/${batch.first + at}`, batch };
        const known = newest.get(key);
        if (known !== undefined && isLaterChange(known, change)) continue;
        newest.set(key, change);
        count(batch, 1);
        if (known !== undefined) count(known.batch, -1);
      }
    }
    if (bytes > MAX_BATCHES_BYTES)
      throw new Error(`the records exceed ${MAX_BATCHES_BYTES} bytes; forget the groups and readers that nobody uses`);
  }
  signal.throwIfAborted();
  return [...uses.keys()];
}
