/**
 * Measures js-libp2p with a separate stream for each request. This matches how meshwork behaves: each request has its
 * own timeout, and a slow request does not delay other requests.
 */
import { ECHO, MANY_STREAMS, start as startLibp2p } from "./libp2p.mjs";

export async function start(source, order) {
  const peer = await startLibp2p(source, order);
  return { ...peer, request: (body) => request(peer.connection, body) };
}

async function request(connection, body) {
  const stream = await connection.newStream(ECHO, MANY_STREAMS);
  const reply = new Promise((resolve) => {
    let receivedBytes = 0;
    stream.addEventListener("message", ({ data }) => {
      receivedBytes += data.byteLength;
      if (receivedBytes === body.length) resolve();
    });
  });
  stream.send(body);
  await reply;
  void stream.close();
}
