/**
 * A scenario for backups. A keeper appends, compacts a table and deletes old events, while a `Snapshot` copies its disk
 * with random pauses between all steps. The copy then replaces the keeper's disk, and is judged.
 */
import { folderOfTopic, textsOf, VirtualMesh } from "@meshwork/events/testing";
import { openLog } from "@meshwork/log/testing";
import { Random } from "@meshwork/protocol/testing";
import type { Cases } from "../excuses.js";
import { backUpDrive, restoreDrive } from "./drive-backup.js";
import { HAS_OLD_EVENTS } from "./excuses.js";

const KEEP = { prices: { compact: true }, sales: { bytes: 6_000 } };
const STILL_KEYS = 5;

/** Resolves with a description of each failed check. Every third seed allows the snapshot only two open log files. */
export async function runBackup(seed: number, cases: Cases): Promise<string[]> {
  const faults: string[] = [];
  await VirtualMesh.test(async (mesh) => {
    const random = new Random(seed, "backup");
    const office = mesh.start("office", { keep: KEEP, fileBytes: 1_000 });
    const { drive } = mesh.machine("office");
    const prices = await office.table<number>("prices");
    for (let n = 0; n < STILL_KEYS; n++) await prices.set(`item${n}`, n);
    let [count, rounds] = [0, 0];
    const change = async () => {
      await Promise.all([prices.set("busy", count), office.append("sales", count)]);
      count++;
      await mesh.sleep(random.int(40));
    };
    for (let left = random.intBetween(20, 60); left > 0; left--) await change();
    const traffic = (async () => {
      while (rounds++ < 100) await change();
    })();

    const maxOpenFiles = seed % 3 === 0 ? 2 : undefined;
    const countBefore = count;
    let countAfter = count;
    const backup = await backUpDrive(drive, {
      sleep: (ms) => mesh.sleep(ms),
      pause: async () => void (random.chance(0.3) && (await mesh.sleep(random.int(30)))),
      stall: () => mesh.sleep(random.chance(0.2) ? 600 : 1),
      onCaptured: () => (countAfter = count),
      maxOpenFiles,
    });
    faults.push(...backup.faults);
    rounds = Number.POSITIVE_INFINITY;
    await traffic;
    office.crash();

    restoreDrive(drive, backup);
    for (const topic of Object.keys(KEEP)) {
      const log = await openLog(drive.diskAt(folderOfTopic(topic)).copy(), { topic, keeps: "within limits" });
      await log.integrity.check();
      if (log.missing.count > 0) faults.push(`${topic} has lost ${log.missing.count} events`);
      await log.close();
    }
    if (faults.length > 0) return;
    const restored = mesh.start("office");
    const sales = (await textsOf(restored, "sales", { from: "disk" })).map(Number);
    if (sales.some((n, index) => n !== sales[0]! + index)) faults.push(`the sales have a gap: ${sales}`);
    if (!(sales.at(-1)! >= countBefore - 1)) faults.push(`sale ${countBefore - 1} is missing`);
    if (cases.violates(HAS_OLD_EVENTS, { holdsAllFiles: maxOpenFiles === undefined }, sales[0]! >= countAfter))
      faults.push("the sales from before the backup are missing");
    const inLog = new Map<string | undefined, number>();
    for await (const { key, json } of restored.read<number>("prices", { live: false })) inLog.set(key, json());
    if (inLog.size !== STILL_KEYS + 1) faults.push(`the log has ${inLog.size} prices`);
    if (!(inLog.get("busy")! >= countBefore - 1)) faults.push(`price ${countBefore - 1} is missing`);
    const cached = (await restored.table<number>("prices")).get("busy");
    if (cached !== inLog.get("busy")) faults.push(`the table has ${cached}, and its log has ${inLog.get("busy")}`);
  }, seed);
  return faults;
}
