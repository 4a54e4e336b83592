/**
 * The user-space switch is a process that delays packets on kernels without netem. It runs in the same network
 * namespace as the bridge that connects the simulated hosts. If a packet must be delayed, its host sends it to the
 * switch through a UDP tunnel (socat with a TUN device). The switch forwards the packet after the delay, or drops it.
 * The switch's parent process sends it the delay and loss settings (`LinkShape`) over IPC. The switch ends when its
 * parent does.
 */
import { createSocket } from "node:dgram";
import { stopSignals } from "@meshwork/telemetry/process";
import type { LinkShape } from "./shape.js";
import { delayOf, MAX_QUEUED, type Route, routeOf, SWITCH_PORT } from "./switch.js";

export type SwitchMessage = Route & { readonly shape: LinkShape };

const shapes = new Map<string, LinkShape>();
const keyOf = ({ from, to }: Route) => `${from} ${to}`;
let queued = 0;

const socket = createSocket({ type: "udp4", recvBufferSize: 1 << 21, sendBufferSize: 1 << 21 });
socket.on("message", (packet) => {
  const route = routeOf(packet);
  if (route === undefined || queued >= MAX_QUEUED) return;
  const delayMs = delayOf(shapes.get(keyOf(route)), packet.length, Math.random);
  if (delayMs === undefined) return;
  const send = () => socket.send(packet, SWITCH_PORT, route.to, () => {});
  if (delayMs === 0) {
    send();
    return;
  }
  queued += 1;
  setTimeout(() => {
    queued -= 1;
    send();
  }, delayMs);
});
// Ignore socket errors. Each simulated host exchanges its packets with this switch through a `socat` process. If that
// process has ended, sending to it causes ICMP errors, which must not affect the other hosts.
socket.on("error", () => {});
process.on("message", (message: SwitchMessage) => {
  shapes.set(keyOf(message), message.shape);
  process.send?.({ kind: "shaped" });
});
stopSignals(true);
process.on("disconnect", () => process.exit(0));
socket.bind(SWITCH_PORT, "0.0.0.0", () => process.send?.({ kind: "listening" }));
