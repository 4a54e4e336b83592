/** Helpers for tests, benchmarks and simulations. A node does not load them. */
export * from "./event-queue.js";
export * from "./ids.js";
export * from "./random.js";
