import { behave } from "@meshwork/cli";
import { FakeMesh } from "@meshwork/cli/testing";
import type { Link } from "@meshwork/supervisor";
import { expect, test } from "vitest";
import { createDemoSwitch, type SwitchOperations } from "./demo-switch.js";

/** A fake launcher that remembers whether the demo traffic is switched on. */
function memory(running = false) {
  const launcher = {
    stored: running,
    call: async (operation: string, params?: { readonly running: boolean }) => {
      if (operation === "demo-store") launcher.stored = params?.running === true;
      return { running: launcher.stored };
    },
  };
  return launcher as typeof launcher & Link<SwitchOperations>;
}

test("the switch reaches every node with the demo, and nodes without it do not block it", async () => {
  const mesh = new FakeMesh();
  mesh.add("mesh1", "stranger");
  const nodes = [mesh.add("mesh1", "gateway"), mesh.add("mesh2", "compute")];
  const demos = nodes.map((node) => behave(node, { traffic: false, intervalMs: 60_000 }));
  const own = mesh.add("mesh1", "console");
  const kept = memory();
  const demoSwitch = await createDemoSwitch(own, kept);
  await demoSwitch.start();
  expect([demoSwitch.running(), kept.stored, ...demos.map(({ running }) => running)]).toEqual([true, true, true, true]);
  await demoSwitch.stop();
  expect([demoSwitch.running(), kept.stored, ...demos.map(({ running }) => running)]).toEqual([
    false,
    false,
    false,
    false,
  ]);
});

test("a node that joins while the switch is on starts its traffic, even if it registers its handlers late", async () => {
  const mesh = new FakeMesh();
  const demoSwitch = await createDemoSwitch(mesh.add("mesh1", "console"), memory());
  await demoSwitch.start();
  const late = behave(mesh.add("mesh1", "compute"), { traffic: false, intervalMs: 60_000 });
  await expect.poll(() => late.running).toBe(true);
  late.remove();
});

test("a node that joins while the switch is off gets no request", async () => {
  const mesh = new FakeMesh();
  await createDemoSwitch(mesh.add("mesh1", "console"), memory());
  mesh.add("mesh1", "compute");
  expect(mesh.calls).toEqual([]);
});

test("a restarted console restores the state of the switch", async () => {
  const mesh = new FakeMesh();
  const node = mesh.add("mesh1", "gateway");
  const demo = behave(node, { traffic: false, intervalMs: 60_000 });
  const back = await createDemoSwitch(mesh.add("mesh1", "console"), memory(true));
  expect(back.running()).toBe(true);
  await expect.poll(() => demo.running).toBe(true);
  demo.remove();
});
