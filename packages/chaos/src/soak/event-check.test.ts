/**
 * These tests run writers, a keeper and a reader on real nodes. One writer loses an event that it reports as confirmed,
 * and appends another event twice.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type MeshNode, startNode } from "@meshwork/node";
import { afterEach, expect, test } from "vitest";
import { EVENTS_TOPIC, EventTraffic } from "../cluster/event-traffic.js";
import { EventCheck } from "./event-check.js";

const root = mkdtempSync(join(tmpdir(), "meshwork-events-"));
const nodes: MeshNode[] = [];
afterEach(async () => {
  await Promise.all(nodes.splice(0).map((node) => node.close({ drainMs: 0 })));
  rmSync(root, { recursive: true, force: true });
});

async function start(type: string): Promise<MeshNode> {
  const seeds = nodes.slice(0, 1).map(({ seed }) => seed);
  const keep = type === "broker" ? { keep: [EVENTS_TOPIC] } : {};
  const options = { mesh: "m", type, dataDir: join(root, `${nodes.length}`), seeds, sharedProcess: true, ...keep };
  const node = await startNode(options);
  nodes.push(node);
  return node;
}

test("finds exactly the lost event and the doubled one", async () => {
  await start("broker");
  const [good, bad, reader] = [await start("writer"), await start("writer"), await start("compute")];
  const faulty: Pick<MeshNode, "append" | "read"> = {
    read: (topic, options) => bad.read(topic, options),
    append: async (topic, body, options) => {
      const { number } = body as unknown as { readonly number: number };
      if (number === 3) return 3;
      if (number === 5) await bad.append(topic, body, options);
      return bad.append(topic, body, options);
    },
  };
  const check = new EventCheck();
  const writers = [["good", good] as const, ["bad", faulty] as const].map(
    ([life, node]) =>
      new EventTraffic(node, life, (number) =>
        check.confirmed({ mesh: "m", type: "t", dataDir: life }, { life, number }),
      ),
  );
  const traffic = new EventTraffic(reader, "reader", () => {});
  const readers = [{ mesh: "m", read: async () => traffic.readLog() }];
  for (let number = 1; number <= 6; number++) await Promise.all(writers.map((writer) => writer.append()));
  const verified = async () => {
    await check.read(readers);
    return check.totals().verified;
  };
  await expect.poll(verified).toBe(11);
  expect(check.totals()).toMatchObject({ acknowledged: 12, lost: 0, unverifiable: 1 });
  await check.finish(readers, undefined, 0);
  expect(check.totals()).toMatchObject({ acknowledged: 12, verified: 11, lost: 1, doubled: 1, unverifiable: 0 });
  expect(check.lostOnes()).toEqual(["bad → m #3"]);
});

test("an event may be missing only if the disks of its writer and of a keeper were destroyed before it was read", async () => {
  const received: Record<string, [number, number][]> = { a: [[1, 1]] };
  const readers = [{ mesh: "m", read: async () => ({ received, doubled: 0 }) }];
  const check = new EventCheck();
  const disk = (dataDir: string, type: string) => ({ mesh: "m", type, dataDir });
  const append = (life: string, number: number) =>
    check.confirmed({ mesh: "m", type: "t", dataDir: `disk ${life}` }, { life, number });
  for (const number of [1, 2]) append("a", number);
  append("b", 1);
  await check.diskLost(disk("disk a", "gateway"), readers);
  // Only brokers keep the topic.
  await check.diskLost(disk("disk c", "registry"), readers);
  append("a", 3);
  await check.diskLost(disk("disk k", "broker"), readers);
  await check.finish(readers, undefined, 0);
  expect(check.totals()).toMatchObject({ acknowledged: 4, verified: 1, lost: 2, unverifiable: 1 });
  expect(check.lostOnes()).toEqual(["a → m #3", "b → m #1"]);
});
