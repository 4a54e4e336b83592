import { expect, test } from "vitest";
import type { EventsHost } from "../../host.js";
import type { Notice } from "../../notices.js";
import { checkReserve, diskOf, TenantShare } from "./disk-space.js";

const MIB = 1024 ** 2;

/** Returns a host whose free space and time the test can change. */
function machineWith(freeMib: number, sizeMib: number) {
  const machine = { freeMib, nowMs: 0, notices: [] as Notice[] };
  const space = async () => ({ freeBytes: machine.freeMib * MIB, sizeBytes: sizeMib * MIB });
  const host: object = {
    clock: { nowMs: () => machine.nowMs },
    diskAt: () => ({ path: "/data", space }),
    report: (notice: Notice) => machine.notices.push(notice),
  };
  return Object.assign(machine, { host: host as EventsHost });
}

test("a keeper leaves 1 GiB of a disk free, or a tenth of a small disk", async () => {
  const isEnough = (freeMib: number, sizeMib: number) =>
    checkReserve(diskOf(machineWith(freeMib, sizeMib).host, "shop/sales")).then(
      () => true,
      ({ code }) => code,
    );
  expect([await isEnough(1_025, 100_000), await isEnough(1_000, 100_000)]).toEqual([true, "MESH_E_OVERLOADED"]);
  expect([await isEnough(60, 500), await isEnough(40, 500)]).toEqual([true, "MESH_E_OVERLOADED"]);
});

test("a topic without a folder lies on the disk of its nearest parent", async () => {
  const sizes: Record<string, number> = { "": 1, "topics/shop": 2, "topics/shop/sales": 3 };
  const diskAt = (path: string) => ({ path, space: async () => sizes[path] && { sizeBytes: sizes[path] } });
  const sizeOf = async (key: string) => (await diskOf({ diskAt } as unknown as EventsHost, key).space())?.sizeBytes;
  expect(await Promise.all(["shop/sales", "shop/new", "farm/new"].map(sizeOf))).toEqual([3, 2, 1]);
});

test("a linked mesh without a limit stores as much as is free, and then only its own events are refused", async () => {
  const storedMib: Record<string, number> = { "shop/@acme": 60, "shop/@rome": 40 };
  const { host, notices } = machineWith(50, 1_000);
  const share = new TenantShare(host, async (realm) => storedMib[realm]! * MIB);
  await expect(share.check("shop/@acme")).rejects.toMatchObject({ code: "MESH_E_OVERLOADED" });
  await share.check("shop/@rome");
  expect(notices).toMatchObject([{ kind: "tenant-full", realm: "shop/@acme" }]);
});
