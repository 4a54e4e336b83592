/**
 * This scenario runs a writer, a keeper and a reader on simulated disks. Both logs crash at random operations. Some of
 * the writer's writes fail, and its disk is sometimes restored from an old backup. In the end, the reader must have
 * each confirmed event exactly once, and a read by key must find the events of its key, with valid signatures.
 */
import { decodeEvent, keyOf } from "@meshwork/protocol";
import { Random } from "@meshwork/protocol/testing";
import { eventsOf, isSigned } from "../batches/batch.js";
import { EventPacker } from "../batches/event-packer.js";
import { decodeExcerpt, Excerpts } from "../batches/excerpts.js";
import { slicesOf } from "../batches/wide-batch.js";
import type { Log } from "../log.js";
import { Position } from "../positions/position.js";
import { positionFromText, positionToText } from "../positions/position-text.js";
import { SimulatedDisk } from "./simulated-disk.js";
import { copyLog, openLog, readEvents, testId, testVerify } from "./test-log.js";
import { VirtualClock } from "./virtual-clock.js";

const ROUNDS = 12;
const KEY = "7";
const options = { till: { id: testId(1), maxFileBytes: 1_000 }, office: { id: testId(9), maxFileBytes: 3_000 } };

const textOf = (event: Buffer): string => `${decodeEvent(event).body}`;

export interface CrashReport {
  readonly confirmed: number;
  readonly lost: readonly string[];
  readonly duplicated: readonly string[];
  readonly damage: number;
  /** The number of excerpts of wide batches in the read by key. */
  readonly excerpts: number;
}

export async function runCrashes(seed: number): Promise<CrashReport> {
  const random = new Random(seed);
  const disks = { till: new SimulatedDisk(random.fork()), office: new SimulatedDisk(random.fork()) };
  const zeros = { wantsZeros: () => seed % 2 === 0, zerosAfterWrites: 0, clock: new VirtualClock() };
  const confirmed = new Set<string>();
  const read: string[] = [];
  let position = "";
  let damage = 0;
  let values = 0;
  let excerpts = 0;
  const unreadByKey = new Set<string>();

  /**
   * Opens the writer's log (`till`) and the keeper's log (`office`). Then runs `work` until it ends or one of the
   * simulated disks crashes.
   */
  async function run(work: (till: Log, office: Log) => Promise<void>, crashes: boolean): Promise<void> {
    for (const disk of Object.values(disks)) disk.crashAfter = crashes ? random.int(80) : Number.POSITIVE_INFINITY;
    const open = (name: "till" | "office") =>
      openLog(disks[name], { ...options[name], ...zeros, mayWiden: () => true, onDamage: () => damage++ });
    try {
      const [till, office] = [await open("till"), await open("office")];
      await work(till, office);
      if (random.chance(0.5)) await Promise.all([till.close(), office.close()]);
    } catch (error) {
      if (!crashes || !/crashed/.test((error as Error).message)) throw error;
    }
    disks.till = disks.till.crash();
    disks.office = disks.office.crash();
  }

  const newTexts = (count: number) =>
    Array.from({ length: count }, () => `event ${++values} ${"x".repeat(random.int(300))}`);

  async function append(till: Log): Promise<void> {
    if (random.chance(0.25)) return appendPacked(till);
    const texts = newTexts(random.length(12));
    const results = await Promise.allSettled(texts.map((text) => till.append(Buffer.from(text))));
    for (const [index, { status }] of results.entries()) if (status === "fulfilled") confirmed.add(texts[index]!);
  }

  /** Appends packed events with many keys. The log seals the later ones while it writes the earlier ones. */
  async function appendPacked(till: Log): Promise<void> {
    const appends: Promise<void>[] = [];
    for (let left = 3; left > 0; left--) {
      const count = random.chance(0.3) ? random.intBetween(50, 80) : random.intBetween(8, 24);
      const events = newTexts(count).map((text) => ({ text, labels: { key: `${random.int(40)}` } }));
      for (const { text, labels } of events) if (labels.key === KEY) unreadByKey.add(text);
      const append = new Promise<void>((resolve) => {
        const packer = new EventPacker((packed) =>
          till.add(packed, random.chance(0.5), (error) => {
            if (error === undefined) for (const { text } of events) confirmed.add(text);
            resolve();
          }),
        );
        for (const { text, labels } of events) packer.add(text, labels);
        packer.flush();
      });
      appends.push(append);
      for (let turns = random.int(6); turns > 0; turns--) await undefined;
    }
    await Promise.all(appends);
  }

  async function readAll(office: Log): Promise<void> {
    const after = positionFromText(position);
    const events = await readEvents(office, after, textOf);
    read.push(...events.map(({ text }) => text));
    position = positionToText(after);
  }

  async function readByKey(office: Log): Promise<void> {
    for await (const batches of office.read(new Position(), { key: KEY }))
      for (const batch of batches) {
        const slices = slicesOf(batch.bytes);
        const maker = slices && new Excerpts(batch, slices);
        for (const piece of slices?.map((_, at) => decodeExcerpt(maker!.encode(at, at + 1))) ?? [batch]) {
          const events = eventsOf(piece).filter((event) => keyOf(event) === KEY);
          if (events.length === 0 || !isSigned("sales", piece, testVerify)) continue;
          for (const event of events) unreadByKey.delete(textOf(event));
          if (piece !== batch) excerpts++;
        }
      }
  }

  for (let round = 0; round < ROUNDS; round++) {
    const backup = disks.till.copy();
    await run(async (till, office) => {
      for (let step = random.int(8); step >= 0; step--) {
        if (random.chance(0.1)) disks.till.failsNextWrite = true;
        // The keeper may get events before the writer's own disk has them.
        await Promise.all([append(till), random.chance(0.5) && copyLog(till, office, { unsynced: true })]);
        if (random.chance(0.3)) await readAll(office);
      }
    }, true);
    if (random.chance(0.3)) {
      await run((till, office) => copyLog(till, office), false);
      disks.till = backup;
    }
  }
  await run(async (till, office) => {
    await copyLog(till, office);
    await readAll(office);
    await readByKey(office);
  }, false);
  const count = new Map<string, number>();
  for (const text of read) count.set(text, (count.get(text) ?? 0) + 1);
  return {
    confirmed: confirmed.size,
    lost: [...confirmed].filter((text) => !count.has(text) || unreadByKey.has(text)),
    duplicated: [...count.keys()].filter((text) => count.get(text)! > 1),
    damage,
    excerpts,
  };
}
