/**
 * Runs a program of this package in the network lab's "hub". That is the network namespace of the lab's bridge, not an
 * MQTT hub. The program sends an IPC message when it is ready, and acknowledges each message that it has handled. The
 * caller is responsible for ending the program, which otherwise ends with this process.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { MeshError } from "@meshwork/base";
import { entryPath } from "../entries.js";
import { type LabHost, onHost } from "./host.js";

export class HubProcess {
  readonly #child: ChildProcess;
  /** Rejects when the program has ended. */
  readonly #ended: Promise<never>;

  /** Starts the program and calls `note` with its pid. Rejects with MESH_E_LAB_FAILED if the program does not start. */
  static async start(
    hub: Pick<LabHost, "namespace">,
    program: "services" | "switch",
    note: (pid: number) => void,
  ): Promise<HubProcess> {
    const [command, ...args] = [...onHost(hub), process.execPath, entryPath(program)] as [string, ...string[]];
    const started = new HubProcess(spawn(command, args, { stdio: ["ignore", "ignore", "inherit", "ipc"] }), program);
    if (started.#child.pid !== undefined) note(started.#child.pid);
    await started.#answer();
    return started;
  }

  private constructor(child: ChildProcess, program: string) {
    this.#child = child;
    this.#ended = once(child, "exit").then(() => {
      throw new MeshError("MESH_E_LAB_FAILED", `the lab's process for the ${program} has ended`);
    });
    this.#ended.catch(() => {});
  }

  async tell(message: object): Promise<void> {
    this.#child.send(message);
    await this.#answer();
  }

  async end(): Promise<void> {
    this.#child.kill("SIGKILL");
    await this.#ended.catch(() => {});
  }

  async #answer(): Promise<void> {
    await Promise.race([once(this.#child, "message"), this.#ended]);
  }
}
