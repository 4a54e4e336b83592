/** Tests that the check, the backup, the scrub and a restarted log agree on what is damage. */
import { encodeEvent } from "@meshwork/protocol";
import { Random } from "@meshwork/protocol/testing";
import { expect, test } from "vitest";
import { isSigned } from "../batches/batch.js";
import type { Disk } from "../disk/disk.js";
import { inspectLog } from "../files/inspect.js";
import type { Log } from "../log.js";
import { countOf, Machine } from "../testing/log-machine.js";
import { SimulatedDisk } from "../testing/simulated-disk.js";
import { copyLog, openLog, testId, testVerify } from "../testing/test-log.js";
import { checkLog } from "./check-log.js";
import { LogChecks } from "./log-checks.js";

const FOLDER = "topics/shop/sales/";
const HEALTHY = { damage: [], missing: 0, damagedRecords: [] };
const CHANGES = Object.entries({
  compaction: (log: Log) => log.retention.compact(),
  retention: (log: Log) => log.retention.trim(0),
});

const check = ({ disk, bound }: Machine, more: Partial<Parameters<typeof checkLog>[0]> = {}) =>
  checkLog({ prefix: FOLDER, disk, bound, pause: undefined, ...more });

async function damageInBackup({ disk, outside }: Machine): Promise<readonly string[]> {
  const checks = new LogChecks();
  // In this order, each log file follows its checksums.
  const files = (await disk.list())
    .sort()
    .reverse()
    .map((name) => [FOLDER + name, disk.bytesOf(name)] as const);
  for (const [path, bytes] of [["ends/shop/sales.end", outside.bytesOf("bound")] as const, ...files])
    for await (const _ of checks.pass({ path, size: bytes.length, content: [bytes] }));
  return (await checks.report()).damage;
}

/** Resolves with the names of the repaired files. */
async function scrub(log: Log, names = log.fileNames, pause = async (): Promise<void> => {}): Promise<string[]> {
  const repaired = await log.integrity.restoreRecords();
  for (const name of names) repaired.push(...(await log.integrity.scrubFile(name, pause)));
  return repaired;
}

/** Returns a stopped keeper with three files, each with an own and a foreign event. An earlier file is deleted. */
async function keeperAndPeer(hasEarlierLoss = false): Promise<{ copy: () => Machine; peer: Log }> {
  const machine = new Machine({ keeps: "within limits" });
  const [log, peer] = [await machine.open(), await openLog(new SimulatedDisk(new Random(2)), { id: testId(2) })];
  for (const key of "xaxx") {
    await log.retention.beginFile();
    for (const writer of [log, peer]) await writer.append(encodeEvent({ key, body: Buffer.from("sale") }));
    await copyLog(peer, log);
  }
  await copyLog(log, peer);
  await log.retention.trim(log.bytes - 1);
  if (hasEarlierLoss) {
    // The loss adds the lists of absent events, and a last file without batches.
    await log.append(Buffer.from("forgone"));
    machine.disk.damage(log.fileNames.at(-1)!, machine.disk.bytesOf(log.fileNames.at(-1)!).length - 1);
    await scrub(log);
    expect(await log.integrity.acceptLoss()).toHaveLength(1);
  }
  await log.close();
  const copy = () =>
    Object.assign(new Machine(machine.options), { disk: machine.disk.copy(), outside: machine.outside.copy() });
  return { copy, peer };
}

