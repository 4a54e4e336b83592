/**
 * Installs Kafka's clients and engines into the shared cache, and compiles the programs of tests/kafka/programs with
 * them. Each function returns at once if its files are already there, and throws CannotInstall if a tool is missing.
 *
 * The table of programs in docs/how-to/kafka.md names these versions, and those of tests/kafka/programs/go/go.mod.
 */
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { pathToFileURL } from "node:url";
import { CACHE_DIR } from "./cache-dir.mjs";
import { CannotInstall, install, run, succeeds } from "./cached-programs.mjs";

export const SOURCES = join(import.meta.dirname, "..", "..", "tests", "kafka", "programs");
/** These options halve the processor time of a JVM that runs for less than a minute. */
export const QUICK_JVM = ["-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"];

const KAFKA = "4.4.0";
const LOGGER = ["org.slf4j:slf4j-api:2.0.17", "org.slf4j:slf4j-simple:2.0.17"];
const ofKafka = (...names) => names.map((name) => `org.apache.kafka:${name}:${KAFKA}`);
const ofFlink = (...names) => names.map((name) => `org.apache.flink:${name}:2.2.0`);

/** Each set of Maven artifacts is one class path. */
const JARS = {
  client: [...LOGGER, ...ofKafka("kafka-clients")],
  kafka: [...LOGGER, ...ofKafka("kafka_2.13", "kafka-tools", "kafka-streams", "connect-runtime")],
  mirror: [...LOGGER, "org.apache.kafka:connect-mirror:4.1.0"],
  debezium: ["io.debezium:debezium-connector-postgres:3.7.1.Final"],
  flink: [
    ...LOGGER,
    ...ofFlink("flink-streaming-java", "flink-clients", "flink-connector-base"),
    "org.apache.flink:flink-connector-kafka:5.0.0-2.2",
  ],
  spark: ["org.apache.spark:spark-sql_2.13:4.3.0", "org.apache.spark:spark-sql-kafka-0-10_2.13:4.3.0"],
};
const JAVA_PROGRAMS = { Client: "client", CountByValue: "kafka", FlinkCopy: "flink", SparkToParquet: "spark" };
const PYTHON_CODECS = ["cramjam==2.14.0", "lz4==4.4.5", "python-snappy==0.7.3", "zstandard==0.25.0"];
const PYTHON_PACKAGES = {
  "confluent-kafka": ["confluent-kafka==2.16.1"],
  "kafka-python": ["kafka-python==3.0.12", ...PYTHON_CODECS],
  aiokafka: ["aiokafka==0.14.0", ...PYTHON_CODECS],
};
/** Platformatic's version 2 needs Node.js 22. */
const NPM_PACKAGES = { kafkajs: "kafkajs@2.2.4", platformatic: "@platformatic/kafka@1.35.0" };

/** Returns a directory that `fill` has written once. Other `inputs` give another directory. */
function cached(name, inputs, fill) {
  const digest = createHash("sha256").update(inputs.join("\n")).digest("hex").slice(0, 12);
  const directory = join(CACHE_DIR, `kafka-${name}-${digest}`);
  if (!existsSync(directory))
    install(
      directory,
      (root) => root,
      (staging) => {
        mkdirSync(staging);
        fill(staging);
      },
    );
  return directory;
}

/** Debian's package has kcat, and `.ci/install` installs it. */
export function kcatProgram() {
  if (!succeeds("kcat", ["-V"])) throw new CannotInstall("kcat was not found (apt-get install kcat)");
  return "kcat";
}

/** Returns the directory of a set of jars. @param {keyof typeof JARS} name */
export function jarsOf(name) {
  return cached(`jars-${name}`, JARS[name], (staging) => {
    const dependencies = JARS[name].map((artifact) => {
      const [group, id, version] = artifact.split(":");
      return `<dependency><groupId>${group}</groupId><artifactId>${id}</artifactId><version>${version}</version></dependency>`;
    });
    const pom = join(staging, "..", "pom.xml");
    writeFileSync(
      pom,
      `<project><modelVersion>4.0.0</modelVersion><groupId>meshwork</groupId><artifactId>${name}</artifactId>
      <version>1</version><dependencies>${dependencies.join("\n")}</dependencies></project>`,
    );
    const goal = ["dependency:copy-dependencies", "-DincludeScope=runtime", `-DoutputDirectory=${staging}`];
    const maven = `MAVEN_OPTS="\${MAVEN_OPTS:-} ${QUICK_JVM.join(" ")}" mvn -q -B "$@" >&2`;
    run(`get ${JARS[name].at(-1)} with Maven`, "sh", ["-c", maven, "sh", "-f", pom, ...goal]);
  });
}

