/**
 * The part of docs/reference/measurements.md and of the README that compares meshwork with Kafka's setups and with
 * a release. bench/lib/kafka/figures.mjs explains the names of the figures.
 */

const KINDS = [
  ["bytes", ""],
  ["JSON", ", JSON"],
  ["bytes with keys", ", keys"],
  ["JSON with keys", ", JSON and keys"],
  ["irregular JSON", ", irregular JSON"],
  ["JSON with unique names", ", JSON with unique names"],
];
/** A row has a label, the name of meshwork's figure, and the name of Kafka's figure. */
const ROWS = [
  ["append one at a time, at the writer", "one at a time", "one at a time"],
  ["append one at a time, with a copy", "one at a time, one copy", "one at a time"],
  ["append bytes, at the writer", "appendAll", "produce"],
  ...KINDS.map(([kind, end]) => [`append ${kind}, with a copy`, `appendAll, one copy${end}`, `produce${end}`]),
  ...KINDS.map(([kind, end]) => [`read ${kind}`, `read from a keeper${end}`, `consume${end}`]),
];
/** Maps the peers' names in the figures to their headings. */
const PEERS = {
  release: "meshwork {release}",
  Kafka: "plain Kafka",
  "Kafka with TLS": "Kafka with TLS",
  "two brokers": "two brokers with TLS",
};
const PORT_ROWS = {
  "port-produce": "produce with keys",
  "port-small": "produce in batches of 16 KiB",
  "port-fetch": "fetch with keys",
  "port-one": "produce one at a time",
};

/** Returns the rate of each round of a figure, with the fastest settings. */
export const roundsOf = ({ rounds, ways }, name) =>
  rounds[ways[name] === undefined ? name : `${name} in ${ways[name]}`];

/** Divides each round's figure by the other figure of the same round, and returns the lowest and the highest ratio. */
export function rangeOfRatios(figures, others) {
  const ratios = figures.map((figure, round) => Number((figure / others[round]).toFixed(2)));
  return [Math.min(...ratios), Math.max(...ratios)];
}

const WHY_READING_IS_SLOWER =
  "Reading faster than plain Kafka is not a goal. Plain Kafka does not encrypt, while a reader of meshwork decrypts each batch and checks its hash. In a profile of version 0.5.0 on a processor with SHA instructions, QUIC and SHA-256 alone took four fifths of the CPU time of Kafka's whole read. The goals for reading therefore compare with Kafka with TLS.";

/**
 * Returns the lines that follow the benchmark's first table.
 * @param {any} figures
 * @param {(figure: number) => string} format
 */
export function kafkaDetails(figures, format) {
  const { perSecond, cpuUs, ratiosTo } = figures;
  const peers = Object.keys(PEERS).filter((peer) => peer in ratiosTo);
  const withRange = (ratio, range) => (ratio === undefined ? "" : `${format(ratio)}; ${range.map(format).join("–")}`);
  /** `cellOf` gets the name of a figure. For a peer, it also gets meshwork's rate divided by the peer's rate. */
  const table = (heading, cellOf) => [
    `| ${[heading, "meshwork", ...peers.map((peer) => PEERS[peer])].join(" | ")} |`,
    `|${"---|".repeat(peers.length + 2)}`,
    ...ROWS.filter(([, name]) => name in perSecond).map(([label, name, kafkaName]) => {
      const cells = peers.map((peer) => {
        const ratio = ratiosTo[peer][name];
        if (ratio === undefined) return "";
        const other = `${peer}, ${peer === "release" ? name : kafkaName}`;
        return cellOf(other, withRange(ratio, rangeOfRatios(roundsOf(figures, name), roundsOf(figures, other))));
      });
      return `| ${[label, cellOf(name), ...cells].join(" | ")} |`;
    }),
    "",
  ];
  return [
    WHY_READING_IS_SLOWER,
    "",
    "The next table adds JSON, 1,000 keys that take turns, and safer setups of Kafka. Like a writer and its keeper, two brokers with TLS encrypt each event and store it twice. The brackets hold meshwork's rate divided by the rate of that column, and then the range of that ratio over the rounds.",
    "",
    ...table("events a second", (name, ratio) => `${format(perSecond[name])}${ratio ? ` (${ratio})` : ""}`),
    "In the table of CPU time, the first number belongs to the program that writes or reads, and the second number to the keeper or to all brokers. Both numbers include all threads, and their time in the kernel.",
    "",
    ...table(
      "µs of CPU time for each event",
      (name) => `${format(cpuUs[name].client)} + ${format(cpuUs[name].server)}`,
    ),
    ...portTable(figures.port, withRange),
  ];
}

