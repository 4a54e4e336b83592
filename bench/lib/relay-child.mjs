/**
 * Runs a relay for bench/relay.mjs in a child process. On each message from the parent, the process collects garbage
 * and reports its memory use.
 */
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { startRelay } from "../../packages/node/dist/relay/relay-server.js";

setFlagsFromString("--expose-gc");
const collectGarbage = runInNewContext("gc");

const relay = await startRelay({ host: "127.0.0.1", port: 0, standingOf: () => "member" });
process.on("disconnect", () => process.exit(0));
process.on("message", () => {
  collectGarbage();
  const { heapUsed, external, rss } = process.memoryUsage();
  process.send({ usedBytes: heapUsed + external, rssBytes: rss, dropped: relay.stats().droppedDatagrams });
});
process.send({ port: relay.port });