/** Compiles a Java program, and returns its class path. @param {keyof typeof JAVA_PROGRAMS} name */
export function classPathOf(name) {
  const [source, jars] = [join(SOURCES, `${name}.java`), join(jarsOf(JAVA_PROGRAMS[name]), "*")];
  const classes = cached(`classes-${name}`, [jars, readFileSync(source, "utf8")], (staging) => {
    const options = [...QUICK_JVM.map((option) => `-J${option}`), "-proc:none", "-cp", jars, "-d", staging];
    run(`compile ${name}.java`, "javac", [...options, source]);
  });
  return [classes, jars].join(delimiter);
}

/** Returns the directory for `PYTHONPATH`. @param {keyof typeof PYTHON_PACKAGES} name */
export function pythonPathOf(name) {
  return cached(name, PYTHON_PACKAGES[name], (staging) => {
    run(`install ${name}`, "python3", ["-m", "pip", "install", "--target", staging, ...PYTHON_PACKAGES[name]]);
  });
}

/** Returns the directory for `NODE_PATH`. @param {keyof typeof NPM_PACKAGES} name */
export function nodePathOf(name) {
  const directory = cached(name, [NPM_PACKAGES[name]], (staging) => {
    const options = ["--prefix", staging, "--ignore-scripts", "--no-audit", "--no-fund", "--loglevel=error"];
    run(`install ${name}`, "npm", ["install", ...options, NPM_PACKAGES[name]]);
  });
  return join(directory, "node_modules");
}

const GO_MODULE = join(SOURCES, "go");

function builtWithGo(name, files, command, target) {
  const sources = files.map((file) => readFileSync(join(GO_MODULE, file), "utf8"));
  const directory = cached(name, sources, (staging) => {
    const options = ["-buildvcs=false", "-ldflags=-s -w", "-o", join(staging, name)];
    run(`build ${name}`, "go", ["-C", GO_MODULE, ...command, ...options, target]);
  });
  return join(directory, name);
}

/** Returns the program that contains all three clients for Go. */
export const goClients = () => builtWithGo("go-clients", readdirSync(GO_MODULE), ["build"], ".");

/** Returns the program that runs franz-go's own tests. */
export const franzGoTests = () =>
  builtWithGo("franz-go-tests", ["go.mod"], ["test", "-c", "-vet=off"], "github.com/twmb/franz-go/pkg/kgo");

/** Installs the programs of the suite `kafka-clients`, or all programs. Returns the reason for each one that is missing. */
export function installKafkaPrograms({ isFull }) {
  const quick = [
    kcatProgram,
    () => classPathOf("Client"),
    () => pythonPathOf("confluent-kafka"),
    () => nodePathOf("kafkajs"),
  ];
  const all = [
    kcatProgram,
    ...Object.keys(JARS).map((name) => () => jarsOf(name)),
    ...Object.keys(JAVA_PROGRAMS).map((name) => () => classPathOf(name)),
    ...Object.keys(PYTHON_PACKAGES).map((name) => () => pythonPathOf(name)),
    ...Object.keys(NPM_PACKAGES).map((name) => () => nodePathOf(name)),
    goClients,
    franzGoTests,
  ];
  return (isFull ? all : quick).flatMap((step) => whyMissing(step) ?? []);
}

/** Runs an installation. Returns why it is impossible on this machine, or undefined if it has succeeded. */
export function whyMissing(installation) {
  try {
    installation();
    return undefined;
  } catch (error) {
    if (error instanceof CannotInstall) return error.message;
    throw error;
  }
}

if (import.meta.url === pathToFileURL(process.argv[1] ?? "").href)
  for (const reason of installKafkaPrograms({ isFull: false })) process.stderr.write(`${reason}\n`);
