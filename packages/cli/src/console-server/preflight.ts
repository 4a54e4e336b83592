/**
 * Checks that the console's port is free and that no other cluster uses the data directory. The checks run first, so
 * that these problems cannot leave a cluster half started.
 */
import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { attempt, MeshError } from "@meshwork/base";
import { makeDirectory } from "@meshwork/node";
import { findPortOwner, isRunning } from "@meshwork/telemetry/process";
import { readConsoleFile, removeConsoleFile } from "../console-client/console-file.js";

/**
 * Checks that the port is free, and returns it. For port 0, it picks a free port, because the nodes need the console's
 * address before the console listens. Throws MESH_E_BIND or MESH_E_PORT_TAKEN. The second error names the process that
 * uses the port, if the system reveals it.
 */
export async function freePort(host: string, port: number): Promise<number> {
  const server = createServer();
  try {
    await once(server.listen({ host, port, exclusive: true }), "listening");
    return (server.address() as AddressInfo).port;
  } catch (cause) {
    const { code, message } = cause as NodeJS.ErrnoException;
    if (code === "EADDRINUSE") throw portTaken(port);
    throw new MeshError("MESH_E_BIND", `${host}:${port}: ${message}`, { cause });
  } finally {
    await new Promise((done) => server.close(done));
  }
}

export function portTaken(port: number): MeshError {
  const owner = findPortOwner(port);
  const holder =
    owner === undefined
      ? "a process that cannot be identified"
      : `process ${owner.pid} (${owner.command || "unknown command"})`;
  return new MeshError("MESH_E_PORT_TAKEN", `port ${port} is held by ${holder}`);
}

/**
 * Creates the data directory if it is missing. Throws MESH_E_CLUSTER_RUNNING if `consoleFile` (console.json) shows that
 * a running launcher already uses the directory.
 */
export function claimDataDir(dataDir: string, consoleFile: string): void {
  try {
    makeDirectory(dataDir, 0o700);
  } catch (error) {
    throw new MeshError("MESH_E_DATA_DIR", `${dataDir}: ${(error as Error).message}`, { cause: error });
  }
  // Ignore a damaged console.json. It cannot belong to a running cluster, and it will be overwritten.
  const file = attempt(() => readConsoleFile(consoleFile));
  if (file === undefined) return;
  if (isRunning(file)) {
    throw new MeshError(
      "MESH_E_CLUSTER_RUNNING",
      `${dataDir}: \`mesh up\` with pid ${file.pid}, console at ${file.url}`,
    );
  }
  removeConsoleFile(consoleFile, file.token);
}
