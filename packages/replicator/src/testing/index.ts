export * from "./simulated-channel.js";
