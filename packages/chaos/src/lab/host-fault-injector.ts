/**
 * Injects faults into the hosts of a lab, and reverts the faults. Callers identify a host by its name. Arguments and
 * results are JSON, because the caller may be in another process. In a running cluster, for example, the console
 * injects faults while the launcher owns the lab.
 *
 * 1. Only hosts of the lab and the processes of its nodes can be changed.
 * 2. The injector keeps track of active faults. Reverting a fault that is not active does nothing, and `undoAll`
 * reverts all active faults.
 *
 * The owner of the lab also owns the injector. The injector keeps one entry per host and kind of fault until the fault
 * is reverted. To simulate full disks, it mounts at most two small file systems per host.
 */
import { appendFileSync, mkdirSync, rmSync, statfsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { MeshError } from "@meshwork/base";
import { faketimeLibrary } from "./abilities.js";
import { run as runCommand, tryRun } from "./command.js";
import { ControlGroup } from "./control-group.js";
import type { LabHost } from "./host.js";
import { inboundFirewallRules, MAX_ZONES } from "./inbound-firewall-rules.js";
import type { Lab } from "./lab.js";
import { isPerfect, type LinkShape } from "./shape.js";

/** The name server that the hosts use. */
export interface NameServer {
  set(change: { readonly dns: "ok" | "gone" }): Promise<void>;
}

const CALLS = [
  "shape",
  "lostPackets",
  "shiftAddress",
  "unshiftAddress",
  "blockInboundUdp",
  "unblockInboundUdp",
  "fillDisk",
  "emptyDisk",
  "setClock",
  "limitMemory",
  "limitCpu",
  "unlimit",
  "setNameServer",
] as const;

/** The methods of `LabFaultInjector` that another process may call. */
export type HostFaultInjector = Pick<LabFaultInjector, (typeof CALLS)[number]>;

/** Returns a proxy for an injector in another process. `carry` transmits each call with its arguments. */
export function remoteFaultInjector(
  carry: (call: string, args: readonly unknown[]) => Promise<unknown>,
): HostFaultInjector {
  const calls = CALLS.map((call) => [call, (...args: unknown[]) => carry(call, args)] as const);
  return Object.fromEntries(calls) as unknown as HostFaultInjector;
}

/** Executes a call that `remoteFaultInjector` transmitted. Throws MESH_E_BAD_OPTION for an unknown method. */
export async function callFaultInjector(injector: HostFaultInjector, call: unknown, args: unknown): Promise<unknown> {
  const known = CALLS.find((name) => name === call);
  if (known === undefined || !Array.isArray(args))
    throw new MeshError("MESH_E_BAD_OPTION", `${JSON.stringify(call)} is no method of the lab's fault injector`);
  return (injector[known] as (...args: readonly unknown[]) => Promise<unknown>)(...args);
}

/**
 * To give a host a new IPv4 address, the injector adds this number to the third byte. The new address is always free,
 * because a lab never has enough hosts to use such high addresses.
 */
const SHIFTED_NETWORK = 100;
const SMALL_DISK_MIB = 2;
const MAX_DISKS = 2;
const FILLER = "filler";
const CHUNK = Buffer.alloc(4_096);

export class LabFaultInjector {
  readonly #lab: Lab;
  readonly #services: NameServer;
  readonly #pidOf: (host: string) => number | undefined;
  readonly #shaped = new Set<LabHost>();
  readonly #shifted = new Set<LabHost>();
  readonly #firewalled = new Set<LabHost>();
  /** Directories of the mounted disks; the newest is last. */
  readonly #disks = new Map<LabHost, string[]>();
  readonly #clocks = new Set<LabHost>();
  readonly #limits = new Map<LabHost, ControlGroup>();
  #diskNumber = 0;
  #lastZone = 0;

  /** `pidOf` returns the process id of the node that runs on a host. */
  constructor(lab: Lab, services: NameServer, pidOf: (host: string) => number | undefined) {
    this.#lab = lab;
    this.#services = services;
    this.#pidOf = pidOf;
  }

  /**
   * Applies `shape` to the network links between the hosts in `names` and the hosts in `otherNames`, in both
   * directions.
   */
  async shape(names: readonly string[], otherNames: readonly string[], shape: LinkShape): Promise<void> {
    const checked = checkedShape(shape);
    const hosts = names.map((name) => this.#host(name));
    const others = otherNames.map((name) => this.#host(name));
    for (const host of hosts) {
      this.#shaped.add(host);
      await this.#lab.links.uplink(host, others, checked);
      if (isPerfect(checked)) this.#shaped.delete(host);
    }
  }

  /** Number of packets that lossy links have dropped since the lab started. */
  async lostPackets(): Promise<number> {
    return this.#lab.links.lostPackets();
  }

  /** Replaces the host's address. Resolves with the new address. */
  async shiftAddress(name: string): Promise<string> {
    const host = this.#host(name);
    const shifted = shiftedAddress(host.address);
    if (!this.#shifted.has(host)) {
      this.#shifted.add(host);
      this.#move(host, host.address, shifted);
    }
    return shifted;
  }

  async unshiftAddress(name: string): Promise<void> {
    const host = this.#host(name);
    if (this.#shifted.delete(host)) this.#move(host, shiftedAddress(host.address), host.address);
  }

  /**
   * Blocks inbound UDP, except for replies on flows that the host opens from now on. Flows that are already open are
   * blocked. This method also sends one test packet to `port`. If the block works, the firewall's count of dropped
   * packets is therefore at least 1.
   */
  async blockInboundUdp(name: string, port: number): Promise<void> {
    const host = this.#host(name);
    whole("port", port, 65_535);
    this.#lastZone = (this.#lastZone % MAX_ZONES) + 1;
    runCommand("ip", ["netns", "exec", host.namespace, "nft", "-f", "-"], inboundFirewallRules(this.#lastZone));
    this.#firewalled.add(host);
    const stranger = `echo knock > /dev/udp/${host.address}/${port}`;
    runCommand("ip", ["netns", "exec", this.#lab.hub.namespace, "bash", "-c", stranger]);
  }

  /** Resolves with the number of packets that the firewall dropped. */
  async unblockInboundUdp(name: string): Promise<number> {
    const host = this.#host(name);
    if (!this.#firewalled.delete(host)) return 0;
    const nft = (verb: string) =>
      runCommand("ip", ["netns", "exec", host.namespace, "nft", verb, "table", "inet", "door"]);
    const rules = nft("list");
    nft("delete");
    return Number(/counter packets (\d+)/.exec(rules)?.[1] ?? 0);
  }

  /** Mounts a file system of 2 MiB and returns its directory. */
  mountDisk(name: string): string {
    const host = this.#host(name);
    this.#diskNumber += 1;
    const path = join(this.#lab.directory, `disk-${host.name}-${this.#diskNumber}`);
    mkdirSync(path);
    this.#lab.ledger.add("mounts", path);
    runCommand("mount", ["-t", "tmpfs", "-o", `size=${SMALL_DISK_MIB}m`, "mwl", path]);
    const disks = [...(this.#disks.get(host) ?? []), path];
    for (const old of disks.splice(0, Math.max(0, disks.length - MAX_DISKS))) tryRun("umount", ["-l", old]);
    this.#disks.set(host, disks);
    return path;
  }

  /** Fills the small disk that holds the node's data directory, up to the last block. */
  async fillDisk(name: string): Promise<void> {
    fill(join(this.#diskOf(name), FILLER));
  }

  async emptyDisk(name: string): Promise<void> {
    rmSync(join(this.#diskOf(name), FILLER), { force: true });
  }

  /** Returns the environment for a process whose wall clock `setClock` controls. */
  makeClock(name: string): Readonly<Record<string, string>> {
    const host = this.#host(name);
    const library = faketimeLibrary();
    if (library === undefined) throw new MeshError("MESH_E_LAB_UNABLE", "clock: libfaketime is missing");
    this.#setClock(host, 0, 1);
    return {
      LD_PRELOAD: library,
      FAKETIME_TIMESTAMP_FILE: this.#clockFile(host),
      FAKETIME_NO_CACHE: "1",
      FAKETIME_DONT_FAKE_MONOTONIC: "1",
    };
  }

  /**
   * Sets the offset and speed of the host's fake wall clock. The host's node must have been started with the
   * environment from `makeClock`.
   */
  async setClock(name: string, aheadMs: number, rate: number): Promise<void> {
    this.#setClock(this.#host(name), whole("aheadMs", aheadMs, 86_400_000), within("rate", rate, 100));
  }

  async limitMemory(name: string, limitBytes: number): Promise<void> {
    this.#limit(name, (pid) => ControlGroup.memory(this.#lab.ledger, pid, within("limitBytes", limitBytes, 2 ** 40)));
  }

  /** `share` is the fraction of a core that the process may use. */
  async limitCpu(name: string, share: number): Promise<void> {
    this.#limit(name, (pid) => ControlGroup.cpu(this.#lab.ledger, pid, within("share", share, 1)));
  }

  /**
   * Removes the memory or CPU limit of the host's node. Resolves with the fraction (0 to 1) of time in which a CPU
   * quota throttled the node's process.
   */
  async unlimit(name: string): Promise<number> {
    const host = this.#host(name);
    const limit = this.#limits.get(host);
    const throttled = limit?.throttledShare() ?? 0;
    limit?.remove();
    this.#limits.delete(host);
    return throttled;
  }

  async setNameServer(state: "ok" | "gone"): Promise<void> {
    await this.#services.set({ dns: state === "gone" ? "gone" : "ok" });
  }

  /** Names of the hosts that have an active network fault, or a memory or CPU limit. */
  harmed(): readonly string[] {
    const hosts = [...this.#shaped, ...this.#shifted, ...this.#firewalled, ...this.#limits.keys()];
    return [...new Set(hosts.map(({ name }) => name))];
  }

  /** Reverts all active faults. Resolves with an error message for each fault that could not be reverted. */
  async undoAll(): Promise<readonly string[]> {
    const problems: string[] = [];
    const attempt = (undo: Promise<unknown>) => undo.catch((error: Error) => problems.push(error.message));
    await attempt(this.#lab.links.clear().then(() => this.#shaped.clear()));
    await attempt(this.setNameServer("ok"));
    for (const { name } of [...this.#shifted]) await attempt(this.unshiftAddress(name));
    for (const { name } of [...this.#firewalled]) await attempt(this.unblockInboundUdp(name));
    for (const { name } of this.#disks.keys()) await attempt(this.emptyDisk(name));
    for (const { name } of this.#clocks) await attempt(this.setClock(name, 0, 1));
    for (const { name } of [...this.#limits.keys()]) await attempt(this.unlimit(name));
    return problems;
  }

  /** Reverts the faults that would affect the next node on this host. */
  async tidy(name: string): Promise<void> {
    await this.unshiftAddress(name);
    await this.unblockInboundUdp(name);
    await this.unlimit(name);
  }

  #host(name: unknown): LabHost {
    const host = this.#lab.hosts.find((candidate) => candidate.name === name);
    if (host === undefined) throw new MeshError("MESH_E_BAD_OPTION", `the lab has no host ${JSON.stringify(name)}`);
    return host;
  }

  #move({ namespace }: LabHost, from: string, to: string): void {
    // Delete the old address before adding the new one. When the first address of a network is removed, the kernel also
    // removes all other addresses of that network.
    runCommand("ip", ["-n", namespace, "addr", "del", `${from}/16`, "dev", "eth0"]);
    runCommand("ip", ["-n", namespace, "addr", "add", `${to}/16`, "dev", "eth0"]);
    runCommand("ip", ["-n", namespace, "route", "replace", "default", "via", this.#lab.hub.address]);
  }

  #diskOf(name: string): string {
    const disk = this.#disks.get(this.#host(name))?.at(-1);
    if (disk === undefined) throw new MeshError("MESH_E_BAD_OPTION", `host ${name} has no small disk`);
    return disk;
  }

  #clockFile({ name }: LabHost): string {
    return join(this.#lab.directory, `clock-${name}`);
  }

  #setClock(host: LabHost, aheadMs: number, rate: number): void {
    this.#clocks.add(host);
    writeFileSync(this.#clockFile(host), `+${aheadMs / 1_000}${rate === 1 ? "" : ` x${rate}`}\n`);
  }

  #limit(name: string, make: (pid: number) => ControlGroup): void {
    const host = this.#host(name);
    const pid = this.#pidOf(host.name);
    if (pid === undefined) throw new MeshError("MESH_E_BAD_OPTION", `no node runs on host ${name}`);
    if (this.#limits.has(host)) throw new MeshError("MESH_E_BAD_OPTION", `host ${name} has a limit already`);
    this.#limits.set(host, make(pid));
  }
}

function shiftedAddress(address: string): string {
  return address
    .split(".")
    .map((part, index) => (index === 2 ? `${Number(part) + SHIFTED_NETWORK}` : part))
    .join(".");
}

function fill(path: string): void {
  writeFileSync(path, "");
  try {
    for (;;) appendFileSync(path, CHUNK);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ENOSPC") throw error;
  }
  const { bavail } = statfsSync(path);
  if (bavail > 0) throw new Error(`${path}: ${bavail} blocks are still free`);
}

function within(what: string, value: unknown, most: number): number {
  if (typeof value !== "number" || !(value >= 0 && value <= most))
    throw new MeshError("MESH_E_BAD_OPTION", `${what}: ${JSON.stringify(value)} is not between 0 and ${most}`);
  return value;
}

function whole(what: string, value: unknown, most: number): number {
  if (!Number.isSafeInteger(value)) throw new MeshError("MESH_E_BAD_OPTION", `${what}: ${JSON.stringify(value)}`);
  return within(what, value, most);
}

/** Copies only the known fields and checks the range of each. */
function checkedShape(shape: LinkShape): LinkShape {
  const { cut, lossPercent, delayMs, jitterMs, rateKbit } = shape ?? {};
  return {
    ...(cut === undefined ? {} : { cut: cut === true }),
    ...(lossPercent === undefined ? {} : { lossPercent: within("lossPercent", lossPercent, 100) }),
    ...(delayMs === undefined ? {} : { delayMs: within("delayMs", delayMs, 60_000) }),
    ...(jitterMs === undefined ? {} : { jitterMs: within("jitterMs", jitterMs, 60_000) }),
    ...(rateKbit === undefined ? {} : { rateKbit: whole("rateKbit", rateKbit, 10_000_000) }),
  };
}
