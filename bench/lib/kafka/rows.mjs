/**
 * The measurements of ../../kafka.mjs. Rows that use the same kind of events form a stage. The data of a stage is
 * deleted before the next stage begins.
 *
 * @typedef {"bytes" | "json" | "keys" | "json-keys" | "json-irregular" | "json-unique"} Kind
 *
 * @typedef {object} Row
 * @property {string} id The word that selects the row in `--rows`.
 * @property {string} name The name of meshwork's figures.
 * @property {string} work The function of node-child.mjs that meshwork runs, or the order for Java's HTTP client.
 * @property {string} [kafkaName] The name of Kafka's figures. Kafka runs only once for rows that share this name.
 * @property {"produce" | "produce-small" | "produce-each" | "consume"} [kafkaWork] The order that Kafka's client gets.
 *
 * @typedef {{ kind: Kind, rows: Row[], isOfPort?: boolean }} Stage
 *
 * @typedef {object} Program A version of meshwork, or Kafka.
 * @property {(stage: Stage) => Promise<import("../turns.mjs").Entrant[]>} beginStage
 * @property {(results: import("../turns.mjs").Result[]) => Promise<void>} endStage Deletes the data of the stage.
 * @property {() => Promise<void>} close
 */

/** @returns {Row} */
const row = (id, name, work, kafkaName, kafkaWork = kafkaName) => ({ id, name, work, kafkaName, kafkaWork });

/** @returns {Stage} */
const bothDirections = (kind, title) => ({
  kind,
  rows: [
    row(`copy-${kind}`, `appendAll, one copy, ${title}`, "appendAllWithCopy", `produce, ${title}`, "produce"),
    row(`read-${kind}`, `read from a keeper, ${title}`, "read", `consume, ${title}`, "consume"),
  ],
});

/** @returns {Stage} */
const withoutKafka = ({ kind, rows }) => ({ kind, rows: rows.map(({ id, name, work }) => row(id, name, work)) });

/** @type {Stage[]} */
export const STAGES = [
  {
    kind: "bytes",
    rows: [
      row("alone", "appendAll", "appendAll", "produce"),
      row("copy", "appendAll, one copy", "appendAllWithCopy", "produce"),
      row("read", "read from a keeper", "read", "consume"),
      row("read-each", "read from a keeper, one by one", "readEach"),
    ],
  },
  bothDirections("json", "JSON"),
  bothDirections("keys", "keys"),
  bothDirections("json-keys", "JSON and keys"),
  withoutKafka(bothDirections("json-irregular", "irregular JSON")),
  withoutKafka(bothDirections("json-unique", "JSON with unique names")),
  {
    // In these rows, Kafka's client also works with the Kafka port of a node (port.mjs).
    isOfPort: true,
    kind: "keys",
    rows: [
      row("port-produce", "appendAll at a keeper, keys", "appendAllKept", "produce with keys", "produce"),
      row("port-small", "appendAll, beside small batches", "appendAllKept", "produce small batches", "produce-small"),
      row("port-fetch", "read at a keeper, keys", "read", "consume with keys", "consume"),
      row("port-one", "one at a time over HTTP", "post-each", "wait for each record", "produce-each"),
    ],
  },
  {
    kind: "bytes",
    rows: [
      row("in-flight", "append, 5000 in flight", "appendInFlight"),
      // A burst of concurrent appends changes for good how often V8 runs a full garbage collection. This stage is the
      // last one, so that the burst affects no other stage.
      row("alone-mixed", "appendAll, after concurrent appends", "appendAllAfterBurst"),
      row("one", "one at a time", "appendEach", "one at a time", "produce-each"),
      row("one-copy", "one at a time, one copy", "appendEachWithCopy", "one at a time", "produce-each"),
    ],
  },
];

export const ROWS = STAGES.flatMap(({ rows }) => rows);
