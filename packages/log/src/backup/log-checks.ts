/**
 * Verifies logs whose files pass by once, in the order in which a `Snapshot` yields them.
 *
 * Each backup, check or restore owns one instance. It holds one log file in memory, and one entry for each log file.
 */
import { isLogName, nextName, sequenceOf } from "../files/file-names.js";
import type { Damage } from "../files/log-file.js";
import { checkFile } from "../files/recovery.js";
import { sumsOf } from "../files/signature-sums.js";
import { Position } from "../positions/position.js";
import type { FileCopy } from "./file-copy.js";
import { memoryDisk } from "./memory-disk.js";

/** The files of a log have similar sizes, so a buffer with this much room also fits the next file. */
const BUFFER_FACTOR = 1.25;
/** A node ends a log file at about 64 MiB. A file above this size is not verified, to save memory. */
const MAX_CHECKED_BYTES = 1024 * 1024 * 1024;

interface CheckedFile {
  readonly size: number;
  readonly events: number;
  readonly damage: readonly Damage[];
}

export interface LogsReport {
  readonly logs: number;
  readonly events: number;
  /** Each entry names a file, and says what is wrong with it. */
  readonly damage: readonly string[];
}

const split = (path: string): [prefix: string, name: string] => {
  const at = path.lastIndexOf("/") + 1;
  return [path.slice(0, at), path.slice(at)];
};

export class LogChecks {
  /** The checked files by their folders and names. */
  readonly #logs = new Map<string, Map<string, CheckedFile>>();
  #buffer = Buffer.alloc(0);
  /** The most recent file of checksums. */
  #sums: { readonly path: string; readonly bytes: Uint8Array } | undefined;

  /** Yields the file's content unchanged, and checks it if it belongs to a log. */
  async *pass({ path, size, content }: Omit<FileCopy, "modifiedMs">): AsyncGenerator<Uint8Array> {
    const [prefix, name] = split(path);
    const isLog = isLogName(name);
    if (!(isLog || name.endsWith(".sums")) || size > MAX_CHECKED_BYTES) return yield* content;
    if (this.#buffer.length < size) this.#buffer = Buffer.allocUnsafeSlow(Math.ceil(size * BUFFER_FACTOR));
    let filled = 0;
    for await (const chunk of content) {
      this.#buffer.set(chunk, filled);
      filled += chunk.length;
      yield chunk;
    }
    const bytes = this.#buffer.subarray(0, filled);
    if (!isLog) {
      this.#sums = { path, bytes: Buffer.from(bytes) };
      return;
    }
    const files = new Map<string, Uint8Array>([[name, bytes]]);
    if (this.#sums?.path === sumsOf(path)) files.set(sumsOf(name), this.#sums.bytes);
    let events = 0;
    const damage = await checkFile(memoryDisk(files), { name, size }, new Position(), ({ first, last }) => {
      events += last - first + 1;
    });
    this.#logs.set(prefix, (this.#logs.get(prefix) ?? new Map()).set(name, { size, events, damage }));
  }

  withdraw(path: string): void {
    const [prefix, name] = split(path);
    this.#logs.get(prefix)?.delete(name);
  }

  report(): LogsReport {
    const damage: string[] = [];
    let events = 0;
    for (const [prefix, files] of this.#logs) {
      const names = [...files.keys()].sort();
      for (const [index, name] of names.entries()) {
        const file = files.get(name)!;
        events += file.events;
        const expected = nextName(names[index - 1]);
        if (index > 0 && sequenceOf(name) !== sequenceOf(expected)) damage.push(`${prefix}${expected}: it is missing`);
        for (const { at, bytes, isWhole } of file.damage) {
          // An incomplete end of the last file is not damage, because the node may have been killed during a write.
          const isTorn = index === names.length - 1 && at + bytes === file.size && isWhole !== true;
          if (!isTorn) damage.push(`${prefix}${name}: ${bytes} damaged bytes at ${at}`);
        }
      }
    }
    return { logs: this.#logs.size, events, damage };
  }
}
