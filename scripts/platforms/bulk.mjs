/** Prints how many megabytes a second one stream carries between two nodes of this process. */
import { once } from "node:events";
import { buffer } from "node:stream/consumers";
import { startNode } from "meshwork";

const CHUNK = Buffer.alloc(250_000);

const receiver = await startNode({ mesh: "m", type: "receiver", dataDir: "receiver" });
receiver.handleStream("drop", (stream) => once(stream.resume(), "end").then(() => stream.end()));
const sender = await startNode({ mesh: "m", type: "sender", dataDir: "sender", seeds: [receiver.seed] });
await sender.joined({ type: "receiver" });

/** @param {number} megabytes */
async function rateOf(megabytes) {
  const startMs = performance.now();
  const stream = await sender.openStream(receiver.name, "drop");
  for (let sent = 0; sent < megabytes * 1e6; sent += CHUNK.length)
    if (!stream.write(CHUNK)) await once(stream, "drain");
  await buffer(stream.end());
  return (megabytes * 1_000) / (performance.now() - startMs);
}

// The first transfer is a warm-up, and is not counted.
await rateOf(100);
process.stdout.write(`${Math.round(await rateOf(500))}\n`);
await Promise.all([sender.close(), receiver.close()]);
