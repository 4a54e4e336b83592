import type { StatsFs } from "node:fs";
import { expect, test, vi } from "vitest";
import { DiskSpace, TenantShare } from "./disk-space.js";

test("a keeper leaves 1 GiB of a disk free, or a tenth of a small one", async () => {
  const onShort = vi.fn();
  const isEnough = async (freeMib: number, totalMib: number) => {
    const space = { bsize: 1024 ** 2, bavail: freeMib, blocks: totalMib } as StatsFs;
    const read = (async () => space) as never;
    return new DiskSpace({ directory: "/data", onShort, read }).check().then(
      () => true,
      ({ code }) => code,
    );
  };
  expect([await isEnough(1_025, 100_000), await isEnough(1_000, 100_000)]).toEqual([true, "MESH_E_OVERLOADED"]);
  expect([await isEnough(60, 500), await isEnough(40, 500)]).toEqual([true, "MESH_E_OVERLOADED"]);
  expect(onShort).toHaveBeenCalledTimes(2);
});

test("space is known to be enough only for a second after a look that found it", async () => {
  const now = vi.spyOn(performance, "now").mockReturnValue(0);
  const disk = { bsize: 1024 ** 2, bavail: 60, blocks: 500 };
  const space = new DiskSpace({ directory: "/data", onShort: () => {}, read: (async () => disk) as never });
  expect(space.isKnownEnough).toBe(false);
  await space.check();
  expect(space.isKnownEnough).toBe(true);
  now.mockReturnValue(1_000);
  expect(space.isKnownEnough).toBe(false);
  disk.bavail = 40;
  const checking = space.check();
  expect(space.isKnownEnough).toBe(false);
  await expect(checking).rejects.toMatchObject({ code: "MESH_E_OVERLOADED" });
  expect(space.isKnownEnough).toBe(false);
  now.mockRestore();
});

test("without a limit, a linked mesh stores as much as is free, and then only its own events are refused", async () => {
  const stored: Record<string, number> = { "shop/@acme": 60, "shop/@rome": 40 };
  const read = (async () => ({ bsize: 1024 ** 2, bavail: 50, blocks: 1_000 }) as StatsFs) as never;
  const onFull = vi.fn();
  const bytesOf = async (realm: string) => stored[realm]! * 1024 ** 2;
  const share = new TenantShare({ directory: "/data", bytesOf, onFull, read });
  await expect(share.check("shop/@acme")).rejects.toMatchObject({ code: "MESH_E_OVERLOADED" });
  await share.check("shop/@rome");
  expect(onFull.mock.calls.map(([realm]) => realm)).toEqual(["shop/@acme"]);
});
