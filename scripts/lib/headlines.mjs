/** Generates the README's section "Measured" from the reports of the benchmarks and the soaks. */

/**
 * Returns the lines of the README, with the section "Measured" regenerated.
 * @param {string} readme
 * @param {any} report The report of `npm run bench`.
 * @param {{ plain: any, week: any }} soaks The reports of one hour of `mesh soak`, and of the week on trial.
 * @returns {string[]}
 */
export function withHeadlines(readme, report, soaks) {
  const lines = readme.split("\n");
  const start = lines.indexOf("## Measured") + 1;
  const end = lines.findIndex((line) => line.startsWith("[Measurements]"));
  if (start === 0 || end < start) throw new Error("the README has no section for its figures");
  const { machine, node, measured } = report;
  if (measured.kafka?.peers === undefined || measured.wire?.figures[6] === undefined)
    throw new Error("the README needs the benchmarks kafka and wire, and one of them was skipped");
  return [
    ...lines.slice(0, start),
    `On ${machine.cores} shared cores with Node ${node.slice(1).split(".")[0]} on Linux:`,
    "",
    ...eventTable(measured),
    "",
    ...meshTable(measured, soaks),
    "",
    ...lines.slice(end),
  ];
}

/** @param {number} figure */
const short = (figure) => Number(figure.toPrecision(2)).toLocaleString("en", { maximumFractionDigits: 6 });
/** @param {number} ms */
const seconds = (ms) => `${short(ms / 1_000)} s`;

/** A row has a label, and the names of its figures at the writer, with a keeper, and at Kafka. */
// biome-ignore format: a table
const EVENT_ROWS = [
  ["one `append` at a time, as a till stores its sales", "one at a time", "one at a time, one copy", "one at a time"],
  ["many at once, with `appendAll`", "appendAll", "appendAll, one copy", "produce"],
  ["many at once, as JSON", undefined, "appendAll, one copy, JSON", "produce, JSON"],
  ["many at once, with 1,000 keys", undefined, "appendAll, one copy, keys", "produce, keys"],
  ["many at once, as JSON with 1,000 keys", undefined, "appendAll, one copy, JSON and keys", "produce, JSON and keys"],
  ["read in batches from the keeper or broker", undefined, "read from a keeper", "consume"],
  ["read and parse JSON with 1,000 keys", undefined, "read from a keeper, JSON and keys", "consume, JSON and keys"],
];

function eventTable({ kafka: { figures, peers } }) {
  const { perSecond } = figures;
  const setups = {
    Kafka: `Kafka ${peers.Kafka}, at one broker`,
    "Kafka with TLS": "one broker with TLS",
    "two brokers": "two brokers with TLS",
  };
  const line = (cells) => `|${cells.map((cell) => (cell === "" ? " " : ` ${cell} `)).join("|")}|`;
  const headings = ["events of 200 bytes a second, each write synced", "at the writer", "at the writer and a keeper"];
  return [
    line([...headings, ...Object.values(setups)]),
    `|${"---|".repeat(headings.length + Object.keys(setups).length)}`,
    ...EVENT_ROWS.filter(([, , withKeeper]) => withKeeper in perSecond).map(([label, alone, withKeeper, atKafka]) => {
      const names = [alone, withKeeper, ...Object.keys(setups).map((setup) => `${setup}, ${atKafka}`)];
      return line([label, ...names.map((name) => (name in perSecond ? short(perSecond[name]) : ""))]);
    }),
  ];
}

function meshTable({ idle, membership, request, transport, wire }, { plain, week }) {
  const { kill } = membership.figures;
  const { idleCoresMean, pssMBMean, rssMBMax, convergedMs } = idle.figures;
  const { bytesPerSecond, GBPerMonth } = wire.figures[6];
  return [
    "| | |",
    "|---|---|",
    `| time from the start of 18 nodes until all know each other | ${seconds(convergedMs)} |`,
    `| a killed node disappears from all other directories | ${seconds(kill.p50Ms)} p50, ${seconds(kill.p99Ms)} p99 |`,
    `| request and response of 200 bytes, p50 | ${short(request.figures.traced.p50Ms)} ms |`,
    `| bulk data on one stream | ${short(transport.figures.bulk.native)} MB/s |`,
    `| idle node | ${short(idleCoresMean)} core; in a mesh of 6, ${short(bytesPerSecond)} B/s on the wire, or ${GBPerMonth} GB a month |`,
    `| memory of an idle node | ${short(rssMBMax)} MB, or ${short(pssMBMean)} MB if many nodes on one machine share memory pages |`,
    `| an hour of faults and churn among 18 nodes, with an early version that stored no events | ${soakResult(plain.state.messages)} |`,
    `| an hour of faults in a production mesh with shops, leaves, a bucket and PostgreSQL | ${weekResult(week)} |`,
  ];
}

function soakResult({ lost, verified }) {
  return `${lost} of ${(lost + verified).toLocaleString("en")} verified messages lost`;
}

/** The first two checks compare the database with the confirmed sales and readings. */
function weekResult({ checks: [sales, readings] }) {
  const wrong = sales.problems.length + readings.problems.length;
  const confirmed = (sales.judged + readings.judged).toLocaleString("en");
  return `${wrong} of ${confirmed} confirmed events lost or duplicated`;
}
