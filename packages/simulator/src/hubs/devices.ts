/**
 * The MQTT devices of a run. They publish, sleep, lose their connections and move between hubs. Each hub also has a
 * monitor, which is a persistent client that never leaves and subscribes to everything except the shared subscription.
 */
import type { VirtualNode } from "@meshwork/events/testing";
import type { Qos } from "@meshwork/mqtt/hub";
import type { Workload } from "../events/stage.js";
import { Client } from "./client.js";
import { Hub } from "./hub.js";
import { judgeDelivery } from "./judge-delivery.js";
import { judgeOnce } from "./judge-once.js";
import { judgeRetained } from "./judge-retained.js";
import { judgeWills } from "./judge-wills.js";
import type { Habits } from "./ledger.js";
import { type Content, FILTERS, Ledger, type Probe } from "./ledger.js";
import { type Case, Report } from "./verdicts.js";
import type { HubWorld } from "./world.js";

/** The sessions that wake at the end get this time for their messages, before the judges first run. */
const QUIET_MS = 8_000;
/** The judges wait this long for late messages. After its disk was full, a hub leads no group for a minute. */
const PATIENCE_MS = 150_000;
const PROBE_MS = 20;
const JUDGE_EVERY_MS = 15_000;

const STEADY = {
  version: 5,
  keepAliveSeconds: 600,
  latencyMs: 1,
  slowMs: 0,
  receiveMaximum: 1_000,
  reusesIds: false,
} as const;

interface Device {
  /** The device's clients at the hubs that it has used. */
  readonly clients: Map<Hub, Client>;
  current: Client;
}

export class Devices implements Workload {
  readonly #world: HubWorld;
  readonly #ledger = new Ledger();
  readonly #hubs: readonly Hub[];
  readonly #clients: Client[] = [];
  readonly #devices: Device[] = [];

  constructor(world: HubWorld) {
    const { plan, random, keepers } = world;
    this.#world = world;
    this.#hubs = keepers.map(({ name }) => new Hub(world, name));
    const qos = random.pick([1, 2] as const);
    const filters = { [FILTERS.plain]: qos, [FILTERS.retained]: qos, [FILTERS.wills]: qos };
    for (const hub of this.#hubs) this.#add(hub, { ...STEADY, id: "monitor", isPersistent: true, filters });
    for (let n = 1; n <= plan.devices; n++) {
      const current = this.#add(random.pick(this.#hubs), this.#drawHabits(`d${n}`));
      this.#devices.push({ clients: new Map([[current.hub, current]]), current });
    }
  }

  #add(hub: Hub, habits: Habits): Client {
    const client = new Client(this.#world, this.#ledger, hub, habits);
    this.#world.log(`${client.name} is ${JSON.stringify(habits)}`);
    this.#clients.push(client);
    client.wake();
    return client;
  }

  #drawHabits(id: string): Habits {
    const { random, plan } = this.#world;
    const version = random.pick([4, 5] as const);
    const isPersistent = random.chance(0.7);
    const filters: Record<string, Qos> = {};
    for (const filter of [FILTERS.plain, "m/0", FILTERS.retained])
      if (random.chance(0.5)) filters[filter] = this.#qos();
    // A message with QoS 2 stays with the first member that gets it, so it would end with a clean session.
    if (plan.hasShared && random.chance(0.6)) filters[FILTERS.shared] = isPersistent ? random.pick([1, 2] as const) : 1;
    const retain = random.chance(0.4);
    const delayMs = version === 5 && isPersistent ? random.pick([0, 2_000, 10_000]) : 0;
    return {
      ...{ id, version, isPersistent, filters },
      keepAliveSeconds: random.pick([5, 10]),
      latencyMs: random.pick([1, 5, 40]),
      slowMs: random.pick([0, 0, 50, 700]),
      receiveMaximum: random.pick([2, 1_000]),
      reusesIds: random.chance(0.5),
      will: random.chance(0.6)
        ? { topic: `${retain ? "r" : "w"}/${id}`, qos: this.#qos(), retain, delayMs }
        : undefined,
    };
  }

  #qos(): Qos {
    return this.#world.random.pick([0, 1, 1, 2, 2] as const);
  }

