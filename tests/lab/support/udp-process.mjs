/**
 * A process that opens UDP sockets on a host of the lab, the tests' virtual network. A test controls it through
 * udp-host.ts. The process ends with its parent.
 */

import { createSocket } from "node:dgram";
import { serve } from "./orders.mjs";

const sockets = [];
const orders = {
  open: ({ port }) =>
    new Promise((resolve, reject) => {
      const socket = createSocket("udp4");
      const id = sockets.push(socket) - 1;
      socket.on("message", (bytes, { address, port: from }) => {
        const atMs = Number(process.hrtime.bigint()) / 1e6;
        process.send({
          socket: id,
          text: bytes.toString("utf8", 0, 64),
          bytes: bytes.length,
          address,
          port: from,
          atMs,
        });
      });
      socket.once("error", reject);
      socket.bind(port, () => resolve({ id, port: socket.address().port }));
    }),
  send: async ({ id, texts, bytes, address, port }) => {
    for (const text of texts) {
      const datagram = Buffer.alloc(Math.max(bytes, text.length), " ");
      datagram.write(text);
      await new Promise((resolve, reject) =>
        sockets[id].send(datagram, port, address, (error) => (error ? reject(error) : resolve())),
      );
    }
  },
};
serve(orders);
