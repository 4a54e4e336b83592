/**
 * Simulates programs that append to a topic while the authority changes the topic's retention (`days`). When the run's
 * random faults are over, clocks jump for a while. Then one writer is cut off from the network while the old events expire. The writer reconnects
 * when a new keeper starts. The simulation then checks that the expired events are gone from every disk.
 */
import type { VirtualMachine, VirtualNode } from "@meshwork/events/testing";
import { type EventName, Position, writerOf } from "@meshwork/log";
import { openLog } from "@meshwork/log/testing";
import type { Authority } from "./authority.js";
import type { Workload } from "./stage.js";
import { isKeeper, RULED, type World } from "./world.js";

const TOPIC = RULED.expiring;
const DAY_MS = 86_400_000;
const SHORT_MS = 20_000;
const LONG_MS = 60_000;
/**
 * The time after which old events must be gone. It allows for three delays. Events stay for up to twice their retention
 * time. Nodes look for expired events only every 10 s. A wrong clock can be a minute ahead.
 */
const EXPIRY_MS = 2 * SHORT_MS + 100_000;
const PAUSE_MS = 4_000;
const JUMPS = 6;
/** The errors of a jumping clock. The last error sets the clock to 1970. */
const CLOCK_ERRORS_MS = [0, 3_600_000, 365 * DAY_MS, 365 * DAY_MS, -365 * DAY_MS, -56 * 365 * DAY_MS];

interface Written {
  readonly machine: VirtualMachine;
  readonly atMs: number;
  /** The event's incarnation and number. They are set only if the append was reported as successful. */
  name?: EventName;
  readonly hadRightClock: boolean;
}

export class Expiries implements Workload {
  readonly #world: World;
  readonly #authority: Authority;
  /** All attempted appends. Each event's body contains the event's index in this list. */
  readonly #written: Written[] = [];
  /** The events that have ever reached a keeper. */
  readonly #confirmed = new Position();

  constructor(world: World, authority: Authority) {
    this.#world = world;
    this.#authority = authority;
  }

  /**
   * When a keeper starts, this method records in `#confirmed` which events the keeper has received so far (`log.seen`).
   * Reading `seen` only at the end of the run would miss some events, because `seen` can shrink. If a keeper starts
   * while the topic has no retention, it removes the events that it has deleted from `seen`, in order to pull them
   * again.
   */
  onStart({ name }: VirtualNode): void {
    if (!isKeeper(name)) return;
    const disk = this.#world.mesh.machine(name).drive.diskAt(`topics/shop/${TOPIC}`);
    void openLog(disk.copy(), { verify: undefined }).then((log) => {
      this.#confirmed.merge(log.seen);
      return log.close();
    });
  }

  step(): void {
    const { random } = this.#world;
    if (random.chance(0.1)) this.#sign(random.pick([SHORT_MS, SHORT_MS, LONG_MS, undefined]));
    for (let left = random.int(4); left > 0; left--) this.#append(this.#world.anyNode());
  }

