/**
 * @module @meshwork/transport: connections and streams between nodes, on iroh or in memory.
 *
 * The table lists the folders, lowest layer first. A file imports only from its own row and the rows above it:
 *
 * | folder | what it contains |
 * |---|---|
 * | `link` | the interface to a network library, and what its implementations share |
 * | (top level) | `types.ts`, `limits.ts`, `clock.ts` and `counters.ts` |
 * | `streams` | reading and writing frames |
 * | `memory`, `iroh`, `native` | the implementations of `LinkEndpoint` |
 * | `admission` | hellos, guests, and who may connect |
 * | `connections` | dialling peers, and which connections stay open |
 * | `gossip`, `probes` | gossip frames, pings and indirect probes between connected peers |
 *
 * `inbound.ts` and `transport.ts` connect these parts. `testing` has the acceptance suite for `LinkEndpoint` and
 * helpers for tests.
 */
export * from "./admission/gatekeeper.js";
export { askAsGuest } from "./admission/guests.js";
export { answersAt } from "./answers-at.js";
export { bindIrohEndpoint } from "./bind-iroh.js";
export { Cable } from "./cable.js";
export { type Clock, systemClock, type TimerHandle } from "./clock.js";
export { findCollector } from "./collector.js";
export type { TransportCounters } from "./counters.js";
export * from "./create.js";
export type { BindingName, IrohEndpointOptions } from "./iroh/backend.js";
export { retainedSizes } from "./iroh/retained.js";
export { DEFAULT_LIMITS, type TransportLimits } from "./limits.js";
export * from "./link/link.js";
export { type MemoryEndpointOptions, MemoryNetwork, type MemoryNetworkOptions } from "./memory/network.js";
export { scaleNativeWindows, trimNativeMemory } from "./native/endpoint.js";
export { YoungGarbage } from "./native/young-garbage.js";
export { Turns } from "./streams/turns.js";
export { Transport, type TransportOptions } from "./transport.js";
export * from "./types.js";
