/**
 * Connects the chaos run to the `NodeAgent` in a node's process. The connection carries calls to the agent, and the
 * directory changes that the agent reports. A call ends when it is answered, when it times out, or when the connection
 * closes. A `ClusterNode` owns the connection, and opens a new one each time its node restarts.
 */
import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { MeshError } from "@meshwork/base";
import type { AgentCall, AgentInput, AgentMessage, AgentOutput, AgentRequest, Told } from "./agent-protocol.js";

const CONNECT_TIMEOUT_MS = 5_000;
const RETRY_MS = 50;
/**
 * The timeout for calls to a chaos agent, the test code that runs in a node's process. It is longer than any timeout
 * inside the agent, so only a frozen agent exceeds it.
 */
const CALL_TIMEOUT_MS = 15_000;

interface Waiting {
  readonly resolve: (value: unknown) => void;
  readonly reject: (error: Error) => void;
  readonly timer: NodeJS.Timeout;
}

export class AgentConnection {
  readonly #socket: Socket;
  readonly #waiting = new Map<number, Waiting>();
  #calls = 0;
  #ended = false;

  /**
   * Connects to a chaos agent, the test code that runs in a node's process. It retries for up to 5 s, because a node is
   * reported as ready shortly before its agent listens. After that, it throws MESH_E_AGENT.
   */
  static async open(path: string, onTold: (told: Told) => void): Promise<AgentConnection> {
    const deadlineMs = performance.now() + CONNECT_TIMEOUT_MS;
    for (;;) {
      const socket = connect(path);
      try {
        await once(socket, "connect");
        return new AgentConnection(socket, onTold);
      } catch (error) {
        if (performance.now() > deadlineMs)
          throw new MeshError("MESH_E_AGENT", `its agent does not listen: ${(error as Error).message}`, {
            cause: error,
          });
        await sleep(RETRY_MS);
      }
    }
  }

  private constructor(socket: Socket, onTold: (told: Told) => void) {
    this.#socket = socket;
    socket.on("error", () => socket.destroy());
    socket.on("close", () => {
      this.#ended = true;
      for (const call of [...this.#waiting.keys()])
        this.#settle(call)?.reject(new MeshError("MESH_E_AGENT", "the process has ended"));
    });
    onLines<AgentMessage>(socket, (message) => {
      if (message.kind === "told") onTold(message);
      else if (message.kind === "answer") this.#settle(message.call)?.resolve(message.value);
      else this.#settle(message.call)?.reject(Object.assign(new Error(message.message), { code: message.code }));
    });
  }

  get isOpen(): boolean {
    return !this.#ended;
  }

  call<K extends AgentCall>(kind: K, input: AgentInput<K>, timeoutMs = CALL_TIMEOUT_MS): Promise<AgentOutput<K>> {
    if (this.#ended) return Promise.reject(new MeshError("MESH_E_AGENT", `${kind}: the process has ended`));
    const call = ++this.#calls;
    return new Promise((resolve, reject) => {
      const timer = setTimeout(() => {
        this.#settle(call)?.reject(new MeshError("MESH_E_AGENT", `${kind}: no answer within ${timeoutMs} ms`));
      }, timeoutMs);
      this.#waiting.set(call, { resolve: resolve as (value: unknown) => void, reject, timer });
      this.#socket.write(`${JSON.stringify({ call, kind, input } satisfies AgentRequest)}\n`, (error) => {
        if (error) this.#settle(call)?.reject(error);
      });
    });
  }

  close(): void {
    this.#socket.destroy();
  }

  #settle(call: number): Waiting | undefined {
    const waiting = this.#waiting.get(call);
    clearTimeout(waiting?.timer);
    this.#waiting.delete(call);
    return waiting;
  }
}

/**
 * Calls `handle` with each line of JSON that arrives on the socket. A line that does not parse is skipped, because a
 * sender that is killed while writing leaves an incomplete line.
 */
export function onLines<T>(socket: Socket, handle: (message: T) => void): void {
  // readline re-emits the socket's errors, so it needs an error listener of its own.
  const lines = createInterface({ input: socket }).on("error", () => socket.destroy());
  lines.on("line", (line) => {
    let message: T;
    try {
      message = JSON.parse(line);
    } catch {
      return;
    }
    handle(message);
  });
}
