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
import { OWN, PORT, RELEASE_PORT } from "./figures.mjs";
import { ask, closeHosts, startHost } from "./nodes.mjs";

/** Each turn reads the topic from its start. It reads more than the port's cache holds, so all events come from the log. */
const MIN_READ_EVENTS = 400_000;

/**
 * Returns a program whose processes run only during its stage.
 * @param {string} checkout The directory of a built checkout.
 * @param {string} [release] The directory of the last release, whose port the same client then also uses.
 * @returns {import("./rows.mjs").Program}
 */
export function portOf(checkout, release) {
  let [directory, hosts, client] = [undefined, [], undefined];
  const close = async () => {
    await closeHosts(hosts.splice(0));
    if (client?.child.kill("SIGKILL")) await once(client.child, "exit");
    if (directory !== undefined) rmSync(directory, { recursive: true, force: true });
  };
  return {
    async beginStage({ kind, rows }) {
      directory = temporaryDirectory();
      hosts = await Promise.all([checkout, checkout, release].filter(Boolean).map((each) => startHost(each)));
      client = await startClient(installKafka(), directory, []);
      const [library, server, releaseServer] = hosts;
      const start = (host, mesh, more) =>
        ask(host, "start", { options: { mesh, type: "keeper", dataDir: join(directory, mesh), ...more } });
      await start(library, "library", { keep: ["sales"] });
      const startPort = async (side, host, mesh) => {
        const [kafka, http] = [await freePort(), await freePort()].map((port) => `127.0.0.1:${port}`);
        await start(host, mesh, { keep: ["sales", "single", "posted"], kafka, http });
        return { side, kafka, http, java: { isJava: true, clientPid: client.child.pid, serverPids: [host.pid] } };
      };
      const ports = [await startPort(PORT, server, "port")];
      if (release !== undefined) ports.push(await startPort(RELEASE_PORT, releaseServer, "release"));
      const token = addClient(checkout, join(directory, "port"));

      const inJava = (order, topic, settings) => async (count) => {
        const [events, ms] = await client.ask([order, topic, kind, count, ...linesOfSettings(settings)]);
        return { events, ms };
      };
      const atPort = ({ kafka }, order, settings) =>
        inJava(order, order === "produce-each" ? "single" : "sales", { "bootstrap.servers": kafka, ...settings });
      const inLibrary = (work) => async (count) => {
        const { result: events, ms } = await ask(library, work, { count, kind });
        return { events, ms };
      };
      const asLibraryReader = readerAfter(inLibrary("appendAllKept"));
      const asPortReader = ports.map((port) => readerAfter(atPort(port, "produce", Object.values(WAYS.produce)[0])));
      const [{ java, http }] = ports;
      const ownWork = (work) => {
        if (work === "post-each") return { ...java, run: inJava(work, "posted", { url: `http://${http}`, token }) };
        const run = inLibrary(work);
        return { clientPid: library.pid, serverPids: [], ...(work === "read" ? asLibraryReader(run) : { run }) };
      };
      return rows.flatMap(({ name, work, kafkaName, kafkaWork }) => [
        { side: OWN, name, ...ownWork(work) },
        ...Object.entries(WAYS[kafkaWork]).flatMap(([way, settings]) =>
          ports.map((port, at) => {
            const run = atPort(port, kafkaWork, settings);
            const turn = work === "read" ? asPortReader[at](run) : { run };
            return { ...port.java, side: port.side, name: kafkaName, way, ...turn };
          }),
        ),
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
