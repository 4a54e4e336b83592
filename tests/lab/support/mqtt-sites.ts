/**
 * Runs sites, each with a hub and MQTT clients, in a network lab. It cuts uplinks, kills hubs, and records the time of
 * each fault.
 */
import type { ChildProcess } from "node:child_process";
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { Random } from "@meshwork/protocol/testing";
import { Lab } from "meshwork/chaos";
import { killOnExit } from "../../kit/leftovers.mjs";
import { MESH_BIN } from "../../kit/mesh-command.mjs";
import { eventually, sleep } from "../../kit/wait.mjs";
import { Machine } from "./machine.js";
import { startOnHost } from "./start-on-host.js";

const CLIENTS = join(import.meta.dirname, "mqtt-clients.mjs");
const DATA = "data";
const AROUND_MS = 30_000;
const MAX_CUT_MS = 60_000;
const MAX_DOWN_MS = 20_000;
const KILL_EVERY_MS = 45_000;

export interface Sent {
  readonly id: string;
  readonly topic: string;
  readonly isDeleted: boolean;
  readonly sentMs: number;
  readonly confirmedMs: number | undefined;
}

interface Incident {
  readonly atMs: number;
  readonly what: string;
}

export class MqttSite {
  readonly name: string;
  readonly hub: Machine;
  readonly #clients: ChildProcess;
  readonly #answers = new Map<number, (answer: { value?: unknown; error?: string }) => void>();
  #number = 0;

  constructor(lab: Lab, name: string, devices: number, seeds: readonly string[]) {
    this.name = name;
    const host = lab.addHost();
    const command = ["node", "--mesh", "home", "--type", "hub", "--mqtt", "1883", "--no-demo", "--data-dir", DATA];
    const seedArgs = seeds.flatMap((seed) => ["--seed", seed]);
    this.hub = new Machine(lab, host, [MESH_BIN, ...command, "--bind", `${host.address}:4711`, ...seedArgs]);
    this.hub.start();
    this.#clients = startOnHost(lab, host, [CLIENTS, name, `${devices}`], {
      stdio: ["ignore", "inherit", "inherit", "ipc"],
    });
    killOnExit(this.#clients);
    this.#clients.on("message", (answer: { number: number }) => {
      this.#answers.get(answer.number)?.(answer);
      this.#answers.delete(answer.number);
    });
  }

  /** Runs an action in the process of mqtt-clients.mjs, and resolves with its result. */
  ask<T>(action: string, argument?: unknown): Promise<T> {
    const number = ++this.#number;
    return new Promise((resolve, reject) => {
      this.#answers.set(number, ({ value, error }) =>
        error === undefined ? resolve(value as T) : reject(new Error(error)),
      );
      this.#clients.send({ number, action, argument });
    });
  }

  seed(): Promise<string> {
    return eventually(`the hub of ${this.name} prints its seed`, () => /[0-9a-f]{64}@\S+/.exec(this.hub.output)?.[0]);
  }

  /** The number of bytes that this site's hub has sent over the network. */
  get sentBytes(): number {
    const args = ["-n", this.hub.host.namespace, "-s", "-j", "link", "show", "eth0"];
    return JSON.parse(execFileSync("ip", args, { encoding: "utf8" }))[0].stats64.tx.bytes;
  }

  /** Returns how many events of each topic this site's hub has. */
  async events(): Promise<Record<string, number>> {
    const counts: Record<string, number> = {};
    for (const topic of ["devices", "devices.retained", "devices.sessions"])
      counts[topic] = (await this.#read(topic)).length;
    return counts;
  }

  async #read(topic: string, key?: string): Promise<string[]> {
    const filter = key === undefined ? [] : ["--key", key];
    const lines = await this.hub.mesh("read", topic, "--mesh", "home", "--node", DATA, "--json", ...filter);
    return lines.split("\n").filter(Boolean);
  }

  async has({ id, topic }: Sent): Promise<boolean> {
    return (await this.#read("devices", topic)).some((line) => JSON.parse(line).text === id);
  }
}

