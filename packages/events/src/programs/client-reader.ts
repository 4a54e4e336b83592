/**
 * One named reader of an HTTP client. Its cursor is stored twice: in this node's files, and at the keepers. With the
 * local copy, the client can keep reading while no keeper answers. With the keepers' copy, the client can resume at
 * another node.
 *
 * `Readers` in the package `clients` owns each `ClientReader`, which holds only one position in memory.
 */

import { type Hold, MeshError, type Share } from "@meshwork/base";
import { memoryOf, Position } from "@meshwork/log";
import type { HostClock } from "../host.js";
import { Cursor } from "../state/cursor.js";
import type { CursorFiles, Epoch } from "../state/cursor-files.js";
import type { RecordStore } from "../state/record-store.js";
import type { LoadRecord, ReaderRecord } from "./client-records.js";

/**
 * How long a reader waits for the keepers to send its cursor. It waits `KNOWN_MS` if this node has a local copy of the
 * cursor, and otherwise `NEW_MS`.
 */
const KNOWN_MS = 2_000;
const NEW_MS = 5_000;
/** If no keeper has answered, the reader asks again after this time. */
const AGAIN_MS = 10_000;
/**
 * A reader's cursor is normally written to its local file and to the mesh concurrently. If the cursor takes more memory
 * than this, the two writes run one after the other.
 */
const HEAVY_BYTES = 4 * 1024 ** 2;

export interface ClientReaderOptions {
  readonly clock: HostClock;
  readonly loadRecord: LoadRecord;
  readonly signal: AbortSignal;
  readonly warn: (what: string) => void;
}

export class ClientReader {
  readonly files: CursorFiles;
  readonly cursor: Cursor;
  readonly share: Share;
  /** Charges the reader's client for the memory that the cursor's position takes. */
  readonly memory: Hold;
  /**
   * True once the reader has confirmed a position. This flag becomes false again when the reader's cursor is deleted.
   */
  hasPosition: boolean;
  /** Counts the requests that use the reader now. */
  users = 0;
  /** Whether the mesh has a cursor for this reader, or the keepers have not answered the last `load`. */
  mayBeInMesh = false;
  /** Whether the reader has begun at the topic's end in this process, and its program has confirmed nothing since. */
  isNew = false;
  /** The key filter of the reader's last stream at this node, until a `load` has passed it on to the mesh. */
  filter: { readonly key: string | undefined } | undefined;
  readonly #options: ClientReaderOptions;
  /** Says whether all running keepers know this reader. With "wanted", the next write of the cursor waits for them. */
  #spread: "no" | "wanted" | "done" = "no";
  /** Whether the keepers have answered the last `load`. */
  #isCurrent = false;
  #record: ReaderRecord["store"] | undefined;
  #lastStore: RecordStore | undefined;
  #loading: Promise<void> | undefined;
  #wasLoaded = false;
  #isOfThisNode = false;
  #cancelLoad = () => {};
  #isClosed = false;

