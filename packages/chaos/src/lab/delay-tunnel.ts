/**
 * Delays packets on kernels without netem. The sending host routes the packets of a delayed network link into a TUN
 * device. socat carries them over UDP to a helper process, called the switch (see switch-process.ts). The switch delays
 * the packets and forwards them to the receiving host's TUN device.
 *
 * IP addresses do not change, so connections notice only the delay. Packets on links without delay bypass this tunnel.
 * The routes can be changed while nodes run.
 *
 * `Links` owns the tunnel. There is one switch per lab and one socat for each host that ever had a delayed link. These
 * processes end with the lab.
 */
import { spawn } from "node:child_process";
import { setTimeout as sleep } from "node:timers/promises";
import { MeshError } from "@meshwork/base";
import { run, tryRun } from "./command.js";
import { type LabHost, onHost } from "./host.js";
import { HubProcess } from "./hub-process.js";
import { isDelayed, type LinkShape } from "./shape.js";
import { SWITCH_PORT } from "./switch.js";

export const TUNNEL_DEVICE = "detour";
const DEVICE_WAIT_MS = 5_000;
const POLL_MS = 10;

export class DelayTunnel {
  readonly #hub: { readonly namespace: string; readonly address: string };
  readonly #note: (pid: number) => void;
  #switch: Promise<HubProcess> | undefined;
  readonly #hosts = new Map<LabHost, Promise<void>>();
  readonly #links = new Set<string>();

  /** The tunnel calls `note` with the pid of each process that it starts. */
  constructor(hub: { readonly namespace: string; readonly address: string }, note: (pid: number) => void) {
    this.#hub = hub;
    this.#note = note;
  }

  has(from: LabHost, to: LabHost): boolean {
    return this.#links.has(keyOf(from, to));
  }

  /** Whether the host has its TUN device. */
  isOpen(host: LabHost): boolean {
    return this.#hosts.has(host);
  }

  /**
   * Applies network conditions, such as a delay, to the packets from `from` to `to`. A separate process, the switch,
   * delays the packets. This method first tells the switch the conditions, and only then routes the packets through the
   * switch.
   */
  async shape(from: LabHost, to: LabHost, shape: LinkShape): Promise<void> {
    this.#switch ??= HubProcess.start(this.#hub, "switch", this.#note);
    await (await this.#switch).tell({ from: from.address, to: to.address, shape });
    if (!isDelayed(shape)) {
      if (this.#links.delete(keyOf(from, to)))
        run("ip", ["-n", from.namespace, "route", "del", to.address, "dev", TUNNEL_DEVICE]);
      return;
    }
    await Promise.all([this.#open(from), this.#open(to)]);
    this.#links.add(keyOf(from, to));
    run("ip", ["-n", from.namespace, "route", "replace", to.address, "dev", TUNNEL_DEVICE, "src", from.address]);
  }

  #open(host: LabHost): Promise<void> {
    let opened = this.#hosts.get(host);
    if (opened === undefined) {
      opened = this.#openDevice(host);
      this.#hosts.set(host, opened);
    }
    return opened;
  }

  async #openDevice(host: LabHost): Promise<void> {
    await this.#switch;
    const tunnel = `TUN,tun-name=${TUNNEL_DEVICE},tun-type=tun,iff-no-pi,iff-up`;
    const carrier = `UDP4:${this.#hub.address}:${SWITCH_PORT},bind=${host.address}:${SWITCH_PORT}`;
    const [command, ...args] = [...onHost(host), "socat", tunnel, carrier] as [string, ...string[]];
    const child = spawn(command, args, { stdio: "ignore" });
    if (child.pid !== undefined) this.#note(child.pid);
    const deadline = performance.now() + DEVICE_WAIT_MS;
    while (!tryRun("ip", ["-n", host.namespace, "link", "show", TUNNEL_DEVICE, "up"]).stdout.includes(TUNNEL_DEVICE)) {
      if (performance.now() > deadline || child.exitCode !== null) {
        throw new MeshError("MESH_E_LAB_FAILED", `${host.name}: socat made no ${TUNNEL_DEVICE} device`);
      }
      await sleep(POLL_MS);
    }
  }
}

const keyOf = (from: LabHost, to: LabHost) => `${from.address} ${to.address}`;