  onStart(node: VirtualNode): void {
    const hub = this.#hubs.find(({ name }) => name === node.name);
    hub?.start(node, () => hub.ends.length > 0 && void this.#probe(hub));
  }

  step(): void {
    const { random, mesh } = this.#world;
    const connected = this.#devices.filter(({ current }) => current.isConnected);
    const publisher = connected.length > 0 ? random.pick(connected) : undefined;
    for (let left = random.pick([1, 1, 2, 6]); left > 0; left--) publisher?.current.publish(this.#drawContent());
    // The change comes a moment later, so that it often meets the packets of these messages.
    const device = publisher !== undefined && random.chance(0.3) ? publisher : random.pick(this.#devices);
    mesh.clock.after(random.length(150), () => this.#world.phase === "faults" && this.#change(device));
  }

  #drawContent(): Content {
    const { random, plan } = this.#world;
    const kind = random.weighted({ m: 5, r: 3, s: plan.hasShared ? 3 : 0 });
    // Some retained topics are rarely changed again, so that a lost change shows at the end.
    const topic = `${kind}/${random.int(kind === "r" ? random.pick([2, 2, 12]) : 2)}`;
    return { topic, qos: this.#qos(), retain: kind === "r", isDeletion: kind === "r" && random.chance(0.15) };
  }

  #change(device: Device): void {
    const { random } = this.#world;
    const client = device.current;
    const leave = () => client.leave(random.pick(["goodbye", "close", "reset", "silence"] as const));
    if (!client.isAwake) return void (random.chance(0.6) && client.wake());
    const change = random.weighted({ none: 8, break: 4, sleep: 3, move: 2, toggle: 2, clean: 0.4 });
    if (change === "break") leave();
    else if (change === "toggle") client.toggle(random.pick(["m/0", "m/1", FILTERS.retained]), this.#qos());
    else if (change === "clean") client.startClean();
    else if (change !== "none") {
      client.isAwake = false;
      leave();
      if (change === "move") this.#move(device, random.pick(this.#hubs));
    }
  }

  #move(device: Device, hub: Hub): void {
    device.current = device.clients.get(hub) ?? this.#add(hub, device.current.habits);
    device.clients.set(hub, device.current);
    device.current.wake();
  }

  /** Wakes every session, and repeats the judges until they find nothing or their patience has ended. */
  async finish(): Promise<void> {
    const world = this.#world;
    for (const client of this.#clients) if (client.habits.isPersistent) client.wake();
    await world.mesh.sleep(QUIET_MS);
    const endMs = world.nowMs + PATIENCE_MS;
    let report = await this.#judge();
    while (report.findings.some(({ mayHeal }) => mayHeal) && world.nowMs < endMs) {
      await world.mesh.sleep(JUDGE_EVERY_MS);
      report = await this.#judge();
    }
    for (const { verdict, detail } of report.findings) world.find(verdict, detail);
    for (const client of this.#clients) client.isAwake = false;
  }

  async #judge(): Promise<Report> {
    const world = this.#world;
    const probes = await Promise.all(this.#hubs.map((hub) => this.#probe(hub)));
    const trial: Case = { world, ledger: this.#ledger, clients: this.#clients, report: new Report() };
    for (const { client, isComplete } of probes)
      if (!isComplete) trial.report.missing("delivery/hub-stays-down", `${client.hub.name} serves no new client`);
    // The judges may run several times, and only their last run counts.
    for (const name of Object.keys(world.cases.counts)) if (name.startsWith("mqtt-")) delete world.cases.counts[name];
    judgeDelivery(trial);
    judgeOnce(trial);
    judgeRetained(
      trial,
      probes.map(({ client }) => client),
    );
    judgeWills(trial);
    return trial.report;
  }

  /** Connects a new client, which gets the retained messages that its hub has now. */
  async #probe(hub: Hub): Promise<Probe> {
    const world = this.#world;
    const habits = { ...STEADY, id: "probe", isPersistent: false, filters: { [FILTERS.retained]: 0 } } as const;
    const client = new Client(world, this.#ledger, hub, habits);
    const atMs = world.nowMs;
    client.wake();
    await world.mesh.sleep(PROBE_MS);
    const probe = { client, atMs, isComplete: client.isReady };
    this.#ledger.probes.push(probe);
    client.isAwake = false;
    client.leave("goodbye");
    return probe;
  }
}
