/**
 * Lets one follower record the order in which events reach a log, as the ledger of the Kafka port does. The follower
 * does not store each arrival, because it can read the last arrivals from the log again after a crash.
 *
 * 1. The file `followed` exists from `mark` until `unmark`. If the log finds it, the follower has not stopped cleanly.
 * 2. The first process that finds the file writes into it which events the log had reached. The follower can then tell
 *    these events from those that arrived after the crash, even if that process has no follower.
 * 3. A log that finds the file removes no events until its follower is back, or `PATIENCE_MS` have passed.
 *
 * Each `LogFiles` owns one instance. It holds a timer only while a removal waits.
 */
import type { Batch } from "../batches/batch.js";
import { ignoreMissing, withFile } from "../disk/disk.js";
import type { Position } from "../positions/position.js";
import { encodeFileHead, readFileHead } from "./log-file.js";
import type { LogFilesOptions } from "./options.js";

export const FOLLOWED = "followed";
/** A node opens its logs before it starts its parts, which takes far less than this time. */
const PATIENCE_MS = 10_000;
/** This byte after the position in the file stands for `isTorn`. */
const TORN = Uint8Array.of(1);

export interface LogFollower {
  /** Called after each write, in the order of the files, before an append resolves. The bytes may change afterwards. */
  onStored(batches: readonly Batch[]): void;
  /** Called after a failed write, whose batches may remain in the file although the log does not count them. */
  onWriteFailed(): void;
  /** Called when the log may serve other events than before, without a write or a removal. */
  onChanged(): void;
  /**
   * Must call `remove`, which deletes or compacts files other than the newest one. With `forgone`, `remove` instead
   * counts these events as deleted, although the log does not have them.
   */
  around<T>(remove: () => Promise<T>, forgone?: Position): Promise<T>;
  /** Renews the follower's files for the scrub. Rejects if one of them is damaged beyond repair. */
  check(): Promise<void>;
  /** Called when the log has closed its files. */
  close(): Promise<void>;
}

export class Following {
  follower: LogFollower | undefined;
  /** The events that the log had, or had lost, when its follower stopped without `unmark`. */
  reached: Position | undefined;
  /** Whether a torn write follows the events in `reached`. Its damage then hides no event that the follower has seen. */
  isTorn = false;
  readonly #options: LogFilesOptions;
  #waitsUntilMs = 0;
  #endWait: (() => void) | undefined;

  constructor(options: LogFilesOptions) {
    this.#options = options;
  }

  /** Call this if the log finds the file `followed`, before it stores anything. `known` holds its events. Only the first call counts. */
  async resume(known: Position, isTorn = false): Promise<void> {
    if (this.reached !== undefined) return;
    const { disk, clock } = this.#options;
    const stored = await withFile(disk, FOLLOWED, async (file) => {
      const head = await readFileHead(file, disk.known);
      return head && { reached: head.before, isTorn: (await file.size()) > head.length };
    }).catch(() => undefined);
    this.reached = stored?.reached ?? known;
    this.isTorn = stored?.isTorn ?? isTorn;
    this.#waitsUntilMs = clock.nowMs() + PATIENCE_MS;
    // The log must open on a full disk too. It stores no events there, so the next process finds the same ones.
    if (stored === undefined)
      await this.#store(Buffer.concat([encodeFileHead(known), ...(isTorn ? [TORN] : [])])).catch(() => {});
  }

  attach(follower: LogFollower): void {
    this.follower = follower;
    this.stopWaiting();
  }

  detach(follower: LogFollower): void {
    if (this.follower === follower) this.follower = undefined;
  }

  /** Records that the follower relies on the log for the arrivals from now on. */
  async mark(): Promise<void> {
    await this.#store(new Uint8Array(0));
    this.reached = undefined;
    this.isTorn = false;
  }

  /** Records that the follower has stored all that it needs. */
  async unmark(): Promise<void> {
    await this.#options.disk.remove(FOLLOWED).catch(ignoreMissing);
  }

  async #store(content: Uint8Array): Promise<void> {
    await (await this.#options.disk.create(FOLLOWED, content)).close();
  }

  /** Runs a removal when the follower is ready for it. The caller runs one removal at a time. */
  guard<T>(remove: () => Promise<T>, forgone?: Position): Promise<T> {
    if (this.follower !== undefined) return this.follower.around(remove, forgone);
    const { clock } = this.#options;
    if (this.#waitsUntilMs === 0 || this.#waitsUntilMs <= clock.nowMs()) return remove();
    return new Promise<void>((resolve) => {
      const cancel = clock.after(this.#waitsUntilMs - clock.nowMs(), () => this.stopWaiting());
      this.#endWait = () => {
        cancel();
        resolve();
      };
    }).then(() => this.guard(remove, forgone));
  }

  /** Lets removals go on without a follower. Call this before waiting for them to end. */
  stopWaiting(): void {
    this.#waitsUntilMs = 0;
    this.#endWait?.();
    this.#endWait = undefined;
  }
}
