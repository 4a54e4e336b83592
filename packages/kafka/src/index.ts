/**
 * A port that speaks Kafka's protocol, and stores records in topics (docs/how-to/kafka.md). This package is loaded only
 * if a node has the option `kafka`.
 *
 * `listeners/` accepts connections, `connection/` reads their requests and logs their clients in, and `wire/` decodes
 * the requests. `broker.ts` passes each request to one of four areas: `topics/`, `produce/`, `fetch/` or `groups/`.
 * `records/` converts between records and events, and `ledger/` gives each event its offset.
 *
 * @module @meshwork/kafka
 */
export { kafkaPart } from "./part.js";
