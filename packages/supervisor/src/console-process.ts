/**
 * Runs the console's process. The console is an ordinary node of type `console` that also serves HTTP. If the console
 * dies, the other nodes keep running. The console is then restarted within 5 s with the same port, token and identity.
 * After `close()` it is not restarted. A supervisor has at most one console.
 */
import type { Socket } from "node:net";
import { parseChildMessage } from "./child-protocol.js";
import { createLink, type Handlers, type Link, type OperationTable } from "./console-link.js";
import { SupervisorError } from "./errors.js";
import { ManagedChild, type ManagedChildOptions } from "./managed-child.js";
import { bootExit } from "./node-process.js";
import type { ReadyInfo, SupervisorEvent } from "./types.js";

export interface ConsoleOptions {
  /** JavaScript file of the console. */
  readonly entry: string;
  /** The mesh of which the console is a member. The console observes all other meshes that the supervisor runs. */
  readonly mesh: string;
  /** The console's HTTP port. 0 selects a free port, which the console uses again when it restarts. */
  readonly port: number;
  readonly token: string;
  /**
   * Additional environment variables for the console's process. Only the launcher's own code sets them. They never come
   * from an API request.
   */
  readonly env?: Readonly<Record<string, string>>;
  /**
   * Handlers for additional operations that the console can call on the supervisor, besides the built-in operations.
   */
  readonly handlers?: Handlers<OperationTable>;
  readonly nodeArgs?: readonly string[];
  /**
   * The time within which the console must listen after its first start. Default 60,000. The limit is generous because
   * a busy machine starts slowly, and the cluster cannot be used without the console.
   */
  readonly listenTimeoutMs?: number;
}

/**
 * The delays before successive attempts to restart the console. The last delay is used for all further attempts. The
 * delays are short, because a console that has died should be running again within 5 s.
 */
const BACKOFF_MS = [50, 500, 1_000, 2_000] as const;
const HEALTHY_AFTER_MS = 30_000;
const DEFAULT_LISTEN_TIMEOUT_MS = 60_000;
const FAILED_EXIT_MS = 500;

export class ConsoleProcess {
  port: number;
  restarts = 0;
  /** What the console's node reported when it became ready. Undefined while the console starts. */
  info: ReadyInfo | undefined;
  readonly #options: ConsoleOptions;
  readonly #childOptions: (port: number) => ManagedChildOptions;
  readonly #emit: (event: SupervisorEvent) => void;
  #child: ManagedChild | undefined;
  #link: Link<OperationTable> | undefined;
  #timer: NodeJS.Timeout | undefined;
  #attempt = 0;
  #closed = false;
  #hasListened = false;
  #startedAt = 0;
  /** Resolves or rejects the promise of `start`. It is used only for the console's first start. */
  #settleFirst: { resolve: () => void; reject: (error: SupervisorError) => void } | undefined;

  constructor(
    options: ConsoleOptions,
    childOptions: (port: number) => ManagedChildOptions,
    emit: (event: SupervisorEvent) => void,
  ) {
    this.port = options.port;
    this.#options = options;
    this.#childOptions = childOptions;
    this.#emit = emit;
  }

  get pid(): number | undefined {
    return this.#child?.pid;
  }

  /**
   * Resolves when the console listens. If it fails before that, the promise rejects with the console's own error, and the console is not restarted.
   */
  async start(): Promise<void> {
    const { listenTimeoutMs = DEFAULT_LISTEN_TIMEOUT_MS } = this.#options;
    let timer: NodeJS.Timeout | undefined;
    try {
      await new Promise<void>((resolve, reject) => {
        this.#settleFirst = { resolve, reject };
        timer = setTimeout(() => {
          reject(new SupervisorError("MESH_E_BOOT_TIMEOUT", `the console does not listen after ${listenTimeoutMs} ms`));
        }, listenTimeoutMs);
        this.#fork();
      });
    } catch (error) {
      this.#closed = true;
      this.#child?.signal("SIGKILL");
      throw error;
    } finally {
      clearTimeout(timer);
    }
  }

  /** Calls an operation in the console's process. Rejects with MESH_E_CONSOLE_GONE while the console is down. */
  call: Link<OperationTable>["call"] = (operation, params, options) =>
    this.#link === undefined
      ? Promise.reject(new SupervisorError("MESH_E_CONSOLE_GONE", operation))
      : this.#link.call(operation, params, options);

  announce(event: string, data: unknown): void {
    this.#link?.announce(event, data);
  }

  /**
   * Hands a TCP connection that the launcher has accepted over to the console. If the console is down, the connection
   * is closed.
   */
  handOver(socket: Socket): void {
    const child = this.#child?.process;
    if (child?.connected !== true) socket.destroy();
    else child.send({ kind: "connection" }, socket, {}, (error) => error && socket.destroy());
  }

  async stop(reason: string, graceMs: number): Promise<void> {
    this.#closed = true;
    clearTimeout(this.#timer);
    await this.#child?.stop(reason, graceMs);
  }

  sizes() {
    return this.#link?.sizes();
  }

  #fork(): void {
    this.#startedAt = performance.now();
    const child = new ManagedChild(this.#childOptions(this.port));
    child.process.on("message", (raw) => this.#onMessage(child, raw));
    this.#child = child;
    const link = createLink(child.process, this.#options.handlers ?? {}, "MESH_E_CONSOLE_GONE");
    this.#link = link;
    void child.exited.then((exit) => {
      link.close();
      if (this.#child !== child) return;
      this.#child = undefined;
      this.#link = undefined;
      this.info = undefined;
      this.#emit({ kind: "console-exited" });
      this.#settleFirst?.reject(bootExit(child, exit));
      if (!this.#closed && this.#hasListened) this.#planRespawn();
    });
  }

  #planRespawn(): void {
    if (performance.now() - this.#startedAt > HEALTHY_AFTER_MS) this.#attempt = 0;
    const delayMs = BACKOFF_MS[Math.min(this.#attempt, BACKOFF_MS.length - 1)] ?? 0;
    this.#attempt += 1;
    this.#timer = setTimeout(() => {
      this.restarts += 1;
      this.#fork();
    }, delayMs);
  }

  #onMessage(child: ManagedChild, raw: unknown): void {
    const message = parseChildMessage(raw);
    if (message === undefined || this.#child !== child) return;
    if (message.kind === "listening") {
      this.#hasListened = true;
      this.port = message.port;
      this.#emit({ kind: "console-listening", restarts: this.restarts });
      this.#settleFirst?.resolve();
    } else if (message.kind === "ready" && message.pid === child.pid) {
      const { kind: _, slot: __, ...info } = message;
      this.info = info;
      this.#emit({ kind: "console-ready", info });
    } else if (message.kind === "failed") {
      this.#settleFirst?.reject(
        new SupervisorError("MESH_E_SPAWN_FAILED", `console: ${message.code}: ${message.message}`, { child: message }),
      );
      // Kill a console that has reported a failure but does not exit, because the restart waits for its exit.
      const timer = setTimeout(() => child.signal("SIGKILL"), FAILED_EXIT_MS);
      void child.exited.then(() => clearTimeout(timer));
    }
  }
}
