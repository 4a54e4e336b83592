/**
 * A port that speaks Kafka's protocol, and stores records in topics (docs/how-to/kafka.md). This package is loaded only
 * if a node has the option `kafka`.
 *
 * @module @meshwork/kafka
 */
export {};
