/**
 * Tests, without nodes, the limits of `ChaosController` and the requests that it refuses. tests/integration runs faults
 * on real nodes.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import type { ChaosEnvironment, Processes, RunningProcess } from "../cluster/owner.js";
import { harmless, harmlessProcesses, never } from "../cluster/testing/harmless.js";
import { ABILITIES, type Abilities } from "../lab/abilities.js";
import { remoteFaultInjector } from "../lab/host-fault-injector.js";
import { ChaosController, type ChaosEvent, type ChaosRequest } from "./chaos-controller.js";

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "meshwork-desk-"));
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

const nobody: Processes = { list: async () => [], ...harmlessProcesses };
const bare: ChaosEnvironment = { ...harmless, release: async () => {} };
/** Returns a fake network lab that claims to support every feature except those named in `missing`. */
const labWithout = (...missing: string[]): ChaosEnvironment["lab"] => ({
  abilities: Object.fromEntries(
    Object.keys(ABILITIES).map((ability) => [ability, { ability, ok: !missing.includes(ability), detail: "gone" }]),
  ) as unknown as Abilities,
  injector: remoteFaultInjector(never),
  hosts: async () => ({}),
});
const broker: RunningProcess = {
  slot: "s1",
  pid: 1,
  state: "ready",
  mesh: "mesh1",
  type: "broker",
  id: "ab".repeat(32),
  name: "mesh1.broker.ababab",
  observes: [],
  shared: false,
};
const listing = (...processes: RunningProcess[]): Processes => ({ ...nobody, list: async () => processes });
const order = (...actions: string[]): ChaosRequest => ({
  specs: actions.map((action) => ({ action, duration: 0 })),
  seed: 1,
  blind: false,
});
const every = (ms: number): ChaosRequest => ({
  ...order(),
  specs: [{ action: "slow-link", schedule: { every: ms, rounds: 2 } }],
});

async function untilOver(controller: ChaosController): Promise<void> {
  await new Promise<void>((resolve) => {
    const leave = controller.onEvent(({ kind }) => {
      if (kind !== "chaos.ended") return;
      leave();
      resolve();
    });
  });
}

test("an impossible fault is skipped with a reason, never passed", async () => {
  const controller = new ChaosController({ processes: nobody, environment: bare, directory });
  controller.start(order("slow-link", "kill-node"));
  await untilOver(controller);
  const [run] = controller.runs();
  expect(run).toMatchObject({ state: "done", counts: { passed: 0, failed: 0, skipped: 2 }, current: null });
  const [slow, kill] = run?.verdicts ?? [];
  expect(slow?.reasons[0]).toMatch(/^needs a lab \(namespaces, delay\): /);
  expect(kill?.reasons[0]).toContain("--inline");
});

test("which faults are possible depends on separate node processes and on the environment", async () => {
  const possible = async (processes: Processes, environment: Partial<ChaosEnvironment> = {}) => {
    const faults = await new ChaosController({
      processes,
      environment: { ...bare, ...environment },
      directory,
    }).faults();
    return faults.filter(({ obstacle }) => obstacle === null).map(({ name }) => name);
  };
  const processFaults = ["kill-node", "restart-node", "burst-kill", "wedge-node"];
  const anywhere = [...processFaults, "collector-gone", "collector-hanging", "identity-twice"];
  expect(await possible(listing(broker))).toEqual(anywhere);
  expect(await possible(listing({ ...broker, shared: true }))).toEqual([]);
  expect(await possible(listing({ ...broker, state: "exited" }))).toEqual([]);
  const obstacles = { "collector-gone": "it is yours", "collector-hanging": "it is yours" };
  expect(await possible(listing(broker), { obstacles })).toEqual([...processFaults, "identity-twice"]);
  expect(await possible(listing(broker), { lab: labWithout() })).toHaveLength(19);
  const without = await possible(listing(broker), { lab: labWithout("delay", "clock") });
  expect(without).toHaveLength(17);
  expect(without).not.toContain("slow-link");
  expect(without).not.toContain("clock-skew");
});

test("one run at a time; an unknown fault is refused before anything begins", async () => {
  const controller = new ChaosController({ processes: nobody, environment: bare, directory });
  expect(() => controller.start(order("kill-node", "nonsense"))).toThrow(
    expect.objectContaining({ code: "MESH_E_NO_SUCH_FAULT" }),
  );
  expect(controller.runs()).toEqual([]);
  expect(controller.start(order("slow-link"))?.id).toBe(1);
  expect(controller.start(order("slow-link"))).toBeUndefined();
  await untilOver(controller);
  expect(controller.start(order("slow-link"))?.id).toBe(2);
  await untilOver(controller);
});

test("only the last twenty runs are kept", async () => {
  const controller = new ChaosController({ processes: nobody, environment: bare, directory });
  for (let at = 0; at < 23; at += 1) {
    controller.start(order("slow-link"));
    await untilOver(controller);
  }
  expect(controller.runs().map(({ id }) => id)).toEqual(Array.from({ length: 20 }, (_, at) => 23 - at));
  expect(controller.run(3)).toBeUndefined();
  expect(controller.sizes()).toEqual({ chaosRuns: 20, chaosLines: 20 });
});

test("rounds start at their interval, and a stop ends the wait for the next round", async () => {
  const controller = new ChaosController({ processes: nobody, environment: bare, directory });
  controller.start(every(1_000));
  await untilOver(controller);
  expect(controller.runs()[0]).toMatchObject({ state: "done", total: 2, counts: { skipped: 2 } });
  // The run's two rounds start 1,000 ms apart. The test accepts 900 ms, because timers may fire early. If the run did
  // not wait between the rounds, it would take only a few milliseconds.
  expect(controller.runs()[0]?.tookMs).toBeGreaterThan(900);
  controller.start(every(3_600_000));
  expect(await controller.stop(2)).toMatchObject({ state: "stopped" });
  expect(await controller.stop(7)).toBeUndefined();
});

test("a target is one of the cluster's own nodes, by name, id or type", async () => {
  const controller = new ChaosController({ processes: listing(broker), environment: bare, directory });
  for (const fits of ["mesh1.broker.ababab", "mesh1", "abab", "broker"])
    expect(await controller.hasTarget(fits)).toBe(true);
  for (const stranger of ["mesh1.console", "gateway", "cd"]) expect(await controller.hasTarget(stranger)).toBe(false);
});

test("the first listener learns which nodes the launcher had to restore", () => {
  const controller = new ChaosController({
    processes: nobody,
    environment: bare,
    directory,
    undone: ["mesh1.broker.ababab"],
  });
  const heard: ChaosEvent[] = [];
  controller.onEvent((event) => heard.push(event));
  expect(heard).toMatchObject([{ kind: "chaos.reverted", node: "mesh1.broker.ababab", mesh: "mesh1" }]);
});

test("if the processes cannot be listed, the run fails with the error", async () => {
  const broken = {
    ...nobody,
    list: () => Promise.reject(Object.assign(new Error("gone"), { code: "MESH_E_LINK_TIMEOUT" })),
  };
  const controller = new ChaosController({ processes: broken, environment: bare, directory });
  controller.start(order("kill-node"));
  await untilOver(controller);
  expect(controller.runs()[0]).toMatchObject({
    state: "failed",
    error: { code: "MESH_E_LINK_TIMEOUT", message: "gone" },
  });
});
