/** The faults that the table of damage applies to one file. */
import { execFileSync, spawnSync } from "node:child_process";
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { onTestFinished, vi } from "vitest";

export interface Target {
  readonly path: string;
  /** The file at an earlier time. It is undefined if the file did not exist then, or has not changed since. */
  readonly old: Buffer | undefined;
  /** The directory that stands for the file's disk. */
  readonly disk: string;
}

const BLOCK_BYTES = 4_096;

const changing =
  (change: (bytes: Buffer) => Buffer) =>
  ({ path }: Target) =>
    fs.writeFileSync(path, change(fs.readFileSync(path)));

const flip = (bytes: Buffer, at: number) =>
  bytes.length === 0 ? Buffer.of(1) : bytes.fill(bytes[at]! ^ 1, at, at + 1);

export const FAULTS = {
  "a flipped bit": changing((bytes) => flip(bytes, bytes.length >> 1)),
  "a flipped bit at the end": changing((bytes) => flip(bytes, bytes.length - 1)),
  "a cut": changing((bytes) => bytes.subarray(0, bytes.length >> 1)),
  "a zeroed block": changing((bytes) => {
    const from = (bytes.length >> 1) & -BLOCK_BYTES;
    return bytes.fill(0, from, Math.min(bytes.length, from + BLOCK_BYTES));
  }),
  "a missing file": ({ path }: Target) => fs.rmSync(path),
  "an old version": ({ path, old }: Target) => (old === undefined ? fs.rmSync(path) : fs.writeFileSync(path, old)),
  EIO: ({ path }: Target) => failReads(path),
  "a read-only disk": ({ disk }: Target) => {
    execFileSync("mount", ["--bind", "-o", "ro", disk, disk]);
    onTestFinished(() => void spawnSync("umount", ["--lazy", disk]));
  },
};

export type Fault = keyof typeof FAULTS;

/** Makes each read of the file fail in this process until the test ends. A file that replaces it can be read. */
function failReads(path: string): void {
  // The open descriptor keeps a new file from getting the same inode.
  const descriptor = fs.openSync(path, "r");
  const { ino, dev } = fs.fstatSync(descriptor);
  const check = (file: unknown) => {
    const found =
      typeof file === "number" ? fs.fstatSync(file) : fs.statSync(file as string, { throwIfNoEntry: false });
    if (found?.ino === ino && found.dev === dev)
      throw Object.assign(new Error("EIO: i/o error, read"), { code: "EIO", syscall: "read" });
  };
  const checked =
    (read: (...call: unknown[]) => unknown, fileOf = (call: unknown[]) => call[0]) =>
    (...call: unknown[]) => {
      check(fileOf(call));
      return read(...call);
    };
  const { readFileSync, readSync } = fs;
  const { open, readFile } = fs.promises;
  const spies = [
    vi.spyOn(fs, "readFileSync").mockImplementation(checked(readFileSync)),
    vi.spyOn(fs, "readSync").mockImplementation(checked(readSync)),
    vi.spyOn(fs.promises, "readFile").mockImplementation(async (...call) => checked(readFile)(...call)),
    vi.spyOn(fs.promises, "open").mockImplementation(async (...call) => {
      const handle = await open(...call);
      for (const name of ["read", "readFile"] as const) {
        const read = checked(handle[name].bind(handle), () => handle.fd);
        handle[name] = async (...rest) => read(...rest);
      }
      return handle;
    }),
  ];
  syncBuiltinESMExports();
  onTestFinished(() => {
    for (const spy of spies) spy.mockRestore();
    syncBuiltinESMExports();
    fs.closeSync(descriptor);
  });
}
