/**
 * Tests that keepers keep an empty topic open only while somebody uses it, and send no more requests about it
 * afterwards.
 */
import { encodeTopicActivityRequest, TOPIC_OPERATIONS } from "@meshwork/protocol";
import { expect, test, vi } from "vitest";
import { textsOf } from "../testing/topic-helpers.js";
import { VirtualMesh } from "../testing/virtual-mesh.js";
import type { VirtualNode } from "../testing/virtual-node.js";

const keep = ["*"];

/** Queries a topic's activity, which makes the keeper open the topic just long enough to answer. */
const askAbout = (topic: string, node: VirtualNode, keeper: VirtualNode) =>
  node.request(keeper.id, TOPIC_OPERATIONS.activity, encodeTopicActivityRequest({ topic }));

/** Counts the requests and streams that the nodes begin in the next ten seconds. */
async function countCalls(mesh: VirtualMesh, nodes: readonly VirtualNode[]): Promise<number> {
  const spies = nodes.flatMap(({ network }) => [vi.spyOn(network, "request"), vi.spyOn(network, "open")]);
  await mesh.sleep(10_000);
  return spies.reduce((sum, { mock }) => sum + mock.calls.length, 0);
}

test("keepers rest after a read of a topic without events", () =>
  VirtualMesh.test(async (mesh) => {
    const keepers = [mesh.start("office", { keep }), mesh.start("cloud", { keep })];
    const till = mesh.start("till");
    // Wait until the keepers have replicated the roster, so that the requests for this replication are not counted
    // below.
    await mesh.sleep(20_000);
    expect(await textsOf(till, "sales")).toEqual([]);
    await askAbout("sales", till, keepers[0]!);
    await mesh.sleep(1_000);
    expect(await countCalls(mesh, keepers)).toBe(0);
  }));

test("a keeper that has missed all events of a topic pulls them, and then rests", () =>
  VirtualMesh.test(async (mesh) => {
    const [office, cloud] = [mesh.start("office", { keep: ["sales"] }), mesh.start("cloud", { keep })];
    const till = mesh.start("till");
    await mesh.sleep(2_000);
    const open = till.network.open.bind(till.network);
    vi.spyOn(till.network, "open").mockImplementation((to, ...call) =>
      to === cloud.id ? Promise.reject(new Error("the uplink is down")) : open(to, ...call),
    );
    await till.append("sales", "tea", { copies: 1 });
    till.crash();
    await askAbout("sales", office, cloud);
    await mesh.sleep(30_000);
    expect(await countCalls(mesh, [office, cloud])).toBe(0);
    office.crash();
    expect(await textsOf(cloud, "sales")).toEqual(["tea"]);
  }));
