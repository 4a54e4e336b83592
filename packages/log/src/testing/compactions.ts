/**
 * In this scenario, writers change the values of a few keys, and a keeper compacts its log. The keeper crashes at
 * random operations. Readers read at any time, also while the keeper rewrites its files. In the end, each reader must
 * have the newest value of each key, and each event without a key exactly once.
 */
import { type ChangeStamp, encodeEvent, isLaterChange } from "@meshwork/protocol";
import { Random } from "@meshwork/protocol/testing";
import type { Log } from "../log.js";
import { Incarnations } from "../positions/incarnations.js";
import { Position } from "../positions/position.js";
import { SimulatedDisk } from "./simulated-disk.js";
import { copyLog, openLog, testId } from "./test-log.js";

const ROUNDS = 10;
const READERS = 3;

interface Change extends ChangeStamp {
  readonly key: string | undefined;
}

export interface CompactionReport {
  /** Describes each failed check. */
  readonly faults: readonly string[];
  readonly appended: number;
  /** The number of events that the keeper holds in the end. */
  readonly held: number;
}

/** Records the events that a program has read. */
class Reader {
  readonly position = new Position();
  readonly names: string[] = [];

  /** Reads at most `most` batches. */
  async read(log: Log, most = Number.POSITIVE_INFINITY): Promise<void> {
    let left = most;
    const reading = this.position.rebasedOn(new Incarnations(log.seen.incarnations));
    for await (const batches of log.read(reading))
      for (const { id, writer, incarnation, origin, first, last } of batches) {
        if (--left < 0) return;
        this.position.incarnations.learn(writer, incarnation, origin);
        for (let n = first; n <= last; n++) {
          if (this.position.missing(writer, incarnation, n, n).length === 0) continue;
          this.position.add(writer, incarnation, n);
          this.names.push(`${id}/${incarnation}/${n}`);
        }
      }
  }
}

/**
 * Runs the compaction scenario for one seed. If `harm` is true, one file on the keeper's disk is lost or damaged. The
 * keeper then copies that file's events again, so they arrive after newer events.
 */
export async function runCompactions(seed: number, harm = false): Promise<CompactionReport> {
  const random = new Random(seed);
  const faults: string[] = [];
  const changes = new Map<string, Change>();
  let timeMs = 1_000;
  const now = () => timeMs;
  const writers = await Promise.all(
    [1, 2].map((n) => openLog(new SimulatedDisk(random.fork()), { id: testId(n), maxFileBytes: 2_000, now })),
  );
  const readers = Array.from({ length: READERS }, () => new Reader());
  let disk = new SimulatedDisk(random.fork());
  const harmedRound = random.int(ROUNDS);
  /**
   * True once the keeper has reported damage. That can happen even if the test damages no file, because a crash can
   * destroy one batch and leave the next intact. The keeper then copies the destroyed events again, so they arrive
   * after newer events.
   */
  let isDamaged = false;
  const onDamage = () => {
    isDamaged = true;
  };
  const open = () =>
    openLog(disk, { id: testId(9), maxFileBytes: 1_500, keeps: "within limits", now: () => 1_000_000, onDamage });

  async function append(): Promise<void> {
    timeMs += random.int(3);
    const index = random.int(writers.length);
    const events = Array.from({ length: random.length(5) }, () => {
      const key = random.chance(0.1) ? undefined : `key ${random.int(8)}`;
      const changedAtMs = random.chance(0.3) ? timeMs + random.int(20) : undefined;
      const body = random.chance(0.1) && key !== undefined ? undefined : Buffer.alloc(random.int(100));
      return { key, changedAtMs, body };
    });
    const names = await Promise.all(events.map((event) => writers[index]!.append(encodeEvent(event))));
    for (const [at, { incarnation, n }] of names.entries()) {
      const { key, changedAtMs = timeMs } = events[at]!;
      const id = `${testId(index + 1)}/${incarnation}/${n}`;
      changes.set(id, { key, changedAtMs, id });
    }
  }

  async function checkHeld(log: Log): Promise<void> {
    const all = new Reader();
    await all.read(log);
    if (log.held.count !== all.names.length) faults.push(`says ${log.held.count} events, has ${all.names.length}`);
    if (!log.held.contains(all.position)) faults.push("has events that it does not name");
  }

  for (let round = 0; round <= ROUNDS; round++) {
    const isLast = round === ROUNDS;
    disk.crashAfter = isLast || random.chance(0.3) ? Number.POSITIVE_INFINITY : random.int(400);
    try {
      const keeper = await open();
      for (let step = 0; step < 12; step++) {
        await append();
        const work: Promise<unknown>[] = [];
        if (random.chance(0.8)) work.push(...writers.map((writer) => copyLog(writer, keeper)));
        if (random.chance(0.4)) work.push(keeper.retention.compact());
        for (const reader of readers) if (random.chance(0.2)) work.push(reader.read(keeper, 1 + random.int(30)));
        const results = await Promise.allSettled(work);
        for (const result of results) if (result.status === "rejected") throw result.reason;
      }
      if (isLast) await keeper.integrity.check();
      for (const writer of writers) await copyLog(writer, keeper);
      await keeper.retention.compact();
      if (isLast) for (const reader of [...readers, new Reader()]) await check(reader, keeper);
      await checkHeld(keeper);
      if (random.chance(0.5)) await keeper.close();
    } catch (error) {
      if (!/crashed/.test((error as Error).message)) throw error;
    }
    disk = disk.crash();
    if (harm && round === harmedRound) await harmDisk();
  }

  async function harmDisk(): Promise<void> {
    const names = (await disk.list()).filter((name) => name.endsWith(".log"));
    if (names.length === 0) return;
    isDamaged = true;
    const name = names[random.int(names.length)]!;
    const way = random.int(3);
    if (way === 0) await disk.remove(name);
    // Add a byte, because the log would not notice a truncated file that happens to end with a whole batch.
    else if (way === 1) await disk.create(name, Buffer.concat([halfOf(disk.bytesOf(name)), Buffer.of(0)]));
    else disk.damage(name, random.int(disk.bytesOf(name).length));
  }

  async function check(reader: Reader, keeper: Log): Promise<void> {
    await reader.read(keeper);
    const read = new Set(reader.names);
    if (read.size < reader.names.length) faults.push("an event came twice");
    const newest = new Map<string, Change>();
    for (const change of changes.values()) {
      const known = change.key === undefined ? undefined : newest.get(change.key);
      if (change.key === undefined && !read.has(change.id)) faults.push("an event without a key is lost");
      if (change.key === undefined || (known !== undefined && !isLaterChange(change, known))) continue;
      newest.set(change.key, change);
    }
    for (const { key, id } of newest.values()) if (!read.has(id)) faults.push(`the newest value of ${key} is lost`);
    if (isDamaged) return;
    const lasts = new Map<string, number>();
    for (const name of reader.names) {
      const [, writer, n] = /^(.*)\/(\d+)$/.exec(name)!;
      if (Number(n) < (lasts.get(writer!) ?? 0)) faults.push(`${name} came late`);
      lasts.set(writer!, Number(n));
    }
  }

  const keeper = await open();
  const held = keeper.held.count;
  await keeper.close();
  return { faults, appended: changes.size, held };
}

const halfOf = (bytes: Buffer): Buffer => bytes.subarray(0, bytes.length / 2);
