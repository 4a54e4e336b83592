/**
 * Runs a local Kafka broker that syncs each write to disk, and its Java clients (../peers/kafka/Client.java). Maven
 * downloads Kafka on first use. Kafka needs Java 17.
 */
import { execFileSync, spawn, spawnSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { CACHE_DIR } from "../../scripts/lib/cache-dir.mjs";
import { digestOf } from "../../scripts/lib/digest.mjs";
import { killOnExit } from "../../tests/kit/leftovers.mjs";
import { linesOf } from "../../tests/kit/processes.mjs";
import { eventually } from "../../tests/kit/wait.mjs";

const [PORT, CONTROLLER_PORT] = [29_092, 29_093];
const SERVER = `127.0.0.1:${PORT}`;
/**
 * The JVM options of Kafka's broker and clients. The heap size and the garbage collector are the same as in Kafka's own
 * script for starting a broker.
 */
const JVM = ["-server", "-Xms1g", "-Xmx1g", "-XX:+UseG1GC", "-XX:MaxGCPauseMillis=20", "-XX:MaxInlineLevel=15"];
/** The benchmark tries each of these settings, and reports Kafka's fastest result. */
const PRODUCERS = {
  "batches of 128 KiB": ["acks=all", "batch.size=131072", "linger.ms=10"],
  "batches of 1 MB": ["acks=all", "batch.size=1000000", "linger.ms=10", "send.buffer.bytes=-1"],
};
const CONSUMERS = {
  "fetches of 1 MiB": ["fetch.min.bytes=100000", "max.poll.records=10000", "receive.buffer.bytes=-1"],
  "fetches of 8 MiB": [
    "fetch.min.bytes=100000",
    "max.poll.records=10000",
    "receive.buffer.bytes=-1",
    "max.partition.fetch.bytes=8388608",
  ],
};

/** Returns the directory of the jars. Throws if Maven cannot get them. */
function installKafka() {
  const pinned = fileURLToPath(new URL("../peers/kafka", import.meta.url));
  const directory = join(CACHE_DIR, `kafka-${digestOf([pinned]).slice(0, 12)}`);
  if (existsSync(directory)) return directory;
  mkdirSync(CACHE_DIR, { recursive: true });
  const building = mkdtempSync(join(CACHE_DIR, "kafka-new-"));
  try {
    cpSync(pinned, building, { recursive: true });
    execFileSync("mvn", ["-q", "-B", "dependency:copy-dependencies", "-DoutputDirectory=jars"], { cwd: building });
    renameSync(building, directory);
  } finally {
    rmSync(building, { recursive: true, force: true });
  }
  return directory;
}

/**
 * Starts Kafka, or returns undefined if Java or Maven is missing. The result has a function for each measurement. Each
 * function takes the number of events to use, and resolves with the measured throughput.
 * @param {string} directory
 * @param {number} eventBytes
 * @param {(line: string) => void} log
 */
export async function startKafka(directory, eventBytes, log) {
  if (["java", "mvn"].some((program) => spawnSync(program, ["-version"]).status !== 0)) return undefined;
  log("starting Kafka; the first time, it is downloaded");
  const installed = installKafka();
  const jars = join(installed, "jars");
  const java = (program, args) => [...JVM, "-cp", join(jars, "*"), program, ...args];
  const run = (program, args) =>
    execFileSync("java", java(program, args), { encoding: "utf8", stdio: ["ignore", "pipe", "ignore"] });
  mkdirSync(directory, { recursive: true });
  const config = join(directory, "server.properties");
  const properties = {
    "process.roles": "broker,controller",
    "node.id": 1,
    "controller.quorum.voters": `1@127.0.0.1:${CONTROLLER_PORT}`,
    listeners: `PLAINTEXT://${SERVER},CONTROLLER://127.0.0.1:${CONTROLLER_PORT}`,
    "controller.listener.names": "CONTROLLER",
    "log.dirs": join(directory, "logs"),
    "offsets.topic.replication.factor": 1,
    "log.flush.interval.messages": 1,
    // Let the operating system size the socket buffers, because Kafka's default of 100 KiB slows large batches down.
    "socket.send.buffer.bytes": -1,
    "socket.receive.buffer.bytes": -1,
  };
  writeFileSync(
    config,
    Object.entries(properties)
      .map((pair) => pair.join("="))
      .join("\n"),
  );
  run("kafka.tools.StorageTool", [
    "format",
    "-t",
    run("kafka.tools.StorageTool", ["random-uuid"]).trim(),
    "-c",
    config,
  ]);
  const server = spawn("java", java("kafka.Kafka", [config]), { stdio: "ignore" });
  server.unref();
  killOnExit(server);
  const create = ["--bootstrap-server", SERVER, "--create", "--topic", "sales", "--partitions", "1", "--if-not-exists"];
  await eventually("Kafka answers", () => run("org.apache.kafka.tools.TopicCommand", create) !== "");
  const client = startClient(java(join(installed, "Client.java"), [SERVER, `${eventBytes}`]));
  const waysOf = (kind, ways) =>
    Object.entries(ways).map(([name, settings]) => [name, (events) => client.ask([kind, events, ...settings])]);
  return {
    version: /kafka-clients-([\d.]+)\.jar/.exec(readdirSync(jars).join())?.[1],
    producers: waysOf("produce", PRODUCERS),
    consumers: waysOf("consume", CONSUMERS),
    produceEach: (events) => client.ask(["produce-each", events, "acks=all", "linger.ms=0"]),
    close() {
      for (const child of [client.child, server]) child.kill("SIGKILL");
    },
  };
}

/** @param {string[]} args The arguments of `java`. */
function startClient(args) {
  const child = spawn("java", args);
  killOnExit(child);
  const errors = linesOf(child.stderr);
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  /** @param {(string | number)[]} order */
  const ask = async (order) => {
    child.stdin.write(`${order.join(" ")}\n`);
    const { value, done } = await lines.next();
    if (done) throw new Error(`Kafka's client has ended:\n${errors.slice(-20).join("\n")}`);
    return Number(value);
  };
  return { child, ask };
}
