/** Tests `GET /metrics` of a real cluster. It must serve the reports of all nodes, even if nobody uses the console. */
import { afterAll, beforeAll, expect, test } from "vitest";
import { type Cluster, startCluster } from "../kit/cluster.mjs";
import { eventually } from "../kit/wait.mjs";

let cluster: Cluster;
beforeAll(async () => {
  cluster = await startCluster(["--mesh", "mesh1", "--types", "gateway=1,broker=2", "--no-traffic"], {
    OTEL_METRIC_EXPORT_INTERVAL: "1000",
  });
});
afterAll(() => cluster?.stop());

async function scrape(): Promise<string[]> {
  const headers = { authorization: `Bearer ${cluster.token}` };
  const response = await fetch(new URL("/metrics", cluster.url), { headers });
  expect(response.status).toBe(200);
  return (await response.text()).split("\n");
}

/** Returns the values of the Prometheus metric `family`. Only lines that contain the string `labels` are included. */
function valuesOf(lines: readonly string[], family: string, labels = ""): number[] {
  return lines
    .filter((line) => line.startsWith(`${family}{`) && line.includes(labels))
    .map((line) => Number(line.slice(line.lastIndexOf(" ") + 1)));
}

test("every node's own report is served: age, load, peers, frames, connections, directory", async () => {
  const nodes = 4;
  const lines = await eventually("reports of all nodes", async () => {
    const scraped = await scrape();
    const peers = valuesOf(scraped, "meshwork_node_active_peers");
    const complete =
      valuesOf(scraped, "meshwork_mesh_reporting_nodes")[0] === nodes &&
      peers.length === nodes &&
      peers.every((count) => count >= 1) &&
      valuesOf(scraped, "meshwork_node_directory_entries", 'listed_mesh="mesh1"').every((size) => size === nodes) &&
      (valuesOf(scraped, "meshwork_mesh_peer_rtt_seconds_count")[0] ?? 0) > 0;
    return complete && scraped;
  });
  expect(valuesOf(lines, "meshwork_node_report_age_seconds")).toHaveLength(nodes);
  for (const family of ["cpu_used_cores", "cpu_budget_cores", "memory_used_bytes", "memory_budget_bytes"])
    expect([family, valuesOf(lines, `meshwork_node_${family}`).filter((value) => value > 0)]).toHaveProperty(
      "1.length",
      nodes,
    );
  for (const family of ["frames_total", "bytes_total"])
    for (const direction of ["sent", "received"]) {
      const gossip = valuesOf(lines, `meshwork_node_${family}`, `kind="gossip",direction="${direction}"`);
      expect([family, direction, gossip.filter((value) => value > 0).length]).toEqual([family, direction, nodes]);
    }
  expect(valuesOf(lines, "meshwork_node_connections_opened_total", 'direction="inbound"')).toHaveLength(nodes);
  const direct = valuesOf(lines, "meshwork_node_connections", 'path="direct"');
  expect(direct.filter((peers) => peers > 0)).toHaveLength(nodes);
  expect(valuesOf(lines, "meshwork_node_directory_entries", 'listed_mesh="mesh1"')).toEqual(Array(nodes).fill(nodes));
  expect(valuesOf(lines, "meshwork_node_telemetry_dropped_spans_total")).toEqual(Array(nodes).fill(0));
});

test("scraping starts no stats streams", async () => {
  await scrape();
  const lines = await scrape();
  expect(valuesOf(lines, "meshwork_console_collection_items", 'collection="statsWatchers"')).toEqual([0]);
  expect(valuesOf(lines, "meshwork_node_stats_age_seconds")).toEqual([]);
  expect(valuesOf(lines, "meshwork_mesh_live_nodes")).toEqual([4]);
});

test("every node measures its event loop, although nobody watches", async () => {
  const delays = await eventually("delays of all nodes", async () => {
    const found = valuesOf(await scrape(), "meshwork_node_event_loop_delay_seconds");
    return found.length === 4 && found;
  });
  expect(delays.every((seconds) => seconds >= 0 && seconds < 60)).toBe(true);
});
