/** Deliberate bugs for the simulation of disks. Each is named after the rule that it breaks. */
import { type Restore, replace, VirtualDrive } from "@meshwork/events/testing";
import { Log, SmallFile, Snapshot } from "@meshwork/log";

export const DISK_FAULTS = {
  "hold-files-open": () =>
    replace(Snapshot, "capture", (capture, snapshot) => () => capture().finally(() => snapshot.release())),
  "withdraw-replaced-files": () =>
    replace(
      Snapshot,
      "files",
      (files) =>
        async function* () {
          for await (const file of files()) if (!("withdrawn" in file)) yield file;
        },
    ),
  "describe-before-copying": () =>
    replace(
      Snapshot,
      "files",
      (files, snapshot) =>
        async function* () {
          yield* files();
          await snapshot.capture();
          for await (const file of files()) if ("path" in file && file.path.endsWith(".table")) yield file;
        },
    ),
  "open-without-writing": () =>
    replace({ prototype: Log }, "open", (open) => async (options) => {
      await (await options.disk.create("opened", new Uint8Array(0))).close();
      await options.disk.remove("opened");
      return open(options);
    }),
  "sync-small-files": () =>
    replace(VirtualDrive, "folderAt", (folderAt) => (path, life) => {
      const folder = folderAt(path, life);
      return { ...folder, replaceTextSync: (name, text) => folder.replaceTextSync(name, text) };
    }),
  "checksum-small-files": () =>
    replace(SmallFile, "write", (_, { folder, name }) => (content) => {
      folder.replaceTextSync(name, JSON.stringify(content), { isDurable: true });
    }),
} satisfies Record<string, () => Restore>;

export type DiskFault = keyof typeof DISK_FAULTS;
