export type { Channel, Network } from "./channel.js";
export { readHas, readSeen } from "./channel.js";
export * from "./invariants.js";
export { askForLosses, type KeeperLoss } from "./losses.js";
export { refusalIn } from "./refusals.js";
export * from "./replicator.js";
export * from "./topic-core.js";
export * from "./topic-reader.js";
export * from "./topic-server.js";
