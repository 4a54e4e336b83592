/** Starts the brokers of a home with two sites: two hubs of one mesh, or one Mosquitto that replaces both. */
import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { freePort } from "../kit/free-port.mjs";
import { temporaryDirectory } from "../kit/leftovers.mjs";
import { MESH_BIN } from "../kit/mesh-command.mjs";
import { linesOf } from "../kit/processes.mjs";
import { eventually } from "../kit/wait.mjs";
import { startProgram } from "./program.js";
import { startUplink, type UplinkEnd } from "./uplink.js";

export interface Sites {
  /** The MQTT ports of site one and site two. */
  readonly ports: readonly [number, number];
  stopOne(signal: NodeJS.Signals): Promise<void>;
  startOne(): Promise<void>;
  /**
   * Cuts the network between the hubs, and resolves when each has declared the other dead. Undefined if a single
   * Mosquitto replaces the hubs.
   */
  cutLink?(): Promise<void>;
  restoreLink?(): void;
  close?(): void;
}

export async function startHubs(): Promise<Sites> {
  const uplink = await startUplink();
  const ports = [await freePort(), await freePort()] as const;
  const optionsOfOne = hubOptions(ports[0], uplink.one);
  let one = await startHub("hub-one", optionsOfOne);
  const two = await startHub("hub-two", [...hubOptions(ports[1], uplink.two), "--seed", one.seed]);
  await eventually("the hubs are linked", () => one.log.some((line) => line.includes(`${two.name}: joined`)));
  return {
    ports,
    stopOne: (signal) => stop(one.child, signal),
    async startOne() {
      one = await startHub("hub-one", optionsOfOne);
    },
    async cutLink() {
      const deaths = [one.logsNext(`${two.name}: dead`), two.logsNext(`${one.name}: dead`)];
      uplink.cut();
      await Promise.all(deaths);
    },
    restoreLink: uplink.restore,
    close: uplink.close,
  };
}

const hubOptions = (port: number, { bind, advertise }: UplinkEnd) => [
  ...["--mesh", "home", "--type", "hub", "--mqtt", `${port}`, "--data-dir", temporaryDirectory()],
  ...["--bind", bind, "--advertise", advertise, "--no-demo", "--json", "--log-level", "info"],
];

async function startHub(label: string, options: readonly string[]) {
  const child = startProgram(label, process.execPath, [MESH_BIN, "node", ...options]);
  const [output, log] = [linesOf(child.stdout), linesOf(child.stderr)];
  const ready = await eventually(`${label} is ready`, () => output[0]);
  const { name, seed }: { name: string; seed: string } = JSON.parse(ready);
  const logsNext = (text: string) => {
    const from = log.length;
    return eventually(`${label} logs "${text}"`, () => log.slice(from).some((line) => line.includes(text)));
  };
  return { child, name, seed, log, logsNext };
}

/**
 * Starts one Mosquitto for both sites. It needs no persistence: a restart disconnects all devices, and they republish
 * their Home Assistant discovery messages when they reconnect.
 */
export async function startMosquitto(command: string): Promise<Sites> {
  const port = await freePort();
  let child: ChildProcess;
  const startOne = async () => {
    const started = startProgram("mosquitto", command, ["-p", `${port}`]);
    const log = linesOf(started.stderr);
    child = started;
    await eventually("Mosquitto is ready", () => log.some((line) => line.endsWith(" running")));
  };
  await startOne();
  return { ports: [port, port], startOne, stopOne: (signal) => stop(child, signal) };
}

async function stop(child: ChildProcess, signal: NodeJS.Signals): Promise<void> {
  child.kill(signal);
  await once(child, "exit");
}
