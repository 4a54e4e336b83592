/**
 * The shop's MQTT devices. A broker opens a hub on a free loopback port with its first operation. Three devices connect
 * to it over TCP, and take turns to publish their temperature as a retained message.
 *
 * Owner: the node's behaviour. The hub ends with the node, and closes the connections.
 */
import { connect, type Socket } from "node:net";
import type { MeshNode } from "@meshwork/node";
import type { Behaviour } from "../behaviour.js";
import type { Operation } from "../traffic.js";

/** A hub needs these topics. */
export const DEVICE_TOPICS = {
  devices: { bytes: 16 * 1024 * 1024 },
  "devices.retained": { compact: true },
  "devices.sessions": { compact: true },
};

const HOST = "127.0.0.1";
const USUAL_CELSIUS = { fridge: 4, freezer: -18, oven: 180 };

/** These are the first bytes of two packets of MQTT 3.1.1 (§3.1 and §3.3). The message has QoS 0. */
const CONNECT = 0x10;
const PUBLISH_RETAINED = 0x31;
/** The protocol level 4, a clean session, and no keep-alive. */
const CONNECT_SETTINGS = Buffer.of(4, 0b10, 0, 0);

export function devices(node: MeshNode): Behaviour {
  let port: number | undefined;
  const sockets = new Map<string, Socket>();
  const site = node.id.slice(0, 6);
  const reportOf = ([name, usualCelsius]: [string, number]): Operation => {
    return async () => {
      port ??= await (await import("@meshwork/mqtt")).serveMqtt(node, { mqtt: `${HOST}:0` });
      if (!sockets.get(name)?.writable) sockets.set(name, connectDevice(port!, `${name}-${site}`));
      const reading = JSON.stringify({ celsius: Math.round(10 * (usualCelsius + Math.random())) / 10 });
      // The MQTT topic leaves out the broker's name, so that the number of retained messages does not grow with each
      // new broker.
      sockets.get(name)!.write(packetOf(PUBLISH_RETAINED, stringOf(`shop/${name}/temperature`), Buffer.from(reading)));
      return true;
    };
  };
  const disconnect = () => {
    for (const socket of sockets.values()) socket.destroy();
  };
  return { handlers: [disconnect], operations: Object.entries(USUAL_CELSIUS).map(reportOf) };
}

/** A device ignores answers and errors. If its connection ends, it connects again at its next turn. */
function connectDevice(port: number, clientId: string): Socket {
  const socket = connect(port, HOST).unref().resume();
  socket.on("error", () => {});
  socket.write(packetOf(CONNECT, stringOf("MQTT"), CONNECT_SETTINGS, stringOf(clientId)));
  return socket;
}

/** Builds an MQTT packet. The parts must total fewer than 128 bytes, so that the length fits into one byte. */
function packetOf(firstByte: number, ...parts: readonly Buffer[]): Buffer {
  const body = Buffer.concat(parts);
  return Buffer.concat([Buffer.of(firstByte, body.length), body]);
}

const stringOf = (ascii: string): Buffer => Buffer.concat([Buffer.of(0, ascii.length), Buffer.from(ascii)]);
