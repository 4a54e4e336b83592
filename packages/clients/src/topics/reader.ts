/**
 * One named reader of an HTTP client. Its cursor is stored twice: in local files, and as a record at the keepers. With
 * the files, the client can keep reading while no keeper answers. With the record, the client can resume at another
 * node.
 *
 * `Readers` owns each `Reader`. A `Reader` holds only one position in memory.
 */
import { Cursor, type CursorFiles, type Epoch, type RecordStore } from "@meshwork/events";
import { memoryOf, Position } from "@meshwork/log";
import { type Hold, MeshError, type Share } from "@meshwork/protocol";
import type { LoadRecord, ReaderRecord } from "./reader-records.js";

/**
 * How long a reader waits for the keepers: `KNOWN_MS` if this node has the reader's position, and otherwise `NEW_MS`.
 */
const KNOWN_MS = 2_000;
const NEW_MS = 5_000;
/** If no keeper has answered, the reader asks again after this time. */
const AGAIN_MS = 10_000;
/**
 * Above this memory size, a position is written to the local file and to the mesh in sequence, instead of concurrently.
 */
const HEAVY_BYTES = 4 * 1024 ** 2;

export interface ReaderOptions {
  readonly loadRecord: LoadRecord;
  readonly signal: AbortSignal;
  readonly warn: (what: string) => void;
}

export class Reader {
  readonly files: CursorFiles;
  readonly cursor: Cursor;
  readonly share: Share;
  /** Charges the reader's client for the memory that the cursor's position takes. */
  readonly memory: Hold;
  /** True once the reader has confirmed a position. Deleting the reader's cursor resets it to false. */
  hasPosition: boolean;
  /** Counts the requests that use the reader now. */
  users = 0;
  readonly #options: ReaderOptions;
  #record: ReaderRecord["store"] | undefined;
  #lastStore: RecordStore | undefined;
  #loading: Promise<void> | undefined;
  #wasLoaded = false;
  #isOfThisNode = false;
  /** Whether the mesh may have stored a cursor for this reader. */
  #isInMesh = false;
  #timer: NodeJS.Timeout | undefined;
  #isClosed = false;

  /** The reader closes `share` when it ends. */
  constructor(options: ReaderOptions, share: Share, files: CursorFiles, position?: Position) {
    this.share = share;
    this.memory = share.count("stored", position && memoryOf(position));
    this.#options = options;
    this.files = files;
    this.hasPosition = position !== undefined;
    // A failure to store the cursor in the mesh is ignored, because the next write includes this position.
    const save = async (done: Position) => {
      const saveRecord = () => this.#record?.save(done).catch(() => {});
      // Let other work run between saving the cursor to the file and to the mesh. Each save encodes the position, which
      // can use up the client's whole slice of CPU time.
      const file = share.turn().then(() => files.save(done));
      if (memoryOf(done) > HEAVY_BYTES) await file;
      await Promise.all([file, share.turn().then(saveRecord)]);
    };
    this.cursor = new Cursor({ save, remove: () => files.remove() }, position);
  }

  /**
   * Whether the local cursor file comes from an earlier version of meshwork, which did not store cursors in the mesh.
   */
  get isEarlier(): boolean {
    return this.hasPosition && this.files.epoch === undefined;
  }

  /** Loads the cursor from the mesh, to include the events that the program has confirmed at other nodes. */
  load(): Promise<void> {
    this.#loading ??= this.#load().finally(() => {
      this.#loading = undefined;
    });
    return this.#loading;
  }

  async #load(): Promise<void> {
    const { loadRecord, signal, warn } = this.#options;
    const { name } = this.files;
    const timeoutMs = this.hasPosition ? KNOWN_MS : NEW_MS;
    const record = this.#isOfThisNode
      ? undefined
      : await loadRecord(name, timeoutMs, signal, this.share, this.#lastStore);
    this.#lastStore = record?.inner;
    this.#wasLoaded = true;
    if (record === undefined) return;
    this.#isInMesh = record.done !== undefined || !record.isCurrent;
    if (!record.isCurrent) this.#loadLater();
    if (this.isEarlier && !record.isCurrent) return;
    // Earlier versions stored a reader's cursor only at its node, so two nodes could have separate readers of the same
    // name. If the keepers already have a cursor under this name, it belongs to the other node's reader. Keep this
    // reader's cursor local in that case, so that both readers still get all events.
    this.#isOfThisNode = this.isEarlier && record.done !== undefined;
    if (!this.#isOfThisNode) return this.#take(record);
    warn(`the reader ${name.name} of ${name.client} stays with this node, because another one has its name`);
  }

  async #take({ store, done, epoch, isCurrent }: ReaderRecord): Promise<void> {
    const { files, isEarlier } = this;
    const known = files.epoch;
    // If no keeper has answered, the loaded cursor came from the local disk, and may predate the reader's last deletion
    // or rewind.
    const isOutdated = known !== undefined && isLater(known, epoch) && !isCurrent;
    if (isOutdated || isEarlier) this.#record = undefined;
    if (isOutdated) return;
    if (known !== undefined && isLater(epoch, known)) await this.#reset();
    files.epoch = epoch;
    // Upgrade the local cursor file before storing the cursor in the mesh. In the opposite order, a crash could leave
    // an old-format file and a cursor in the mesh. `#load` would mistake that state for a name conflict with another
    // node's reader.
    if (isEarlier) await this.confirm(new Position());
    this.#record = store;
    const isSame = done !== undefined && this.hasPosition && areSame(done, this.cursor.position);
    if (!isSame && (done !== undefined || this.hasPosition)) await this.confirm(done ?? new Position());
    if (!isSame) this.memory.set(memoryOf(this.cursor.position));
  }

  #loadLater(): void {
    clearTimeout(this.#timer);
    if (!this.#isClosed) this.#timer = setTimeout(() => this.load().catch(() => {}), AGAIN_MS).unref();
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.share.close();
    clearTimeout(this.#timer);
    await this.cursor.idle();
  }

  /**
   * Stores the cursor in the format that earlier versions can read. Call this after `close`, unless the reader is being
   * deleted.
   */
  async finish(): Promise<void> {
    await Promise.all([this.files.finish().catch(() => {}), this.#record?.finish()]);
  }

  /** Resolves after at least one attempt to load the cursor from the mesh. */
  async ready(): Promise<void> {
    if (!this.#wasLoaded) await this.load();
  }

  /** Resolves when the position is on this node's disk. */
  confirm(position: Position): Promise<void> {
    this.hasPosition = true;
    return this.cursor.confirm(position);
  }

  #reset(): Promise<void> {
    this.hasPosition = false;
    this.memory.release();
    return this.cursor.reset();
  }

  async forget(): Promise<void> {
    await this.load();
    const { hasPosition } = this;
    if (this.#isInMesh && this.#record === undefined && !this.#isOfThisNode)
      throw new MeshError("MESH_E_TIMEOUT", "no keeper answers, so the mesh cannot forget the reader now");
    await this.#reset();
    // A reader that is local to this node keeps an empty cursor file, because the file is what marks it as local.
    if (this.#isOfThisNode) await this.confirm(new Position());
    else if (hasPosition || this.#isInMesh) await this.#record?.remove();
  }
}

const areSame = (one: Position, other: Position): boolean => one.contains(other) && other.contains(one);

const isLater = (one: Epoch, other: Epoch): boolean =>
  one.deletedMs > other.deletedMs || (one.deletedMs === other.deletedMs && one.rewinds > other.rewinds);
