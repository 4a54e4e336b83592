/**
 * The indexes of a log's files.
 *
 * 1. The index of the file that is being written grows in memory. It is stored when the file is full.
 * 2. A checkpoint stores that index before the file is full, and covers all but the end of the file. The next time that
 * the log opens, it reads only the part of the file that the checkpoint does not cover.
 * 3. A file may have no index, for example because an earlier version wrote it. The index is then built when a search
 * first needs it.
 * 4. The log works without stored indexes, so a failure to write an index is ignored.
 *
 * `LogFiles` owns this object and calls `close`. The object holds the header of each file's index, and at most
 * `MAX_UNSTORED` indexes that could not be stored. Other index data is cached in an `IndexCache`.
 */
import { LazyMap, MeshError, Serial } from "@meshwork/base";
import type { Batch } from "../batches/batch.js";
import type { Disk } from "../disk/disk.js";
import type { Blocks, FileIndex } from "../indexes/file-index.js";
import { IndexBuilder, type IndexHead } from "../indexes/index-builder.js";
import type { IndexCache } from "../indexes/index-cache.js";
import { decodeHeader, encodeIndex, HEADER_BYTES, type Header, indexNameOf } from "../indexes/index-format.js";
import { fingerprintOf, readHeader, StoredIndex } from "../indexes/stored-index.js";
import type { Position } from "../positions/position.js";
import { encodePosition } from "../positions/position-text.js";
import { type Damage, type LogDisk, type LogFile, withLogFile } from "./log-file.js";

/** When a log opens, it checks at least this many blocks at the end of its last file, where a crash leaves damage. */
const CHECKED_BLOCKS = 16;
const MAX_UNSTORED = 4;

export interface IndexesOptions {
  readonly disk: Disk & LogDisk;
  readonly blockBytes: number;
  readonly cache: IndexCache;
  /** Called with any damage that is found while an index is built. */
  readonly onDamage: (damage: Damage) => void;
}

/**
 * Converts the header at the start of a log file into the form that the file's index stores. `before` lists the events
 * that the log had seen before this file. `before` is undefined if the header is damaged.
 */
export function indexHeadOf(before: Position | undefined, firstBatchAt: number): IndexHead {
  return { firstBatchAt, before: before ? Buffer.from(encodePosition(before, 1).buffer) : Buffer.alloc(0) };
}

export class Indexes {
  readonly blockBytes: number;
  readonly #options: IndexesOptions;
  /**
   * The index of the file that is being written. `storedBlocks` is the number of blocks that the index had when it was
   * last stored on disk.
   */
  #current: { readonly name: string; readonly builder: IndexBuilder; storedBlocks: number } | undefined;
  /** The index of each full file, by file name. A promise resolves with undefined if the file has no index. */
  readonly #known = new LazyMap<string, Promise<FileIndex | undefined>>();
  /** The names of the files whose indexes are only in memory, because the disk was too full to store them. */
  readonly #unstored: string[] = [];
  readonly #building = new LazyMap<string, Promise<FileIndex>>();
  /** This queue ensures that only one index at a time is built, written or removed. */
  readonly #working = new Serial();
  #isClosed = false;

  constructor(options: IndexesOptions) {
    this.#options = options;
    this.blockBytes = options.blockBytes;
  }

