/** Copies topics into streams of NATS JetStream, and streams into topics (docs/how-to/sinks.md#nats-jetstream). */
export { planNatsSource } from "./nats-source.js";
export { planNats } from "./nats-target.js";
