/** Tests what remains after the only keeper and its site have both been ahead for a moment. */
import { describe, expect, test } from "vitest";
import { VirtualMesh } from "../testing/virtual-mesh.js";

const [MINUTE, YEAR] = [60_000, 365 * 86_400_000];

describe.each(["a step", "a boot"])("the clocks are put right by %s", (how) => {
  async function shop(mesh: VirtualMesh, aheadMs: number) {
    const [office, till] = [mesh.machine("office", { keep: ["*"] }), mesh.machine("till")];
    office.clockErrorMs = aheadMs;
    till.clockErrorMs = aheadMs;
    for (const { name } of [office, till]) mesh.start(name);
    await mesh.sleep(MINUTE);
    const putRight = async (boots = how === "a boot") => {
      for (const machine of [till, office]) if (boots) await machine.node!.close();
      for (const machine of [office, till]) {
        if (boots) mesh.boot(machine.name);
        machine.clockErrorMs = 0;
        if (boots) mesh.start(machine.name);
      }
      await mesh.sleep(MINUTE);
    };
    const isComplete = async (acceptStopped = false) => {
      const { events, host } = office.node!;
      return (await events.sites.completeness("sales", { until: host.clock.wallMs() - 1_000, acceptStopped }))
        .isComplete;
    };
    return { office, till, putRight, isComplete };
  }

  test.each([5 * MINUTE, 15 * MINUTE, YEAR])("a watermark that was %i ms ahead never covers a later sale", (aheadMs) =>
    VirtualMesh.test(async (mesh) => {
      const { office, till, putRight, isComplete } = await shop(mesh, aheadMs);
      await till.node!.append("sales", 1, { copies: 1 });
      expect(await isComplete()).toBe(true);
      mesh.split("till");
      await putRight();
      await till.node!.append("sales", 2);
      const until = mesh.trueMs();
      for (const minutes of [1, 5, 10, 1]) {
        await mesh.sleep(minutes * MINUTE);
        expect((await office.node!.events.sites.completeness("sales", { until })).isComplete).toBe(false);
        if (minutes === 10) await putRight(true);
      }
      mesh.heal();
      await mesh.sleep(MINUTE);
      expect(await isComplete()).toBe(true);
    }),
  );

  test("a site that had no events then is not taken to have none now", () =>
    VirtualMesh.test(async (mesh) => {
      const { office, till, putRight, isComplete } = await shop(mesh, YEAR);
      await office.node!.append("sales", 1);
      expect(await isComplete()).toBe(true);
      await putRight();
      mesh.setLatency(office.node!, till.node!, 20_000);
      await till.node!.append("sales", 2);
      await mesh.sleep(2_000);
      expect(await isComplete()).toBe(false);
    }));

  test("a site's clean stop is accepted, and the site can be retired", () =>
    VirtualMesh.test(async (mesh) => {
      const { office, till, putRight, isComplete } = await shop(mesh, YEAR);
      await till.node!.append("sales", 1, { copies: 1 });
      await putRight();
      await till.node!.close();
      await mesh.sleep(MINUTE);
      expect([await isComplete(), await isComplete(true)]).toEqual([false, true]);
      await office.node!.events.sites.retire(till.id);
      expect(await isComplete()).toBe(true);
    }));

  test("a group ends its pauses, holds new jobs back, and stores its progress", () =>
    VirtualMesh.test(async (mesh) => {
      const { till, putRight } = await shop(mesh, YEAR);
      const ran: string[] = [];
      let isBroken = true;
      const work = () =>
        till.node!.work("jobs", { group: "mail" }, (job) => {
          if (isBroken && job.text() === "retried") throw new Error("not now");
          ran.push(job.text());
        });
      await work();
      await till.node!.append("jobs", "never", { delayMs: YEAR });
      await till.node!.append("jobs", "early", { delayMs: 1_000 });
      await till.node!.append("jobs", "retried");
      await mesh.sleep(10_000);
      isBroken = false;
      await putRight();
      if (how === "a boot") await work();
      await till.node!.append("jobs", "late", { delayMs: 2 * MINUTE });
      await mesh.sleep(MINUTE);
      expect(ran).toEqual(["early", "retried"]);
      for (const _ of [1, 2]) {
        await putRight(true);
        await work();
        await mesh.sleep(MINUTE);
        expect(ran).toEqual(["early", "retried", "late"]);
      }
    }));
});

test("a keeper that boots with an old time uses its watermarks again when its clock is set", () =>
  VirtualMesh.test(async (mesh) => {
    const [first, till] = [mesh.start("office", { keep: ["*"] }), mesh.start("till")];
    await till.append("sales", 1, { copies: 1 });
    const until = mesh.trueMs();
    await mesh.sleep(MINUTE);
    for (const node of [till, first]) await node.close();
    mesh.boot("office");
    mesh.machine("office").clockErrorMs = -60 * MINUTE;
    const office = mesh.start("office");
    await mesh.sleep(5 * MINUTE);
    mesh.machine("office").clockErrorMs = 0;
    expect((await office.events.sites.completeness("sales", { until })).isComplete).toBe(true);
  }));
