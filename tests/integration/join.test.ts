/**
 * Starts a node that joins a running cluster and sends messages to one of its nodes. Checks the message counters at
 * both ends.
 */
import { startNode } from "meshwork";
import { expect, inject, test } from "vitest";
import { consoleApi } from "../kit/cluster.mjs";
import { temporaryDirectory } from "../kit/leftovers.mjs";
import { consoleEnv, mesh } from "../kit/mesh-command.mjs";
import { eventually } from "../kit/wait.mjs";

test("1,000 messages count as exactly 1,000 at both ends", async () => {
  const cluster = inject("cluster");
  const api = consoleApi(cluster);
  const target = cluster.nodes.find(({ name }) => name.startsWith("mesh1.broker."))!.name;
  const seed = (await mesh(["seed"], consoleEnv(cluster))).stdout.trim();
  const dataDir = temporaryDirectory();
  const node = await startNode({ mesh: "mesh1", type: "sender", seeds: seed.split(","), dataDir });
  try {
    await eventually("the sender lists its target", () =>
      node.directory.entries().some((entry) => entry.name === target),
    );
    for (let i = 0; i < 1_000; i++) await node.send(target, "note", `message ${i}`);
    const { sent, received } = await eventually("the console shows 1,000 messages", async () => {
      const { nodes } = await api("/api/nodes");
      const messages = (name: string) => nodes.find((entry: any) => entry.name === name)?.frames?.message;
      const { sent } = messages(node.name) ?? {};
      const { received } = messages(target) ?? {};
      return sent >= 1_000 && received >= 1_000 && { sent, received };
    });
    expect([sent, received]).toEqual([1_000, 1_000]);
  } finally {
    await node.close();
  }
});
