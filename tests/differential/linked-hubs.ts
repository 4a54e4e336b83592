/**
 * Runs three hubs in a separate network namespace, where a firewall rule can cut one hub off from the others. Clients
 * connect to Unix sockets, which socat forwards to the hubs, so a cut does not affect the clients.
 */
import { spawn, spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { killOnExit, temporaryDirectory } from "../kit/leftovers.mjs";
import { listEachOther } from "../kit/listing.mjs";
import { ip, namespaceProblem } from "../kit/namespaces.mjs";
import { type HostedNode, Hosts } from "../kit/node-hosts.mjs";
import { eventually } from "../kit/wait.mjs";

export const HUBS = [0, 1, 2];
const meshPortOf = (hub: number) => 4711 + hub;
const mqttPortOf = (hub: number) => 1883 + hub;

/** Returns why this machine cannot simulate a network partition, or undefined if it can. */
export function cuttingProblem(): string | undefined {
  const missing = ["nft", "socat"].find((program) => spawnSync(program, ["-h"]).error !== undefined);
  return namespaceProblem() ?? (missing && `the ${missing} command is missing`);
}

export class LinkedHubs {
  readonly #namespace = `mwdiff${process.pid}`;
  readonly #directory = temporaryDirectory();
  readonly #hosts = new Hosts();
  #nodes: HostedNode[] = [];

  async start(): Promise<void> {
    ip("netns", "add", this.#namespace);
    ip("-n", this.#namespace, "link", "set", "lo", "up");
    this.#firewall("add table inet cut; add chain inet cut input { type filter hook input priority 0; }");
    const first = await this.#startHub(0, []);
    const others = await Promise.all(HUBS.slice(1).map((hub) => this.#startHub(hub, [first.seed])));
    this.#nodes = [first, ...others];
    await listEachOther(this.#nodes);
  }

  addressOf(hub: number): { path: string } {
    return { path: join(this.#directory, `hub${hub}`) };
  }

  /** Cuts this hub off from the other two, and removes any earlier cut. */
  cutOff(hub: number): void {
    const rules = ["sport", "dport"].map((end) => `add rule inet cut input udp ${end} ${meshPortOf(hub)} drop`);
    this.#firewall(["flush chain inet cut input", ...rules].join("; "));
  }

  /**
   * Waits until the isolated hub and the other two hubs have dropped each other from their directories. If the
   * partition ended before that, the hubs would only see delayed packets, and their recovery would not be tested.
   */
  async untilCutIsNoticed(hub: number): Promise<void> {
    await listEachOther([this.#nodes[hub]!]);
    await listEachOther(this.#nodes.filter((_, other) => other !== hub));
  }

  heal(): void {
    this.#firewall("flush chain inet cut input");
  }

  async stop(): Promise<void> {
    await this.#hosts.stop();
    ip("netns", "del", this.#namespace);
  }

  async #startHub(hub: number, seeds: string[]) {
    const host = await this.#hosts.spawn({}, this.#namespace);
    const [bind, mqtt] = [`127.0.0.1:${meshPortOf(hub)}`, `${mqttPortOf(hub)}`];
    const node = await host.start({ mesh: "differential", type: "hub", seeds, bind, mqtt });
    const { path } = this.addressOf(hub);
    // With `-t 60`, when a client closes its side of a connection, socat waits up to 60 s for the hub to close the
    // other side.
    const socat = ["socat", "-t", "60", `UNIX-LISTEN:${path},fork,backlog=1024`, `TCP:127.0.0.1:${mqtt},nodelay`];
    killOnExit(spawn("ip", ["netns", "exec", this.#namespace, ...socat], { stdio: "ignore" }));
    await eventually("socat listens", () => existsSync(path));
    return node;
  }

  #firewall(commands: string): void {
    ip("netns", "exec", this.#namespace, "nft", commands);
  }
}
