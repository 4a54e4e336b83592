/**
 * Runs clients of a relay for bench/relay.mjs. Each message from the parent process is a command:
 * - `idle` connects `clients` clients and keeps them connected.
 * - `pairs` connects `clients` clients in pairs. One client of each pair sends datagrams to the other for `seconds`.
 */
import { connectToRelay, newRelayKey } from "../../packages/node/dist/testing/relay-client.js";
import { sleep } from "../../tests/kit/wait.mjs";

/** iroh sends datagrams of this size. */
const DATAGRAM_BYTES = 1_200;
/** A sender waits for a confirmation after this many datagrams, so that the relay drops none. */
const WINDOW = 64;
const AT_ONCE = 20;
const ADMITTED = 2;
const SEND = 4;

process.on("disconnect", () => process.exit(0));
process.on("message", async (order) => process.send(await WORK[order.kind](order)));

async function connectClient(port) {
  const key = newRelayKey();
  const { socket, answer } = await connectToRelay(port, key);
  if (answer[0] !== ADMITTED) throw new Error(`the relay refused the client: ${answer.subarray(2)}`);
  return { id: key.id, socket };
}

async function connectAll({ port, clients }) {
  const all = [];
  while (all.length < clients) {
    const count = Math.min(AT_ONCE, clients - all.length);
    all.push(...(await Promise.all(Array.from({ length: count }, () => connectClient(port)))));
  }
  return all;
}

const WORK = {
  async idle(order) {
    await connectAll(order);
    return {};
  },
  async pairs(order) {
    const clients = await connectAll(order);
    const half = clients.length / 2;
    let bytes = 0;
    let isOver = false;
    for (let i = 0; i < half; i++) {
      const [sender, receiver] = [clients[i], clients[half + i]];
      const datagram = Buffer.concat([Uint8Array.of(SEND), receiver.id, Buffer.alloc(DATAGRAM_BYTES)]);
      // The first byte after the id is the ECN field, and the relay forwards no datagram without content.
      const confirmation = Buffer.concat([Uint8Array.of(SEND), sender.id, Uint8Array.of(0, 1)]);
      const sendWindow = () => {
        // Send all `WINDOW` datagrams in one system call. Otherwise the clients would be the bottleneck, and not the
        // relay that is being measured.
        sender.socket._socket?.cork();
        for (let sent = 0; sent < WINDOW && !isOver; sent++) sender.socket.send(datagram);
        sender.socket._socket?.uncork();
      };
      let received = 0;
      receiver.socket.on("message", (message) => {
        bytes += message.length;
        if (++received % WINDOW === 0) receiver.socket.send(confirmation);
      });
      sender.socket.on("message", (message) => message[0] === SEND + 2 && sendWindow());
      sendWindow();
    }
    const startMs = performance.now();
    process.send({ kind: "started" });
    await sleep(order.seconds * 1_000);
    const result = { bytes, seconds: (performance.now() - startMs) / 1_000 };
    isOver = true;
    for (const { socket } of clients) socket.terminate();
    return result;
  },
};
