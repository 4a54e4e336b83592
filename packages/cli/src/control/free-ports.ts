/** Checks that a node's ports are free before the node starts. */
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { createServer, isIPv4 } from "node:net";
import { MeshError, parseServiceAddress } from "@meshwork/base";
import type { PartPort, Settings } from "@meshwork/node/parts";

/**
 * Throws MESH_E_PORT_TAKEN if another program uses one of the node's ports. Other problems with an address are reported
 * when the node opens it.
 */
export async function checkPorts(
  { bind, relay }: Partial<Pick<Settings, "bind" | "relay">>,
  ofParts: readonly PartPort[] = [],
): Promise<void> {
  const udp = (bind?.split(",") ?? []).flatMap((text) => portOf(text, "--bind (MESH_BIND_ADDR)"));
  for (const port of udp) await check("udp", port);
  for (const port of [...portOf(relay ?? "", "--relay (MESH_RELAY_LISTEN)"), ...ofParts]) await check("tcp", port);
}

/** Returns the ports. Throws MESH_E_PORT_TAKEN if two settings name the same address. */
export function distinct(ports: readonly PartPort[]): readonly PartPort[] {
  for (const one of ports) {
    const first = ports.find(({ ip, port }) => ip === one.ip && port === one.port)!;
    if (one.port !== 0 && first !== one)
      throw new MeshError(
        "MESH_E_PORT_TAKEN",
        `${one.ip}:${one.port} is given to ${first.option} and to ${one.option}`,
      );
  }
  return ports;
}

function portOf(text: string, option: string): PartPort[] {
  const address = parseServiceAddress(text);
  return "why" in address ? [] : [{ ...address, option }];
}

async function check(kind: "tcp" | "udp", { ip, port, option }: PartPort): Promise<void> {
  if (port === 0) return;
  const socket = kind === "tcp" ? createServer() : createSocket(isIPv4(ip) ? "udp4" : "udp6");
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
