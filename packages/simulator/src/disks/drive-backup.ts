/** Backs up a virtual drive with the real `Snapshot` while its node runs, and puts the backup back. */
import type { VirtualDrive } from "@meshwork/events/testing";
import { type FileCopy, LogChecks, Snapshot, type Tree } from "@meshwork/log";
import { SimulatedDisk } from "@meshwork/log/testing";
import { Random } from "@meshwork/protocol/testing";

export interface Backup {
  readonly files: ReadonlyMap<string, Buffer>;
  /** The paths of the files that the drive holds as strings. */
  readonly texts: ReadonlySet<string>;
  /** Describes what was unreadable, damaged or left open. */
  readonly faults: readonly string[];
}

export interface BackupOptions {
  sleep(ms: number): Promise<void>;
  /** Is awaited before each folder is listed and each file is opened. */
  pause(): Promise<void>;
  /** Is awaited before each file is copied. */
  stall?(): Promise<void>;
  onCaptured?(): void;
  readonly maxOpenFiles?: number | undefined;
}

function split(path: string): [folder: string, name: string] {
  const slash = path.lastIndexOf("/");
  return [path.slice(0, Math.max(0, slash)), path.slice(slash + 1)];
}

export async function backUpDrive(drive: VirtualDrive, options: BackupOptions): Promise<Backup> {
  const { pause, sleep, stall, maxOpenFiles } = options;
  const [files, texts, faults] = [new Map<string, Buffer>(), new Set<string>(), [] as string[]];
  let openFiles = 0;
  const tree: Tree = {
    list: async (folder) => {
      await pause();
      const path = folder.slice(0, -1);
      return {
        files: [...(await drive.diskAt(path).list()), ...drive.textsAt(path).keys()],
        folders: drive.foldersAt(path),
      };
    },
    open: async (path) => {
      await pause();
      const [folder, name] = split(path);
      const text = drive.textsAt(folder).get(name);
      if (text !== undefined) texts.add(path);
      const disk =
        text === undefined
          ? drive.diskAt(folder)
          : new SimulatedDisk(new Random(1), new Map([[name, Buffer.from(text)]]));
      const file = await disk.open(name);
      openFiles++;
      return { ...file, close: async () => void openFiles-- };
    },
  };
  const onUnreadable = (path: string, why: unknown) => faults.push(`${path}: ${why}`);
  const snapshot = new Snapshot({ tree, pause: sleep, onUnreadable, maxOpenFiles });
  await snapshot.capture();
  options.onCaptured?.();
  const checks = new LogChecks();
  const copy = async (file: FileCopy) => {
    const chunks: Uint8Array[] = [];
    for await (const chunk of checks.pass(file)) chunks.push(chunk);
    files.set(file.path, Buffer.concat(chunks));
  };
  for await (const file of snapshot.files()) {
    await stall?.();
    if ("path" in file) await copy(file);
    else if (files.delete(file.withdrawn)) checks.withdraw(file.withdrawn);
  }
  faults.push(...(await checks.report()).damage);
  await snapshot.close();
  if (openFiles !== 0) faults.push(`${openFiles} files stay open`);
  return { files, texts, faults };
}

/** Replaces all files of a drive whose node is off. */
export function restoreDrive(drive: VirtualDrive, backup: Backup, folder = ""): void {
  const files = [...backup.files].filter(([path]) => split(path)[0] === folder);
  drive.replaceFolder(
    folder,
    files.map(([path, bytes]) => [split(path)[1], backup.texts.has(path) ? bytes.toString() : bytes]),
  );
  for (const child of drive.foldersAt(folder)) restoreDrive(drive, backup, folder ? `${folder}/${child}` : child);
}
