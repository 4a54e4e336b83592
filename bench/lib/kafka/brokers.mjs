/**
 * Runs Kafka's brokers, which sync each write to disk, and its Java clients (../../peers/kafka/Client.java). Maven
 * downloads Kafka on first use. Kafka needs Java 17.
 *
 * All setups share the first broker and the clients' process, so that each JVM has to be warmed up only once. Each
 * setup has its own listener and topic. A process that the current turn does not need is stopped with SIGSTOP, because
 * an idle broker still uses CPU time.
 */
import { execFile, execFileSync, spawn, spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { cpSync, existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, renameSync, rmSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { delimiter, join } from "node:path";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { CACHE_DIR } from "../../../scripts/lib/cache-dir.mjs";
import { freePort } from "../../../tests/kit/free-port.mjs";
import { killOnExit, temporaryDirectory } from "../../../tests/kit/leftovers.mjs";
import { linesOf } from "../../../tests/kit/processes.mjs";
import { BODIES } from "./sales.mjs";

/** The keys are the words of `--peers`, and the names of the listeners. */
export const SETUPS = {
  kafka: { side: "Kafka", brokers: 1, hasTls: false },
  tls: { side: "Kafka with TLS", brokers: 1, hasTls: true },
  pair: { side: "two brokers", brokers: 2, hasTls: true },
};

const PINNED = fileURLToPath(new URL("../../peers/kafka", import.meta.url));
/** The heap size and the garbage collector are the same as in Kafka's own script for starting a broker. */
const JVM = ["-server", "-Xms1g", "-Xmx1g", "-XX:+UseG1GC", "-XX:MaxGCPauseMillis=20", "-XX:MaxInlineLevel=15"];
/** These options make a short-lived JVM start sooner. */
const QUICK_JVM = ["-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"];
/** A stopped process must not look dead to the others, so all timeouts are longer than the benchmark. */
const NEVER_MS = 3_600_000;
const MIB = 2 ** 20;

const producing = (bytes) => ({ "batch.size": bytes, "linger.ms": 10, "send.buffer.bytes": -1 });
const fetching = (bytes) => ({
  "max.partition.fetch.bytes": bytes,
  "max.poll.records": 10_000,
  "receive.buffer.bytes": -1,
  // A turn may end at the end of the topic, and the next turn must not wait for the fetch that is still open.
  "fetch.max.wait.ms": 5,
});
/** The first stage that uses an order tries all its settings. Later stages use the fastest settings of each setup. */
export const WAYS = {
  produce: { "batches of 128 KiB": producing(128 * 1024), "batches of 1 MB": producing(1_000_000) },
  "produce-small": { "default batches of 16 KiB": {} },
  "produce-each": { "single events": { "linger.ms": 0 } },
  consume: {
    "fetches of 1 MiB": fetching(MIB),
    "fetches of 3 MiB": fetching(3 * MIB),
    "fetches of 8 MiB": fetching(8 * MIB),
  },
};

const runProgram = promisify(execFile);
export const linesOfSettings = (settings) => Object.entries(settings).map((pair) => pair.join("="));

export const hasJava = () => ["javac", "mvn"].every((program) => spawnSync(program, ["-version"]).status === 0);

/**
 * @param {string[]} setupIds Keys of `SETUPS`.
 * @returns {Promise<import("./rows.mjs").Program & { version: string }>}
 */
export async function startKafka(setupIds) {
  const [jars, directory] = [installKafka(), temporaryDirectory()];
  const ports = {};
  for (const name of ["controller", ...Object.keys(SETUPS), "follower"]) ports[name] = await freePort();
  const tls = createCertificate(directory);
  const nodeIds = setupIds.includes("pair") ? [1, 2] : [1];
  const brokers = await Promise.all(nodeIds.map((id) => startBroker(jars, directory, id, ports, tls)));
  const client = await startClient(jars, directory, brokers);
  const ask = (id, order, settings = {}) => {
    const connection = {
      "bootstrap.servers": `127.0.0.1:${ports[id]}`,
      ...(SETUPS[id].hasTls && { "security.protocol": "SSL", ...tls }),
    };
    return client.ask([...order, ...linesOfSettings({ ...connection, ...settings })]);
  };
  // Only the listener "pair" exists at all brokers. The timeout is long enough for a slow start of the brokers.
  const administer = (order, topic, replicas = 0) =>
    ask("pair", [order, topic, "bytes", replicas], { "default.api.timeout.ms": 600_000 });
  const children = [client.child, ...brokers];
  /** Lets the client and the first brokers run, and stops the other processes. */
  const wake = (brokerCount) => {
    for (const [at, child] of children.entries()) child.kill(at <= brokerCount ? "SIGCONT" : "SIGSTOP");
  };
  const rest = () => wake(-1);
  const fastestWays = new Map();
  let [stages, topics, entrants] = [0, [], []];

  const entrantsOf = (id, { kind, rows, isOfPort }, topic) => {
    const { side, brokers: brokerCount, hasTls } = SETUPS[id];
    // The benchmark's Kafka port does not encrypt.
    if (isOfPort && hasTls) return [];
    const fitting = rows.filter(({ work, kafkaWork }) => kafkaWork && (brokerCount === 1 || work.endsWith("WithCopy")));
    let stored = 0;
    const run = async (order, settings, count) => {
      const [events, ms] = await ask(id, [order, topic, kind, count], settings);
      if (order === "produce") stored += events;
      return { events, ms };
    };
    return [...new Map(fitting.map(({ kafkaName, kafkaWork }) => [kafkaName, kafkaWork]))].flatMap(([name, order]) =>
      Object.entries(WAYS[order])
        .filter(([way]) => way === (fastestWays.get(`${side} ${order}`) ?? way))
        .map(([way, settings]) => ({
          side,
          name,
          way,
          order,
          isJava: true,
          clientPid: client.child.pid,
          serverPids: brokers.slice(0, brokerCount).map(({ pid }) => pid),
          async prepare(count) {
            wake(brokerCount);
            if (order === "consume" && stored < count) await run("produce", producing(1_000_000), count - stored);
          },
          run: (count) => run(order, settings, count),
          rest,
        })),
    );
  };

  return {
    version: /kafka-clients-([\d.]+)\.jar/.exec(readdirSync(jars).join())?.[1],
    async beginStage(stage) {
      wake(brokers.length);
      stages++;
      topics = setupIds.map((id) => [id, `${id}-${stages}`]);
      for (const [id, topic] of topics) await administer("create", topic, SETUPS[id].brokers);
      rest();
      entrants = topics.flatMap(([id, topic]) => entrantsOf(id, stage, topic));
      return entrants;
    },
    async endStage(results) {
      for (const { side, name, way } of results.toSorted((one, other) => one.perSecond - other.perSecond)) {
        const entrant = entrants.find((each) => each.side === side && each.name === name);
        if (entrant !== undefined) fastestWays.set(`${side} ${entrant.order}`, way);
      }
      wake(brokers.length);
      for (const [, topic] of topics) await administer("delete", topic);
      rest();
    },
    async close() {
      const running = children.filter((child) => child.exitCode === null && child.signalCode === null);
      await Promise.all(running.map((child) => child.kill("SIGKILL") && once(child, "exit")));
    },
  };
}

/** Returns the directory of the jars. Throws if Maven cannot get them. */
export function installKafka() {
  const pom = join(PINNED, "pom.xml");
  const directory = join(
    CACHE_DIR,
    `kafka-${createHash("sha256").update(readFileSync(pom)).digest("hex").slice(0, 12)}`,
  );
  if (existsSync(directory)) return join(directory, "jars");
  mkdirSync(CACHE_DIR, { recursive: true });
  const building = mkdtempSync(join(CACHE_DIR, "kafka-new-"));
  try {
    cpSync(pom, join(building, "pom.xml"));
    execFileSync("mvn", ["-q", "-B", "dependency:copy-dependencies", "-DoutputDirectory=jars"], { cwd: building });
    renameSync(building, directory);
  } finally {
    rmSync(building, { recursive: true, force: true });
  }
  return join(directory, "jars");
}

/** Returns the settings of TLS for brokers and clients. They use TLS 1.3 with AES-128-GCM, which is Java's fastest. */
function createCertificate(directory) {
  const [store, password] = [join(directory, "store.p12"), "only-for-this-run"];
  const key = ["-genkeypair", "-keyalg", "EC", "-dname", "CN=localhost", "-ext", "san=ip:127.0.0.1"];
  execFileSync("keytool", [...key, "-keystore", store, "-storepass", password], { stdio: "ignore" });
  return {
    "ssl.keystore.location": store,
    "ssl.keystore.password": password,
    "ssl.truststore.location": store,
    "ssl.truststore.password": password,
    "ssl.cipher.suites": "TLS_AES_128_GCM_SHA256",
  };
}

/** Broker 1 is also the controller, and leads all topics. Broker 2 only follows the topics that have two replicas. */
async function startBroker(jars, directory, id, ports, tls) {
  const { follower, ...ofLeader } = ports;
  const listeners = Object.entries(id === 1 ? ofLeader : { pair: follower });
  const config = join(directory, `broker-${id}.properties`);
  const settings = {
    "process.roles": id === 1 ? "broker,controller" : "broker",
    "node.id": id,
    "controller.quorum.voters": `1@127.0.0.1:${ports.controller}`,
    listeners: listeners.map(([name, port]) => `${name.toUpperCase()}://127.0.0.1:${port}`).join(),
    "listener.security.protocol.map": "CONTROLLER:PLAINTEXT,KAFKA:PLAINTEXT,TLS:SSL,PAIR:SSL",
    "controller.listener.names": "CONTROLLER",
    "inter.broker.listener.name": "PAIR",
    ...tls,
    "log.dirs": join(directory, `logs-${id}`),
    "log.flush.interval.messages": 1,
    // This is also how often a broker looks for deleted topics, so a shorter delay would keep it busy.
    "log.segment.delete.delay.ms": 1_000,
    "auto.create.topics.enable": false,
    // Let the operating system size the socket buffers, because Kafka's defaults slow large batches down.
    "socket.send.buffer.bytes": -1,
    "socket.receive.buffer.bytes": -1,
    "replica.socket.receive.buffer.bytes": -1,
    "replica.fetch.max.bytes": 8 * MIB,
    "broker.session.timeout.ms": NEVER_MS,
    "replica.lag.time.max.ms": NEVER_MS,
    "replica.socket.timeout.ms": NEVER_MS,
    "controller.quorum.fetch.timeout.ms": NEVER_MS,
    "controller.quorum.request.timeout.ms": NEVER_MS,
  };
  await writeFile(config, linesOfSettings(settings).join("\n"));
  const classes = ["-cp", join(jars, "*")];
  const format = ["kafka.tools.StorageTool", "format", "-t", "meshworkBenchmarkKafkA", "-c", config];
  await runProgram("java", [...QUICK_JVM, ...classes, ...format]);
  const broker = spawn("java", [...JVM, ...classes, "kafka.Kafka", config], { stdio: ["ignore", "ignore", "pipe"] });
  killOnExit(broker);
  return broker;
}

export async function startClient(jars, directory, brokers) {
  const sales = join(directory, "sales.ndjson");
  await writeFile(sales, BODIES.join("\n"));
  const classes = ["-cp", [join(jars, "*"), directory].join(delimiter)];
  const compile = [...classes, "-proc:none", "-d", directory, join(PINNED, "Client.java")];
  await runProgram("javac", [...QUICK_JVM.map((option) => `-J${option}`), ...compile]);
  const child = spawn("java", [...JVM, ...classes, "Client", sales]);
  killOnExit(child);
  for (const broker of brokers) broker.once("exit", () => child.kill("SIGKILL"));
  if (brokers.some(({ exitCode }) => exitCode !== null)) child.kill("SIGKILL");
  // If the client has ended, the next read of its output reports that.
  child.stdin.on("error", () => {});
  const errors = [child, ...brokers].map(({ stderr }) => linesOf(stderr));
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  /** @param {(string | number)[]} words */
  const ask = async (words) => {
    child.stdin.write(`${words.join(" ")}\n`);
    for (;;) {
      const { value, done } = await lines.next();
      if (done)
        throw new Error(`A process of Kafka has ended:\n${errors.flatMap((each) => each.slice(-20)).join("\n")}`);
      // Kafka's library may print its own lines too.
      if (value.startsWith("done ")) return value.split(" ").slice(1).map(Number);
    }
  };
  return { child, ask };
}
