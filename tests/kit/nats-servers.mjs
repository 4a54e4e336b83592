/** Real `nats-server` processes on 127.0.0.1, by default three, set up like examples/nats-server.conf. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { NATS_SERVER } from "../../scripts/lib/nats-server.mjs";
import { freePort } from "./free-port.mjs";
import { killOnExit, temporaryDirectory } from "./leftovers.mjs";
import { HANG_LIMIT_MS } from "./wait.mjs";

const NAMES = ["n1", "n2", "n3"];
export const NATS_TOKEN = "test";
const SETTINGS = ["max_payload: 2MB", `authorization { token: "${NATS_TOKEN}" }`];
/**
 * A long timeout for requests to servers that stay alive. The client's default of five seconds can be too short on a
 * busy machine.
 */
export const PATIENT = { timeout: HANG_LIMIT_MS };

export class NatsServers {
  /** @type {Map<string, import("node:child_process").ChildProcess>} */
  #processes = new Map();
  #directory = temporaryDirectory();
  /** @type {string[]} */
  addresses = [];

  /** `settings` are further lines for each server. By default, they set a token and allow messages of 2 MB. */
  static async start(names = NAMES, settings = SETTINGS, sync = "always") {
    const servers = new NatsServers();
    const ports = await Promise.all(names.flatMap(() => [freePort(), freePort()]));
    const routes = names.map((_, index) => `nats://127.0.0.1:${ports[2 * index + 1]}`);
    for (const [index, name] of names.entries()) {
      const address = `127.0.0.1:${ports[2 * index]}`;
      const directory = join(servers.#directory, name);
      mkdirSync(directory);
      const lines = [
        `server_name: ${name}`,
        `listen: "${address}"`,
        ...settings,
        `jetstream { store_dir: "${directory}", sync_interval: "${sync}" }`,
      ];
      const listen = `127.0.0.1:${ports[2 * index + 1]}`;
      if (names.length > 1)
        lines.push(`cluster { name: test, listen: "${listen}", routes: ${JSON.stringify(routes)} }`);
      writeFileSync(servers.#configOf(name), lines.join("\n"));
      servers.addresses.push(address);
      servers.restart(name);
    }
    return servers;
  }

  /** @param {string} name */
  #configOf(name) {
    return join(this.#directory, `${name}.conf`);
  }

  get names() {
    return [...this.#processes.keys()];
  }

  /** @param {string} name */
  restart(name) {
    const child = spawn(NATS_SERVER, ["-c", this.#configOf(name), "-l", join(this.#directory, `${name}.log`)]);
    killOnExit(child);
    this.#processes.set(name, child);
  }

  /** @param {string} name */
  async kill(name) {
    const child = this.#processes.get(name);
    if (child === undefined || child.exitCode !== null || child.signalCode !== null) return;
    child.kill("SIGKILL");
    await once(child, "exit");
  }

  async stop() {
    await Promise.all(this.names.map((name) => this.kill(name)));
  }

  /**
   * Kills all servers, calls `work` with the directory of their files, and starts them again.
   * @param {(directory: string) => void} [work]
   */
  async restartAll(work) {
    await this.stop();
    work?.(this.#directory);
    for (const name of this.names) this.restart(name);
  }
}
