/**
 * Tests that only the delete action removes a node's stored events, and only if the request correctly states how many
 * events will be deleted.
 */
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { NodeDisk } from "@meshwork/log";
import { openLog } from "@meshwork/log/testing";
import { afterEach, beforeEach, expect, test } from "vitest";
import { entryOf } from "../test/fake-node.js";
import { processOf } from "../test/fake-supervisor.js";
import { type Harness, startHarness } from "../test/harness.js";
import type { AlertList, NodeData, NodeList } from "./schemas/api-types.js";

const broker = entryOf("mesh1", "broker", 2);
const path = `/api/nodes/${broker.name}/data`;

let harness: Harness;
let dataDir: string;
beforeEach(async () => {
  dataDir = mkdtempSync(join(tmpdir(), "meshwork-node-data-"));
  const orders = join(dataDir, "topics", "mesh1", "orders");
  mkdirSync(orders, { recursive: true });
  const log = await openLog(new NodeDisk(orders));
  for (const event of ["tea", "milk"]) await log.append(Buffer.from(event));
  await log.close();
  harness = await startHarness();
  harness.node.join(broker);
  harness.supervisor.processes = [
    processOf({ id: broker.id, name: broker.name, state: "stopped", pid: undefined, dataDir }),
  ];
  harness.supervisor.changed();
});
afterEach(async () => {
  await harness.console.close();
  rmSync(dataDir, { recursive: true });
});

const remove = async (query: string) => {
  const response = await harness.post(`${path}${query}`, undefined, "DELETE");
  const { code, result } = await response.json();
  return [response.status, code ?? result];
};
const listed = async () => (await harness.get<NodeList>("/api/nodes")).nodes.map(({ name }) => name);

test("the events of a stopped node are counted, and it is deleted only with the right number, once", async () => {
  harness.node.depart(broker.id, "left");
  expect(await harness.get<NodeData>(path)).toEqual({
    name: broker.name,
    events: 2,
    topics: [{ mesh: "mesh1", topic: "orders", events: 2, keepers: [] }],
  });
  expect(await remove("")).toEqual([400, "MESH_E_INVALID_INPUT"]);
  expect(await remove("?events=1")).toEqual([409, "MESH_E_OTHER_EVENTS"]);
  expect(harness.supervisor.actions).toEqual([]);
  expect(await listed()).toContain(broker.name);
  expect(await remove("?events=2")).toEqual([200, "done"]);
  expect(await remove("?events=2")).toEqual([200, "already"]);
  expect(harness.supervisor.actions).toEqual([{ key: "n1-00000000", action: "delete" }]);
  expect(await listed()).not.toContain(broker.name);
});

test("a prefix of a name is not enough", async () => {
  const response = await harness.post("/api/nodes/mesh1.broker.0/data?events=2", undefined, "DELETE");
  expect(response.status).toBe(400);
});

test("nobody misses a dead node that was stopped", async () => {
  harness.node.depart(broker.id, "dead", [harness.node.id], 0);
  const open = async () => (await harness.get<AlertList>("/api/alerts")).alerts.filter(({ state }) => state === "open");
  harness.supervisor.processes = [{ ...harness.supervisor.processes[0]!, state: "exited" }];
  harness.supervisor.changed();
  await expect.poll(open).toMatchObject([{ code: "M012", node: broker.name }]);
  await harness.post(`/api/nodes/${broker.name}`, undefined, "DELETE");
  expect(await open()).toEqual([]);
});