  /** The reader closes `share` when it ends. */
  constructor(options: ClientReaderOptions, share: Share, files: CursorFiles, position?: Position) {
    this.share = share;
    this.memory = share.count("stored", position && memoryOf(position));
    this.#options = options;
    this.files = files;
    this.hasPosition = position !== undefined;
    // Saves the cursor both to a local file and in the mesh. A failure to store it in the mesh is ignored, because the
    // next save also covers all events of this position.
    const save = async (done: Position) => {
      const saveRecord = () => this.#saveRecord(done).catch(() => {});
      // The cursor is saved twice: to the local file and to the mesh. Let other work run between the two saves. Each
      // save encodes the position, which can take all the CPU time that one client may use without a pause.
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
    this.#isCurrent = record.isCurrent;
    this.mayBeInMesh = record.done !== undefined || !record.isCurrent;
    if (!record.isCurrent) this.#loadLater();
    if (this.isEarlier && !record.isCurrent) return;
    // Earlier versions of meshwork stored a reader's cursor only at its node, so two nodes could have separate readers
    // of the same name. Suppose this reader's cursor file comes from such a version, and the keepers already have a
    // cursor of that name. The keepers' cursor then belongs to another node's reader. Keep this reader's cursor local
    // in that case, so that both readers still get all events.
    this.#isOfThisNode = this.isEarlier && record.done !== undefined;
    if (!this.#isOfThisNode) return this.#take(record);
    warn(`the reader ${name.name} of ${name.client} stays with this node, because another one has its name`);
  }

  async #take({ store, inner, done, reopened, epoch, isCurrent }: ReaderRecord): Promise<void> {
    const { files, isEarlier } = this;
    const known = files.epoch;
    // The cursor `done` normally comes from the keepers. If no keeper has answered, it comes from this node's disk and
    // may be outdated. Ignore it if the reader's local cursor file shows that the reader was deleted or rewound later.
    const isOutdated = known !== undefined && isLater(known, epoch) && !isCurrent;
    if (isOutdated || isEarlier) this.#record = undefined;
    if (isOutdated) return;
    if (known !== undefined && isLater(epoch, known)) await this.#reset();
    files.epoch = epoch;
    if (reopened !== undefined) await this.#reopen(reopened);
    // If the local cursor file comes from an earlier version of meshwork, rewrite it in the new format before storing
    // the cursor in the mesh. In the opposite order, a crash could leave both an old-format file and a cursor in the
    // mesh. `#load` would then wrongly conclude that the mesh's cursor belongs to another node's reader of the same
    // name.
    if (isEarlier) await this.confirm(new Position());
    this.#record = store;
    const { key } = this.filter ?? inner.about ?? {};
    const hasSameFilter = key === inner.about?.key;
    [this.filter, inner.about] = [undefined, key === undefined ? undefined : { key }];
    const isSame = hasSameFilter && done !== undefined && this.hasPosition && areSame(done, this.cursor.position);
    if (!isSame && (done !== undefined || this.hasPosition)) await this.confirm(done ?? new Position());
    if (!isSame) this.memory.set(memoryOf(this.cursor.position));
  }

  /** Takes the events out of the local cursor. A crash in between leaves the cursor that the mesh stores. */
  async #reopen(events: Position): Promise<void> {
    if (this.cursor.position.sharedWith(events).count === 0) return;
    const rest = this.cursor.position.without(events);
    this.#record = undefined;
    await Promise.all([this.#reset(), this.confirm(rest)]);
  }

  #loadLater(): void {
    this.#cancelLoad();
    if (!this.#isClosed)
      this.#cancelLoad = this.#options.clock.inBackground(AGAIN_MS, () => this.load().catch(() => {}));
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.share.close();
    this.#cancelLoad();
    await this.cursor.idle();
  }

  /**
   * Stores the cursor once more, in a format that earlier versions of meshwork can read too. Call this after `close`,
   * unless the reader is being deleted.
   */
  async finish(): Promise<void> {
    await Promise.all([this.files.finish().catch(() => {}), this.#record?.finish()]);
  }

  /** Resolves after at least one attempt to load the cursor from the mesh. */
  async ready(): Promise<void> {
    if (!this.#wasLoaded) await this.load();
  }

  /** Call this before the first `confirm` of a reader that begins at the topic's end. */
  beginAt(end: Position): void {
    this.isNew = true;
    this.#lastStore?.beginAt(end);
  }

  /** Resolves when the position is on this node's disk. */
  confirm(position: Position): Promise<void> {
    this.hasPosition = true;
    return this.cursor.confirm(position);
  }

  /**
   * Makes sure that all running keepers know the reader, so that it does not begin anew at another node. Resolves with
   * false if a keeper has not confirmed that in time. A reader that the mesh never stores has nothing to wait for.
   */
  async spread(): Promise<boolean> {
    if (this.#lastStore === undefined || this.#isOfThisNode) return true;
    if (this.#spread !== "done" && this.#isCurrent && this.hasPosition) {
      this.#spread = "wanted";
      await this.confirm(new Position()).catch(() => {});
    }
    return this.#spread === "done";
  }

  async #saveRecord(done: Position): Promise<void> {
    if (this.#spread !== "wanted" || this.#record === undefined) return this.#record?.save(done);
    this.#spread = "no";
    await this.#record.spread(done);
    if (this.hasPosition) this.#spread = "done";
  }

  #reset(): Promise<void> {
    this.hasPosition = false;
    this.#spread = "no";
    this.memory.release();
    return this.cursor.reset();
  }

  async forget(): Promise<void> {
    await this.load();
    const { hasPosition } = this;
    if (this.mayBeInMesh && this.#record === undefined && !this.#isOfThisNode)
      throw new MeshError("MESH_E_TIMEOUT", "no keeper answers, so the mesh cannot forget the reader now");
    await this.#reset();
    // If this reader's cursor is stored only at this node, write an empty cursor file again. Without that file, the
    // reader would adopt the cursor that another node's reader has stored in the mesh under the same name.
    if (this.#isOfThisNode) await this.confirm(new Position());
    else if (hasPosition || this.mayBeInMesh) await this.#record?.remove();
  }
}

const areSame = (one: Position, other: Position): boolean => one.contains(other) && other.contains(one);

const isLater = (one: Epoch, other: Epoch): boolean =>
  one.deletedMs > other.deletedMs || (one.deletedMs === other.deletedMs && one.rewinds > other.rewinds);
