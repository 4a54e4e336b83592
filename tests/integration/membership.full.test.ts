/** Slow membership tests on real processes: all seeds die, and 50 nodes join at once. */
import { createServer } from "node:http";
import { afterEach, beforeEach, expect, test } from "vitest";
import { listEachOther } from "../kit/listing.mjs";
import { GONE, Hosts, nowMs } from "../kit/node-hosts.mjs";
import { eventually } from "../kit/wait.mjs";
import { expectDead, ids, startMesh, untilConnected, untilGone } from "./hosted-mesh.js";

let hosts: Hosts;
beforeEach(() => {
  hosts = new Hosts();
});
afterEach(() => hosts.stop());

test("if all seeds die, the mesh stays connected and takes back a member; a new node reports the dead seeds", async () => {
  const seeds = await startMesh(hosts, 2);
  const start = { mesh: "mesh1", seeds: seeds.map(({ seed }) => seed) };
  const others = await Promise.all(Array.from({ length: 4 }, () => hosts.node(start)));
  await listEachOther([...seeds, ...others]);
  const killedAtMs = nowMs();
  await Promise.all(seeds.map((seed) => seed.host.kill()));
  await Promise.all(seeds.map((seed) => untilGone(others, seed, killedAtMs)));
  await listEachOther(others);
  await untilConnected(others);

  // Restart a node whose seeds are all dead. It can rejoin only if the other nodes dial it, so it must listen on its
  // old address.
  const victim = others.pop()!;
  await expectDead(others, victim, await victim.host.kill());
  const again = await hosts.node({ ...start, dataDir: victim.dataDir, bind: victim.seed.split("@")[1] });
  expect(again.id).toBe(victim.id);

  const collector = await startCollector();
  const host = await hosts.spawn({ OTEL_EXPORTER_OTLP_ENDPOINT: collector.url, OTEL_BSP_SCHEDULE_DELAY: "200" });
  const stranger = await host.start(start);
  try {
    await collector.until("mesh.seed.retry", seeds[0]!.id);
    expect(ids(await stranger.directory())).toEqual([stranger.id]);
  } finally {
    collector.stop();
  }
  await listEachOther([...others, again]);
});

test("50 nodes join through one seed at once, and every directory lists them all", async () => {
  const seed = await hosts.node({ mesh: "mesh1" });
  const halves = await Promise.all([hosts.spawn(), hosts.spawn()]);
  const joining = Array.from({ length: 50 }, (_, i) =>
    halves[i % 2]!.start({ mesh: "mesh1", seeds: [seed.seed], sharedProcess: true }),
  );
  const nodes = [seed, ...(await Promise.all(joining))];
  await listEachOther(nodes);
  await untilConnected(nodes);
  for (const node of nodes) {
    expect(node.changes.filter(({ kind }) => GONE.includes(kind))).toEqual([]);
  }
});

/**
 * Starts a telemetry collector with which a test can wait for strings in the received spans. Protobuf stores strings as
 * plain UTF-8, so the collector searches the raw bodies without decoding them.
 */
async function startCollector() {
  const bodies: string[] = [];
  const server = createServer(async (request, response) => {
    const chunks: Buffer[] = [];
    for await (const chunk of request) chunks.push(chunk as Buffer);
    bodies.push(Buffer.concat(chunks).toString("latin1"));
    response.writeHead(200).end();
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const { port } = server.address() as { port: number };
  return {
    url: `http://127.0.0.1:${port}`,
    until: (...texts: string[]) =>
      eventually(`a span with ${texts}`, () => bodies.some((body) => texts.every((text) => body.includes(text)))),
    stop: () => {
      server.closeAllConnections();
      server.close();
    },
  };
}