  #sign(ms: number | undefined): void {
    this.#authority.sign(TOPIC, ms === undefined ? undefined : { days: ms / DAY_MS });
  }

  #append(node: VirtualNode | undefined): void {
    const { mesh, random, nowMs } = this.#world;
    if (node === undefined) return;
    const machine = mesh.machine(node.name);
    const written: Written = { machine, atMs: nowMs, hadRightClock: hasRightClock(machine) };
    const value = { index: this.#written.push(written) - 1, padding: "x".repeat(random.int(600)) };
    node.events.append(TOPIC, value, undefined, (error, incarnation, n) => {
      if (error === undefined && node.life.isAlive) written.name = { incarnation, n };
    });
  }

  async finish(): Promise<void> {
    const world = this.#world;
    const { mesh, history, random, plan } = world;
    this.#sign(SHORT_MS);
    await world.settle(() => this.#authority.countLacking());
    await this.#judgeLosses();
    if (random.chance(0.5)) await this.#jumpClocks();
    const oldCount = this.#written.length;
    const { name: away } = random.pick(mesh.machines.filter(({ name }) => !isKeeper(name)));
    const endSplit = history.begin("split", undefined, [away]);
    mesh.split(away);
    for (let ms = 0; ms < EXPIRY_MS; ms += PAUSE_MS) {
      this.#append(world.nodes.find(({ name }) => name !== away));
      await mesh.sleep(PAUSE_MS);
    }
    const archive = mesh.machine("archive", { keep: [TOPIC], fileBytes: plan.fileBytes });
    // Give the new keeper the current rules, as a real node would receive them together with its pass.
    archive.rules = world.keepers[0]!.rules;
    mesh.heal();
    endSplit();
    world.start(archive);
    await mesh.sleep(40_000);
    await this.#judgeLosses();
    // Check that old events have expired only if all keepers have correct clocks, because a keeper with a wrong clock
    // misjudges the age of events.
    if (!world.keepers.every(hasRightClock)) return;
    for (const machine of mesh.machines.filter(hasRightClock)) {
      const { name } = machine;
      const old = (await this.#indexesOn(machine)).find(
        (at) => at < oldCount && hasRightClock(this.#written[at]!.machine),
      );
      const verdict =
        machine === archive ? "back-at-new-keeper" : isKeeper(name) ? "stays-at-keeper" : "stays-at-writer";
      if (old !== undefined) world.find(`days/${verdict}`, `${name} has ${old} of ${this.#written[old]!.atMs} ms`);
    }
  }

  /**
   * Lets the clocks of a keeper and of a writer jump, while both append and the keeper sometimes crashes. An event that
   * was on the keeper's disk must stay there until it is really too old.
   */
  async #jumpClocks(): Promise<void> {
    const world = this.#world;
    const { mesh, random } = world;
    const keeper = random.pick(world.keepers);
    const errors = new Map([keeper, random.pick(mesh.machines)].map((machine) => [machine, machine.clockErrorMs]));
    let held: number[] = [];
    for (let jump = 0; jump < JUMPS; jump++) {
      for (const machine of errors.keys()) {
        if (random.chance(0.6)) machine.clockErrorMs = random.pick(CLOCK_ERRORS_MS);
        world.log(`the clock of ${machine.name} is ${machine.clockErrorMs} ms ahead`);
        for (let left = 3; left > 0; left--) this.#append(world.nodes.find(({ name }) => name === machine.name));
      }
      await mesh.sleep(PAUSE_MS);
      const found = await this.#indexesOn(keeper);
      const lost = held.find((at) => !found.includes(at) && world.nowMs - this.#written[at]!.atMs < SHORT_MS);
      if (lost !== undefined) world.find("days/young-lost", `${keeper.name} has deleted ${lost} while clocks jumped`);
      held = found;
      if (random.chance(0.2)) keeper.node!.crash();
    }
    for (const [machine, errorMs] of errors) machine.clockErrorMs = errorMs;
    await this.#judgeLosses();
  }

  /**
   * Checks that every stored event has reached a keeper, even with wrong clocks, and that recent events have not
   * expired.
   */
  async #judgeLosses(): Promise<void> {
    const world = this.#world;
    let unseen: readonly Written[] = [];
    await world.settle(async () => {
      const seen = this.#confirmed;
      // Combine what all keepers have seen, because an event may expire at one keeper before another keeper has pulled
      // it.
      for (const each of world.keepers)
        seen.merge(await world.onNode(({ events }) => events.topic(TOPIC).position(), each));
      unseen = this.#written.filter(
        ({ machine, name }) => name && seen.missing(writerOf(machine.id), name.incarnation, name.n, name.n).length > 0,
      );
      return unseen.length;
    });
    if (unseen.length > 0)
      world.find("days/unconfirmed-lost", `no keeper has got ${this.#written.indexOf(unseen[0]!)}`);
    for (const keeper of world.keepers) {
      let lost = -1;
      await world.settle(async () => {
        const found = new Set(await this.#indexesOn(keeper));
        // Compute the reference time from which the keeper measures the age of events. Normally that is the time of the
        // newest event. A writer with a wrong clock can move the reference time forward, but never beyond the keeper's
        // current time.
        const wereRight = world.keepers.every(hasRightClock) && this.#written.every((each) => each.hadRightClock);
        const newestMs = wereRight ? (this.#written.at(-1)?.atMs ?? 0) : world.nowMs;
        lost = this.#written.findIndex(
          ({ hadRightClock, name, atMs }, at) =>
            name && hadRightClock && newestMs - atMs < SHORT_MS / 2 && !found.has(at),
        );
        return lost < 0 ? 0 : 1;
      }, 30_000);
      if (lost >= 0) world.find("days/young-lost", `${keeper.name} lacks ${lost}`);
    }
  }

  async #indexesOn(machine: VirtualMachine): Promise<number[]> {
    return (await this.#world.readAll<{ index: number }>(TOPIC, machine)).map(({ json }) => json().index);
  }
}

/** Whether the machine's clock is correct. A clock that a fault has changed stays wrong for the rest of the run. */
const hasRightClock = ({ clockErrorMs }: VirtualMachine): boolean => clockErrorMs === 0;
