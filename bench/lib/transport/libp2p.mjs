/**
 * Measures js-libp2p over TCP, with Noise encryption and the yamux multiplexer. Requests share one stream, and replies
 * arrive in order. libp2p-requests.mjs opens a stream for each request instead.
 */
import { once } from "node:events";
import { join } from "node:path";
import { confirmChunks, streamClient } from "./streams.mjs";

export const ECHO = "/bench/echo";
const BULK = "/bench/bulk";
/** Stream limits above what the benchmark needs. The default is 32 for incoming and 64 for outgoing streams. */
export const MANY_STREAMS = { maxInboundStreams: 1_024, maxOutboundStreams: 1_024 };

// js-libp2p is written for Node.js 22. This is the only polyfill that it needs on Node.js 20.
Promise.withResolvers ??= () => {
  const parts = {};
  parts.promise = new Promise((resolve, reject) => Object.assign(parts, { resolve, reject }));
  return parts;
};

/** `source` is the directory in which the packages are installed. */
export async function start(source, { address }) {
  const load = (name) => import(join(source, "node_modules", name, "dist", "src", "index.js"));
  const names = ["libp2p", "@libp2p/tcp", "@libp2p/noise", "@libp2p/yamux", "@multiformats/multiaddr"];
  const [{ createLibp2p }, { tcp }, { noise }, { yamux }, { multiaddr }] = await Promise.all(names.map(load));
  const node = await createLibp2p({
    addresses: { listen: ["/ip4/127.0.0.1/tcp/0"] },
    transports: [tcp()],
    connectionEncrypters: [noise()],
    streamMuxers: [yamux()],
  });
  return address === undefined ? serve(node) : client(node, multiaddr(address));
}

async function serve(node) {
  await node.handle(
    ECHO,
    (stream) => {
      stream.addEventListener("message", ({ data }) => stream.send(data));
      stream.addEventListener("remoteCloseWrite", () => void stream.close());
    },
    MANY_STREAMS,
  );
  await node.handle(BULK, (stream) => {
    const confirm = confirmChunks((bytes) => stream.send(bytes));
    stream.addEventListener("message", ({ data }) => confirm(data.byteLength));
  });
  return { address: node.getMultiaddrs()[0].toString() };
}

async function client(node, server) {
  const [echo, bulk] = [await node.dialProtocol(server, ECHO), await node.dialProtocol(server, BULK)];
  const measured = streamClient({
    writeEcho: (bytes) => echo.send(bytes),
    writeBulk: (bytes) => bulk.send(bytes) || once(bulk, "drain"),
  });
  echo.addEventListener("message", ({ data }) => measured.onEcho(data.byteLength));
  bulk.addEventListener("message", ({ data }) => measured.onConfirmed(data.byteLength));
  return { ...measured, connection: node.getConnections()[0] };
}
