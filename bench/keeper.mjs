/** Measures keepers of topics: what many writers cost them, and whether linked meshes disturb each other. */
import { measureBusyKeeper } from "./lib/busy-keeper.mjs";
import { measureFailedWrites } from "./lib/failed-writes.mjs";
import { measureSensors } from "./lib/sensors.mjs";
import { measureTenantFlood } from "./lib/tenant-flood.mjs";

export const title = "Keepers with many writers, and with a linked mesh that floods them";
/**
 * These options apply to the measurement in which a linked mesh floods a keeper. Each scenario runs `rounds` times, for
 * `seconds` seconds each time.
 */
export const options = { rounds: 5, seconds: 3 };

/**
 * The goal for a keeper's CPU use was set on a machine where one signature check takes this long. The benchmark also
 * times a signature check on the current machine, and scales the goal by the ratio of the two times.
 */
const MICROSECONDS_PER_SIGNATURE = 53;

export async function run({ options }) {
  const busy = await measureBusyKeeper();
  const sensors = await measureSensors();
  const tenants = await measureTenantFlood(options);
  const failedWritesMs = await measureFailedWrites();
  return {
    figures: { busy, sensors, tenants, failedWritesMs },
    checks: [{ id: "lost and failed writes delay a linked mesh ≤ 5 s", ok: failedWritesMs <= 5_000 }],
    goals: [
      {
        id: `a keeper with 1,000 events a second ≤ 0.1 core, where a signature check takes ${MICROSECONDS_PER_SIGNATURE} µs`,
        ok: busy.microsecondsPerEvent / busy.microsecondsPerSignature <= 100 / MICROSECONDS_PER_SIGNATURE,
      },
      ...(sensors === undefined
        ? []
        : [{ id: "an event of one of many sensors ≤ 0.6 × 957e41d9", ok: sensors.ofEarlier <= 0.6 }]),
      ...["p50", "p99"].map((share) => ({
        id: `a linked mesh waits ≤ 2 × as long for a keeper that limits the flood of another one (${share})`,
        ok: tenants.limitedRatio[share] <= 2,
      })),
    ],
  };
}
