/**
 * Stores the console's data on disk, so that it survives a restart. The journal has one line of JSON for each entry, in
 * files of up to 8 MiB. Each line ends with a field that holds its checksum, which earlier versions ignore.
 *
 * Lines are collected for two seconds and written together. A write can fail, for example because the disk is full or
 * the directory was removed. The console then continues without a journal, reports the failure once, and retries every
 * minute. Entries from that period are not stored.
 *
 * `ConsoleJournal` opens and closes each journal. When a journal exceeds `maxBytes` or `maxAgeMs`, its oldest files are
 * deleted.
 */
import { appendFileSync, readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { appendFile } from "node:fs/promises";
import { join } from "node:path";
import { crc32 } from "node:zlib";
import type { Problems } from "@meshwork/base";
import { processProblems } from "@meshwork/base/system";
import { makeDirectory } from "@meshwork/node";
import { CONSOLE_PROBLEMS } from "../problem-table.js";

export interface JournalOptions {
  readonly directory: string;
  readonly maxBytes: number;
  /** How long entries are kept. Default 24 hours. */
  readonly maxAgeMs?: number;
  readonly wallMs: () => number;
  /** Names the entries in messages, as in "traces". */
  readonly content: string;
  readonly problems: Problems;
}

/** One line of the journal: the `kind` and `value` that were passed to `append`, and the time of that call. */
export interface JournalEntry {
  readonly atMs: number;
  readonly kind: string;
  readonly value: unknown;
}

const MAX_AGE_MS = 86_400_000;
const MAX_FILE_BYTES = 8 * 1024 * 1024;
/**
 * The journal's space is divided into at least this many files, because old entries are deleted a whole file at a time.
 */
const MIN_FILES = 4;
const FLUSH_MS = 2_000;
const RETRY_MS = 60_000;
/**
 * The most bytes that may wait for the next write. Further entries are not journalled, but the console still shows
 * them.
 */
const MAX_WAITING_BYTES = 4 * 1024 * 1024;
const NAME = /^(\d+)\.jsonl$/;

export class Journal {
  readonly #options: Required<JournalOptions>;
  readonly #maxFileBytes: number;
  #lines: string[] = [];
  #waitingBytes = 0;
  #file = "";
  #fileBytes = 0;
  #timer: NodeJS.Timeout | undefined;
  #writing: Promise<void> = Promise.resolve();
  /** This timer runs from a failed write until the next attempt. While it runs, the journal stores no entries. */
  #pause: NodeJS.Timeout | undefined;
  #isClosed = false;

  constructor(options: JournalOptions) {
    this.#options = { maxAgeMs: MAX_AGE_MS, ...options };
    this.#maxFileBytes = Math.min(MAX_FILE_BYTES, options.maxBytes / MIN_FILES);
    try {
      makeDirectory(options.directory, 0o700);
    } catch (error) {
      this.#fail(error);
    }
  }

  get waitingBytes(): number {
    return this.#waitingBytes;
  }

  append(kind: string, value: unknown): void {
    if (this.#pause !== undefined || this.#waitingBytes > MAX_WAITING_BYTES) return;
    const fields = JSON.stringify({ atMs: this.#options.wallMs(), kind, value }).slice(0, -1);
    const line = `${fields}${endOf(fields)}\n`;
    this.#lines.push(line);
    this.#waitingBytes += line.length;
    this.#timer ??= setTimeout(() => this.#flush(), FLUSH_MS).unref();
  }

  /**
   * Yields the entries of the newest files, up to about `maxBytes`, in chronological order. Skips damaged lines and
   * unreadable files, and reports each such file once. Only one file at a time is in memory.
   */
  *read(maxBytes = Number.POSITIVE_INFINITY): Generator<JournalEntry> {
    const chosen: string[] = [];
    let bytes = 0;
    for (const { path, size } of this.#files().reverse()) {
      if (bytes > maxBytes) break;
      bytes += size;
      chosen.push(path);
    }
    const oldestMs = this.#options.wallMs() - this.#options.maxAgeMs;
    for (const path of chosen.reverse()) {
      const warn = (why: string) =>
        processProblems.raise(CONSOLE_PROBLEMS["console-data-lost"], path, `${path} ${why}`);
      for (const entry of entriesOf(path, warn)) if (entry.atMs >= oldestMs) yield entry;
    }
  }

  #flush(): void {
    this.#timer = undefined;
    const text = this.#take();
    this.#writing = this.#writing
      .then(async () => {
        await appendFile(this.#target(text.length), text, { mode: 0o600 });
        this.#options.problems.clear(CONSOLE_PROBLEMS["journal-not-written"], this.#options.content);
      })
      .catch((error: unknown) => this.#fail(error));
  }

  #take(): string {
    const text = this.#lines.join("");
    this.#lines = [];
    this.#waitingBytes = 0;
    return text;
  }

  /**
   * Returns the file to append to. If the current file is full, starts a new one and deletes files beyond the limits of
   * size and age.
   */
  #target(bytes: number): string {
    if (this.#file === "" || this.#fileBytes + bytes > this.#maxFileBytes) {
      this.#file = join(this.#options.directory, `${Math.round(this.#options.wallMs())}.jsonl`);
      this.#fileBytes = 0;
      makeDirectory(this.#options.directory, 0o700);
      this.#sweep();
    }
    this.#fileBytes += bytes;
    return this.#file;
  }

  #sweep(): void {
    const { maxBytes, maxAgeMs, wallMs } = this.#options;
    let bytes = 0;
    for (const { path, size, changedMs } of this.#files().reverse()) {
      bytes += size;
      if (bytes > maxBytes - this.#maxFileBytes || changedMs < wallMs() - maxAgeMs) rmSync(path, { force: true });
    }
  }

  /** Lists the journal's files, oldest first. */
  #files() {
    const { directory } = this.#options;
    try {
      const names = readdirSync(directory).filter((name) => NAME.test(name));
      const files = names.map((name) => {
        const path = join(directory, name);
        const { size, mtimeMs } = statSync(path);
        return { path, size, changedMs: mtimeMs, beganMs: Number(NAME.exec(name)?.[1]) };
      });
      return files.sort((a, b) => a.beganMs - b.beganMs);
    } catch {
      return [];
    }
  }

  #fail(error: unknown): void {
    const { problems, content } = this.#options;
    problems.raise(
      CONSOLE_PROBLEMS["journal-not-written"],
      content,
      `cannot keep ${content}: ${(error as Error).message}`,
    );
    this.#take();
    // Start a new file, because the failed write may have left half a line.
    this.#file = "";
    if (this.#isClosed) return;
    clearTimeout(this.#pause);
    this.#pause = setTimeout(() => {
      this.#pause = undefined;
    }, RETRY_MS).unref();
  }

  /** Writes the pending lines synchronously, because the process may be about to exit. */
  async close(): Promise<void> {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    await this.#writing;
    clearTimeout(this.#pause);
    const text = this.#take();
    if (text === "") return;
    try {
      appendFileSync(this.#target(text.length), text, { mode: 0o600 });
    } catch (error) {
      this.#fail(error);
    }
  }
}

const endOf = (fields: string): string => `,"crc32":"${crc32(fields).toString(16).padStart(8, "0")}"}`;
const END_LENGTH = endOf("").length;

function* entriesOf(path: string, warn: (why: string) => void): Generator<JournalEntry> {
  let [lines, damaged]: [string[], number] = [[], 0];
  try {
    lines = readFileSync(path, "utf8").split("\n");
  } catch (error) {
    warn(`cannot be read, so the console's history lacks its entries: ${(error as Error).message}`);
  }
  for (const line of lines) {
    const entry = parsed(line);
    if (entry !== undefined) yield entry;
    else if (line !== "") damaged++;
  }
  if (damaged > 0) warn(`is damaged or was cut off, so the console's history lacks ${damaged} of its lines`);
}

/** Returns undefined for a damaged line. The lines of earlier versions have no checksum. */
function parsed(line: string): JournalEntry | undefined {
  try {
    const { atMs, kind, value, ...checksum } = JSON.parse(line);
    const isIntact = Object.keys(checksum).length === 0 || line.endsWith(endOf(line.slice(0, -END_LENGTH)));
    return isIntact && typeof atMs === "number" && typeof kind === "string" ? { atMs, kind, value } : undefined;
  } catch {
    return undefined;
  }
}