export class MqttSites {
  readonly lab: Lab;
  readonly sites: readonly MqttSite[];
  readonly random: Random;
  readonly #history: Incident[] = [];
  cuts = 0;
  kills = 0;

  static async up(names: readonly string[], devices: number, seed: number): Promise<MqttSites> {
    const lab = await Lab.up();
    const sites: MqttSite[] = [];
    for (const name of names) {
      sites.push(new MqttSite(lab, name, devices, await Promise.all(sites.map((site) => site.seed()))));
      await sites.at(-1)!.seed();
    }
    const all = new MqttSites(lab, sites, new Random(seed));
    await all.ask("subscribe");
    return all;
  }

  private constructor(lab: Lab, sites: readonly MqttSite[], random: Random) {
    this.lab = lab;
    this.sites = sites;
    this.random = random;
  }

  ask<T>(action: string, argument?: unknown): Promise<T[]> {
    return Promise.all(this.sites.map((site) => site.ask<T>(action, argument)));
  }

  #note(what: string): void {
    this.#history.push({ atMs: Date.now(), what });
  }

  /** Cuts uplinks and kills hubs at random for `ms`. Afterwards, all uplinks and hubs work again. */
  async trouble(ms: number): Promise<void> {
    const endsMs = performance.now() + ms;
    const pause = (longestMs: number) =>
      sleep(Math.min(this.random.intBetween(500, longestMs), Math.max(0, endsMs - performance.now())));
    const cutting = async () => {
      while (performance.now() < endsMs) {
        await pause(MAX_CUT_MS / 2);
        const site = this.random.pick(this.sites);
        const others = this.sites.filter((other) => other !== site);
        const separated = this.random.chance(0.5) ? others : [this.random.pick(others)];
        const what = `links between ${site.name} and ${separated.map(({ name }) => name).join(", ")}`;
        this.#note(`${what} cut`);
        const hosts = separated.map(({ hub }) => hub.host);
        await this.lab.links.uplink(site.hub.host, hosts, { cut: true });
        this.cuts++;
        await pause(MAX_CUT_MS);
        await this.lab.links.clear();
        this.#note(`${what} back`);
      }
    };
    const killing = async () => {
      while (performance.now() < endsMs) {
        await pause(KILL_EVERY_MS);
        const { hub, name } = this.random.pick(this.sites);
        this.#note(`the hub of ${name} killed`);
        await hub.stop();
        this.kills++;
        await pause(this.random.chance(0.5) ? 1_000 : MAX_DOWN_MS);
        hub.start();
        this.#note(`the hub of ${name} started`);
      }
    };
    await Promise.all([cutting(), killing()]);
  }

  /**
   * Returns a report on a lost message. It shows the sending device, the faults around that time, and the hubs that
   * have stored the message.
   */
  async story(message: Sent): Promise<string> {
    const { id, topic, sentMs, confirmedMs = Date.now() } = message;
    const all = [...this.#history, ...(await this.ask<Incident[]>("history")).flat()];
    const near = all.filter(({ atMs }) => atMs > sentMs - AROUND_MS && atMs < confirmedMs + AROUND_MS);
    const stored: string[] = [];
    for (const site of this.sites) if (await site.has(message)) stored.push(site.name);
    return [
      `${id} to ${topic}: sent at ${timeOf(sentMs)}, confirmed at ${timeOf(confirmedMs)}, stored at ${stored.join(", ") || "no site"}`,
      ...near.sort((a, b) => a.atMs - b.atMs).map(({ atMs, what }) => `  ${timeOf(atMs)} ${what}`),
    ].join("\n");
  }

  async down(): Promise<void> {
    await Promise.all(this.sites.map(({ hub }) => hub.stop()));
    await this.lab.down();
  }
}

const timeOf = (ms: number): string => new Date(ms).toISOString().slice(11, 23);
