/** A closed mesh that a test sets up with `mesh` commands, as its operator would. */
import { spawn } from "node:child_process";
import { type MeshNode, startNode } from "meshwork";
import { expect } from "vitest";
import { firstLine } from "../kit/joined-node.mjs";
import { killOnExit, temporaryDirectory } from "../kit/leftovers.mjs";
import { MESH_BIN, mesh } from "../kit/mesh-command.mjs";

/**
 * The time limit for starting a gateway. It is shorter than the test's timeout, so that the test can still show the
 * gateway's errors.
 */
const START_MS = 120_000;

export const call = { timeoutMs: 60_000 };

export class Site {
  /** The working directory of the operator's commands. */
  readonly home = temporaryDirectory();
  readonly #name: string;
  readonly #nodes: MeshNode[] = [];

  constructor(name: string) {
    this.#name = name;
  }

  /** Creates the mesh, with a gateway that may invite others. */
  async start(): Promise<void> {
    await this.run("authority", "create", this.#name, "--closed");
    await this.gateway();
  }

  async close(): Promise<void> {
    await Promise.all(this.#nodes.map((node) => node.close()));
  }

  /** Runs a `mesh` command, and returns what it prints. */
  async run(...args: string[]): Promise<string> {
    const { code, stdout, stderr } = await mesh(args, {}, this.home);
    expect([code, stderr]).toEqual([0, expect.any(String)]);
    return stdout.trim();
  }

  /** Starts a process with a gateway. */
  async gateway(env: Record<string, string> = {}): Promise<void> {
    const options = ["--json", "--no-demo", "--mesh", this.#name, "--type", "gateway"];
    const gateway = spawn(process.execPath, [MESH_BIN, "node", ...options], {
      stdio: ["ignore", "pipe", "pipe"],
      cwd: this.home,
      env: { ...process.env, ...env },
    });
    killOnExit(gateway);
    let errors = "";
    gateway.stderr.on("data", (text) => {
      errors += text;
    });
    const timer = setTimeout(() => gateway.kill("SIGKILL"), START_MS);
    await firstLine(gateway)
      .catch((error) => expect.fail(`a gateway of ${this.#name} has ${error.message}: ${errors}`))
      .finally(() => clearTimeout(timer));
  }

  /** Starts a node in this process. */
  async node(type: string): Promise<MeshNode> {
    const ticket = await this.run("invite", "--type", type);
    const node = await startNode({ ticket, type, dataDir: temporaryDirectory(), sharedProcess: true });
    this.#nodes.push(node);
    await node.joined(call);
    return node;
  }
}

/** The code with which the call fails, or `ok`. */
export const codeOf = (work: Promise<unknown>): Promise<string> =>
  work.then(
    () => "ok",
    (error) => error.code,
  );
