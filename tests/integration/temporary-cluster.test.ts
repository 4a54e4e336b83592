/** Checks that programs written for version 0.1 can still use the nodes of a temporary cluster. */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { Cluster } from "meshwork/chaos";
import { afterAll, beforeAll, expect, test } from "vitest";

let cluster: Cluster;
beforeAll(async () => {
  cluster = await Cluster.up({ lab: undefined, meshes: ["mesh1"], types: { broker: 1 } });
});
afterAll(() => cluster?.down());

test("a node's process can be asked, stopped by a signal and awaited, and its directory and environment chosen", async () => {
  const node = cluster.place("mesh1", "compute");
  expect(() => node.agent).toThrow(expect.objectContaining({ code: "MESH_E_AGENT" }));
  const directory = cluster.freshDirectory();
  expect([existsSync(directory), cluster.freshDirectory()]).not.toContain(directory);
  node.dataDir = directory;
  node.extraEnv = { CHOSEN: "by the program" };
  await node.start(cluster.seedsFor(node));
  expect(existsSync(join(directory, "identity.json"))).toBe(true);

  const { agent } = node;
  expect(readFileSync(`/proc/${agent.pid}/environ`, "utf8").split("\0")).toContain("CHOSEN=by the program");
  expect(await agent.call("stats", {})).toMatchObject({ id: node.id });
  expect(agent.isAlive).toBe(true);
  agent.signal("SIGKILL");
  expect(await agent.exited).toMatchObject({ signal: "SIGKILL" });
  expect(node.agent.isAlive).toBe(false);
});
