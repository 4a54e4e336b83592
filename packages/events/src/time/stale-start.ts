/**
 * Tells whether the machine may have started with an old time. Such a time looks right, so only the past can expose it.
 *
 * 1. A start is doubted if its clock shows less than the last time that the node knew for certain.
 * 2. A start is doubted if the machine seems to have booted shortly before that time.
 * 3. After a start with an old time, the next boots are doubted, until `DOUBTED_BOOTS` boots in a row were right.
 *
 * `Clocks` owns this object, which stores its evidence in the file `last-time`.
 */
import { type Folder, SmallFile } from "@meshwork/log";
import { numbersIn, readCache, writeCache } from "./cache-file.js";
import { CLOSE_MS, isPlausible, JUMP_MS, type MeshClock, machineBaseOf } from "./mesh-clock.js";
import { WRONG_MS } from "./stamp-runs.js";

/**
 * A machine without a battery saves its time at least hourly, and boots with the saved time. A much earlier boot means
 * that the data directory has moved to another machine.
 */
const SAVED_WITHIN_MS = 2 * 3_600_000;
/** A machine without a battery seems right whenever its time server answers before the node starts. */
const DOUBTED_BOOTS = 10;
const STORE_MS = 600_000;

export class StaleStart {
  /** The base of the machine's clock when the node started. */
  readonly baseMs: number;
  /** If rule 1 or 2 applies, this is the last time that the node knew. */
  readonly behindMs: number | undefined;
  readonly isDoubted: boolean;
  readonly #time: MeshClock;
  readonly #file: SmallFile;
  readonly #lastMs: number;
  readonly #wasSet: boolean;
  /** How many further boots are doubted if this start turns out to be right. */
  readonly #doubtedBoots: number;
  #wasStale = false;
  #wasProven = false;
  #stored: { readonly atMs: number; readonly baseMs: number } | undefined;

  constructor(dataDir: Folder, time: MeshClock) {
    this.#time = time;
    this.#file = new SmallFile(dataDir, "last-time", "last-time");
    this.#wasSet = isPlausible(time.machineMs());
    this.baseMs = machineBaseOf(time);
    const stored = readCache(this.#file, (content) => content) ?? {};
    const { lastMs = 0, bootMs = 0, doubtedBoots = 0 } = numbersIn(stored);
    this.#lastMs = lastMs;
    // On some systems, each process has a boot id of its own.
    const hasBooted = stored.bootId !== time.bootId && Math.abs(bootMs - this.baseMs) > WRONG_MS;
    const overlapMs = hasBooted ? lastMs - this.baseMs : 0;
    const isBehind = time.machineMs() < lastMs - WRONG_MS || (overlapMs > CLOSE_MS && overlapMs < SAVED_WITHIN_MS);
    this.behindMs = this.#wasSet && isBehind ? lastMs : undefined;
    this.isDoubted = this.#wasSet && (isBehind || (hasBooted && doubtedBoots > 0));
    this.#doubtedBoots = Math.max(0, doubtedBoots - Number(hasBooted));
  }

  /** The mesh's time or, while the clock is unset, the last time that the node knew. */
  get knownMs(): number {
    const wallMs = this.#time.wallMs();
    return isPlausible(wallMs) ? wallMs : Math.max(wallMs, this.#lastMs);
  }

  /** Whether the machine's time plus this correction is still the time of a doubted start. */
  doubts(correctionMs: number): boolean {
    return this.isDoubted && Math.abs(machineBaseOf(this.#time) + correctionMs - this.baseMs) < JUMP_MS;
  }

  /** Whether this machine's clock has gone back, so that another clock with this later time is probably right. */
  yieldsTo(otherMs: number): boolean {
    const { behindMs = Number.POSITIVE_INFINITY } = this;
    return this.#time.isProvisional && otherMs > Math.max(behindMs, this.#time.machineMs() + WRONG_MS);
  }

  /** Call this after each judgement of the time. An idle node writes nothing while its time makes no step. */
  note(isProven: boolean, hasTraffic: boolean): void {
    const time = this.#time;
    if (!time.isFinal) return;
    const [atMs, baseMs, last] = [time.sinceBootMs(), machineBaseOf(time) + time.correctionMs, this.#stored];
    if (!this.#wasProven) this.#wasStale = this.#wasSet && baseMs - this.baseMs > WRONG_MS;
    this.#wasProven ||= isProven;
    if (last && Math.abs(baseMs - last.baseMs) <= CLOSE_MS && !(hasTraffic && atMs - last.atMs >= STORE_MS)) return;
    this.#stored = { atMs, baseMs };
    writeCache(this.#file, {
      lastMs: Math.floor(time.wallMs()),
      bootId: time.bootId,
      bootMs: baseMs,
      doubtedBoots: this.#wasStale ? DOUBTED_BOOTS : this.#doubtedBoots,
    });
    // The file matters after a power failure.
    this.#file.folder.flushText(this.#file.name).catch(() => {});
  }
}
