/**
 * Measures how long the rate limit delays a linked mesh after some of its writes were aborted or could not be stored.
 */
import { Tenants } from "../../packages/events/dist/topics/access/tenants.js";
import { REAL_CLOCK } from "../../packages/log/dist/index.js";
import { round } from "./stats.mjs";

const TOPIC = "shop/@acme/sales";
const LIMITS = { eventsPerSecond: 100 };
/**
 * The number of failing writes, and the number of events in each. These writes must not count against the tenant's rate
 * limit. If they did, the limit would delay the writer by ten seconds.
 */
const FAILED = { writes: 20, events: 50 };

/** Runs one successful write and a series of failing writes, and resolves with their total duration in milliseconds. */
export async function measureFailedWrites() {
  const realms = { ownerOf: () => "a".repeat(64) };
  const folders = { keysIn: async () => [] };
  const tenants = new Tenants({ host: { clock: REAL_CLOCK }, realms, folders });
  const { signal } = new AbortController();
  const lost = new AbortController();
  const stored = async () => {};
  const full = () => Promise.reject(new Error("the disk is full"));
  const flood = tenants.run(TOPIC, 1_000_000, LIMITS, stored, lost.signal).catch(() => {});
  const next = tenants.run(TOPIC, FAILED.events, LIMITS, stored, signal);
  const startMs = performance.now();
  lost.abort();
  await Promise.all([flood, next]);
  for (let write = 0; write < FAILED.writes; write++)
    await tenants.run(TOPIC, FAILED.events, LIMITS, full, signal).catch(() => {});
  return round(performance.now() - startMs, 1);
}
