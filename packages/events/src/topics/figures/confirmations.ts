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
import { type Folder, type Position, positionFromText, positionToText, SmallFile, writerOf } from "@meshwork/log";
import type { Replicator } from "@meshwork/replicator";
import type { HostClock } from "../../host.js";

const fileIn = (folder: Folder) => new SmallFile(folder, "confirmations", "confirmed");
/**
 * This node stores the keepers' confirmations in the file `confirmed`. While keepers are reachable, it writes the file
 * at most this often. A crash therefore loses the latest confirmations.
 */
const STORE_MS = 60_000;
/**
 * A leaf writes the file `confirmed` only this often, to spare its SD card. A full member also writes the file whenever
 * it loses contact with all keepers. A leaf does not, because it loses contact each time its network coverage drops.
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
    // Each new answer of a keeper is a new object, so comparing references detects a change. Because changes are
    // detected here, the code that appends events need not report them.
    if (answers.every((answer) => this.#positions.includes(answer))) return this.#positions;
    this.#positions = answers;
    this.#hasChanged = true;
    return answers;
  }

  /**
   * Writes the keepers' confirmations to the file `confirmed`, if enough time has passed since the last write. Call
   * this every few seconds. The file is written sooner if it lists events as confirmed that the keepers no longer
   * report having. A full member also writes it sooner if no keeper is running.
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
    // A keeper does not write the file `confirmed`, because it does not track unconfirmed events. A node that has never
    // appended to the topic does not write it either, because an unused topic must leave no files behind.
    if (keeps || !this.#hasChanged || log.seen.endsOf(writer).length === 0) return;
    const own = positions.map((position) => position.onlyWriter(writer));
    const texts = textsOf(own);
    try {
      if (texts.join() !== textsOf(this.#stored).join()) fileIn(this.#folder).write(texts);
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
    const parse = (texts: unknown) => (texts as string[]).map((text) => positionFromText(text, log.seen.incarnations));
    return keeps ? [] : (fileIn(this.#folder).read(parse) ?? []);
  }
}

const textsOf = (positions: readonly Position[]): string[] => [...new Set(positions.map(positionToText))];
