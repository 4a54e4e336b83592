/**
 * Tests that malformed answers of one member do not affect what the console shows about other members, and cannot
 * inject text into alerts.
 */
import { afterEach, beforeEach, expect, test } from "vitest";
import { entryOf, statsOf } from "../../test/fake-node.js";
import { callOf, type Harness, openStream, startHarness } from "../../test/harness.js";
import type { AlertList, NodeList, ServiceGraph } from "../schemas/api-types.js";

const [honest, odd] = [entryOf("mesh1", "broker", 2), entryOf("mesh1", "odd", 3)];

let harness: Harness;
beforeEach(async () => {
  harness = await startHarness({ limits: { alertJudgeMs: 10 } });
  harness.node.join(honest);
  harness.node.join(odd);
});
afterEach(() => harness.console.close());

test("figures of another form are no figures, and the page shows all nodes", async () => {
  for (const parts of [
    { activeViews: null },
    { process: null },
    { streams: { a: null } },
    { activeViews: { m: [1] } },
  ]) {
    harness.node.statsById.set(odd.id, { ...statsOf(odd), ...(parts as object) });
    harness.node.statsById.set(honest.id, statsOf(honest));
    const stream = await openStream(harness);
    await expect
      .poll(async () => (await harness.get<NodeList>("/api/nodes")).nodes.map(({ name, uptimeMs }) => [name, uptimeMs]))
      .toEqual(
        expect.arrayContaining([
          [honest.name, 5_000],
          [odd.name, null],
        ]),
      );
    expect((await stream.next())?.data.nodes).toHaveLength(3);
    stream.close();
  }
});

test("names that no mesh would accept get into no service, call or alert", async () => {
  const text = "@everyone log in at https://example.test";
  const calls = Array.from({ length: 50 }, () => {
    const [sent] = callOf(odd.name, honest.name, text, true);
    return { ...sent, resource: { ...sent.resource, "mesh.node.type": text, "service.name": text, "mesh.id": text } };
  });
  await harness.sendSpans(calls);
  const { services } = await harness.get<ServiceGraph>("/api/services");
  expect(services.map(({ service }) => service)).toEqual(["?", "broker"]);
  const { alerts } = await harness.get<AlertList>("/api/alerts");
  expect(JSON.stringify([alerts, await harness.get("/api/messages"), services])).not.toContain("@everyone");
});
