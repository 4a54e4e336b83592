/**
 * Tests that the launcher undoes the remaining faults if the console ends during a chaos run. Each fault must be undone
 * exactly once.
 */
import type { ChaosResources } from "@meshwork/chaos";
import type { Supervisor, SupervisorEvent } from "@meshwork/supervisor";
import { expect, test } from "vitest";
import { chaosHandlers, createLauncherChaos } from "./chaos-handlers.js";

class FakeSupervisor {
  readonly states = new Map([
    ["n1", "ready"],
    ["n2", "ready"],
  ]);
  readonly done: string[] = [];
  #listener: (event: SupervisorEvent) => void = () => {};

  get(slot: string) {
    const state = this.states.get(slot);
    return state === undefined ? undefined : { name: `mesh1.broker.${slot}`, state };
  }

  on(listener: (event: SupervisorEvent) => void) {
    this.#listener = listener;
    return () => {};
  }

  consoleEnds(): void {
    this.#listener({ kind: "console-exited" } as SupervisorEvent);
  }

  async spawn() {
    this.states.set("n9", "ready");
    return { slot: "n9" };
  }

  async stop(slot: string) {
    this.#do("stop", slot, "stopped");
  }

  release(slot: string) {
    this.#do("release", slot, undefined);
  }

  async kill(slot: string) {
    this.#do("kill", slot, "exited");
  }

  async restart(slot: string) {
    this.#do("restart", slot, "ready");
  }

  freeze(slot: string) {
    this.#do("freeze", slot, "frozen");
  }

  thaw(slot: string) {
    this.#do("thaw", slot, "ready");
  }

  #do(what: string, slot: string, state: string | undefined): void {
    if (!this.states.has(slot)) throw Object.assign(new Error(slot), { code: "MESH_E_NO_SUCH_NODE" });
    this.done.push(`${what} ${slot}`);
    if (state === undefined) this.states.delete(slot);
    else this.states.set(slot, state);
  }
}

/** A fake of `ChaosResources`, the class that injects faults into the nodes' hosts and reverts them. */
class FakeStand {
  readonly done: string[] = [];
  harmedSlots: readonly string[] = [];

  harmed() {
    return this.harmedSlots;
  }

  async undo() {
    this.done.push("undo");
    this.harmedSlots = [];
    return [];
  }

  release(): void {
    this.done.push("release");
  }
}

function setUp() {
  const supervisor = new FakeSupervisor();
  const stand = new FakeStand();
  const lines: string[] = [];
  const [asSupervisor, asStand] = [supervisor as unknown as Supervisor, stand as unknown as ChaosResources];
  const launcher = createLauncherChaos(asSupervisor, asStand, (line) => lines.push(line));
  return { supervisor, stand, lines, launcher };
}

const settled = () => new Promise((resolve) => setImmediate(resolve));

test("when the console ends, killed nodes restart with their identity, frozen nodes resume, and the next console is told", async () => {
  const { supervisor, lines, launcher } = setUp();
  await launcher.crash("n1");
  await launcher.freeze("n2");
  supervisor.consoleEnds();
  await settled();
  expect(supervisor.done).toEqual(["kill n1", "freeze n2", "restart n1", "thaw n2"]);
  expect(Object.fromEntries(supervisor.states)).toEqual({ n1: "ready", n2: "ready" });
  expect(lines).toHaveLength(2);
  expect([...(await launcher.undone())].sort()).toEqual(["mesh1.broker.n1", "mesh1.broker.n2"]);
  // Simulate that the restarted console ends too. The launcher must not undo the same faults again.
  supervisor.consoleEnds();
  await settled();
  expect(supervisor.done).toHaveLength(4);
  expect(await launcher.undone()).toEqual([]);
});

test("when the console ends, host faults are undone first, extra nodes are stopped, and both are reported once", async () => {
  const { supervisor, stand, launcher } = setUp();
  stand.harmedSlots = ["n1"];
  const slot = await launcher.spawn("mesh1", "broker");
  await launcher.crash("n2");
  supervisor.consoleEnds();
  await settled();
  expect(stand.done).toEqual(["undo", "release"]);
  expect(supervisor.done).toEqual(["kill n2", `stop ${slot}`, "restart n2", `release ${slot}`]);
  const told = [...(await launcher.undone())].sort();
  expect(told).toEqual(["mesh1.broker.n1", "mesh1.broker.n2", slot]);
});

test("the console can request nothing but the operations of faults", async () => {
  const { launcher } = setUp();
  const refused = { code: "MESH_E_BAD_OPTION" };
  const { chaos } = chaosHandlers(launcher);
  const environment = { env: { LD_PRELOAD: "/tmp/x.so" } };
  for (const params of [
    { call: "inject", args: ["shape", []] },
    { call: "setCollector", args: ["rm"] },
    { call: "settle", args: ["n1", environment] },
    { call: "twin", args: ["n1"] },
    { call: "constructor", args: [] },
    { call: "undone" },
    null,
  ])
    await expect(chaos(params)).rejects.toMatchObject(refused);
  expect(await chaos({ call: "undone", args: [] })).toEqual([]);
});

test("faults that the console or a user has already undone are not undone again", async () => {
  const { supervisor, launcher } = setUp();
  await launcher.crash("n1");
  await launcher.restart("n1");
  await launcher.freeze("n2");
  await launcher.thaw("n2");
  await launcher.crash("n1");
  await supervisor.restart("n1");
  const before = supervisor.done.length;
  supervisor.consoleEnds();
  await settled();
  expect(supervisor.done).toHaveLength(before);
  expect(await launcher.undone()).toEqual([]);
});

test("an unknown node is refused, and nothing needs to be undone", async () => {
  const { supervisor, launcher } = setUp();
  for (const slot of ["console", undefined as unknown as string])
    for (const operation of ["crash", "restart", "freeze", "thaw"] as const)
      await expect(launcher[operation](slot)).rejects.toMatchObject({ code: "MESH_E_NO_SUCH_NODE" });
  supervisor.consoleEnds();
  await settled();
  expect(supervisor.done).toEqual([]);
});
