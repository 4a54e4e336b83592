/**
 * Answers the probes of Kubernetes and load balancers.
 *
 * - `GET /livez` returns 200 as long as the event loop is responsive.
 * - `GET /readyz` returns 200 when the node is ready, otherwise 503 with the reason.
 *
 * Answers contain no secrets, so no token is needed. The server closes each connection after its answer or after 5 s.
 * If 16 connections are open, a new connection replaces the oldest one, so that idle connections cannot block the
 * probes. The server runs until the process ends, but does not keep the process alive.
 */
import { once } from "node:events";
import { createServer } from "node:http";
import type { Socket } from "node:net";
import { MeshError, parseListenAddress } from "@meshwork/base";
import { OpenConnections } from "@meshwork/node/parts";

export const MAX_CONNECTIONS = 16;
const REQUEST_TIMEOUT_MS = 5_000;

/**
 * Starts the HTTP server for health probes, or throws MESH_E_BAD_OPTION, MESH_E_PORT_TAKEN or MESH_E_BIND. The callback
 * `obstacle` returns why the node is not ready, or undefined if the node is ready.
 */
export async function serveHealth(address: string, obstacle: () => string | undefined) {
  const parsed = parseListenAddress(address);
  if ("why" in parsed)
    throw new MeshError("MESH_E_BAD_OPTION", `--health (MESH_HEALTH) is ${JSON.stringify(address)}: ${parsed.why}`);
  const { port } = parsed;
  const server = createServer({ requestTimeout: REQUEST_TIMEOUT_MS, maxHeaderSize: 4_096 }, (request, response) => {
    const path = request.url?.replace(/\?.*$/, "");
    const isRead = request.method === "GET" || request.method === "HEAD";
    const why = path === "/readyz" ? obstacle() : undefined;
    const known = path === "/livez" || path === "/readyz";
    const status = !known ? 404 : !isRead ? 405 : why === undefined ? 200 : 503;
    const text = !known ? "use /livez or /readyz" : !isRead ? "use GET" : (why ?? "ok");
    response.writeHead(status, {
      "content-type": "text/plain; charset=utf-8",
      "cache-control": "no-store",
      connection: "close",
    });
    response.end(`${text}\n`);
  });
  const connections = new OpenConnections({ total: MAX_CONNECTIONS });
  server.prependListener("connection", (socket: Socket) => void connections.add(socket));
  server.setTimeout(REQUEST_TIMEOUT_MS);
  try {
    // Without a host, Node.js listens on all IPv4 and IPv6 addresses, or only on IPv4 if the machine has no IPv6.
    await once(server.listen({ ...(parsed.ip !== "::" && { host: parsed.ip }), port, exclusive: true }), "listening");
  } catch (cause) {
    const code = (cause as NodeJS.ErrnoException).code === "EADDRINUSE" ? "MESH_E_PORT_TAKEN" : "MESH_E_BIND";
    throw new MeshError(code, `${address} of --health (MESH_HEALTH)`, { cause });
  }
  server.on("error", () => {});
  server.unref();
  const bound = server.address();
  return {
    port: typeof bound === "object" && bound !== null ? bound.port : port,
    close: () => {
      server.close();
      server.closeAllConnections();
    },
  };
}
