/** Tests a group that runs on the writer itself, before and after the writer corrects the times of its jobs. */
import { describe, expect, test } from "vitest";
import { VirtualMesh } from "../testing/virtual-mesh.js";

const [MINUTE, HOUR] = [60_000, 3_600_000];

/** Starts a hub that keeps the jobs, and that has booted offline. */
async function offlineHub(mesh: VirtualMesh, errorMs: number, officeKeeps: string) {
  mesh.start("office", { keep: [officeKeeps] });
  mesh.start("hub", { keep: ["jobs"] });
  await mesh.sleep(MINUTE);
  mesh.split("hub");
  mesh.boot("hub");
  mesh.machine("hub").clockErrorMs = errorMs;
  const hub = mesh.start("hub");
  await mesh.sleep(MINUTE);
  return hub;
}

describe.each(["*", "mesh.sites"])("the office keeps %s", (officeKeeps) => {
  test.each([-12 * HOUR, 0, 12 * HOUR])("each job runs once and on time after a clock was %i ms ahead", (errorMs) =>
    VirtualMesh.test(async (mesh) => {
      const hub = await offlineHub(mesh, errorMs, officeKeeps);
      const [startMs, ran] = [mesh.trueMs(), [] as string[]];
      await hub.work("jobs", { group: "oven" }, (job) => {
        ran.push(`${job.text()} at ${Math.round((mesh.trueMs() - startMs) / MINUTE)}`);
      });
      for (const minutes of [7, 1, 6])
        await hub.append("jobs", minutes, { delayMs: minutes * MINUTE, expiresMs: HOUR });
      await mesh.sleep(2 * MINUTE);
      mesh.heal();
      await mesh.sleep(6 * MINUTE);
      expect(ran).toEqual(["1 at 1", "6 at 6", "7 at 7"]);
    }),
  );
});

test.each(["keeper", "time server"])("waiting jobs do not expire if the %s answers first", (first) =>
  VirtualMesh.test(async (mesh) => {
    const hub = await offlineHub(mesh, -12 * HOUR, "mesh.sites");
    const ran: string[] = [];
    await hub.work("jobs", { group: "oven" }, async (job) => {
      await mesh.sleep(20_000);
      ran.push(job.text());
    });
    for (const name of "abcdef") await hub.append("jobs", name, { key: "oven", expiresMs: HOUR });
    await hub.append("jobs", "g", { delayMs: 3 * MINUTE, expiresMs: HOUR });
    if (first === "time server") mesh.machine("hub").clockErrorMs = 0;
    await mesh.sleep(25_000);
    mesh.heal();
    await mesh.sleep(4 * MINUTE);
    expect(ran.join("")).toBe("abcdefg");
  }),
);

test("jobs keep their times and are counted if too many finished jobs lie between waiting jobs", () =>
  VirtualMesh.test(async (mesh) => {
    const hub = await offlineHub(mesh, 5 * MINUTE, "*");
    let ran = 0;
    await hub.work("jobs", { group: "oven" }, () => void ran++);
    for (let n = 0; n < 1_200; n++) await hub.append("jobs", n, { delayMs: (n % 2 ? 4 : 1) * MINUTE });
    await mesh.sleep(2 * MINUTE);
    mesh.heal();
    await mesh.sleep(9 * MINUTE);
    const { undated } = await hub.events.sites.completeness("jobs", { until: mesh.trueMs() - 1_000 });
    expect([ran, undated?.[0]?.events]).toEqual([1_200, 1_200]);
  }));
