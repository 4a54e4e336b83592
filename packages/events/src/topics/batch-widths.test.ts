import { expect, test } from "vitest";
import { VirtualMembers } from "../testing/virtual-members.js";
import { VirtualMesh } from "../testing/virtual-mesh.js";
import { BatchWidths } from "./batch-widths.js";

const DAY_MS = 86_400_000;

test("a keeper is awaited for 30 days of running, despite restarts, a wrong clock and many other keepers", () =>
  VirtualMesh.test(async (mesh) => {
    const members = new VirtualMembers(() => {});
    let [nowMs, wallMs] = [0, 0];
    const { self, diskAt } = mesh.start("shop").host;
    const host = { self, diskAt, members, clock: { nowMs: () => nowMs, wallMs: () => wallMs } };
    const start = () => new BatchWidths(host as never, { names: ["shop/devices"], limitsOf: () => {} } as never);
    let widths = start();
    const meet = (id: string, keeps: string[]) => {
      members.learn({ id, mesh: "shop", record: { keeps, readsExcerpts: true } } as never, 0);
      members.remove(id, "dead", 0);
    };
    for (let hub = 0; hub < 100; hub++) meet(`hub${hub}`, ["devices"]);
    meet("office", ["sales"]);
    widths.tick(true);
    expect(widths.mayWiden("shop/sales")).toBe(true);
    for (let day = 0; day <= 30; day++) {
      widths = start();
      expect(widths.awayKeepersOf("shop/sales")).toEqual(["office"]);
      [nowMs, wallMs] = [nowMs + DAY_MS, wallMs + 365 * DAY_MS];
      widths.tick(true);
      expect(widths.mayWiden("shop/sales")).toBe(false);
    }
    expect(widths.size).toBe(0);
  }));
