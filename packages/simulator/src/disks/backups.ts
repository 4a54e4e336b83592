/**
 * A scenario for backups. A keeper appends, compacts a table and deletes old events, while a `Snapshot` copies its disk
 * with random pauses between all steps. The copy then replaces the keeper's disk, and is judged.
 */
import { folderOfTopic, textsOf, type VirtualDrive, VirtualMesh } from "@meshwork/events/testing";
import { type FileCopy, LogChecks, Snapshot, type Tree } from "@meshwork/log";
import { openLog, SimulatedDisk } from "@meshwork/log/testing";
import { Random } from "@meshwork/protocol/testing";

const KEEP = { prices: { compact: true }, sales: { bytes: 6_000 } };
const STILL_KEYS = 5;

function treeOf(drive: VirtualDrive, pause: () => Promise<void>, countOpen: (by: number) => void): Tree {
  return {
    list: async (folder) => {
      await pause();
      const path = folder.slice(0, -1);
      const files = [...(await drive.diskAt(path).list()), ...drive.textsAt(path).keys()];
      return { files, folders: drive.foldersAt(path) };
    },
    open: async (path) => {
      await pause();
      const [folder, name] = split(path);
      const text = drive.textsAt(folder).get(name);
      const texts = new Map([[name, Buffer.from(text ?? "")]]);
      const file = await (text === undefined ? drive.diskAt(folder) : new SimulatedDisk(new Random(1), texts)).open(
        name,
      );
      countOpen(1);
      return { ...file, close: async () => countOpen(-1) };
    },
  };
}

function split(path: string): [folder: string, name: string] {
  const slash = path.lastIndexOf("/");
  return [path.slice(0, Math.max(0, slash)), path.slice(slash + 1)];
}

/** Resolves with a description of each failed check. Every third seed allows the snapshot only two open log files. */
export async function runBackup(seed: number): Promise<string[]> {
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

    let openFiles = 0;
    const pause = async () => void (random.chance(0.3) && (await mesh.sleep(random.int(30))));
    const maxOpenFiles = seed % 3 === 0 ? 2 : undefined;
    const snapshot = new Snapshot({
      tree: treeOf(drive, pause, (by) => {
        openFiles += by;
      }),
      pause: (ms) => mesh.sleep(ms),
      onUnreadable: (path, why) => faults.push(`${path}: ${why}`),
      maxOpenFiles,
    });
    const countBefore = count;
    await snapshot.capture();
    const countAfter = count;
    const copied = await copyAll(snapshot, () => mesh.sleep(random.chance(0.2) ? 600 : 1), faults);
    await snapshot.close();
    if (openFiles !== 0) faults.push(`${openFiles} files stay open`);
    rounds = Number.POSITIVE_INFINITY;
    await traffic;
    office.crash();

    await replaceFiles(drive, copied);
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
    if (maxOpenFiles === undefined && sales[0]! >= countAfter)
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

/** Reads a snapshot like a slow consumer, and adds the damage that its logs have to `faults`. */
async function copyAll(snapshot: Snapshot, stall: () => Promise<void>, faults: string[]): Promise<Map<string, Buffer>> {
  const copied = new Map<string, Buffer>();
  const checks = new LogChecks();
  const copy = async (file: FileCopy) => {
    const chunks: Uint8Array[] = [];
    for await (const chunk of checks.pass(file)) chunks.push(chunk);
    copied.set(file.path, Buffer.concat(chunks));
  };
  for await (const file of snapshot.files()) {
    await stall();
    if ("path" in file) await copy(file);
    else if (copied.delete(file.withdrawn)) checks.withdraw(file.withdrawn);
  }
  faults.push(...(await checks.report()).damage);
  return copied;
}

async function replaceFiles(drive: VirtualDrive, copied: ReadonlyMap<string, Buffer>, folder = ""): Promise<void> {
  const [disk, texts] = [drive.diskAt(folder), drive.textsAt(folder)];
  const textNames = new Set(texts.keys());
  texts.clear();
  for (const name of await disk.list()) await disk.remove(name);
  for (const [path, bytes] of copied) {
    const [parent, name] = split(path);
    if (parent !== folder) continue;
    if (textNames.has(name)) texts.set(name, bytes.toString());
    else await disk.create(name, bytes);
  }
  for (const child of drive.foldersAt(folder)) await replaceFiles(drive, copied, folder ? `${folder}/${child}` : child);
}
