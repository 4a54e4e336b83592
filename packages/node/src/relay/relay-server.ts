/**
 * Implements a relay, which forwards datagrams between nodes that cannot reach each other directly. Each of the nodes
 * opens a connection to the relay. The relay speaks iroh's relay protocol (relay-protocol.ts), so iroh programs can use
 * it as well. The datagrams are encrypted from end to end, so the relay sees only node ids, sizes and timing.
 *
 * The node that runs the relay owns it, and ends it with `close`.
 */
import { randomBytes } from "node:crypto";
import { createServer, type Server, type ServerResponse } from "node:http";
import type { AddressInfo, Socket } from "node:net";
import { MeshError } from "@meshwork/base";
import { type WebSocket, WebSocketServer } from "ws";
import type { RelayStats } from "../api/types.js";
import { OpenConnections } from "../limits/open-connections.js";
import { RelayClients, type RelayStanding } from "./relay-clients.js";
import { DEFAULT_RELAY_LIMITS, type RelayLimits } from "./relay-limits.js";
import {
  CHALLENGE_BYTES,
  FRAME,
  frame,
  MAX_FRAME_BYTES,
  provenId,
  RELAY_PATH,
  RELAY_SUBPROTOCOLS,
  refusedFrame,
} from "./relay-protocol.js";

export interface RelayOptions {
  readonly host: string;
  readonly port: number;
  readonly standingOf: (id: string) => RelayStanding;
  readonly limits?: Partial<RelayLimits>;
}

/** Rejects with MESH_E_PORT_TAKEN or MESH_E_BIND. */
export async function startRelay(options: RelayOptions) {
  const limits = { ...DEFAULT_RELAY_LIMITS, ...options.limits };
  const clients = new RelayClients(limits, options.standingOf, () => performance.now());
  const http = createServer((request, response) => answerProbe(request.url, request.headers, response));
  const unproven = new Set<WebSocket>();
  const sockets = new WebSocketServer({
    server: http,
    path: RELAY_PATH,
    perMessageDeflate: false,
    maxPayload: MAX_FRAME_BYTES,
    handleProtocols: (offered) => RELAY_SUBPROTOCOLS.find((protocol) => offered.has(protocol)) ?? false,
  });
  sockets.on("connection", (socket, request) => serve(socket, request.socket));
  // Ignore the WebSocket server's errors. They only repeat the HTTP server's errors, which `listen` reports.
  sockets.on("error", () => {});
  const connections = new OpenConnections({
    total: limits.maxMembers + limits.maxStrangers + limits.maxUnproven,
    strangers: limits.maxUnproven,
  });
  const serve = (socket: WebSocket, connection: Socket) => {
    // `ws` emits an error before it closes the socket, and an error without a listener would end the process.
    socket.on("error", () => {});
    connection.setNoDelay(true);
    unproven.add(socket);
    const challenge = randomBytes(CHALLENGE_BYTES);
    const deadline = setTimeout(() => socket.terminate(), limits.proofMs);
    const settle = () => {
      clearTimeout(deadline);
      unproven.delete(socket);
    };
    socket.once("close", settle);
    socket.once("message", (proof: Buffer) => {
      settle();
      const id = provenId(proof, challenge);
      const client = id === undefined ? undefined : clients.add(id, socket, connection);
      if (client === undefined) {
        socket.send(
          refusedFrame(id === undefined ? "the signature is wrong" : "this relay serves the members of its mesh"),
        );
        socket.close();
        return;
      }
      connections.trust(connection);
      // Ignore text messages, as iroh's own relay does.
      socket.on("message", (message: Buffer, isBinary) => isBinary && clients.receive(client, message));
      socket.once("close", () => clients.remove(client));
      socket.send(frame(FRAME.admitted));
    });
    socket.send(frame(FRAME.challenge, challenge));
  };
  http.prependListener("connection", (socket: Socket) => void connections.add(socket));
  await listen(http, options);
  const tending = setInterval(() => clients.tend(limits.pingMs), limits.pingMs).unref();
  return {
    /** The port on which the relay listens. */
    port: (http.address() as AddressInfo).port,
    sizes: (): Record<string, number> => ({ relayClients: clients.size, relayUnproven: unproven.size }),
    stats: (): RelayStats => ({ clients: clients.size, ...clients.counters }),
    close: async () => {
      clearInterval(tending);
      clients.closeAll();
      for (const socket of unproven) socket.terminate();
      sockets.close();
      http.closeAllConnections();
      await new Promise((resolve) => http.close(resolve));
    },
  };
}

/**
 * Answers the HTTP probes of iroh's client. The client measures a relay's latency with `/ping`, and detects captive
 * portals with `/generate_204`.
 */
function answerProbe(
  url: string | undefined,
  headers: Readonly<Record<string, string | string[] | undefined>>,
  response: ServerResponse,
): void {
  const challenge = headers["x-iroh-challenge"];
  if (typeof challenge === "string" && /^[\w.-]{1,64}$/.test(challenge))
    response.setHeader("x-iroh-response", `response ${challenge}`);
  response.writeHead(url === "/ping" ? 200 : url === "/generate_204" ? 204 : 404).end();
}

function listen(http: Server, { host, port }: RelayOptions): Promise<void> {
  return new Promise((resolve, reject) => {
    http.once("error", (error: NodeJS.ErrnoException) => {
      const code = error.code === "EADDRINUSE" ? "MESH_E_PORT_TAKEN" : "MESH_E_BIND";
      reject(new MeshError(code, `relay at ${host}:${port}: ${error.message}`, { cause: error }));
    });
    http.listen(port, host, () => resolve());
  });
}
