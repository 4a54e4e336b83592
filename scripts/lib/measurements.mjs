/** Writes docs/reference/measurements.md from the report of `npm run bench -- all`. */
import { readFileSync } from "node:fs";
import { kafkaMethod } from "./kafka-labels.mjs";
import { SECTIONS, TARGETS } from "./measurement-labels.mjs";
import { OUTAGE_METHOD } from "./outage-table.mjs";

/** The path of a text file with the figures that no benchmark report contains. That file is not generated. */
const OTHER_FIGURES = new URL("./other-measurements.txt", import.meta.url);

/** When the work on each version began, newest first. */
const VERSIONS = [
  ["0.7.0", "2026-12-31T00:00:00Z"],
  ["0.6.0", "2026-12-28T07:01:51Z"],
];

/**
 * @param {any} report The report that `npm run bench` writes.
 * @param {string[]} networks The lines of the page's section about meshes that span several networks.
 * @returns {string[]}
 */
export function measurementsPage({ node, machine, measured }, networks) {
  const memoryGb = Math.round(machine.ramBytes / 2 ** 30);
  const runs = Object.values(measured);
  const sources = sourcesOf(measured);
  const origin =
    sources.size === 1
      ? "They all ran [on the same day, version and processor](#repeat)."
      : "They ran [on different days, versions and processors](#repeat), so compare figures only within one table.";
  const minutes = runs.reduce((sum, { seconds }) => sum + seconds, 0) / 60;
  return [
    "# Measurements",
    "",
    "This page shows how fast meshwork is, what it costs, and which [goals it misses](#missed). [Soak](../internals/soak.md) has the results of long runs with faults.",
    "",
    `The benchmarks ran with Node ${node.slice(1)} on ${machine.cores} cores with ${memoryGb} GB of memory (${machine.system.split("-")[0]}). ${origin} Measured values are rounded to two digits.`,
    "",
    "- **p50** is the median, and **p99** is the value that 99 of 100 samples stay below.",
    "- **Core** is the unit of CPU load: 0.01 core is 1 % of one processor core.",
    "- **RSS** is all resident memory of a process. Use it to size a container. **PSS** divides shared pages among the processes that share them.",
    "- **Payload** is the traffic that a node counts itself, without acknowledgements and the headers of QUIC, UDP and IP. [Network traffic](#network-traffic) includes them.",
    "",
    ...Object.entries(SECTIONS).flatMap(([heading, tables]) => [
      `## ${heading}`,
      "",
      ...Object.entries(tables)
        .filter(([name]) => name in measured)
        .flatMap(([name, table]) => tableLines(name, table, measured[name])),
    ]),
    ...networks,
    "",
    ...comparisonLines(measured),
    "",
    ...readFileSync(OTHER_FIGURES, "utf8").split("\n"),
    "## Missed",
    ...missedLines(measured),
    "",
    "## Repeat",
    `\`npm run bench -- all --out docs/reference/measurements.json\` repeats all benchmarks, which took ${twoDigits(minutes)} minutes. To repeat one benchmark, give its name instead of \`all\`. Run nothing else on the machine meanwhile. Afterwards, \`node scripts/generate-docs.mjs\` writes this page.`,
    "",
    ...sourceLines(sources),
    "",
  ];
}

/**
 * @param {string} name
 * @param {import("./measurement-labels.mjs").Table} table
 * @param {{ figures: object, peers?: Record<string, string> }} run
 * @returns {string[]}
 */
function tableLines(name, { title, setup, rows, details }, { figures, peers }) {
  return [
    `### ${title}`,
    ...(setup === undefined ? [] : [setup]),
    "",
    `| \`npm run bench -- ${name}\` | result |`,
    "|---|---|",
    ...rows
      // Skip rows whose figure is missing from the benchmark's saved results. These rows appear once the benchmark has
      // been run again.
      .filter(([, , path]) => figureAt(path, figures) !== undefined)
      .map(([label, template, ...paths]) => `| ${label} | ${filledIn(template, paths, figures)} |`),
    "",
    ...(details?.(figures, twoDigits) ?? []),
  ].map((line) => withRelease(line, peers));
}

const withRelease = (label, peers) => label.replaceAll("{release}", peers?.meshwork);

/**
 * Describes, for each benchmark, how the other systems in the comparison are configured. A description may be a
 * function of the versions of these systems.
 */
