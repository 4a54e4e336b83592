/**
 * Tests two things that keepers in a closed mesh do. They confirm events to the writers. They also tell an issuer, on
 * request, which node types have written to a topic.
 */
import { NodeFolder } from "@meshwork/log";
import { encodeTopicStatusRequest, TOPIC_OPERATIONS } from "@meshwork/protocol";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { RulesFile } from "../admission/rules-file.js";
import { ClosedMesh, listEachOther } from "../admission/testing/closed-mesh.js";
import type { MeshNode, NodeOptions } from "../api/types.js";
import { textsOf } from "../testing/topic-texts.js";

vi.setConfig({ testTimeout: 60_000 });

const MIB = 2 ** 20;

let mesh: ClosedMesh;
let issuer: MeshNode;
let members: MeshNode[];
beforeEach(async () => {
  mesh = new ClosedMesh();
  issuer = await mesh.issuer();
  members = [issuer];
});
afterEach(async () => {
  await mesh.close();
  vi.restoreAllMocks();
});

async function join(type: string, options: NodeOptions = {}): Promise<MeshNode> {
  const node = await mesh.nodes.start(type, { ticket: issuer.admission.invite({ type }), seeds: [], ...options });
  members.push(node);
  await listEachOther(members);
  return node;
}

test("a node that may write but not read frees its disk when a keeper has its events", async () => {
  const office = await join("office", { keep: ["sales"] });
  // A writer fills at most a quarter of its disk with one topic. With this disk of 16 MiB, the limit is 4 MiB.
  vi.spyOn(NodeFolder.prototype, "space").mockResolvedValue({ sizeBytes: 16 * MIB, freeBytes: 16 * MIB });
  const till = await join("till");
  const rule = { topic: "sales", writers: ["till"], readers: ["billing"], keepers: ["office"] };
  const { bytes, serial } = new RulesFile(mesh.authority).change([rule]);
  issuer.admission.publish(bytes);
  for (const node of members)
    await expect.poll(() => node.admission.rulesOf()?.serial, { timeout: 15_000 }).toBe(serial);
  await expect(textsOf(till, "sales")).rejects.toMatchObject({ code: "MESH_E_NOT_ADMITTED" });

  for (let n = 0; n < 24; n++) await till.append("sales", "x".repeat(MIB / 2), { copies: 1, timeoutMs: 10_000 });
  expect(await textsOf(office, "sales")).toHaveLength(24);
  const question = encodeTopicStatusRequest({ topic: "sales" });
  const status = (await office.request(till.id, TOPIC_OPERATIONS.status, question)).json() as { bytes: number };
  expect(status.bytes).toBeLessThan(5 * MIB);
});

test("a keeper with more than 200 topics names the types that have written to the topics of a pattern", async () => {
  const office = await join("office", { keep: ["*"] });
  const [kiosk, desk] = [await join("kiosk"), await join("desk")];
  await Promise.all(Array.from({ length: 210 }, (_, n) => office.append(`logs.${n}`, "a line of the office")));
  // The keeper has more than 200 topics, and must examine all of them to find their writers. `logs.zoo` is the newest,
  // the smallest and the last by name. A keeper that stopped after 200 topics would therefore miss it.
  await desk.append("letters", "x", { copies: 1 });
  await kiosk.append("logs.zoo", "x", { copies: 1 });
  const writersOf = async (pattern: string) =>
    (await issuer.request(office.id, TOPIC_OPERATIONS.writers, pattern)).json();
  expect(await writersOf("logs.*")).toEqual(["kiosk", "office"]);
  expect(await writersOf("*")).toEqual(["desk", "kiosk", "office"]);
  expect(await writersOf("logs.zoo")).toEqual(["kiosk"]);
  expect(await writersOf("orders.*")).toEqual([]);
});
