/**
 * Delays the UDP packets between two nodes on this machine, without root. One node listens only on 127.0.0.1, and the
 * other node only on ::1. They therefore cannot find a direct path that bypasses the relay.
 */
import { createSocket } from "node:dgram";
import { once } from "node:events";

const BUFFER_BYTES = 4 * 2 ** 20;

/**
 * Starts a relay to a port on 127.0.0.1. The one node that sends to the returned `address` reaches that port. Rejects if
 * the machine has no IPv6 loopback address.
 * @param {number} port
 * @param {number} delayMs The delay in each direction.
 */
export async function startDelayRelay(port, delayMs) {
  const [front, back] = ["udp6", "udp4"].map((type) => createSocket({ type, recvBufferSize: BUFFER_BYTES }));
  let isClosed = false;
  const close = () => {
    isClosed = true;
    for (const socket of [front, back]) socket.close();
  };
  try {
    await once(front.bind(0, "::1"), "listening");
    await once(back.bind(0, "127.0.0.1"), "listening");
  } catch (error) {
    close();
    throw error;
  }
  const later = (socket, ...packet) => setTimeout(() => isClosed || socket.send(...packet), delayMs);
  let clientPort;
  front.on("message", (packet, from) => {
    clientPort = from.port;
    later(back, packet, port, "127.0.0.1");
  });
  back.on("message", (packet) => clientPort !== undefined && later(front, packet, clientPort, "::1"));
  return { address: `[::1]:${front.address().port}`, close };
}
