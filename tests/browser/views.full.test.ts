/**
 * Takes screenshots of every view in both themes, on three screen sizes and a phone. It also tests the map with 200
 * real nodes.
 */
import type { NodeList } from "@meshwork/console/api-types";
import { expect, test } from "vitest";
import { startCluster } from "../kit/cluster.mjs";
import { Hosts } from "../kit/node-hosts.mjs";
import { eventually } from "../kit/wait.mjs";
import { expectNoOverflow, openLive, screenshot, shared, show, TABS, untilAnswered } from "./browser.js";
import { expectLegible, MESHES, NODES, TYPES, WALL } from "./legible.js";

const SCREENS = [
  { viewport: { width: 1_280, height: 800 } },
  { viewport: { width: 1_440, height: 900 } },
  { viewport: { width: 1_920, height: 1_080 } },
  { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true },
];

for (const colorScheme of ["dark", "light"] as const)
  test.each(SCREENS)(`every view, ${colorScheme}, on %o: no overflow and no errors`, async (screen) => {
    const page = await openLive(shared, undefined, { ...screen, colorScheme });
    const ground = await page.evaluate<string>("getComputedStyle(document.body).backgroundColor");
    const parts = ground.match(/\d+/g)!.slice(0, 3).map(Number);
    expect(parts.every((part) => part > 200)).toBe(colorScheme === "light");
    for (const tab of TABS) {
      await show(page, tab);
      await untilAnswered(page);
      await expectNoOverflow(page, tab);
      await screenshot(page, `${tab}-${screen.viewport.width}-${colorScheme}`);
    }
    expect(page.faults).toEqual([]);
  });

test("200 real nodes in four processes beside a cluster of four meshes", async () => {
  const meshes = MESHES.flatMap((mesh) => ["--mesh", mesh]);
  const cluster = await startCluster(["--no-traffic", "--types", "registry=2", ...meshes]);
  const hosts = new Hosts();
  try {
    const perMesh = NODES / 4 - 2;
    const { nodes: first } = await cluster.api<NodeList>("/api/nodes");
    // Each mesh has one process, which starts its nodes one after another. Starting them concurrently would be no
    // faster, because they share one event loop.
    await Promise.all(
      MESHES.map(async (mesh) => {
        const contact = first.find((node) => node.mesh === mesh && node.type === "registry")!;
        const host = await hosts.spawn();
        const seeds = contact.addresses!.map((address) => `${contact.id}@${address}`);
        for (let at = 0; at < perMesh; at += 1)
          await host.startAndJoin({ mesh, type: TYPES[at % 3], sharedProcess: true, seeds: seeds.slice(0, 1) });
      }),
    );
    const page = await openLive(cluster, undefined, WALL);
    const names: string[] = await eventually("the console lists all", async () => {
      const { nodes } = await cluster.api<NodeList>("/api/nodes");
      const listed = nodes.filter((node) => node.live).map(({ name }) => name!);
      return listed.length === NODES + 1 && listed;
    });
    await expectLegible(page, names, "real-200");
  } finally {
    await hosts.stop();
    await cluster.stop();
  }
});