test.for([
  ["a repair", "running", false],
  ["a repair", "stopped", true],
  ["an accepted loss", "running", true],
  ["an accepted loss", "stopped", false],
] as const)(
  "all is quiet after %s, wherever the files of a %s log were damaged",
  async ([remedy, state, hasEarlierLoss]) => {
    const { copy, peer } = await keeperAndPeer(hasEarlierLoss);
    const { disk } = copy();
    for (const name of await disk.list()) {
      const stride = name.endsWith(".sums") ? 4 : name.endsWith(".index") ? 200 : 37;
      // The negative offset stands for the removal of the file.
      for (let at = -stride; at < disk.bytesOf(name).length; at += stride) {
        const [machine, place] = [copy(), `${name} at ${at}`];
        const running = state === "running" ? await machine.open() : undefined;
        await (at < 0 ? machine.disk.remove(name) : machine.disk.damage(name, at));
        const { damage, incomplete } = await check(machine);
        const log = running ?? (await machine.open());
        await log.integrity.checkMissing();
        await scrub(log, [...damage.map(({ file }) => file), ...incomplete]);
        await log.integrity.countLosses();
        const missing = log.missing.count;
        if (missing > 0) expect(machine.reports, place).not.toEqual([]);
        await (remedy === "a repair" ? copyLog(peer, log) : log.integrity.acceptLoss());
        const events = remedy === "a repair" ? 6 : 6 - missing;
        expect.soft(await check(machine), place).toMatchObject({ ...HEALTHY, events });
        // Only the scrub notices a checksum that names another batch.
        await scrub(log);
        await log.close();

        machine.reports.length = 0;
        const restarted = await machine.open();
        expect.soft([await countOf(restarted), await scrub(restarted)], place).toEqual([events, []]);
        expect.soft([machine.reports, await damageInBackup(machine)], place).toEqual([[], []]);
        await inspectLog(machine.disk, undefined, {
          onBatch: (batch) => expect(isSigned("sales", batch, testVerify), place).toBe(true),
          onFile: async () => {},
        });
        await restarted.retention.beginFile();
        await CHANGES[Math.abs(at) % 2]![1](restarted);
        expect.soft([await check(machine), machine.reports], `${place}, after a deletion`).toMatchObject([HEALTHY, []]);
        await restarted.close();
      }
    }
  },
);

test("events that are destroyed with their file's header stay missing when the previous file is deleted", async () => {
  const machine = (await keeperAndPeer()).copy();
  const log = await machine.open();
  const name = log.fileNames[1]!;
  for (const at of [0, 200]) machine.disk.damage(name, at);
  await log.retention.trim(log.bytes - 1);
  expect([machine.reports, log.missing.count, (await check(machine)).missing]).toEqual([[name], 1, 1]);
});

test.for(CHANGES)("the check and the scrub find nothing if a %s runs between any two steps", async ([, change]) => {
  const { copy } = await keeperAndPeer();
  for (const maxOpenFiles of [undefined, 1])
    for (let at = 0, steps = 1; at < steps; at++) {
      const machine = copy();
      const log = await machine.open();
      const { bytes } = log;
      steps = 0;
      const step = async (): Promise<void> => void (steps++ === at && (await change(log)));
      const disk = {
        list: () => step().then(() => machine.disk.list()),
        open: (name: string) => step().then(() => machine.disk.open(name)),
      };
      expect(await check(machine, { disk, maxOpenFiles }), `step ${at}`).toMatchObject({ ...HEALTHY, repaired: [] });
      expect([await scrub(log, log.fileNames, step), machine.reports], `step ${at}`).toEqual([[], []]);
      if (at < steps) expect(log.bytes).toBeLessThan(bytes);
      steps = Math.max(steps, at < steps ? at + 2 : 0);
      await log.close();
    }
});

test.for(CHANGES)("the check and the scrub find nothing between any two steps of a %s", async ([, change]) => {
  const { copy } = await keeperAndPeer();
  const pause = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));
  for (let at = 0, steps = 1; at < steps; at++) {
    const machine = copy();
    let found: Promise<unknown> | undefined;
    steps = Number.NEGATIVE_INFINITY;
    const step = async (): Promise<void> => {
      if (steps++ !== at) return;
      found = Promise.all([check(machine, { pause }), scrub(log)]);
      await pause();
    };
    const disk: Disk = {
      list: () => machine.disk.list(),
      open: (name) => machine.disk.open(name),
      remove: (name) => step().then(() => machine.disk.remove(name)),
      // A real file is empty for a moment before it gets its content.
      create: async (name, content) => {
        const file = await machine.disk.create(name, new Uint8Array(0));
        await step();
        await file.write(content, 0);
        return file;
      },
    };
    const log = await machine.open({ disk });
    steps = 0;
    await change(log);
    expect([await found, machine.reports], `step ${at}`).toMatchObject([[HEALTHY, []], []]);
    await log.close();
  }
});
