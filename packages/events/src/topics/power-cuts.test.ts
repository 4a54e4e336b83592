import { expect, test } from "vitest";
import { VirtualMesh } from "../testing/index.js";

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
