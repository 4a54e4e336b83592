/**
 * Runs one end of a byte stream for bench/messages.mjs. The stream goes either through a node or directly through the
 * native library. The parent's first message selects which end this process runs. Each further message gives a number
 * of bytes to send. The process answers with the transfer's duration, its memory use and its longest event loop delay.
 */
import { monitorEventLoopDelay } from "node:perf_hooks";
import { Writable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { bindIrohEndpoint } from "@meshwork/transport";
import { startNode } from "meshwork";

const ALPN = "bench";
const CHUNK = Buffer.alloc(64 * 1024, 7);
const LOOP_RESOLUTION_MS = 5;

const KINDS = {
  async node({ dataDir, peer }) {
    const node = await startNode({
      mesh: "bench",
      type: "node",
      dataDir,
      seeds: peer === undefined ? [] : [peer.seed],
    });
    if (peer === undefined) {
      node.handleStream("take", async (stream) => {
        let bytes = 0;
        const count = (chunk, _encoding, done) => {
          bytes += chunk.length;
          done();
        };
        await pipeline(stream, new Writable({ write: count }));
        stream.end(String(bytes));
      });
      return { address: { id: node.id, seed: node.seed } };
    }
    await node.joined({ type: "node" });
    return {
      async pour(bytes) {
        const stream = await node.openStream(peer.id, "take");
        const answer = new Promise((resolve) => stream.once("data", resolve));
        for (let left = bytes; left > 0; left -= CHUNK.length)
          if (!stream.write(CHUNK)) await new Promise((resolve) => stream.once("drain", resolve));
        stream.end();
        if (Number(await answer) !== bytes) throw new Error("bytes are missing");
      },
    };
  },
  async binding({ peer }) {
    const secretKey = crypto.getRandomValues(new Uint8Array(32));
    const endpoint = await bindIrohEndpoint({ secretKey, alpns: [ALPN] });
    if (peer === undefined) {
      void serve(endpoint);
      return { address: { id: endpoint.id, addresses: endpoint.boundAddresses() } };
    }
    const connection = await endpoint.connect(peer.id, peer.addresses, ALPN, { timeoutMs: 10_000 });
    return {
      async pour(bytes) {
        const { send, recv } = await connection.openBi();
        for (let left = bytes; left > 0; left -= CHUNK.length) await send.write(CHUNK);
        await send.finish();
        if (Number(new TextDecoder().decode(await recv.read(64))) !== bytes) throw new Error("bytes are missing");
      },
    };
  },
};

async function serve(endpoint) {
  const connection = await endpoint.accept();
  for (let stream = await connection.acceptBi(); stream !== null; stream = await connection.acceptBi()) {
    let bytes = 0;
    for (let chunk = await stream.recv.read(256 * 1024); chunk !== null; chunk = await stream.recv.read(256 * 1024))
      bytes += chunk.length;
    await stream.send.write(new TextEncoder().encode(String(bytes)));
    await stream.send.finish();
  }
}

let end;
const delay = monitorEventLoopDelay({ resolution: LOOP_RESOLUTION_MS });
delay.enable();
process.on("disconnect", () => process.exit(0));
process.on("message", async (order) => {
  if (end === undefined) {
    end = await KINDS[order.kind](order);
    process.send({ address: end.address });
    return;
  }
  if (order.bytes > 0) {
    delay.reset();
    const startMs = performance.now();
    await end.pour(order.bytes);
    process.send({ ...figures(), seconds: (performance.now() - startMs) / 1_000 });
  } else process.send(figures());
});

function figures() {
  const latestMs = Math.max(0, delay.max / 1e6 - LOOP_RESOLUTION_MS);
  return { rssMB: process.memoryUsage.rss() / 2 ** 20, loopDelayMs: latestMs };
}
