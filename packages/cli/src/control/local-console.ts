/**
 * Serves the console's API inside a node, for the commands that run in that node. The server listens on loopback with a
 * random token. It starts when a command first needs it, and stops when no command has used it for a minute.
 */
import { randomBytes } from "node:crypto";
import type { RunningConsole } from "@meshwork/console";
import type { DirectoryChange, MeshNode } from "@meshwork/node";
import type { ConsoleAddress, StartConsole } from "../terminal/command.js";

const IDLE_MS = 60_000;
/** This console's memory limits for traces and history, as a fraction of a normal console's limits. */
const KEEP = 0.1;
/** The maximum number of directory changes that are kept for `mesh events`. */
const MAX_CHANGES = 256;

export class LocalConsole {
  readonly #node: MeshNode;
  readonly #stopRecording: () => void;
  #past: { readonly atMs: number; readonly change: DirectoryChange }[] = [];
  #running: Promise<{ readonly console: RunningConsole; readonly address: ConsoleAddress }> | undefined;
  #users = 0;
  #idle: NodeJS.Timeout | undefined;

  constructor(node: MeshNode) {
    this.#node = node;
    this.#stopRecording = node.directory.onChange((change) => {
      this.#past.push({ atMs: performance.now(), change });
      if (this.#past.length > 2 * MAX_CHANGES) this.#past = this.#past.slice(-MAX_CHANGES);
    });
  }

  /**
   * Starts the console if necessary, and returns its address. The caller must call `release` when its command has
   * ended.
   */
  async open(
    load: () => Promise<StartConsole>,
  ): Promise<{ readonly address: ConsoleAddress; readonly release: () => void }> {
    this.#users += 1;
    clearTimeout(this.#idle);
    const release = () => {
      this.#users -= 1;
      if (this.#users > 0) return;
      this.#idle = setTimeout(() => this.#end(), IDLE_MS);
      this.#idle.unref();
    };
    try {
      this.#running ??= this.#start(load);
      const { address } = await this.#running;
      return { address, release };
    } catch (error) {
      this.#running = undefined;
      release();
      throw error;
    }
  }

  close(): void {
    this.#stopRecording();
    clearTimeout(this.#idle);
    this.#end();
  }

  async #start(load: () => Promise<StartConsole>) {
    const startConsole = await load();
    const token = randomBytes(32).toString("hex");
    const nowMs = performance.now();
    const past = this.#past.slice(-MAX_CHANGES).map(({ atMs, change }) => ({ agoMs: nowMs - atMs, change }));
    const console = await startConsole({
      node: this.#node,
      port: 0,
      token,
      past,
      limits: { keep: KEEP, requestsPerSecond: 0 },
    });
    return { console, address: { url: console.url, token } };
  }

  #end(): void {
    const running = this.#running;
    this.#running = undefined;
    void running?.then(({ console }) => console.close()).catch(() => {});
  }
}
