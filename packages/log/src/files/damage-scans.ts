/**
 * Scans the damaged files of a log, one at a time, and finds out which events they have lost.
 *
 * Damaged bytes stay in their file, so each new process finds them again. They are not reported if the header of a
 * later file shows that they cost no event.
 *
 * Each `LogFiles` owns one instance, which remembers each place of damage that it has been told of.
 */
import { LazySet } from "@meshwork/base";
import { Position } from "../positions/position.js";
import type { Damage } from "./log-file.js";
import { filesWith, hasLaterHead, inAllHeads, lostEvents, type snapshotOf } from "./losses.js";

/** The parts of `LogFiles` that scans need. */
export interface ScannedLog {
  snapshot(): ReturnType<typeof snapshotOf>;
  /** Returns the events that the log has lost earlier, and those that it has deleted on purpose. */
  absent(): { readonly lost: Position; readonly deleted: Position };
  /** Resolves when the events of a file that is just being deleted count as deleted. */
  removed(): Promise<unknown> | undefined;
  /** Marks the events as lost, drops the file's index, and makes sure that a later file follows. */
  lose(file: string, events: Position): Promise<void>;
  onDamage(damage: Damage, lost: Position): void;
  isClosed(): boolean;
}

export class DamageScans {
  readonly #log: ScannedLog;
  /** The locations of the damage that was already reported, each as a file name and an offset. */
  readonly #damaged = new LazySet<string>();
  /** The damaged files that are queued to be scanned for lost events. */
  readonly #pending = new LazySet<string>();
  /** The files that this process has scanned for lost events. */
  readonly #scanned = new LazySet<string>();
  #queue: Promise<void> = Promise.resolve();

  constructor(log: ScannedLog) {
    this.#log = log;
  }

  /** Resolves when all damage that has been reported so far is scanned. */
  get idle(): Promise<void> {
    return this.#queue;
  }

  /** Runs `work` after the queued scans, and before any later scan. */
  between<T>(work: () => Promise<T>): Promise<T> {
    const done = this.#queue.then(work);
    this.#queue = done.then(
      () => {},
      () => {},
    );
    return done;
  }

  /** Like `scan`, but it ignores damage that was reported before. */
  report(damage: Damage, isGuess: boolean): void {
    const location = `${damage.file} ${damage.at}`;
    if (this.#damaged.has(location)) return;
    this.#damaged.add(location);
    this.scan(damage, isGuess);
  }

  /**
   * Scans the files that should contain these events, which a read has failed to find. A file can lose events without
   * any visible damage, for example if it is replaced with an older copy. Resolves when the lost events are marked as
   * missing.
   */
  async reportUnread(events: Position): Promise<void> {
    const snapshot = this.#log.snapshot();
    const { disk, files } = snapshot;
    for (const { name } of await filesWith(snapshot, events)) this.rescan(name);
    const beforeOldest = (await inAllHeads(disk, files, events)).without(this.#log.absent().deleted);
    if (beforeOldest.count > 0 && files[0] !== undefined) this.rescan(files[0].name);
    await this.#queue;
  }

  /** Scans a file that may have lost events. The damage is reported only if it has. */
  rescan(name: string): void {
    if (!this.#log.isClosed()) this.scan({ file: name, at: 0, bytes: 0 }, true);
  }

  /** Records that the log has found and reported the losses of this file without a scan. */
  skip(name: string): void {
    this.#scanned.add(name);
  }

  /** Marks the events that the damage has destroyed as lost. `isGuess` means that the file may turn out to be intact. */
  scan(damage: Damage, isGuess: boolean): void {
    const { file } = damage;
    // One scan finds all damage in a file, so a file is queued only once.
    if (this.#pending.has(file)) return;
    this.#pending.add(file);
    let [isKnown, isAccounted] = [false, false];
    const find = async () => {
      this.#pending.delete(file);
      isKnown = this.#scanned.has(file);
      const snapshot = this.#log.snapshot();
      const absent = await lostEvents(snapshot, file, this.#log.absent().lost);
      await this.#log.removed();
      const all = absent.without(this.#log.absent().deleted);
      // If this file was scanned before, report only newly lost events. The earlier scan removed the lost events that
      // it found from `seen`, so a lost event that is still in `snapshot.seen` is a new loss.
      const lost = isKnown ? all.sharedWith(snapshot.seen) : all;
      this.#scanned.add(file);
      isAccounted = lost.count === 0 && (await hasLaterHead(snapshot, file));
      await this.#log.lose(file, lost);
      return lost;
    };
    // The scan fails if the file is deleted in the meantime. A failed scan counts as finding no lost events.
    const found = this.#queue.then(find).catch(() => new Position());
    this.#queue = found.then((lost) => {
      if (lost.count > 0 || !(isGuess || isKnown || isAccounted)) this.#log.onDamage(damage, lost);
    });
  }
}
