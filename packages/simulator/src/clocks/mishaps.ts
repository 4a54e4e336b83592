/** The faults that make a clock wrong, or that strike while a node corrects its time. */
import type { VirtualMachine, VirtualNode } from "@meshwork/events/testing";
import { type Backup, backUpDrive, restoreDrive } from "../disks/drive-backup.js";
import { STEP_BACK_MS } from "../events/history.js";
import type { Workload } from "../events/stage.js";
import { type ClockWorld, DAY_MS, TOLERANCE_MS } from "./world.js";

export class Mishaps implements Workload {
  readonly #world: ClockWorld;
  readonly #counts: Record<string, number>;
  readonly #strikeChance: number;
  /** Ends the current outage of the network. */
  #reconnect: (() => void) | undefined;
  #offline: readonly VirtualMachine[] = [];
  #backup: { readonly machine: VirtualMachine; readonly taken: Promise<Backup> } | undefined;

  constructor(world: ClockWorld, counts: Record<string, number>) {
    this.#world = world;
    this.#counts = counts;
    this.#strikeChance = world.random.pick([0, 0, 0.5]);
    for (const machine of this.#victims) if (world.random.chance(0.4)) this.#spoil(machine);
    if (world.random.chance(0.5)) this.#cut();
  }

  get #victims(): VirtualMachine[] {
    const { sites, keepers, hasWrongKeeper } = this.#world;
    return hasWrongKeeper ? [...sites, keepers[0]!] : sites;
  }

  #count(fault: string, { name }: { readonly name: string }): void {
    this.#counts[fault] = (this.#counts[fault] ?? 0) + 1;
    this.#world.log(`fault: ${fault} at ${name}`);
  }

  onStart(node: VirtualNode): void {
    const { random } = this.#world;
    node.host.time.onChange((stepMs) => {
      if (stepMs !== 0 && random.chance(this.#strikeChance)) node.life.after(random.int(60), () => this.#strike(node));
    });
  }

  step(): void {
    const world = this.#world;
    const { random } = world;
    const machine = random.pick(this.#offline.length > 0 && random.chance(0.5) ? this.#offline : this.#victims);
    const action = random.weighted({ nothing: 7, uplink: 4, reboot: 1, restart: 1, jump: 2, correct: 1, backup: 1 });
    if (action === "nothing") return;
    if (action === "uplink") return void (this.#reconnect === undefined ? this.#powerCut() : this.heal());
    this.#count(action, machine);
    if (action === "reboot") this.#reboot(machine);
    else if (action === "restart") machine.node?.crash();
    else if (action === "jump") this.#spoil(machine);
    else if (action === "correct") world.setClock(machine, 0);
    else if (!world.isKeeper(machine.name)) {
      const taken = backUpDrive(machine.drive, { sleep: (ms) => world.mesh.sleep(ms), pause: async () => {} });
      this.#backup = { machine, taken };
    }
  }

  heal(): void {
    this.#reconnect?.();
    this.#reconnect = undefined;
    this.#offline = [];
  }

  #cut(): void {
    const { mesh, random, history } = this.#world;
    this.#offline = random.sample(this.#victims, Math.min(this.#victims.length, random.pick([1, 1, 2])));
    const side = this.#offline.map(({ name }) => name);
    const end = history.begin("split", undefined, side);
    this.#count("cut", { name: side.join() });
    mesh.split(...side);
    this.#reconnect = () => {
      this.#world.log("the cut ends");
      mesh.heal();
      end();
    };
  }

  /** The machines come back before their uplink does. */
  #powerCut(): void {
    this.#cut();
    for (const machine of this.#offline) if (this.#world.random.chance(0.7)) this.#reboot(machine);
  }

  #reboot(machine: VirtualMachine): void {
    const { mesh, random } = this.#world;
    this.#world.log(`${machine.name} boots`);
    mesh.boot(machine.name);
    if (this.#victims.includes(machine) && random.chance(0.7)) this.#spoil(machine);
  }

  #spoil(machine: VirtualMachine): void {
    const { mesh, random } = this.#world;
    const errorsMs = {
      unset: Math.round(machine.boot!.uptimeMs()) + 1_000 - mesh.trueMs(),
      stale: -random.intBetween(600_000, DAY_MS),
      drifted: random.pick([-1, 1]) * random.intBetween(15_000, 300_000),
      ahead: random.intBetween(600_000, random.pick([1, 400]) * DAY_MS),
    };
    const kind = random.weighted({ unset: 3, stale: 3, drifted: 1, ahead: 2 });
    this.#count(kind, machine);
    this.#world.setClock(machine, errorsMs[kind]);
  }

  #strike(node: VirtualNode): void {
    const { mesh, random, history, phase } = this.#world;
    if (phase !== "faults") return;
    const machine = mesh.machine(node.name);
    const fault = random.pick(["crash", "power", "full-disk"] as const);
    this.#count(`${fault}-in-correction`, node);
    if (fault === "crash") return void node.crash();
    if (fault === "power") return void this.#reboot(machine);
    const fullMs = random.pick([100, 5_000]);
    history.begin("full", node.name)(fullMs + STEP_BACK_MS);
    machine.drive.setFull(true);
    mesh.clock.after(fullMs, () => machine.drive.setFull(false));
  }

  /** Restores a site whose events are all delivered. Its backup may hold them with the times before their correction. */
  async finish(): Promise<void> {
    if (this.#backup === undefined) return;
    const world = this.#world;
    const { machine, taken } = this.#backup;
    const backup = await taken;
    // A keeper learns of undated events only when it asks their writer.
    await world.onNode((node) => node.complete(world.mainTopic, { until: world.mesh.trueMs() - TOLERANCE_MS }));
    await world.mesh.sleep(2_000);
    this.#count("restore", machine);
    if (world.random.chance(0.5)) world.mesh.boot(machine.name);
    else machine.node!.crash();
    world.restored = machine.name;
    restoreDrive(machine.drive, backup);
    await world.calmDown();
  }
}
