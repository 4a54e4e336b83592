export * from "./file-system.js";
export * from "./process-life.js";
export * from "./simulated-disk.js";
export * from "./test-log.js";
export * from "./virtual-clock.js";
