/**
 * Fills a test console with fake data, so that every metric family of `GET /metrics` has samples. The data consists of
 * two exports of a node's metrics, a roster, stats, processes, calls and an alert.
 */
import { expect, vi } from "vitest";
import type { AlertList } from "../src/schemas/api-types.js";
import { entryOf, statsOf } from "./fake-node.js";
import { siteOf } from "./fake-sites.js";
import { processOf } from "./fake-supervisor.js";
import { HANG_LIMIT_MS, type Harness } from "./harness.js";
import { startReporter } from "./reporter.js";

/** The harness must have been started with the real OTLP decoders (option `decoders`). */
export async function fillMesh(harness: Harness): Promise<void> {
  const gateway = entryOf("mesh1", "gateway", 1);
  const broker = entryOf("mesh1", "broker", 2);
  const keeper = { ...broker, record: { ...broker.record, keeps: ["mesh.sites"] } };
  harness.node.rosters.set("mesh1", { sites: [siteOf(1), siteOf(9, { state: "away" })] });
  for (const entry of [gateway, keeper, entryOf("mesh2", "broker", 3)]) harness.node.join(entry);
  const reporter = startReporter(harness, gateway);
  const figures = {
    frames: { gossip: [5, 6, 500, 600] as const },
    opened: { inbound: 1 },
    closed: { idle: 1 },
    directory: { mesh1: 3, mesh2: 1 },
    activePeers: 2,
    cpuUsedCores: 0.5,
    ramUsedBytes: 7e7,
    paths: { direct: 1 },
    hasAllOthers: true as const,
  };
  reporter.rtt(0.002);
  reporter.request("echo", "ok", 0.005);
  await reporter.report(figures);
  await reporter.report(figures);
  await reporter.stop();
  const problems = { open: [], leftOut: 1, counts: { error: {}, warning: { typo: 1 } } };
  harness.node.statsById.set(gateway.id, statsOf(gateway, { problems }));
  harness.supervisor.processes = [processOf({ id: gateway.id, name: gateway.name })];
  const lost = entryOf("mesh1", "broker", 4);
  harness.node.join(lost);
  harness.node.depart(lost.id, "dead", [gateway.id], performance.now() - 10_000);
  await vi.waitFor(async () => expect((await harness.get<AlertList>("/api/alerts")).alerts).not.toEqual([]), {
    timeout: HANG_LIMIT_MS,
  });
  await harness.get("/api/nodes");
  await harness.get("/api/sites");
}
