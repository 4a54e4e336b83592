/** Checks that a node's ports are free before the node starts. */
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { createServer } from "node:net";
import { type NodeOptions, readEnvironment } from "@meshwork/node";
import { MeshError, parseServiceAddress } from "@meshwork/protocol";
import type { Place } from "../terminal/io.js";

/**
 * Throws MESH_E_PORT_TAKEN if another program uses one of the node's ports. Other problems with an address are reported
 * when the node opens it.
 */
export async function checkPorts(options: NodeOptions, variables: Place["env"] = process.env): Promise<void> {
  const env = readEnvironment(variables);
  const { bind = env.MESH_BIND_ADDR, relay = env.MESH_RELAY_LISTEN } = options;
  const { http = env.MESH_HTTP, mqtt = env.MESH_MQTT } = options;
  for (const address of bind?.split(",") ?? []) await check("udp", address, "--bind (MESH_BIND_ADDR)");
  await check("tcp", relay, "--relay (MESH_RELAY_LISTEN)");
  await check("tcp", http, "--http (MESH_HTTP)");
  await check("tcp", mqtt, "--mqtt (MESH_MQTT)");
}

async function check(kind: "tcp" | "udp", text: string | undefined, option: string): Promise<void> {
  const address = parseServiceAddress(text ?? "");
  if ("why" in address || address.port === 0) return;
  const { ip, port, family } = address;
  const socket = kind === "tcp" ? createServer() : createSocket(family === 4 ? "udp4" : "udp6");
  try {
    const isOpen = once(socket, "listening");
    if ("bind" in socket) socket.bind({ address: ip, port, exclusive: true });
    else socket.listen({ host: ip, port, exclusive: true });
    await isOpen;
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code !== "EADDRINUSE") return;
    throw new MeshError("MESH_E_PORT_TAKEN", `${ip}:${port} of ${option}`, { cause });
  } finally {
    await new Promise<void>((resolve) => {
      socket.close(() => resolve());
    });
  }
}
