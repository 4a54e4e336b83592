/**
 * Two subscribers become gossip neighbours only one round trip after they have seen each other in the directory. This
 * file tests that no message is lost during that time.
 */
import { MemoryNetwork } from "@meshwork/transport";
import { expect, test } from "vitest";
import type { MeshNode } from "../api/types.js";
import { MemoryNodes, untilDirectory } from "../testing/memory-nodes.js";

const subscribersAt = (node: MeshNode) =>
  node.directory.entries().filter(({ record }) => record.topics?.includes("news")).length;

test.concurrent.for([2, 3, 4, 5])("%i subscribers get a message as soon as every node lists them", async (count) => {
  const nodes = new MemoryNodes(new MemoryNetwork({ latencyMs: () => Math.random() * 40 }));
  const members: MeshNode[] = [];
  for (let number = 0; number <= count; number++) members.push(await nodes.start("worker"));
  await Promise.all(members.map((node) => node.joined({ count })));
  const [publisher, ...subscribers] = members;
  const heard = subscribers.map((node) => new Promise((resolve) => node.subscribe("news", resolve)));
  await Promise.all(members.map((node) => untilDirectory(node, () => subscribersAt(node) >= count)));
  await publisher!.publish("news", "hello");
  expect(await Promise.all(heard)).toHaveLength(count);
  await nodes.close();
});
