/** Runs a worker of a group, and reports to the parent process how many events the worker has processed. */
import { startNode } from "meshwork";
import { temporaryDirectory } from "../../tests/kit/leftovers.mjs";

const [seed, topic, group] = process.argv.slice(2);
const node = await startNode({ mesh: "bench", type: "worker", dataDir: temporaryDirectory(), seeds: [seed] });
let count = 0;
await node.work(topic, { group, parallel: 64 }, () => {
  count++;
});
process.send(count);
setInterval(() => process.send(count), 20);
