/** Injects random faults into machines, disks and the network. Each fault ends by itself, or when `heal` is called. */
import type { VirtualNode } from "@meshwork/events/testing";
import type { Position } from "@meshwork/log";
import { openLog, type SimulatedDisk } from "@meshwork/log/testing";
import type { Damages } from "./damages.js";
import { STEP_BACK_MS } from "./history.js";
import type { Fault } from "./plan.js";
import { isUsable, type Stage } from "./stage.js";

export class Faults {
  readonly counts: Record<string, number> = {};
  readonly #world: Stage;
  readonly #damages: Damages;
  /** For each active fault, the function that ends it. */
  readonly #endings = new Set<() => void>();
  #isSplit = false;

  constructor(world: Stage, damages: Damages) {
    this.#world = world;
    this.#damages = damages;
  }

  damage(): void {
    const damage = this.#damages.step();
    if (damage !== undefined) this.counts[damage] = (this.counts[damage] ?? 0) + 1;
  }

  step(): void {
    const { random, plan } = this.#world;
    const node = this.#world.anyNode();
    if (plan.faults.length === 0 || node === undefined) return;
    const fault = random.pick(plan.faults);
    this.counts[fault] = (this.counts[fault] ?? 0) + 1;
    this.#world.log(`fault: ${fault} at ${node.name}`);
    this.#faults[fault](node);
  }

  heal(): void {
    for (const end of [...this.#endings]) end();
  }

  readonly #faults: Record<Fault, (node: VirtualNode) => void> = {
    crash: (node) => node.crash(),
    power: (node) => node.crash({ losesPower: true }),
    stop: (node) => {
      const { random, mesh } = this.#world;
      const drainMs = random.pick([0, 100, undefined, undefined]);
      void this.#world.stop(node, drainMs);
      if (random.chance(0.3)) mesh.clock.after(random.int(50), () => void node.close());
    },
    split: (node) => {
      const { mesh, random, history } = this.#world;
      if (this.#isSplit) return;
      const side = [node.name, ...mesh.machines.filter(() => random.chance(0.3)).map(({ name }) => name)];
      this.#world.log(`split off: ${side}`);
      this.#isSplit = true;
      mesh.split(...side);
      this.#last(history.begin("split", undefined, side), () => {
        this.#isSplit = false;
        mesh.heal();
      });
    },
    freeze: (node) => {
      const { mesh, random, history } = this.#world;
      const ms = random.pick([500, 3_000, 15_000]);
      node.freeze(ms);
      mesh.clock.after(ms, history.begin("frozen", node.name));
    },
    disconnect: (node) => {
      const { mesh, history } = this.#world;
      mesh.breakConnection(node, this.#world.anyNode()!);
      history.begin("disconnected", node.name)();
    },
    "full-disk": ({ name }) => {
      const { mesh, history } = this.#world;
      const { drive } = mesh.machine(name);
      const recovered = history.begin("full", name);
      drive.setFull(true);
      this.#last(() => {
        drive.setFull(false);
        recovered(STEP_BACK_MS);
      });
    },
    "lost-file": () => void this.#loseFile(),
    clock: ({ name }) => {
      const { mesh, random } = this.#world;
      mesh.machine(name).clockErrorMs = random.pick([-1, 1]) * random.pick([500, 60_000, 400 * 86_400_000]);
      this.#world.log(`the clock of ${name} is ahead by ${mesh.machine(name).clockErrorMs} ms`);
    },
  };

  #last(...endings: (() => void)[]): void {
    const { mesh, random } = this.#world;
    const end = () => {
      if (!this.#endings.delete(end)) return;
      this.#world.log("a fault ends");
      for (const each of endings) each();
    };
    this.#endings.add(end);
    mesh.clock.after(random.pick([300, 3_000, 12_000, 40_000]), end);
  }

  /**
   * Removes a log file from the first keeper's disk, but only if another keeper has a copy of every event on that disk.
   */
  async #loseFile(): Promise<void> {
    const { keepers, history, random, nowMs } = this.#world;
    const [{ node, name, drive }] = keepers as [(typeof keepers)[number]];
    const isSafe = () => history.since(nowMs).every(({ machine, kind }) => machine === name && kind !== "crashed");
    if (keepers.length < 2 || node === undefined || !isUsable(node) || !isSafe()) return;
    await this.#world.mesh.sleep(1_000);
    if (!isUsable(node)) return;
    await this.#world.stop(node);
    const path = `topics/shop/${this.#world.mainTopic}`;
    const disk = drive.diskAt(path);
    // This fault deletes a log file, but only if another keeper has all of this keeper's events. Check that only now
    // that the keeper has stopped, because a program may have appended more events while the keeper was closing.
    const [own, ...others] = await Promise.all(keepers.map((keeper) => heldOn(keeper.drive.diskAt(path))));
    if (!others.some((other) => other.contains(own!))) return;
    const files = (await disk.list()).filter((file) => file.endsWith(".log"));
    if (files.length === 0 || !isSafe() || history.has("full")) return;
    const file = random.pick(files);
    this.#world.log(`${name} loses ${file} of ${files}`);
    history.begin("lost-file", name)();
    await disk.remove(file);
  }
}

/** Resolves with a position that lists the events on this disk. The disk is not changed. */
export async function heldOn(disk: SimulatedDisk): Promise<Position> {
  const log = await openLog(disk.copy(), { verify: undefined });
  await log.close();
  return log.held;
}
