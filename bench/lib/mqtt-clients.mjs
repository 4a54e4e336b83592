/**
 * Minimal MQTT 3.1.1 clients that write prebuilt packets to a socket, so that they use less CPU than the servers that
 * they measure. They understand only the answers to their own packets.
 */
import { once } from "node:events";
import { connect } from "node:net";

const CONNACK_BYTES = 4;
const PUBACK_BYTES = 4;
const SUBACK_BYTES = 5;
const PINGREQ = Buffer.of(0xc0, 0);

const uint16 = (value) => Buffer.of(value >> 8, value & 255);
const text = (value) => Buffer.concat([uint16(Buffer.byteLength(value)), Buffer.from(value)]);

function packet(first, ...parts) {
  const body = Buffer.concat(parts);
  const length = body.length < 128 ? [body.length] : [(body.length & 127) | 128, body.length >> 7];
  return Buffer.concat([Buffer.of(first, ...length), body]);
}

/** Builds a PUBLISH packet with QoS 1. */
const publishPacket = (topic, packetId, payload) => packet(0x32, text(topic), uint16(packetId), payload);

async function answer(socket, bytes) {
  const [data] = await once(socket, "data");
  if (data.length !== bytes) throw new Error(`the broker has answered ${data.toString("hex")}`);
}

async function open(port, clientId, keepAliveSeconds = 60) {
  const socket = connect({ port, host: "127.0.0.1", noDelay: true });
  await once(socket, "connect");
  socket.write(packet(0x10, text("MQTT"), Buffer.of(4, 2), uint16(keepAliveSeconds), text(clientId)));
  await answer(socket, CONNACK_BYTES);
  return socket;
}

async function subscribe(socket, filter) {
  socket.write(packet(0x82, uint16(1), text(filter), Buffer.of(1)));
  await answer(socket, SUBACK_BYTES);
}

/** Returns how many QoS 1 messages the broker confirms per second, summed over all connections. */
export async function publishingRate(port, { connections, inFlight, payload, seconds }) {
  const sockets = await Promise.all(Array.from({ length: connections }, (_, index) => open(port, `bench-${index}`)));
  // Brokers confirm packets in order, so packet ids become free in order and can be reused in a fixed cycle. The buffer
  // holds the packets of two cycles, so the next packets to send are always one contiguous slice.
  const ids = Array.from({ length: 2 * inFlight }, (_, index) => (index % inFlight) + 1);
  const packets = Buffer.concat(ids.map((id) => publishPacket("bench/speed", id, payload)));
  const packetBytes = packets.length / ids.length;
  let confirmed = 0;
  const startMs = performance.now();
  for (const socket of sockets) {
    let bytes = 0;
    let next = 0;
    socket.on("data", (data) => {
      const before = Math.floor(bytes / PUBACK_BYTES);
      bytes += data.length;
      const count = Math.floor(bytes / PUBACK_BYTES) - before;
      confirmed += count;
      socket.write(packets.subarray(next * packetBytes, (next + count) * packetBytes));
      next = (next + count) % inFlight;
    });
    socket.write(packets.subarray(0, inFlight * packetBytes));
  }
  await new Promise((resolve) => setTimeout(resolve, seconds * 1_000));
  const rate = (confirmed * 1_000) / (performance.now() - startMs);
  for (const socket of sockets) socket.destroy();
  return rate;
}

/**
 * Returns the latencies from one client to another in milliseconds, for one message at a time with QoS 1 on both hops.
 */
export async function arrivalTimes(port, { count, payload }) {
  const topic = "bench/arrival";
  const [sender, reader] = [await open(port, "sender"), await open(port, "reader")];
  await subscribe(reader, topic);
  const message = publishPacket(topic, 1, payload);
  const idAt = message.length - payload.length - 2;
  const times = [];
  for (let sent = 0; sent < count; sent++) {
    const confirmed = answer(sender, PUBACK_BYTES);
    const arrived = once(reader, "data");
    const startMs = performance.now();
    sender.write(message);
    const [data] = await arrived;
    times.push(performance.now() - startMs);
    reader.write(packet(0x40, data.subarray(idAt, idAt + 2)));
    await confirmed;
  }
  sender.destroy();
  reader.destroy();
  return times;
}

/**
 * Connects idle clients. Each has its own subscription, and sends one ping per keep-alive interval. Returns a function
 * that disconnects them.
 */
export async function idleClients(port, { count, keepAliveSeconds }) {
  const sockets = [];
  for (let index = 0; index < count; index++) {
    const socket = await open(port, `idle-${index}`, keepAliveSeconds);
    await subscribe(socket, `home/${index}/lamp`);
    sockets.push(socket.resume());
  }
  let next = 0;
  const timer = setInterval(() => sockets[next++ % count].write(PINGREQ), (keepAliveSeconds * 1_000) / count);
  return () => {
    clearInterval(timer);
    for (const socket of sockets) socket.destroy();
  };
}
