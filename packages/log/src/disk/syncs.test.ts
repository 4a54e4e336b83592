/**
 * Tests what `NodeDisk` syncs, and which sync failures it tolerates. The platform and the failures are simulated. The
 * simulation runs in a child process, because it would affect the other test files that share this process.
 */
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";

interface Step {
  /** The step creates a file in this directory. If `isMade` is set, the step creates only the directory. */
  readonly path: string;
  readonly isMade?: boolean;
  readonly fileError?: string;
  readonly directoryError?: string;
}

const PROGRAM = `
  import fs from "node:fs/promises";
  import { syncBuiltinESMExports } from "node:module";
  import { join, relative } from "node:path";
  const [folderUrl, root, steps] = process.argv.slice(1);
  const { open } = fs;
  let step, synced;
  const failWith = async (code) => {
    if (code) throw Object.assign(new Error(code), { code });
  };
  fs.open = async (path, ...more) =>
    Object.assign(await open(path, ...more), {
      datasync: () => failWith(step.fileError),
      sync: () => failWith(step.directoryError).then(() => synced.push(relative(root, path).replaceAll("\\\\", "/"))),
    });
  syncBuiltinESMExports();
  // Pretend to be macOS, because on Linux a write needs no separate sync call.
  Object.defineProperty(process, "platform", { value: "darwin" });
  const { NodeFolder } = await import(folderUrl);
  const results = [];
  for (step of JSON.parse(steps)) {
    synced = [];
    const folder = new NodeFolder(join(root, step.path));
    if (step.isMade) folder.make();
    else results.push(await folder.create("a", Buffer.from("a")).then((file) => file.close()).then(() => synced, ({ code }) => code));
  }
  console.log(JSON.stringify(results));
`;

/**
 * Runs the steps in a child process. For each step that creates a file, returns the directories that were synced, or
 * the error code if the step failed.
 */
function run(...steps: Step[]): (string[] | string)[] {
  const root = mkdtempSync(join(tmpdir(), "meshwork-syncs-"));
  onTestFinished(() => rmSync(root, { recursive: true, force: true }));
  const folderUrl = new URL("../../dist/disk/folder.js", import.meta.url).href;
  const args = ["--input-type=module", "-e", PROGRAM, folderUrl, root, JSON.stringify(steps)];
  return JSON.parse(execFileSync(process.execPath, args, { encoding: "utf8" }));
}

test("a sync of a file or directory that fails is a failure", () => {
  const codes = ["EIO", "ENXIO", "ETIMEDOUT", "EROFS", "UNKNOWN"];
  expect(run(...codes.map((fileError) => ({ path: "", fileError })))).toEqual(codes);
  expect(run(...codes.map((directoryError) => ({ path: "", directoryError })))).toEqual(codes);
});

test("a system without syncs can store files", () => {
  const unsupported = { path: "", fileError: "ENOTSUP", directoryError: "EINVAL" };
  const forbidden = { path: "", fileError: "ERR_ACCESS_DENIED", directoryError: "ERR_ACCESS_DENIED" };
  expect(run(unsupported, forbidden)).toEqual([[], []]);
});

test("Windows may refuse to sync a directory, but not a file", () => {
  expect(run({ path: "", directoryError: "EPERM" }, { path: "", fileError: "EPERM" })).toEqual([[], "EPERM"]);
});

test("the first file in a new directory also syncs the parents of all new directories", () => {
  const made = ["topics/shop/empty", "topics/shop/sales"].map((path) => ({ path, isMade: true }));
  const files = ["topics/shop/sales", "topics/shop/sales", "topics/shop/missing"].map((path) => ({ path }));
  expect(run(...made, ...files)).toEqual([
    ["topics/shop/sales", "topics/shop", "topics", ""],
    ["topics/shop/sales"],
    ["topics/shop/missing", "topics/shop"],
  ]);
});