const COMPARISONS = {
  outage: OUTAGE_METHOD,
  wire: "`mosquitto_pub` uses TLS, QoS 1 and a keep-alive of 60 s, and may have 2,000 messages in flight. All devices run once and at the same time, each behind a NAT of its own. A month is extrapolated from a few minutes on an open connection, so it leaves out reconnections and what a leaf does hourly or daily.",
  kafka: kafkaMethod,
  topics: ({ Redis }) =>
    `JetStream has \`sync_interval: always\`. For 64 concurrent events, its figure is the best of three methods: single messages, and atomic batches of 32 or of 64 messages. A batch needs only one sync.${Redis ? " Redis has `appendfsync always`; its rates are in [measurements.json](measurements.json)." : ""} One round warms up all programs.`,
  clients:
    "JetStream has `sync_interval: always`, and each Python program keeps one connection. Unmeasured rounds warm up all programs.",
  mqtt: "Mosquitto stores nothing, and has `set_tcp_nodelay`. One round warms up both brokers.",
  nats: "The server has its default settings. The keeper, the copying node and the server each have their own process.",
  parquet: "The keeper and the sink each have their own process. Like the sink, `COPY` writes one folder for each day.",
  sink: "The sink commits up to 20,000 rows at a time, while `COPY` commits once. PostgreSQL syncs each commit.",
  transport:
    "js-libp2p uses TCP, Noise and yamux with their defaults, and `node:tls` comes from the same version of Node. Twenty seconds of requests warm up each program.",
};

function comparisonLines(measured) {
  const compared = Object.entries(COMPARISONS).filter(([name]) => measured[name]?.peers !== undefined);
  const versionsOf = (name) => Object.entries(measured[name].peers).map((peer) => peer.join(" "));
  const methodOf = (name, method) => (typeof method === "string" ? method : method(measured[name].peers));
  return [
    "## Comparisons",
    "The programs of a comparison take turns on one machine and share its disk. Each figure is the median of the rounds. Some ratios are medians of each round's ratio, so they can differ from the quotient of two figures. A writer of meshwork stores an event in its own process, while the clients of the other programs send it to a server. In the benchmarks with a keeper, meshwork also sends the event over the network, and so stores it twice.",
    "",
    ...compared.map(
      ([name, method]) => `- **\`${name}\`** ran ${versionsOf(name).join(", ")}. ${methodOf(name, method)}`,
    ),
  ];
}

/**
 * @param {number} figure
 * @returns {string}
 */
export const twoDigits = (figure) => figure.toLocaleString("en", { maximumSignificantDigits: 2 });

const figureAt = (path, figures) => path.split(".").reduce((part, key) => part?.[key], figures);

/**
 * Fills in the placeholders of `template`. Each of `paths` is a dotted property path that selects a number in
 * `figures`. `%` stands for the first number, `%2` for the second, and so on, rounded to two significant digits. `#1`
 * and `#2` stand for the same numbers without rounding, and are meant for counts.
 * @param {string} template
 * @param {string[]} paths
 * @param {any} figures
 * @returns {string}
 */
export function filledIn(template, paths, figures) {
  const values = paths.map((path) => {
    const value = figureAt(path, figures);
    if (value === undefined) throw new Error(`the report has no figure ${path}`);
    return value;
  });
  return template.replace(/%\d?|#\d/g, ([sign, number = "1"]) => {
    const value = values[Number(number) - 1];
    return sign === "#" ? value.toLocaleString("en") : twoDigits(value);
  });
}

/** Groups the benchmarks' names by the day, version and processor of their run. */
function sourcesOf(measured) {
  const groups = new Map();
  for (const [name, { at, cpu }] of Object.entries(measured)) {
    const [version] = VERSIONS.find(([, beganAt]) => at > beganAt);
    const source = `${at.slice(0, 10)} | ${version} | ${cpu}`;
    groups.set(source, [...(groups.get(source) ?? []), `\`${name}\``]);
  }
  return groups;
}

function sourceLines(sources) {
  return [
    "Each benchmark ran on a development build of the version below. [measurements.json](measurements.json) has the exact commits and the unrounded figures.",
    "",
    "| date | version | processor | benchmarks |",
    "|---|---|---|---|",
    ...[...sources].map(([source, names]) => `| ${source} | ${names.join(", ")} |`).sort(),
  ];
}

function missedLines(measured) {
  const missed = (name, kind, list = []) =>
    limitsOf(list.filter(({ ok }) => !ok)).map(
      (limit) => `| \`${name}\` | ${kind} | ${withRelease(limit, measured[name].peers)} |`,
    );
  const rows = Object.entries(measured).flatMap(([name, { checks, goals }]) => [
    ...missed(name, "limit", checks),
    ...missed(name, "goal", goals),
  ]);
  if (rows.length === 0) return ["The benchmarks meet all their limits and goals."];
  return [
    "The benchmarks miss the following targets. A missed limit fails a run with `--check`, while a missed goal is only reported.",
    "",
    "| benchmark | kind | target that is not met |",
    "|---|---|---|",
    ...rows,
  ];
}

/**
 * Describes each limit that the failed benchmark checks in `checks` have missed. Checks that have the same limit, such
 * as "A: ≤ 1 s" and "B: ≤ 1 s", share one description.
 */
function limitsOf(checks) {
  const byLimit = new Map();
  for (const { id } of checks) {
    const limit = id.slice(id.lastIndexOf(": ") + 1).trim();
    byLimit.set(limit, [...(byLimit.get(limit) ?? []), id]);
  }
  return [...byLimit].map(([limit, ids]) =>
    ids.length === 1 ? (TARGETS[ids[0]] ?? ids[0]) : `${TARGETS[limit] ?? limit}, missed in ${ids.length} cases`,
  );
}