  /**
   * Resolves with a log file's "checkpoint": the part of its index that was stored while the file was still growing.
   * `size` is the file's current size in bytes.
   */
  async checkpointOf(name: string, size: number): Promise<Blocks | undefined> {
    const header = await readHeader(this.#options.disk, name);
    if (header === undefined || header.size > size) return undefined;
    const index = new StoredIndex(header, { ...this.#options, name, rebuild: () => Promise.reject() });
    const stored = await index.blocks().catch(() => undefined);
    index.close();
    // The stored index covers the whole file if the process died after filling this file and before creating the next.
    // In that case, leave out the file's last blocks. When the log opens, it checks only unindexed blocks for damage,
    // and it must check these last blocks.
    const isFull = header.size === size;
    return stored && (isFull ? { ...stored, blocks: stored.blocks.slice(0, -CHECKED_BLOCKS) } : stored);
  }

  /** Begins the index of the file that the log writes from now on. The caller passes all further batches to `add`. */
  begin(name: string, head: IndexHead, checkpoint?: Blocks): void {
    const builder = new IndexBuilder(head, this.blockBytes, checkpoint);
    this.#current = { name, builder, storedBlocks: checkpoint?.blocks.length ?? 0 };
  }

  add(batch: Batch, at: number): void {
    this.#current?.builder.add(batch, at);
  }

  /** The size of the head of the file that is being written. */
  get headBytes(): number {
    return this.#current?.builder.head.firstBatchAt ?? 0;
  }

  /** Completes and stores the index of the current file, which has reached its final `size`. */
  seal(size: number): void {
    const current = this.#current;
    this.#current = undefined;
    if (current === undefined) return;
    const { name, builder } = current;
    const inMemory = Promise.resolve(builder.snapshot());
    this.#known.set(name, inMemory);
    void this.#working.run(async () => {
      if (this.#known.get(name) !== inMemory) return;
      const header = await this.#store(name, builder.head, builder.content, size);
      if (this.#known.get(name) === inMemory) this.#remember({ name, size }, header, builder.snapshot());
    });
  }

  /**
   * Stores the index of the file that is being written, so that the log reads less of that file when it next opens.
   * Does nothing if the file has grown only a little since its index was last stored.
   */
  checkpoint(): void {
    const current = this.#current;
    if (current === undefined) return;
    const { authors, blocks: all } = current.builder.content;
    const blocks = all.slice(0, -CHECKED_BLOCKS);
    if (blocks.length < current.storedBlocks + CHECKED_BLOCKS / 4) return;
    current.storedBlocks = blocks.length;
    void this.#working.run(() =>
      this.#store(current.name, current.builder.head, { authors, blocks }, blocks.at(-1)!.end),
    );
  }

  /**
   * Resolves with a file's index, or with undefined if it has no index yet. For the current file, the result is a
   * snapshot taken at the time of the call.
   */
  known(file: LogFile): Promise<FileIndex | undefined> {
    const { name, size } = file;
    if (this.#current?.name === name) return Promise.resolve(this.#current.builder.snapshot());
    const load = async () => {
      const header = await readHeader(this.#options.disk, name);
      return header?.size === size ? this.#stored(file, header) : undefined;
    };
    const known = this.#known.get(name) ?? load();
    this.#known.set(name, known);
    return known;
  }

  /** Like `known`, but it builds a missing index. Rejects if the file is gone. */
  async of(file: LogFile): Promise<FileIndex> {
    return (await this.known(file)) ?? this.#build(file);
  }

  #build(file: LogFile): Promise<FileIndex> {
    const { name } = file;
    const building = this.#building.get(name) ?? this.#working.run(() => this.#read(file));
    this.#building.set(name, building);
    return building.finally(() => this.#building.get(name) === building && this.#building.delete(name));
  }

  async #read({ name, size }: LogFile): Promise<FileIndex> {
    const { disk, onDamage } = this.#options;
    const { builder, damage } = await withLogFile(disk, name, async (file) => {
      const builder = new IndexBuilder(indexHeadOf(file.head?.before, file.firstBatchAt), this.blockBytes);
      const { damage, end } = await file.readAll(size, (batch, at) => {
        if (this.#isClosed) throw new MeshError("MESH_E_CLOSED", "the log has closed");
        builder.add(batch, at);
      });
      return { builder, damage: end < size ? [...damage, { at: end, bytes: size - end }] : damage };
    });
    const snapshot = builder.snapshot();
    this.#remember({ name, size }, await this.#store(name, builder.head, builder.content, size, damage), snapshot);
    for (const each of damage) onDamage({ ...each, file: name });
    return snapshot;
  }

  async #store(
    name: string,
    head: IndexHead,
    content: Blocks,
    size: number,
    damage: readonly Omit<Damage, "file">[] = [],
  ) {
    const { disk } = this.#options;
    const [first = { at: 0 }, last = { at: 0, bytes: 0 }] = [damage[0], damage.at(-1)];
    const lastBlockAt = content.blocks.at(-1)?.at ?? 0;
    const coverage = { size, lastBlockAt, damageAt: first.at, damageEnd: last.at + last.bytes };
    try {
      const bytes = encodeIndex(head, content, coverage, await fingerprintOf(disk, name, coverage));
      await (await disk.create(indexNameOf(name), bytes)).close();
      return decodeHeader(bytes.subarray(0, HEADER_BYTES));
    } catch {
      await disk.remove(indexNameOf(name)).catch(() => {});
      return undefined;
    }
  }

  #stored(file: LogFile, header: Header): StoredIndex {
    return new StoredIndex(header, { ...this.#options, name: file.name, rebuild: () => this.#build(file) });
  }

  /**
   * Records a file's new index. `header` is undefined if the index could not be stored. Up to `MAX_UNSTORED` unstored
   * indexes stay in memory.
   */
  #remember(file: LogFile, header: Header | undefined, snapshot: FileIndex): void {
    this.#forget(file.name);
    this.#known.set(file.name, Promise.resolve(header === undefined ? snapshot : this.#stored(file, header)));
    if (header === undefined && this.#unstored.push(file.name) > MAX_UNSTORED) this.#forget(this.#unstored.shift()!);
  }

  #forget(name: string): void {
    void this.#known.get(name)?.then((index) => index instanceof StoredIndex && index.close());
    this.#known.delete(name);
  }

  /** Removes a file's index. Call this when the file is deleted, or has lost events. */
  remove(name: string): Promise<void> {
    if (this.#current?.name === name) this.#current = undefined;
    this.#forget(name);
    return this.#working.run(async () => {
      await this.#options.disk.remove(indexNameOf(name)).catch(() => {});
      this.#forget(name);
    });
  }

  /** Removes the indexes whose log files are gone. Earlier versions leave an index behind when they delete a file. */
  async removeOrphans(files: readonly LogFile[]): Promise<void> {
    const wanted = new Set(files.map(({ name }) => indexNameOf(name)));
    for (const name of await this.#options.disk.list())
      if (name.endsWith(".index") && !wanted.has(name)) await this.#options.disk.remove(name).catch(() => {});
  }

  async close(): Promise<void> {
    this.checkpoint();
    this.#isClosed = true;
    await this.#working.idle();
    for (const name of [...this.#known.keys()]) this.#forget(name);
  }
}