function portTable(port, withRange) {
  const rows = Object.entries(PORT_ROWS).filter(([id]) => port[id]?.cpuRange !== undefined);
  if (rows.length === 0) return [];
  const cellsOf = (ratios) =>
    ["rate", "cpu", "releaseCpu"].map((name) => withRange(ratios[name], ratios[`${name}Range`]));
  return [
    "Each ratio of the Kafka port is followed by its range over the rounds. For single events, HTTP takes the place of the library.",
    "",
    "| at the Kafka port | rate ÷ the library's | the node's CPU time ÷ the library's | the node's CPU time ÷ that of version {release} |",
    "|---|---|---|---|",
    ...rows.map(([id, label]) => `| ${[label, ...cellsOf(port[id])].join(" | ")} |`),
    "",
  ];
}

/** Describes how the figures were measured. */
export function kafkaMethod() {
  return [
    "Kafka has one partition, `acks=all`, and a sync for each write, which it does not do by default.",
    "With bytes, each setup tries two batch sizes (128 KiB, 1 MB) and three fetch sizes (1, 3 and 8 MiB). Its figures use the fastest size, and it keeps that size for JSON and keys.",
    "TLS is version 1.3 with AES-128-GCM. The setup with two brokers has two replicas and `min.insync.replicas=2`, and also encrypts between the brokers.",
    "All programs write the same 4,000 invented sales again and again. In the rows with JSON, the writer turns an object into JSON, and the reader parses it. Java does both with Jackson.",
    "Irregular JSON mixes three kinds of events of varying size, with optional fields, nested lists, accents and decimals. In JSON with unique names, no two of the 4,000 events have the same field names.",
    "Every writer, reader, keeper and broker runs outside the benchmark's own process. meshwork warms up for four rounds. Kafka warms up until Java's compilers use less than a tenth of its CPU time, but for at most 24 turns of each measurement. A turn lasts about half a second, and the next turn begins when its processes are idle again. Kafka's processes are stopped during the turns that do not need them.",
    "The rows of the Kafka port use one node that keeps the topic, and Kafka's Java client with the same settings as for Kafka. They compare the node's CPU time with that of a second such node, whose own program calls `appendAll` and `read`. Each fetch reads more events than the port's cache holds.",
    "`--rows` and `--peers` select a part of the benchmark, as in `npm run bench -- kafka --rows copy-keys --peers release`. In a whole run, the earlier rows also warm meshwork up. A part therefore needs `--warmups 12` for the same rates, and is clearly slower without it.",
  ].join(" ");
}

