/**
 * A file of records, to which several processes append without a lock. So a killed or paused process blocks nobody.
 *
 * 1. A record is one line with a checksum. It is written in one call, after a line break that ends any torn record.
 * 2. A compaction first creates its draft, then reads the file, and finally renames the draft over the file.
 * 3. After each record, the writer deletes all drafts, so that no compaction that has missed the record can finish. If a
 *    compaction has replaced the file before that, the writer appends the record again.
 * 4. The first line of a compacted file is random, which tells readers that the file was replaced.
 */
import { codeOf, failure } from "./errors.js";
import { randomId } from "./store.js";

const HEAD_BYTES = 32;
/** Readers skip a line that ends with this mark. That tells a record that a crash has torn from a damaged record. */
const TORN = "\t\t";
/** The file is compacted when it has doubled, and has grown by this much in addition. */
const SLACK_BYTES = 256 * 1024;

/** What the records of a journal add up to. Applying a record twice must do no harm. */
export interface State<Change> {
  clear(): void;
  apply(change: Change): void;
  damaged(line: string): void;
  /** Returns the fewest records that restore the state. */
  changes(): Change[];
}

export class Journal<Change> {
  // An import would make the bundlers of web pages look for these modules.
  readonly #fs = process.getBuiltinModule("fs");
  readonly #path: string;
  readonly #directory: string;
  readonly #drafts: string;
  readonly #state: State<Change>;
  #head = "";
  #readBytes = 0;
  #compactAtBytes = SLACK_BYTES;
  #isNameSynced = false;

  constructor(path: string, state: State<Change>) {
    const { resolve, dirname } = process.getBuiltinModule("path");
    this.#path = resolve(path);
    this.#directory = dirname(this.#path);
    this.#drafts = `${this.#path}.drafts`;
    this.#state = state;
    this.#fs.mkdirSync(this.#directory, { recursive: true });
  }

  /** Applies the records that any process has appended since the last call. */
  catchUp(): void {
    this.#withFile(this.#path, "a+", (file) => {
      const { size } = this.#fs.fstatSync(file);
      const head = this.#read(file, 0, HEAD_BYTES).join();
      if (head !== this.#head || size < this.#readBytes) {
        [this.#head, this.#readBytes, this.#isNameSynced] = [head, 0, false];
        this.#state.clear();
      }
      const bytes = this.#read(file, this.#readBytes, size - this.#readBytes);
      for (let from = 0, end = bytes.indexOf(10); end >= 0; from = end + 1, end = bytes.indexOf(10, from)) {
        this.#apply(new TextDecoder().decode(bytes.subarray(from, end)));
        this.#readBytes += end + 1 - from;
      }
    });
  }

  append(change: Change, isDurable = false): void {
    const fs = this.#fs;
    const write = (file: number): boolean => {
      this.#write(file, `${TORN}\n${lineOf(change)}`);
      if (isDurable) fs.fdatasyncSync(file);
      this.#deleteDrafts();
      return fs.fstatSync(file, { bigint: true }).ino === fs.statSync(this.#path, { bigint: true }).ino;
    };
    while (!this.#withFile(this.#path, "a", write));
    this.catchUp();
    // Windows cannot sync a directory.
    if (isDurable && !this.#isNameSynced && process.platform !== "win32") {
      this.#withFile(this.#directory, "r", fs.fsyncSync);
      this.#isNameSynced = true;
    }
    if (this.#readBytes > this.#compactAtBytes) this.#compact();
  }

  #apply(line: string): void {
    // A torn line has a whole record if only the record's line break is damaged.
    const isTorn = line.endsWith(TORN);
    const json = line.slice(line.indexOf(" ") + 1, isTorn ? -TORN.length - 1 : undefined);
    if (line.startsWith(`${checksumOf(json)} `)) this.#state.apply(JSON.parse(json));
    else if (!isTorn) this.#state.damaged(line);
  }

  #compact(): void {
    const name = randomId();
    const draft = `${this.#drafts}/${name}`;
    try {
      this.#fs.mkdirSync(this.#drafts, { recursive: true });
      const bytes = this.#withFile(draft, "wx", (file) => {
        this.catchUp();
        this.#write(file, `${name}${TORN}\n`);
        const written = this.#state.changes().reduce((sum, change) => sum + this.#write(file, lineOf(change)), 0);
        this.#fs.fsyncSync(file);
        return written;
      });
      this.#fs.renameSync(draft, this.#path);
      this.#compactAtBytes = 2 * bytes + SLACK_BYTES;
    } catch {
      // The disk is full, or another process has deleted the draft. The old file is still valid.
      this.#compactAtBytes = this.#readBytes + SLACK_BYTES;
    }
    this.#deleteDrafts();
  }

  #deleteDrafts(): void {
    try {
      this.#fs.rmSync(this.#drafts, { recursive: true, force: true });
    } catch (error) {
      // A draft that was created just now will have the record.
      if (codeOf(error) !== "ENOTEMPTY") throw error;
    }
  }

  #write(file: number, text: string): number {
    const bytes = new TextEncoder().encode(text);
    if (this.#fs.writeSync(file, bytes) < bytes.length)
      throw failure("MESH_E_DEVICE_FULL", `${this.#path} cannot grow`);
    return bytes.length;
  }

  #read(file: number, from: number, length: number): Uint8Array {
    const bytes = new Uint8Array(length);
    return length === 0 ? bytes : bytes.subarray(0, this.#fs.readSync(file, bytes, 0, length, from));
  }

  #withFile<Result>(path: string, flags: string, use: (file: number) => Result): Result {
    const file = this.#fs.openSync(path, flags, 0o600);
    try {
      return use(file);
    } finally {
      this.#fs.closeSync(file);
    }
  }
}

function lineOf(change: unknown): string {
  const json = JSON.stringify(change);
  return `${checksumOf(json)} ${json}\n`;
}

/** The 32-bit hash FNV-1a. */
export function checksumOf(text: string): string {
  let hash = 0x811c9dc5;
  for (let at = 0; at < text.length; at++) hash = Math.imul(hash ^ text.charCodeAt(at), 0x01000193);
  return (hash >>> 0).toString(16);
}
