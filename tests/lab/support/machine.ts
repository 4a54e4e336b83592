/**
 * Simulates a user's machine in the network lab. It consists of a lab host, a home directory, and one long-running
 * program.
 */
import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { closeSync, existsSync, openSync, readFileSync, rmSync } from "node:fs";
import { isBuiltin } from "node:module";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import type { Lab, LabHost } from "meshwork/chaos";
import { NEWER_NODE, nodeBinary } from "../../../scripts/lib/suites.mjs";
import { killOnExit, temporaryDirectory } from "../../kit/leftovers.mjs";
import { MESH_BIN } from "../../kit/mesh-command.mjs";
import { startOnHost } from "./start-on-host.js";

/** A version of Node.js that has SQLite. */
export const NODE = isBuiltin("node:sqlite") ? process.execPath : nodeBinary(NEWER_NODE);

const AGAIN_MS = 1_000;

export class Machine {
  readonly home = temporaryDirectory();
  readonly host: LabHost;
  readonly #lab: Lab;
  readonly #program: readonly string[];
  readonly #env: NodeJS.ProcessEnv;
  #child: ChildProcess | undefined;

  /** `program` is the path of a script, followed by its arguments. */
  constructor(lab: Lab, host: LabHost, program: readonly string[], env: NodeJS.ProcessEnv = {}) {
    this.#lab = lab;
    this.host = host;
    this.#program = program;
    const { XDG_CACHE_HOME: _, ...inherited } = process.env;
    this.#env = { ...inherited, HOME: this.home, ...env };
  }

  /** What the program has printed since the first start. */
  get output(): string {
    const file = join(this.home, "log");
    return existsSync(file) ? readFileSync(file, "utf8") : "";
  }

  /** Starts the program, and restarts it whenever it exits by itself, as a service manager would. */
  start(env: NodeJS.ProcessEnv = {}): void {
    const log = openSync(join(this.home, "log"), "a");
    const child = this.#spawn(this.#program, env, log);
    closeSync(log);
    this.#child = child;
    const startAgain = () => this.#child === child && this.start(env);
    child.once("exit", () => setTimeout(startAgain, AGAIN_MS));
  }

  signal(signal: NodeJS.Signals): void {
    this.#child?.kill(signal);
  }

  async stop(signal: NodeJS.Signals = "SIGKILL"): Promise<void> {
    const child = this.#child;
    this.#child = undefined;
    if (child === undefined || child.exitCode !== null || child.signalCode !== null) return;
    const ended = once(child, "exit");
    child.kill(signal);
    await ended;
  }

  async restart(signal?: NodeJS.Signals, env?: NodeJS.ProcessEnv): Promise<void> {
    await this.stop(signal);
    this.start(env);
  }

  /** Stops the program, and deletes its node's data. */
  async loseDisk(): Promise<void> {
    await this.stop();
    rmSync(join(this.home, ".mesh"), { recursive: true });
  }

  /**
   * Runs a command on this machine in a separate process, and returns what the command prints. The command is a script
   * with its arguments, or `-e` with code for Node.js.
   */
  async run(...command: readonly string[]): Promise<string> {
    const child = this.#spawn(command, { MESH_TICKET: "" }, "pipe");
    const [out, errors] = await Promise.all([text(child.stdout!), text(child.stderr!), once(child, "close")]);
    // Accept exit code 3 too. It means that a change to the mesh was saved, but no node was running to receive it.
    if (child.exitCode !== 0 && child.exitCode !== 3)
      throw new Error(`${command.join(" ")}: exit code ${child.exitCode}, ${errors}`);
    return out.trim();
  }

  mesh(...args: readonly string[]): Promise<string> {
    return this.run(MESH_BIN, ...args);
  }

  #spawn(command: readonly string[], env: NodeJS.ProcessEnv, output: number | "pipe"): ChildProcess {
    const options = { cwd: this.home, env: { ...this.#env, ...env }, stdio: ["ignore", output, output] as const };
    const program = command[0]!.endsWith(".py") ? "python3" : NODE;
    const child = startOnHost(this.#lab, this.host, command, { ...options, stdio: [...options.stdio] }, program);
    killOnExit(child);
    return child;
  }
}
