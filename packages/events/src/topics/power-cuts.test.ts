import { SITES_TOPIC } from "@meshwork/protocol";
import { expect, test } from "vitest";
import { VirtualMesh } from "../testing/index.js";
import { textsOf } from "../testing/topic-helpers.js";

const CUTS = 20;

test(
  "events that a keeper has outlive power cuts that take them from the writer's unsynced disk",
  () =>
    VirtualMesh.test(async (mesh) => {
      const office = mesh.start("office", { keep: ["readings"] });
      mesh.machine("truck").drive.syncEveryMs = 60_000;
      for (let n = 0; n < CUTS; n++) {
        const truck = mesh.start("truck");
        await truck.append("readings", n, { copies: 1 });
        truck.crash({ losesPower: true });
        await mesh.sleep(61_000);
      }
      const depot = mesh.start("depot", { keep: ["readings"] });
      await mesh.sleep(120_000);
      office.crash();
      await mesh.sleep(20_000);
      await mesh.start("truck").append("readings", CUTS, { copies: 1 });
      const read: number[] = [];
      for await (const { json } of depot.read<number>("readings", { live: false })) read.push(json());
      expect(read.sort((a, b) => a - b)).toEqual(Array.from({ length: CUTS + 1 }, (_, n) => n));
    }),
  100_000,
);

test("a leaf syncs and sends the events that it reports for a watermark", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep: ["readings", SITES_TOPIC] });
    mesh.machine("truck", { leaf: { sendEveryMs: 60_000 } }).drive.syncEveryMs = 60_000;
    const truck = mesh.start("truck");
    await truck.append("readings", "first", { copies: 1 });
    await mesh.sleep(120_000);
    await truck.append("readings", "second");
    await mesh.sleep(1_000);
    const askedAtMs = mesh.clock.nowMs();
    await office.complete("readings", { until: Math.floor(office.life.clock.wallMs()) });
    expect(mesh.clock.nowMs() - askedAtMs).toBeLessThan(10_000);
    truck.crash({ losesPower: true });
    expect(await textsOf(mesh.start("truck"), "readings", { from: "disk" })).toEqual(["first", "second"]);
  }));

test("a leaf's card has each event that a keeper has, so power cuts add no branches", () =>
  VirtualMesh.test(async (mesh) => {
    mesh.start("office", { keep: ["readings"] });
    mesh.machine("truck", { leaf: {} }).drive.syncEveryMs = 60_000;
    for (let n = 0; n < CUTS; n++) {
      const truck = mesh.start("truck");
      expect(await textsOf(truck, "readings", { from: "disk" })).toHaveLength(n);
      await truck.append("readings", n, { copies: 1 });
      truck.crash({ losesPower: true });
      await mesh.sleep(20_000);
    }
  }));
