/**
 * The user-space switch is a process that delays packets on kernels without netem. It runs in the namespace of the
 * lab's bridge. Hosts send it the packets of delayed links over UDP (socat with a TUN device). The switch forwards them
 * late or drops them. It receives each `LinkShape` over IPC and ends with its parent.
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
// Ignore socket errors. A host whose socat has ended answers with ICMP errors, which must not affect the other hosts.
socket.on("error", () => {});
process.on("message", (message: SwitchMessage) => {
  shapes.set(keyOf(message), message.shape);
  process.send?.({ kind: "shaped" });
});
stopSignals(true);
process.on("disconnect", () => process.exit(0));
socket.bind(SWITCH_PORT, "0.0.0.0", () => process.send?.({ kind: "listening" }));
