import fs from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileStore, type Shelf } from "meshwork/client";
import { beforeEach, expect, test, vi } from "vitest";

let path: string;
beforeEach(() => {
  const folder = fs.mkdtempSync(join(tmpdir(), "file-store-"));
  path = join(folder, "outbox");
  // These tests never lose the system's cache, and hundreds of syncs would take seconds.
  for (const name of ["fsyncSync", "fdatasyncSync"] as const) vi.spyOn(fs, name).mockReturnValue();
  return () => {
    vi.restoreAllMocks();
    fs.rmSync(folder, { recursive: true });
  };
});

const sale = (id: string) => ({ topic: "sales", id, text: '"thé"', made: { wallMs: 0, steadyMs: 0, run: 0 } });
const idsOn = async (shelf: Shelf) => (await fileStore(path).list(shelf, 0, 100)).map(({ id }) => id);
const compact = () => fileStore(path).save("table", "x".repeat(300_000));

test("a write that is torn at any byte harms neither earlier nor later sales", async () => {
  await fileStore(path).add(sale("a"));
  expect(fs.fdatasyncSync).toHaveBeenCalledOnce();
  const { size } = fs.statSync(path);
  await fileStore(path).add(sale("b"));
  const whole = fs.readFileSync(path);
  for (let length = size; length < whole.length; length++) {
    fs.writeFileSync(path, whole.subarray(0, length));
    await fileStore(path).add(sale("c"));
    expect([await idsOn("waiting"), await idsOn("refused")]).toEqual([["a", "c"], []]);
  }
});

test("no damaged byte loses a sale silently", async () => {
  await fileStore(path).add(sale("a"));
  const { size } = fs.statSync(path);
  await fileStore(path).add(sale("b"));
  const whole = fs.readFileSync(path);
  for (let at = 0; at < size; at++) {
    fs.writeFileSync(path, whole.with(at, whole[at]! ^ 1));
    expect(await idsOn("waiting")).toContain("b");
    expect([...(await idsOn("waiting")), ...(await idsOn("refused"))].length).toBeGreaterThan(1);
  }
});

test.each(["renameSync", "writeSync"] as const)("a sale and a compaction may overlap at %s", async (step) => {
  const add = () => fileStore(path).add(sale("a"));
  const [first, second] = step === "renameSync" ? [compact, add] : [add, compact];
  const real = fs[step] as (...args: unknown[]) => never;
  vi.spyOn(fs, step).mockImplementationOnce((...args: unknown[]) => {
    void second();
    return real(...args);
  });
  await first();
  expect(await idsOn("waiting")).toEqual(["a"]);
  expect(await fileStore(path).load("table")).toHaveLength(300_000);
});

test("the file does not grow with the sales that have left, and another process follows it", async () => {
  const [store, other] = [fileStore(path), fileStore(path)];
  await store.add(sale("stays"));
  const before = await other.list("waiting", 0, 10);
  for (let count = 0; count < 200; count++) {
    await store.add({ ...sale(`${count}`), text: "1".repeat(10_000) });
    await other.move(await other.list("waiting", before[0]!.seq, 10), "waiting");
  }
  expect(fs.statSync(path).size).toBeLessThan(400_000);
  expect(await other.list("waiting", 0, 10)).toEqual(before);
});
