/**
 * Starts two nodes that exchange 50 requests, a stream of 1 MB and 1,000 events. Then prints which QUIC library they
 * used.
 */
import assert from "node:assert/strict";
import { buffer } from "node:stream/consumers";
import { startNode } from "meshwork";

const REQUESTS = 50;
const STREAM = Buffer.from(Uint32Array.from({ length: 250_000 }, (_, index) => index).buffer);

const broker = await startNode({ mesh: "m", type: "broker", dataDir: "a", keep: ["sales"] });
broker.handle("double", (request) => 2 * request.json());
broker.handleStream("reverse", async (stream) => stream.end((await buffer(stream)).reverse()));
const gateway = await startNode({ mesh: "m", type: "gateway", dataDir: "b", seeds: [broker.seed] });
for await (const { kind, entry } of gateway.directory.changes()) if (kind === "joined" && entry.id === broker.id) break;

for (let number = 1; number <= REQUESTS; number++) {
  const reply = await gateway.request(broker.name, "double", number, { timeoutMs: 60_000 });
  assert.equal(reply.json(), 2 * number);
}
const stream = await gateway.openStream(broker.name, "reverse");
stream.end(STREAM);
assert.deepEqual((await buffer(stream)).reverse(), STREAM);

const sales = Array.from({ length: 1_000 }, (_, number) => ({ number }));
await gateway.appendAll("sales", sales, { copies: 1, timeoutMs: 60_000 });
for (const node of [broker, gateway]) {
  const read = [];
  for await (const event of node.read("sales", { live: false })) read.push(event.json());
  assert.deepEqual(read, sales);
}

const { binding } = gateway.stats();
await Promise.all([gateway.close(), broker.close()]);
process.stdout.write(`${process.platform} ${process.arch}, Node ${process.version}, ${binding} library\n`);
