/**
 * Runs Kafka's Java client against the Kafka port of a node that keeps the topics. The yardstick is a second node
 * without a port, whose own program does the same work with the library.
 */
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { rmSync } from "node:fs";
import { join } from "node:path";
import { freePort } from "../../../tests/kit/free-port.mjs";
import { temporaryDirectory } from "../../../tests/kit/leftovers.mjs";
import { installKafka, linesOfSettings, startClient, WAYS } from "./brokers.mjs";
import { OWN, PORT } from "./figures.mjs";
import { ask, closeHosts, startHost } from "./nodes.mjs";

/** Each turn reads the topic from its start. It reads more than the port's cache holds, so all events come from the log. */
const MIN_READ_EVENTS = 400_000;

/**
 * Returns a program whose processes run only during its stage.
 * @param {string} checkout The directory of a built checkout.
 * @returns {import("./rows.mjs").Program}
 */
export function portOf(checkout) {
  let [directory, hosts, client] = [undefined, [], undefined];
  const close = async () => {
    await closeHosts(hosts.splice(0));
    if (client?.child.kill("SIGKILL")) await once(client.child, "exit");
    if (directory !== undefined) rmSync(directory, { recursive: true, force: true });
  };
  return {
    async beginStage({ kind, rows }) {
      directory = temporaryDirectory();
      hosts = await Promise.all([startHost(checkout), startHost(checkout)]);
      client = await startClient(installKafka(), directory, []);
      const [library, server] = hosts;
      const [kafka, http] = [await freePort(), await freePort()].map((port) => `127.0.0.1:${port}`);
      const start = (host, mesh, more) =>
        ask(host, "start", { options: { mesh, type: "keeper", dataDir: join(directory, mesh), ...more } });
      await start(library, "library", { keep: ["sales"] });
      await start(server, "port", { keep: ["sales", "single", "posted"], kafka, http });
      const token = addClient(checkout, join(directory, "port"));

      const inJava = (order, topic, settings) => async (count) => {
        const [events, ms] = await client.ask([order, topic, kind, count, ...linesOfSettings(settings)]);
        return { events, ms };
      };
      const atPort = (order, settings) =>
        inJava(order, order === "produce-each" ? "single" : "sales", { "bootstrap.servers": kafka, ...settings });
      const inLibrary = (work) => async (count) => {
        const { result: events, ms } = await ask(library, work, { count, kind });
        return { events, ms };
      };
      const asReader = [atPort("produce", Object.values(WAYS.produce)[0]), inLibrary("appendAllKept")].map(readerAfter);
      const java = { isJava: true, clientPid: client.child.pid, serverPids: [server.pid] };
      const ownWork = (work) => {
        if (work === "post-each") return { ...java, run: inJava(work, "posted", { url: `http://${http}`, token }) };
        const run = inLibrary(work);
        return { clientPid: library.pid, serverPids: [], ...(work === "read" ? asReader[1](run) : { run }) };
      };
      return rows.flatMap(({ name, work, kafkaName, kafkaWork }) => [
        { side: OWN, name, ...ownWork(work) },
        ...Object.entries(WAYS[kafkaWork]).map(([way, settings]) => {
          const run = atPort(kafkaWork, settings);
          return { ...java, side: PORT, name: kafkaName, way, ...(work === "read" ? asReader[0](run) : { run }) };
        }),
      ]);
    },
    endStage: close,
    close,
  };
}

/** Returns the token of a new HTTP client. */
function addClient(checkout, dataDir) {
  const words = [join(checkout, "packages/meshwork/bin/mesh.js"), "client", "add", "till", "--append", "posted"];
  return execFileSync(process.execPath, [...words, "--node", dataDir], { encoding: "utf8", stdio: "pipe" }).trim();
}

/** Returns a function that makes an entrant of a read. Before each turn, `write` adds the events that the turn needs. */
function readerAfter(write) {
  let stored = 0;
  return (read) => ({
    async prepare(count) {
      const missing = Math.max(count, MIN_READ_EVENTS) - stored;
      if (missing > 0) stored += (await write(missing)).events;
    },
    run: (count) => read(Math.max(count, MIN_READ_EVENTS)),
  });
}
