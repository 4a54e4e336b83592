/** Runs examples/fleet.mjs with each of its programs on a host of its own, and reads what they have stored. */
import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync, existsSync, mkdirSync, openSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { eventsOf, Log, NodeDisk, Position } from "@meshwork/log";
import { Lab, type LabHost } from "meshwork/chaos";
import { killOnExit, temporaryDirectory } from "../../kit/leftovers.mjs";
import { eventually } from "../../kit/wait.mjs";

const PROGRAM = join(import.meta.dirname, "..", "..", "..", "examples", "fleet.mjs");

export interface Reading {
  readonly n: number;
  readonly sensor: string;
  readonly at: number;
  readonly celsius: number;
}

interface Program {
  readonly role: string;
  readonly host: LabHost;
  readonly seeds: readonly string[];
  process: ChildProcess;
}

export class Fleet {
  readonly #lab: Lab;
  readonly #directory = temporaryDirectory();
  readonly #programs = new Map<string, Program>();
  readonly #diskBytes: number | undefined;
  readonly #disks: string[] = [];

  private constructor(lab: Lab, diskBytes: number | undefined) {
    this.#lab = lab;
    this.#diskBytes = diskBytes;
  }

  /** With `diskBytes`, each program has a disk of its own. */
  static async up(diskBytes?: number): Promise<Fleet> {
    return new Fleet(await Lab.up(), diskBytes);
  }

  async down(): Promise<void> {
    await Promise.all([...this.#programs.keys()].map((name) => this.kill(name)));
    for (const disk of this.#disks) execFileSync("umount", ["--lazy", disk]);
    await this.#lab.down();
  }

  add(name: string, role: string, seeds: readonly string[] = []): void {
    const host = this.#lab.addHost();
    if (this.#diskBytes !== undefined) {
      mkdirSync(this.diskOf(name), { recursive: true });
      execFileSync("mount", ["-t", "tmpfs", "-o", `size=${this.#diskBytes}`, "tmpfs", this.diskOf(name)]);
      this.#disks.push(this.diskOf(name));
    }
    this.#programs.set(name, { role, host, seeds, process: this.#spawn(name, role, host, seeds) });
  }

  #spawn(name: string, role: string, { namespace, address }: LabHost, seeds: readonly string[]): ChildProcess {
    const output = openSync(this.#outputOf(name), "a");
    const child = spawn("ip", ["netns", "exec", namespace, process.execPath, PROGRAM, role, name, ...seeds], {
      cwd: this.#directory,
      env: { ...process.env, MESH_BIND_ADDR: `${address}:4000` },
      stdio: ["ignore", output, output],
    });
    killOnExit(child);
    return child;
  }

  diskOf(name: string): string {
    return join(this.#directory, ".mesh/fleet", name);
  }

  #outputOf(name: string): string {
    return join(this.#directory, `${name}.log`);
  }

  async seedOf(collector: string): Promise<string> {
    const seedIn = () => /[0-9a-f]{64}@\S+/.exec(readFileSync(this.#outputOf(collector), "utf8"))?.[0];
    return eventually(`${collector} prints its seed`, seedIn);
  }

  signal(name: string, signal: NodeJS.Signals): void {
    this.#programs.get(name)!.process.kill(signal);
  }

  async kill(name: string, signal: NodeJS.Signals = "SIGKILL"): Promise<void> {
    const { process } = this.#programs.get(name)!;
    if (process.exitCode !== null || process.signalCode !== null) return;
    const exited = once(process, "exit");
    process.kill(signal);
    await exited;
  }

  restart(name: string): void {
    const program = this.#programs.get(name)!;
    program.process = this.#spawn(name, program.role, program.host, program.seeds);
  }

  /** Cuts the network between the named programs and all other programs. */
  async separate(names: readonly string[]): Promise<void> {
    const cutOff = names.map((name) => this.#programs.get(name)!.host);
    const others = this.#lab.hosts.filter((host) => !cutOff.includes(host));
    for (const host of cutOff) await this.#lab.links.uplink(host, others, { cut: true });
  }

  async reconnect(): Promise<void> {
    await this.#lab.links.clear();
  }

  /** Returns the readings on a sensor's own disk. It reads a copy of the files, so the sensor may be running. */
  async written(sensor: string): Promise<Reading[]> {
    const copy = temporaryDirectory();
    cpSync(join(this.diskOf(sensor), "topics/office/readings"), copy, { recursive: true });
    const sign = () => {
      throw new Error("this copy is only for reading");
    };
    const log = await Log.open({ disk: new NodeDisk(copy), topic: "office/readings", id: "0".repeat(64), sign });
    const readings: Reading[] = [];
    for await (const batches of log.read(new Position())) {
      for (const batch of batches) {
        let { first: n } = batch;
        for (const event of eventsOf(batch)) readings.push({ n: n++, ...JSON.parse(event.toString()) });
      }
    }
    await log.close();
    rmSync(copy, { recursive: true });
    return readings;
  }

  /** Returns the readings that the collector has received from the sensor. */
  collected(collector: string, sensor: string): Reading[] {
    const file = join(this.diskOf(collector), "readings.jsonl");
    const lines = existsSync(file) ? readFileSync(file, "utf8").split("\n").slice(0, -1) : [];
    const readings = lines.flatMap((line): Reading[] => JSON.parse(line).readings);
    return readings.filter((reading) => reading.sensor === sensor);
  }
}
