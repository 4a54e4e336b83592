/** Tests that a topic shares its size limit `bytes` with its dead-letter topics. */
import { expect, test } from "vitest";
import { eventually, folderOfTopic, listEachOther, textsOf } from "../../testing/topic-helpers.js";
import { VirtualMesh } from "../../testing/virtual-mesh.js";
import type { VirtualNode } from "../../testing/virtual-node.js";

const LIMIT_BYTES = 100_000;
const FILE_BYTES = 4_000;
const GROUPS = ["fraud", "tax"];
const FAILED = GROUPS.map((group) => `sales.${group}.failed`);
const FAMILY = ["sales", ...FAILED];
/**
 * The topics share one size limit. A log deletes only whole files, so each log can be one file larger or smaller than
 * its part of that limit.
 */
const TOLERANCE_BYTES = FAMILY.length * FILE_BYTES;

/** Returns the size of the logs of these topics on the keeper's drive. */
async function bytesOf(mesh: VirtualMesh, topics: readonly string[]): Promise<number> {
  let sum = 0;
  for (const topic of topics) {
    const disk = mesh.machine("office").drive.diskAt(folderOfTopic(topic));
    for (const file of await disk.list()) if (file.endsWith(".log")) sum += disk.bytesOf(file).length;
  }
  return sum;
}

async function expectNear(mesh: VirtualMesh, topics: readonly string[], bytes: number): Promise<void> {
  await eventually(mesh, async () => {
    const found = await bytesOf(mesh, topics);
    expect(found).toBeGreaterThan(bytes - TOLERANCE_BYTES);
    expect(found).toBeLessThan(bytes + TOLERANCE_BYTES);
  });
}

/** Appends enough events to reach the topic's size limit, and returns the text of the last event. */
async function appendSales(till: VirtualNode, name: string): Promise<string> {
  const texts = Array.from({ length: 120 }, (_, n) => `${name} ${n}`.padEnd(1_000, "."));
  for (const text of texts) await till.append("sales", text, { copies: 1 });
  return texts.at(-1)!;
}

/**
 * Starts a keeper, and fills the topic up to its size limit with events that fail in both groups. It then stops the
 * groups' workers.
 */
async function startFull(mesh: VirtualMesh) {
  const office = mesh.start("office", { keep: { sales: { bytes: LIMIT_BYTES } }, fileBytes: FILE_BYTES });
  const till = mesh.start("till");
  await listEachOther(mesh, office, till);
  const fail = () => Promise.reject(new Error("no"));
  const workers = await Promise.all(GROUPS.map((group) => till.work("sales", { group, retries: 0 }, fail)));
  const last = await appendSales(till, "bad");
  for (const topic of FAILED) await eventually(mesh, async () => expect(await textsOf(office, topic)).toContain(last));
  for (const worker of workers) await worker.close();
  return { office, till };
}

test("a topic and its failed events together stay near the limit, and the failed events get half of it", () =>
  VirtualMesh.test(async (mesh) => {
    await startFull(mesh);
    await expectNear(mesh, FAMILY, LIMIT_BYTES);
    await expectNear(mesh, FAILED, LIMIT_BYTES / 2);
  }));

test("after a restart, the keeper also counts the failed events that nobody uses", () =>
  VirtualMesh.test(async (mesh) => {
    const { office, till } = await startFull(mesh);
    await office.close();
    await listEachOther(mesh, mesh.start("office"), till);
    await appendSales(till, "good");
    await expectNear(mesh, FAMILY, LIMIT_BYTES);
    await expectNear(mesh, FAILED, LIMIT_BYTES / 2);
  }));

test.each(["fraud", "newcomer"])("at the limit, the keeper still stores an event that fails in the group %s", (group) =>
  VirtualMesh.test(async (mesh) => {
    const { office, till } = await startFull(mesh);
    await till.work("sales", { group, retries: 0 }, ({ text }) => {
      if (text() === "poison") throw new Error("no");
    });
    await till.append("sales", "poison", { copies: 1 });
    const failed = `sales.${group}.failed`;
    await eventually(mesh, async () => expect(await textsOf(office, failed)).toContain("poison"));
    await expectNear(mesh, [...new Set([...FAMILY, failed])], LIMIT_BYTES);
  }),
);
