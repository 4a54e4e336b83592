/**
 * A relay client that does not belong to the relay's mesh. It tries to send malformed frames through the relay to the
 * mesh's members, whose iroh library would reject such frames. It answers each IPC message from its parent process with
 * the number of frames sent so far.
 *
 * node stranger.mjs HOST PORT ID…
 */
import { connectToRelay, newRelayKey } from "../../packages/node/dist/testing/relay-client.js";

const [host, port, ...ids] = process.argv.slice(2);
const EVERY_MS = 250;
const [DATAGRAM, DATAGRAMS] = [4, 5];
const NO_ECN = 0;
/**
 * The malformed frames. Each entry holds a frame's type, followed by the bytes to send after the receiver's id. The
 * `DATAGRAMS` frames carry batches of datagrams: one batch is empty, one states a datagram length of 0, and one has a
 * truncated header.
 */
const ENDINGS = [
  [DATAGRAMS, NO_ECN],
  [DATAGRAMS, NO_ECN, 0, 0, 1, 2, 3],
  [DATAGRAMS, NO_ECN, 7],
  [DATAGRAM, NO_ECN],
  [DATAGRAM],
];

let frames = 0;
process.on("message", () => process.send(frames));
process.on("disconnect", () => process.exit());
const connect = async () => {
  const { socket } = await connectToRelay(Number(port), newRelayKey(), undefined, host);
  socket.on("error", () => {});
  return socket;
};
let socket = await connect();
setInterval(async () => {
  // Reconnect, because the relay may disconnect a client that sends malformed frames. Ignore a failed attempt, because
  // the relay stops at the end of the test.
  if (socket.readyState !== socket.OPEN) {
    socket = await connect().catch(() => socket);
    return;
  }
  for (const id of ids) {
    for (const [type, ...rest] of ENDINGS) {
      socket.send(Buffer.concat([Uint8Array.of(type), Buffer.from(id, "hex"), Uint8Array.from(rest)]));
      frames++;
    }
  }
}, EVERY_MS);
