/**
 * Remembers which events of this node the keepers have confirmed, even while the keepers are away. The record is stored
 * beside the log in the file `confirmed`, so that it survives a restart of this node.
 *
 * 1. A keeper that leaves or restarts does not change the record.
 * 2. Each answer of a keeper replaces the record with what the running keepers have reported. So events count as
 *    unconfirmed again if their keeper returns with an empty disk, under its old id or a new one.
 *
 * The record is used only for statistics and warnings. What a node pushes or deletes depends on current answers alone.
 *
 * `Unconfirmed` owns this class, which holds one position for each keeper.
 */
import { type Folder, type Position, positionFromText, positionToText, writerOf } from "@meshwork/log";
import type { Replicator } from "@meshwork/replicator";
import type { HostClock } from "../../host.js";

const FILE = "confirmed";
/**
 * While keepers are reachable, the file `confirmed` is written at most this often. A crash therefore loses the latest
 * confirmations.
 */
const STORE_MS = 60_000;
/**
 * Like `STORE_MS`, but for a leaf, which writes rarely to spare its SD card. Other nodes also write the file when they
 * lose contact with all keepers. A leaf does not, because it loses contact with every gap in network coverage.
 */
const LEAF_STORE_MS = 3_600_000;

export class Confirmations {
  readonly #replicator: Replicator;
  readonly #folder: Folder;
  readonly #clock: HostClock;
  #positions: readonly Position[];
  /**
   * The keepers' positions as last stored in the file `confirmed`. Each stored position covers only the events that
   * this node wrote.
   */
  #stored: readonly Position[];
  #hasChanged = false;
  #storedAtMs = Number.NEGATIVE_INFINITY;

  constructor(replicator: Replicator, folder: Folder, clock: HostClock) {
    this.#replicator = replicator;
    this.#folder = folder;
    this.#clock = clock;
    this.#stored = this.#read();
    this.#positions = this.#stored;
  }

  /** Returns the position that each keeper has most recently confirmed to this node. */
  update(): readonly Position[] {
    const replicator = this.#replicator;
    const answers = replicator.keepers.flatMap(({ id }) => replicator.toldBy(id) ?? []);
    // Each new answer of a keeper is a new object, so comparing references detects a change. Checking here means that
    // appends need not track changes.
    if (answers.every((answer) => this.#positions.includes(answer))) return this.#positions;
    this.#positions = answers;
    this.#hasChanged = true;
    return answers;
  }

  /**
   * Writes the file `confirmed` when its write interval has passed. Call this every few seconds. The file is written
   * sooner if it lists events that no keeper confirms any more. A full member also writes it sooner if no keeper runs.
   */
  storeIfDue(): void {
    const positions = this.update();
    if (!this.#hasChanged) return;
    const isLeaf = this.#replicator.options.leaf !== undefined;
    const isDue =
      this.#clock.nowMs() - this.#storedAtMs >= (isLeaf ? LEAF_STORE_MS : STORE_MS) ||
      (!isLeaf && this.#replicator.keepers.length === 0) ||
      !this.#stored.every((stored) => positions.some((position) => position.contains(stored)));
    if (isDue) this.store();
  }

  store(): void {
    const { id, log, keeps } = this.#replicator.options;
    const writer = writerOf(id);
    const positions = this.update();
    // A keeper writes no file, because it does not track unconfirmed events. Neither does a node that has never
    // appended to the topic, because an unused topic must leave no files behind.
    if (keeps || !this.#hasChanged || log.seen.endsOf(writer).length === 0) return;
    const own = positions.map((position) => position.onlyWriter(writer));
    const text = textOf(own);
    try {
      if (text !== textOf(this.#stored)) this.#folder.replaceTextSync(FILE, text);
      this.#stored = own;
      this.#hasChanged = false;
      this.#storedAtMs = this.#clock.nowMs();
    } catch {
      // Ignore the error, such as a full disk. `#hasChanged` stays set, so a later call writes the file again.
    }
  }

  /** Reads the stored confirmations. A missing or damaged file counts as empty. */
  #read(): Position[] {
    const { log, keeps } = this.#replicator.options;
    try {
      const texts: string[] = keeps ? [] : JSON.parse(this.#folder.readTextSync(FILE));
      return texts.map((text) => positionFromText(text, log.seen.incarnations));
    } catch {
      return [];
    }
  }
}

const textOf = (positions: readonly Position[]): string => JSON.stringify([...new Set(positions.map(positionToText))]);
