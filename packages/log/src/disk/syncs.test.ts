/** What `NodeDisk` syncs, and which failures of a sync it accepts. The platform and the failures are simulated. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { NodeFolder } from "./folder.js";

const syncs = vi.hoisted(() => {
  // On Linux, a write needs no sync of its own.
  Object.defineProperty(process, "platform", { value: "darwin" });
  return { directories: [] as string[], fileError: "", directoryError: "" };
});

vi.mock("node:fs/promises", async (original) => {
  const fs = await original<typeof import("node:fs/promises")>();
  const failWith = async (code: string) => {
    if (code !== "") throw Object.assign(new Error(code), { code });
  };
  const open = async (path: string, flags: string | number, mode?: number) =>
    Object.assign(await fs.open(path, flags, mode), {
      datasync: () => failWith(syncs.fileError),
      sync: () => failWith(syncs.directoryError).then(() => void syncs.directories.push(path)),
    });
  return { ...fs, open };
});

function newRoot(errors: Partial<typeof syncs> = {}): string {
  Object.assign(syncs, { directories: [], fileError: "", directoryError: "" }, errors);
  const root = mkdtempSync(join(tmpdir(), "meshwork-syncs-"));
  onTestFinished(() => rmSync(root, { recursive: true, force: true }));
  return root;
}

const create = async (path: string) => (await new NodeFolder(path).create("a", Buffer.from("a"))).close();

test.each(["EIO", "ENXIO", "ETIMEDOUT", "EROFS", "UNKNOWN"])("a sync that fails with %s is a failure", async (code) => {
  await expect(create(newRoot({ fileError: code }))).rejects.toMatchObject({ code });
  await expect(create(newRoot({ directoryError: code }))).rejects.toMatchObject({ code });
});

test("a system without syncs can store files", async () => {
  await create(newRoot({ fileError: "ENOTSUP", directoryError: "EINVAL" }));
  await create(newRoot({ fileError: "ERR_ACCESS_DENIED", directoryError: "ERR_ACCESS_DENIED" }));
});

test("Windows may refuse to sync a directory, but not a file", async () => {
  await create(newRoot({ directoryError: "EPERM" }));
  await expect(create(newRoot({ fileError: "EPERM" }))).rejects.toMatchObject({ code: "EPERM" });
});

test("the first file in a new directory also syncs the parents of all new directories", async () => {
  const root = newRoot();
  const syncedBy = async (path: string) => {
    await create(join(root, path));
    return syncs.directories.splice(0).map((each) => relative(root, each).replaceAll("\\", "/"));
  };
  new NodeFolder(join(root, "topics/shop/empty")).make();
  new NodeFolder(join(root, "topics/shop/sales")).make();
  expect(await syncedBy("topics/shop/sales")).toEqual(["topics/shop/sales", "topics/shop", "topics", ""]);
  expect(await syncedBy("topics/shop/sales")).toEqual(["topics/shop/sales"]);
  expect(await syncedBy("topics/shop/missing")).toEqual(["topics/shop/missing", "topics/shop"]);
});
