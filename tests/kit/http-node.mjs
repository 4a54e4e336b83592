/** A node with an HTTP address for clients, in a process that can be killed and started again. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { freePort } from "./free-port.mjs";
import { killOnExit, temporaryDirectory } from "./leftovers.mjs";
import { MESH_BIN, mesh } from "./mesh-command.mjs";
import { linesOf } from "./processes.mjs";
import { eventually } from "./wait.mjs";

export class HttpNode {
  /** @type {import("node:child_process").ChildProcess | undefined} */
  #child;
  /** @type {string[]} */
  #args;
  dataDir = temporaryDirectory();
  url = "";
  seed = "";

  /** @param {string[]} args */
  constructor(args) {
    this.#args = args;
  }

  /**
   * @param {...string} args Further arguments for `mesh node`. `--mesh shop --type desk` and the HTTP address are
   * always passed.
   */
  static async start(...args) {
    const node = new HttpNode(args);
    node.url = `http://127.0.0.1:${await freePort()}`;
    await node.restart();
    return node;
  }

  async restart() {
    const address = this.url.slice("http://".length);
    const own = ["node", "--mesh", "shop", "--type", "desk", "--no-demo", "--json", "--data-dir", this.dataDir];
    this.#child = spawn(process.execPath, [MESH_BIN, ...own, "--http", address, ...this.#args], {
      stdio: ["ignore", "pipe", "inherit"],
    });
    killOnExit(this.#child);
    const lines = linesOf(/** @type {import("node:stream").Readable} */ (this.#child.stdout));
    const ready = await eventually("the node is ready", () => lines.find((line) => line.includes('"ready"')));
    this.seed = JSON.parse(ready).seed;
  }

  /** Resolves when the process has ended. @param {NodeJS.Signals} [signal] */
  async kill(signal = "SIGKILL") {
    const child = /** @type {import("node:child_process").ChildProcess} */ (this.#child);
    if (child.exitCode !== null || child.signalCode !== null) return;
    child.kill(signal);
    await once(child, "exit");
  }

  /** @param {...string} rights such as `--append`, `orders` @returns {Promise<string>} */
  async addClient(...rights) {
    const [name = "test", ...flags] = rights;
    const { stdout, stderr } = await mesh(["client", "add", name, "--node", this.dataDir, ...flags]);
    if (!stdout.startsWith("mesh_")) throw new Error(stderr);
    return stdout.trim();
  }
}
