import { expect, test } from "vitest";
import type { EventsHost } from "../../host.js";
import type { Notice } from "../../notices.js";
import { DiskReserve, TenantShare } from "./disk-space.js";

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
  const reported: Notice[] = [];
  const isEnough = async (freeMib: number, sizeMib: number) => {
    const { host, notices } = machineWith(freeMib, sizeMib);
    const outcome = await new DiskReserve(host).check().then(
      () => true,
      ({ code }) => code,
    );
    reported.push(...notices);
    return outcome;
  };
  expect([await isEnough(1_025, 100_000), await isEnough(1_000, 100_000)]).toEqual([true, "MESH_E_OVERLOADED"]);
  expect([await isEnough(60, 500), await isEnough(40, 500)]).toEqual([true, "MESH_E_OVERLOADED"]);
  expect(reported.map(({ kind }) => kind)).toEqual(["cannot-keep", "cannot-keep"]);
});

test("space is known to be enough only for a second after a check has passed", async () => {
  const machine = machineWith(60, 500);
  const reserve = new DiskReserve(machine.host);
  expect(reserve.isKnownEnough).toBe(false);
  await reserve.check();
  expect(reserve.isKnownEnough).toBe(true);
  machine.nowMs = 1_000;
  expect(reserve.isKnownEnough).toBe(false);
  machine.freeMib = 40;
  const checking = reserve.check();
  expect(reserve.isKnownEnough).toBe(false);
  await expect(checking).rejects.toMatchObject({ code: "MESH_E_OVERLOADED" });
  expect(reserve.isKnownEnough).toBe(false);
});

test("a linked mesh without a limit stores as much as is free, and then only its own events are refused", async () => {
  const storedMib: Record<string, number> = { "shop/@acme": 60, "shop/@rome": 40 };
  const { host, notices } = machineWith(50, 1_000);
  const share = new TenantShare(host, async (realm) => storedMib[realm]! * MIB);
  await expect(share.check("shop/@acme")).rejects.toMatchObject({ code: "MESH_E_OVERLOADED" });
  await share.check("shop/@rome");
  expect(notices).toMatchObject([{ kind: "tenant-full", realm: "shop/@acme" }]);
});