/** The labels of the benchmark's goals. */
// biome-ignore format: a table
export const KAFKA_TARGETS = {
  "appendAll ≥ 1 × Kafka (must reach)": "`appendAll` must reach the rate of plain Kafka",
  "appendAll ≥ 2 × Kafka (aim at)": "`appendAll` aims at twice the rate of plain Kafka",
  "appendAll, one copy ≥ 0.75 × Kafka with TLS (must reach)": "`appendAll` with a copy must reach 0.75 times the rate of Kafka with TLS",
  "appendAll, one copy ≥ 1 × two brokers (must reach)": "`appendAll` with a copy must reach the rate of two brokers",
  "appendAll, one copy ≥ 1 × Kafka (aim at)": "`appendAll` with a copy aims at the rate of plain Kafka",
  "appendAll, one copy, JSON ≥ 1.5 × 0.5.0 (must reach)": "`appendAll` of JSON with a copy must reach 1.5 times the rate of version 0.5.0",
  "appendAll, one copy, JSON ≥ 1 × two brokers (aim at)": "`appendAll` of JSON with a copy aims at the rate of two brokers",
  "read from a keeper ≥ 0.9 × Kafka with TLS (must reach)": "reading from a keeper must reach 0.9 times the rate of Kafka with TLS",
  "read from a keeper ≥ 1.25 × Kafka with TLS (aim at)": "reading from a keeper aims at 1.25 times the rate of Kafka with TLS",
  "appendAll, one copy, keys ≥ 1.1 × two brokers (must reach)": "`appendAll` with keys and a copy must reach 1.1 times the rate of two brokers",
  "appendAll, one copy, keys ≥ 1.5 × two brokers (aim at)": "`appendAll` with keys and a copy aims at 1.5 times the rate of two brokers",
  "appendAll, one copy, JSON and keys ≥ 0.85 × two brokers (must reach)": "`appendAll` of JSON with keys and a copy must reach 0.85 times the rate of two brokers",
  "appendAll, one copy, JSON and keys ≥ 1.25 × two brokers (aim at)": "`appendAll` of JSON with keys and a copy aims at 1.25 times the rate of two brokers",
  "read from a keeper, keys ≥ 0.55 × Kafka with TLS (must reach)": "reading with keys must reach 0.55 times the rate of Kafka with TLS",
  "read from a keeper, keys ≥ 0.9 × Kafka with TLS (aim at)": "reading with keys aims at 0.9 times the rate of Kafka with TLS",
  "read from a keeper, JSON and keys ≥ 0.9 × Kafka with TLS (must reach)": "reading and parsing JSON with keys must reach 0.9 times the rate of Kafka with TLS",
  "read from a keeper, JSON and keys ≥ 1.25 × Kafka with TLS (aim at)": "reading and parsing JSON with keys aims at 1.25 times the rate of Kafka with TLS",
  "appendAll, one copy, irregular JSON ≥ 1 × release (must reach)": "appending irregular JSON must reach the rate of version {release}",
  "read from a keeper, irregular JSON ≥ 1 × release (must reach)": "reading irregular JSON must reach the rate of version {release}",
  "appendAll, one copy, JSON with unique names ≥ 1 × release (must reach)": "appending JSON with unique names must reach the rate of version {release}",
  "read from a keeper, JSON with unique names ≥ 1 × release (must reach)": "reading JSON with unique names must reach the rate of version {release}",
  "port-produce: the node's CPU time ≤ 0.75 × the release's (must reach)": "producing at the Kafka port must take at most 0.75 times the CPU time of version {release}",
  "port-produce: the node's CPU time ≤ 0.45 × the release's (aim at)": "producing at the Kafka port aims at 0.45 times the CPU time of version {release}",
  "port-fetch: the node's CPU time ≤ 0.55 × the release's (must reach)": "fetching at the Kafka port must take at most 0.55 times the CPU time of version {release}",
  "port-fetch: the node's CPU time ≤ 0.3 × the release's (aim at)": "fetching at the Kafka port aims at 0.3 times the CPU time of version {release}",
  "port-produce: the node's CPU time ≤ 1.5 × the library's": "producing with keys at the Kafka port takes at most 1.5 times the node's CPU time of `appendAll` with keys",
  "port-fetch: the node's CPU time ≤ 2 × the library's": "fetching at the Kafka port takes at most twice the node's CPU time of a read",
  "port-one: the rate ≥ that over HTTP": "a producer that waits for each record is at least as fast at the Kafka port as over HTTP",
};
