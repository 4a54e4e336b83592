/**
 * An agent is the code inside a process through which a chaos run observes that process and injects faults. This module
 * serves the agent on a Unix socket. The socket is in a directory that only the user who runs the cluster can access
 * (places.ts). Serving the agent over the mesh instead would add to the traffic under test, and would let peers inject
 * faults. The agent serves one connection at a time: a new connection replaces the previous one.
 */
import { rmSync } from "node:fs";
import { createServer, type Socket } from "node:net";
import { join } from "node:path";
import type { MeshNode } from "@meshwork/node";
import { onLines } from "./agent-connection.js";
import type { AgentCall, AgentInput, AgentMessage, AgentRequest } from "./agent-protocol.js";
import { NodeAgent } from "./node-agent.js";
import { chaosDirectory, DIRECTORY_VARIABLE, socketOf } from "./places.js";
import { readProcessFigures } from "./process-figures.js";

/** Resolves when the socket listens. The server does not keep the process alive. */
export async function serveNodeAgent(node: MeshNode): Promise<void> {
  const directory = process.env[DIRECTORY_VARIABLE] ?? chaosDirectory(process.ppid);
  await serve(directory, new NodeAgent(node, directory));
}

/**
 * Opens the socket through which a chaos run observes the console's or the launcher's process. Through this socket, the
 * run can read the process's resource usage, but cannot inject faults.
 */
export async function serveProcessAgent(launcherPid: number): Promise<void> {
  await serve(chaosDirectory(launcherPid), {
    open: () => {},
    shut: () => {},
    answer: async (_, input) => readProcessFigures((input as AgentInput<"figures">).collect),
  });
}

interface Agent {
  open(post: (message: AgentMessage) => void): void;
  shut(): void;
  answer(kind: AgentCall, input: unknown): Promise<unknown>;
}

async function serve(directory: string, agent: Agent): Promise<void> {
  // Open standard error now. Otherwise Node.js would open it when the first socket closes, and a soak test would report
  // the new handle as a leak.
  void process.stderr;
  let current: Socket | undefined;
  const server = createServer((socket) => {
    current?.destroy();
    current = socket;
    socket.unref();
    socket.on("error", () => socket.destroy());
    socket.on("close", () => {
      if (current !== socket) return;
      current = undefined;
      agent.shut();
    });
    const post = (message: AgentMessage) => socket.write(`${JSON.stringify(message)}\n`);
    agent.open(post);
    onLines<AgentRequest>(socket, ({ call, kind, input }) => {
      agent.answer(kind, input).then(
        (value) => post({ kind: "answer", call, value }),
        ({ code, message }: { code?: unknown; message?: unknown }) =>
          post({ kind: "error", call, code: typeof code === "string" ? code : "MESH_E_AGENT", message: `${message}` }),
      );
    });
  });
  const path = join(directory, socketOf(process.pid));
  rmSync(path, { force: true });
  await new Promise<void>((resolve, reject) => {
    server.once("error", reject);
    server.listen(path, resolve);
  });
  server.unref();
}
