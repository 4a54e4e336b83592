/**
 * A UDP proxy between two hubs. A test can cut the connection at the proxy.
 *
 * Two nodes on one machine would find the direct path and bypass the proxy. One hub therefore listens only on IPv4, and
 * the other hub only on IPv6. The proxy translates between IPv4 and IPv6, so it is the hubs' only path.
 */
import { createSocket, type Socket } from "node:dgram";
import { once } from "node:events";

/** The values for a hub's options `--bind` and `--advertise`. */
export interface UplinkEnd {
  readonly bind: string;
  readonly advertise: string;
}

export async function startUplink() {
  const [v4, v6] = [await listen("udp4"), await listen("udp6")];
  const [portOfOne, portOfTwo] = [await freeUdpPort("udp4"), await freeUdpPort("udp6")];
  let isCut = false;
  v4.on("message", (packet) => isCut || v6.send(packet, portOfTwo, "::1"));
  v6.on("message", (packet) => isCut || v4.send(packet, portOfOne, "127.0.0.1"));
  return {
    one: { bind: `127.0.0.1:${portOfOne}`, advertise: `[::1]:${v6.address().port}` },
    two: { bind: `[::1]:${portOfTwo}`, advertise: `127.0.0.1:${v4.address().port}` },
    cut() {
      isCut = true;
    },
    restore() {
      isCut = false;
    },
    close() {
      v4.close();
      v6.close();
    },
  };
}

async function listen(type: "udp4" | "udp6"): Promise<Socket> {
  const socket = createSocket(type).bind(0, type === "udp4" ? "127.0.0.1" : "::1");
  await once(socket, "listening");
  return socket;
}

async function freeUdpPort(type: "udp4" | "udp6"): Promise<number> {
  const socket = await listen(type);
  const { port } = socket.address();
  await once(socket.close(), "close");
  return port;
}
