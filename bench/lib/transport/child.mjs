/**
 * Runs one end of a connection for bench/transport.mjs. The arguments are the name of a module in this directory, such
 * as `libp2p`, and the location of the library to measure. The parent process sends commands and receives an answer to
 * each. The first command is `start`. With an address it starts a client, and without one a server.
 */
import { CHUNK_BYTES, REQUEST_BYTES } from "./sizes.mjs";

const IN_FLIGHT_CHUNKS = 8;

const [kind, source] = process.argv.slice(2);
const { start } = await import(`./${kind}.mjs`);
let peer;

const WORK = {
  async start(order) {
    peer = await start(source, order);
    return peer.address;
  },
  /** Sends requests for `ms` milliseconds, and keeps `inFlight` requests running at a time. */
  async requests({ ms, inFlight }) {
    const body = new Uint8Array(REQUEST_BYTES).fill(7);
    const latenciesMs = [];
    const startMs = performance.now();
    await parallel(inFlight, async () => {
      for (let beforeMs = performance.now(); beforeMs - startMs < ms; ) {
        await peer.request(body);
        const nowMs = performance.now();
        latenciesMs.push(nowMs - beforeMs);
        beforeMs = nowMs;
      }
    });
    return { latenciesMs, seconds: (performance.now() - startMs) / 1_000 };
  },
  /** Sends data on one stream for `ms` milliseconds, and waits until the other end has received all of it. */
  async bulk({ ms }) {
    const chunk = new Uint8Array(CHUNK_BYTES).fill(7);
    let chunks = 0;
    const startMs = performance.now();
    await parallel(IN_FLIGHT_CHUNKS, async () => {
      while (performance.now() - startMs < ms) {
        chunks++;
        await peer.send(chunk);
      }
    });
    await peer.untilReceived();
    return { MB: (chunks * CHUNK_BYTES) / 1e6, seconds: (performance.now() - startMs) / 1_000 };
  },
  cpuMs() {
    const { user, system } = process.cpuUsage();
    return (user + system) / 1_000;
  },
};

const parallel = (count, work) => Promise.all(Array.from({ length: count }, work));

process.on("disconnect", () => process.exit(0));
process.on("message", async (order) => process.send({ answer: await WORK[order.kind](order) }));
