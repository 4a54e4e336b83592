/**
 * Verifies logs whose files pass by once, in the order in which a `Snapshot` yields them.
 *
 * Each backup, check or restore owns one instance. It holds one whole log file in memory. It also holds the headers of
 * the earlier files and the files that describe the logs, up to `MAX_KEPT_BYTES`.
 */
import { withFile } from "../disk/disk.js";
import { LogAudit, RECORDS } from "../files/audit.js";
import { decodeBound, type EndBound, isForeign, logFolderOfBound } from "../files/end-bound.js";
import { endStateOf } from "../files/end-check.js";
import { isLogName, nextName, sequenceOf } from "../files/file-names.js";
import { type Damage, type LogFile, readFileHead } from "../files/log-file.js";
import { checkFile } from "../files/recovery.js";
import { sumsOf } from "../files/signature-sums.js";
import { Position } from "../positions/position.js";
import type { FileCopy } from "./file-copy.js";
import { memoryDisk } from "./memory-disk.js";

/** The files of a log have similar sizes, so a buffer with this much room also fits the next file. */
const BUFFER_FACTOR = 1.25;
/** A node ends a log file at about 64 MiB. A file above this size is not verified, to save memory. */
const MAX_CHECKED_BYTES = 1024 * 1024 * 1024;
/** Beyond this limit, the batches of a log are still verified, but its missing events are not counted. */
const MAX_KEPT_BYTES = 64 * 1024 * 1024;

interface CheckedFile extends LogFile {
  readonly events: number;
  readonly damage: readonly Damage[];
  /** Whether the log's bound belongs to the events up to this file, and not to an earlier log of the same name. */
  readonly fitsBound: boolean;
}

interface CheckedLog {
  readonly files: Map<string, CheckedFile>;
  readonly audit: LogAudit;
  /** The bytes that the audit needs, by the names of their files. Undefined if they have exceeded the limit. */
  kept: Map<string, Uint8Array> | undefined;
  bound?: EndBound | undefined;
}

export interface LogsReport {
  readonly logs: number;
  readonly events: number;
  /** Each entry names a file or a folder, and says what is wrong with it. */
  readonly damage: readonly string[];
}

const split = (path: string): [prefix: string, name: string] => {
  const at = path.lastIndexOf("/") + 1;
  return [path.slice(0, at), path.slice(at)];
};

export class LogChecks {
  /** The logs by the paths of their folders. */
  readonly #logs = new Map<string, CheckedLog>();
  #keptBytes = 0;
  #buffer = Buffer.alloc(0);
  /** The most recent file of checksums. */
  #sums: { readonly path: string; readonly bytes: Uint8Array } | undefined;

  /** Yields the file's content unchanged, and checks it if it belongs to a log. */
  async *pass({ path, size, content }: Omit<FileCopy, "modifiedMs">): AsyncGenerator<Uint8Array> {
    const [prefix, name] = split(path);
    const boundedLog = logFolderOfBound(path);
    const isOfLog = isLogName(name) || name.endsWith(".sums") || RECORDS.includes(name);
    const isNeeded = boundedLog !== undefined || (isOfLog && /(^|\/)topics\//.test(prefix));
    if (!isNeeded || size > MAX_CHECKED_BYTES) return yield* content;
    let filled = 0;
    for await (const chunk of content) {
      if (this.#buffer.length < size) this.#buffer = Buffer.allocUnsafeSlow(Math.ceil(size * BUFFER_FACTOR));
      this.#buffer.set(chunk, filled);
      filled += chunk.length;
      yield chunk;
    }
    const bytes = this.#buffer.subarray(0, filled);
    if (boundedLog !== undefined) this.#logAt(boundedLog).bound = decodeBound(Buffer.from(bytes));
    else if (RECORDS.includes(name)) this.#keep(this.#logAt(prefix), name, bytes);
    else if (isLogName(name)) await this.#check(prefix, name, bytes);
    else this.#sums = { path, bytes: Buffer.from(bytes) };
  }

  withdraw(path: string): void {
    const [prefix, name] = split(path);
    this.#logs.get(prefix)?.files.delete(name);
    this.#logs.get(prefix)?.kept?.delete(name);
  }

  async report(): Promise<LogsReport> {
    const damage: string[] = [];
    let [logs, events] = [0, 0];
    for (const [prefix, log] of this.#logs) {
      if (log.files.size > 0) logs++;
      for (const file of log.files.values()) events += file.events;
      for (const text of await damageOf(log)) damage.push(prefix + text);
    }
    return { logs, events, damage };
  }

  async #check(prefix: string, name: string, bytes: Uint8Array): Promise<void> {
    const log = this.#logAt(prefix);
    const files = new Map([[name, bytes]]);
    if (this.#sums?.path === prefix + sumsOf(name)) files.set(sumsOf(name), this.#sums.bytes);
    const [disk, size, seen] = [memoryDisk(files), bytes.length, new Position()];
    let events = 0;
    const damage = await checkFile(disk, { name, size }, seen, (batch) => {
      events += batch.last - batch.first + 1;
      log.audit.add(batch);
    });
    const fitsBound = log.bound !== undefined && !isForeign(log.bound, seen);
    log.files.set(name, { name, size, events, damage, fitsBound });
    this.#keep(log, name, bytes.subarray(0, (await withFile(disk, name, readFileHead))?.length ?? 0));
  }

  #keep(log: CheckedLog, name: string, bytes: Uint8Array): void {
    this.#keptBytes += bytes.length;
    if (this.#keptBytes > MAX_KEPT_BYTES) log.kept = undefined;
    log.kept?.set(name, Buffer.from(bytes));
  }

  #logAt(prefix: string): CheckedLog {
    const log = this.#logs.get(prefix) ?? { files: new Map(), audit: new LogAudit(), kept: new Map() };
    this.#logs.set(prefix, log);
    return log;
  }
}

/** Leaves out damage whose events the node has already fetched again, because it does no harm. */
async function damageOf({ files, audit, kept, bound }: CheckedLog): Promise<string[]> {
  const sorted = [...files.keys()].sort().map((name) => files.get(name)!);
  const disk = kept && memoryDisk(kept);
  if (disk !== undefined)
    for (const { name } of sorted) audit.addFile(name, (await withFile(disk, name, readFileHead))?.before);
  const audited = disk && (await audit.finish(disk));
  const last = sorted.at(-1);
  const tail = last?.damage.find(({ at, bytes, isWhole }) => at + bytes === last.size && isWhole !== true);
  const damage = sorted.flatMap((file) => (audited?.accounted.includes(file.name) ? [] : file.damage));
  // An incomplete end beyond the bound is not damage, because the node may have been killed during a write.
  const end = endStateOf(last, tail?.at ?? last?.size ?? 0, (last?.fitsBound ?? true) ? bound : undefined, false);
  const texts = [...damage.filter((each) => each !== tail), ...(end.kind === "damaged" ? [end.tail] : [])].map(
    ({ file, at, bytes }) => `${file}: ${files.has(file) ? `${bytes} damaged bytes at ${at}` : "it is missing"}`,
  );
  for (const name of audited?.damagedRecords ?? []) texts.push(`${name}: it is damaged`);
  if (audited?.missing === 0) return texts;
  for (const [index, { name }] of sorted.slice(1).entries()) {
    const expected = nextName(sorted[index]!.name);
    if (sequenceOf(name) !== sequenceOf(expected)) texts.push(`${expected}: it is missing`);
  }
  if (audited !== undefined) texts.push(`*.log: ${audited.missing} of the log's events cannot be found`);
  return texts;
}
